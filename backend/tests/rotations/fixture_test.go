// Package rotations_test tests what a rotation sends, stores and serves, one rule at a time. It uses a whole mount and the simulator.
package rotations_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

type fields = map[string]any

const write = logical.UpdateOperation

// The modes in which a password is rotated.
const (
	fusion = mounttest.ThroughFusion
	domain = mounttest.ThroughDomain
	self   = mounttest.SelfManaged
	pair   = mounttest.AsPair
	// directoryUser rotates the password of a fusion directory's own user, not that of an integration.
	directoryUser mounttest.RotationMode = "directory user"
)

// A fixture is a mount in fake time with one entry whose password can be rotated. The engine does nothing on its own, except during
// run. Tests refer to passwords by name: "old" is the initial one ("old2" for a standby), and "new1", "new2", … are generated.
type fixture struct {
	*mounttest.Mount
	pod   *oraclesim.Pod
	mode  mounttest.RotationMode
	user  string            // the user whose password the next rotation changes
	key   string            // the entry's storage key
	names map[string]string // names by password
	drawn int               // generated passwords that have a name
}

// A step is an action in a table of test cases.
type step = func(*fixture)

// runTest runs test as a parallel subtest. The test starts right after a scheduled check, so the next one is a day away.
func runTest(t *testing.T, name string, mode mounttest.RotationMode, test func(*fixture)) {
	t.Helper()
	t.Run(string(mode)+"/"+name, func(t *testing.T) {
		t.Parallel()
		mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
			f := &fixture{
				Mount: m, pod: m.Sim.Pod(), mode: mode, user: mounttest.User, key: "integration/gl",
				names: map[string]string{mounttest.Password: "old", mounttest.StandbyPassword: "old2"},
			}
			f.configure()
			f.run(time.Until(f.statusTime("next_check_time")) + time.Second)
			f.pod.ResetLogs()
			test(f)
		})
	})
}

func (f *fixture) configure() {
	directory, settings := f.FusionFields(nil), fields{"directory": "idm"}
	switch f.mode {
	case domain:
		directory = f.DomainFields(nil)
	case self:
		mounttest.Must(f.T, f.pod.SetIdentityAdmin(f.user, true))
		f.Write(fields{"self_managed": true, "accept_broad_privilege": true})
		return
	case pair:
		f.user = mounttest.StandbyUser
		settings = fields{"directory": "idm", "standby_username": f.user, "standby_password": mounttest.StandbyPassword}
	case directoryUser:
		f.user = mounttest.AdminUser
		f.key = "directory/idm"
		f.names = map[string]string{mounttest.AdminSecret: "old"}
		f.Ok(write, "directories/idm", f.FusionFields(fields{"policy": "default"}))
		return
	case fusion:
	}
	f.Ok(write, "directories/idm", directory)
	f.Write(settings)
}

// path returns the entry's path for "rotate" or "reconcile".
func (f *fixture) path(verb string) string {
	if f.mode == directoryUser {
		return "directories/idm/" + verb
	}
	return verb + "/gl"
}

func (f *fixture) statusTime(field string) time.Time {
	f.T.Helper()
	at, err := time.Parse(time.RFC3339, fmt.Sprint(f.Read("status/gl")[field]))
	mounttest.Must(f.T, err)
	return at
}

// run lets the engine work on its own for d.
func (f *fixture) run(d time.Duration) {
	f.Ok(write, "config", fields{"disable_automated_sweep": false})
	f.Advance(d)
	f.Ok(write, "config", fields{"disable_automated_sweep": true})
}

// sweep runs what is due, once.
func (f *fixture) sweep() fields {
	answer := f.Ok(write, "sweep", fields{"wait": 10})
	synctest.Wait()
	return answer.Data
}

func (f *fixture) setPolicy(policy fields) { f.Ok(write, "policies/default", policy) }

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
	f.Ok(write, f.path("rotate"), nil)
	if f.mode == pair {
		f.Ok(write, f.path("rotate"), nil)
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

// password returns the password with this name, and makes one up if there is none.
func (f *fixture) password(name string) string {
	for password, known := range f.names {
		if known == name {
			return password
		}
	}
	password := "Horse-9-" + name
	f.names[password] = name
	return password
}

func (f *fixture) name(password string) string {
	if f.names[password] == "" {
		f.drawn++
		f.names[password] = fmt.Sprint("new", f.drawn)
	}
	return f.names[password]
}

// setInOracle changes the user's password without the engine's knowledge.
func (f *fixture) setInOracle(name string) {
	f.Advance(time.Second) // gives the password a new date
	mounttest.Must(f.T, f.pod.SetPassword(f.user, f.password(name)))
}

func (f *fixture) setSwitches(s oraclesim.Switches) { mounttest.Must(f.T, f.pod.SetSwitches(s)) }

// lock locks the user, and lets a check find out.
func (f *fixture) lock() {
	mounttest.Must(f.T, f.pod.Lock(f.user))
	f.Check()
}

func (f *fixture) unlock() { mounttest.Must(f.T, f.pod.Unlock(f.user)) }

// ignoreChanges makes Oracle confirm password changes without applying them.
func (f *fixture) ignoreChanges() {
	f.setSwitches(oraclesim.Switches{ScimPasswordIgnored: true, DomainNotLoginStore: true})
}

// delayChanges makes the pod accept a new password only after d.
func (f *fixture) delayChanges(d time.Duration) { f.setSwitches(oraclesim.Switches{PasswordDelay: d}) }

// failChanges injects a fault into every request that sets a password.
func (f *fixture) failChanges(fault oraclesim.Fault) {
	fault.Method, fault.Path = "PATCH", "/hcmRestApi/scim"
	if f.mode == domain {
		fault.Domain = true
		fault.Method, fault.Path = "PUT", "/admin/v1/UserPasswordChanger"
	}
	mounttest.Must(f.T, f.pod.Inject(fault))
}

// failLogin injects a fault into the nth check or verification of the user from now on.
func (f *fixture) failLogin(n int, fault oraclesim.Fault) {
	fault.User, fault.Path = f.user, "/fscmRestApi"
	fault.Skip, fault.Count = n-1, 1
	mounttest.Must(f.T, f.pod.Inject(fault))
}

// The faults that the tests use, besides mounttest.Unavailable.
var (
	lostRequest = oraclesim.Fault{Kind: oraclesim.FaultReset}
	lostReply   = oraclesim.Fault{Kind: oraclesim.FaultLostReply}
)

// edit changes the stored entry as another Vault node would.
func (f *fixture) edit(change func(entry fields)) {
	entry := f.Entry(f.key)
	change(entry)
	f.PutEntry(f.key, entry)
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
func (f *fixture) prepare(by account.Initiator) {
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
		f.prepare(account.ByEngine)
	case unverified:
		f.edit(func(entry fields) { delete(entry["rotation"].(fields), "proven_by") })
		fallthrough
	case served:
		f.ignoreChanges()
		f.rotateOnSchedule()
		f.setSwitches(oraclesim.Switches{})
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

type storedPasswords struct {
	Password      string
	LoggedIn      bool  `json:"logged_in"`
	LoginRevision int64 `json:"basis"`
	Previous      string
	Candidates    []struct{ Password string }
}

type storedEntry struct {
	storedPasswords
	Secret   string // a directory's password
	Standby  *storedPasswords
	Rotation struct {
		Error string
		Turn  struct{ Phase, Password string }
	}
}

func (f *fixture) stored() storedEntry {
	var e storedEntry
	entry, err := f.Storage.Get(f.T.Context(), f.key)
	mounttest.Must(f.T, err)
	mounttest.Must(f.T, entry.DecodeJSON(&e))
	e.Password = cmp.Or(e.Password, e.Secret)
	return e
}

// state describes the stored entry, as in "sent new1 | old previous=older kept=k1 | answer_lost": the phase and the pending
// password, the current account, the standby if there is one, and the last error. "?" marks a password that has not logged in.
func (f *fixture) state() string {
	e := f.stored()
	parts := []string{cmp.Or(e.Rotation.Turn.Phase, idle)}
	if pending := e.Rotation.Turn.Password; pending != "" {
		parts[0] += " " + f.name(pending)
	}
	for _, p := range []*storedPasswords{&e.storedPasswords, e.Standby} {
		if p == nil {
			continue
		}
		text := f.name(p.Password)
		if !p.LoggedIn {
			text += "?"
		}
		if p.Previous != "" {
			text += " previous=" + f.name(p.Previous)
		}
		for _, c := range p.Candidates {
			text += " kept=" + f.name(c.Password)
		}
		parts = append(parts, text)
	}
	if e.Rotation.Error != "" {
		parts = append(parts, e.Rotation.Error)
	}
	return strings.Join(parts, " | ")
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
