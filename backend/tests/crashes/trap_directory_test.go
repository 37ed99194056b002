package crashes_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

// The directory showed a lock and went away; the new password logs in since: that is what is the case.
func TestTrap11AnOldViewOfALock(t *testing.T) {
	plays(t, oraclesim.Switches{LockDuration: 200 * time.Hour, NoAPILockLag: true}, []mounttest.RotationMode{mounttest.ThroughDomain}, func(t *testing.T, tr *trial) {
		tr.locked = true
		mounttest.Must(t, tr.pod().Lock(mounttest.User))
		tr.Ok(logical.UpdateOperation, "check/gl", nil)
		tr.rotates()
		tr.shows("shown locked", map[string]any{"state": "locked", "rotation_phase": "unverified"})
		mounttest.Must(t, tr.pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultReset, Domain: true}))
		mounttest.Must(t, tr.pod().Unlock(mounttest.User))
		tr.passes(7*time.Hour + time.Minute)
		tr.mustRest("a check period and an unlock_delay later, the domain still away")
		tr.shows("the domain still away", map[string]any{"state": "ok", "confidence": "confirmed", "held": false})
		tr.passes(24 * time.Hour)
		tr.mustRest("a day later")
	})
}

// The directory says that it set a password, and nothing happens: it is not where the pod checks passwords. What
// applications read must not move there.
func TestTrap12AcceptedWithoutEffect(t *testing.T) {
	t.Parallel()
	for _, w := range overDirectories() {
		t.Run(string(w), func(t *testing.T) {
			t.Parallel()
			switches := oraclesim.Switches{ScimPasswordIgnored: true, DomainNotLoginStore: true}
			newScene(t, mounttest.NewSharedPod(t, string(w)), w, switches, withoutEffect)
		})
	}
	t.Run("a pair, also after a rotation was verified", func(t *testing.T) {
		plays(t, oraclesim.Switches{}, []mounttest.RotationMode{mounttest.AsPair}, func(_ *testing.T, tr *trial) {
			mounttest.Must(tr.T, tr.pod().SetSwitches(oraclesim.Switches{ScimPasswordIgnored: true}))
			withoutEffect(tr)
		})
	})
}

func withoutEffect(tr *trial) {
	t, name, serves := tr.T, tr.target().Username, tr.Read("creds/gl")["password"].(string)
	tr.pod().ResetLogs()
	tr.rotates()
	verification := "--" // a first rotation's is made once more, in case that the pod is late
	if tr.way == mounttest.AsPair {
		verification = "-"
	}
	tr.mustLogin("the verification", name, verification)
	tr.mustServe("the verification", serves)
	tr.shows("the verification", map[string]any{"rotation_phase": "unverified"})
	for range 48 {
		tr.passes(time.Hour)
		tr.mustServe("later", serves)
	}
	if got := tr.logins(name); strings.HasPrefix(got, verification+"--") {
		t.Errorf("%s, the logins were %q", tr.way, got)
	}
	if tr.unrest() != "" {
		if did := tr.follow(); did != "release" {
			t.Errorf("%s, a person does %q", tr.way, did)
		}
	}
	tr.mustRest("in the end")
	tr.mustServe("in the end", serves)
}

// A directory that stops being where passwords are checked, after a rotation over it was verified: Oracle's word is
// enough then, and what applications read is dead until a person says so. What was live is kept.
func TestAVerifiedDirectoryThatDoesNothingAnyMore(t *testing.T) {
	plays(t, oraclesim.Switches{}, []mounttest.RotationMode{mounttest.ThroughFusion}, func(t *testing.T, tr *trial) {
		mounttest.Must(t, tr.pod().SetSwitches(oraclesim.Switches{ScimPasswordIgnored: true}))
		tr.rotates()
		tr.passes(48 * time.Hour)
		tr.mustLogin("by itself", mounttest.User, "--", "---") // one is of the person who asked
		if tr.unrest() != "" {
			if did := tr.follow(); did != "use_previous" {
				t.Errorf("a person does %q: %v", did, tr.Read("status/gl")["message"])
			}
		}
		tr.mustRest("stated")
	})
}
