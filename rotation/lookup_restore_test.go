package rotation_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// restoreAfter stops the engine, lets somebody else replace the user's password, and starts the engine again after the delay.
func restoreAfter(m *mounttest.Mount, user string, delay time.Duration) {
	m.T.Helper()
	m.Stop()
	m.Advance(time.Minute)
	mounttest.Must(m.T, m.Sim.Pod().SetPassword(user, otherPassword))
	m.Advance(delay)
	m.Restart()
}

func TestStartFindsReplacedPassword(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		withDirectory(m, "identity_domain")
		restoreAfter(m, mounttest.User, time.Minute)
		m.Advance(5 * time.Second)
		wantStatus(m, "after the start", fields{"severity": "critical", "reason": "password_set_elsewhere"})
	})
}

func TestStartRepeatsLookupAfterOutage(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		withDirectory(m, "identity_domain")
		mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 503, Domain: true}))
		restoreAfter(m, mounttest.User, time.Minute)
		m.Advance(time.Minute)
		m.Sim.Pod().ClearFaults()
		m.Advance(2 * time.Minute)
		wantStatus(m, "after the outage", fields{"severity": "critical"})
	})
}

func TestChangedDateIsNotOKWhilePodIsDown(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		withDirectory(m, "identity_domain")
		mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 503, Path: "/fscmRestApi"}))
		restoreAfter(m, mounttest.User, time.Minute)
		m.Advance(30 * time.Second)
		wantStatus(m, "after the start", fields{"state": "unchecked"})
	})
}

func TestStartIsPacedAndChangesNothing(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		const more = 299
		withDirectory(m, "identity_domain")

		for i := range more {
			user := fmt.Sprintf("API_%d", i)
			mounttest.Must(t, m.Sim.Pod().AddUser(oraclesim.User{Name: user, Password: mounttest.Password}))
			m.Put("integrations/"+user, m.Fields(fields{"username": user, "directory": "idm"}))
		}

		lookups := func() int {
			return m.CountRequests(func(r oraclesim.Request) bool { return strings.HasPrefix(r.Path, "/admin/") })
		}
		m.Put("config", fields{"lookup_period": 0})
		m.Advance(time.Minute)
		seq := m.Read("status/gl")["event_seq"]
		m.Sim.Pod().ResetLogs()
		m.Restart()
		m.Advance(time.Second - time.Millisecond)
		if lookups() != 10 {
			t.Errorf("%d requests in the first second, want 10", lookups())
		}

		m.Advance(time.Hour)
		if lookups() != 1+12 {
			t.Errorf("%d requests, want one with the login, and 12 searches for %d accounts", lookups(), more+1)
		}
		m.AssertLogins(0)
		wantStatus(m, "after the start", fields{"state": "ok", "event_seq": seq})
	})
}
