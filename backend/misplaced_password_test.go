package backend_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// misplaced is a password that is sent as a user name. It matches the allowlists of mounttest.
const misplaced = "API_Summer!"

func wantNotRepeated(m *mounttest.Mount, code usererror.Code, path string, fields map[string]any) {
	m.T.Helper()
	if text := m.RefusedAs(code, logical.UpdateOperation, path, fields); strings.Contains(strings.ToUpper(text), strings.ToUpper(misplaced)) {
		m.T.Errorf("got %q, want it without %s", text, misplaced)
	}
}

func TestNoErrorRepeatsANewUserName(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	m.Put("directories/dir", m.DomainFields(nil))
	mounttest.Must(t, m.Sim.Pod().Domain.AddApplication(oraclesim.Application{ID: misplaced, Secret: mounttest.OAuthSecret}))
	user := map[string]any{"username": misplaced}
	pair := map[string]any{"directory": "dir", "standby_username": misplaced, "standby_password": mounttest.Password}

	wantNotRepeated(m, usererror.ReplacesUser, "integrations/gl", m.Fields(user))
	wantNotRepeated(m, usererror.Invalid, "integrations/new", m.Fields(user, pair))
	wantNotRepeated(m, usererror.TokenDenied, "integrations/new", map[string]any{"server_url": m.Sim.URL(), "username": misplaced, "signer": "fin"})
	wantNotRepeated(m, usererror.TokenRefused, "integrations/new", m.OAuthFields(map[string]any{"client_id": misplaced}))
	wantNotRepeated(m, usererror.LoginRefused, "integrations/new", m.Fields(user))
}

func TestNoErrorQuotesANewUserNameFromOracle(t *testing.T) {
	t.Parallel()
	for path, fields := range map[string]func(*fixedServer) map[string]any{
		"integrations/new": (*fixedServer).fields,
		"directories/new": func(s *fixedServer) map[string]any {
			pod := s.fields()
			return map[string]any{"type": "fusion", "url": pod["server_url"], "ca_cert": pod["ca_cert"], "allowed_usernames": "INT_*"}
		},
	} {
		m := mounttest.NewTLSMount(t)
		server := startFixedServer(t, http.StatusUnauthorized, `{"detail":"There is no user `+strings.ToUpper(misplaced)+`"}`)

		wantNotRepeated(m, usererror.LoginRefused, path, mounttest.Merge(fields(server), map[string]any{"username": misplaced, "password": "INT_GL"}))
	}
}
