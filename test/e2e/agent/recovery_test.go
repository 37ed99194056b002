//go:build e2e

package agent_test

import (
	"net/http"
	"strings"
	"syscall"
	"testing"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// During each failure of Vault, the agent stays healthy, reports the problem and shows the last known state. Afterwards it
// recovers by itself. It connects to a standby, as it may behind a load balancer.
func TestAgentRecoversFromVaultFailures(t *testing.T) {
	t.Parallel()
	cluster := e2etest.OwnCluster(t)
	node := cluster.Nodes()[1]
	password := e2etest.NewPassword()
	pod := e2etest.StartPod(t, oraclesim.User{Name: e2etest.User, Password: password})
	m := e2etest.NewMount(t, cluster.Nodes()[0], "")
	m.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, password)).Want(http.StatusOK)
	a := agentFor(m)
	auth := a.appRole(m)
	a.configure(node.Address(), auth)
	a.start()
	a.awaitState("gl", "ok")

	a.wantOutageHandled(node.Kill, func() error { return node.Restart(t.Context()) }, "cannot connect to Vault")
	// Another node becomes active.
	active, err := cluster.AwaitHealthy(t.Context())
	e2etest.MustDo(t, err)
	term, err := active.Term(t.Context())
	e2etest.MustDo(t, err)
	e2etest.MustDo(t, active.StepDown(t.Context()))
	_, err = cluster.AwaitNewTerm(t.Context(), term)
	e2etest.MustDo(t, err)
	active, err = cluster.AwaitHealthy(t.Context())
	e2etest.MustDo(t, err)
	m = m.On(active)
	another := e2etest.ChangeInOracle(t, pod, e2etest.User)
	m.Write("check/gl", nil).Want(http.StatusOK)
	a.awaitState("gl", "rejected") // only the new active node has seen this state
	m.Write("integrations/gl", e2etest.Fields{"password": another}).Want(http.StatusOK)
	a.awaitState("gl", "ok")

	// After its tokens are revoked, the agent logs in exactly once more, even with the reloads below.
	e2etest.MustDo(t, m.Client.Sys().RevokePrefixWithContext(t.Context(), "auth/"+m.Path+"-approle/login"))
	e2etest.Await(t, "a second login", func() bool { return strings.Count(a.log(), "logged in to Vault") >= 2 })
	a.awaitMetric("source_up", "", "1")

	// The mount is moved. An invalid configuration changes nothing, and a valid one finds the mount.
	moved := m
	moved.Path += "-moved"
	e2etest.MustDo(t, m.Client.Sys().RemountWithContext(t.Context(), m.Path, moved.Path))
	a.awaitMetric("source_up", "", "0")
	a.writeFile("agent.yaml", "mounts: nonsense: here")
	e2etest.MustDo(t, a.daemon.Signal(syscall.SIGHUP))
	e2etest.Await(t, "the bad configuration to be refused", func() bool {
		_, all := a.get("/metrics")
		return strings.Contains(all, "oracle_financials_config_last_reload_successful 0\n")
	})
	e2etest.MustDo(t, m.Client.Sys().PutPolicyWithContext(t.Context(), m.Path+"-approle", moved.ShippedPolicy(e2etest.AgentPolicy)))
	a.mount = moved.Path
	a.configure(node.Address(), auth)
	e2etest.MustDo(t, a.daemon.Signal(syscall.SIGHUP))
	a.awaitState("gl", "ok")
	a.awaitMetric("source_up", "", "1")
	_, all := a.get("/metrics")
	if !strings.Contains(all, "oracle_financials_config_last_reload_successful 1\n") || strings.Contains(all, `mount="`+m.Path+`"`) {
		t.Errorf("after the reload:\n%s", all)
	}
	if n := strings.Count(a.log(), "logged in to Vault"); n != 2 {
		t.Errorf("it logged in %d times, want at the start and after the tokens were revoked", n)
	}
	e2etest.MustDo(t, m.Client.Sys().RemountWithContext(t.Context(), moved.Path, m.Path)) // move it back, so that the cleanup can unmount it
}

// wantOutageHandled checks that during an outage of Vault the agent reports the cause, stays healthy and shows the last known state.
func (a *agentProcess) wantOutageHandled(begin, end func() error, says string) {
	a.t.Helper()
	e2etest.MustDo(a.t, begin())
	a.awaitMetric("source_up", "", "0")
	a.awaitLog(says)
	a.awaitState("gl", "ok")
	if status, body := a.get("/-/healthy"); status != http.StatusOK {
		a.t.Errorf("not healthy: %s", body)
	}
	if output := a.wantExit(3, "status"); !strings.Contains(output, says) {
		a.t.Errorf("status says %s", output)
	}

	e2etest.MustDo(a.t, end())
	a.awaitMetric("source_up", "", "1")
}

func TestAgentRecoversFromSealedVault(t *testing.T) {
	t.Parallel()
	server := e2etest.OwnVault(t, vaultdev.StartRaft)
	m, _, _ := e2etest.NewVerifiedMount(t, server)
	a := agentFor(m)
	a.configure(server.Address(), a.appRole(m))
	a.start()
	a.awaitState("gl", "ok")
	a.wantOutageHandled(func() error { return server.Seal(t.Context()) }, func() error { return server.Unseal(t.Context()) }, "sealed")
}

// The agent reads its token file again when another program replaces it, even after the old token was revoked.
func TestAgentReadsItsTokenFileAgain(t *testing.T) {
	t.Parallel()
	m, _, _ := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	a := agentFor(m)
	first := m.WithPolicy(e2etest.AgentPolicy).Client.Token()
	file := a.writeFile("token", first)
	a.configure(m.Client.Address(), "{method: token_file, token_file: "+file+"}")
	a.start()
	a.awaitState("gl", "ok")
	e2etest.MustDo(t, m.Client.Auth().Token().RevokeTreeWithContext(t.Context(), first))
	a.awaitMetric("source_up", "", "0")
	token, err := m.Client.Auth().Token().CreateWithContext(t.Context(), &api.TokenCreateRequest{
		Policies: []string{m.Path + "-" + e2etest.AgentPolicy}, TTL: "1h",
	})
	e2etest.MustDo(t, err)
	a.writeFile("token", token.Auth.ClientToken)
	a.awaitMetric("source_up", "", "1")

	if status, body := a.get("/-/ready"); status != http.StatusOK {
		t.Errorf("not ready: %d %s", status, body)
	}
}
