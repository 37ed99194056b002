//go:build sim

package switches_test

import (
	"strings"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// addSigner gives gl the signer fin in addition to its password.
func addSigner(m *mounttest.Mount, more map[string]any) {
	m.T.Helper()
	m.AddSigner(more)
	m.Patch("integrations/gl", map[string]any{"signer": "fin"})
	m.Sim.Pod().ResetLogs()
}

// tokenOnly gives gl the signer fin and removes its password.
func tokenOnly(m *mounttest.Mount) {
	m.T.Helper()
	addSigner(m, nil)
	m.Patch("integrations/gl", map[string]any{"password": nil, "replace_user": true})
}

// assertSignerRefused checks the signer fin, which must fail with a message that contains each of places.
func assertSignerRefused(m *mounttest.Mount, places ...string) {
	m.T.Helper()
	signer := m.Put("signers/fin/check", nil).Data
	if signer["state"] == "ok" {
		m.T.Errorf("the signer is ok: %v", signer["message"])
	}
	for _, place := range places {
		if !strings.Contains(signer["message"].(string), place) {
			m.T.Errorf("the signer says %q, without %q", signer["message"], place)
		}
	}
}

// clientSecretNeedsSigner ends the grant of a client secret that has worked, and moves its integration to the signer fin.
func clientSecretNeedsSigner(m *mounttest.Mount, p *oraclesim.Pod) {
	m.T.Helper()
	m.AddOAuthClient(mounttest.OAuthID, mounttest.OAuthSecret)
	m.RefusedAs(usererror.TokenRefused, logical.UpdateOperation, "integrations/ap", m.OAuthFields(nil), "client ID")

	mounttest.Must(m.T, p.SetSwitches(oraclesim.Switches{}))
	m.Put("integrations/ap", m.OAuthFields(nil))
	mounttest.Must(m.T, p.SetSwitches(oraclesim.Switches{ClientCredentialsEnded: true}))
	status := m.Put("check/ap", nil).Data
	mounttest.AssertFields(m.T, "the grant has ended", status, map[string]any{"state": "rejected", "reason": "token_refused"})

	if advice := mounttest.AdviceOf(status); !strings.Contains(advice, "signer=SIGNER client_secret=null") {
		m.T.Errorf("the advice lacks the move to a signer: %s", advice)
	}
	m.Patch("integrations/ap", map[string]any{"signer": "fin", "client_secret": nil})
	mounttest.AssertFields(m.T, "with the signer", m.Read("status/ap"), map[string]any{"state": "ok"})
	if !m.OracleAccepts(m.Read("token/ap")) {
		m.T.Error("the pod refuses the signer's token")
	}
}

// tokenSwitches covers what is unknown about access by token.
var tokenSwitches = map[string]switchCase{
	"PasswordLoginsEnded": {on: oraclesim.Switches{PasswordLoginsEnded: true}, late: true, run: func(m *mounttest.Mount, _ *oraclesim.Pod) {
		addSigner(m, nil)
		m.CheckAndAssert("the password is refused",
			map[string]any{"state": "rejected", "severity": "critical", "reason": "password_logins_ended", "held": false})
		m.AssertLogins(1)
		m.Patch("integrations/gl", map[string]any{"password": nil, "replace_user": true})
		m.CheckAndAssert("without it", map[string]any{"state": "ok", "access": "token"})
	}},
	"BearerRefusalsCount": {
		on:   oraclesim.Switches{BearerRefusalsCount: true, DomainNotLoginStore: true},
		late: true, run: func(m *mounttest.Mount, p *oraclesim.Pod) {
			tokenOnly(m)
			mounttest.Must(m.T, p.Disable(mounttest.User)) // only in Fusion: the domain still issues tokens
			for range 10 {
				m.CheckAndAssert("refused tokens", map[string]any{"state": "rejected", "reason": "token_refused"})
			}
			if state, err := p.State(mounttest.User); err != nil || state.Locks != 0 {
				m.T.Errorf("refused tokens locked the user %d times (%v)", state.Locks, err)
			}

			mounttest.Must(m.T, p.Enable(mounttest.User))
			m.Put("reconcile/gl", map[string]any{"action": "release", "count_reset": true})
			m.CheckAndAssert("enabled", map[string]any{"state": "ok"})
		},
	},
	"LockedUserTokenRefused": {
		on:   oraclesim.Switches{LockedUserTokenRefused: true, NoAPILockLag: true},
		late: true, run: func(m *mounttest.Mount, p *oraclesim.Pod) {
			tokenOnly(m)
			m.Read("token/gl")
			mounttest.Must(m.T, p.Lock(mounttest.User))
			// The pod refuses the cached token, and the domain issues no new one.
			m.CheckAndAssert("locked", map[string]any{"state": "rejected", "reason": "token_denied"})
			mounttest.Must(m.T, p.Unlock(mounttest.User))
			m.Restart() // otherwise the engine waits before it asks the domain again
			m.CheckAndAssert("the lock has ended", map[string]any{"state": "ok"})
		},
	},
	"ClientCredentialsEnded": {on: oraclesim.Switches{ClientCredentialsEnded: true}, run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		tokenOnly(m)
		m.CheckAndAssert("by the user's own token", map[string]any{"state": "ok"})
		for _, token := range p.Domain.UserTokens() {
			if token.User != mounttest.User {
				m.T.Errorf("a token acts as %s", token.User)
			}
		}

		clientSecretNeedsSigner(m, p)
	}},
	"DomainAudience": {on: oraclesim.Switches{DomainAudience: oraclesim.AudienceDomain}, run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		addSigner(m, map[string]any{"audience": m.Sim.DomainURL()})
		m.Patch("signers/fin", map[string]any{"audience": nil})
		assertSignerRefused(m, "audience")
		mounttest.Must(m.T, p.SetSwitches(oraclesim.Switches{DomainAudience: oraclesim.AudienceGeneric}))
		mounttest.AssertFields(m.T, "the usual one", m.Put("signers/fin/check", nil).Data, map[string]any{"state": "ok"})
	}},
	"DomainLockedUserGetsToken": {on: oraclesim.Switches{DomainLockedUserGetsToken: true}, late: true, run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		tokenOnly(m)
		mounttest.Must(m.T, p.Lock(mounttest.User))
		m.CheckAndAssert("a lock is one of passwords", map[string]any{"state": "ok", "reason": "logged_in"})
		m.Restart()
		m.CheckAndAssert("by a fresh token, too", map[string]any{"state": "ok", "reason": "logged_in"})
	}},
	"DomainTokenLife": {on: oraclesim.Switches{DomainTokenLife: 2 * time.Hour}, run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		addSigner(m, nil)
		token := m.Read("token/gl")
		if ttl := token["ttl"].(int64); ttl < 4700 || ttl > 4800 {
			m.T.Errorf("a token of two hours is to be read again after %d s", ttl)
		}

		mounttest.Must(m.T, p.SetSwitches(oraclesim.Switches{DomainTokenLife: 30 * time.Second}))
		m.Restart()
		m.Sim.Pod().ResetLogs()
		for range 5 { // every token has a shorter life than readers ask for
			m.Read("token/gl")
		}

		if n := m.CountRequests(func(r oraclesim.Request) bool { return r.Domain }); n != 1 {
			m.T.Errorf("five readers of short tokens made %d requests", n)
		}
	}},
	"DomainErrorForm": {on: oraclesim.Switches{DomainErrorForm: oraclesim.ErrorFormBare}, run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		addSigner(m, nil)
		mounttest.Must(m.T, p.Domain.SetApplicationActive(mounttest.Application, false))
		assertSignerRefused(m, "gives no reason", "trusted partner certificates", "active", "client_id", "scope")
	}},
	"DomainTokensPerMinute": {on: oraclesim.Switches{DomainTokensPerMinute: 3, RetryAfter: "60"}, run: func(m *mounttest.Mount, _ *oraclesim.Pod) {
		addSigner(m, nil)
		m.Put("signers/fin/check", nil)
		checked := m.Put("signers/fin/check", nil)
		if checked.Data["state"] != "ok" || len(checked.Warnings) != 1 {
			m.T.Errorf("a throttled signer is %v, with the warnings %q", checked.Data["state"], checked.Warnings)
		}
		m.Read("token/gl")
	}},
	"PartnerCertificateLimit": {on: oraclesim.Switches{PartnerCertificateLimit: 1}, run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		addSigner(m, nil)
		m.Put("signers/fin/rotate", nil)
		next := m.Read("signers/fin/certificate")
		if p.Domain.ImportCertificate(next["alias"].(string), []byte(next["certificate"].(string))) == nil {
			m.T.Error("a full domain accepted a certificate")
		}
		m.Restart()
		m.Read("token/gl")
	}},
	"ConsoleReplacesCertificate": {on: oraclesim.Switches{ConsoleReplacesCertificate: true}, run: func(m *mounttest.Mount, _ *oraclesim.Pod) {
		addSigner(m, nil)
		m.Put("signers/fin/rotate", nil)
		m.Put("signers/fin/check", nil)
		m.TrustSigner("fin")
		m.Restart()
		m.Read("token/gl")
		mounttest.AssertFields(m.T, "after one read", m.Read("signers/fin/certificate"), map[string]any{"phase": "current"})
	}},
	"PartnerCertificateEnough": {on: oraclesim.Switches{PartnerCertificateEnough: true}, run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		addSigner(m, nil)
		alias := m.Read("signers/fin/certificate")["alias"].(string)
		mounttest.Must(m.T, p.Domain.UnassignCertificate(mounttest.Application, alias))
		mounttest.AssertFields(m.T, "at one place", m.Put("signers/fin/check", nil).Data, map[string]any{"state": "ok"})
		mounttest.Must(m.T, p.SetSwitches(oraclesim.Switches{}))
		assertSignerRefused(m, "the application", "both in the application")
	}},
}
