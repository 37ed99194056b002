package tokens_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestReportedFailuresCountTowardsTheLock(t *testing.T) {
	t.Parallel()
	for reported, want := range map[int]int{1: 2, 2: 1, 3: 1} {
		mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
			m.Advance(time.Minute)
			mounttest.Must(m.T, m.Sim.Pod().SetPassword(mounttest.User, "Other-67890"))
			m.ReadWith("creds/gl", map[string]any{"watch": true, "refused_version": 1, "refused_logins": reported})
			m.Advance(7 * 24 * time.Hour)
			if got := m.Sim.Pod().FailedInARow(mounttest.User); got != want {
				m.T.Errorf("after %d reported failures the engine added %d, want %d", reported, got, want)
			}
		})
	}
}

// A reader that has tested the password for the engine has used the fourth login, so the engine must not log in.
func TestClientLoginCountsAsCheck(t *testing.T) {
	t.Parallel()
	want := map[string]any{"state": "rejected", "severity": "critical", "held": true}
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.SetPasswordAge(1)
		m.Advance(time.Minute)
		m.Restart()
		logins := func() int { return m.CountRequests(func(r oraclesim.Request) bool { return r.User == mounttest.User }) }
		before := logins()

		report := map[string]any{"watch": true, "doubted_version": 1, "refused_logins": 4, "test_result": "refused"}
		mounttest.AssertFields(m.T, "creds", m.ReadWith("creds/gl", report), map[string]any{"failed_logins": 1})
		for range 5 {
			mounttest.AssertFields(m.T, "a repeated report", m.ReadWith("creds/gl", report), map[string]any{"failed_logins": 2})
		}

		m.Patch("integrations/gl",
			map[string]any{"paused_until": mounttest.FormatTime(time.Now().Add(time.Hour)), "pause_reason": "close"})
		m.Advance(time.Minute)
		m.CheckAndAssert("during a pause", want)

		m.Advance(7 * 24 * time.Hour)
		message := m.CheckAndAssert("after the report", want)["message"].(string)
		if logins() != before || !strings.Contains(message, "may lock the account") {
			m.T.Errorf("the engine logged in %d times, and says: %s", logins()-before, message)
		}

		// The repeated report has raised the engine's sum to five, but Oracle's count may be four.
		if m.Put("reconcile/gl", map[string]any{"action": "release"}); logins() != before {
			m.T.Error("a release without count_reset has logged in")
		}
		m.Put("reconcile/gl", map[string]any{"action": "release", "count_reset": true})
		m.Advance(time.Minute)
		report = map[string]any{"watch": true, "refused_version": 1, "refused_logins": 4}
		mounttest.AssertFields(m.T, "creds", m.ReadWith("creds/gl", report),
			map[string]any{"password_state": "verified", "failed_logins": 0})
		m.CheckAndAssert("after the release", map[string]any{"severity": "ok"})
	})
}

func TestCheckSupersedesEarlierReport(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Patch("integrations/gl",
			map[string]any{"paused_until": mounttest.FormatTime(time.Now().Add(time.Hour)), "pause_reason": "close"})
		m.Advance(10 * time.Minute)
		m.Put("check/gl", map[string]any{"force": true})
		m.Advance(time.Minute)

		report := map[string]any{"watch": true, "refused_version": 1, "refused_logins": 4, "refused_age": 120, "test_result": "refused"}
		mounttest.AssertFields(m.T, "a report from before the check", m.ReadWith("creds/gl", report),
			map[string]any{"password_state": "verified", "failed_logins": 0})

		report = map[string]any{"watch": true, "refused_version": 1, "refused_logins": 1, "refused_age": 30}
		mounttest.AssertFields(m.T, "a later report", m.ReadWith("creds/gl", report), map[string]any{"password_state": "usable"})
	})
}

func TestReportedLostAnswersChangeNothing(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Advance(time.Minute)
		logins := func() int { return m.CountRequests(func(r oraclesim.Request) bool { return r.User == mounttest.User }) }
		before := logins()

		report := func(result string) map[string]any {
			query := map[string]any{"watch": true, "doubted_version": 1, "refused_logins": 4, "test_result": result}
			return m.ReadWith("creds/gl", query)
		}
		for _, result := range []string{"", "unanswered"} {
			mounttest.AssertFields(m.T, "creds", report(result), map[string]any{"password_state": "usable", "failed_logins": 0, "reported_logins": 0})
		}

		m.Advance(time.Minute)
		mounttest.AssertFields(m.T, "status", m.Read("status/gl"), map[string]any{"state": "ok", "held": false})
		if logins() != before {
			m.T.Errorf("the engine logged in %d times", logins()-before)
		}
		mounttest.AssertFields(m.T, "unclear answers", report("inconclusive"), map[string]any{"password_state": "verified"})
	})
}

func TestReportedRefusalIsRecordedAsTheReaders(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddSigner(nil)
		m.Patch("integrations/gl", map[string]any{"signer": "fin"})
		m.Advance(time.Second)
		checked, events := m.Read("status/gl")["last_check_time"], len(m.Events())
		m.As(logical.Request{DisplayName: "billing"}, logical.ReadOperation, "creds/gl",
			map[string]any{"watch": true, "refused_version": 1, "refused_logins": 4, "test_result": "refused"})
		if got := m.Read("status/gl")["last_check_time"]; got == nil || got != checked {
			m.T.Errorf("the last check was at %v, want %v", got, checked)
		}

		m.Restart()
		m.Advance(48 * time.Hour)
		status := m.Read("status/gl")
		mounttest.AssertFields(m.T, "status", status, map[string]any{"reason": "login_refused", "confidence": "inferred", "held": true})
		if !strings.Contains(status["message"].(string), "An application reported") {
			m.T.Errorf("the message does not name its source: %s", status["message"])
		}
		if got := m.Events(); len(got) != events+1 {
			m.T.Errorf("want one new event:\n%s", m.FormatEvents(got))
		}
		for _, event := range m.Events() {
			if event["reason"] == "login_refused" {
				mounttest.AssertFields(m.T, "event", event, map[string]any{"kind": "hold", "actor": "billing"})
			}
		}
	})
}

// The engine has used its own logins before the release, so no retry follows that.
func TestStatusOffersNoSecondReleaseThatWouldLock(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRotatingMount(t, mounttest.ThroughFusion, oraclesim.Switches{})
		m.Rotate()
		mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, "Second-Horse-9"))
		m.FailLogins(mounttest.User, 1)
		m.ReadWith("creds/gl", map[string]any{"watch": true, "refused_version": 2, "refused_logins": 1})
		for range 2 {
			m.Check()
			m.Advance(25 * time.Hour)
		}

		m.Put("reconcile/gl", map[string]any{"action": "release"})
		m.Advance(2 * time.Hour)

		state, err := m.Sim.Pod().State(mounttest.User)
		mounttest.Must(t, err)
		if want := oraclesim.DefaultLockThreshold - 1; state.FailedInARow != want {
			t.Fatalf("the pod counts %d failed logins, want %d", state.FailedInARow, want)
		}

		status := m.Read("status/gl")
		advice := mounttest.AdviceOf(status)
		if strings.Contains(mounttest.VaultAction(status), "action=release") || !strings.Contains(advice, "may lock the account") {
			t.Errorf("got %s, want a warning of the lock, and no release as the action", advice)
		}
	})
}
