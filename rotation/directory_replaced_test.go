package rotation_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// What a wrong secret of a directory costs the good one: nothing.

func TestRefusedSecretDoesNotBlockStoredSecret(t *testing.T) {
	t.Parallel()
	for kind, secret := range map[string]string{"fusion": "password", "identity_domain": "client_secret"} {
		for _, written := range []string{"idm", "other"} { // to the directory itself, or to another one of the same user
			t.Run(kind+", "+written, func(t *testing.T) {
				t.Parallel()
				m := mounttest.NewRotatingMount(t, mounttest.RotationMode(kind), oraclesim.Switches{})
				m.RefusedAs(usererror.LoginRefused, logical.UpdateOperation,
					"directories/"+written, mounttest.Merge(m.DirectoryKinds()[kind], map[string]any{secret: typo}))
				mounttest.AssertFields(t, "the good one", m.Read("directories/idm"), map[string]any{"state": "ok", "held_since": nil})

				m.Sim.Pod().Domain.RevokeTokens()
				m.SkipTime(2 * time.Hour)
				answer := m.Put("rotate/gl", nil)
				mounttest.AssertFields(t, "rotated", answer.Data, map[string]any{"credential_version": 2, "last_rotation_error": nil})
			})
		}
	}
}

func TestReplacedDirectoryPasswordIsRefused(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRotatingMount(t, mounttest.ThroughFusion, oraclesim.Switches{})
		m.Put("directories/idm/rotate", nil)

		for range 4 {
			m.RefusedAsReplaced("directories/idm", map[string]any{"password": mounttest.AdminSecret}, "password", "directories/idm/reconcile action=adopt")
			m.RefusedAsReplaced("directories/idm", map[string]any{"password": mounttest.AdminSecret, "verify_connection": false})
			m.RefusedAsReplaced("directories/other", m.FusionFields(nil))
			m.SkipTime(26 * time.Hour)
			answer := m.Put("rotate/gl", nil)
			mounttest.AssertFields(t, "rotated", answer.Data, map[string]any{"state": "ok", "last_rotation_error": nil})
		}

		mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.AdminUser, mounttest.AdminSecret))
		m.Put("directories/idm/reconcile", map[string]any{"action": "adopt", "password": mounttest.AdminSecret})
		mounttest.AssertFields(t, "adopted", m.Read("directories/idm"), map[string]any{"state": "ok"})
	})
}

// The message of a held directory names a remedy that works without knowing the secret.
func TestHeldDirectoryCanBeReleased(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"fusion", "identity_domain"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewRotatingMount(t, mounttest.RotationMode(kind), oraclesim.Switches{})
			m.Sim.Pod().Domain.RevokeTokens()
			fault := oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 401, Count: 1}
			if kind == "identity_domain" {
				fault.Domain, fault.Path = true, "/oauth2"
			}
			mounttest.Must(t, m.Sim.Pod().Inject(fault))
			if answer, err := m.Do(logical.UpdateOperation, "rotate/gl", nil); err != nil || !answer.IsError() {
				t.Fatalf("the directory's stored secret was refused, and rotate answered %v, %v", answer, err)
			}

			held := m.Read("directories/idm")
			if message := mounttest.AdviceOf(held); held["state"] != "held" || !strings.Contains(message, "directories/idm/reconcile action=release") {
				t.Fatalf("held it reads %v", held)
			}

			answer := m.Put("directories/idm/reconcile", map[string]any{"action": "release"})
			mounttest.AssertFields(t, "released", answer.Data, map[string]any{"state": "ok", "held_since": nil})
			mounttest.AssertFields(t, "rotated",
				m.Put("rotate/gl", nil).Data, map[string]any{"credential_version": 2, "last_rotation_error": nil})
		})
	}
}
