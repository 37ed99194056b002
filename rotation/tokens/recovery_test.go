//go:build sim

package tokens_test

import (
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// The failed logins of a removed password do not hold the integration, and checks of its token continue.
func TestRemovingPasswordEndsHold(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addSigner(m, nil)
		endPasswordLogins(m)
		m.Advance(4 * day)
		for range 2 {
			m.Put("check/gl", map[string]any{"force": true})
		}
		m.AssertLogins(4)

		m.Patch("integrations/gl", map[string]any{"password": nil, "replace_user": true})
		for range 2 {
			status := m.Read("status/gl")
			mounttest.AssertFields(t, "without a password", status,
				map[string]any{"state": "ok", "held": false, "held_since": nil, "held_until": nil, "refused_logins": 0})
			if text := mounttest.AdviceOf(status); strings.Contains(text, "release") {
				t.Errorf("it says %q", text)
			}

			listed := m.List("status/")["key_info"].(map[string]any)["gl"].(map[string]any)
			mounttest.AssertFields(t, "in the list", listed, map[string]any{"held": false})

			m.Advance(3 * day)
			if last, err := time.Parse(time.RFC3339, m.Read("status/gl")["last_success_time"].(string)); err != nil || time.Since(last) > 25*time.Hour {
				t.Errorf("its token was last checked at %v (%v)", last, err)
			}
		}
	})
}

// Refusals by the domain do not count against the account. Once it issues tokens again, everything is ok within hours.
func TestRecoveryAfterDomainRefusals(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addSigner(m, nil)
		m.Patch("integrations/gl", map[string]any{"password": nil, "replace_user": true})
		m.Put("signers/spare", m.SignerFields(nil)) // no integration uses it
		m.TrustSigner("spare")
		m.Put("signers/spare/check", nil)
		mounttest.Must(t, m.Sim.Pod().Domain.SetApplicationActive(mounttest.Application, false))
		began := mounttest.FormatTime(time.Now())
		m.Put("signers/spare/check", nil)
		m.Advance(10 * day)
		mounttest.AssertFields(t, "refused", m.Read("signers/spare"), map[string]any{"state": "refused", "state_since": began})
		mounttest.AssertFields(t, "refused", m.Read("status/gl"), map[string]any{"reason": "signer_trouble", "refused_logins": 0})

		mounttest.Must(t, m.Sim.Pod().Domain.SetApplicationActive(mounttest.Application, true))
		m.Advance(2 * time.Hour)
		mounttest.AssertFields(t, "permitted again", m.Read("signers/spare"), map[string]any{"state": "ok"})
		mounttest.AssertFields(t, "permitted again", m.Read("status/gl"), map[string]any{"state": "ok", "held": false})
	})
}

// After the pod has refused four tokens in a row, the engine keeps trying if the directory shows that this cannot lock the
// account.
func TestDirectoryAllowsRetryAfterFourRefusedTokens(t *testing.T) {
	t.Parallel()
	for name, counts := range map[string]bool{"Oracle counts them": true, "Oracle does not count them": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			switches := oraclesim.Switches{LockedUserTokenRefused: true, DomainLockedUserGetsToken: true, BearerRefusalsCount: counts, LockDuration: 30 * day}
			mounttest.InFakeTime(t, switches, func(m *mounttest.Mount) {
				m.Put("directories/idm", m.DomainFields(nil))
				m.Patch("integrations/gl", map[string]any{"directory": "idm"})
				addSigner(m, nil)
				m.Advance(3 * day)
				m.Patch("integrations/gl", map[string]any{"password": nil, "replace_user": true})
				mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
				m.Advance(20 * day)
				mounttest.AssertFields(t, "locked", m.Read("status/gl"), map[string]any{"reason": "account_locked", "severity": "critical"})
				if n := len(m.Sim.Pod().BearerRequests(mounttest.User)); n > 40 {
					t.Errorf("%d tokens were sent", n)
				}

				mounttest.Must(t, m.Sim.Pod().Unlock(mounttest.User))
				m.Advance(3 * day)
				mounttest.AssertFields(t, "unlocked", m.Read("status/gl"), map[string]any{"state": "ok", "refused_logins": 0})
				if state, err := m.Sim.Pod().State(mounttest.User); err != nil || state.Locks != 1 {
					t.Errorf("the user was locked %d times (%v)", state.Locks, err)
				}
			})
		})
	}
}
