//go:build sim

package switches_test

import (
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// restSwitches covers what is unknown about the responses of a pod's REST API.
var restSwitches = map[string]switchCase{
	"ForbiddenBody": {on: oraclesim.Switches{ForbiddenBody: oraclesim.BodyEmpty}, directory: "fusion", run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		mounttest.Must(m.T, p.SetPrivilege(mounttest.User, oraclesim.GeneralLedger, oraclesim.AccessDenied))
		mounttest.Must(m.T, p.SetIdentityAdmin(mounttest.AdminUser, false))

		unproved := map[string]any{"state": "unreachable", "severity": "critical", "reason": "request_forbidden"}
		for form, want := range map[oraclesim.BodyForm]map[string]any{
			oraclesim.BodyADF:   {"state": "limited", "severity": "critical", "reason": "all_modules_forbidden"},
			oraclesim.BodyEmpty: unproved,
			oraclesim.BodyPlain: unproved,
		} {
			mounttest.Must(m.T, p.SetSwitches(oraclesim.Switches{ForbiddenBody: form}))
			m.CheckAndAssert(string(form), want)
			mounttest.AssertFields(m.T, string(form), m.Read("directories/fusion"), map[string]any{"state": "forbidden"})
		}

		mounttest.Must(m.T, p.SetSwitches(oraclesim.Switches{ForbiddenBody: oraclesim.BodyHTML}))
		m.CheckAndAssert("a page", map[string]any{"state": "unreachable", "reason": "unexpected_content"})
		mounttest.AssertFields(m.T, "a page", m.Read("directories/fusion"), map[string]any{"state": "unreachable"})
	}},
	"ErrorBodyWithoutAccept": {on: oraclesim.Switches{ErrorBodyWithoutAccept: true}, run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		mounttest.Must(m.T, p.SetPrivilege(mounttest.User, oraclesim.Payables, oraclesim.AccessDenied))
		m.RefusedAs(usererror.NoPrivilege, logical.PatchOperation, "integrations/gl", map[string]any{"modules": "GL,AP"}, "AP")
		mounttest.Must(m.T, p.SetPrivilege(mounttest.User, oraclesim.GeneralLedger, oraclesim.AccessDenied))
		m.CheckAndAssert("denied", map[string]any{"state": "limited", "reason": "all_modules_forbidden"})
	}},
	"ResourceBeforeLogin": {on: oraclesim.Switches{ResourceBeforeLogin: true}, run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		mounttest.Must(m.T, p.RemoveResource("ledgersLOV"))
		mounttest.Must(m.T, p.SetPassword(mounttest.User, "Second-Horse-9"))
		m.CheckAndAssert("a wrong password", map[string]any{"state": "rejected", "reason": "login_refused", "refused_logins": 1})
		m.AssertLogins(1)
		mounttest.Must(m.T, p.RemoveModule(oraclesim.GeneralLedger))
		m.RefusedAs(usererror.Unreachable, logical.PatchOperation, "integrations/gl", map[string]any{"password": "Third-Horse-9"}, "404")
		m.AssertLogins(1)
	}},
	"CatalogueWithoutLogin": {on: oraclesim.Switches{CatalogueWithoutLogin: true}, run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		mounttest.Must(m.T, p.Disable(mounttest.User))
		m.CheckAndAssert("no verification of a login", map[string]any{"state": "rejected", "reason": "login_refused"})
		// A probe that answers without a login does not make a wrong password pass either.
		m.RefusedAs(usererror.LoginRefused, logical.PatchOperation, "integrations/gl", map[string]any{"password": "Second-Horse-9"})
	}},
	"DescribeWithoutPrivilege": {on: oraclesim.Switches{DescribeWithoutPrivilege: true}, run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		mounttest.Must(m.T, p.SetPrivilege(mounttest.User, oraclesim.GeneralLedger, oraclesim.AccessDenied))
		m.CheckAndAssert("metadata is no privilege", map[string]any{"state": "limited", "reason": "all_modules_forbidden"})
	}},
	"BareFinderEmpty": {on: oraclesim.Switches{BareFinderEmpty: true}, run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		for _, name := range []string{"ledgersLOV", "chartOfAccountsLOV"} {
			mounttest.Must(m.T, p.RemoveResource(name))
		}
		m.CheckAndAssert("nothing but balances", map[string]any{"state": "ok", "reason": "no_rows"})
		mounttest.Must(m.T, p.SetSwitches(oraclesim.Switches{}))
		if status := m.Check(); status["state"] == "ok" || status["state"] == "rejected" {
			m.T.Errorf("with 400 for balances status answered %v", status)
		}
	}},
	"PageLimit": {on: oraclesim.Switches{PageLimit: 1}, run: func(m *mounttest.Mount, _ *oraclesim.Pod) {
		m.Patch("integrations/gl", map[string]any{"probes": map[string]any{"GL": "11.13.18.05/ledgersLOV?limit=500"}})
		m.CheckAndAssert("one row a page", map[string]any{"state": "ok", "reason": "logged_in"})
	}},
}

// domainSwitches covers what is unknown about the identity domain.
var domainSwitches = map[string]switchCase{
	"DomainRefusesOr":           {on: oraclesim.Switches{DomainRefusesOr: true}, directory: "domain", run: checksNeedNoSearch},
	"DomainIgnoresFilterWithOr": {on: oraclesim.Switches{DomainIgnoresFilterWithOr: true}, directory: "domain", run: checksNeedNoSearch},
	"DomainRateLimit": {on: oraclesim.Switches{DomainRateLimit: 1}, late: true, directory: "domain", run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		m.Restart() // drops the cached token, so the lookup is at least the second request
		p.AdvanceClock(time.Hour)
		for range 3 {
			m.CheckAndAssert("its user is well", map[string]any{"state": "ok", "severity": "ok"})
		}
		if state := m.Read("directories/domain")["state"]; state == "held" || state == "rejected" {
			m.T.Errorf("the directory is %v", state)
		}

		mounttest.Must(m.T, p.SetSwitches(oraclesim.Switches{}))
		m.CheckAndAssert("without the limit", map[string]any{"state": "ok"})
		mounttest.AssertFields(m.T, "without the limit", m.Read("directories/domain"), map[string]any{"state": "ok"})
	}},
	"EmptyListOmitted": {on: oraclesim.Switches{EmptyListOmitted: true}, directory: "domain", run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		m.CheckAndAssert("its user is there", map[string]any{"state": "ok"})
		mounttest.Must(m.T, p.RemoveUser(mounttest.User))
		m.CheckAndAssert("nobody is listed", map[string]any{"state": "rejected", "reason": "no_such_user"})
	}},
	"DomainNotLoginStore": {on: oraclesim.Switches{DomainNotLoginStore: true}, directory: "domain", run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		mounttest.Must(m.T, p.Lock(mounttest.User))
		// The domain shows no lock and counted no failure, so the status names no cause.
		m.CheckAndAssert("locked on the pod", map[string]any{"state": "rejected", "reason": "login_refused", "confidence": "confirmed", "refused_logins": 1})
		m.Advance(25 * time.Hour) // the lock has ended by itself
		mounttest.Must(m.T, p.SetPassword(mounttest.User, "Second-Horse-9"))
		mounttest.AssertFields(m.T, "its 0 is no evidence", checkDaily(m, 10), map[string]any{"state": "rejected", "refused_logins": 2, "held": true})
		m.AssertLogins(2)
	}},
	"DomainPolicyUnreadable": {on: oraclesim.Switches{DomainPolicyUnreadable: true}, directory: "domain", run: func(m *mounttest.Mount, _ *oraclesim.Pod) {
		status := m.CheckAndAssert("without its rules",
			map[string]any{"state": "ok", "attempts_left": nil, "foreign_failed_logins": 0, "password_set_source": "directory"})
		mounttest.AssertFields(m.T, "the rules", status["rules"].(map[string]any),
			map[string]any{"source": "policy", "password_max_age": 90 * 86400, "expiry_warning": 14 * 86400, "lock_threshold": nil})
		m.FailLogins(mounttest.User, 4)
		m.CheckAndAssert("others fail", map[string]any{"state": "ok", "severity": "warning", "foreign_failed_logins": 4})
		mounttest.AssertFields(m.T, "the directory", m.Read("directories/domain"), map[string]any{"state": "ok"})
	}},
	"PolicyWithoutExpiry": {
		on: oraclesim.Switches{PolicyWithoutExpiry: true}, directory: "domain",
		run: func(m *mounttest.Mount, _ *oraclesim.Pod) {
			m.CheckAndAssert("the other rules apply", map[string]any{"state": "ok", "attempts_left": 5})
		},
	},
	"TokenLifetime": {on: oraclesim.Switches{TokenLifetime: time.Minute}, directory: "domain", run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		for range 3 {
			p.AdvanceClock(2 * time.Minute) // only the pod's clock, so the engine believes that its token is valid
			status := m.CheckAndAssert("with a token that is over", map[string]any{"state": "ok"})
			if status["directory_view"] == nil {
				m.T.Error("the directory was not asked")
			}
		}

		if n := m.CountRequests(func(r oraclesim.Request) bool { return r.Domain && r.Path == "/oauth2/v1/token" }); n != 3 {
			m.T.Errorf("%d tokens were asked for", n)
		}
		mounttest.AssertFields(m.T, "the directory", m.Read("directories/domain"), map[string]any{"state": "ok"})
	}},
}

// checksNeedNoSearch asserts that checks read a domain that cannot search for several users. Package rotation tests its rounds.
func checksNeedNoSearch(m *mounttest.Mount, p *oraclesim.Pod) {
	m.CheckAndAssert("a healthy user", map[string]any{"state": "ok", "password_set_source": "directory"})
	mounttest.Must(m.T, p.Lock(mounttest.User))
	m.CheckAndAssert("a locked user", map[string]any{"state": "locked", "reason": "account_locked"})
	mounttest.AssertFields(m.T, "the directory", m.Read("directories/domain"), map[string]any{"state": "ok"})
}
