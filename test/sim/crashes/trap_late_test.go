package crashes_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A process dies after it has sent a password change. The next process settles the rotation: the new password is refused, and the
// previous one logs in. Then Oracle applies the change. The engine must not have discarded the new password.
func TestTrap01ChangeAppliedAfterSettling(t *testing.T) {
	runAfterRotation(t, oraclesim.Switches{}, mounttest.RotationModes(), func(t *testing.T, tr *trial) {
		before := tr.target()

		// A Fusion directory gets the request twice.
		lost := map[mounttest.RotationMode]int{mounttest.ThroughFusion: 2, mounttest.ThroughDomain: 1, mounttest.SelfManaged: 1, mounttest.AsPair: 2}
		tr.failChanges(oraclesim.FaultLate, lost[tr.way])

		tr.setHooks(nil, func(disk *mounttest.ProcessStorage, call *mounttest.Call) {
			if setsPassword(call) {
				disk.Kill()
			}
		})

		tr.rotate()
		tr.setHooks(nil, nil)
		tr.revive()
		tr.advance(10 * time.Minute)
		tr.wantHealthy("settled by the next process")

		settled := map[mounttest.RotationMode]string{
			mounttest.ThroughFusion: "-+", mounttest.ThroughDomain: "", mounttest.SelfManaged: "+-+", mounttest.AsPair: "-+",
		}
		tr.wantLogins("settled", before.Username, settled[tr.way])
		if tr.live(before.Username) != before.Password {
			t.Fatal("it was applied already")
		}

		tr.pod().ResetLogs()
		tr.pod().ReleaseLate()
		if tr.live(before.Username) == before.Password {
			t.Fatal("it is not applied late")
		}

		nextCheck := 6*time.Hour + time.Minute
		if tr.way == mounttest.ThroughDomain { // a round sees the new password date
			nextCheck = 2 * time.Minute
		}
		tr.advance(nextCheck)
		tr.wantHealthy("at the first check after it was applied late")

		applied := map[mounttest.RotationMode]string{
			mounttest.ThroughFusion: "-+", mounttest.ThroughDomain: "-+", mounttest.SelfManaged: "+-+", mounttest.AsPair: "-+",
		}
		tr.wantLogins("applied late", before.Username, applied[tr.way])
	})
}

// The password change is lost, and somebody else sets a password. The directory then reports a recent change, but that must not
// make the engine take its own password for valid.
func TestTrap02OutsideChangeIsNotTakenForOwn(t *testing.T) {
	runAfterRotation(t, oraclesim.Switches{}, mounttest.RotationModes(), func(t *testing.T, tr *trial) {
		before, serves := tr.target(), tr.Read("creds/gl")["password"].(string)
		tr.failChanges(oraclesim.FaultReset, 1)
		tr.rotate()
		tr.setByHand(before.Username, handPassword)
		tr.pod().ResetLogs()
		tr.advance(time.Hour)

		if tr.way == mounttest.ThroughFusion || tr.way == mounttest.AsPair {
			tr.wantHealthy("sent again, so that the new one is live whatever was") // and a login has verified it
			tr.wantLogins("sent again", before.Username, "+")
			return
		}

		tr.wantLogins("each once", before.Username, "--")
		tr.wantStatus("neither logs in", map[string]any{"state": "unresolved", "reason": "rotation_unresolved", "rotation_phase": "unresolved"})
		tr.wantServed("neither logs in", serves)
		if h, _, _ := tr.readEntry("integration/gl"); h.Rotation.Turn.Password == "" {
			t.Error("the new password is not kept")
		}
		if did := tr.follow(); did != "adopt" {
			t.Errorf("a person does %q", did)
		}
		tr.wantHealthy("adopted")
	})
}

// Oracle applies a delayed password change after the next rotation was verified. The engine recovers without an operator, because
// it keeps a password whose request may still arrive, even if that password has been sent again and served since.
func TestChangeAppliedAfterNextRotation(t *testing.T) {
	runAfterRotation(t, oraclesim.Switches{}, []mounttest.RotationMode{mounttest.ThroughDomain, mounttest.SelfManaged}, func(t *testing.T, tr *trial) {
		tr.failChanges(oraclesim.FaultLate, 1)
		tr.rotate()
		tr.advance(10 * time.Minute)
		for range 2 { // the first rotation sends the candidate again
			tr.Put("rotate/gl", nil)
			tr.advance(10 * time.Minute)
		}
		tr.wantHealthy("rotated twice since")

		stored := tr.target().Password
		tr.pod().ReleaseLate()
		tr.advance(7 * time.Hour)
		tr.wantHealthy("applied late")

		// A self-managed user's request carries the old password, which has become invalid, so Oracle refuses it.
		if moved := tr.target().Password != stored; moved != (tr.way == mounttest.ThroughDomain) {
			t.Errorf("another password is served: %t", moved)
		}
	})
}
