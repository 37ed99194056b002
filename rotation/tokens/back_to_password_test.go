package tokens_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// An integration returns to a password while its identity domain is down. A later outage of the pod is not the domain's.
func TestPasswordInheritsNoOutageOfTheDomain(t *testing.T) {
	t.Parallel()
	for field, leavePassword := range map[string]func(*mounttest.Mount){
		"signer": func(m *mounttest.Mount) {
			addSigner(m, nil)
			m.Patch("integrations/gl", map[string]any{"password": nil, "replace_user": true})
		},
		"client_secret": func(m *mounttest.Mount) {
			m.AddOAuthClient(mounttest.OAuthID, mounttest.OAuthSecret)
			m.Patch("integrations/gl", m.OAuthFields(map[string]any{"password": nil, "replace_user": true}))
		},
	} {
		t.Run(field, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				m.Put("policies/default", map[string]any{"failure_threshold": 1})
				leavePassword(m)
				failTokens(m, 503, 0, "")
				m.Advance(2 * time.Hour) // the cached token expires
				m.Check()

				m.Patch("integrations/gl", map[string]any{
					field: nil, "username": mounttest.User, "password": mounttest.Password, "replace_user": true,
				})
				mounttest.Must(t, m.Sim.Pod().Inject(mounttest.Unavailable))

				m.CheckAndAssert("the pod is down", map[string]any{"state": "unreachable", "no_result": true})
			})
		})
	}
}
