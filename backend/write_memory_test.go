package backend_test

import (
	"fmt"
	"reflect"
	"runtime"
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A write that concerns every integration must not collect their snapshots. This test is not parallel, because the runtime counts the
// allocations of the whole process.
func TestWideWriteCollectsNoSnapshots(t *testing.T) {
	const size = 200
	const limit = 6 // scheduling the integrations takes about four, and collecting them before and after the write six more

	m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "")
	for n := range size {
		name := fmt.Sprint("API_", n)
		m.Put("integrations/"+name, m.Fields(map[string]any{"username": name, "directory": "domain", "verify_connection": false}))
	}

	for path, data := range map[string]map[string]any{
		"policies/default":   {"check_period": "24h"},
		"directories/domain": {"timeout": "20s", "verify_connection": false},
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		m.Patch(path, data)
		runtime.ReadMemStats(&after)

		snapshots := float64(after.TotalAlloc-before.TotalAlloc) / float64(reflect.TypeFor[account.Snapshot]().Size()) / size
		if snapshots > limit {
			t.Errorf("a write of %s allocates the size of %.1f snapshots for each integration, want at most %d", path, snapshots, limit)
		}
	}
}
