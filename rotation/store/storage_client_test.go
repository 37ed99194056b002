package store_test

import (
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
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

func TestOnlyClientSecretsNeedFormat4(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	assertFormat4 := func(want string) {
		t.Helper()
		for key, text := range m.Stored() {
			if got := strings.Contains(text, `"storage_version":4`); got != (key == want) {
				t.Errorf("%s is %.40s", key, text)
			}
		}
	}

	m.Put("policies/default", map[string]any{"client_secret_max_age": "365d"})
	m.AddOAuthClient(mounttest.OAuthID, mounttest.OAuthSecret)
	m.Put("integrations/ap", m.OAuthFields(nil))
	m.Put("check/ap", nil)
	assertFormat4("integration/ap")

	m.Patch("integrations/ap", map[string]any{"signer": "fin", "client_secret": nil})
	assertFormat4("")
}
