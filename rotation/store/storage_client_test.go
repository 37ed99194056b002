package store_test

import (
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// Storage format 4 adds client secrets. In the golden copy, gl has moved from a password to a secret, which was regenerated 360 days ago.
// The integration left has moved from a secret to a password.
func TestStorageOfFormat4Opens(t *testing.T) {
	t.Parallel()
	m, written := openGolden(t, "testdata/storage-4.json")
	m.AddOAuthClient(mounttest.OAuthID, mounttest.OAuthSecret)

	old := map[string]any{"state": "ok", "reason": "client_secret_old", "credential_version": written.Versions["gl"]}
	mounttest.AssertFields(t, "opened", m.Read("status/gl"), old)
	mounttest.AssertFields(t, "checked", m.Put("check/gl", nil).Data, old)
	for _, path := range []string{"creds/gl", "token/gl", "creds/left"} {
		if !m.OracleAccepts(m.Read(path)) {
			t.Errorf("an application that reads %s cannot log in", path)
		}
	}

	mounttest.AssertFields(t, "the proxy's login", m.Read("connector/gl"), map[string]any{"oracle-financials-username": mounttest.User})
	mounttest.AssertFields(t, "the secret that has left", m.Put("retire/left/invalidate", nil).Data, map[string]any{"complete": false})
	earlier := map[string]any{"client_secret": "idcscs-earlier", "verify_connection": false}
	m.RefusedAs(usererror.TokenDenied, logical.PatchOperation, "integrations/gl", earlier)
}
