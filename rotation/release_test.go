package rotation_test

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestReleaseOfOneAccountHasResult(t *testing.T) {
	t.Parallel()
	m := mounttest.NewRotatingMount(t, mounttest.AsPair, oraclesim.Switches{})
	for _, side := range []string{"current", "standby"} {
		release := map[string]any{"action": "release", "account": side}
		mounttest.Must(t, m.Sim.Pod().SetSwitches(oraclesim.Switches{}))
		mounttest.AssertFields(t, side, m.Put("reconcile/gl", release).Data, map[string]any{"no_result": nil})
		mounttest.Must(t, m.Sim.Pod().SetSwitches(oraclesim.Switches{Firewall: oraclesim.FirewallText}))
		mounttest.AssertFields(t, side+", blocked", m.Put("reconcile/gl", release).Data, map[string]any{"no_result": true})
	}
}
