//go:build e2e

package agent_test

import (
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// Vault's answers have no code, so this test shows whether the agent still recognizes the wording of the Vault under test.
func TestPluginThatCannotStartIsAnOutage(t *testing.T) {
	t.Parallel()
	server := e2etest.OwnVault(t, vaultdev.StartRaft)
	b := &behindProxy{Mount: e2etest.NewMount(t, server, ""), pod: e2etest.StartRotatingPod(t, oraclesim.Switches{})}
	b.AddRotating(b.pod, "gl", e2etest.ThroughDomain)
	b.Patch("integrations/gl", e2etest.Fields{"proxy_url": "http://127.0.0.1:9721"}).Want(http.StatusOK)
	connector := b.Read("connector/gl").Want(http.StatusOK)
	p := b.proxy("--login", "connector")
	ask := func(password string) int {
		return p.ask(t, "/fscmRestApi/resources", connector.Text("oracle-financials-username"), password)
	}
	password := connector.Text("oracle-financials-password")
	a := agentFor(b.Mount)
	a.configure(server.Address(), "{method: token_file, token_file: "+a.writeFile("token", server.RootToken())+"}")
	a.start()
	a.awaitState("gl", "ok")

	wantOutage := func(status int) {
		t.Helper()
		e2etest.Await(t, "Vault to fail", func() bool { return b.Read("creds/gl").Status == status })
		e2etest.Pause(t, 2*time.Second) // until the cached password is stale

		// A wrong login makes the proxy read connector/ again.
		if wrong, right := ask("wrong"), ask(password); wrong != http.StatusUnauthorized || right != http.StatusOK {
			t.Errorf("while Vault answers %d, the proxy answers %d to a wrong login and %d to the right one", status, wrong, right)
		}

		for _, command := range []string{
			"status", "status gl", "check gl", "rotate gl --yes", "sweep", "set gl timeout=40",
			"export inventory", "proxy gl --listen 127.0.0.1:0",
		} {
			code, output := a.command(strings.Fields(command)...)
			if code == 0 || !strings.Contains(output, "plugin's file") || !strings.Contains(output, "checksum") {
				t.Errorf("while Vault answers %d, %s exits with %d: %s", status, command, code, output)
			}
		}

		a.awaitMetric("source_up", "", "0")
		a.wantShown("/", "plugin_directory", "checksum")
	}
	binary, err := e2etest.PluginBinary(e2etest.FirstVersion)
	e2etest.MustDo(t, err)
	file := e2etest.PluginPath(server, binary)
	e2etest.MustDo(t, os.Remove(file)) // it is a link to the file that all tests share
	e2etest.MustDo(t, os.WriteFile(file, e2etest.ReadAll(t, binary), 0o600))
	e2etest.KillPlugin(t, server)
	wantOutage(http.StatusForbidden)

	e2etest.MustDo(t, os.Remove(file))
	e2etest.MustDo(t, server.Restart(t.Context()))
	wantOutage(http.StatusNotFound)

	// Follow the advice. The check shows that the storage is writable, which it would not be after a plugin reload.
	e2etest.MustDo(t, os.Link(binary, file))
	e2etest.MustDo(t, server.StepDown(t.Context()))
	a.awaitMetric("source_up", "", "1")
	a.wantExit(0, "check", "gl")

	e2etest.MustDo(t, server.Client().Sys().UnmountWithContext(t.Context(), b.Path))
	e2etest.AwaitWithin(t, withdrawalLimit, "the proxy to stop", func() bool { return ask(password) == http.StatusBadGateway })
}
