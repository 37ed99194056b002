//go:build sim

package rotation_test

import (
	"fmt"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestRestoredCopyDoesNotRotateNewerPassword(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"identity_domain", "fusion"} {
		for _, user := range []string{mounttest.User, mounttest.StandbyUser} {
			// The rotation is not due yet, is overdue, or is overdue for a password that has expired by its age.
			for _, age := range []time.Duration{day, 31 * day, 100 * day} {
				t.Run(fmt.Sprintf("%s/%s/%s", kind, user, age), func(t *testing.T) {
					t.Parallel()
					mounttest.InFakeTime(t, oraclesim.Switches{PasswordMaxAge: 900 * day}, func(m *mounttest.Mount) {
						withDirectory(m, kind)
						if user == mounttest.StandbyUser {
							m.Patch("integrations/gl", fields{"standby_username": user, "standby_password": mounttest.StandbyPassword})
						}

						// Without a retry after the hold, a login remains for the rotation of an expired password.
						m.Put("policies/default", fields{"rotation_period": "30d", "check_period": "6d", "hold_period": 0})
						restoreAfter(m, user, age)
						m.Advance(120*day - age)
						if state, _ := m.Sim.Pod().State(user); !m.Sim.Pod().HasPassword(user, otherPassword) || state.Locks > 0 {
							t.Fatalf("the copy replaced the password or locked the account (%d locks)", state.Locks)
						}

						mentions(t, fmt.Sprint(m.Read("status/gl")["warnings"]), "rotate/gl")
						if answer := m.Put("rotate/gl", nil); answer.Data["credential_version"] != 2 {
							t.Errorf("the advised rotation answered %v", answer.Data["message"])
						}
					})
				})
			}
		}
	}
}
