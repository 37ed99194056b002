package rotation_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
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
			adopted := m.Put("reconcile/gl", fields{"action": "adopt", "password": endedPassword, "count_reset": true}).Data
			mounttest.AssertFields(t, "the valid password", adopted, fields{"held": false})
		})
	}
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

// A forgotten application fails four times with an old password of a user who has only tokens.
func TestTokenUserAtTheLastAttemptIsAWarning(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{NoAPILockLag: true}, func(m *mounttest.Mount) {
		m.AddSigner(nil)
		m.Put("directories/idm", m.DomainFields(nil))
		m.Patch("integrations/gl", fields{"signer": "fin", "directory": "idm"})
		m.Put("retire/gl", fields{"force": true})
		m.FailLogins(mounttest.User, 4)

		status := m.Check()

		mounttest.AssertFields(t, "with one attempt left", status, fields{"severity": "warning", "reason": "foreign_failed_logins"})
		if message := fmt.Sprint(status["message"]); strings.Contains(message, "still work") || !strings.Contains(message, "lock and unlock") {
			t.Errorf("got the message %q, want a reset of the count, and no claim that applications work", message)
		}

		mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
		mounttest.Must(t, m.Sim.Pod().Unlock(mounttest.User))
		mounttest.AssertFields(t, "after the repair", m.Check(), fields{"severity": "ok"})
	})
}

func TestDryRunPlansNoLoginForALockedUser(t *testing.T) {
	t.Parallel()
	m := mounttest.NewRotatingMount(t, mounttest.ThroughDomain, oraclesim.Switches{})
	mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
	m.Check()

	m.RefusedAs(usererror.LoginHeld, logical.UpdateOperation, "reconcile/gl", fields{"action": "release", "dry_run": true})
}

// Three users are rejected during an outage, and two of them have a busy proxy.
func TestPodReleaseSparesLastAttemptsUntilOneIsAccepted(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		stillFailing []string
		countReset   bool
		want         string // the users who get a login
	}{
		"the outage is over":              {want: "QUIET OLD NEW"},
		"the outage goes on":              {stillFailing: []string{"QUIET", "OLD", "NEW"}, want: "QUIET"},
		"count_reset skips nobody":        {stillFailing: []string{"QUIET", "OLD", "NEW"}, countReset: true, want: "QUIET OLD NEW"},
		"the first to be accepted counts": {stillFailing: []string{"NEW"}, want: "QUIET OLD NEW"},
	} {
		mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
			pod := m.Sim.Pod()
			reject := func(user string) {
				mounttest.Must(t, pod.Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusUnauthorized, User: user}))
			}
			users := []string{"QUIET", "OLD", "NEW"}
			for _, user := range users {
				integration := strings.ToLower(user)
				mounttest.Must(t, pod.AddUser(oraclesim.User{Name: user, Password: mounttest.Password}))
				m.Put("integrations/"+integration, m.Fields(fields{"username": user}))
				m.Advance(time.Minute)
				reject(user)
				report(m, integration, map[bool]int{true: 0, false: 2}[user == "QUIET"], 0)
			}
			pod.ClearFaults()
			for _, user := range tc.stillFailing {
				reject(user)
			}
			began := mounttest.FormatTime(time.Now())

			m.Put("release", fields{"server_url": m.Sim.URL(), "count_reset": tc.countReset})

			tested := slices.DeleteFunc(users, func(user string) bool { return m.Read("status/" + strings.ToLower(user))["last_check_time"] != began })
			if got := strings.Join(tested, " "); got != tc.want {
				t.Errorf("%s: got logins of %q, want %q", name, got, tc.want)
			}
		})
	}
}

// A gateway answers 502 after the pod has seen each login. The accounts must count as held from the moment that a release has ended.
func TestReleaseWithoutAResponseLiftsNoHold(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusBadGateway, AfterLogin: true}))
		m.Check()
		m.Advance(time.Minute)
		if status := m.Check(); status["held"] != true || !strings.Contains(fmt.Sprint(status["message"]), fmt.Sprint(status["held_until"])) {
			t.Errorf("after two checks, held is %v, and the message is %q, want the time of the next try", status["held"], status["message"])
		}
		m.Advance(time.Minute)

		answer := m.Put("release", fields{"server_url": m.Sim.URL()})

		if got := fmt.Sprint(answer.Data["released"], answer.Data["held"]); got != "[] [gl]" {
			t.Errorf("released and held are %s, want [] [gl]", got)
		}
		mounttest.AssertFields(t, "at once", m.Read("status/gl"), fields{"reason": "login_unanswered", "held": true})
	})
}

// Another program has failed four times. Applications would keep reading the replaced password, and their first login would lock the account.
func TestFirstRotationNeedsAnAttemptToVerifyIt(t *testing.T) {
	t.Parallel()
	m := mounttest.NewRotatingMount(t, mounttest.ThroughDomain, oraclesim.Switches{})
	m.FailLogins(mounttest.User, 4)

	m.RefusedAs(usererror.RotationFailed, logical.UpdateOperation, "rotate/gl", nil)

	if !m.Sim.Pod().HasPassword(mounttest.User, mounttest.Password) {
		t.Error("the rotation has replaced the password that applications read")
	}
}
