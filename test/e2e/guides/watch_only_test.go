//go:build e2e

package guides_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// A pilot needs no Oracle password: three commands lead from a package to a mail that names the cause of a lock.
func TestWatchOnlyFromPackage(t *testing.T) {
	t.Parallel()
	n := newNewcomer(t)
	pod, err := oraclesim.Start(oraclesim.Config{
		Domain:  true,
		Users:   []oraclesim.User{{Name: "INT_VENDOR", Password: e2etest.NewPassword()}},
		Clients: []oraclesim.Client{{ID: "0a1b2c", Secret: n.password, Rights: []oraclesim.Right{oraclesim.RightReadUsers}}},
	})
	e2etest.MustDo(t, err)
	t.Cleanup(pod.Close)
	e2etest.MustDo(t, os.WriteFile(filepath.Join(n.dir, "ca.pem"), pod.CACertPEM(), 0o600))

	n.run("tar -xzf " + pluginName + "_*.tar.gz --strip-components=1")
	unlockPort := n.lockDefaultPort()
	screen := n.converse("bin/oracle-financials-agent setup --pod "+pod.URL()+" --user INT_VENDOR --watch-only --name vendor --ca-cert ca.pem "+
		"--domain "+atHost(pod.DomainURL(), "127.0.0.1")+" --client-id 0a1b2c "+
		"--smtp "+n.relay+" --smtp-user vault@example.com --from vault@example.com --to admins@example.com",
		"Client secret", n.password, "Password of vault@", n.password)
	if strings.Contains(screen, n.password) || strings.Contains(screen, "INT_VENDOR works") || strings.Contains(screen, "again with --domain") {
		t.Errorf("the screen shows the secret, claims a login, or recommends a flag that was given:\n%s", screen)
	}
	n.startAgent(screen, "bin/oracle-financials-agent run --config agent.yaml")
	unlockPort()

	// Nobody requests a check, so the engine's own round has to find the lock.
	e2etest.MustDo(t, pod.Pod().Lock("INT_VENDOR"))
	alert := regexp.MustCompile(`(?s)Subject: \[critical\] vendor: locked.*locked\s+by\s+an\s+administrator`)
	e2etest.Await(t, "the mail about the lock", func() bool { return slices.ContainsFunc(n.inbox(), alert.MatchString) })

	if logins := e2etest.Logins(pod, "INT_VENDOR"); logins > 0 {
		t.Errorf("Oracle has received %d logins of the watched user, want none", logins)
	}
}
