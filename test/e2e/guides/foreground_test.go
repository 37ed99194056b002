//go:build e2e

package guides_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// The agent reports a lock when it runs in a folder of its own, as the page about its deployment describes.
func TestAgentWithoutSystemd(t *testing.T) {
	t.Parallel()
	r := newReader(t, vaultdev.StartDev)
	smtpServer, inbox := r.prepareAgent(r.password)
	r.setUp()
	service := section(t, r.steps(deployPage), "Install the service")
	e2etest.MustDo(t, r.oracle.Pod().Lock("API_USER"))
	r.as("operator").Write("check/gl-prod", nil).Has(e2etest.Fields{"state": "locked"})

	found := regexp.MustCompile(`(?s)agent\.yaml <<'END'\n(.*?)END\n`).FindStringSubmatch(joinCommands(service))
	if found == nil {
		t.Fatal("the page does not write agent.yaml")
	}
	config := strings.NewReplacer("https://vault.example.com:8200", r.vault.Address(), "smtp.example.com:587", smtpServer).Replace(found[1])
	e2etest.MustDo(t, os.WriteFile(filepath.Join(r.dir, "agent.yaml"), []byte(config), 0o600))
	e2etest.MustDo(t, os.WriteFile(filepath.Join(r.dir, "smtp-password"), []byte(r.password+"\n"), 0o600))

	createRole := service[0].commands
	r.run(installer, createRole+createRole) // The second time, AppRole is already enabled.
	commands := strings.TrimSpace(joinCommands(section(t, r.steps(deployPage), "Without systemd")))
	lastLine := strings.LastIndexByte(commands, '\n') + 1
	r.wantIn(r.run(installer, commands[:lastLine]), "delivered")

	r.startAgent(anonymous, commands[lastLine:])
	awaitSubject(t, inbox, "[critical] gl-prod: locked")
}
