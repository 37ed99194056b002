//go:build sim

package switches_test

import (
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// checkIgnoresRule returns a case for a rule about new passwords, which must not affect checks, because they set no password.
func checkIgnoresRule(on oraclesim.Switches) switchCase {
	return switchCase{on: on, directory: "fusion", run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		m.CheckAndAssert("checked", map[string]any{"state": "ok", "reason": "logged_in"})
		m.Patch("integrations/gl", map[string]any{"directory": "domain"})
		m.CheckAndAssert("checked by the other", map[string]any{"state": "ok"})
		if changes := p.PasswordChanges(mounttest.User); len(changes) != 0 {
			m.T.Errorf("a check changed the password: %v", changes)
		}
		m.AssertLogins(2)
	}}
}

// rotationFollowsRule returns a case for one interpretation of the domain's password rules, which rotations must satisfy.
func rotationFollowsRule(on oraclesim.Switches, rules oraclesim.DomainRules) switchCase {
	return switchCase{on: on, directory: "domain", run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		p.Domain.SetDomainRules(rules)
		for range 5 {
			m.Rotate()
		}
	}}
}

// passwordSwitches covers what is unknown about passwords and their expiry.
var passwordSwitches = map[string]switchCase{
	"PasswordPolicy":      checkIgnoresRule(oraclesim.Switches{PasswordPolicy: oraclesim.PolicyVeryComplex}),
	"PasswordMinLength":   checkIgnoresRule(oraclesim.Switches{PasswordPolicy: oraclesim.PolicyCustom, PasswordMinLength: 30}),
	"PasswordHistory":     checkIgnoresRule(oraclesim.Switches{PasswordHistory: 24}),
	"PasswordMinAge":      checkIgnoresRule(oraclesim.Switches{PasswordMinAge: 24 * time.Hour}),
	"ForbiddenCharacters": checkIgnoresRule(oraclesim.Switches{ForbiddenCharacters: "-"}),
	"PasswordDelay":       checkIgnoresRule(oraclesim.Switches{PasswordDelay: time.Hour}),
	"CommaIsCharacter":    rotationFollowsRule(oraclesim.Switches{CommaIsCharacter: true}, oraclesim.DomainRules{RequiredChars: "#,@"}),
	"RepeatedInARow":      rotationFollowsRule(oraclesim.Switches{RepeatedInARow: true}, oraclesim.DomainRules{MaxRepeatedChars: 1}),
	"UniqueIsDifferent":   rotationFollowsRule(oraclesim.Switches{UniqueIsDifferent: true}, oraclesim.DomainRules{MinUniqueChars: 18}),
	"ScimRefusalText":     checkIgnoresRule(oraclesim.Switches{ScimRefusalText: mounttest.Canary}),
	"PasswordMaxAge": {on: oraclesim.Switches{PasswordMaxAge: 30 * 24 * time.Hour}, directory: "domain", run: func(m *mounttest.Mount, _ *oraclesim.Pod) {
		status := m.CheckAndAssert("a month", map[string]any{"state": "ok", "days_until_expiry": 29, "password_set_source": "directory"})
		mounttest.AssertFields(m.T, "its rules", status["rules"].(map[string]any), map[string]any{"password_max_age": 30 * 86400, "source": "directory"})
	}},
	"PasswordExpireWarning": {
		on: oraclesim.Switches{PasswordExpireWarning: 89 * 24 * time.Hour}, directory: "domain",
		run: func(m *mounttest.Mount, _ *oraclesim.Pod) {
			m.Advance(25 * time.Hour)
			status := m.CheckAndAssert("a warning of 89 days", map[string]any{"state": "expiring"})
			mounttest.AssertFields(m.T, "its rules", status["rules"].(map[string]any), map[string]any{"expiry_warning": 89 * 86400, "source": "directory"})
		},
	},
	"ExpiredAcceptedUntilReport": {
		on: oraclesim.Switches{ExpiredAcceptedUntilReport: true}, directory: "fusion",
		run: func(m *mounttest.Mount, p *oraclesim.Pod) {
			mounttest.Must(m.T, p.Expire(mounttest.User))
			m.SetPasswordAge(91)
			m.CheckAndAssert("past its age", map[string]any{"state": "expiring", "severity": "critical", "reason": "password_past_expiry"})
			m.Patch("integrations/gl", map[string]any{"directory": "domain"})
			m.CheckAndAssert("the domain knows", map[string]any{"state": "expired", "confidence": "confirmed", "refused_logins": 0})
			p.RunExpiryReport()
			m.CheckAndAssert("the report replaced it", map[string]any{"state": "rejected", "refused_logins": 1})
		},
	},
	"ExpiryReportOff": {
		on:        oraclesim.Switches{ExpiryReportOff: true, DailyExpiryReport: true, ExpiredAcceptedUntilReport: true},
		directory: "fusion", run: func(m *mounttest.Mount, p *oraclesim.Pod) {
			mounttest.Must(m.T, p.Expire(mounttest.User))
			m.SetPasswordAge(91)
			m.Advance(49 * time.Hour)
			m.CheckAndAssert("nobody replaced it", map[string]any{"state": "expiring", "reason": "password_past_expiry"})
		},
	},
	"DailyExpiryReport": {
		on: oraclesim.Switches{DailyExpiryReport: true, ExpiredAcceptedUntilReport: true}, directory: "",
		run: func(m *mounttest.Mount, p *oraclesim.Pod) {
			mounttest.Must(m.T, p.Expire(mounttest.User))
			m.SetPasswordAge(91)
			m.CheckAndAssert("before midnight", map[string]any{"state": "expiring", "reason": "password_past_expiry"})

			m.Advance(25 * time.Hour)
			m.CheckAndAssert("after midnight", map[string]any{"state": "expired", "reason": "login_refused_past_age", "confidence": "inferred"})

			m.Patch("integrations/gl", map[string]any{"directory": "domain"})
			m.CheckAndAssert("the domain knows who", map[string]any{"state": "rejected", "reason": "password_set_elsewhere"})
			mounttest.AssertFields(m.T, "ten days later", checkDaily(m, 10), map[string]any{"state": "rejected"})
			m.AssertLogins(3)
		},
	},
	"ResetForcesChange": {on: oraclesim.Switches{ResetForcesChange: true}, directory: "domain", run: func(m *mounttest.Mount, _ *oraclesim.Pod) {
		m.SetPasswordAsAdmin(mounttest.User, "Second-Horse-9")
		m.CheckAndAssert("somebody else set it", map[string]any{"state": "must_change", "confidence": "confirmed"})
		m.AssertLogins(1)
	}},
	"ScimPasswordIgnored": {on: oraclesim.Switches{ScimPasswordIgnored: true}, directory: "domain", run: func(m *mounttest.Mount, _ *oraclesim.Pod) {
		before := m.CheckAndAssert("before", map[string]any{"state": "ok"})
		m.SetPasswordAsAdmin(mounttest.User, "Second-Horse-9")
		m.CheckAndAssert("it was not set", map[string]any{"state": "ok", "password_set_time": before["password_set_time"]})
		m.RefusedAs(usererror.LoginRefused, logical.PatchOperation, "integrations/gl", map[string]any{"password": "Second-Horse-9"})
	}},
	"ScimWithoutPrivilege401": {on: oraclesim.Switches{ScimWithoutPrivilege401: true}, directory: "fusion", run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		mounttest.Must(m.T, p.SetIdentityAdmin(mounttest.AdminUser, false))
		m.CheckAndAssert("its user is well", map[string]any{"state": "ok"})
		mounttest.AssertFields(m.T, "the directory", m.Read("directories/fusion"), map[string]any{"state": "held"})
		checkDaily(m, 10)
		if n := len(p.Logins(mounttest.AdminUser)); n != 2 {
			m.T.Errorf("the directory's user logged in %d times", n)
		}
	}},
	"SelfChangeWithoutPrivilege": {
		on: oraclesim.Switches{SelfChangeWithoutPrivilege: true}, directory: "fusion",
		run: func(m *mounttest.Mount, p *oraclesim.Pod) {
			mounttest.Must(m.T, p.SetIdentityAdmin(mounttest.AdminUser, false))
			// The directory's user can see only itself. So the login decides, and a refused login is not blamed on the missing user.
			m.CheckAndAssert("its user is well", map[string]any{"state": "ok", "reason": "logged_in", "severity": "ok"})
			mounttest.Must(m.T, p.Disable(mounttest.User))
			m.CheckAndAssert("its user is not", map[string]any{"state": "rejected"})
			mounttest.Must(m.T, p.SetSwitches(oraclesim.Switches{}))
			m.CheckAndAssert("no self-service", map[string]any{"state": "rejected"})
			mounttest.AssertFields(m.T, "the directory", m.Read("directories/fusion"), map[string]any{"state": "forbidden"})
		},
	},
}
