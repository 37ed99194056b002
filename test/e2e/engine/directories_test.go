//go:build e2e

package engine_test

import (
	"net/http"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

func TestSmokeLockoutIsReported(t *testing.T) {
	t.Parallel()
	m, pod, password := e2etest.NewDirectoryMount(t, oraclesim.Switches{NoAPILockLag: true})
	m.Write("policies/now", e2etest.Fields{"unlock_delay": 0}).Want(http.StatusNoContent)
	m.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, password).With(e2etest.Fields{"directory": "domain", "policy": "now"})).
		Want(http.StatusOK).Has(e2etest.Fields{"state": "ok"})
	m.Read("status/gl").Want(http.StatusOK).Has(e2etest.Fields{"password_set_source": "directory", "attempts_left": 5, "foreign_failed_logins": 0})

	before := e2etest.Logins(pod, e2etest.User)
	for _, test := range []struct {
		what string
		do   func(string) error
		want e2etest.Fields
		undo func(string) error
	}{
		{"locked", pod.Pod().Lock, e2etest.Fields{"state": "locked", "reason": "account_locked"}, pod.Pod().Unlock},
		{"disabled", pod.Pod().Disable, e2etest.Fields{"state": "disabled", "reason": "inactive"}, pod.Pod().Enable},
	} {
		e2etest.MustDo(t, test.do(e2etest.User))
		m.Write("check/gl", nil).Want(http.StatusOK).Has(test.want.With(e2etest.Fields{"severity": "critical", "confidence": "confirmed", "held": true}))
		m.Write("check/gl", e2etest.Fields{"force": true}).Want(http.StatusOK).Has(test.want)
		e2etest.MustDo(t, test.undo(e2etest.User))
		m.Write("check/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"state": "ok", "held": false})
	}

	if n := e2etest.Logins(pod, e2etest.User) - before; n > 3 {
		t.Errorf("telling and recovering took %d logins, want the two that verified the recovery and one forced", n)
	}
	if n := e2etest.Refusals(pod, e2etest.User); n > 1 {
		t.Errorf("%d logins were refused, want at most the one that was forced at a disabled user", n)
	}
	m.Read("history/gl").Want(http.StatusOK)
}

func TestFusionDirectoryReportsDisabledUserAndRoles(t *testing.T) {
	t.Parallel()
	m, pod, password := e2etest.NewDirectoryMount(t, oraclesim.Switches{})
	m.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, password).With(e2etest.Fields{"directory": "fusion"})).Want(http.StatusOK)

	checklist, _ := m.Read("status/gl").Want(http.StatusOK).Data["checklist"].(map[string]any)
	if checklist["role_assigned"] != "pass" || checklist["account_active"] != "pass" {
		t.Errorf("the checklist is %v", checklist)
	}

	e2etest.MustDo(t, pod.Pod().Disable(e2etest.User))
	m.Write("check/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"state": "disabled", "reason": "inactive", "confidence": "confirmed"})
	if n := e2etest.Refusals(pod, e2etest.User); n != 0 {
		t.Errorf("the directory was asked first, and still %d logins were refused", n)
	}

	e2etest.MustDo(t, pod.Pod().Enable(e2etest.User))
	m.Write("check/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"state": "rejected", "reason": "unlocked_waiting"})
}

func TestForeignFailedLoginsWarnBeforeLock(t *testing.T) {
	t.Parallel()
	m, pod, password := e2etest.NewDirectoryMount(t, oraclesim.Switches{})
	m.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, password).With(e2etest.Fields{"directory": "domain"})).Want(http.StatusOK)
	other := e2etest.NewPassword()
	for range 3 {
		failLogin(t, pod, e2etest.User, other)
	}
	m.Write("check/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{
		"state": "ok", "severity": "warning", "reason": "foreign_failed_logins", "foreign_failed_logins": 3,
	})
	m.Write("check/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"state": "ok", "severity": "ok", "foreign_failed_logins": 0})

	for range 4 {
		failLogin(t, pod, e2etest.User, other)
	}
	before := e2etest.Logins(pod, e2etest.User)

	for _, ask := range []func() e2etest.Answer{
		func() e2etest.Answer { return m.Write("check/gl", nil) },
		func() e2etest.Answer { return m.Write("check/gl", e2etest.Fields{"force": true}) },
		func() e2etest.Answer { return m.Write("reconcile/gl", e2etest.Fields{"action": "release"}) },
	} {
		ask().Want(http.StatusOK).Has(e2etest.Fields{"attempts_left": 1}).HasMessage("one more failed login locks the account")
	}

	m.Write("integrations/gl", e2etest.Fields{"password": other}).Want(http.StatusBadRequest).HasMessage("one more failed login locks the account")
	if n := e2etest.Logins(pod, e2etest.User) - before; n != 0 {
		t.Errorf("%d logins were spent although one more refusal would lock", n)
	}
}

func TestFailingDirectoryDoesNotChangeState(t *testing.T) {
	t.Parallel()
	m, pod, password := e2etest.NewDirectoryMount(t, oraclesim.Switches{})
	m.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, password).With(e2etest.Fields{"directory": "domain"})).Want(http.StatusOK)
	e2etest.MustDo(t, pod.Pod().SetDomainDown(true))
	m.Write("check/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"state": "ok"})
	m.Read("directories/domain").Want(http.StatusOK).Has(e2etest.Fields{"state": "unreachable"})

	e2etest.MustDo(t, pod.Pod().SetDomainDown(false))
	e2etest.MustDo(t, pod.Pod().Domain.SetClientSecret(e2etest.ClientID, e2etest.NewPassword()))
	pod.Pod().Domain.RevokeTokens()
	for range 3 {
		m.Write("check/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"state": "ok"})
	}

	held := m.Read("directories/domain").Want(http.StatusOK).Has(e2etest.Fields{"state": "held"})
	if since, err := time.Parse(time.RFC3339, held.Text("held_since")); err != nil || time.Since(since) > e2etest.WaitLimit {
		t.Errorf("held_since is %q", held.Text("held_since"))
	}
}

// failLogin sends a wrong password to the pod, as another client would.
func failLogin(t *testing.T, pod *oraclesim.Server, username, password string) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, pod.URL()+"/fscmRestApi/resources/11.13.18.05/ledgersLOV", nil)
	if err != nil {
		t.Fatal(err)
	}
	request.SetBasicAuth(username, password)
	response, err := e2etest.PodClient(t, pod).Do(request)
	if err != nil {
		t.Fatal(err)
	}
	_ = response.Body.Close()

	if response.StatusCode != http.StatusUnauthorized {
		t.Fatalf("somebody else's login answers %d", response.StatusCode)
	}
}
