//go:build sim

package store_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/propertytest"
)

// After any sequence of writes and deletes, the report since a revision lists exactly the integrations that were touched, and its
// counts match the states.
func TestReportSinceRevisionListsExactChanges(t *testing.T) {
	t.Parallel()
	propertytest.Check(t, func(rt *rapid.T) {
		m := mounttest.NewMount(t)
		there := map[string]bool{}

		_, _, _, base := m.Report(nil)
		touched := map[string]bool{}
		for range rapid.IntRange(1, 25).Draw(rt, "steps") {
			name := fmt.Sprintf("i-%d", rapid.IntRange(0, 4).Draw(rt, "name"))
			path := "integrations/" + name
			switch what := rapid.SampledFrom([]string{"write", "pause", "delete", "policy", "look"}).Draw(rt, "what"); {
			case what == "look":
				_, _, _, base = m.Report(nil)
				touched = map[string]bool{}

			case what == "policy":
				m.Put("policies/default", map[string]any{"check_period": 3600})
				for name := range there {
					touched[name] = true
				}

			case what == "delete":
				m.Delete(path)
				if there[name] {
					touched[name] = true
				}
				delete(there, name)

			case what == "pause" && there[name]:
				m.Put(path, map[string]any{"paused_until": time.Now().Add(time.Hour).Format(time.RFC3339), "pause_reason": "a test"})
				touched[name] = true
			default:
				m.Put(path,
					m.Fields(map[string]any{"username": name, "verify_connection": false, "paused_until": "", "pause_reason": ""}))
				there[name], touched[name] = true, true
			}

			names, deleted, counts, _ := m.Report(base)
			if got, want := slices.Sorted(slices.Values(slices.Concat(names, deleted))), slices.Sorted(maps.Keys(touched)); !slices.Equal(got, want) {
				rt.Fatalf("since %s %q changed, want %q", base, got, want)
			}
			for _, name := range names {
				if !there[name] {
					rt.Fatalf("%s is reported as there", name)
				}
			}
			if want := m.CountStates(); !maps.Equal(counts, want) {
				rt.Fatalf("the counts are %v, want %v", counts, want)
			}
		}
	})
}
