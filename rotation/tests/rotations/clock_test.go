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
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// What a clock wrote that was ahead is corrected in storage before anything of it is believed.
func TestAClockThatWasAheadIsCorrected(t *testing.T) {
	t.Parallel()
	const year = 365 * account.Day
	tests := map[string]struct {
		stage stage
		alter func(w *world, ahead time.Time)
		right func(w *world, now time.Time) bool
	}{
		"a request": {
			isSent, func(w *world, ahead time.Time) { w.edit(func(c *account.Credential) { c.Progress.Deadline = ahead }) },
			func(w *world, now time.Time) bool {
				return w.credential().Progress.Deadline.Equal(now.Add(40 * time.Second))
			},
		},
		"the beginning": {
			isSent, func(w *world, ahead time.Time) { w.edit(func(c *account.Credential) { c.Progress.Began = ahead }) },
			func(w *world, now time.Time) bool { return w.credential().Progress.Began.Equal(now) },
		},
		"a refusal": {
			isPromised, func(w *world, ahead time.Time) { w.edit(func(c *account.Credential) { c.Progress.RefusedAt = ahead }) },
			func(w *world, now time.Time) bool { return w.credential().Progress.RefusedAt.Equal(now) },
		},
		"a kept password": {
			atRest, func(w *world, ahead time.Time) {
				keeping("kept")(w)
				w.edit(func(c *account.Credential) { targetOf(c).Candidates[0].Deadline = ahead })
			},
			func(w *world, now time.Time) bool { return w.target().Candidates[0].Deadline.Equal(now) },
		},
	}
	for name, tt := range tests {
		for _, k := range []kind{overDomain, pairOverDomain} {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, k)
				w.reaches(tt.stage)
				now := time.Now()
				tt.alter(w, now.Add(year))
				w.took()
				if action, at := w.due(); tt.stage != atRest && (action != account.ActionRotate || at.After(now)) {
					t.Errorf("%s: due at %v", name, at)
				}
				w.saveFails = w.saves + 2 // only the first step
				p := w.process()
				_, _ = p.rotate(account.ByEngine)
				if !strings.HasPrefix(w.took(), "store "+string(w.credential().Progress.InPhase())) || !tt.right(w, now) {
					t.Errorf("%s, of %s: %s: %+v", name, k, w.inStore(), w.credential().Progress)
				}
			})
		}
	}
}

// What a clock wrote that was ahead by less than a step is left as it is.
func TestAClockThatIsAheadABitIsBelieved(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, overDomain)
		w.reaches(isSent)
		w.edit(func(c *account.Credential) { c.Progress.Deadline = time.Now().Add(5*time.Minute + 40*time.Second) })
		outcome, err := w.process().rotate(account.ByEngine)
		if err != nil || outcome.Error != account.AnswerLost || w.took() != "" {
			t.Errorf("%+v, %v, %s", outcome, err, w.inStore())
		}
	})
}

// In a pause the engine sends nothing that it has not sent yet; a person does.
func TestAPauseBeforeAnythingWasSent(t *testing.T) {
	t.Parallel()
	for by, want := range map[account.Initiator]account.Failure{account.ByEngine: account.RotationPaused, account.ByPerson: account.NoFailure} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, overFusion)
			p := w.process()
			p.stopsAt = 3 // once it has read the account and stored what it prepared
			_, _ = p.rotate(by)
			w.pause(time.Hour)
			outcome, err := w.process().rotate(account.ByEngine)
			if err != nil || outcome.Error != want || strings.Contains(w.took(), "set new-1") != (want == account.NoFailure) {
				t.Errorf("prepared by the %s: %+v, %v, %s", by, outcome, err, w.inStore())
			}
		})
	}
}

// What another process prepared is not sent where a rotation may not begin any more.
func TestWhatWasPreparedMayNotBeWanted(t *testing.T) {
	t.Parallel()
	for why, alter := range map[account.Failure]func(*world){
		account.LoginsCharged: ledgerWith(refusedBy(account.ByEngine)),
		account.SharedAccount: func(w *world) {
			w.EditDirectory("other", func(d *store.DirectoryEntry) { *d = directoryEntry(ofDirectory) })
		},
		account.NeverLoggedIn: func(w *world) { w.EditIntegration("gl", func(e *store.IntegrationEntry) { e.KnownUser = false }) },
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, overFusion)
			w.reaches(isPrepared)
			alter(w)
			outcome, err := w.process().rotate(account.ByEngine)
			if err != nil || outcome.Error != why || w.took() != "store idle (rotation failed)" || len(w.credential().Current.Candidates) != 0 {
				t.Errorf("%s: %+v, %v, %s", why, outcome, err, w.inStore())
			}
		})
	}
}

// A lock that the directory shows right before keeps the engine from sending, because no verification could be had. A
// person's goes on, and its verification waits.
func TestADirectoryThatShowsALockRightBefore(t *testing.T) {
	t.Parallel()
	for _, shows := range []func(*oracle.UserStatus){
		func(v *oracle.UserStatus) { v.Locked = oracle.Yes },
		func(v *oracle.UserStatus) { v.Active = oracle.No },
	} {
		look := accounttest.LookUpOf(accounttest.With(oracle.UserStatus{Found: oracle.Yes, ID: "id-API_GL", Active: oracle.Yes, Locked: oracle.No}, shows))
		for by, sends := range map[account.Initiator]bool{account.ByEngine: false, account.ByPerson: true} {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, overDomain, looking(look))
				outcome, err := w.process().rotate(by)
				if sent := strings.Contains(w.took(), "set new-1"); err != nil || sent != sends || !sends && outcome.Error != account.LoginHeldBack {
					t.Errorf("by the %s: sent %v, %+v, %v", by, sent, outcome, err)
				}
				if l := w.Ledger(w.account()); !l.SeenLocked && !l.SeenInactive && !sends {
					t.Errorf("it is not remembered: %+v", l)
				}
			})
		}
	}
}

// A user that sets its own password logs in for that, and not where too little time is left for a login.
func TestAUserWithoutTimeDoesNotSetItsOwnPassword(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, bySelf)
		w.EditIntegration("gl", func(e *store.IntegrationEntry) { e.Timeout = time.Minute })
		p := w.process()
		ctx, cancel := context.WithTimeout(t.Context(), 15*time.Second)
		defer cancel()
		outcome, err := p.rotator.Rotate(ctx, p.owner(), rotation.RotateOptions{By: account.ByEngine})
		if err != nil || outcome.Error != account.LoginHeldBack || outcome.Denial != account.DenyInFlight {
			t.Errorf("%+v, %v", outcome, err)
		}
		if line := w.took(); line != "draw, store prepared, store idle (rotation failed)" {
			t.Error(line)
		}
	})
}

// A directory's own login is guarded, too: where it is held, or does not answer a ping, nothing is sent.
func TestADirectoryThatIsHeldSetsNothing(t *testing.T) {
	t.Parallel()
	admin := account.IDOf("ADMIN", podURL)
	refused := account.Charge{By: account.ByEngine, State: account.ChargeRefused}
	for name, tt := range map[string]struct {
		alter func(w *world)
		want  account.Failure
	}{
		"held, before the look": {func(w *world) { w.SetLedger(admin, accounttest.Spent(refused, refused)) }, account.DirectorySilent},
		"held, between look and request": {func(w *world) {
			w.beforeSave[2] = func() { w.SetLedger(admin, accounttest.Spent(refused, refused)) }
		}, account.NotDone},
		"no answer to the ping": {func(w *world) {
			w.beforeSave[2] = func() { w.SetLedger(admin, account.Ledger{Ping: true}); w.podDown = true }
		}, account.NotDone},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, overFusion, tt.alter)
			outcome, err := w.process().rotate(account.ByEngine)
			if err != nil || outcome.Error != tt.want || strings.Contains(w.took(), "set ") || w.credential().Progress.InPhase() != account.PhaseIdle {
				t.Errorf("%s: %+v, %v, %s", name, outcome, err, w.inStore())
			}
			if len(w.credential().Current.Candidates) != 0 {
				t.Errorf("%s: what was not sent is kept: %s", name, w.inStore())
			}
		})
	}
}

// A rotation that waited for a check of the same user goes on with what is stored then.
func TestARotationWaitsForTheUsersLogins(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, pairOverFusion)
		p := w.process()
		done := make(chan error)
		release := make(chan struct{})
		go func() {
			ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
			defer cancel()
			_, err := p.verifier.Verify(ctx, w.account(), account.ByPerson, func(context.Context) (rotation.Attempt, error) {
				<-release
				return rotation.Attempt{}, errNotDue
			})
			done <- err
		}()
		synctest.Wait()
		waited := make(chan error)
		go func() {
			_, err := p.rotate(account.ByEngine)
			waited <- err
		}()
		synctest.Wait()
		w.EditIntegration("gl", func(e *store.IntegrationEntry) { *e = e.Swapped() })
		close(release)
		if err := <-done; !errors.Is(err, errNotDue) {
			t.Error(err)
		}
		if err := <-waited; !errors.Is(err, rotation.ErrOtherAccount) || slices.ContainsFunc(w.trace, func(line string) bool { return strings.HasPrefix(line, "set") }) {
			t.Errorf("the accounts changed places meanwhile: %v, %s", err, w.trace)
		}
		if _, err := p.rotate(account.ByEngine); err != nil {
			t.Error(err)
		}
	})
}

// A caller with no time left does not wait for another login for ever.
func TestARotationWhoseTurnDoesNotCome(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, overFusion)
		p := w.process()
		release := make(chan struct{})
		go func() {
			ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
			defer cancel()
			_, _ = p.verifier.Verify(ctx, w.account(), account.ByPerson, func(context.Context) (rotation.Attempt, error) {
				<-release
				return rotation.Attempt{}, errNotDue
			})
		}()
		synctest.Wait()
		outcome, err := p.rotate(account.ByEngine)
		if err != nil || outcome.Error != account.LoginHeldBack || outcome.Denial != account.DenyInFlight {
			t.Errorf("%+v, %v", outcome, err)
		}
		result, err := p.reconcile(account.ReconcileOptions{Statement: account.UseCurrent})
		if err != nil || result.Decision.Denial != account.DenyInFlight {
			t.Errorf("%+v, %v", result, err)
		}
		close(release)
		if w.took() != "" {
			t.Error("something left")
		}
	})
}
