package rotation_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// runRotation runs test as a parallel subtest. The test starts right after a scheduled check, so the next one is a day away. The engine
// does nothing on its own, except during run.
func runRotation(t *testing.T, name string, mode mounttest.RotationMode, test func(*fixture)) {
	t.Helper()
	t.Run(string(mode)+"/"+name, func(t *testing.T) {
		t.Parallel()
		synctest.Test(t, func(t *testing.T) {
			f := newFixture(t, mode, oraclesim.Switches{})
			f.Put("config", fields{"lookup_period": "13h"})
			f.setPolicy(fields{"check_period": "1d"})
			f.Write()
			f.configure()
			f.run(time.Until(f.statusTime("next_check_time")) + time.Second)
			f.pod.ResetLogs()
			test(f)
		})
	})
}

func (f *fixture) statusTime(field string) time.Time {
	f.T.Helper()
	at, err := time.Parse(time.RFC3339, fmt.Sprint(f.Read("status/gl")[field]))
	mounttest.Must(f.T, err)
	return at
}

// run lets the engine work on its own for d.
func (f *fixture) run(d time.Duration) {
	f.Put("config", fields{"disable_automated_sweep": false})
	f.Advance(d)
	f.Put("config", fields{"disable_automated_sweep": true})
}

// sweep runs what is due, once.
func (f *fixture) sweep() fields {
	answer := f.Put("sweep", fields{"wait": 10})
	synctest.Wait()
	return answer.Data
}

// rotate requests a rotation as an operator. The caller checks the result with expect.
func (f *fixture) rotate() { _, _ = f.Do(write, f.path("rotate"), nil) }

// rotateOnSchedule lets the engine start one scheduled rotation.
func (f *fixture) rotateOnSchedule() {
	f.setPolicy(fields{"rotation_period": "1h"})
	f.Advance(2 * time.Hour)
	f.sweep()
	f.setPolicy(fields{"rotation_period": 0})
}

// rotateOnce completes a rotation of each account, after which the engine trusts Oracle's confirmation of a change. The new
// passwords take over the names "old" and "old2", and the replaced ones are called "older" and "older2".
func (f *fixture) rotateOnce() {
	f.T.Helper()
	f.Put(f.path("rotate"), nil)
	if f.mode == pair {
		f.Put(f.path("rotate"), nil)
	}
	stored := f.stored()
	f.names = map[string]string{stored.Password: "old", stored.Previous: "older"}
	if stored.Standby != nil {
		f.names[stored.Standby.Password] = "old2"
		f.names[stored.Standby.Previous] = "older2"
	}

	f.Advance(time.Minute)
	f.pod.ResetLogs()
}

// setInOracle changes the user's password without the engine's knowledge.
func (f *fixture) setInOracle(name string) {
	f.Advance(time.Second) // gives the password a new date
	mounttest.Must(f.T, f.pod.SetPassword(f.user, f.password(name)))
}

// lockAndCheck locks the user, and lets a check find out.
func (f *fixture) lockAndCheck() {
	mounttest.Must(f.T, f.pod.Lock(f.user))
	f.Check()
}

func (f *fixture) unlock() { mounttest.Must(f.T, f.pod.Unlock(f.user)) }

// ignoreChanges makes Oracle confirm password changes without applying them.
func (f *fixture) ignoreChanges() {
	setSwitches(f.Mount, oraclesim.Switches{ScimPasswordIgnored: true, DomainNotLoginStore: true})
}

// delayChanges makes the pod accept a new password only after d.
func (f *fixture) delayChanges(d time.Duration) {
	setSwitches(f.Mount, oraclesim.Switches{PasswordDelay: d})
}

// failLogin injects a fault into the nth check or verification of the user from now on.
func (f *fixture) failLogin(n int, fault oraclesim.Fault) {
	fault.User, fault.Path = f.user, "/fscmRestApi"
	fault.Skip, fault.Count = n-1, 1
	mounttest.Must(f.T, f.pod.Inject(fault))
}

// edit changes the stored entry as another Vault node would.
func (f *fixture) edit(change func(entry fields)) {
	f.overwrite(f.key, change)
	f.Backend.InvalidateKey(f.T.Context(), f.key)
	synctest.Wait()
}

// keep stores candidates for the user: generated passwords that Oracle may still set. They were sent an hour apart, and the last one
// an hour ago. A candidate named "written" was written by an operator instead.
func (f *fixture) keep(names ...string) {
	var candidates []fields
	for i, name := range names {
		sent := time.Now().Add(-time.Duration(len(names)-i) * time.Hour)
		candidates = append(candidates, fields{"password": f.password(name), "deadline": sent, "own": name != "written"})
	}
	f.edit(func(entry fields) {
		if f.user == mounttest.StandbyUser {
			entry = entry["standby"].(fields)
		}
		entry["candidates"] = candidates
	})
}

// prepare stores the rotation of a process that died before it sent the password "new1".
func (f *fixture) prepare(by lockout.Initiator) {
	f.drawn++
	f.edit(func(entry fields) {
		rotation, _ := entry["rotation"].(fields)
		turn := fields{"phase": "prepared", "password": f.password("new1"), "drawn": 1, "begun": time.Now(), "by": by}
		entry["rotation"] = mounttest.Merge(fields{"turn": turn}, rotation)
	})
}

// The states of a rotation that reach produces. All but served are phases.
const (
	idle       = "idle"
	prepared   = "prepared"
	sent       = "sent"
	unverified = "unverified"
	served     = "served" // unverified, and applications already read the new password
	unresolved = "unresolved"
)

// reach starts a scheduled rotation to the password "new1", and leaves it in the given state. Oracle has not set that password. The
// previous password is "older", or "older2" for a standby.
func (f *fixture) reach(state string) {
	f.T.Helper()
	f.rotateOnce()
	switch state {
	case prepared:
		f.prepare(lockout.ByEngine)
	case unverified:
		f.edit(func(entry fields) { delete(entry["rotation"].(fields), "proven_by") })
		fallthrough
	case served:
		f.ignoreChanges()
		f.rotateOnSchedule()
		setSwitches(f.Mount, oraclesim.Switches{})

	case sent, unresolved:
		f.failChanges(lostRequest)
		f.rotateOnSchedule()
		if state == unresolved {
			f.setInOracle("unknown")
			f.run(10 * time.Minute)
		}
		f.pod.ClearFaults()
	}

	f.Advance(10 * time.Second)
	f.pod.ResetLogs()
	if got := f.state(); !strings.HasPrefix(got, strings.Replace(state, served, unverified, 1)) {
		f.T.Fatalf("the rotation is not %s: %s", state, got)
	}
}

// expect checks the stored state, and the user's logins at the pod since the last call: "+" if accepted, and "-" if refused.
func (f *fixture) expect(logins, state string) {
	f.T.Helper()
	var got strings.Builder
	for _, login := range f.pod.Logins(f.user) {
		got.WriteString(map[bool]string{true: "+", false: "-"}[login.Accepted])
	}
	f.pod.ResetLogs()
	if gotState := f.state(); got.String() != logins || gotState != state {
		f.T.Errorf("\ngot  %q, %q\nwant %q, %q", got.String(), gotState, logins, state)
	}
}

// expectInOracle checks which password the user has in Oracle.
func (f *fixture) expectInOracle(name string) {
	f.T.Helper()
	if !f.pod.HasPassword(f.user, f.password(name)) {
		f.T.Errorf("the password in Oracle is not %s; stored: %s", name, f.state())
	}
}
