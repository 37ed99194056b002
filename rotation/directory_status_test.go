package rotation_test

import (
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// statusCases lists states of an account on the pod, and the status that a check must report for each.
var statusCases = map[string]struct {
	directory string
	arrange   func(*mounttest.Mount, *oraclesim.Pod)
	want      map[string]any
	view      map[string]any
	says      []string // details of the message that the reason does not show
	logins    int      // the logins that the check spends
}{
	"all is well, domain": {"domain", nil, map[string]any{
		"state": "ok", "severity": "ok", "reason": "logged_in", "attempts_left": 5, "foreign_failed_logins": 0, "password_set_source": "directory",
		"days_until_expiry": 89, "refused_logins": 0, "held": false,
		"rules": map[string]any{"password_max_age": 90 * 86400, "expiry_warning": 14 * 86400, "lock_threshold": 5, "source": "directory"},
		"checklist": map[string]any{
			"account_active": "pass", "role_assigned": "pass", "rest_privilege": "pass",
			"api_tested": "pass", "modules_accessible": "pass", "base_url_confirmed": "pass",
		},
	}, map[string]any{
		"found": true, "active": true, "locked": false, "expired": false, "must_change": false,
		"cannot_expire": false, "login_attempts": 0,
	}, nil, 1},
	"all is well, fusion": {"fusion", nil, map[string]any{
		"state": "ok", "severity": "ok", "reason": "logged_in", "attempts_left": nil, "foreign_failed_logins": nil, "password_set_source": "assumed",
		"rules": map[string]any{"password_max_age": 90 * 86400, "expiry_warning": 14 * 86400, "source": "policy"},
	}, map[string]any{
		"found": true, "active": true, "locked": nil, "expired": nil, "must_change": nil, "login_attempts": nil,
		"password_set_time": nil, "roles": "[Financial Integration Specialist]",
	}, nil, 1},
	"locked by an administrator, domain": {
		"domain", func(m *mounttest.Mount, p *oraclesim.Pod) { mounttest.Must(m.T, p.Lock(mounttest.User)) },
		map[string]any{"state": "locked", "severity": "critical", "reason": "account_locked", "confidence": "confirmed", "held": true, "held_until": nil},
		map[string]any{"locked": true, "lock_reason": "administrator"},
		[]string{"by an administrator"},
		0,
	},
	"locked after failed logins, domain": {
		"domain", func(m *mounttest.Mount, _ *oraclesim.Pod) { m.FailLogins(mounttest.User, 5) },
		map[string]any{"state": "locked", "reason": "account_locked", "attempts_left": 0, "foreign_failed_logins": 5},
		map[string]any{"locked": true, "lock_reason": "failed_password", "login_attempts": 5},
		[]string{"after failed logins"},
		0,
	},
	"locked, fusion": {
		"fusion", func(m *mounttest.Mount, p *oraclesim.Pod) { mounttest.Must(m.T, p.Lock(mounttest.User)) },
		map[string]any{"state": "rejected", "reason": "login_refused", "confidence": "confirmed"},
		map[string]any{"active": true, "locked": nil},
		[]string{"action=release"},
		1,
	},
	"disabled, domain": {
		"domain", func(m *mounttest.Mount, p *oraclesim.Pod) { mounttest.Must(m.T, p.Disable(mounttest.User)) },
		map[string]any{"state": "disabled", "severity": "critical", "reason": "inactive", "confidence": "confirmed"},
		map[string]any{"active": false},
		nil,
		0,
	},
	"disabled, fusion": {
		"fusion", func(m *mounttest.Mount, p *oraclesim.Pod) { mounttest.Must(m.T, p.Disable(mounttest.User)) },
		map[string]any{"state": "disabled", "reason": "inactive", "confidence": "confirmed"},
		map[string]any{"active": false},
		[]string{"suspended or, on some pods, locked"},
		0,
	},
	"must change, domain": {
		"domain", func(m *mounttest.Mount, p *oraclesim.Pod) { mounttest.Must(m.T, p.SetMustChange(mounttest.User, true)) },
		map[string]any{"state": "must_change", "severity": "critical", "reason": "password_must_change", "confidence": "confirmed"},
		map[string]any{"must_change": true},
		nil,
		1,
	},
	"must change, fusion": {
		"fusion", func(m *mounttest.Mount, p *oraclesim.Pod) { mounttest.Must(m.T, p.SetMustChange(mounttest.User, true)) },
		map[string]any{"state": "rejected", "reason": "login_refused"},
		map[string]any{"must_change": nil},
		nil,
		1,
	},
	"expired, domain": {
		"domain", func(m *mounttest.Mount, p *oraclesim.Pod) { mounttest.Must(m.T, p.Expire(mounttest.User)) },
		map[string]any{"state": "expired", "severity": "critical", "reason": "password_expired", "confidence": "confirmed"},
		map[string]any{"expired": true},
		nil,
		1,
	},
	"expired, fusion": {
		"fusion", func(m *mounttest.Mount, p *oraclesim.Pod) { mounttest.Must(m.T, p.Expire(mounttest.User)) },
		map[string]any{"state": "rejected", "reason": "login_refused", "confidence": "confirmed"},
		map[string]any{"expired": nil},
		nil,
		1,
	},
	"expired by its age, fusion": {
		"fusion", func(m *mounttest.Mount, p *oraclesim.Pod) {
			mounttest.Must(m.T, p.Expire(mounttest.User))
			m.Patch("integrations/gl", map[string]any{"password_set_time": time.Now().Add(-91 * 24 * time.Hour).Format(time.RFC3339)})
		},
		map[string]any{"state": "expired", "reason": "login_refused_past_age", "confidence": "inferred"},
		nil,
		nil,
		1,
	},
	"a wrong password is stored, domain": {
		"domain", func(m *mounttest.Mount, _ *oraclesim.Pod) {
			m.Patch("integrations/gl", map[string]any{"password": "Second-Horse-9", "verify_connection": false})
		},
		map[string]any{"state": "rejected", "reason": "wrong_password", "confidence": "inferred", "attempts_left": 4, "refused_logins": 1},
		map[string]any{"login_attempts": 1},
		nil,
		1,
	},
	"another password, domain": {
		"domain", func(m *mounttest.Mount, p *oraclesim.Pod) {
			p.AdvanceClock(time.Second)
			mounttest.Must(m.T, p.SetPassword(mounttest.User, "Second-Horse-9"))
		},
		map[string]any{"state": "rejected", "reason": "password_set_elsewhere", "attempts_left": 4, "foreign_failed_logins": 0, "refused_logins": 1},
		map[string]any{"login_attempts": 1},
		nil,
		1,
	},
	"another password, set later, domain": {
		"domain", func(m *mounttest.Mount, p *oraclesim.Pod) {
			p.AdvanceClock(time.Hour)
			mounttest.Must(m.T, p.SetPassword(mounttest.User, "Second-Horse-9"))
		},
		map[string]any{"state": "rejected", "reason": "password_set_elsewhere", "confidence": "inferred", "password_set_source": "assumed"},
		nil,
		nil,
		1,
	},
	"another password, fusion": {
		"fusion", func(m *mounttest.Mount, p *oraclesim.Pod) {
			mounttest.Must(m.T, p.SetPassword(mounttest.User, "Second-Horse-9"))
		},
		map[string]any{"state": "rejected", "reason": "login_refused", "refused_logins": 1},
		nil,
		nil,
		1,
	},
	"no such user, domain": {
		"domain", func(m *mounttest.Mount, p *oraclesim.Pod) { mounttest.Must(m.T, p.RemoveUser(mounttest.User)) },
		map[string]any{"state": "rejected", "reason": "no_such_user"},
		map[string]any{"found": false, "active": nil},
		nil,
		0,
	},
	"no such user, fusion": {
		"fusion", func(m *mounttest.Mount, p *oraclesim.Pod) { mounttest.Must(m.T, p.RemoveUser(mounttest.User)) },
		map[string]any{"state": "rejected", "reason": "no_such_user"},
		map[string]any{"found": false},
		nil,
		0,
	},
	"others fail, domain": {
		"domain", func(m *mounttest.Mount, _ *oraclesim.Pod) { m.FailLogins(mounttest.User, 3) },
		map[string]any{"state": "ok", "severity": "warning", "reason": "foreign_failed_logins", "foreign_failed_logins": 3, "attempts_left": 5},
		nil,
		nil,
		1,
	},
	"others fail, one before the lock": {
		"domain", func(m *mounttest.Mount, _ *oraclesim.Pod) { m.FailLogins(mounttest.User, 4) },
		map[string]any{"state": "ok", "severity": "warning", "foreign_failed_logins": 4, "attempts_left": 1, "held": true},
		map[string]any{"login_attempts": 4},
		[]string{"One more failed login locks the account"},
		0,
	},
	"no role, and yet it may use the modules, fusion": {
		"fusion", func(m *mounttest.Mount, p *oraclesim.Pod) {
			mounttest.Must(m.T, p.RemoveRole(mounttest.User, oraclesim.RoleFinancialIntegrationSpecialist))
		},
		map[string]any{"state": "ok", "checklist": map[string]any{
			"account_active": "pass", "role_assigned": "pass",
			"rest_privilege": "pass", "api_tested": "pass", "modules_accessible": "pass", "base_url_confirmed": "pass",
		}},
		map[string]any{"roles": "[]"},
		nil, 1,
	},
}

func TestStatusReflectsDirectory(t *testing.T) {
	t.Parallel()
	for name, tt := range statusCases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, tt.directory)
			if tt.arrange != nil {
				tt.arrange(m, m.Sim.Pod())
			}
			m.Sim.Pod().ResetLogs()

			status := m.Check()
			mounttest.AssertFields(t, name, status, tt.want)

			view, _ := status["directory_view"].(map[string]any)
			mounttest.AssertFields(t, "its view", view, tt.view)
			for _, part := range tt.says {
				if text := mounttest.AdviceOf(status); !strings.Contains(text, part) {
					t.Errorf("it says %q, without %q", text, part)
				}
			}
			if n := len(m.Sim.Pod().Logins(mounttest.User)); n != tt.logins {
				t.Errorf("the check cost %d logins, not %d", n, tt.logins)
			}

			failed, refused := m.Sim.Pod().FailedInARow(mounttest.User), m.Sim.Pod().Logins(mounttest.User)
			mounttest.AssertFields(t, "asked again", m.Check(), map[string]any{"state": tt.want["state"]})
			if after := m.Sim.Pod().FailedInARow(mounttest.User); after > failed {
				t.Errorf("a second check failed another login: %d, then %d (%v)", failed, after, refused)
			}

			m.Restart()
			mounttest.AssertFields(t, "after a restart", m.Read("status/gl"), map[string]any{
				"state": tt.want["state"],
				"rules": status["rules"], "directory_view": m.Read("status/gl")["directory_view"],
			})
		})
	}
}
