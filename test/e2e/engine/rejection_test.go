//go:build e2e

package engine_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

func TestForcedCheckIgnoresHoldButNotBudget(t *testing.T) {
	t.Parallel()
	m, pod, _ := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	e2etest.ChangeInOracle(t, pod, e2etest.User)
	m.Write("check/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"state": "rejected", "refused_logins": 1})

	for n := 2; n <= 3; n++ {
		m.Write("check/gl", e2etest.Fields{"force": true}).Want(http.StatusOK).Has(e2etest.Fields{"refused_logins": n})
	}
	for range 3 {
		m.Write("check/gl", e2etest.Fields{"force": true}).Want(http.StatusOK).HasMessage("used up their failed logins (operator_login_budget)")
	}
	if n := pod.Pod().FailedInARow(e2etest.User); n != 3 {
		t.Errorf("the account stands at %d failed logins, want one of the engine and two of people", n)
	}
}

func TestSmokeExpiryIsReported(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	password, set := e2etest.NewPassword(), time.Now().Add(-80*day)
	pod := e2etest.StartPod(t, oraclesim.User{Name: e2etest.User, Password: password, PasswordSet: set})
	m := e2etest.NewMount(t, e2etest.SharedVault(t), "")
	m.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, password).With(e2etest.Fields{"password_set_time": set.Format(time.RFC3339)})).
		Want(http.StatusOK).Has(e2etest.Fields{"state": "expiring"})
	m.Read("status/gl").Want(http.StatusOK).Has(e2etest.Fields{
		"state": "expiring", "severity": "warning", "days_until_expiry": 9, "password_set_source": "operator",
		"password_expiry_time": set.Add(90 * day).UTC().Format(time.RFC3339),
	})

	// Advance Oracle's clock. The engine uses the machine's clock, so move password_set_time back by as much.
	pod.Pod().AdvanceClock(11 * day)
	m.Patch("integrations/gl", e2etest.Fields{"password_set_time": set.Add(-11 * day).Format(time.RFC3339)}).
		Want(http.StatusOK).Has(e2etest.Fields{"state": "expiring"})
	m.Read("status/gl").Want(http.StatusOK).Has(e2etest.Fields{"severity": "critical", "reason": "password_past_expiry", "days_until_expiry": -2})
	m.Write("check/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{
		"state": "expired", "severity": "critical", "confidence": "inferred", "held": true, "refused_logins": 1,
	})
	if last := pod.Pod().Logins(e2etest.User); last[len(last)-1].Reason != oraclesim.ReasonExpired {
		t.Errorf("the pod refused because of %s, so this test shows nothing", last[len(last)-1].Reason)
	}
	m.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"password": password})

	renewed := e2etest.ChangeInOracle(t, pod, e2etest.User)
	m.Write("integrations/gl", e2etest.Fields{"password": renewed}).Want(http.StatusOK).Has(e2etest.Fields{"state": "ok", "credential_version": 2})
	status := m.Read("status/gl").Want(http.StatusOK).Has(e2etest.Fields{"state": "ok", "password_set_source": "assumed", "days_until_expiry": 89})
	if !strings.Contains(status.Text("message"), "The login works") {
		t.Errorf("the message is %q", status.Text("message"))
	}
}
