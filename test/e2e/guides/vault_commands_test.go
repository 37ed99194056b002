//go:build e2e

package guides_test

import (
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// shortWayCommands is the most that the short way may take. Its one pipeline counts as two.
const shortWayCommands = 8

// The short way alone leads from an installed plugin to a test mail, and to an agent that reports a lockout.
func TestShortWayReportsLockout(t *testing.T) {
	t.Parallel()
	r := newReader(t, vaultdev.StartDev)
	relay, inbox := r.prepareAgent("")
	r.install()

	steps := section(t, readSteps(t, setupPage, installer), "The short way")
	if n := countCommands(joinCommands(steps)); n > shortWayCommands {
		t.Errorf("the short way has %d commands, want at most %d", n, shortWayCommands)
	}
	for i := range steps {
		steps[i].commands = strings.ReplaceAll(steps[i].commands, "relay.example.com:25", relay)
	}

	last := len(steps) - 1
	r.wantIn(r.follow(steps[:last]), "oracle-admins (email): delivered")
	r.wantIn(awaitMail(t, inbox, 0), "Subject: [test]")

	r.startAgent(installer, steps[last].commands)
	e2etest.MustDo(t, r.oracle.Pod().Lock("API_USER"))
	r.as(installer).Write("check/gl-prod", nil).Has(e2etest.Fields{"state": "rejected"})
	awaitSubject(t, inbox, "[critical] gl-prod: rejected")
}
