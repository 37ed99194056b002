package store_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

func TestStorageOfFormat3Opens(t *testing.T) {
	t.Parallel()
	m, written := openGolden(t, "testdata/storage-3.json")
	mounttest.AssertFields(t, "opened", m.Read("status/gl"), map[string]any{
		"reason": "disabled_in_vault", "auto_rotate": false, "owner": "Ledger team", "description": "Month-end close", "credential_version": 2,
	})
	mounttest.AssertFields(t, "the move", m.Read("moves/pod"), map[string]any{"server_url": m.Sim.URL(), "new_server_url": "https://127.0.0.1:8443"})

	stored := slices.DeleteFunc(slices.Collect(maps.Keys(written.Entries)), func(key string) bool { return !strings.HasPrefix(key, "audit/") })
	if events := m.Read("audit")["events"].([]any); len(events) != len(stored) || !strings.Contains(fmt.Sprint(events), "result:rotated") {
		t.Errorf("%d events are stored, and these are read: %v", len(stored), events)
	}
	m.RefusedAs(usererror.Disabled, logical.ReadOperation, "creds/gl", nil)

	m.Patch("integrations/gl", map[string]any{"disabled": false, "auto_rotate": true})
	mounttest.AssertFields(t, "enabled", m.Read("creds/gl"), map[string]any{"password": written.Live[mounttest.User]})
	m.RefusedAs(usererror.Disabled, logical.ReadOperation, "token/gl", nil)

	m.Patch("signers/fin", map[string]any{"disabled": false})
	trustStoredCertificates(m)
	m.Read("token/gl")
}
