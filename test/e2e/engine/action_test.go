//go:build e2e

package engine_test

import (
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// paste runs the vault command in the status of gl in bash, with the token of an operator, and types the given text at its prompt.
func paste(t *testing.T, m e2etest.Mount, reason, typed string) {
	t.Helper()
	action := m.Read("status/gl").Want(http.StatusOK).Has(e2etest.Fields{"reason": reason}).VaultAction()
	binary, err := vaultdev.Binary(t.Context())
	e2etest.MustDo(t, err)
	dir := t.TempDir()
	e2etest.MustDo(t, os.Symlink(binary, filepath.Join(dir, "vault")))
	shell := exec.CommandContext(t.Context(), "bash", "-c", action)
	shell.Env = []string{"PATH=" + dir, "HOME=" + dir, "VAULT_ADDR=" + e2etest.SharedVault(t).Address(), "VAULT_TOKEN=" + m.Token("operator", true)}
	shell.Stdin = strings.NewReader(typed + "\n")

	out, err := shell.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", action, err, out)
	}
	if typed != "" && strings.Contains(string(out), typed) {
		t.Errorf("%s printed the password", action)
	}
	m.Read("status/gl").Want(http.StatusOK).Has(e2etest.Fields{"state": "ok", "severity": "ok", "action": nil})
}

func TestPastedActionEndsPause(t *testing.T) {
	t.Parallel()
	m, _, _ := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	until := time.Now().Add(time.Hour).Format(time.RFC3339)
	m.Patch("integrations/gl", e2etest.Fields{"paused_until": until, "pause_reason": "quarterly update"}).Want(http.StatusOK)
	paste(t, m, "paused", "")
}

func TestPastedActionStoresPasswordAsTyped(t *testing.T) {
	t.Parallel()
	m, pod, _ := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	const password = `@Horse 7 $HOME \n 'a' "b" %s;`
	e2etest.MustDo(t, pod.Pod().SetPassword(e2etest.User, password))
	m.Write("check/gl", nil).Want(http.StatusOK)
	paste(t, m, "login_refused", password)
	m.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"password": password})
	if n := e2etest.Refusals(pod, e2etest.User); n != 1 {
		t.Errorf("the pod refused %d logins, want only that of the check", n)
	}
}

func TestPastedActionRenewsExpiringPassword(t *testing.T) {
	t.Parallel()
	m, pod, _ := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	m.Patch("integrations/gl", e2etest.Fields{"password_set_time": time.Now().AddDate(0, 0, -80).Format(time.RFC3339)}).Want(http.StatusOK)
	renewed := e2etest.ChangeInOracle(t, pod, e2etest.User)
	paste(t, m, "password_expiring", renewed)
	m.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"password": renewed})
}

func TestPastedActionLogsInAfterUnlock(t *testing.T) {
	t.Parallel()
	m, pod, password := e2etest.NewDirectoryMount(t, oraclesim.Switches{NoAPILockLag: true})
	m.Write("policies/default", e2etest.Fields{"unlock_delay": 0}).Want(http.StatusNoContent)
	m.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, password).With(e2etest.Fields{"directory": "domain"})).Want(http.StatusOK)
	e2etest.MustDo(t, pod.Pod().Lock(e2etest.User))
	m.Write("check/gl", nil).Want(http.StatusOK)
	e2etest.MustDo(t, pod.Pod().Unlock(e2etest.User))
	paste(t, m, "account_locked", "")
}
