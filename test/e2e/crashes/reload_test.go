//go:build e2e

package crashes_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

func TestReloadKeepsEverything(t *testing.T) {
	t.Parallel()
	for name, what := range map[string]func(e2etest.Mount) *api.ReloadPluginInput{
		"of the plugin": func(e2etest.Mount) *api.ReloadPluginInput { return &api.ReloadPluginInput{Plugin: e2etest.PluginName} },
		"of the mount":  func(m e2etest.Mount) *api.ReloadPluginInput { return &api.ReloadPluginInput{Mounts: []string{m.Path}} },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := e2etest.OwnVault(t, vaultdev.StartDev)
			m, pod, _ := e2etest.NewVerifiedMount(t, server)
			kept := e2etest.TakeSnapshot(t, m)
			process := e2etest.PluginPIDs(t, server)
			reload(t, m, what(m))
			kept.Compare(m)

			if now := e2etest.PluginPIDs(t, server); len(now) != 1 || slices.Equal(now, process) {
				t.Errorf("the plugin ran in %v and runs in %v, want a new process", process, now)
			}
			m.Write("check/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"state": "ok"})
			if n := e2etest.Logins(pod, e2etest.User); n != 2 {
				t.Errorf("a write, a reload and a check spent %d logins, want 2", n)
			}
		})
	}
}

func TestReloadDuringSweepIsQuickAndCountsLogin(t *testing.T) {
	t.Parallel()
	server := e2etest.OwnVault(t, vaultdev.StartDev)
	m, pod, _ := e2etest.NewVerifiedMount(t, server)
	m.Write("policies/minute", e2etest.Fields{"check_period": 60}).Want(http.StatusNoContent)
	m.Write("integrations/gl", e2etest.Fields{"policy": "minute"}).Want(http.StatusOK)
	e2etest.Inject(t, pod, oraclesim.Fault{Kind: oraclesim.FaultHang})
	pod.Pod().ResetLogs()
	e2etest.AwaitRequest(t, pod, "the engine's own sweep", func(r oraclesim.Request) bool { return r.HadPassword })
	reload(t, m, &api.ReloadPluginInput{Plugin: e2etest.PluginName})

	// A reload that had waited for the login would have stored its timeout. On a busy machine, the process may end without storing anything.
	status := m.Read("status/gl").Want(http.StatusOK)
	if status.Text("consecutive_failures") != "0" && !strings.Contains(status.Text("message"), "cancelled") {
		t.Errorf("after the reload the status says %q, want a cancelled login", status.Text("message"))
	}

	pod.Pod().ClearFaults()
	e2etest.AwaitLostLogin(t, m, "gl")
	requests := pod.Pod().Requests()[1:]
	if len(requests) < 2 || requests[0].HadPassword || !requests[1].HadPassword {
		t.Errorf("after the reload the pod saw %+v, want a ping without a password and then the login", requests)
	}
	m.Read("status/gl").Want(http.StatusOK).Has(e2etest.Fields{"state": "ok"})
}

func reload(t *testing.T, m e2etest.Mount, what *api.ReloadPluginInput) {
	t.Helper()
	if _, err := m.Client.Sys().ReloadPluginWithContext(t.Context(), what); err != nil {
		t.Fatal(err)
	}
}
