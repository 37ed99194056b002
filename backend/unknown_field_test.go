package backend_test

import (
	"maps"
	"path"
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// explanation returns the part of the error about unknown fields that precedes the list of accepted fields.
func explanation(t *testing.T, m *mounttest.Mount, path string, names ...string) string {
	t.Helper()
	data := map[string]any{}
	for _, name := range names {
		data[name] = mounttest.Canary
	}
	text := m.RefusedAs(usererror.UnknownField, logical.UpdateOperation, path, data)
	if strings.Contains(text, mounttest.Canary) {
		t.Errorf("%q repeats a secret", text)
	}
	before, _, _ := strings.Cut(text, "This path accepts")
	return before
}

func TestUnknownFieldIsNamed(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	for _, tt := range []struct{ path, sent, want string }{
		{"integrations/gl", "api_token", "api_token password"},
		{"integrations/gl", "user", "user: username"},
		{"integrations/gl", "url", "url: server_url"},
		{"integrations/gl", "Server-URL", "Server-URL server_url"},
		{"integrations/gl", "pasword", "pasword password"},
		{"integrations/gl", "check_period", "check_period /policies/"},
		{"integrations/gl", "allowed_hosts", "allowed_hosts /config"},
		{"integrations/gl", "api_token check_period user", "api_token check_period user:"},
		{"integrations/gl", "grant_type", "grant_type client_credentials"},
		{"policies/p", "rotation_policy", "rotation_policy omit"},
		{"directories/d", "server_url", "server_url url?"},
		{"policies/p", "modules", "modules /integrations/"},
		{"signers/s/check", "name", "name: path"},
	} {
		text := explanation(t, m, tt.path, strings.Fields(tt.sent)...)
		for want := range strings.FieldsSeq(tt.want) {
			if !strings.Contains(text, want) {
				t.Errorf("%s %s: %q lacks %s", tt.path, tt.sent, text, want)
			}
		}
	}
}

func TestUnknownFieldThatMayBeSecretIsNotNamed(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	for _, secret := range []string{mounttest.Canary, "Password1", "passw0rd", "password!", "correct_horse", "user\n"} {
		text := explanation(t, m, "integrations/gl", secret, "server_url")
		if strings.Contains(text, secret) || !strings.Contains(text, "server_url") {
			t.Errorf("%q: got %q, want only the names of the other fields", secret, text)
		}
	}
}

func TestReleasedAgentsRecognizeMissingFields(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	for _, field := range []string{"dry_run", "retry_refused"} {
		for path, want := range map[string]bool{"policies/p": true, "integrations/gl": false} {
			text := m.RefusedAs(usererror.UnknownField, logical.UpdateOperation, path, map[string]any{field: true, "api_token": "x"})
			// This is the rule of IsUnknownFieldError in released agents.
			if got := strings.HasPrefix(text, "unknown field;") && !strings.Contains(text, field); got != want {
				t.Errorf("%s lacks %s: %v, want %v, from %q", path, field, got, want, text)
			}
		}
	}
}

func TestWritesOfBankVaultsAreAccepted(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	for at, fields := range map[string]map[string]any{
		"config":          {},
		"policies/p":      {"rotation_period": "720h"},
		"directories/idm": m.DomainFields(nil),
		"signers/fin":     {},
		"integrations/gl": m.Fields(),
	} {
		for _, extra := range []map[string]any{{"name": "other"}, {"allowed_domains": []any{"example.com"}}, {"allowed_domains": ""}} {
			maps.Copy(extra, fields)
			m.RefusedAs(usererror.UnknownField, logical.UpdateOperation, at, extra)
		}

		fields["name"], fields["allowed_domains"] = path.Base(at), []any{}
		m.Put(at, fields)
		if m.Ok(logical.ReadOperation, at, nil) == nil {
			t.Errorf("%s was not stored", at)
		}
	}
}
