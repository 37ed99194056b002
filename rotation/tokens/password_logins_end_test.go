//go:build sim

package tokens_test

import (
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// endPasswordLogins makes Oracle refuse every password.
func endPasswordLogins(m *mounttest.Mount) {
	m.T.Helper()
	mounttest.Must(m.T, m.Sim.Pod().SetSwitches(oraclesim.Switches{PasswordLoginsEnded: true}))
	m.Sim.Pod().ResetLogs()
}

// When Oracle ends password logins, the engine finds out with one login for each account, and tries once more after a lock would
// have expired. After that it sends no login, holds nothing and rotates nothing.
func TestPasswordLoginsEnd(t *testing.T) {
	t.Parallel()
	for name, arrange := range map[string]func(*mounttest.Mount){
		"without a directory": func(*mounttest.Mount) {},
		"with the domain's directory": func(m *mounttest.Mount) {
			m.Put("directories/idm", m.DomainFields(nil))
			m.Patch("integrations/gl", map[string]any{"directory": "idm"})
		},
		"with Fusion's directory": func(m *mounttest.Mount) {
			m.Put("directories/idm", m.FusionFields(nil))
			m.Patch("integrations/gl", map[string]any{"directory": "idm"})
		},
		"as a pair": func(m *mounttest.Mount) {
			m.Put("directories/idm", m.DomainFields(nil))
			m.Patch("integrations/gl", map[string]any{
				"directory": "idm", "standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword,
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				arrange(m)
				addSigner(m, nil)
				m.Put("policies/default", map[string]any{"rotation_period": "20d"})
				m.Advance(2 * day)
				mounttest.AssertFields(t, "before", m.Read("status/gl"), map[string]any{"state": "ok", "access": "both"})

				endPasswordLogins(m)
				m.Advance(25 * time.Hour)

				for range 3 {
					status := m.Read("status/gl")
					mounttest.AssertFields(t, "after", status, map[string]any{
						"state": "rejected", "severity": "critical", "reason": "password_logins_ended",
						"held": false, "rotation_phase": "idle", "next_rotation_time": nil,
					})
					mounttest.AssertFields(t, "its token", status["token"].(map[string]any), map[string]any{"state": "ok"})
					m.Advance(8 * day)
				}

				for _, user := range []string{mounttest.User, mounttest.StandbyUser, mounttest.AdminUser} {
					if logins := m.Sim.Pod().Logins(user); len(logins) > 2 {
						t.Errorf("%s logged in %d times: %v", user, len(logins), logins)
					}
				}
				m.Read("token/gl")
			})
		})
	}
}

// If tokens fail after password logins have ended, the status names the signer. It does not ask for a password, which would not
// help.
func TestTokenFailureAfterPasswordLoginsEndNamesSigner(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addSigner(m, nil)
		endPasswordLogins(m)
		m.Advance(2 * day)
		mounttest.Must(t, m.Sim.Pod().Domain.SetApplicationActive(mounttest.Application, false))
		m.Advance(10 * day)

		status := m.Read("status/gl")
		mounttest.AssertFields(t, "without tokens", status, map[string]any{"reason": "signer_trouble", "held": false})
		if text := mounttest.AdviceOf(status); !strings.Contains(text, "signers/fin") || strings.Contains(text, "right password") {
			t.Errorf("it says %q", text)
		}
		m.AssertLogins(1)

		mounttest.Must(t, m.Sim.Pod().Domain.SetApplicationActive(mounttest.Application, true))
		m.Advance(day)
		mounttest.AssertFields(t, "with tokens again", m.Read("status/gl"), map[string]any{"reason": "password_logins_ended"})
		m.AssertLogins(2)
	})
}

// The check that tries the password once more tests the token first. If that is refused too, the account may be locked, so the same
// check leaves out the password.
func TestRefusedTokenStopsPasswordOfSameCheck(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		disable bool
		logins  int
	}{
		"the token works":      {disable: false, logins: 2},
		"the token is refused": {disable: true, logins: 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				addSigner(m, nil)
				endPasswordLogins(m)
				for len(m.Sim.Pod().Logins(mounttest.User)) == 0 {
					m.Advance(10 * time.Minute)
				}

				// The next day's check tests only the token. The password is due with the check after that.
				m.Advance(day + 12*time.Hour)
				mounttest.AssertFields(t, "before", m.Read("status/gl"), map[string]any{"reason": "password_logins_ended"})
				m.AssertLogins(1)

				if tt.disable {
					mounttest.Must(t, m.Sim.Pod().Disable(mounttest.User))
				}
				m.Advance(day)

				m.AssertLogins(tt.logins)
			})
		})
	}
}

// Tokens that fail along with the password point to the account, unless the identity domain rejects the signer's application.
func TestPasswordRefusedWhileSignerIsRefused(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		begin, end func(*oraclesim.Pod) error
		reason     string
	}{
		"the application is off": {
			begin:  func(p *oraclesim.Pod) error { return p.Domain.SetApplicationActive(mounttest.Application, false) },
			end:    func(p *oraclesim.Pod) error { return p.Domain.SetApplicationActive(mounttest.Application, true) },
			reason: "password_logins_ended",
		},
		"the only user is disabled": {
			begin:  func(p *oraclesim.Pod) error { return p.Disable(mounttest.User) },
			end:    func(p *oraclesim.Pod) error { return p.Enable(mounttest.User) },
			reason: "login_refused",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				addSigner(m, nil)
				m.Advance(2 * time.Hour)

				// The trouble outlasts the engine's last login with the password.
				mounttest.Must(m.T, tt.begin(m.Sim.Pod()))
				endPasswordLogins(m)
				m.Advance(5 * day)

				mounttest.Must(m.T, tt.end(m.Sim.Pod()))
				m.Advance(2 * day)
				mounttest.AssertFields(m.T, "with tokens again", m.Read("status/gl"), map[string]any{"reason": tt.reason})
			})
		})
	}
}

// If the pod refuses both the password and the token, the status reports an ordinary refused login.
func TestRefusedPasswordAndTokenIsOrdinaryRefusal(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addSigner(m, nil)
		m.Advance(2 * day)
		mounttest.Must(t, m.Sim.Pod().Disable(mounttest.User))
		m.Sim.Pod().ResetLogs()
		m.Advance(10 * day)
		mounttest.AssertFields(t, "disabled", m.Read("status/gl"),
			map[string]any{"state": "rejected", "severity": "critical", "reason": "login_refused", "held": true})
		if state, err := m.Sim.Pod().State(mounttest.User); err != nil || state.Locks != 0 {
			t.Errorf("the user was locked %d times (%v)", state.Locks, err)
		}
		if n := len(m.Sim.Pod().Logins(mounttest.User)); n < 1 || n > 2 {
			t.Errorf("%d logins were spent", n)
		}

		mounttest.Must(t, m.Sim.Pod().Enable(mounttest.User))
		m.Advance(2 * day)

		// Not password_logins_ended.
		mounttest.AssertFields(t, "enabled", m.Read("status/gl"), map[string]any{"reason": "login_refused"})
		mounttest.AssertFields(t, "released", m.Put("reconcile/gl",
			map[string]any{"action": "release"}).Data, map[string]any{"state": "ok"})
	})
}
