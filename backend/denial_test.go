package backend_test

import (
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestDeniedLoginHasItsCode(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		release := func() map[string]any { return m.Put("reconcile/gl", map[string]any{"action": "release"}).Data }
		expect := func(what string, data map[string]any, denial any) {
			m.T.Helper()
			mounttest.AssertFields(m.T, what, data, map[string]any{"denial": denial})
		}
		expect("a check that works", m.Check(), nil)

		rejectStoredPassword(m)
		expect("a check during the hold", m.Check(), "held")
		expect("the status", m.Read("status/gl"), nil)
		expect("a release that is sent", release(), nil)
		release()
		expect("a release beyond the budget", release(), "operator_budget")

		m.Advance(2 * time.Hour)
		release()
		expect("a release after four failures", release(), "refused_in_a_row")

		response, err := m.Do(logical.PatchOperation, "integrations/gl", map[string]any{"password": "Other-Horse-1"})
		mounttest.Must(m.T, err)
		expect("the error of a write", response.Data["data"].(map[string]any), "refused_in_a_row")
	})
}
