//go:build sim

package rotation_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// atEveryPoint calls test once for each point of a scheduled rotation, with the process suspended there.
func atEveryPoint(t *testing.T, m mounttest.RotationMode, setup action, test func(t *testing.T, f *tracer, point string, resume func())) {
	t.Helper()
	n := 0
	for reached := true; reached && !t.Failed(); n++ {
		runTraced(t, m, func(t *testing.T, f *tracer) {
			setup(f)
			passed := 0
			point, resume := f.suspendRotation(func(string) bool {
				passed++
				return passed > n
			})
			reached = point != ""
			if !reached {
				resume()
				return
			}

			test(t, f, point, resume)
			if t.Failed() {
				t.Logf("the process was suspended at point %d, %q", n, point)
			}
		})
	}

	if n < 5 && !t.Failed() {
		t.Errorf("the rotation has only %d points", n)
	}
}

func TestOvertakenProcessStopsAtEveryPoint(t *testing.T) {
	inModes(t, modes, func(t *testing.T, m mounttest.RotationMode) {
		atEveryPoint(t, m, failChanges(), func(_ *testing.T, f *tracer, point string, resume func()) {
			f.assertStopsIfOvertaken(point, resume)
		})
	})
}

// While the successor's password change is unanswered, a login proves nothing and may count towards a lock.
func TestNoLoginAfterTakeover(t *testing.T) {
	inModes(t, modes, func(t *testing.T, m mounttest.RotationMode) {
		takeovers := 0
		atEveryPoint(t, m, failChanges(lostRequest, lostRequest), func(t *testing.T, f *tracer, _ string, resume func()) {
			f.takeTrace()
			f.startProcess().sweep()
			tookOver := strings.Contains(f.takeTrace(), "set ")
			resume()
			if !tookOver {
				return
			}

			takeovers++
			if trace := f.takeTrace(); strings.Contains(trace, "login ") || strings.Contains(trace, "set ") {
				t.Errorf("the resumed process sent %s", trace)
			}
		})

		if takeovers < 2 {
			t.Errorf("the successor took over only %d times", takeovers)
		}
	})
}

// A process is resumed while its successor settles the rotation, or after the successor has rotated again.
func TestResumedProcessLosesNoPassword(t *testing.T) {
	inModes(t, modes, func(t *testing.T, m mounttest.RotationMode) {
		for name, setup := range map[string]action{
			"answered":     failChanges(),
			"request lost": failChanges(lostRequest, lostRequest),
			"reply lost":   failChanges(lostReply),
		} {
			for _, pause := range []time.Duration{3 * time.Second, 50 * time.Second, 10 * time.Minute} {
				t.Run(name+"/"+pause.String(), func(t *testing.T) {
					atEveryPoint(t, m, setup, func(_ *testing.T, f *tracer, _ string, resume func()) { f.resumeAfter(pause, resume) })
				})
			}
		}
	})
}

func (f *tracer) resumeAfter(pause time.Duration, resume func()) {
	first := f.process
	f.startProcess().write("config", fields{"disable_automated_sweep": false})
	time.Sleep(pause)
	synctest.Wait()
	if pause > time.Minute {
		_, _ = f.Do(logical.UpdateOperation, f.path("rotate"), nil) // it may be refused
	}
	resume()
	f.assertLivePasswordStored()
	first.Stop()
	f.assertRecovers()
}

// The storage stops answering, also reads, in a new rotation and in one that a process has left unfinished.
func TestStorageFailsAtEveryPoint(t *testing.T) {
	unfinished := func(point string) action {
		return func(f *tracer) {
			failChanges(lostRequest, lostRequest)(f)
			f.crash(f.suspendAt(point))
			time.Sleep(time.Minute)
			f.startProcess()
		}
	}

	inModes(t, []mounttest.RotationMode{fusion, domainPair, self}, func(t *testing.T, m mounttest.RotationMode) {
		for name, setup := range map[string]action{
			"refused by the rules": failChanges(breaksRules),
			"left prepared":        unfinished("stored prepared"),
			"left sent":            unfinished("stored sent"),
			"user inactive":        func(f *tracer) { mounttest.Must(f.t, f.pod.Disable(f.user)) },
		} {
			t.Run(name, func(t *testing.T) {
				atEveryPoint(t, m, setup, func(_ *testing.T, f *tracer, _ string, resume func()) {
					f.crash(resume)
					f.assertLivePasswordStored()
					f.pod.ClearFaults()
					mounttest.Must(f.t, f.pod.Enable(f.user))
					f.assertRecovers()
				})
			})
		}
	})
}

// assertRecovers restarts the engine, which must come to the password that Oracle has, at the latest when an operator names it.
func (f *tracer) assertRecovers() {
	f.Stop()
	f.startProcess().write("config", fields{"disable_automated_sweep": false})
	f.setPolicy(fields{"rotation_period": 0})
	f.wait(150 * time.Minute)

	for _, statement := range []account.ReconcileAction{account.UsePending, account.UseCurrent, account.UsePrevious} {
		if f.isSettled() {
			break
		}
		f.wait(61 * time.Minute)
		data := fields{"action": string(statement)}
		if isPair(f.mode) {
			data["account"] = "standby"
		}
		_, _ = f.Do(logical.UpdateOperation, f.path("reconcile"), data) // the operator may be wrong
	}

	user, err := f.pod.State(f.user)
	mounttest.Must(f.t, err)
	if !f.isSettled() || user.Locks > 0 {
		f.t.Errorf("stored is %s, and the user was locked %d times, after %s", f.state(), user.Locks, f.takeTrace())
	}
}

// isSettled reports whether no rotation is open, and Oracle has the stored passwords.
func (f *tracer) isSettled() bool {
	entry := f.entry()
	return entry.Rotation.Phase() == account.PhaseIdle && f.pod.HasPassword(entry.Username, entry.Password.Reveal()) &&
		(entry.Standby == nil || f.pod.HasPassword(entry.Standby.Username, entry.Standby.Password.Reveal()))
}
