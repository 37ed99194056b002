package tokens_test

import (
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// An integration first gets a signer in addition to its password, and then loses the password.
func TestMigrationFromPasswordToToken(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	m.Sim.Pod().ResetLogs()
	m.Patch("integrations/gl", map[string]any{"signer": "fin"})
	if n := len(m.Sim.Pod().Logins(mounttest.User)); n != 0 {
		t.Errorf("giving it a signer spent %d logins", n)
	}
	status := m.Read("status/gl")
	mounttest.AssertFields(t, "with both", status, map[string]any{"state": "ok", "access": "both"})
	mounttest.AssertFields(t, "its token", status["token"].(map[string]any), map[string]any{"state": "ok", "reason": "logged_in", "signer": "fin"})
	mounttest.AssertFields(t, "the report", m.Read("report")["access"].(map[string]any), map[string]any{"both": 1})

	token := m.Read("token/gl")
	mounttest.AssertFields(t, "the token", token,
		map[string]any{"token_type": "Bearer", "username": mounttest.User, "server_url": m.Sim.URL(), "rotation_period": 900})
	if again := m.Read("token/gl"); again["token"] != token["token"] {
		t.Error("a second reader got another token")
	}
	// This is what vault patch sends for password=null.
	m.Patch("integrations/gl", map[string]any{"password": "null", "replace_user": true})
	m.RefusedAs(usererror.NoPassword, logical.ReadOperation, "creds/gl", nil, "token/gl")
	mounttest.AssertFields(t, "without a password", m.Read("integrations/gl"), map[string]any{"password_set": false, "signer": "fin", "credential_version": 1})
	mounttest.AssertFields(t, "without a password", m.Put("check/gl", nil).Data,
		map[string]any{"state": "ok", "access": "token", "reason": "logged_in"})
	for key, entry := range m.Stored() {
		if strings.Contains(entry, mounttest.Password) {
			t.Errorf("the password is still in %s", key)
		}
	}
	if n := len(m.Sim.Pod().Logins(mounttest.User)); n != 0 {
		t.Errorf("%d logins were spent", n)
	}
}
