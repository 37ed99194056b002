package storage_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"
	"pgregory.net/rapid"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// After any sequence of writes and deletes, the report since a revision lists exactly the integrations that were touched, and its
// counts match the states.
func TestReportSinceRevisionListsExactlyTheChanges(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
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
				m.Ok(logical.UpdateOperation, "policies/default", map[string]any{"check_period": 3600})
				for name := range there {
					touched[name] = true
				}
			case what == "delete":
				m.Ok(logical.DeleteOperation, path, nil)
				if there[name] {
					touched[name] = true
				}
				delete(there, name)
			case what == "pause" && there[name]:
				m.Ok(logical.UpdateOperation, path, map[string]any{"paused_until": time.Now().Add(time.Hour).Format(time.RFC3339), "pause_reason": "a test"})
				touched[name] = true
			default:
				m.Ok(logical.UpdateOperation, path, m.Fields(map[string]any{"username": name, "verify_connection": false, "paused_until": "", "pause_reason": ""}))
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

// After another node has deleted and written entries, and Vault has invalidated their keys, the counts match storage.
func TestReportCountsFollowInvalidation(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	for _, name := range []string{"a", "b", "c"} {
		m.Ok(logical.UpdateOperation, "integrations/"+name, m.Fields(map[string]any{"username": name, "verify_connection": false}))
	}
	m.Report(nil)
	other := &mounttest.Mount{T: t, Sim: m.Sim, Storage: m.Storage}
	other.Restart()
	other.Ok(logical.DeleteOperation, "integrations/a", nil)
	other.Ok(logical.UpdateOperation, "integrations/b", map[string]any{"paused_until": time.Now().Add(time.Hour).Format(time.RFC3339), "pause_reason": "a test"})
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
	m.Ok(logical.UpdateOperation, "integrations/gl", m.Fields(map[string]any{"verify_connection": false}))
	_, _, _, revision := m.Report(nil)
	for _, change := range []func(){
		func() {
			m.Ok(logical.UpdateOperation, "directories/idm", map[string]any{
				"type": "fusion", "url": m.Sim.URL(), "ca_cert": string(m.Sim.CACertPEM()), "username": mounttest.User, "password": mounttest.Password,
				"allowed_usernames": "nobody", "verify_connection": false,
			})
		},
		func() { m.Ok(logical.DeleteOperation, "directories/idm", nil) },
	} {
		change()
		var names []string
		if names, _, _, revision = m.Report(revision); !slices.Equal(names, []string{"gl"}) {
			t.Errorf("%q changed, want gl", names)
		}
	}
}
