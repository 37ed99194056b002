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

func TestUnknownFieldGetsTheValidOnes(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	for _, tt := range []struct{ path, sent, want string }{
		{"integrations/gl", "pasword", " password, "},
		{"integrations/gl", "check_period", " dry_run, "},
		{"integrations/gl", "api_token", " retry_refused, "},
		{"policies/p", "modules", " check_period, "},
		{"directories/d", "server_url", " url, "},
		{"signers/s/check", "force", " no fields"},
	} {
		text := m.RefusedAs(usererror.UnknownField, logical.UpdateOperation, tt.path, map[string]any{tt.sent: "x"})

		cause, valid, _ := strings.Cut(text, "This path accepts")
		if !strings.Contains(valid, tt.want) {
			t.Errorf("%s %s: got %q, want a list with %q", tt.path, tt.sent, text, tt.want)
		}
		if !strings.Contains(cause, tt.sent) && tt.sent != "api_token" {
			t.Errorf("%s %s: got %q, want the unknown name", tt.path, tt.sent, text)
		}
	}
}

func TestLoginAtConfigIsSentToIntegrations(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)

	m.RefusedAs(usererror.UnknownField, logical.UpdateOperation, "config", map[string]any{"username": "A"}, "integrations/NAME")
}

func TestUnknownFieldThatMayBeSecretIsNotNamed(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	for _, secret := range []string{mounttest.Canary, "Password1", "passw0rd", "password!", strings.Repeat("a", 65), "user\n"} {
		text := m.RefusedAs(usererror.UnknownField, logical.UpdateOperation, "integrations/gl", map[string]any{secret: "", "server_url": ""})

		if strings.Contains(text, secret) || !strings.Contains(text, "It is not server_url.") {
			t.Errorf("%q: got %q, want only the names of the other fields", secret, text)
		}
	}
}

func TestOnlyHarmlessUnknownFieldsAreNamed(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	sent := map[string]any{"rotation_policy": "x", mounttest.Canary: "x", "check-period": "x"}

	text := m.RefusedAs(usererror.UnknownField, logical.UpdateOperation, "policies/p", sent, "rotation_policy", "check-period")
	text += m.RefusedAs(usererror.UnknownField, logical.DeleteOperation, "policies/p", map[string]any{"forse": true}, "forse")
	text += m.RefusedAs(usererror.UnknownField, logical.DeleteOperation, "policies/p", map[string]any{mounttest.Canary: true})

	if strings.Contains(text, mounttest.Canary) {
		t.Errorf("got %q, want no name that may be a secret", text)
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
