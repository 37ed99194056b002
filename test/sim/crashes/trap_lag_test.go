package crashes_test

import (
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// directoryWays returns the ways in which a directory sets the password, not the user itself.
func directoryWays() []mounttest.RotationMode {
	return []mounttest.RotationMode{mounttest.ThroughFusion, mounttest.ThroughDomain, mounttest.AsPair}
}

// After an unlock, the API refuses logins for another hour. A verification in that time would waste a healthy account's budget.
func TestTrap04NoLoginDuringUnlockDelay(t *testing.T) {
	runAfterRotation(t, oraclesim.Switches{LockDuration: 200 * time.Hour}, []mounttest.RotationMode{mounttest.ThroughDomain}, func(t *testing.T, tr *trial) {
		mounttest.Must(t, tr.pod().Lock(mounttest.User))
		tr.locked = true
		tr.Put("check/gl", nil) // the domain shows the lock
		tr.rotate()             // this does not lift the lock
		tr.wantLogins("while it is locked", mounttest.User, "")
		tr.wantStatus("while it is locked", map[string]any{"state": "locked", "confidence": "confirmed", "rotation_phase": "unverified"})

		tr.advance(6*time.Hour + time.Minute)
		mounttest.Must(t, tr.pod().Unlock(mounttest.User))
		unlocked := tr.pod().Now()
		tr.advance(7*time.Hour + time.Minute) // a check period until the next look-up, plus unlock_delay

		tr.wantHealthy("an unlock_delay after the engine saw it unlocked")
		tr.wantLogins("in all", mounttest.User, "+", "++")
		if verified := tr.pod().Logins(mounttest.User)[0].Time; verified.Before(unlocked.Add(time.Hour)) {
			t.Errorf("it logged in %v after the unlock", verified.Sub(unlocked))
		}
	})
}

// The API refuses the right password for an hour after a lock. If the engine remembered that refusal for ever, the account would
// never recover.
func TestTrap08PasswordRefusedAfterUnlockIsRetried(t *testing.T) {
	t.Run("rotated password", func(t *testing.T) {
		runAfterRotation(t, oraclesim.Switches{}, directoryWays(), func(t *testing.T, tr *trial) {
			name := tr.target().Username
			tr.lockAndUnlock(name)
			tr.rotate()
			tr.wantLogins("its verification", name, "-")
			tr.wantStatus("its verification", map[string]any{"rotation_phase": "unverified"})

			tr.advance(time.Hour - time.Second)
			tr.wantLogins("before unlock_delay is over", name, "-")

			tr.advance(time.Minute)
			tr.wantHealthy("after unlock_delay")
			tr.wantLogins("after unlock_delay", name, "-+")
		})
	})

	t.Run("adopted password", func(t *testing.T) {
		runAfterRotation(t, oraclesim.Switches{}, mounttest.RotationModes(), func(t *testing.T, tr *trial) {
			name := tr.target().Username
			tr.setByHand(name, handPassword)
			tr.lockAndUnlock(name)
			adopt := map[string]any{"action": "adopt", "password": handPassword}
			if tr.way == mounttest.AsPair {
				adopt["account"] = "standby"
			}
			tr.RefusedAs(usererror.LoginRefused, logical.UpdateOperation, "reconcile/gl", adopt)
			tr.RefusedAs(usererror.LoginHeld, logical.UpdateOperation, "reconcile/gl", adopt)
			tr.wantLogins("tried again at once", name, "-")

			tr.advance(time.Hour + time.Minute)
			tr.pod().ResetLogs()
			tr.Put("reconcile/gl", adopt)
			tr.wantHealthy("after the lag")
		})
	})
}

// lockAndUnlock locks and unlocks an account without the engine's knowledge. The API then refuses it for an hour.
func (tr *trial) lockAndUnlock(name string) {
	tr.T.Helper()
	tr.locked = true
	mounttest.Must(tr.T, tr.pod().Lock(name))
	mounttest.Must(tr.T, tr.pod().Unlock(name))
}

// Oracle confirms a new password, but the guard allows no login to verify it. The rotation must not stay stuck.
func TestTrap13RotationWithoutBudgetIsNotStuck(t *testing.T) {
	modes := []mounttest.RotationMode{mounttest.ThroughFusion, mounttest.ThroughDomain}
	runAfterRotation(t, oraclesim.Switches{LockThreshold: 10}, modes, func(t *testing.T, tr *trial) {
		lost := map[string]any{"action": "release"}
		tr.setByHand(mounttest.User, handPassword)
		tr.advance(6*time.Hour + time.Minute) // the engine's first login
		tr.advance(30 * time.Hour)            // and its second
		for range 2 {                         // the operators' two logins
			_, _ = tr.Do(logical.UpdateOperation, "reconcile/gl", lost)
		}
		tr.wantLogins("without the right password", mounttest.User, "----")

		tr.rotate()
		tr.wantLogins("every budget is spent", mounttest.User, "----")
		tr.wantStatus("every budget is spent", map[string]any{"rotation_phase": "unverified", "state": "unverified"})

		serves := tr.Read("creds/gl")["password"].(string)
		if !tr.pod().HasPassword(mounttest.User, serves) {
			t.Error("applications do not read what Oracle said that it set") // an earlier rotation was verified
		}

		tr.advance(65 * time.Minute)
		if tr.problem() == "" {
			return // it recovered by itself
		}

		if did := tr.follow(); did != "release" {
			t.Errorf("a person does %q", did)
		}
		tr.wantHealthy("released")
		tr.wantLogins("in all", mounttest.User, "----+")
	})
}
