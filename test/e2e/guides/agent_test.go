//go:build e2e

package guides_test

import (
	"runtime"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// prepareAgent starts a mail server with startMailServer, and exports the variables with which an agent trusts it, polls every second and
// opens no port.
func (r *reader) prepareAgent(password string) (smtpServer string, inbox func() []string) {
	if runtime.GOOS == "darwin" {
		r.t.Skip("on macOS, SSL_CERT_FILE does not make the agent trust the test's mail server")
	}

	smtpServer, caFile, inbox := startMailServer(r.t, password)
	r.exports += "export SSL_CERT_FILE=" + caFile + " ORACLE_FINANCIALS_AGENT_LISTEN=none ORACLE_FINANCIALS_AGENT_INTERVAL=1s\n"
	return smtpServer, inbox
}

// startAgent runs a command that starts the agent's daemon, until the test ends.
func (r *reader) startAgent(role, command string) {
	agent := r.shell(r.t.Context(), role, "exec env "+command)
	agent.Stderr = r.t.Output()
	e2etest.StartDaemon(r.t, agent)
}

// awaitSubject waits until the inbox has a mail whose subject begins with prefix.
func awaitSubject(t *testing.T, inbox func() []string, prefix string) {
	t.Helper()
	e2etest.Await(t, "the mail "+prefix, func() bool {
		return strings.Contains(strings.Join(inbox(), ""), "Subject: "+prefix)
	})
}
