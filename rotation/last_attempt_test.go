package rotation_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// These tests release accounts whose proxies have left them one attempt. test/sim/inbox plays the same with real proxies.

const endedPassword = "Other-Horse-3"

// report sends a proxy's report of failed logins, the last of which has the given age. A new report makes the engine check.
func report(m *mounttest.Mount, name string, logins int, age time.Duration) {
	m.T.Helper()
	version := m.Read("integrations/" + name)["credential_version"]
	m.ReadWith("creds/"+name, fields{"watch": true, "refused_version": version, "refused_logins": logins, "refused_age": int(age.Seconds())})
	m.Advance(time.Minute)
}

// failThroughProxy lets a proxy fail so many logins of gl, and then the engine one.
func failThroughProxy(m *mounttest.Mount, logins int) {
	m.T.Helper()
	m.Advance(time.Minute)
	m.FailLogins(mounttest.User, logins)
	report(m, "gl", logins, 0)
}

func assertFailures(m *mounttest.Mount, when string, want int) {
	m.T.Helper()
	if got := m.Sim.Pod().FailedInARow(mounttest.User); got != want {
		m.T.Errorf("%s, Oracle counts %d failed logins, want %d", when, got, want)
	}
}

func TestNoReleaseSpendsTheLastAttempt(t *testing.T) {
	t.Parallel()
	for _, rotated := range []bool{false, true} { // after a rotation, the engine also has the previous password
		synctest.Test(t, func(t *testing.T) {
			m := mounttest.NewRotatingMount(t, mounttest.ThroughFusion, oraclesim.Switches{})
			if rotated {
				m.Rotate()
			}
			stored := m.Read("creds/gl")["password"]
			m.ChangePassword(endedPassword)
			failThroughProxy(m, 3)

			for _, request := range []struct {
				path string
				data fields
			}{
				{"reconcile/gl", fields{"action": "release"}},
				{"reconcile/gl", fields{"action": "release", "dry_run": true}},
				{"reconcile/gl", fields{"action": "use_current"}},
				{"reconcile/gl", fields{"action": "adopt", "password": stored}},
				{"release", fields{"server_url": m.Sim.URL()}},
			} {
				answer, err := m.Do(logical.UpdateOperation, request.path, request.data)
				if said := fmt.Sprint(answer, err); !strings.Contains(said, "count_reset=true") {
					t.Errorf("%s %v: got %s, want the field count_reset", request.path, request.data["action"], said)
				}
				assertFailures(m, fmt.Sprint("after ", request.path, " ", request.data["action"]), 4)
			}

			mounttest.AssertFields(t, "a release", m.Put("reconcile/gl", fields{"action": "release"}).Data, fields{"no_result": true})
			adopted := m.Put("reconcile/gl", fields{"action": "adopt", "password": endedPassword}).Data
			mounttest.AssertFields(t, "the valid password", adopted, fields{"held": false})
		})
	}
}

// A refresh of the pod changes both passwords, and an outage neither. Only the second shows that the other user's password may work again.
func TestOnlyUnchangedPasswordShowsEndOfOutage(t *testing.T) {
	t.Parallel()
	rejectBoth := func(m *mounttest.Mount, cause func()) {
		m.Put("integrations/ap", m.Fields(fields{"username": mounttest.StandbyUser, "password": mounttest.StandbyPassword}))
		m.Advance(time.Minute)
		cause()
		failThroughProxy(m, 3)
		mounttest.AssertFields(m.T, "ap", m.Put("check/ap", nil).Data, fields{"state": "rejected"})
		m.Advance(time.Minute)
	}

	for name, repair := range map[string]func(m *mounttest.Mount){
		"a write": func(m *mounttest.Mount) { m.Patch("integrations/ap", fields{"password": endedPassword}) },
		"adopt":   func(m *mounttest.Mount) { m.Put("reconcile/ap", fields{"action": "adopt", "password": endedPassword}) },
	} {
		mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
			rejectBoth(m, func() {
				m.ChangePassword(endedPassword)
				mounttest.Must(m.T, m.Sim.Pod().SetPassword(mounttest.StandbyUser, endedPassword))
			})
			repair(m)
			m.Advance(time.Minute)

			m.Put("release", fields{"server_url": m.Sim.URL()})

			assertFailures(m, "after a refresh, "+name+" for ap and a release", 4)
		})
	}

	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		rejectBoth(m, func() {
			mounttest.Must(m.T, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusUnauthorized}))
		})
		m.Sim.Pod().ClearFaults()

		m.Put("release", fields{"server_url": m.Sim.URL()})

		mounttest.AssertFields(m.T, "after an outage and a release", m.Read("status/gl"), fields{"state": "ok"})
	})
}

func TestNoReleaseRepeatsARotationsRejectedLoginAtTheLastAttempt(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRotatingMount(t, mounttest.ThroughFusion, oraclesim.Switches{})
		m.FailLogins(mounttest.User, 3)
		m.Patch("integrations/gl", fields{"paused_until": mounttest.FormatTime(time.Now().Add(time.Hour)), "pause_reason": "no check"})
		m.Advance(time.Minute)
		report(m, "gl", 3, 0)
		m.Client.BeforeNext(mounttest.CallLogin, func() { m.ChangePassword(endedPassword) })
		_, _ = m.Do(logical.UpdateOperation, "rotate/gl", nil)
		mounttest.AssertFields(t, "after the rotation", m.Read("status/gl"), fields{"rotation_phase": "unverified"})

		m.Put("reconcile/gl", fields{"action": "release"})

		assertFailures(m, "after the release", 4)
	})
}

func TestNoRetrySpendsTheLastAttempt(t *testing.T) {
	t.Parallel()
	for name, story := range map[string]struct {
		proxy int
		then  func(m *mounttest.Mount)
	}{
		"the retry is the fourth login":   {1, func(*mounttest.Mount) {}},
		"the release is the fourth login": {2, func(*mounttest.Mount) {}},
		"a password is mistyped": {1, func(m *mounttest.Mount) {
			m.Refused(http.StatusBadRequest, logical.PatchOperation, "integrations/gl", fields{"password": "Mistyped-Horse-3"})
		}},
		"the proxy reports another failure": {1, func(m *mounttest.Mount) {
			m.FailLogins(mounttest.User, 1)
			report(m, "gl", 2, 0)
		}},
	} {
		mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
			m.ChangePassword(endedPassword)
			failThroughProxy(m, story.proxy)
			m.Put("reconcile/gl", fields{"action": "release"})
			m.Advance(time.Minute)

			story.then(m)
			m.Advance(72 * time.Hour)

			assertFailures(m, "if "+name, 4)
			mounttest.AssertFields(t, name, m.Read("status/gl"), fields{"reason": "login_refused", "held": true, "held_until": nil})
		})
	}
}

// Oracle's API rejects the release, because it lags behind the unlock.
func TestCountResetLeavesARetry(t *testing.T) {
	t.Parallel()
	for name, fail := range map[string]func(m *mounttest.Mount){
		"a proxy": func(m *mounttest.Mount) { failThroughProxy(m, 3) },
		"releases": func(m *mounttest.Mount) {
			m.Check()
			for range 2 {
				m.Put("reconcile/gl", fields{"action": "release"})
				m.Advance(2 * time.Hour)
			}
		},
	} {
		mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
			m.ChangePassword(endedPassword)
			fail(m)
			m.Advance(2 * time.Hour)
			assertFailures(m, "after "+name, 4)
			m.ChangePassword(mounttest.Password)
			mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
			mounttest.Must(t, m.Sim.Pod().Unlock(mounttest.User))

			// The proxy repeats its report with every read, also between the reset and the login.
			_, _ = m.Do(logical.UpdateOperation, "reconcile/gl", fields{"action": "adopt", "count_reset": true})
			report(m, "gl", 3, 2*time.Hour)
			m.Put("reconcile/gl", fields{"action": "release"})
			m.Restart()
			report(m, "gl", 3, 2*time.Hour)
			m.Advance(time.Hour)

			mounttest.AssertFields(t, "after "+name, m.Read("status/gl"), fields{"state": "ok"})
		})
	}
}

func TestUnlockThatADirectoryShowsNeedsNoReset(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRotatingMount(t, mounttest.ThroughDomain, oraclesim.Switches{NoAPILockLag: true})
		mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusUnauthorized}))
		m.Advance(time.Minute)
		report(m, "gl", 3, 0)
		mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
		m.Check()
		mounttest.Must(t, m.Sim.Pod().Unlock(mounttest.User))
		m.Check()
		report(m, "gl", 3, time.Minute)

		// The first release comes before the outage is over.
		m.Put("reconcile/gl", fields{"action": "release"})
		report(m, "gl", 3, 2*time.Minute)
		m.Sim.Pod().ClearFaults()

		mounttest.AssertFields(t, "a release", m.Put("reconcile/gl", fields{"action": "release"}).Data, fields{"state": "ok"})
	})
}
