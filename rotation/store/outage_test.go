//go:build sim

package store_test

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// If storage fails at any operation of a write request, the request either succeeds or gets a 5xx status. A 4xx would blame the
// caller.
func TestStorageOutageIsServerError(t *testing.T) {
	t.Parallel()
	for _, row := range []struct {
		operation logical.Operation
		path      string
		data      func(*mounttest.Mount) map[string]any
	}{
		{logical.UpdateOperation, "config", oneField("max_concurrent_checks", 5)},
		{logical.UpdateOperation, "policies/new", oneField("rotation_period", "30d")},
		{logical.PatchOperation, "policies/monthly", oneField("rotation_period", "31d")},
		{logical.DeleteOperation, "policies/monthly", nil},
		{logical.UpdateOperation, "integrations/new", func(m *mounttest.Mount) map[string]any {
			return m.Fields(map[string]any{"username": "CFO", "password": "Victim-Horse-1"})
		}},
		{logical.UpdateOperation, "integrations/gl", func(m *mounttest.Mount) map[string]any { return m.Fields() }},
		{logical.PatchOperation, "integrations/gl", oneField("timeout", 20)},
		{logical.DeleteOperation, "integrations/gl", nil},
		{logical.UpdateOperation, "directories/new", func(m *mounttest.Mount) map[string]any { return m.DomainFields(nil) }},
		{logical.PatchOperation, "directories/idm", oneField("password", mounttest.AdminSecret)},
		{logical.UpdateOperation, "directories/idm/rotate", nil},
		{logical.UpdateOperation, "directories/idm/reconcile", oneField("action", "use_current")},
		{logical.DeleteOperation, "directories/spare", nil},
		{logical.UpdateOperation, "signers/new", func(m *mounttest.Mount) map[string]any { return m.SignerFields(nil) }},
		{logical.PatchOperation, "signers/fin", oneField("renew_before", "20d")},
		{logical.UpdateOperation, "signers/fin/check", nil},
		{logical.UpdateOperation, "signers/fin/rotate", nil},
		{logical.DeleteOperation, "signers/fin", nil},
		{logical.UpdateOperation, "check/gl", nil},
		{logical.UpdateOperation, "rotate/gl", nil},
		{logical.UpdateOperation, "reconcile/gl", oneField("action", "use_current")},
		{logical.UpdateOperation, "sweep", oneField("wait", 5)},
	} {
		t.Run(string(row.operation)+" "+row.path, func(t *testing.T) {
			t.Parallel()
			// In real time, a busy machine can let the generation of the signer's key miss its deadline.
			synctest.Test(t, func(t *testing.T) {
				mounttest.StartClock()
				m := mounttest.NewTokenMount(t, oraclesim.Switches{})
				m.Put("policies/monthly", map[string]any{"rotation_period": "30d"})
				m.Put("directories/idm", m.FusionFields(nil))
				m.Put("directories/spare", m.DomainFields(nil))
				m.Patch("integrations/gl", map[string]any{"directory": "idm"})
				before := m.Stored()
				var data map[string]any
				if row.data != nil {
					data = row.data(m)
				}

				for _, short := range []bool{false, true} {
					for n := 1; ; n++ {
						outage := &mounttest.FailNth{N: n, Reads: true, Forever: !short}
						m.Storage = mounttest.NewStorage(mounttest.NewStorageWith(t, before), outage.Hook)
						m.Restart()

						status, text := m.StatusOf(row.operation, row.path, data)
						if !outage.Reached() {
							if status != 200 {
								t.Errorf("without an outage: %d %s", status, text)
							}
							break
						}

						if status != 200 && (status < 500 || !strings.Contains(text, "again")) {
							t.Errorf("operation %d fails, only that: %t: %d %s", n, short, status, text)
						}

						mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, mounttest.Password))
						mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.AdminUser, mounttest.AdminSecret))
					}
				}
			})
		})
	}
}

// oneField returns the data function of a request with one field.
func oneField(field string, value any) func(*mounttest.Mount) map[string]any {
	return func(*mounttest.Mount) map[string]any { return map[string]any{field: value} }
}
