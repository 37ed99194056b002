//go:build e2e

package agent_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/ports"
	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// A real Prometheus scrapes the agent and fires the shipped rules.
func TestPrometheusFiresTheShippedRules(t *testing.T) {
	t.Parallel()
	m, pod, password := e2etest.NewDirectoryMount(t, oraclesim.Switches{NoAPILockLag: true})
	m.Write("policies/now", e2etest.Fields{"unlock_delay": 0}).Want(http.StatusNoContent)
	m.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, password).With(e2etest.Fields{
		"directory": "domain", "policy": "now",
	})).Want(http.StatusOK)
	a := agentFor(m)
	a.configure(m.Client.Address(), a.appRole(m))
	a.start()
	a.awaitState("gl", "ok")
	prometheus := startPrometheus(t, a.address())
	prometheus.awaitAlerts(t, "OracleFinancialsWatchdog")

	e2etest.MustDo(t, pod.Pod().Lock(e2etest.User))
	m.CheckWhenAllowed("gl").Has(e2etest.Fields{"state": "locked"})
	for _, alert := range prometheus.awaitAlerts(t, "OracleFinancialsWatchdog", "OracleFinancialsAccountLocked") {
		if alert.Labels["alertname"] != "OracleFinancialsAccountLocked" {
			continue
		}
		if alert.Labels["severity"] != "critical" || alert.Labels["name"] != "gl" || alert.Labels["mount"] != m.Path {
			t.Errorf("its labels are %v", alert.Labels)
		}
		if !strings.HasSuffix(alert.Annotations["runbook_url"], "/logins.md#the-account-is-locked") || !strings.Contains(alert.Annotations["summary"], "gl") {
			t.Errorf("it says %v", alert.Annotations)
		}
	}
	e2etest.MustDo(t, pod.Pod().Unlock(e2etest.User))
	e2etest.Await(t, "the recovery", func() bool { return m.CheckWhenAllowed("gl").Data["state"] == "ok" })
	prometheus.awaitAlerts(t, "OracleFinancialsWatchdog")
}

// prometheusProcess is a Prometheus that scrapes one target every second.
type prometheusProcess struct{ url string }

// firing is an alert in the format of Prometheus' API.
type firing struct {
	Labels      map[string]string `json:"labels"`
	Annotations map[string]string `json:"annotations"`
	State       string            `json:"state"`
}

func startPrometheus(t *testing.T, target string, alertmanagers ...string) prometheusProcess {
	t.Helper()
	binary := prometheusProgram(t)
	rules, err := filepath.Abs("../../../deploy/prometheus/rules.yaml")
	e2etest.MustDo(t, err)
	port, err := ports.Reserve()
	e2etest.MustDo(t, err)
	t.Cleanup(port.Close)

	dir := t.TempDir()
	config := filepath.Join(dir, "prometheus.yml")
	e2etest.MustDo(t, os.WriteFile(config, fmt.Appendf(nil, `
global: {scrape_interval: 1s, evaluation_interval: 1s}
rule_files: [%q]
scrape_configs:
  - job_name: oracle-financials-agent
    static_configs: [{targets: [%q]}]
alerting:
  alertmanagers: [{static_configs: [{targets: [%s]}]}]
`, rules, target, strings.Join(alertmanagers, ", ")), 0o600))

	startProgram(t, binary, "--config.file="+config, "--storage.tsdb.path="+filepath.Join(dir, "data"), "--web.listen-address="+port.Address())
	return prometheusProcess{"http://" + port.Address()}
}

// startProgram runs a program until the test ends, and shows its log if the test failed.
func startProgram(t *testing.T, binary string, args ...string) {
	t.Helper()
	cmd := exec.Command(binary, args...)
	var log bytes.Buffer
	cmd.Stdout, cmd.Stderr = &log, &log
	daemon := e2etest.StartDaemon(t, cmd)
	t.Cleanup(func() {
		_ = daemon.Stop(syscall.SIGTERM)
		if t.Failed() {
			t.Logf("the log of %s:\n%s", filepath.Base(binary), &log)
		}
	})
}

// prometheusProgram returns the path of Prometheus, which it downloads if necessary.
func prometheusProgram(t *testing.T) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), e2etest.WaitLimit)
	defer cancel()
	find := exec.CommandContext(ctx, "../../../scripts/tool.sh", "prometheus")
	find.Stderr = os.Stderr
	path, err := find.Output()
	e2etest.MustDo(t, err)
	return strings.TrimSpace(string(path))
}

// awaitAlerts waits until exactly the named alerts fire, and returns them.
func (p prometheusProcess) awaitAlerts(t *testing.T, want ...string) (alerts []firing) {
	t.Helper()
	e2etest.Await(t, fmt.Sprintf("the alerts %v and no others", want), func() bool {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, p.url+"/api/v1/alerts", nil)
		e2etest.MustDo(t, err)
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			return false // it is still starting
		}
		defer response.Body.Close()

		var said struct {
			Data struct {
				Alerts []firing `json:"alerts"`
			} `json:"data"`
		}

		if err := json.NewDecoder(response.Body).Decode(&said); err != nil {
			return false
		}

		alerts = nil
		found := map[string]bool{}
		for _, alert := range said.Data.Alerts {
			if alert.State == "firing" {
				alerts = append(alerts, alert)
				found[alert.Labels["alertname"]] = true
			}
		}

		for _, name := range want {
			if !found[name] {
				return false
			}
		}
		return len(alerts) == len(want)
	})

	return alerts
}
