//go:build e2e

package agent_test

import (
	"net/http"
	"strings"
	"syscall"
	"testing"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
	"vault-plugin-secrets-oracle-financials/internal/vaultdev"
)

// Whatever happens to Vault, the agent is healthy, says what is wrong, shows what it knew, and goes on by itself. It asks
// a standby, as behind a load balancer.
func TestAgentRecoversByItself(t *testing.T) {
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

	a.endures(node.Kill, func() error { return node.Restart(t.Context()) }, "cannot connect to Vault")
	// The active node is lost: another answers for it.
	active, err := cluster.AwaitWhole(t.Context())
	e2etest.MustDo(t, err)
	reign, err := active.Reign(t.Context())
	e2etest.MustDo(t, err)
	e2etest.MustDo(t, active.StepDown(t.Context()))
	_, err = cluster.AwaitReign(t.Context(), reign)
	e2etest.MustDo(t, err)
	active, err = cluster.AwaitWhole(t.Context())
	e2etest.MustDo(t, err)
	m = m.On(active)
	another := e2etest.SetElsewhere(t, pod, e2etest.User)
	m.Write("check/gl", nil).Want(http.StatusOK)
	a.awaitState("gl", "rejected") // which only the new one knows
	m.Write("integrations/gl", e2etest.Fields{"password": another}).Want(http.StatusOK)
	a.awaitState("gl", "ok")

	// All its tokens are revoked: one login, and no more, also through the reloads below.
	e2etest.MustDo(t, m.Client.Sys().RevokePrefixWithContext(t.Context(), "auth/"+m.Path+"-approle/login"))
	e2etest.Await(t, tellLimit, "a second login", func() bool { return strings.Count(a.log(), "logged in to Vault") >= 2 })
	a.awaitMetric("source_up", "", "1")

	// The mount is moved: the new configuration finds it, a bad one changes nothing.
	moved := m
	moved.Path += "-moved"
	e2etest.MustDo(t, m.Client.Sys().RemountWithContext(t.Context(), m.Path, moved.Path))
	a.awaitMetric("source_up", "", "0")
	a.keep("agent.yaml", "mounts: nonsense: here")
	e2etest.MustDo(t, a.cmd.Process.Signal(syscall.SIGHUP))
	e2etest.Await(t, tellLimit, "the bad configuration to be refused", func() bool {
		_, all := a.get("/metrics")
		return strings.Contains(all, "oracle_financials_config_last_reload_successful 0\n")
	})
	e2etest.MustDo(t, m.Client.Sys().PutPolicyWithContext(t.Context(), m.Path+"-approle", moved.Shipped(e2etest.AgentPolicy)))
	a.mount = moved.Path
	a.configure(node.Address(), auth)
	e2etest.MustDo(t, a.cmd.Process.Signal(syscall.SIGHUP))
	a.awaitState("gl", "ok")
	a.awaitMetric("source_up", "", "1")
	if _, all := a.get("/metrics"); !strings.Contains(all, "oracle_financials_config_last_reload_successful 1\n") || strings.Contains(all, `mount="`+m.Path+`"`) {
		t.Errorf("after the reload:\n%s", all)
	}
	if n := strings.Count(a.log(), "logged in to Vault"); n != 2 {
		t.Errorf("it logged in %d times, want at the start and after the tokens were revoked", n)
	}
	e2etest.MustDo(t, m.Client.Sys().RemountWithContext(t.Context(), moved.Path, m.Path)) // where the clean-up finds it
}

// endures holds what an agent does while Vault does not answer: it says so, is healthy, and shows what it knew.
func (a *agentProcess) endures(begin, end func() error, says string) {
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

func TestAgentEnduresASeal(t *testing.T) {
	t.Parallel()
	server := e2etest.OwnVault(t, vaultdev.StartRaft)
	m, _, _ := e2etest.Verified(t, server)
	a := agentFor(m)
	a.configure(server.Address(), a.appRole(m))
	a.start()
	a.awaitState("gl", "ok")
	a.endures(func() error { return server.Seal(t.Context()) }, func() error { return server.Unseal(t.Context()) }, "sealed")
}

// A token file that another program keeps is read again when it is replaced, also after the token in it has died.
func TestAgentReadsItsTokenFileAgain(t *testing.T) {
	t.Parallel()
	m, _, _ := e2etest.Verified(t, e2etest.SharedVault(t))
	a := agentFor(m)
	first := m.Person(e2etest.AgentPolicy).Client.Token()
	file := a.keep("token", first)
	a.configure(m.Client.Address(), "{method: token_file, token_file: "+file+"}")
	a.start()
	a.awaitState("gl", "ok")
	e2etest.MustDo(t, m.Client.Auth().Token().RevokeTreeWithContext(t.Context(), first))
	a.awaitMetric("source_up", "", "0")
	token, err := m.Client.Auth().Token().CreateWithContext(t.Context(), &api.TokenCreateRequest{Policies: []string{m.Path + "-" + e2etest.AgentPolicy}, TTL: "1h"})
	e2etest.MustDo(t, err)
	a.keep("token", token.Auth.ClientToken)
	a.awaitMetric("source_up", "", "1")
	if status, body := a.get("/-/ready"); status != http.StatusOK {
		t.Errorf("not ready: %d %s", status, body)
	}
}
