package store_test

import (
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// Storage format 5 adds watched users. In the golden copy, gl and the locked user vendor are watched. The integration extract was watched,
// and now has a password with modules=none.
func TestStorageOfFormat5Opens(t *testing.T) {
	t.Parallel()
	m, written := openGolden(t, "testdata/storage-5.json")

	for name, reason := range map[string]string{"gl": "watched", "vendor": "account_locked", "extract": "login_only"} {
		mounttest.AssertFields(t, name+" is opened", m.Read("status/"+name), map[string]any{"reason": reason, "credential_version": written.Versions[name]})
	}
	for name, reason := range map[string]string{"gl": "watched", "vendor": "watched", "extract": "login_only"} {
		mounttest.AssertFields(t, name+" is checked", m.Put("check/"+name, nil).Data, map[string]any{"reason": reason})
	}

	m.RefusedAs(usererror.NoPassword, logical.ReadOperation, "creds/gl", nil)
	m.AssertLogins(0)
	if !m.OracleAccepts(m.Read("creds/extract")) {
		t.Error("an application that reads creds/extract cannot log in")
	}
}

func TestOnlyWatchedUsersAreStoredInFormat5(t *testing.T) {
	t.Parallel()
	m, _ := openGolden(t, "testdata/storage-5.json")
	m.Patch("integrations/gl", map[string]any{"owner": "Treasury"})
	m.Patch("integrations/vendor", map[string]any{"password": mounttest.Password, "verify_connection": false})

	for key, want := range map[string]float64{"integration/gl": 5, "record/gl": 4, "integration/vendor": 4} {
		if got := m.Entry(key)["storage_version"]; got != want {
			t.Errorf("%s has the format %v, want %v", key, got, want)
		}
	}
}
