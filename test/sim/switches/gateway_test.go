//go:build sim

package switches_test

import (
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// gatewaySwitches covers what is unknown about the firewalls, rate limits and maintenance pages in front of a pod.
var gatewaySwitches = map[string]switchCase{
	"Maintenance": {
		on: oraclesim.Switches{Maintenance: oraclesim.MaintenanceUnavailable}, late: true, directory: "domain",
		run: func(m *mounttest.Mount, p *oraclesim.Pod) {
			for form, reason := range map[oraclesim.Maintenance]string{
				oraclesim.MaintenanceUnavailable: "unavailable",
				oraclesim.MaintenancePage:        "unexpected_content",
				oraclesim.MaintenanceRedirect:    "unexpected_content",
			} {
				mounttest.Must(m.T, p.SetSwitches(oraclesim.Switches{Maintenance: form}))
				status := m.CheckAndAssert(string(form), map[string]any{"state": "unreachable", "severity": "critical", "reason": reason, "refused_logins": 0})
				if view := status["directory_view"].(map[string]any); view["active"] != true {
					m.T.Errorf("%s: the domain is not in maintenance and says %v", form, view)
				}
			}

			m.AssertLogins(0)
			mounttest.Must(m.T, p.SetSwitches(oraclesim.Switches{}))
			m.CheckAndAssert("it is over", map[string]any{"state": "ok"})
		},
	},
	"RetryAfter": {
		on:   oraclesim.Switches{Maintenance: oraclesim.MaintenanceUnavailable, RetryAfter: "7200"},
		late: true, run: func(m *mounttest.Mount, _ *oraclesim.Pod) {
			m.Patch("integrations/gl", map[string]any{"retry_attempts": 3})
			began := time.Now()
			m.CheckAndAssert("asked to wait two hours", map[string]any{"state": "unreachable", "reason": "unavailable", "held": false})
			if took := time.Since(began); took > 40*time.Second {
				m.T.Errorf("it took %v", took)
			}
		},
	},
	"LocationAccess": {
		on: oraclesim.Switches{LocationAccess: oraclesim.LocationUnauthorized}, late: true, directory: "domain",
		run: func(m *mounttest.Mount, p *oraclesim.Pod) {
			// The directory counted no failure, so the status does not claim that the password is wrong.
			m.CheckAndAssert("401", map[string]any{"state": "rejected", "reason": "login_refused", "refused_logins": 1, "attempts_left": 5})
			mounttest.AssertFields(m.T, "ten days later", checkDaily(m, 10), map[string]any{"state": "rejected"})
			if n := m.CountRequests(func(r oraclesim.Request) bool { return r.User == mounttest.User }); n > 10 {
				m.T.Errorf("in ten days the password was sent %d times", n)
			}

			mounttest.Must(m.T, p.SetSwitches(oraclesim.Switches{LocationAccess: oraclesim.LocationForbidden}))
			status := m.Put("reconcile/gl", map[string]any{"action": "release"}).Data
			mounttest.AssertFields(m.T, "403", status, map[string]any{"state": "limited", "reason": "all_modules_forbidden"})
			m.AssertLogins(0)
		},
	},
	"LocationAccessCountsLogin": {
		on: oraclesim.Switches{LocationAccess: oraclesim.LocationUnauthorized, LocationAccessCountsLogin: true}, late: true, directory: "domain",
		run: func(m *mounttest.Mount, _ *oraclesim.Pod) {
			m.CheckAndAssert("401 of an accepted login", map[string]any{"state": "rejected", "reason": "login_refused"})
			mounttest.AssertFields(m.T, "ten days later", checkDaily(m, 10), map[string]any{"state": "rejected"})
			m.AssertAtMostDailyLogins(10)
		},
	},
	"Firewall": {on: oraclesim.Switches{Firewall: oraclesim.FirewallHTML}, late: true, run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		for _, form := range []oraclesim.Firewall{oraclesim.FirewallHTML, oraclesim.FirewallText} {
			mounttest.Must(m.T, p.SetSwitches(oraclesim.Switches{Firewall: form}))
			p.ResetLogs()
			m.CheckAndAssert(string(form), map[string]any{"state": "unreachable", "severity": "critical", "reason": "blocked_by_firewall", "refused_logins": 0})
			m.AssertLogins(0)
			mounttest.Must(m.T, p.SetSwitches(oraclesim.Switches{}))
			m.CheckAndAssert("after "+string(form), map[string]any{"state": "ok"})
		}
	}},
	"RateLimit": {on: oraclesim.Switches{RateLimit: 1}, late: true, run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		mounttest.Must(m.T, p.SetSwitches(oraclesim.Switches{}))
		m.Patch("integrations/gl", map[string]any{"modules": "GL,AP,AR,FA,CM,PA", "retry_attempts": 0})
		mounttest.Must(m.T, p.SetSwitches(oraclesim.Switches{RateLimit: 1}))

		status := m.Check() // six requests, within at most two seconds on the pod's clock
		switch fmt.Sprint(status["state"], " ", status["reason"]) {
		case "limited module_error", "unreachable throttled": // depending on whether the first request was answered
		default:
			m.T.Errorf("status answered %v", status)
		}

		mounttest.AssertFields(m.T, "429", status, map[string]any{"refused_logins": 0, "held": false})
	}},
	"RateLimitEvery": {on: oraclesim.Switches{RateLimitEvery: 1}, late: true, run: func(m *mounttest.Mount, p *oraclesim.Pod) {
		m.CheckAndAssert("all of them", map[string]any{"state": "unreachable", "reason": "throttled", "refused_logins": 0, "held": false})
		m.AssertLogins(0)
		mounttest.Must(m.T, p.SetSwitches(oraclesim.Switches{RateLimitEvery: 2}))
		m.Patch("integrations/gl", map[string]any{"retry_attempts": 2})
		m.CheckAndAssert("every second one, tried again", map[string]any{"state": "ok"})
	}},
}
