package crashes_test

import (
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// overDirectories are the ways in which somebody else than the user sets the password.
func overDirectories() []mounttest.RotationMode {
	return []mounttest.RotationMode{mounttest.ThroughFusion, mounttest.ThroughDomain, mounttest.AsPair}
}

// An administrator unlocks, and the API goes on refusing for an hour: a verification in that time costs a healthy account
// its budget.
func TestTrap04ALoginInTheLagOfAnUnlock(t *testing.T) {
	plays(t, oraclesim.Switches{LockDuration: 200 * time.Hour}, []mounttest.RotationMode{mounttest.ThroughDomain}, func(t *testing.T, tr *trial) {
		mounttest.Must(t, tr.pod().Lock(mounttest.User))
		tr.locked = true
		tr.Ok(logical.UpdateOperation, "check/gl", nil) // the domain shows the lock
		tr.rotates()                                    // which heals nothing of that
		tr.mustLogin("while it is locked", mounttest.User, "")
		tr.shows("while it is locked", map[string]any{"state": "locked", "confidence": "confirmed", "rotation_phase": "unverified"})
		tr.passes(6*time.Hour + time.Minute)
		mounttest.Must(t, tr.pod().Unlock(mounttest.User))
		unlocked := tr.pod().Now()
		tr.passes(7*time.Hour + time.Minute) // a check period until the domain is asked again, and unlock_delay
		tr.mustRest("an unlock_delay after the engine saw it unlocked")
		tr.mustLogin("in all", mounttest.User, "+", "++")
		if verified := tr.pod().Logins(mounttest.User)[0].Time; verified.Before(unlocked.Add(time.Hour)) {
			t.Errorf("it logged in %v after the unlock", verified.Sub(unlocked))
		}
	})
}

// The right password is refused while the API remembers a lock: known as refused for ever, it never comes back.
func TestTrap08TheRightPasswordRefusedInTheLag(t *testing.T) {
	t.Run("of a rotation", func(t *testing.T) {
		plays(t, oraclesim.Switches{}, overDirectories(), func(t *testing.T, tr *trial) {
			name := tr.target().Username
			tr.unlocksNow(name)
			tr.rotates()
			tr.mustLogin("its verification", name, "-")
			tr.shows("its verification", map[string]any{"rotation_phase": "unverified"})
			tr.passes(time.Hour - time.Second)
			tr.mustLogin("before unlock_delay is over", name, "-")
			tr.passes(time.Minute)
			tr.mustRest("after unlock_delay")
			tr.mustLogin("after unlock_delay", name, "-+")
		})
	})
	t.Run("of a person", func(t *testing.T) {
		plays(t, oraclesim.Switches{}, mounttest.RotationModes(), func(t *testing.T, tr *trial) {
			name := tr.target().Username
			tr.setsByHand(name, handPassword)
			tr.unlocksNow(name)
			adopt := map[string]any{"action": "adopt", "password": handPassword}
			if tr.way == mounttest.AsPair {
				adopt["account"] = "standby"
			}
			tr.RefusedAs(usererror.LoginRefused, logical.UpdateOperation, "reconcile/gl", adopt)
			tr.RefusedAs(usererror.LoginHeld, logical.UpdateOperation, "reconcile/gl", adopt)
			tr.mustLogin("tried again at once", name, "-")
			tr.passes(time.Hour + time.Minute)
			tr.pod().ResetLogs()
			tr.Ok(logical.UpdateOperation, "reconcile/gl", adopt)
			tr.mustRest("after the lag")
		})
	})
}

// unlocksNow locks and unlocks an account behind the engine's back: for an hour the API refuses it.
func (tr *trial) unlocksNow(name string) {
	tr.T.Helper()
	tr.locked = true
	mounttest.Must(tr.T, tr.pod().Lock(name))
	mounttest.Must(tr.T, tr.pod().Unlock(name))
}

// Oracle accepts a password, and the guard allows no login that would verify it: it must not be stuck there.
func TestTrap13NoVerificationIsAllowed(t *testing.T) {
	plays(t, oraclesim.Switches{LockThreshold: 10}, []mounttest.RotationMode{mounttest.ThroughFusion, mounttest.ThroughDomain}, func(t *testing.T, tr *trial) {
		lost := map[string]any{"action": "release"}
		tr.setsByHand(mounttest.User, handPassword)
		tr.passes(6*time.Hour + time.Minute) // the engine's first
		tr.passes(30 * time.Hour)            // and second
		for range 2 {                        // people's
			_, _ = tr.Do(logical.UpdateOperation, "reconcile/gl", lost)
		}
		tr.mustLogin("without the right password", mounttest.User, "----")
		tr.rotates()
		tr.mustLogin("every budget is spent", mounttest.User, "----")
		tr.shows("every budget is spent", map[string]any{"rotation_phase": "unverified", "state": "unverified"})
		serves := tr.Read("creds/gl")["password"].(string)
		if !tr.pod().HasPassword(mounttest.User, serves) {
			t.Error("applications do not read what Oracle said that it set") // one rotation was verified before
		}
		tr.passes(65 * time.Minute)
		if tr.unrest() == "" {
			return // by itself
		}
		if did := tr.follow(); did != "release" {
			t.Errorf("a person does %q", did)
		}
		tr.mustRest("released")
		tr.mustLogin("in all", mounttest.User, "----+")
	})
}
