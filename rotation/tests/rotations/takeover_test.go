package rotations_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/rotationtest"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// stopped is a process that begins a rotation, and is stopped as by SIGSTOP right before the n-th thing that it does.
// The function it gives continues it, and waits for its end.
func (w *world) stopped(n int) (p *process, goesOn func() (rotation.Outcome, error)) {
	p = w.process()
	p.halt = n
	var outcome rotation.Outcome
	var err error
	done := make(chan struct{})
	go func() {
		outcome, err = p.rotate(account.ByEngine)
		p.awaitDetached()
		close(done)
	}()
	select {
	case <-p.reached:
	case <-done:
	}
	return p, func() (rotation.Outcome, error) {
		close(p.halted)
		<-done
		return outcome, err
	}
}

// beforeItSends is the operation with which a process that rotates sends the password.
func beforeItSends(t *testing.T, k kind) (n int) {
	t.Helper()
	for sent := false; !sent; n++ {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, k)
			_, goesOn := w.stopped(n + 1)
			sent = slices.ContainsFunc(w.trace, func(line string) bool { return strings.HasPrefix(line, "set ") })
			_, _ = goesOn()
		})
	}
	return n - 1
}

func TestNobodySettlesAnothersRequestBeforeItsTime(t *testing.T) {
	t.Parallel()
	for k := range kinds {
		t.Run(k.String(), func(t *testing.T) {
			t.Parallel()
			n := beforeItSends(t, k)
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, k)
				_, goesOn := w.stopped(n)
				at := w.credential().Progress.Deadline.Add(5 * time.Second)
				w.took()
				other := w.process()
				for _, by := range []account.Initiator{account.ByEngine, account.ByPerson} {
					outcome, err := other.rotate(by)
					if err != nil || outcome.Error != account.AnswerLost || !outcome.Until.Equal(at) || w.took() != "" {
						t.Errorf("by the %s: %+v, %v; %s", by, outcome, err, w.took())
					}
				}
				for _, statement := range account.Statements() {
					result, err := other.reconcile(account.ReconcileOptions{Statement: statement, Side: account.SideStandby})
					if err != nil || result.Decision.Denial != account.DenyRotating || !result.Decision.Until.Equal(at) || w.took() != "" {
						t.Errorf("%s: %+v, %v", statement, result, err)
					}
				}
				if action, due := w.due(); action != account.ActionRotate || !due.Equal(at) {
					t.Errorf("due at %v, want %v", due, at)
				}
				time.Sleep(time.Until(at) - 1)
				if outcome, _ := other.rotate(account.ByEngine); outcome.Error != account.AnswerLost || w.took() != "" {
					t.Errorf("an instant too early: %+v, %s", outcome, w.took())
				}
				time.Sleep(time.Nanosecond)
				if _, err := other.rotate(account.ByEngine); err != nil || w.took() == "" {
					t.Errorf("in time, nothing was settled: %v", err)
				}
				settled := w.inStore()
				if outcome, err := goesOn(); err == nil && outcome.Error == account.NoFailure || strings.Contains(w.took(), "set ") || w.inStore() != settled {
					t.Errorf("continued, it ended with %+v, %v: %s", outcome, err, w.inStore())
				}
				w.livePasswordIsStored()
			})
		})
	}
}

// A process that was stopped at any instant, and continued after another has settled what it began and rotated again,
// does no harm: what it sends in time is still stored, and later it sends nothing.
func TestAProcessThatIsContinuedLateDoesNoHarm(t *testing.T) {
	t.Parallel()
	for k := range kinds {
		for name, sets := range map[string][]setAnswer{"set": nil, "lost": {lost, lost}, "lost but set": {lostButSet}} {
			t.Run(k.String()+"/"+name, func(t *testing.T) {
				t.Parallel()
				for n, reached := 1, true; reached; n++ {
					for _, late := range []time.Duration{3 * time.Second, 50 * time.Second, 10 * time.Minute} {
						synctest.Test(t, func(t *testing.T) {
							w := newWorld(t, k, answering(sets...))
							p, goesOn := w.stopped(n)
							reached = p.ops >= n
							other := w.process()
							other.runs(late)
							if late > time.Minute {
								_, _ = other.rotate(account.ByPerson)
							}
							_, _ = goesOn()
							w.livePasswordIsStored()
							other.runs(2*time.Hour + 30*time.Minute)
							other.personSettles()
							if !w.isRight() || w.user().Alone > 0 {
								t.Errorf("stopped at %d for %v: %s; %v", n, late, w.inStore(), w.user())
							}
							w.livePasswordIsStored()
						})
					}
				}
			})
		}
	}
}

func TestWhoIsOvertakenSendsNothingMore(t *testing.T) {
	t.Parallel()
	for k := range kinds {
		for n := 1; n <= 3; n++ {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, k)
				w.beforeSave[n] = func() { w.overtake(); w.say("store overtaken") }
				p := w.process()
				_, err := p.rotate(account.ByEngine)
				if !errors.Is(err, store.ErrOvertaken) {
					t.Errorf("%s, step %d: %v", k, n, err)
				}
				if !strings.HasSuffix(w.took(), "store overtaken") {
					t.Errorf("%s, step %d: it goes on: %s", k, n, w.trace)
				}
			})
		}
	}
}

// Before another's request that sets a password is settled, a login of the user tells nothing, and may cost one.
func TestWhoIsOvertakenLogsInNoMore(t *testing.T) {
	t.Parallel()
	for k := range kinds {
		t.Run(k.String(), func(t *testing.T) {
			t.Parallel()
			overtaken := 0
			for n, reached := 1, true; reached; n++ {
				synctest.Test(t, func(t *testing.T) {
					w := newWorld(t, k, answering(lost, lost))
					p, goesOn := w.stopped(n)
					reached = p.ops >= n
					w.took()
					outcome, _ := w.process().rotate(account.ByEngine)
					others := outcome.Error == account.AnswerLost && strings.Contains(w.took(), "set ") // else it was the first one's to send
					_, _ = goesOn()
					if !others {
						return
					}
					overtaken++
					if trace := w.took(); strings.Contains(trace, "login old") || strings.Contains(trace, "login new") || strings.Contains(trace, "set ") {
						t.Errorf("stopped at %d: beside another's request it goes on: %s", n, trace)
					}
				})
			}
			if overtaken < 2 {
				t.Errorf("another overtook %d times", overtaken)
			}
		})
	}
}

// Nor does one whose owner changed at any instant before its login was charged.
func TestWhoHasNotChargedYetLogsInNoMore(t *testing.T) {
	t.Parallel()
	for k := range kinds {
		for n, reached := 1, true; reached; n++ {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, k)
				p, goesOn := w.stopped(n)
				reached = p.ops >= n
				charged := slices.ContainsFunc(w.Ledger(w.account()).Charges, func(c account.Charge) bool { return c.State == account.ChargePending })
				w.took()
				w.overtake()
				_, err := goesOn()
				if trace := w.took(); reached && !charged && (!errors.Is(err, store.ErrOvertaken) && err != nil || strings.Contains(trace, "login ")) {
					t.Errorf("%s, stopped at %d: it goes on: %v; %s", k, n, err, trace)
				}
			})
		}
	}
}

// A login of a process that was overtaken may be under way when its successor wants to set the password.
func TestNothingIsSetBesideAnothersLogin(t *testing.T) {
	t.Parallel()
	for _, k := range []kind{bySelf, ofDirectory} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, k)
			w.beforeSave[2] = func() { // right before it stores that it sends
				user := w.account()
				w.SetLedger(user, w.Ledger(user).Charged(account.Charge{ID: "another's", By: account.ByEngine, Time: time.Now(), Deadline: time.Now().Add(20 * time.Second)}))
			}
			outcome, err := w.process().rotate(account.ByEngine)
			if err != nil || outcome.Error != account.NotDone || !strings.Contains(outcome.Detail, "another process is logging in as this user") || strings.Contains(w.took(), "set ") {
				t.Errorf("%s: %+v, %v", k, outcome, err)
			}
			if w.inStore() != "idle | API_GL old | not_done tries=1" {
				t.Errorf("%s: %s", k, w.inStore())
			}
		})
	}
}

func TestAStepThatCannotBeStoredEndsIt(t *testing.T) {
	t.Parallel()
	for k := range kinds {
		for n := 1; n <= 3; n++ {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, k)
				w.saveFails = n
				p := w.process()
				_, err := p.rotate(account.ByEngine)
				if !errors.Is(err, rotationtest.ErrStorage) || !strings.Contains(err.Error(), w.credential().Owner.Name) {
					t.Errorf("%s, step %d: %v", k, n, err)
				}
				if trace := w.took(); !strings.HasSuffix(trace, "store fails") {
					t.Errorf("%s, step %d: it goes on: %s", k, n, trace)
				}
				w.livePasswordIsStored()
				p.runs(time.Hour)
				w.livePasswordIsStored()
			})
		}
	}
}

// A second call while one runs answers at once, and nothing else of the process waits for a rotation for ever.
func TestOneRotationAtATime(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, overFusion, answering(hangs))
		p := w.process()
		done := make(chan error)
		go func() {
			_, err := p.rotate(account.ByEngine)
			done <- err
		}()
		time.Sleep(10 * time.Second)
		synctest.Wait()
		if !p.rotator.Running(p.owner()) {
			t.Error("it does not say that it runs")
		}
		trace := w.took()
		before := time.Now()
		if _, err := p.rotate(account.ByPerson); !errors.Is(err, rotation.ErrRunning) {
			t.Errorf("a second rotation: %v", err)
		}
		if _, err := p.tryKept(account.SideCurrent); !errors.Is(err, rotation.ErrRunning) {
			t.Errorf("a kept one meanwhile: %v", err)
		}
		if _, err := p.reconcile(account.ReconcileOptions{Statement: account.UseCurrent}); !errors.Is(err, rotation.ErrRunning) {
			t.Errorf("a statement meanwhile: %v", err)
		}
		if time.Since(before) != 0 || trace == "" || w.took() != "" {
			t.Error("it waited, or did something")
		}
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		if _, err := p.checker.Check(ctx, "gl", rotation.CheckOptions{By: account.ByEngine}); err != nil {
			t.Errorf("a check meanwhile: %v", err)
		}
		if err := <-done; err != nil || p.rotator.Running(p.owner()) {
			t.Errorf("at its end: %v", err)
		}
	})
}

// What a directory showed is as old as its answer, in a process that was stopped before it stored it, too: at any instant
// between the look and the store another one may have logged in.
func TestWhatWasSeenBeforeAnothersLoginIsNoEvidence(t *testing.T) {
	t.Parallel()
	locked := accounttest.LookUpOf(oracle.UserStatus{Found: oracle.Yes, ID: "id-API_GL", Active: oracle.Yes, Locked: oracle.Yes})
	for _, k := range []kind{overFusion, overDomain} {
		for n, reached := 1, true; reached; n++ {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, k, looking(locked))
				p, goesOn := w.stopped(n)
				reached = p.ops >= n
				time.Sleep(10 * time.Second)
				asked := len(w.looks) == 0
				w.mu.Lock()
				w.SetLedger(w.account(), w.Ledger(w.account()).Accepted())
				generation := w.Ledger(w.account()).Revision
				w.mu.Unlock()
				_, _ = goesOn()
				seen := w.Ledger(w.account()).Observation
				if asked && seen != nil && seen.LedgerRevision == generation {
					t.Errorf("%s, stopped at %d: a view from before an accepted login is evidence: %+v", k, n, seen)
				}
			})
		}
	}
}

// That a password is sent is stored before it leaves. Where the answer took long, that write no longer shows that the
// process may write, when the directory is asked for the verification.
func TestAfterALongRequestTheProcessStoresBeforeItLooks(t *testing.T) {
	t.Parallel()
	for takes, want := range map[time.Duration]int{3 * time.Second: 0, 10 * time.Second: 1} {
		writes := 0
		for n, looked := beforeItSends(t, overDomain), false; !looked; n++ {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, overDomain, verifiedOnce) // else it waits for a late environment before it looks
				sent := 0
				w.onSet = func() {
					sent = w.ledgerWrites
					time.Sleep(takes)
				}
				p, goesOn := w.stopped(n)
				answered := slices.IndexFunc(w.trace, func(line string) bool { return strings.HasPrefix(line, "set ") })
				looked = p.ops < n || answered >= 0 && slices.Contains(w.trace[answered:], "look")
				writes = w.ledgerWrites - sent
				if outcome, err := goesOn(); err != nil || outcome.Error != account.NoFailure || !w.isRight() {
					t.Errorf("it ended with %+v, %v: %s", outcome, err, w.inStore())
				}
			})
		}
		if writes != want {
			t.Errorf("after %v for the answer %d writes came before the look, want %d", takes, writes, want)
		}
	}
}
