//go:build e2e

package guides_test

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// TestLockoutGuideEndsHolds tries two of the runbook's repairs for a held account.
func TestLockoutGuideEndsHolds(t *testing.T) {
	t.Parallel()
	r := newReader(t, vaultdev.StartDev)
	r.setUp()
	operator, pod := r.as("operator"), r.oracle.Pod()
	r.run("operator", "vault patch oracle-financials/integrations/gl-prod directory=null") // A directory would prevent the refusal.
	repaired := e2etest.Fields{"held": false, "state": "ok"}
	refuseOnce := func() {
		e2etest.MustDo(t, pod.Disable("API_USER"))
		operator.Write("check/gl-prod", e2etest.Fields{"force": true}).Has(e2etest.Fields{"held": true})
		e2etest.MustDo(t, pod.Enable("API_USER"))
	}

	refuseOnce()
	r.follow(section(t, readSteps(t, "docs/runbook/repairs.md", "operator"), "Release a whole pod"))
	operator.Read("status/gl-prod").Has(repaired)

	// A reader without the agent enters the unchanged password at the prompt of the command in the first warning.
	refuseOnce()
	r.run("operator", operator.Read("status/gl-prod").VaultAction())
	operator.Read("status/gl-prod").Has(repaired)
}
