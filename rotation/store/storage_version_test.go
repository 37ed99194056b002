package store_test

import (
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// A downgrade must not cost a login or a password. Everything that would act on an entry of a newer version stops with an error,
// creds/ is served as long as its own entry is readable, and nothing is overwritten.
func TestNewerStorageVersionIsLeftAlone(t *testing.T) {
	t.Parallel()
	for prefix, served := range map[string]bool{"integration/": false, "policy/": true, "config": true, "ledger/": true} {
		t.Run(prefix, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewMount(t)
			m.Write()
			m.Put("policies/p", map[string]any{"check_period": "2h"})
			mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, "Somebody-Elses-1"))
			m.Put("check/gl", nil) // refused, so that there is a ledger
			key := m.OnlyKey(prefix)
			later := m.MarkAsNewerVersion(key)
			m.Sim.Pod().ResetLogs()
			m.Restart()

			for path, operation := range map[string]logical.Operation{
				"status/gl": logical.ReadOperation, "report": logical.ReadOperation, "check/gl": logical.UpdateOperation, "rotate/gl": logical.UpdateOperation,
			} {
				text := m.Refused(500, operation, path, nil)
				if !strings.Contains(text, "later version of the engine") || !strings.Contains(text, "Upgrade the plugin") {
					t.Errorf("%s: %s", path, text)
				}
			}

			if served {
				mounttest.AssertExactFields(t, m.Read("creds/gl"), map[string]any{"password": mounttest.Password})
			} else {
				m.Refused(500, logical.ReadOperation, "creds/gl", nil)
			}
			if requests := m.Sim.Pod().Requests(); len(requests) != 0 {
				t.Errorf("it asked Oracle: %v", requests)
			}
			if now := m.Stored()[key]; now != later {
				t.Errorf("the entry is another one now: %s", now)
			}
		})
	}
}
