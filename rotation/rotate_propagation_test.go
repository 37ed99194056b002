package rotation_test

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// duringWait requests a rotation of a pod that accepts new passwords five seconds late, and calls observe before the engine's login.
func (f *fixture) duringWait(observe func()) {
	f.rotateOnce()
	f.delayChanges(5 * time.Second)
	var rotation sync.WaitGroup
	rotation.Go(f.rotate)
	f.Advance(time.Second)
	observe()
	rotation.Wait()
}

func TestReadersDuringTheWaitForThePod(t *testing.T) {
	t.Parallel()
	for _, mode := range []mounttest.RotationMode{domain, fusion, self} {
		runRotation(t, "rotation", mode, func(f *fixture) {
			var early fields
			var seq any
			f.duringWait(func() {
				early = f.Read("creds/gl")
				f.expectInOracle(f.name(early["password"].(string)))
				mounttest.AssertFields(f.T, "connector", f.Read("connector/gl"), fields{"oracle-financials-password": early["password"]})
				watched := f.ReadWith("creds/gl", fields{"watch": true})
				mounttest.AssertFields(f.T, "with watch", watched, fields{"password_state": "rotating", "password": f.password("old")})
				status := f.Read("status/gl")
				mounttest.AssertFields(f.T, "status", status, fields{"severity": "ok"})
				seq = status["event_seq"]
			})

			later := f.Read("creds/gl")
			for _, field := range []string{"password", "credential_version", "last_vault_rotation"} {
				if early[field] != later[field] {
					f.T.Errorf("%s has changed again, so applications would restart twice", field)
				}
			}
			mounttest.AssertFields(f.T, "event", f.lastEvent(seq), fields{"kind": "rotation", "to_state": "ok", "result": "rotated"})
			if failed := f.pod.FailedInARow(f.user); failed > 0 || f.state() != "idle | new1 previous=old" {
				f.T.Errorf("%d failed logins, and %s", failed, f.state())
			}
		})
	}
}

// Once applications have read the new password, nothing takes it back under the same version.
func TestInterruptedWaitKeepsThePasswordThatWasRead(t *testing.T) {
	t.Parallel()
	for name, next := range map[string]step{
		"the engine resumes without a backoff": func(f *fixture) { f.run(20 * time.Second) },
		"an operator says that the stored password is valid": func(f *fixture) {
			f.Put("reconcile/gl", fields{"action": "use_current"})
		},
	} {
		runRotation(t, name, domain, func(f *fixture) {
			var snapshot map[string]string
			var early fields
			f.duringWait(func() { snapshot, early = f.Stored(), f.Read("creds/gl") })
			f.RestoreSnapshot(snapshot)
			delete(early, "ttl")
			mounttest.AssertFields(f.T, "after the crash", f.Read("creds/gl"), early)

			f.Advance(20 * time.Second)
			status := f.Read("status/gl")
			mounttest.AssertFields(f.T, fmt.Sprint(status["message"]), status, fields{"severity": "warning", "reason": "rotation_unconfirmed"})

			next(f)
			mounttest.AssertFields(f.T, "afterwards", f.Read("creds/gl"), early)
			mounttest.AssertFields(f.T, "afterwards", f.Read("status/gl"), fields{"state": "ok", "rotation_phase": idle})
		})
	}
}
