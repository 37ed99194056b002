//go:build e2e

package agent_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"sync"
	"syscall"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/ports"
	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// Alerts of the agent and of the shipped rules pass through Alertmanager with the runbook's route, and end after the repair.
func TestRealAlertmanagerRoutesAndResolves(t *testing.T) {
	t.Parallel()
	manager := startAlertmanager(t)
	m, pod, password := e2etest.NewDirectoryMount(t, oraclesim.Switches{NoAPILockLag: true})
	m.Write("policies/now", e2etest.Fields{"unlock_delay": 0}).Want(http.StatusNoContent)
	m.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, password).With(e2etest.Fields{
		"directory": "domain", "policy": "now",
	})).Want(http.StatusOK)
	a := agentFor(m)
	a.configure(m.Client.Address(), a.appRole(m))
	receiver := excerpt(t, "deploy/agent/config.example.yaml", `(  - name: alertmanager\n(?:    .*\n)+)`)
	receiver = regexp.MustCompile(`https?://\S+`).ReplaceAllString(receiver, "http://"+manager.address)
	a.addReceivers(&receivers{yaml: "state_dir: ./state\nreceivers:\n" + receiver})
	a.start()
	a.awaitState("gl", "ok")
	startPrometheus(t, a.address(), manager.address)
	want := map[routedAlert]string{{"dead-mans-switch", "OracleFinancialsWatchdog", "none", ""}: "firing"}
	manager.await(t, want)

	fromAgent := routedAlert{"operators", "OracleFinancialsTrouble", "critical", "gl"}
	fromRules := routedAlert{"operators", "OracleFinancialsAccountLocked", "critical", "gl"}
	e2etest.MustDo(t, pod.Pod().Lock(e2etest.User))
	m.CheckWhenAllowed("gl").Has(e2etest.Fields{"state": "locked"})
	want[fromAgent], want[fromRules] = "firing", "firing"
	manager.await(t, want)

	// The state is rejected between the unlock and the next login. Suspend the agent, so that no poll falls into that moment.
	e2etest.MustDo(t, a.daemon.Signal(syscall.SIGSTOP))
	t.Cleanup(func() { _ = a.daemon.Signal(syscall.SIGCONT) }) // a suspended agent would not exit
	e2etest.MustDo(t, pod.Pod().Unlock(e2etest.User))
	e2etest.Await(t, "the recovery", func() bool { return m.CheckWhenAllowed("gl").Data["state"] == "ok" })
	e2etest.MustDo(t, a.daemon.Signal(syscall.SIGCONT))
	want[fromAgent], want[fromRules] = "resolved", "resolved"
	manager.await(t, want)
}

// routedAlert identifies an alert at one of Alertmanager's receivers.
type routedAlert struct{ receiver, alert, severity, integration string }

// alertmanager is a running Alertmanager, and the webhook to which it sends its notifications.
type alertmanager struct {
	address string

	mu     sync.Mutex
	status map[routedAlert]string // "firing" or "resolved"
}

func startAlertmanager(t *testing.T) *alertmanager {
	t.Helper()
	binary := os.Getenv("ALERTMANAGER_BIN")
	if binary == "" {
		t.Skip("ALERTMANAGER_BIN is not set: make consumers gets the program and runs this test")
	}
	port, err := ports.Reserve()
	e2etest.MustDo(t, err)
	t.Cleanup(port.Close)
	manager := &alertmanager{address: port.Address(), status: map[routedAlert]string{}}
	webhook := httptest.NewServer(manager)
	t.Cleanup(webhook.Close)

	dir := t.TempDir()
	config := filepath.Join(dir, "alertmanager.yml")
	e2etest.MustDo(t, os.WriteFile(config, fmt.Appendf(nil, `%s
  receiver: operators
  group_wait: 0s
  group_interval: 1s
receivers:
  - {name: operators, webhook_configs: [{url: %[2]q}]}
  - {name: dead-mans-switch, webhook_configs: [{url: %[2]q}]}
`, excerpt(t, "docs/monitoring.md", "(?s)```yaml\n(route:.*?)```"), webhook.URL), 0o600))

	startProgram(t, binary, "--config.file="+config, "--storage.path="+dir, "--web.listen-address="+manager.address, "--cluster.listen-address=")
	return manager
}

func (a *alertmanager) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var notification struct {
		Receiver string
		Alerts   []struct {
			Status string
			Labels struct{ Alertname, Severity, Name string }
		}
	}

	if err := json.NewDecoder(r.Body).Decode(&notification); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, alert := range notification.Alerts {
		a.status[routedAlert{notification.Receiver, alert.Labels.Alertname, alert.Labels.Severity, alert.Labels.Name}] = alert.Status
	}
}

// await waits until the receivers know exactly these alerts.
func (a *alertmanager) await(t *testing.T, want map[routedAlert]string) {
	t.Helper()
	var got map[routedAlert]string
	defer func() { t.Logf("the receivers have %v", got) }()
	e2etest.Await(t, fmt.Sprint(want), func() bool {
		a.mu.Lock()
		defer a.mu.Unlock()
		got = maps.Clone(a.status)
		return maps.Equal(got, want)
	})
}

// excerpt returns the first group of pattern in a file of the source tree.
func excerpt(t *testing.T, file, pattern string) string {
	t.Helper()
	found := regexp.MustCompile(pattern).FindSubmatch(e2etest.ReadAll(t, filepath.Join("..", "..", "..", file)))
	if found == nil {
		t.Fatalf("%s has no %q", file, pattern)
	}
	return string(found[1])
}
