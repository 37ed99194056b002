//go:build e2e

package guides_test

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/internal/vaultdev"
)

// TestLockoutGuideEndsHolds tries both repairs of the lockout guard's page.
func TestLockoutGuideEndsHolds(t *testing.T) {
	t.Parallel()
	r := newReader(t, vaultdev.StartDev)
	r.setUp()
	operator, pod := r.as("operator"), r.oracle.Pod()
	held, repaired := e2etest.Fields{"held": true}, e2etest.Fields{"held": false, "state": "ok"}

	// The pod refuses the right password for a while.
	e2etest.MustDo(t, pod.Disable("API_USER"))
	operator.Write("check/gl-prod", e2etest.Fields{"force": true}).Has(held)
	e2etest.MustDo(t, pod.Enable("API_USER"))
	r.follow(r.steps("docs/lockout-guard.md"))
	operator.Read("status/gl-prod").Has(repaired)

	// Somebody sets another password, which the reader enters at the action's prompt.
	r.password = e2etest.ChangeInOracle(t, r.oracle, "API_USER")
	r.run("operator", operator.Write("check/gl-prod", e2etest.Fields{"force": true}).Has(held).Text("action"))
	operator.Read("status/gl-prod").Has(repaired)
}
