//go:build e2e

package guides_test

import (
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// The vault commands of the setup page lead to an agent that reports a lockout, and setup can continue from their result.
func TestVaultCommandsReportLockout(t *testing.T) {
	t.Parallel()
	r := newReader(t, vaultdev.StartDev)
	relay, inbox := r.prepareAgent("")
	r.install()

	steps := section(t, readSteps(t, setupPage, installer), "The same with `vault` commands")
	for i := range steps {
		steps[i].commands = strings.ReplaceAll(steps[i].commands, "relay.example.com:25", relay)
	}
	r.wantIn(r.follow(steps), "oracle-admins (email): delivered")
	r.wantIn(awaitMail(t, inbox, 0), "Subject: [test]")
	r.wantIn(r.runSetup(relay, ""), "logs in with the AppRole")

	r.startAgent(anonymous, "oracle-financials-agent run --config agent.yaml")
	e2etest.MustDo(t, r.oracle.Pod().Lock("API_USER"))
	r.as(installer).Write("check/gl-prod", nil).Has(e2etest.Fields{"state": "rejected"})
	awaitSubject(t, inbox, "[critical] gl-prod: rejected")
}
