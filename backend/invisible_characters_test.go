package backend_test

import (
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// Every path that takes a secret refuses it, and names the character.
func TestInvisibleCharacterInSecretIsRefusedWithoutLogin(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	mounttest.Must(t, m.Sim.Pod().AddUser(oraclesim.User{Name: "API_B", Password: mounttest.Password}))
	m.Put("directories/fusion", m.FusionFields(nil))
	m.Put("directories/domain", m.DomainFields(nil))
	m.Write(map[string]any{"directory": "fusion"})
	m.Sim.Pod().ResetLogs()

	for char, name := range map[string]string{
		"\u00A0": "U+00A0", "\u200B": "U+200B", "\uFEFF": "U+FEFF", "\uFFFD": "U+FFFD", "\nx": "a line break",
	} {
		for what, sent := range map[string]struct {
			operation logical.Operation
			path      string
			fields    map[string]any
		}{
			"a password": {logical.PatchOperation, "integrations/gl", map[string]any{"password": mounttest.Canary + char}},
			"a new password": {
				logical.UpdateOperation, "integrations/new",
				m.Fields(map[string]any{"username": "API_B", "password": mounttest.Canary + char}),
			},
			"a standby's": {
				logical.PatchOperation, "integrations/gl",
				map[string]any{"standby_username": "API_B", "standby_password": mounttest.Canary + char},
			},
			"an adopted one":     {logical.UpdateOperation, "reconcile/gl", map[string]any{"action": "adopt", "password": mounttest.Canary + char}},
			"an administrator's": {logical.PatchOperation, "directories/fusion", map[string]any{"password": mounttest.Canary + char}},
			"a client's secret":  {logical.PatchOperation, "directories/domain", map[string]any{"client_secret": mounttest.Canary + char}},
			"adopted by a directory": {
				logical.UpdateOperation, "directories/fusion/reconcile",
				map[string]any{"action": "adopt", "password": mounttest.Canary + char},
			},
		} {
			text := m.RefusedAs(usererror.Invalid, sent.operation, sent.path, sent.fields, name)
			if strings.Contains(text, mounttest.Canary) {
				t.Errorf("%s with %s: it says %q", what, name, text)
			}
		}
	}

	if requests := m.Sim.Pod().Requests(); len(requests) != 0 {
		t.Errorf("Oracle was asked: %v", requests)
	}
}

func TestLineBreaksAtTheEndOfASecretAreRemoved(t *testing.T) {
	t.Parallel()
	for _, end := range []string{"\n", "\r\n", "\r", "\n\n", "\r\n  \r\n"} {
		m := mounttest.NewDomainMount(t, oraclesim.Switches{})
		mounttest.Must(t, m.Sim.Pod().AddUser(oraclesim.User{Name: mounttest.StandbyUser, Password: mounttest.StandbyPassword}))
		m.Put("directories/fusion", m.FusionFields(map[string]any{"password": mounttest.AdminSecret + end}))
		m.Put("directories/domain", m.DomainFields(map[string]any{"client_secret": mounttest.ClientKey + end}))
		m.Write(map[string]any{
			"password": mounttest.Password + end, "directory": "fusion",
			"standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword + end,
		})
		m.Patch("integrations/gl", map[string]any{"oracle-financials-password": mounttest.Password + end})
		mounttest.AssertExactFields(t, m.Read("creds/gl"), map[string]any{"password": mounttest.Password, "credential_version": 1})

		m.ChangePassword("Second-Horse-2")
		m.Put("reconcile/gl", map[string]any{"action": "adopt", "password": "Second-Horse-2" + end})
		mounttest.AssertExactFields(t, m.Read("creds/gl"), map[string]any{"password": "Second-Horse-2"})

		m.RefusedAs(usererror.Invalid, logical.PatchOperation, "integrations/gl", map[string]any{"password": end}, "empty")
	}
}

// No user has such a name, so every login with it would be a failed one.
func TestInvisibleCharacterInUsernameIsRefused(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	for path, fields := range map[string]map[string]any{
		"integrations/gl": m.Fields(map[string]any{"username": "API\u200B_GL"}),
		"directories/f":   m.FusionFields(map[string]any{"username": "VAULT\u00A0ADMIN"}),
		"directories/d":   m.DomainFields(map[string]any{"client_id": "0a\u200B1b2c"}),
		"directories/u":   m.FusionFields(map[string]any{"allowed_usernames": "API\u00AD_*"}),
	} {
		m.RefusedAs(usererror.Invalid, logical.UpdateOperation, path, fields, "(U+")
	}

	if requests := m.Sim.Pod().Requests(); len(requests) != 0 {
		t.Errorf("Oracle was asked: %v", requests)
	}
}

// Some editors start a file with a byte-order mark. It is removed from any field that may be read from a file.
func TestByteOrderMarkIsStripped(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	const mark = "\uFEFF"
	m.Write(map[string]any{
		"password": mark + mounttest.Password, "username": mark + mounttest.User, "ca_cert": mark + string(m.Sim.CACertPEM()), "modules": mark + "GL,AP",
	})
	mounttest.AssertExactFields(t, m.Read("creds/gl"), map[string]any{"password": mounttest.Password, "username": mounttest.User})
	if logins := m.Sim.Pod().Logins(mounttest.User); len(logins) != 2 {
		t.Errorf("the write spent %d requests with a password, want one of each module", len(logins))
	}
}

// Vault parses JSON that follows a byte-order mark as a form. The error must say that, instead of reporting an unknown field.
func TestJSONParsedAsFormIsExplained(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	for name, body := range map[string]string{
		"a byte-order mark": "\uFEFF" + `{"check_period":3600,"password":"` + mounttest.Canary + `"}`,
		"a comment":         "// hourly\n" + `{"check_period":3600,"password":"` + mounttest.Canary + `"}`,
		"UTF-16":            "\uFFFD\uFFFD{\x00\"\x00a\x00",
	} {
		text := m.RefusedAs(usererror.Invalid, logical.UpdateOperation, "policies/p", map[string]any{body: ""})
		if !strings.Contains(text, "byte-order mark") || strings.Contains(text, mounttest.Canary) {
			t.Errorf("%s: it says %q", name, text)
		}
	}
}
