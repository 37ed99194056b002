package rotation_test

import (
	"net/http"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// failDirectory replaces the pod's faults, and lets a check of gl meet the new one.
func failDirectory(m *mounttest.Mount, fault oraclesim.Fault) {
	m.T.Helper()
	m.Sim.Pod().ClearFaults()
	mounttest.Must(m.T, m.Sim.Pod().Inject(fault))
	m.Check()
}

func wantDirectoryState(m *mounttest.Mount, when, want string) {
	m.T.Helper()
	if got := m.Read("directories/fusion")["state"]; got != want {
		m.T.Errorf("%s, the directory is %s, want %s", when, got, want)
	}
}

// Only one check meets each outage, so every further login is a retry. Each restart forgets that one was made.
func TestRetriesDoNotHoldADirectory(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct {
		fault oraclesim.Fault
		state string
	}{
		"pod answers 503":  {mounttest.Unavailable, "unreachable"},
		"pod hangs":        {oraclesim.Fault{Kind: oraclesim.FaultHang}, "unreachable"},
		"directory hangs":  {oraclesim.Fault{Kind: oraclesim.FaultHang, Path: "/hcmRestApi/"}, "unreachable"},
		"only logins hang": {oraclesim.Fault{Kind: oraclesim.FaultHang, User: mounttest.AdminUser}, "unchecked"},
		"answers are lost": {oraclesim.Fault{Kind: oraclesim.FaultLostReply, User: mounttest.AdminUser}, "unchecked"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				m.AddDirectories("fusion")
				failDirectory(m, row.fault)
				m.Patch("integrations/gl", map[string]any{
					"paused_until": mounttest.FormatTime(time.Now().Add(4 * account.Day)),
					"pause_reason": "outage",
				})

				for range 7 {
					m.Advance(11 * time.Hour)
					m.Restart()
				}
				m.Advance(time.Hour)
				wantDirectoryState(m, "after three days", row.state)

				m.Sim.Pod().ClearFaults()
				m.Advance(2 * account.Day)
				wantDirectoryState(m, "after the outage", "ok")
			})
		})
	}
}

// Somebody changes the directory's password during an outage, which goes on with hourly checks and with restarts.
func TestRetriesDoNotLockADirectory(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct {
		budget      int
		answersLost bool
		want        int // after lost answers, the engine tries once beyond its budget
	}{
		"answers arrive":           {budget: 2, want: 2},
		"answers are lost":         {budget: 2, answersLost: true, want: 3},
		"the budgets were lowered": {budget: 1, answersLost: true, want: 2},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				pod := m.Sim.Pod()
				m.Put("policies/default", map[string]any{
					"check_period":          "1h",
					"login_failure_budget":  row.budget,
					"operator_login_budget": row.budget,
				})
				m.AddDirectories("fusion")
				failDirectory(m, oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusServiceUnavailable, User: mounttest.AdminUser})

				pod.ClearFaults()
				mounttest.Must(m.T, pod.SetPassword(mounttest.AdminUser, "Another-Horse-81"))
				if row.answersLost {
					mounttest.Must(m.T, pod.Inject(oraclesim.Fault{Kind: oraclesim.FaultLostReply, User: mounttest.AdminUser}))
				}
				for wait := 6 * time.Minute; wait < 3*account.Day; wait *= 2 {
					m.Advance(wait)
					m.Restart()
				}

				user, err := pod.State(mounttest.AdminUser)
				mounttest.Must(m.T, err)
				if user.FailedInARow != row.want {
					m.T.Errorf("the pod counts %d failed logins, want %d", user.FailedInARow, row.want)
				}
			})
		})
	}
}
