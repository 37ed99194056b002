package tokens_test

import (
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

// A pod that refuses fresh tokens is asked at longer and longer distances, and when somebody wants to know.
func TestRefusedTokensAreNotTriedInALoop(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{DomainNotLoginStore: true}, func(m *mounttest.Mount) {
		signed(m, nil)
		m.Ok(logical.PatchOperation, "integrations/gl", map[string]any{"password": nil})
		mounttest.Must(t, m.Sim.Pod().Disable(mounttest.User)) // in Fusion alone
		m.Advance(25 * time.Hour)
		mounttest.AssertFields(t, "refused", m.Read("status/gl"), map[string]any{"state": "rejected", "reason": "token_refused", "severity": "critical"})
		m.Sim.Pod().ResetLogs()
		m.Advance(20 * day)
		if n := len(m.Sim.Pod().BearerRequests(mounttest.User)); n > 3 {
			t.Errorf("%d refused tokens were sent", n)
		}
		mounttest.Must(t, m.Sim.Pod().Enable(mounttest.User))
		// Nobody knows whether Oracle counts refused tokens: after four the engine waits for a person, and applications go on.
		m.Read("token/gl")
		m.Ok(logical.UpdateOperation, "reconcile/gl", map[string]any{"action": "release", "count_reset": true})
		m.AssertLogins(0)
		mounttest.AssertFields(t, "enabled", m.Read("status/gl"), map[string]any{"state": "ok"})
	})
}

// A pod that refused tokens for some hours is well again without a person.
func TestAcceptedTokensAfterRefusedOnes(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{DomainNotLoginStore: true}, func(m *mounttest.Mount) {
		signed(m, nil)
		m.Ok(logical.PatchOperation, "integrations/gl", map[string]any{"password": nil})
		mounttest.Must(t, m.Sim.Pod().Disable(mounttest.User))
		m.Advance(20 * time.Hour)
		mounttest.Must(t, m.Sim.Pod().Enable(mounttest.User))
		m.Advance(28 * time.Hour)
		mounttest.AssertFields(t, "enabled", m.Read("status/gl"), map[string]any{"state": "ok", "held": false, "refused_logins": 0})
	})
}
