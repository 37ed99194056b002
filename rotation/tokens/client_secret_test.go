package tokens_test

import (
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A check takes the pod's address from the cache, and the secret from storage. In between, a write gives the integration another address
// and another secret. The check must not use that secret, because it would send the token to the former address.
func TestCheckDoesNotUseClientSecretOfLaterWrite(t *testing.T) {
	t.Parallel()
	const laterSecret = "idcscs-later-4e5f"
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Put("config", map[string]any{"disable_automated_sweep": true})
		m.AddOAuthClient(mounttest.OAuthID, mounttest.OAuthSecret)
		m.Put("integrations/ap", m.OAuthFields(nil))
		storage := m.WrapStorage(nil) // the new process has no token
		m.Advance(0)
		mounttest.Must(m.T, m.Sim.Pod().Domain.SetApplicationSecret(mounttest.OAuthID, laterSecret))

		storage.SetHook(mounttest.On(mounttest.Get, "integration/ap", func(op *mounttest.Op) error {
			storage.SetHook(nil)
			m.Patch("integrations/ap", map[string]any{
				"server_url":        mounttest.Alias(m.Sim.URL()),
				"client_secret":     laterSecret,
				"replace_user":      true,
				"verify_connection": false,
			})
			return op.Do()
		}))
		_, _ = m.Do(logical.UpdateOperation, "check/ap", nil)

		if sent := m.Client.Count(mounttest.CallSurveyByToken); sent > 0 {
			m.T.Errorf("the former address got %d tokens of the later secret, want none", sent)
		}
		mounttest.AssertFields(m.T, "the interrupted check", m.Read("status/ap"), map[string]any{"state": "unchecked"})

		m.Advance(time.Minute)
		mounttest.AssertFields(m.T, "the next check", m.Put("check/ap", nil).Data, map[string]any{"state": "ok"})
	})
}
