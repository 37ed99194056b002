package crashes_test

import (
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// The directory shows a lock and then stops answering. Once the new password has logged in, that login counts, not the old lock.
func TestTrap11LoginOverridesStaleLock(t *testing.T) {
	modes := []mounttest.RotationMode{mounttest.ThroughDomain}
	runAfterRotation(t, oraclesim.Switches{LockDuration: 200 * time.Hour, NoAPILockLag: true}, modes, func(t *testing.T, tr *trial) {
		tr.locked = true
		mounttest.Must(t, tr.pod().Lock(mounttest.User))
		tr.Put("check/gl", nil)
		tr.rotate()
		tr.wantStatus("shown locked", map[string]any{"state": "locked", "rotation_phase": "unverified"})

		mounttest.Must(t, tr.pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultReset, Domain: true}))
		mounttest.Must(t, tr.pod().Unlock(mounttest.User))
		tr.advance(7*time.Hour + time.Minute)
		tr.wantHealthy("a check period and an unlock_delay later, the domain still away")
		tr.wantStatus("the domain still away", map[string]any{"state": "ok", "confidence": "confirmed", "held": false})

		tr.advance(24 * time.Hour)
		tr.wantHealthy("a day later")
	})
}

// The directory confirms a password change without effect, because the pod checks passwords elsewhere. Applications must keep
// reading the old password.
func TestTrap12IneffectiveChangeIsNotServed(t *testing.T) {
	t.Parallel()
	for _, w := range directoryWays() {
		t.Run(string(w), func(t *testing.T) {
			t.Parallel()
			switches := oraclesim.Switches{ScimPasswordIgnored: true, DomainNotLoginStore: true}
			newSnapshot(t, w, switches, checkChangeWithoutEffect)
		})
	}

	t.Run("a pair, also after a rotation was verified", func(t *testing.T) {
		runAfterRotation(t, oraclesim.Switches{}, []mounttest.RotationMode{mounttest.AsPair}, func(_ *testing.T, tr *trial) {
			mounttest.Must(tr.T, tr.pod().SetSwitches(oraclesim.Switches{ScimPasswordIgnored: true}))
			checkChangeWithoutEffect(tr)
		})
	})
}

func checkChangeWithoutEffect(tr *trial) {
	t, name, serves := tr.T, tr.target().Username, tr.Read("creds/gl")["password"].(string)
	tr.pod().ResetLogs()
	tr.rotate()
	verification := "--" // the first rotation is verified twice, in case the pod applies the password late
	if tr.way == mounttest.AsPair {
		verification = "-"
	}
	tr.wantLogins("the verification", name, verification)
	tr.wantServed("the verification", serves)
	tr.wantStatus("the verification", map[string]any{"rotation_phase": "unverified"})

	for range 48 {
		tr.advance(time.Hour)
		tr.wantServed("later", serves)
	}

	if got := tr.logins(name); strings.HasPrefix(got, verification+"--") {
		t.Errorf("%s, the logins were %q", tr.way, got)
	}
	if tr.problem() != "" {
		if did := tr.follow(); did != "release" {
			t.Errorf("%s, a person does %q", tr.way, did)
		}
	}
	tr.wantHealthy("in the end")
	tr.wantServed("in the end", serves)
}

// A directory's password changes stop having an effect after one rotation through it was verified. The engine then trusts
// Oracle's confirmation, so applications read an invalid password until an operator reconciles. The valid password stays stored.
func TestIneffectiveChangeByVerifiedDirectoryKeepsValidPassword(t *testing.T) {
	runAfterRotation(t, oraclesim.Switches{}, []mounttest.RotationMode{mounttest.ThroughFusion}, func(t *testing.T, tr *trial) {
		mounttest.Must(t, tr.pod().SetSwitches(oraclesim.Switches{ScimPasswordIgnored: true}))
		tr.rotate()
		tr.advance(48 * time.Hour)
		tr.wantLogins("by itself", mounttest.User, "--", "---") // one is charged to the operator who rotated
		if tr.problem() != "" {
			if did := tr.follow(); did != "use_previous" {
				t.Errorf("a person does %q: %v", did, tr.Read("status/gl")["message"])
			}
		}
		tr.wantHealthy("stated")
	})
}
