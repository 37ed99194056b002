//go:build e2e

package agent_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// Each change of an account's state reaches the metrics, the status page and the exit codes. The agent runs in its own process,
// with the shipped policy.
func TestSmokeAgentReportsAccountStates(t *testing.T) {
	t.Parallel()
	m, pod, password := e2etest.NewDirectoryMount(t, oraclesim.Switches{NoAPILockLag: true})
	m.Write("policies/now", e2etest.Fields{"unlock_delay": 0, "failure_threshold": 1}).Want(http.StatusNoContent)
	m.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, password).With(e2etest.Fields{
		"directory": "domain", "policy": "now", "retry_attempts": 0,
	})).Want(http.StatusOK)
	a := agentFor(m)
	a.configure(m.Client.Address(), a.appRole(m))
	a.wantExit(0, "validate")
	a.wantExit(0, "status")

	a.start()
	a.awaitState("gl", "ok")
	a.awaitMetric("source_up", "", "1")
	if status, body := a.get("/-/ready"); status != http.StatusOK {
		t.Errorf("not ready: %d %s", status, body)
	}

	down := func(down bool) error { return pod.Pod().SetDown(down) }
	for _, incident := range []struct {
		what  string
		do    func() error
		state string
		exit  int
		undo  func() error
	}{
		{"locked", func() error { return pod.Pod().Lock(e2etest.User) }, "locked", 2, func() error { return pod.Pod().Unlock(e2etest.User) }},
		{"expired", func() error { return pod.Pod().Expire(e2etest.User) }, "expired", 2, func() error {
			m.Write("integrations/gl", e2etest.Fields{"password": e2etest.ChangeInOracle(t, pod, e2etest.User)}).Want(http.StatusOK)
			return nil
		}},
		{"its pod is down", func() error { return down(true) }, "unreachable", 2, func() error { return down(false) }},
	} {
		e2etest.MustDo(t, incident.do())
		m.CheckWhenAllowed("gl").Has(e2etest.Fields{"state": incident.state})

		a.awaitState("gl", incident.state)
		if output := a.wantExit(incident.exit, "status", "gl"); !strings.Contains(output, incident.state) {
			t.Errorf("%s: status shows %s", incident.what, output)
		}
		a.wantExit(incident.exit, "check", "gl")
		a.wantShown("/", "gl", incident.state)
		a.wantShown("/integrations/"+m.Path+"/gl", "newest first", incident.state, e2etest.User)

		e2etest.MustDo(t, incident.undo())
		e2etest.Await(t, "the recovery", func() bool { return m.CheckWhenAllowed("gl").Data["state"] == "ok" })
		a.awaitState("gl", "ok")
		a.wantExit(0, "check", "gl")
	}

	m.Delete("integrations/gl").Want(http.StatusNoContent)
	e2etest.Await(t, "the series of what was deleted to go", func() bool {
		_, all := a.get("/metrics")
		return !strings.Contains(all, `name="gl"`)
	})
}

func TestDaemonStartsDueCheckWithoutAutomatedSweep(t *testing.T) {
	t.Parallel()
	m, pod, _ := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	m.Write("config", e2etest.Fields{"disable_automated_sweep": true}).Want(http.StatusNoContent)
	a := agentFor(m)
	a.configure(m.Client.Address(), a.appRole(m))
	a.start()
	a.awaitState("gl", "ok")
	before := e2etest.Logins(pod, e2etest.User)

	m.Write("policies/default", e2etest.Fields{"check_period": 60}).Want(http.StatusNoContent)

	e2etest.Await(t, "the due check", func() bool { return e2etest.Logins(pod, e2etest.User) > before })
}

// A timer or a CronJob can run the due checks with the sweep command, without the daemon.
func TestSweepCommandRunsDueCheck(t *testing.T) {
	t.Parallel()
	m, pod, _ := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	m.Write("config", e2etest.Fields{"disable_automated_sweep": true}).Want(http.StatusNoContent)
	m.Write("policies/default", e2etest.Fields{"check_period": 60}).Want(http.StatusNoContent)
	a := agentFor(m)
	a.configure(m.Client.Address(), a.appRole(m))
	a.wantExit(0, "plan")

	before := e2etest.Logins(pod, e2etest.User)
	e2etest.Await(t, "a check to be due", func() bool {
		output := a.wantExit(0, "plan", "--output", "json")
		e2etest.Pause(t, time.Second)
		return strings.Contains(output, `"check"`)
	})

	if n := e2etest.Logins(pod, e2etest.User); n != before {
		t.Fatalf("planning spent %d logins", n-before)
	}

	e2etest.ChangeInOracle(t, pod, e2etest.User)
	output := a.wantExit(2, "sweep", "--output", "json")
	var said struct {
		Schema string `json:"schema"`
	}
	if err := json.Unmarshal([]byte(output), &said); err != nil || !strings.HasPrefix(said.Schema, "oracle-financials.") {
		t.Errorf("%v: %s", err, output)
	}
	if output := a.wantExit(2, "status", "--output", "nagios"); !strings.HasPrefix(output, "ORACLE-FINANCIALS CRITICAL") || !strings.Contains(output, "|") {
		t.Errorf("for Nagios: %s", output)
	}
	if n := e2etest.Refusals(pod, e2etest.User); n != 1 {
		t.Errorf("%d logins were refused, want the one that was due", n)
	}
}

// The rotate command works with an operator's token, but not with the agent's own policy.
func TestRotateCommandNeedsOperatorToken(t *testing.T) {
	t.Parallel()
	m := e2etest.NewMount(t, e2etest.SharedVault(t), "")
	pod := e2etest.StartRotatingPod(t, oraclesim.Switches{})
	r := m.AddRotating(pod, "gl", e2etest.ThroughFusion)
	a := agentFor(m)
	a.configure(m.Client.Address(), a.appRole(m))
	if output := a.wantExit(3, "rotate", "gl", "--yes"); !strings.Contains(output, "rotate") {
		t.Errorf("the agent's own token: %s", output)
	}

	a.wantExit(3, "rotate", "gl") // there is no terminal to confirm on

	token := m.WithPolicy(e2etest.OperatorPolicy).Client.Token()
	a.configure(m.Client.Address(), "{method: token_file, token_file: "+a.writeFile("token", token)+"}")
	a.wantExit(0, "rotate", "gl", "--yes")
	if fault := r.Problem(pod.Pod(), m.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"credential_version": 2})); fault != "" {
		t.Error(fault)
	}
}
