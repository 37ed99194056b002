package rotation_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const secretRefused = "Oracle rejected this secret before"

func TestRefusedSecretIsNotSentAgain(t *testing.T) {
	t.Parallel()
	for kind, secret := range map[string]string{"fusion": "password", "identity_domain": "client_secret"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewDomainMount(t, oraclesim.Switches{})
			path, wrong := "directories/"+kind, map[string]any{secret: "Wrong-Horse-9"}
			m.Put(path, m.DirectoryKinds()[kind])
			m.RefusedAs(usererror.LoginRefused, logical.PatchOperation, path, wrong)

			m.Sim.Pod().ResetLogs()
			m.Restart()

			for _, again := range []func() string{
				func() string { return m.RefusedAs(usererror.LoginHeld, logical.PatchOperation, path, wrong) },
				func() string {
					return m.RefusedAs(usererror.LoginHeld, logical.UpdateOperation, "directories/another", mounttest.Merge(m.DirectoryKinds()[kind], wrong))
				},
			} {
				text := again()
				if !strings.Contains(text, secretRefused) || strings.Contains(text, "action=release") {
					t.Errorf("it says %q", text)
				}
			}

			answer := m.Patch(path, mounttest.Merge(map[string]any{"verify_connection": false}, wrong))
			if text := strings.Join(answer.Warnings, " "); !strings.Contains(text, secretRefused) || !strings.Contains(text, "send it once more") {
				t.Errorf("stored all the same, it warns %q", text)
			}

			m.Write(map[string]any{"directory": kind})
			for range 3 {
				mounttest.AssertFields(t, "nothing tries it", m.Check(), map[string]any{"state": "ok"})
			}
			if n := m.CountRequests(lookUps); n != 0 {
				t.Errorf("a secret that was refused was sent %d times", n)
			}

			mounttest.AssertFields(t, "held", m.Read(path), map[string]any{"state": "held"})

			// The secret turns out to be right. Sending the stored secret again spends a login of the operator budget.
			if kind == "fusion" {
				mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.AdminUser, "Wrong-Horse-9"))
			} else {
				mounttest.Must(t, m.Sim.Pod().Domain.SetClientSecret(mounttest.ClientID, "Wrong-Horse-9"))
			}

			if answer := m.Patch(path, wrong); answer.Data["state"] != "ok" || len(answer.Warnings) != 0 {
				t.Errorf("sent once more it responded %v %v", answer.Data, answer.Warnings)
			}
		})
	}
}

func TestDirectoryRecoversAfterItsUserIsUnlocked(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "fusion")
	pod := m.Sim.Pod()
	mounttest.Must(t, pod.Lock(mounttest.AdminUser))
	m.CheckAndAssert("its user is well", map[string]any{"state": "ok"})
	mounttest.AssertFields(t, "locked", m.Read("directories/fusion"), map[string]any{"state": "held"})

	mounttest.Must(t, pod.Unlock(mounttest.AdminUser))
	pod.AdvanceClock(2 * time.Hour)
	answer := m.Patch("directories/fusion", map[string]any{"password": mounttest.AdminSecret})
	if answer.Data["state"] != "ok" {
		t.Errorf("with the same secret again it responded %v %v", answer.Data, answer.Warnings)
	}
}

// The login is charged to the budget of the operator who wrote the secret.
func TestUnverifiedSecretIsTriedByNextCheck(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "fusion")
	mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.AdminUser, "Second-Horse-9"))
	m.Check()
	mounttest.AssertFields(t, "refused", m.Read("directories/fusion"), map[string]any{"state": "held"})
	answer := m.Patch("directories/fusion", map[string]any{"password": "Second-Horse-9", "verify_connection": false})
	if text := strings.Join(answer.Warnings, " "); strings.Contains(text, secretRefused) || answer.Data["state"] != "unchecked" {
		t.Errorf("it responded %v %q", answer.Data, text)
	}
	m.Check()
	mounttest.AssertFields(t, "tried", m.Read("directories/fusion"), map[string]any{"state": "ok"})
}

// Another node may have created a different fingerprint key.
func TestFingerprintKeyIsReloadedAfterInvalidation(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.RefusedAs(usererror.LoginRefused, logical.UpdateOperation, "integrations/gl", m.Fields(map[string]any{"password": "Wrong-Horse-9"}))
	mounttest.Must(t, m.Storage.Delete(t.Context(), "fingerprint_key"))
	m.Backend.InvalidateKey(t.Context(), "fingerprint_key")
	text := m.RefusedAs(usererror.LoginRefused, logical.UpdateOperation, "integrations/gl", m.Fields(map[string]any{"password": "Wrong-Horse-9"}))
	if len(m.Sim.Pod().Logins(mounttest.User)) != 2 {
		t.Errorf("after %d logins it says %q", len(m.Sim.Pod().Logins(mounttest.User)), text)
	}
}

// Verification looks up a user that the directory allows, because on some pods any user may look up their own account.
func TestVerificationLooksUpAllowedUser(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	for patterns, want := range map[string]string{
		"API_GL": "API_GL", "API_*": "API_", "*,INT_*": "INT_", "VAULT_ADMIN,API_GL": "API_GL", "*": mounttest.AdminUser,
	} {
		m.Sim.Pod().ResetLogs()
		m.Put("directories/d", m.FusionFields(map[string]any{"allowed_usernames": patterns}))
		asked := m.CountRequests(func(r oraclesim.Request) bool { return lookUps(r) && strings.Contains(r.Query, "%22"+want+"%22") })
		if asked != 1 || len(m.Sim.Pod().Requests()) != 1 {
			t.Errorf("%s: it asked %v", patterns, m.Sim.Pod().Requests())
		}
	}
}
