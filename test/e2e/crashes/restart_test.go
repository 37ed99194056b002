//go:build e2e

package crashes_test

import (
	"net/http"
	"sync"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

func TestPowerCutKeepsCredentialsAndHold(t *testing.T) {
	t.Parallel()
	server := e2etest.OwnVault(t, vaultdev.StartRaft)
	m, pod, _ := e2etest.NewVerifiedMount(t, server)
	fine := e2etest.NewPassword()
	if err := pod.Pod().AddUser(oraclesim.User{Name: "API_AP", Password: fine}); err != nil {
		t.Fatal(err)
	}
	m.Write("policies/minute", e2etest.Fields{"check_period": 60, "expiry_warning": "20d"}).Want(http.StatusNoContent)
	m.Write("integrations/ap", e2etest.Integration(pod, "API_AP", fine).With(e2etest.Fields{"policy": "minute"})).Want(http.StatusOK)
	e2etest.ChangeInOracle(t, pod, e2etest.User)
	m.Write("check/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"state": "rejected", "held": true, "refused_logins": 1})
	hanging := e2etest.NewPassword()
	hung := e2etest.StartPod(t, oraclesim.User{Name: e2etest.User, Password: hanging})
	m.Write("integrations/hung", e2etest.Integration(hung, e2etest.User, hanging)).Want(http.StatusOK)
	kept := e2etest.TakeSnapshot(t, m)
	spent := e2etest.Logins(pod, e2etest.User)

	began := time.Now()
	powerCut(t, server, m, hung)
	kept.Compare(m)
	// The login that was running at the kill may still arrive, unless the restart took longer than the login's timeout.
	answer := m.Write("check/hung", nil).Want(http.StatusOK)
	if time.Since(began) < 30*time.Second {
		answer.HasMessage("may be running until")
	}
	m.Read("policies/minute").Want(http.StatusOK).Has(e2etest.Fields{"check_period": 60, "expiry_warning": 20 * 86400})
	m.Read("creds/ap").Want(http.StatusOK).Has(e2etest.Fields{"password": fine, "credential_version": 1})
	for range 3 {
		m.Write("check/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"state": "rejected", "held": true, "refused_logins": 1}).HasMessage("no login was sent")
		m.Write("sweep", e2etest.Fields{"wait": 2}).Want(http.StatusOK)
	}
	m.Write("integrations/gl", e2etest.Fields{"password": e2etest.NewPassword(), "verify_connection": false}).Want(http.StatusOK)
	m.Delete("integrations/gl").Want(http.StatusNoContent)
	if n := e2etest.Logins(pod, e2etest.User) - spent; n != 0 {
		t.Errorf("while it was held, %d logins were spent after the restart", n)
	}
	// The engine's own sweep checks the other integration again.
	before := e2etest.Logins(pod, "API_AP")
	e2etest.AwaitWithin(t, wakeLimit, "the sweep to be back", func() bool { return e2etest.Logins(pod, "API_AP") > before })
}

// powerCut kills Vault while a check of the integration "hung" waits for its pod, and starts it again.
func powerCut(t *testing.T, server *vaultdev.Server, m e2etest.Mount, pod *oraclesim.Server) {
	t.Helper()
	e2etest.Inject(t, pod, oraclesim.Fault{Kind: oraclesim.FaultHang, Count: 1})
	pod.Pod().ResetLogs()

	var lost sync.WaitGroup
	lost.Go(func() {
		if _, err := m.Client.Logical().WriteWithContext(t.Context(), m.Path+"/check/hung", nil); err == nil {
			t.Error("a check was answered by a Vault that was killed")
		}
	})

	e2etest.AwaitRequest(t, pod, "the login", func(r oraclesim.Request) bool { return r.HadPassword })
	if err := server.Kill(); err != nil {
		t.Fatal(err)
	}
	lost.Wait()
	if err := server.Restart(t.Context()); err != nil {
		t.Fatal(err)
	}
}
