//go:build sim

package crashes_test

import (
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// If the password is wrong, the login after such a lock is refused, and the engine stays within its budget.
func TestExpiredLockWithWrongPasswordStaysWithinBudget(t *testing.T) {
	switches := oraclesim.Switches{LockEndsAtLogin: true, LockDuration: 30 * time.Minute}
	runAfterCheck(t, switches, []mounttest.RotationMode{mounttest.ThroughDomain}, func(tr *trial) {
		tr.setByHand(mounttest.User, handPassword)
		tr.FailLogins(mounttest.User, 5)
		tr.pod().ResetLogs()
		tr.Put("check/gl", nil)
		tr.advance(30 * 24 * time.Hour)

		tr.wantLogins("in a month", mounttest.User, "--")
		if state, _ := tr.pod().State(mounttest.User); state.Locked {
			tr.T.Error("the engine locked it again")
		}
	})
}

// A rotation that is due happens once, by the engine's own rules, whether the manager or the sweep comes first.
func TestRotationManagerCallRotatesOnce(t *testing.T) {
	t.Parallel()
	for _, w := range mounttest.RotationModes() {
		t.Run(string(w), func(t *testing.T) {
			t.Parallel()
			due := newSnapshot(t, w, oraclesim.Switches{}, func(tr *trial) {
				awaitRotation(tr)
				tr.Put("policies/other", map[string]any{"rotation_period": "4d"})
			})
			for _, sweeps := range []bool{false, true} {
				due.play(t, func(tr *trial) { checkRotatesOnce(tr, sweeps) })
			}
		})
	}
}

// checkRotatesOnce makes calls before, at and after the time of a rotation, and during it.
func checkRotatesOnce(tr *trial, sweeps bool) {
	t := tr.T
	tr.Put("config", map[string]any{"disable_automated_sweep": !sweeps})
	before := tr.Read("creds/gl")["credential_version"].(int)
	tr.advance(time.Second) // the round after the start still sends the search that follows its login
	tr.pod().ResetLogs()
	mounttest.Must(t, tr.managerCall("default"))
	synctest.Wait()
	if requests, _ := tr.takeRequestCounts(); requests != 0 {
		t.Errorf("%s: before the rotation was due the call asked Oracle %d times", tr.way, requests)
	}

	at, err := time.Parse(time.RFC3339, tr.Read("status/gl")["next_rotation_time"].(string))
	mounttest.Must(t, err)
	if !sweeps { // without the sweep, nothing has started the rotation yet
		time.Sleep(time.Until(at) + time.Second)
		for _, other := range []string{"other", "absent", "", "default/x"} {
			mounttest.Must(t, tr.managerCall(other))
		}
		synctest.Wait()
		if requests, _ := tr.takeRequestCounts(); requests != 0 {
			t.Errorf("%s: a call for another policy asked Oracle %d times", tr.way, requests)
		}
	}

	meanwhile := 0
	tr.setHooks(func(*mounttest.ProcessStorage, *mounttest.Call) {
		meanwhile++
		mounttest.Must(t, tr.managerCall("default"))
	}, nil)
	time.Sleep(time.Until(at) - 500*time.Millisecond) // the status shows whole seconds
	for range 20 {
		tr.late.Go(func() { mounttest.Must(t, tr.managerCall("default")) })
		time.Sleep(100 * time.Millisecond)
	}

	tr.late.Wait()
	tr.advance(time.Minute)
	tr.setHooks(nil, nil)
	tr.mustManagerCall("default")

	if after := tr.Read("creds/gl")["credential_version"]; after != before+1 {
		t.Errorf("%s, the engine sweeps by itself: %t: the version was %d and is %v", tr.way, sweeps, before, after)
	}
	if _, sets := tr.takeRequestCounts(); sets != 1 || meanwhile < 2 {
		t.Errorf("%s, the engine sweeps by itself: %t: Oracle was asked %d times to set a password, with %d calls meanwhile", tr.way, sweeps, sets, meanwhile)
	}
	for _, event := range tr.Read("history/gl")["events"].([]any) {
		if e := event.(map[string]any); e["kind"] == "rotation" && e["credential_version"] == before+1 && e["actor"] != "engine" {
			t.Errorf("%s: the history says that %v rotated", tr.way, e["actor"])
		}
	}
	tr.wantHealthy("rotated")
}

// chargesOfPeople returns the times of the operators' failed logins that the ledgers have got within the last period.
func (tr *trial) chargesOfPeople(period time.Duration) (times []time.Time) {
	for key, value := range tr.Stored() {
		_, ledger, _ := mounttest.DecodeLedger(&logical.StorageEntry{Key: key, Value: []byte(value)})
		for _, charge := range ledger.Charges {
			if charge.By == lockout.ByOperator && time.Since(charge.Time) <= period {
				times = append(times, charge.Time)
			}
		}
	}
	return times
}

// With a fixed window, operators could spend twice their budget around its edge. The window must slide, also for a series of
// reconcile requests about one rotation.
func TestTrap10OperatorBudgetUsesSlidingWindow(t *testing.T) {
	modes := []mounttest.RotationMode{mounttest.ThroughDomain, mounttest.SelfManaged}
	runAfterRotation(t, oraclesim.Switches{NeverLocks: true}, modes, func(t *testing.T, tr *trial) {
		tr.failChanges(oraclesim.FaultLostReply, 1)
		tr.rotate()
		tr.setByHand(mounttest.User, handPassword)
		tr.advance(time.Hour)
		tr.wantPhase("unresolved")

		tr.pod().ResetLogs()
		actions := []string{"use_current", "use_pending", "use_previous", "release"}
		var byPeople []time.Time
		for n := range 80 {
			_, _ = tr.Do(logical.UpdateOperation, "reconcile/gl", map[string]any{"action": actions[n%4], "count_reset": true})
			tr.advance(7 * time.Minute)
			byPeople = append(byPeople, tr.chargesOfPeople(7*time.Minute)...)
		}

		for i := 2; i < len(byPeople); i++ {
			if gap := byPeople[i].Sub(byPeople[i-2]); gap < time.Hour {
				t.Errorf("%s, three logins of people were refused within %v", tr.way, gap)
			}
		}
		if len(byPeople) < 10 {
			t.Errorf("%s, people were let in only %d times in nine hours", tr.way, len(byPeople))
		}

		// Each reset also frees the engine's logins from before the window.
		logins := tr.pod().Logins(mounttest.User)
		for i := lockout.MaxInARow; i < len(logins); i++ {
			if gap := logins[i].Time.Sub(logins[i-lockout.MaxInARow].Time); gap < time.Hour {
				t.Errorf("%s, five logins were refused within %v", tr.way, gap)
			}
		}

		tr.advance(2 * time.Hour)
		if tr.follow() != "adopt" {
			t.Error("it cannot be adopted any more")
		}
		tr.wantHealthy("adopted")
	})
}

// After two refusals, somebody sets a password. A third login because of that news would lock the account. This also holds if the
// passwords to try are those of a rotation.
func TestTrap03OutsideChangeAllowsNoExtraLogin(t *testing.T) {
	runAfterRotation(t, oraclesim.Switches{LockThreshold: 3}, mounttest.RotationModes(), func(t *testing.T, tr *trial) {
		before := tr.target()
		leaves := map[mounttest.RotationMode]int{mounttest.ThroughFusion: 2, mounttest.ThroughDomain: 1, mounttest.SelfManaged: 1, mounttest.AsPair: 2}
		tr.failChanges(oraclesim.FaultLate, leaves[tr.way])
		tr.rotate()
		tr.advance(time.Hour) // settled: the previous password is valid, and the new one is a candidate
		tr.wantHealthy("settled")

		for _, password := range []string{"By-Hand-Horse-1", "By-Hand-Horse-2", "By-Hand-Horse-3"} {
			tr.setByHand(before.Username, password)
			tr.advance(3 * 24 * time.Hour)
		}
		tr.wantStatus("ten days later", map[string]any{"state": "rejected"})

		state, err := tr.pod().State(before.Username)
		mounttest.Must(t, err)
		if state.RefusedInARowMax != 2 {
			t.Errorf("%d logins were refused in a row", state.RefusedInARowMax)
		}

		if tr.way == mounttest.ThroughDomain {
			return // nobody logs in if the domain shows that one more refusal would lock
		}
		if did := tr.follow(); did != actWrite {
			t.Errorf("a person does %q: %v", did, tr.Read("status/gl")["message"])
		}
		tr.wantHealthy("written")
	})
}

// One outage swallows both the password change and the attempts to settle it. That must cause no hold and need no operator. Once
// the pod is back, the engine finds out whether the change was applied.
func TestTrap06OutageDuringRotationNeedsNoOperator(t *testing.T) {
	t.Parallel()
	for _, kind := range []oraclesim.FaultKind{oraclesim.FaultReset, oraclesim.FaultLostReply} {
		for _, long := range []time.Duration{10 * time.Minute, 24 * time.Hour} {
			t.Run(string(kind)+" "+long.String(), func(t *testing.T) {
				runAfterRotation(t, oraclesim.Switches{}, mounttest.RotationModes(), func(t *testing.T, tr *trial) { checkOutage(t, tr, kind, long) })
			})
		}
	}
}

func checkOutage(t *testing.T, tr *trial, kind oraclesim.FaultKind, long time.Duration) {
	t.Helper()
	name := tr.target().Username
	tr.failChanges(kind, 1)

	tr.setHooks(nil, func(_ *mounttest.ProcessStorage, call *mounttest.Call) {
		if setsPassword(call) {
			tr.setHooks(nil, nil)
			tr.startOutage()
		}
	})

	tr.rotate()
	changed := len(tr.pod().PasswordChanges(name))
	tr.pod().ResetLogs()

	for range 10 {
		tr.advance(long / 10)
		if phase := tr.Read("status/gl")["rotation_phase"]; phase != "sent" || len(tr.charges(name)) > 0 {
			t.Fatalf("in the outage it is %v, %v stands against it", phase, tr.charges(name))
		}
	}

	tr.pod().ClearFaults()
	tr.advance(6*time.Hour + time.Minute)
	tr.wantHealthy("a check period after the outage")
	if got := tr.logins(name); len(got) > 4 {
		t.Errorf("the outage cost %q", got)
	}
	if resent := tr.way == mounttest.ThroughFusion || tr.way == mounttest.AsPair; !resent && len(tr.pod().PasswordChanges(name)) != changed {
		t.Error("a password was set again")
	}
}

// startOutage resets all connections to the pod and the domain until the faults are cleared.
func (tr *trial) startOutage() {
	mounttest.Must(tr.T, tr.pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultReset}))
	mounttest.Must(tr.T, tr.pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultReset, Domain: true}))
}

// A process is suspended before a call to Oracle. The next process settles the rotation, and somebody changes the password. When
// the first process resumes, it must neither send an uncharged login nor change what the other has stored.
func TestTrap05ResumedProcessChangesNothing(t *testing.T) {
	for at := range calls() {
		t.Run(at, func(t *testing.T) {
			runAfterRotation(t, oraclesim.Switches{LockThreshold: 3}, mounttest.RotationModes(), func(t *testing.T, tr *trial) { checkSuspendedAt(t, tr, at) })
		})
	}
}

func checkSuspendedAt(t *testing.T, tr *trial, at string) {
	t.Helper()
	name := tr.target().Username
	suspended, resume := tr.suspendAt(at)
	first := tr.Mount
	tr.late.Go(func() { _, _ = first.Do("update", "rotate/gl", nil) })

	select {
	case <-suspended:
	case <-time.After(time.Minute):
		t.Errorf("%s, the first process made no such call", tr.way)
	}

	time.Sleep(time.Second)
	firstDisk := tr.disk
	tr.restart()
	tr.advance(10 * time.Minute)
	tr.wantHealthy("the next process")

	tr.setByHand(name, handPassword)
	tr.pod().ResetLogs()
	_, stored, _ := tr.readEntry("integration/gl")
	resume()
	if requests := tr.pod().Requests(); len(requests) != 0 {
		t.Errorf("%s, the first process asked after its time: %v", tr.way, requests)
	}
	if _, got, _ := tr.readEntry("integration/gl"); got != stored {
		t.Errorf("%s, the first process changed what is stored", tr.way)
	}

	firstDisk.Kill()
	first.Stop()
	tr.advance(3 * 24 * time.Hour)
	if got := tr.logins(name); strings.Count(got, "-") > 2 {
		t.Errorf("%s, the logins since were %q", tr.way, got)
	}
}

// suspendAt blocks the current process at its next call of the given kind. It returns a channel that is closed then, and a function
// that resumes the process.
func (tr *trial) suspendAt(at string) (suspended <-chan struct{}, resume func()) {
	stopped := tr.disk
	wake := make(chan struct{})

	reached := make(chan struct{})
	signal := sync.OnceFunc(func() { close(reached) })
	tr.setHooks(func(disk *mounttest.ProcessStorage, call *mounttest.Call) {
		if disk == stopped && call.Is(calls()[at]...) {
			signal()
			<-wake
		}
	}, nil)

	return reached, func() {
		close(wake)
		synctest.Wait()
	}
}
