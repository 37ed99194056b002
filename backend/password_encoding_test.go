package backend_test

import (
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const umlauts = "Grünes-Pferd-7"

// Every path that takes a non-ASCII password warns that the encoding which Oracle expects is unknown. Other secrets cause no warning.
func TestNonASCIIPasswordCausesWarning(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		operation logical.Operation
		path      string
		data      func(*mounttest.Mount) map[string]any
		names     string // the fields that the warning names; empty for no warning
	}{
		"an integration": {logical.PatchOperation, "integrations/gl", func(m *mounttest.Mount) map[string]any {
			mounttest.Must(m.T, m.Sim.Pod().SetPassword(mounttest.User, umlauts))
			return map[string]any{"password": umlauts}
		}, "password: "},
		"a standby": {logical.PatchOperation, "integrations/gl", func(m *mounttest.Mount) map[string]any {
			mounttest.Must(m.T, m.Sim.Pod().AddUser(oraclesim.User{Name: "API_GLÜ", Password: umlauts}))
			return map[string]any{"standby_username": "API_GLÜ", "standby_password": umlauts}
		}, "standby_username and standby_password: "},
		"adopted": {logical.UpdateOperation, "reconcile/gl", func(m *mounttest.Mount) map[string]any {
			mounttest.Must(m.T, m.Sim.Pod().SetPassword(mounttest.User, umlauts))
			return map[string]any{"action": "adopt", "password": umlauts}
		}, "password: "},
		"a directory of users": {logical.PatchOperation, "directories/fusion", func(m *mounttest.Mount) map[string]any {
			mounttest.Must(m.T, m.Sim.Pod().SetPassword(mounttest.AdminUser, umlauts))
			return map[string]any{"password": umlauts}
		}, "password: "},
		"a client, whose encoding is known": {logical.PatchOperation, "directories/domain", func(m *mounttest.Mount) map[string]any {
			mounttest.Must(m.T, m.Sim.Pod().Domain.SetClientSecret(mounttest.ClientID, umlauts))
			return map[string]any{"client_secret": umlauts}
		}, ""},
		"ASCII": {logical.PatchOperation, "integrations/gl", func(m *mounttest.Mount) map[string]any {
			mounttest.Must(m.T, m.Sim.Pod().SetPassword(mounttest.User, "~Second Horse 9!"))
			return map[string]any{"password": "~Second Horse 9!"}
		}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "fusion")

			warnings := strings.Join(m.Ok(test.operation, test.path, test.data(m)).Warnings, "\n")

			if warned := strings.Contains(warnings, "UTF-8"); warned != (test.names != "") || !strings.Contains(warnings, test.names) {
				t.Errorf("it warns %q", warnings)
			}
			if strings.Contains(warnings, umlauts) {
				t.Errorf("a warning repeats the password: %q", warnings)
			}
		})
	}
}

// The encoding may be the cause, so the operator should not look only for a wrong password.
func TestRefusedNonASCIIPasswordMentionsEncoding(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "")
	for path, data := range map[string]map[string]any{
		"integrations/gl": m.Fields(map[string]any{"password": umlauts}),
		"directories/idm": m.FusionFields(map[string]any{"password": umlauts}),
	} {
		text := m.RefusedAs(usererror.LoginRefused, logical.UpdateOperation, path, data, "UTF-8")
		if strings.Contains(text, umlauts) {
			t.Errorf("%s says %q", path, text)
		}
	}

	text := m.RefusedAs(usererror.Invalid, logical.UpdateOperation, "integrations/gl",
		m.Fields(map[string]any{"password": umlauts, "timeout": 0}))
	if strings.Contains(text, "UTF-8") {
		t.Errorf("an error that is not about the password says %q", text)
	}
}
