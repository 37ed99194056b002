//go:build sim

package tokens_test

import (
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// If the pod refuses new tokens, the engine tries again at growing intervals, or when an operator asks.
func TestRefusedTokensAreRetriedWithBackoff(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{DomainNotLoginStore: true}, func(m *mounttest.Mount) {
		addSigner(m, nil)
		m.Patch("integrations/gl", map[string]any{"password": nil, "replace_user": true})
		mounttest.Must(t, m.Sim.Pod().Disable(mounttest.User)) // only in the pod, not in the domain
		m.Advance(25 * time.Hour)
		mounttest.AssertFields(t, "refused", m.Read("status/gl"), map[string]any{"state": "rejected", "reason": "token_refused", "severity": "critical"})

		m.Sim.Pod().ResetLogs()
		m.Advance(20 * day)
		if n := len(m.Sim.Pod().BearerRequests(mounttest.User)); n > 3 {
			t.Errorf("%d refused tokens were sent", n)
		}

		mounttest.Must(t, m.Sim.Pod().Enable(mounttest.User))

		// Oracle may count refused tokens towards a lock, so after four the engine waits for an operator. Applications still get
		// tokens.
		m.Read("token/gl")
		m.Put("reconcile/gl", map[string]any{"action": "release", "count_reset": true})

		m.AssertLogins(0)
		mounttest.AssertFields(t, "enabled", m.Read("status/gl"), map[string]any{"state": "ok"})
	})
}

// Writes can use up the attempts before any check meets a refusal. The status must not stay ok then.
func TestRefusedWritesShowInStatusWithSigner(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{DomainNotLoginStore: true}, func(m *mounttest.Mount) {
		addSigner(m, nil)
		m.Patch("integrations/gl", map[string]any{"password": nil, "replace_user": true})
		m.Advance(2 * time.Hour)
		mounttest.Must(t, m.Sim.Pod().Disable(mounttest.User))
		for range 4 {
			m.RefusedAs(usererror.TokenRefused, logical.PatchOperation, "integrations/gl", map[string]any{"modules": "GL,AP"})
		}

		m.Advance(2 * day)
		mounttest.AssertFields(t, "held", m.Read("status/gl"), map[string]any{"state": "rejected", "reason": "token_refused"})

		mounttest.Must(t, m.Sim.Pod().Enable(mounttest.User))
		m.Put("reconcile/gl", map[string]any{"action": "release", "count_reset": true})
		mounttest.AssertFields(t, "released", m.Read("status/gl"), map[string]any{"state": "ok"})
	})
}

// After the pod has refused tokens for some hours, the status recovers without an operator.
func TestRecoveryAfterRefusedTokens(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{DomainNotLoginStore: true}, func(m *mounttest.Mount) {
		addSigner(m, nil)
		m.Patch("integrations/gl", map[string]any{"password": nil, "replace_user": true})
		mounttest.Must(t, m.Sim.Pod().Disable(mounttest.User))
		m.Advance(20 * time.Hour)
		mounttest.Must(t, m.Sim.Pod().Enable(mounttest.User))
		m.Advance(28 * time.Hour)
		mounttest.AssertFields(t, "enabled", m.Read("status/gl"), map[string]any{"state": "ok", "held": false, "refused_logins": 0})
	})
}
