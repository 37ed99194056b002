//go:build e2e

package consumers_test

import (
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// newLockableMount returns a mount whose integration "gl" has an identity domain and has passed a check, with its pod and its password.
// Neither the pod nor the engine waits after an unlock.
func newLockableMount(t *testing.T) (m e2etest.Mount, pod *oraclesim.Server, password string) {
	t.Helper()
	m, pod, password = e2etest.NewDirectoryMount(t, oraclesim.Switches{NoAPILockLag: true})
	m.Write("policies/now", e2etest.Fields{"unlock_delay": 0}).Want(http.StatusNoContent)

	fields := e2etest.Integration(pod, e2etest.User, password).With(e2etest.Fields{"directory": "domain", "policy": "now"})
	m.Write("integrations/gl", fields).Want(http.StatusOK)
	m.CheckWhenAllowed("gl").Has(e2etest.Fields{"state": "ok"})
	return m, pod, password
}

// lockUser locks the user of "gl", and lets the engine notice.
func lockUser(m e2etest.Mount, pod *oraclesim.Server) {
	m.T.Helper()
	e2etest.MustDo(m.T, pod.Pod().Lock(e2etest.User))
	m.CheckWhenAllowed("gl").Has(e2etest.Fields{"state": "locked"})
}

// awaitRetries waits until Vault Agent has logged n retries of a read, and returns the number that it gave the last of them. That is
// less than n if Vault Agent has restarted its templates, because it then counts from 1 again.
func (p *vaultProgram) awaitRetries(n int) (last int) {
	p.T.Helper()
	retry := regexp.MustCompile(`retry attempt (\d+) after`)
	var retries [][][]byte
	e2etest.Await(p.T, strconv.Itoa(n)+" retries of Vault Agent", func() bool {
		retries = retry.FindAllSubmatch(e2etest.ReadAll(p.T, p.logPath()), n)
		return len(retries) == n
	})

	last, err := strconv.Atoi(string(retries[n-1][1]))
	e2etest.MustDo(p.T, err)
	return last
}

// By default, Vault Agent restarts its templates after 12 retries, and a supervisor then prints the secrets that it renders. The test
// shortens only the pauses between the retries. It fails if Vault Agent exits, or has a password in its output at the end.
func TestVaultAgentOutlastsLock(t *testing.T) {
	t.Parallel()
	const (
		retries     = 30
		shortPauses = "min_backoff = \"100ms\"\nmax_backoff = \"100ms\"\n"
	)

	for _, name := range []string{"agent", "supervisor"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := e2etest.SharedVault(t)
			m, pod, password := newLockableMount(t)
			p := newVaultProgram(m)

			// With either example, the password ends up in credential.json.
			replace := []string{"mount_path", shortPauses + "mount_path"}
			if name == "supervisor" {
				program := p.writeFile("application", "#!/bin/sh\necho \"$ORACLE_FINANCIALS_PASSWORD\" >credential.json\nexec sleep 3600\n")
				e2etest.MustDo(t, os.Chmod(program, 0o700))
				replace = append(replace, "/usr/local/bin/gl-application", program)
			} else {
				p.example(server, "vault-agent/gl-prod.ctmpl")
			}

			// The lock comes first, because a running Vault Agent would read again only after the ttl of a minute.
			lockUser(m, pod)
			p.start("agent", p.example(server, "vault-agent/"+name+".hcl", replace...))
			last := p.awaitRetries(retries)
			e2etest.MustDo(t, pod.Pod().Unlock(e2etest.User))
			e2etest.Await(t, "the recovery", func() bool { return m.CheckWhenAllowed("gl").Text("state") == "ok" })

			e2etest.Await(t, "the application to have the password", func() bool {
				raw, _ := os.ReadFile(filepath.Join(p.dir, "credential.json")) // missing until then
				return strings.Contains(string(raw), password)
			})
			if last != retries {
				t.Errorf("got %d retries since Vault Agent last started its templates, want all %d", last, retries)
			}
		})
	}
}
