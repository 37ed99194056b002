//go:build e2e

package engine_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

func TestSmokeScheduledCheckFindsChangedPassword(t *testing.T) {
	t.Parallel()
	m, pod, _ := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	e2etest.ChangeInOracle(t, pod, e2etest.User)
	m.Write("policies/default", e2etest.Fields{"check_schedule": soonestSchedule("gl", time.Now())}).Want(http.StatusNoContent)

	// Reading the status starts no check.
	e2etest.Await(t, "the scheduled check", func() bool { return m.Read("status/gl").Text("state") != "ok" })
	m.Read("status/gl").Want(http.StatusOK).Has(e2etest.Fields{"state": "rejected", "held": true, "refused_logins": 1})
	if n := e2etest.Logins(pod, e2etest.User); n != 2 {
		t.Errorf("the write and the scheduled check sent %d logins, want 2", n)
	}
}

// soonestSchedule returns a cron expression under which the named integration is due within a few seconds, although cron
// counts in minutes. The engine delays each check by an offset that depends on the name and on the gap between two cron
// times, so soonestSchedule tries every pair of minutes.
func soonestSchedule(name string, now time.Time) string {
	soonest := account.Policy{CheckSchedule: "* * * * *"}
	due := soonest.NextCheckSlot(name, now)
	for first := range 60 {
		for second := range first {
			policy := account.Policy{CheckSchedule: fmt.Sprintf("%d,%d * * * *", first, second)}
			if at := policy.NextCheckSlot(name, now); at.Before(due) {
				soonest, due = policy, at
			}
		}
	}
	return soonest.CheckSchedule
}

func TestRequestedSweepRunsDueCheck(t *testing.T) {
	t.Parallel()
	m, pod, _ := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	m.Write("sweep", e2etest.Fields{"dry_run": true}).Want(http.StatusOK).Has(e2etest.Fields{"due": 0, "results": []any{}})
	m.Write("sweep", e2etest.Fields{"wait": 5}).Want(http.StatusOK).Has(e2etest.Fields{"due": 0, "checked": 0, "remaining": 0})

	// Turn off the engine's own sweep, so that a due check waits for a request.
	m.Write("config", e2etest.Fields{"disable_automated_sweep": true}).Want(http.StatusNoContent)
	m.Write("policies/minute", e2etest.Fields{"check_period": 60}).Want(http.StatusNoContent)
	m.Write("integrations/gl", e2etest.Fields{"policy": "minute"}).Want(http.StatusOK)
	due := m.Read("status/gl").Want(http.StatusOK).Text("next_check_time")
	e2etest.Await(t, "the check to come due", func() bool {
		return m.Write("sweep", e2etest.Fields{"dry_run": true}).Want(http.StatusOK).Text("due") == "1"
	})
	m.Write("sweep", e2etest.Fields{"dry_run": true}).Want(http.StatusOK).Has(e2etest.Fields{
		"due": 1, "remaining": 1, "checked": 0,
		"results": []any{map[string]any{"name": "gl", "action": "check", "state": "ok", "reason": "logged_in", "due_since": due}},
	})
	report, _ := m.Read("report").Want(http.StatusOK).Data["sweep"].(map[string]any)
	if fmt.Sprint(report["due"]) != "1" {
		t.Errorf("the report's sweep is %v, want one check due", report)
	}
	if n := e2etest.Logins(pod, e2etest.User); n != 1 {
		t.Errorf("without anybody asking, and by dry runs, %d logins were spent", n-1)
	}
	m.Write("sweep", e2etest.Fields{"wait": 10}).Want(http.StatusOK).
		Has(e2etest.Fields{"due": 1, "checked": 1, "failed": 0, "skipped": 0, "remaining": 0, "rotated": 0})
	if n := e2etest.Logins(pod, e2etest.User); n != 2 {
		t.Errorf("the sweep spent %d logins, want one", n-1)
	}
	m.Write("sweep", e2etest.Fields{"wait": 10}).Want(http.StatusOK).Has(e2etest.Fields{"due": 0, "checked": 0})
}

func TestSweepSkipsPausedAndHeldIntegrations(t *testing.T) {
	t.Parallel()
	m, pod, _ := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	paused := e2etest.NewPassword()
	if err := pod.Pod().AddUser(oraclesim.User{Name: "API_AP", Password: paused}); err != nil {
		t.Fatal(err)
	}
	m.Write("policies/minute", e2etest.Fields{"check_period": 60}).Want(http.StatusNoContent)
	m.Write("integrations/ap", e2etest.Integration(pod, "API_AP", paused).With(e2etest.Fields{
		"policy": "minute", "paused_until": time.Now().Add(time.Hour).Format(time.RFC3339), "pause_reason": "month end",
	})).Want(http.StatusOK).Has(e2etest.Fields{"state": "paused"})
	e2etest.ChangeInOracle(t, pod, e2etest.User)
	m.Write("integrations/gl", e2etest.Fields{"policy": "minute"}).Want(http.StatusOK)
	m.Write("check/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"state": "rejected", "held": true})
	e2etest.Await(t, "both checks to be passed over", func() bool {
		return m.Write("sweep", e2etest.Fields{"dry_run": true}).Want(http.StatusOK).Text("skipped") == "2"
	})

	// The agent requests a sweep whenever the report shows due work.
	report, _ := m.Read("report").Want(http.StatusOK).Data["sweep"].(map[string]any)
	if due := fmt.Sprint(report["due"]); due != "0" {
		t.Errorf("got %s due in the report, want 0", due)
	}

	swept := m.Write("sweep", e2etest.Fields{"wait": 10}).Want(http.StatusOK).Has(e2etest.Fields{"checked": 0, "skipped": 2, "due": 0})
	reasons := map[string]string{}
	for _, row := range swept.Data["results"].([]any) {
		result := row.(map[string]any)
		reasons[fmt.Sprint(result["name"])] = fmt.Sprint(result["action"], " ", result["reason"])
	}
	if reasons["gl"] != "skip held" || reasons["ap"] != "skip paused" {
		t.Errorf("the sweep says %v", reasons)
	}
	if n := e2etest.Refusals(pod, e2etest.User); n != 1 {
		t.Errorf("%d logins were refused, want one", n)
	}
	if n := e2etest.Logins(pod, "API_AP"); n != 1 {
		t.Errorf("the paused integration was checked %d times", n-1)
	}
}
