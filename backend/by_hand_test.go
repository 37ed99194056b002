package backend_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const passwordByHand = "By-Hand-Horse-2"

// paste runs a command of the advice, and enters passwordByHand if it asks for a password.
func paste(m *mounttest.Mount, line string) *logical.Response {
	m.T.Helper()
	c, ok := mounttest.ParseCommand(line)
	if !ok {
		m.T.Fatalf("%q is no command", line)
	}
	if c.Secret != "" {
		c.Fields[c.Secret] = passwordByHand
	}
	return m.Ok(c.Operation, c.Path, c.Fields)
}

func vaultAction(m *mounttest.Mount) string { return mounttest.VaultAction(m.Read("status/gl")) }

func TestDeniedPasswordCanBeStoredAsTheAnswerSays(t *testing.T) {
	t.Parallel()
	refuse := func(m *mounttest.Mount, passwords ...string) {
		for _, password := range passwords {
			m.RefusedAs(usererror.LoginRefused, logical.PatchOperation, "integrations/gl", map[string]any{"password": password})
		}
	}

	for name, prepare := range map[string]func(*mounttest.Mount){
		"two typos":             func(m *mounttest.Mount) { refuse(m, "password.txt", "typo") },
		"entered before Fusion": func(m *mounttest.Mount) { refuse(m, passwordByHand) },
		"last attempt":          func(m *mounttest.Mount) { m.FailLogins(mounttest.User, 4) },
		"locked":                func(m *mounttest.Mount) { m.FailLogins(mounttest.User, 5) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "domain")
			prepare(m)
			mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, passwordByHand))
			way := "verify_connection=false"
			if name == "entered before Fusion" {
				way = "retry_refused=true"
			}
			m.RefusedAs(usererror.LoginHeld, logical.PatchOperation, "integrations/gl", map[string]any{"password": passwordByHand}, way)

			answer := m.RefusedAs(usererror.LoginHeld, logical.UpdateOperation, "reconcile/gl",
				map[string]any{"action": "adopt", "password": passwordByHand}, way)
			paste(m, mounttest.CommandsIn(answer)[0].Line)
			if m.Read("creds/gl")["password"] != passwordByHand {
				t.Errorf("applications get the old password after: %s", answer)
			}
		})
	}
}

func TestActionAfterUnlockSendsNoLogin(t *testing.T) {
	t.Parallel()
	for cause, end := range map[string]func(*oraclesim.Pod) error{
		"the lock ends on": nil,
		"has expired":      func(p *oraclesim.Pod) error { return p.Expire(mounttest.User) },
		"another password": func(p *oraclesim.Pod) error { return p.SetPassword(mounttest.User, "Other-Horse-3") },
	} {
		t.Run(cause, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				pod := m.Sim.Pod()
				m.Put("directories/idm", m.DomainFields(nil))
				m.Write(map[string]any{"directory": "idm"})
				m.Check()
				m.Advance(time.Minute)
				if end != nil {
					mounttest.Must(t, end(pod))
				}

				m.FailLogins(mounttest.User, 5)
				pod.ResetLogs()
				if message := mounttest.AdviceOf(m.Check()); !strings.Contains(message, cause) {
					t.Errorf("the message is %q", message)
				}

				mounttest.Must(t, pod.Unlock(mounttest.User))
				if end != nil {
					mounttest.Must(t, pod.SetPassword(mounttest.User, passwordByHand))
				}
				for range 3 {
					paste(m, vaultAction(m))
				}
				m.AssertLogins(0)

				m.Advance(61 * time.Minute)
				mounttest.AssertFields(t, "after unlock_delay", m.Read("status/gl"), map[string]any{"state": "ok"})
			})
		})
	}
}

func TestRefusedReleaseWarnsAndIsNotOfferedAgain(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "fusion")
	m.FailLogins(mounttest.User, 5)
	answer := paste(m, "vault write oracle-financials/reconcile/gl action=release")
	if advice := mounttest.AdviceOf(answer.Data); len(answer.Warnings) == 0 || strings.Contains(advice, "=release") || strings.Contains(advice, "neither") {
		t.Errorf("the warnings are %q, and the advice is %q", answer.Warnings, advice)
	}
}

func TestFourFailuresAreRepairedWithTheValidPassword(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, passwordByHand))
		m.Advance(72 * time.Hour)
		for _, typo := range []string{"one", "two"} {
			m.RefusedAs(usererror.LoginRefused, logical.PatchOperation, "integrations/gl", map[string]any{"password": typo})
		}
		m.Advance(2 * time.Hour)
		mounttest.AssertFields(t, "the action", paste(m, vaultAction(m)).Data, map[string]any{"state": "ok"})
	})
}

func TestActionEnablesOnlyPasswordThatWorks(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write(map[string]any{"disabled": true})
	mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, passwordByHand))
	m.Check()
	paste(m, vaultAction(m))
	m.RefusedAs(usererror.Disabled, logical.ReadOperation, "creds/gl", nil)
	paste(m, vaultAction(m))
	if m.Read("creds/gl")["password"] != passwordByHand {
		t.Error("applications get the old password")
	}
}

func TestErrorOfDisabledIntegrationOffersNoCommand(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write(map[string]any{"disabled": true})

	text := m.RefusedAs(usererror.Disabled, logical.ReadOperation, "creds/gl", nil)
	if strings.Contains(text, "`") || strings.Contains(text, "patch") {
		t.Errorf("applications are offered a command: %s", text)
	}
	if !strings.Contains(text, "disabled=false") {
		t.Errorf("released proxies would take this for a missing Vault policy: %s", text)
	}
}

func TestEnablingEndsOnlyPauseOfChangePassword(t *testing.T) {
	t.Parallel()
	for reason, stays := range map[string]bool{"somebody has started change-password": false, "month end": true} {
		m := mounttest.NewMount(t)
		m.Write(map[string]any{"disabled": true, "paused_until": time.Now().Add(time.Hour).Format(time.RFC3339), "pause_reason": reason})
		m.Patch("integrations/gl", map[string]any{"disabled": false})

		if got := m.Read("integrations/gl")["pause_reason"] == reason; got != stays {
			t.Errorf("the pause %q stays: %t, want %t", reason, got, stays)
		}
	}
}

func TestSamePasswordNearExpiryNamesItsDate(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	for age, warns := range map[int]bool{10: false, 70: true} {
		m.Write(map[string]any{"password_set_time": time.Now().AddDate(0, 0, -age).Format(time.RFC3339)})
		adopted := m.Put("reconcile/gl", map[string]any{"action": "adopt", "password": mounttest.Password})
		written := m.Patch("integrations/gl", map[string]any{"password": mounttest.Password})
		for _, answer := range []*logical.Response{adopted, written} {
			if strings.Contains(fmt.Sprint(answer.Warnings), "password_set_time=") != warns {
				t.Errorf("at %d days, the warnings are %q", age, answer.Warnings)
			}
		}
	}
}
