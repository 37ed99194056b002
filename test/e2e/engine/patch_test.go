//go:build e2e

package engine_test

import (
	"net/http"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

func TestPatchNullRestoresDefaultsWithoutLogin(t *testing.T) {
	t.Parallel()
	m, pod, password := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	until := time.Now().Add(time.Hour).UTC().Format(time.RFC3339)
	m.Patch("integrations/gl", e2etest.Fields{
		"timeout": 5, "retry_attempts": 0, "paused_until": until, "pause_reason": "month end",
	}).Want(http.StatusOK).Has(e2etest.Fields{"state": "paused"})
	m.Read("integrations/gl").Want(http.StatusOK).Has(e2etest.Fields{
		"timeout": 5, "retry_attempts": 0, "paused_until": until, "pause_reason": "month end", "username": e2etest.User,
	})
	m.Patch("integrations/gl", e2etest.Fields{"timeout": nil, "oracle-financials-retry-attempts": nil, "paused_until": nil}).
		Want(http.StatusOK).Has(e2etest.Fields{"state": "ok"})
	m.Read("integrations/gl").Want(http.StatusOK).Has(e2etest.Fields{"timeout": 30, "retry_attempts": 3, "paused_until": nil, "pause_reason": nil})
	if n := e2etest.Logins(pod, e2etest.User); n != 1 {
		t.Errorf("patching what no login depends on spent %d logins", n-1)
	}

	for _, name := range []string{"username", "server_url"} {
		m.Patch("integrations/gl", e2etest.Fields{name: nil}).Want(http.StatusBadRequest).HasMessage("required")
	}
	for _, name := range []string{"password", "oracle-financials-password"} {
		m.Patch("integrations/gl", e2etest.Fields{name: nil}).Want(http.StatusBadRequest).HasMessage("needs a password, a signer or a client secret")
	}
	m.Write("integrations/gl", e2etest.Fields{"timeout": nil}).Want(http.StatusBadRequest).HasMessage("null")
	m.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"password": password, "timeout": 30})
}

func TestPatchOfModulesIsVerified(t *testing.T) {
	t.Parallel()
	m, pod, _ := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	m.Patch("integrations/gl", e2etest.Fields{
		"modules": []string{"AP"}, "probes": map[string]string{"AP": "11.13.18.05/payablesPayments?limit=1"},
	}).Want(http.StatusOK)
	m.Read("status/gl").Want(http.StatusOK).Has(e2etest.Fields{"modules": map[string]any{
		"AP": map[string]any{"result": "accessible", "http_status": 200, "probe": "11.13.18.05/payablesPayments?limit=1"},
	}})

	m.Patch("integrations/gl", e2etest.Fields{"modules": nil, "probes": nil}).Want(http.StatusOK)
	m.Read("integrations/gl").Want(http.StatusOK).Has(e2etest.Fields{"modules": []string{"GL"}, "probes": nil})
	if n := e2etest.Logins(pod, e2etest.User); n != 3 {
		t.Errorf("a write and two patches of modules spent %d logins, want 3", n)
	}
}

func TestReadResponseCanBeWrittenBack(t *testing.T) {
	t.Parallel()
	m, pod, _ := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	before := m.Read("integrations/gl").Want(http.StatusOK)
	m.Write("integrations/gl", before.Data).Want(http.StatusOK).Has(e2etest.Fields{"credential_version": 1, "state": "ok"})

	m.Patch("integrations/gl", before.Data).Want(http.StatusOK)
	m.Read("integrations/gl").Want(http.StatusOK).Has(before.Data)

	for _, path := range []string{"config", "policies/default"} {
		settings := m.Read(path).Want(http.StatusOK)
		m.Write(path, settings.Data).Want(http.StatusNoContent)
		m.Read(path).Want(http.StatusOK).Has(settings.Data)
	}

	if n := e2etest.Logins(pod, e2etest.User); n != 1 {
		t.Errorf("sending back what was read spent %d logins", n-1)
	}
}

func TestWriteWithWrongCASIsRefused(t *testing.T) {
	t.Parallel()
	m, pod, _ := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	right := e2etest.ChangeInOracle(t, pod, e2etest.User)
	for _, cas := range []any{0, 2, "7"} {
		m.Write("integrations/gl", e2etest.Fields{"password": right, "cas": cas}).Want(http.StatusBadRequest).HasMessage("cas")
	}
	if n := e2etest.Logins(pod, e2etest.User); n != 1 {
		t.Errorf("a write with the wrong cas spent %d logins", n-1)
	}

	m.Write("integrations/gl", e2etest.Fields{"password": right, "cas": 1}).Want(http.StatusOK).Has(e2etest.Fields{"credential_version": 2})
	m.Write("integrations/ap", e2etest.Integration(pod, e2etest.User, right).With(e2etest.Fields{"cas": 1})).Want(http.StatusBadRequest).HasMessage("cas")
	m.Write("integrations/ap", e2etest.Integration(pod, e2etest.User, right).With(e2etest.Fields{"cas": 0})).
		Want(http.StatusBadRequest).HasMessage("already has this user")
}
