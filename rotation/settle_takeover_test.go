package rotation_test

import (
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// inModes calls test in a parallel subtest for each mode.
func inModes(t *testing.T, modes []mounttest.RotationMode, test func(t *testing.T, m mounttest.RotationMode)) {
	t.Parallel()
	for _, m := range modes {
		t.Run(string(m), func(t *testing.T) {
			t.Parallel()
			test(t, m)
		})
	}
}

// sweep does what is due once, and waits for it.
func (p *process) sweep() {
	p.write("sweep", fields{"wait": 10})
	synctest.Wait()
}

// jobTime is enough for a rotation in which no request hangs.
const jobTime = 10 * time.Second

// suspendRotation starts a scheduled rotation, and suspends its process, as SIGSTOP would, at the first point that matches. It returns that
// point, or "" if the rotation ended before. Calling resume lets the process finish its job. All processes sweep only on request, so that
// the test decides who acts.
func (f *tracer) suspendRotation(matches func(point string) bool) (suspendedAt string, resume func()) {
	p := f.process
	p.write("config", fields{"disable_automated_sweep": true})
	f.scheduleRotation()
	var mu sync.Mutex
	var first string
	suspended, resumed := make(chan struct{}), make(chan struct{})
	release := sync.OnceFunc(func() { close(resumed) })
	f.t.Cleanup(release)

	p.onPoint(func(point string) {
		mu.Lock()
		if first == "" && matches(point) {
			first = point
			close(suspended)
		}
		waits := first != ""
		mu.Unlock()
		if waits {
			<-resumed
		}
	})

	p.write("sweep", nil)
	select {
	case <-suspended:
		suspendedAt = first
	case <-time.After(jobTime):
	}
	synctest.Wait()

	return suspendedAt, func() {
		release()
		time.Sleep(jobTime)
		synctest.Wait()
	}
}

// suspendAt is like suspendRotation, for a point that the rotation must reach.
func (f *tracer) suspendAt(want string) (resume func()) {
	point, resume := f.suspendRotation(func(point string) bool { return point == want })
	if point == "" {
		f.t.Fatalf("the rotation did not reach %q: %s", want, f.takeTrace())
	}
	return resume
}

// crash cuts the suspended process off from storage, resumes it, and stops it.
func (f *tracer) crash(resume func()) {
	f.Storage.(*mounttest.Storage).SetHook(mounttest.Fail)
	resume()
	f.Stop()
}

// overtake increases the rotation's revision, as any step of another process does.
func (f *tracer) overtake() {
	revision := f.entry().Rotation.Revision
	f.overwrite(f.key, func(stored fields) {
		rotation, _ := stored["rotation"].(fields)
		stored["rotation"] = mounttest.Merge(mounttest.Merge(fields{}, rotation), fields{"step": revision + 1})
	})
}

// The first process may still send the password until its deadline. A login before then would prove nothing.
func TestSuccessorWaitsForDeadlineOfChange(t *testing.T) {
	inModes(t, modes, func(t *testing.T, m mounttest.RotationMode) {
		runTraced(t, m, func(t *testing.T, f *tracer) {
			resume := f.suspendAt("before set")
			settlesAt := f.entry().Rotation.Progress.SendDeadline.Add(5 * time.Second)
			f.startProcess()
			for _, wait := range []time.Duration{0, time.Until(settlesAt) - 1} {
				time.Sleep(wait)
				f.pod.ResetLogs()
				f.sweep()
				if answer := f.write(f.path("rotate"), nil); answer.Data["rotation_phase"] != "sent" || len(answer.Warnings) == 0 {
					t.Errorf("rotate answered the phase %v with the warnings %q", answer.Data["rotation_phase"], answer.Warnings)
				}

				if m != directoryUser && !isPair(m) {
					warnings := strings.Join(f.write("check/gl", nil).Warnings, " ")
					if !strings.Contains(warnings, clock.Stamp(settlesAt)) {
						t.Errorf("a check does not name the time %v: %q", settlesAt, warnings)
					}
				}

				for _, statement := range account.ReconcileActions() {
					data := fields{"action": string(statement)}
					if isPair(m) {
						data["account"] = "standby"
					}
					if statement == account.Adopt {
						data["password"] = foreignPassword
					}
					f.RefusedAs(usererror.LoginHeld, logical.UpdateOperation, f.path("reconcile"), data)
				}

				if requests := f.pod.Requests(); len(requests) > 0 {
					t.Errorf("%v before the time, Oracle got %+v", time.Until(settlesAt), requests)
				}
			}

			time.Sleep(time.Until(settlesAt))
			f.sweep()
			settled := f.state()
			if !strings.HasPrefix(settled, "idle") {
				t.Errorf("the successor left %s", settled)
			}
			f.takeTrace()
			resume()
			if trace := f.takeTrace(); trace != "" || f.state() != settled {
				t.Errorf("the resumed process sent %q, and changed %s to %s", trace, settled, f.state())
			}
		})
	})
}

// The stored request may come from a restored snapshot, and another Vault may have set a password since.
func TestOldRequestedRotationFollowsRulesOfSchedule(t *testing.T) {
	t.Parallel()
	for age, want := range map[time.Duration]string{time.Hour: "idle | new1 previous=old", 25 * time.Hour: "idle | old | password_not_own"} {
		runTraced(t, fusion, func(t *testing.T, f *tracer) {
			f.write("config", fields{"disable_automated_sweep": true})
			at("stored prepared", 1, func(f *tracer) { f.Storage.(*mounttest.Storage).SetHook(mounttest.Fail) })(f)
			_, _ = f.Do(logical.UpdateOperation, "rotate/gl", nil) // fails
			f.Stop()
			setForeignPassword(f)
			time.Sleep(age)
			f.startProcess().sweep()

			if state := f.state(); state != want {
				t.Errorf("after %v, got %s, want %s", age, state, want)
			}
		})
	}
}

func TestSuccessorSendsNothingIfLedgerIsUnreadable(t *testing.T) {
	t.Parallel()
	for _, point := range []string{"stored prepared", "stored sent"} {
		runTraced(t, fusion, func(t *testing.T, f *tracer) {
			f.crash(f.suspendAt(point))
			time.Sleep(time.Minute)
			before := f.state()
			f.startProcess().Storage.(*mounttest.Storage).SetHook(mounttest.On(mounttest.Get, "ledger/", mounttest.Fail))
			f.pod.ResetLogs()
			f.sweep()

			if requests := f.pod.Requests(); len(requests) > 0 || f.state() != before {
				t.Errorf("%s became %s, and Oracle got %+v", before, f.state(), requests)
			}
		})
	}
}

func TestStopBeforeVerificationStoresConfirmedChange(t *testing.T) {
	t.Parallel()
	runTraced(t, domain, func(t *testing.T, f *tracer) {
		f.scheduleRotation()
		time.Sleep(time.Second)
		f.Stop()
		if state := f.state(); state != "unverified new1 | old" {
			t.Errorf("the stopped process left %s", state)
		}
	})
}

func TestCASSeesRotationOfOtherProcess(t *testing.T) {
	t.Parallel()
	runTraced(t, fusion, func(_ *testing.T, f *tracer) {
		first, version := f.process, f.Read("creds/gl")["credential_version"]
		f.startProcess().write("rotate/gl", nil)
		first.RefusedAs(usererror.CASMismatch, logical.UpdateOperation, "rotate/gl", fields{"cas": version})
	})
}

func TestOvertakenProcessStops(t *testing.T) {
	inModes(t, modes, func(t *testing.T, m mounttest.RotationMode) {
		for _, point := range []string{"stored prepared", "after set"} {
			runTraced(t, m, func(t *testing.T, f *tracer) { f.assertStopsIfOvertaken(point, f.suspendAt(point)) })
		}
	})
}

// assertStopsIfOvertaken overtakes a process that is suspended at point, and resumes it. The process must store no further step. It may
// send only what it had announced in storage before.
func (f *tracer) assertStopsIfOvertaken(point string, resume func()) {
	f.overtake()
	before := f.entry().Rotation
	f.takeTrace()
	resume()
	trace := f.takeTrace()

	mayLogIn := slices.Contains([]string{"before login", "before ping", "after ping"}, point)
	if !mayLogIn && strings.Contains(trace, "login ") {
		f.t.Errorf("overtaken at %q, the process sent %q, want no login", point, trace)
	}
	maySet := before.Phase() == account.PhaseSent && point != "after set"
	if !maySet && strings.Contains(trace, "set ") {
		f.t.Errorf("overtaken at %q, the process sent %q, want no password change", point, trace)
	}
	if f.entry().Rotation.Revision != before.Revision {
		f.t.Errorf("overtaken at %q, the process stored %s", point, f.state())
	}
}

// If the change came first, the other process's login would be refused and count towards a lock.
func TestOwnPasswordIsNotChangedDuringLoginOfOtherProcess(t *testing.T) {
	inModes(t, []mounttest.RotationMode{self, directoryUser}, func(t *testing.T, m mounttest.RotationMode) {
		runTraced(t, m, func(t *testing.T, f *tracer) {
			resume := f.suspendAt("stored sent")
			f.editLedger(f.user, func(ledger *lockout.Ledger) {
				now := time.Now()
				*ledger = ledger.WithCharge(lockout.Charge{ID: "other", By: lockout.ByEngine, Time: now, SendDeadline: now.Add(20 * time.Second)})
			})
			resume()

			if trace, state := f.takeTrace(), f.state(); trace != "login old accepted" || state != "idle | old | not_done" {
				t.Errorf("sent %q, and stored %s", trace, state)
			}
			if detail := f.entry().Rotation.LastErrorDetail; !strings.Contains(detail, "another process is logging in") {
				t.Errorf("the error says %q", detail)
			}
		})
	})
}

// A suspended process may store a directory's answer long after it arrived, when another process has already logged in.
func TestLookupFromBeforeLoginIsNoEvidence(t *testing.T) {
	inModes(t, []mounttest.RotationMode{fusion, domain}, func(t *testing.T, m mounttest.RotationMode) {
		runTraced(t, m, func(t *testing.T, f *tracer) {
			mounttest.Must(t, f.pod.Disable(f.user))
			_, resume := f.suspendRotation(func(point string) bool {
				return point == "after lookup" && slices.ContainsFunc(f.pod.Requests(), func(r oraclesim.Request) bool {
					return r.Time.Equal(time.Now()) && r.Method == http.MethodGet
				})
			})

			time.Sleep(time.Second)
			mounttest.Must(t, f.pod.Enable(f.user))
			f.startProcess().write("check/gl", nil)
			resume()

			if trace := f.takeTrace(); trace != "login old accepted" {
				t.Fatalf("sent %q", trace)
			}
			if ledger := f.ledger(f.user); ledger.SeenInactive {
				t.Errorf("after an accepted login, the ledger shows the user as inactive: %+v", ledger)
			}
		})
	})
}

// Only the active node may ask the directory, and only a recent write proves that a node is active. After a slow password change, the
// write that preceded it is too old.
func TestLookupAfterSlowChangeStartsWithWrite(t *testing.T) {
	t.Parallel()
	for delay, wantWrite := range map[time.Duration]bool{3 * time.Second: false, 10 * time.Second: true} {
		runTraced(t, domainPair, func(t *testing.T, f *tracer) { // a single account waits before it verifies the password
			failChanges(oraclesim.Fault{Kind: oraclesim.FaultSlow, Delay: delay})(f)
			var points []string
			f.process.onPoint(func(point string) { points = append(points, point) })
			f.write("rotate/gl", nil)
			synctest.Wait()

			_, afterChange, _ := strings.Cut(strings.Join(points, ", "), "after set")
			between, _, lookedUp := strings.Cut(afterChange, "before lookup")
			if !lookedUp || strings.Contains(between, "ledger written") != wantWrite || f.state() != "idle | new1 previous=old | other" {
				t.Errorf("a change that took %v was followed by%s; stored is %s", delay, afterChange, f.state())
			}
		})
	}
}

func TestFailedWriteEndsRotation(t *testing.T) {
	inModes(t, modes, func(t *testing.T, m mounttest.RotationMode) {
		for n, want := range []string{"idle | ", "prepared new1 | ", "sent new1 | "} {
			runTraced(t, m, func(t *testing.T, f *tracer) {
				writes := 0
				f.Storage.(*mounttest.Storage).SetHook(func(op *mounttest.Op) error {
					if op.Is(mounttest.Put, f.key) {
						writes++
						if writes == n+1 {
							f.record("write failed")
							return mounttest.ErrStorage
						}
					}
					return f.process.useStorage(op)
				})

				f.write("config", fields{"disable_automated_sweep": true})
				status, text := f.StatusOf(logical.UpdateOperation, f.path("rotate"), nil)
				_, name, _ := strings.Cut(f.key, "/")
				if status < 500 || !strings.Contains(text, `"`+name+`"`) {
					t.Errorf("write %d failed, and rotate answered %d %s", n+1, status, text)
				}
				if trace := f.takeTrace(); !strings.HasSuffix(trace, "write failed") || !strings.HasPrefix(f.state(), want) || f.stored().Rotation.Error != "" {
					t.Errorf("write %d failed: sent %s, and stored %s", n+1, trace, f.state())
				}
			})
		}
	})
}

func TestOneRotationAtATime(t *testing.T) {
	t.Parallel()
	runTraced(t, fusion, func(t *testing.T, f *tracer) {
		failChanges(hangs)(f)
		f.scheduleRotation()
		time.Sleep(time.Second)
		synctest.Wait()
		f.pod.ResetLogs()

		started := time.Now()
		if warnings := f.write("rotate/gl", nil).Warnings; !strings.Contains(strings.Join(warnings, " "), "already running") {
			t.Errorf("a second rotation warned %q", warnings)
		}
		f.RefusedAs(usererror.RotationOpen, logical.UpdateOperation, "reconcile/gl", fields{"action": "use_current"})
		if waited, requests := time.Since(started), f.pod.Requests(); waited > 0 || len(requests) > 0 {
			t.Errorf("the requests took %v, and Oracle got %+v", waited, requests)
		}

		f.write("check/gl", nil)
		time.Sleep(2 * time.Minute)
		f.write("rotate/gl", nil)
		if state := f.state(); state != "idle | new2 previous=new1 kept=new1" {
			t.Errorf("after the first rotation had ended, another left %s", state)
		}
	})
}
