package store_test

import (
	"maps"
	"slices"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// After another node has deleted and written entries, and Vault has invalidated their keys, the counts match storage.
func TestReportCountsFollowInvalidation(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	for _, name := range []string{"a", "b", "c"} {
		m.Put("integrations/"+name, m.Fields(map[string]any{"username": name, "verify_connection": false}))
	}

	m.Report(nil)
	other := m.OtherProcess(m.Storage)
	other.Delete("integrations/a")
	other.Put("integrations/b",
		map[string]any{"paused_until": time.Now().Add(time.Hour).Format(time.RFC3339), "pause_reason": "a test"})
	for _, key := range []string{"integration/a", "integration/b", "record/b"} {
		m.Backend.InvalidateKey(t.Context(), key)
	}

	if _, _, counts, _ := m.Report(nil); !maps.Equal(counts, map[string]any{"paused": 1, "unchecked": 1}) {
		t.Errorf("the counts are %v", counts)
	}
}

// An integration whose user a directory logs in as is not rotated. So it changes in the report without being written.
func TestDirectoryWithSameUserChangesIntegrationReport(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Put("integrations/gl", m.Fields(map[string]any{"verify_connection": false}))

	_, _, _, revision := m.Report(nil)
	for _, change := range []func(){
		func() {
			m.Put("directories/idm", map[string]any{
				"type": "fusion", "url": m.Sim.URL(), "ca_cert": string(m.Sim.CACertPEM()), "username": mounttest.User, "password": mounttest.Password,
				"allowed_usernames": "nobody", "verify_connection": false,
			})
		},
		func() { m.Delete("directories/idm") },
	} {
		change()
		var names []string
		names, _, _, revision = m.Report(revision)
		if !slices.Equal(names, []string{"gl"}) {
			t.Errorf("%q changed, want gl", names)
		}
	}
}
