//go:build e2e

package crashes_test

import (
	"net/http"
	"sync"
	"testing"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// checksOfADeadPassword is the number of checks of a password that was changed in Oracle. Half of them run concurrently.
const checksOfADeadPassword = 200

func TestManyChecksOfChangedPasswordSendOneLogin(t *testing.T) {
	t.Parallel()
	m, pod, old := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	right := e2etest.ChangeInOracle(t, pod, e2etest.User)
	checkMany(m, "gl", checksOfADeadPassword)
	if n := e2etest.Refusals(pod, e2etest.User); n != 1 {
		t.Fatalf("%d checks spent %d failed logins, want exactly one", checksOfADeadPassword, n)
	}
	m.Read("status/gl").Want(http.StatusOK).Has(e2etest.Fields{
		"state": "rejected", "severity": "critical", "confidence": "confirmed", "held": true, "refused_logins": 1, "credential_version": 1,
	})
	m.Write("check/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"state": "rejected"}).HasMessage("no login was sent")
	m.Write("sweep", e2etest.Fields{"wait": 5}).Want(http.StatusOK).Has(e2etest.Fields{"checked": 0})
	// The password is served in every state, because it may still work for the application.
	m.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"password": old})

	m.Write("integrations/gl", e2etest.Fields{"password": right}).Want(http.StatusOK).Has(e2etest.Fields{"state": "ok", "credential_version": 2})
	m.Read("status/gl").Want(http.StatusOK).Has(e2etest.Fields{"state": "ok", "held": false, "refused_logins": 0, "held_since": nil})
	m.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"password": right, "credential_version": 2})
	if n := e2etest.Refusals(pod, e2etest.User); n != 1 {
		t.Errorf("in the end %d logins were refused, want one", n)
	}
}

// The failed login is stored, so killing the plugin or Vault does not allow another.
func TestKillsDoNotResetLoginBudget(t *testing.T) {
	t.Parallel()
	server := e2etest.OwnVault(t, vaultdev.StartRaft)
	m, pod, _ := e2etest.NewVerifiedMount(t, server)
	e2etest.ChangeInOracle(t, pod, e2etest.User)
	checkMany(m, "gl", checksOfADeadPassword/2)
	e2etest.KillPlugin(t, server)
	e2etest.FirstAfterKill(t, func() e2etest.Answer { return m.Read("status/gl") }).Want(http.StatusOK).Has(e2etest.Fields{"state": "rejected"})

	checkMany(m, "gl", checksOfADeadPassword/4)
	e2etest.MustDo(t, server.Kill())
	e2etest.MustDo(t, server.Restart(t.Context()))
	checkMany(m, "gl", checksOfADeadPassword/4)

	m.Read("status/gl").Want(http.StatusOK).Has(e2etest.Fields{"state": "rejected", "held": true, "refused_logins": 1})
	if n := e2etest.Refusals(pod, e2etest.User); n != 1 {
		t.Errorf("%d checks and two kills spent %d failed logins, want exactly one", checksOfADeadPassword, n)
	}
}

func TestRefusedPasswordIsRememberedAfterDelete(t *testing.T) {
	t.Parallel()
	m, pod, old := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	e2etest.ChangeInOracle(t, pod, e2etest.User)
	m.Write("check/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"state": "rejected"})

	m.Delete("integrations/gl").Want(http.StatusNoContent)
	m.Write("integrations/again", e2etest.Integration(pod, e2etest.User, old)).Want(http.StatusBadRequest).HasMessage("Oracle rejected this password before")
	m.Write("integrations/again", e2etest.Integration(pod, e2etest.User, old).With(e2etest.Fields{"verify_connection": false})).
		Want(http.StatusOK).HasMessage("Oracle rejected this password before")

	checkMany(m, "again", 10)
	if n := e2etest.Refusals(pod, e2etest.User); n != 1 {
		t.Errorf("%d logins were refused, want the first", n)
	}
}

// checkMany checks an integration n times: half of them in sequence, and half concurrently.
func checkMany(m e2etest.Mount, name string, n int) {
	m.T.Helper()
	path := "check/" + name
	for range n / 2 {
		m.Write(path, nil).Want(http.StatusOK)
	}

	var checks sync.WaitGroup
	for range n - n/2 {
		checks.Go(func() {
			if got := m.Write(path, nil); got.Status != http.StatusOK {
				m.T.Errorf("a check answers %d: %s", got.Status, got.Raw)
			}
		})
	}
	checks.Wait()
}
