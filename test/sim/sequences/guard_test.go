//go:build sim

package sequences_test

import (
	"maps"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"vault-plugin-secrets-oracle-financials/internal/propertytest"
)

// TestGuardInAnyOrder runs the engine against the simulated Oracle with random sequences of actions by operators, other clients
// and administrators, and of network faults, clock changes and crashes. It checks these promises:
//
//  1. The engine's own logins never lock an account, whatever the lock threshold is, unless every refusal before the last was lost.
//  2. The engine causes at most login_failure_budget refused logins in a row, and one more, hours later, if it has seen none of
//     those refusals. It does not log in if a directory that it has just asked shows that one more failure would lock the account.
//     After an unanswered login, it sends no other until that one can no longer arrive.
//  3. Operators cause at most operator_login_budget refused logins in a row within any operator_login_window, by the engine's clock.
//  4. A state that the status reports as confirmed was true in Oracle when it was observed.
//  5. After an outage, the status is ok within one check period.
//  6. A healthy account becomes ok without an operator, if it is healthy when the engine's second try is due, or if a directory
//     counts its failed logins.
//  7. A healthy account is never stuck: the status message gives advice, and following that advice works.
//  8. No response, log line or storage entry contains a secret, except those that are meant to.
//  9. If the engine was the last to set a password, the password that Oracle has is in storage. A new password is stored with
//     the phase "sent" before it is sent.
//  10. creds/ serves a generated password that has never logged in only if Oracle confirmed the change and a login has verified
//     an earlier rotation. For a pair it never does.
//  11. The credential (user name and password), credential_version and last_vault_rotation change together, and only by a
//     promotion, a write or a reconcile.
//  12. At most one password change for each user is in flight, and none is sent after its stored deadline. No process settles the
//     change of another process before its deadline and a margin have passed.
//  13. The engine sets no password for a user that the directory does not permit.
//  14. No rotation is stuck: a healthy account becomes ok and idle, by itself or when an operator follows the status message.
//  15. Logins that settle a rotation, or try a password that Oracle may have set late, count towards the same budgets. The only
//     exception is the refused login of a self-managed user's password change whose answer was lost.
//  16. The engine and operators together never lock an account whose lock threshold is five or more.
//  17. A write never spends a login on a password that a rotation has replaced, unless the writer insists with cas.
//  18. status/ and creds/ agree on whether the password is refused.
//
// Each of the five subtests plays 100 sequences, or 20 with -short. They are the same in every run. With RAPID_CHECKS
// (make soak), it plays that many new random ones instead. To reproduce a failure, use the -rapid.seed that it prints, or the
// file that rapid writes to testdata/rapid.
func TestGuardInAnyOrder(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{noDirectory, fusionDirectory, domainDirectory, selfManaged, inPairs} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			counted := &counters{counts: map[string]int{}}
			propertytest.Check(t, func(rt *rapid.T) {
				rapid.SyncTest(rt, func(rt *rapid.T) { sequence(rt, kind, counted) })
			})
			t.Log(counted)
		})
	}
}

// sequence plays one history of a mount, from its first write until everything is healthy again.
func sequence(rt *rapid.T, kind string, counted *counters) {
	w := newWorld(rt, kind, counted)
	w.setUp(rt)
	rt.Repeat(w.actions())
	w.finish(rt)
	counted.add("sequences", 1)
	counted.add("requests to Oracle", len(w.pod.Requests()))
}

// actions returns the steps that a sequence is drawn from. rapid picks them with equal probability, so an action that should
// happen more often is listed several times. Changing a name changes the sequences that a seed plays.
func (w *world) actions() map[string]func(*rapid.T) {
	all := map[string]func(*rapid.T){
		"time passes 1": w.timePasses, "time passes 2": w.timePasses, "time passes 3": w.timePasses,
		"a moment passes": w.momentPasses, "check": w.check, "sweep": w.sweep, "restart": w.restart,
		"storage fails 1": w.storageFails, "storage fails 2": w.storageFails, "engine's clock is set": w.setEngineClock,
		"pod's clock is set": w.setPodClock, "policy": w.policyChanges, "directory": w.directoryChanges,
		"modules": w.modulesChange, "delete and create": w.deleteAndCreate, "read": w.readEverything,
		"password set in Oracle 1": w.passwordSetElsewhere, "password set in Oracle 2": w.passwordSetElsewhere,
		"password restored": w.passwordRestored, "expiry": w.passwordExpires,
		"lock": w.adminLocks, "unlock 1": w.adminUnlocks, "unlock 2": w.adminUnlocks, "disable": w.adminDisables, "enable 1": w.adminEnables,
		"enable 2": w.adminEnables, "faults 1": w.injectRequestFault, "faults 2": w.injectRequestFault, "calm": w.endOutages, "up and down": w.toggleDown,
		"location": w.blockLocation, "weather": w.outage, "recovery": w.recovery,
	}

	maps.Copy(all, w.lagActions())
	if w.people {
		maps.Copy(all, map[string]func(*rapid.T){
			"write 1": w.write, "write 2": w.write, "force": w.force, "release": w.release,
			"written again 1": w.writeRepeatedly, "written again 2": w.writeRepeatedly, "several write at once": w.writeConcurrently,
		})
	}

	if w.others {
		maps.Copy(all, map[string]func(*rapid.T){
			"others fail 1": w.othersFail, "others fail 2": w.othersFail, "others sign in": w.othersSignIn,
		})
	}

	if w.kind != noDirectory {
		maps.Copy(all, w.rotationActions())
	}
	steps := map[string]func(*rapid.T){"": w.invariants}
	for name, action := range all {
		steps[name] = w.step(strings.TrimRight(name, " 123456"), action)
	}
	return steps
}
