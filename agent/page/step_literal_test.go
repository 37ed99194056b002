package page

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/estate"
)

func TestNoCommandForUsernameThatVaultWouldMisread(t *testing.T) {
	for name, want := range map[string]bool{"@FILE": false, `\@FILE`: false, "-": false, "X,Y": false, "*a*": false, "gl@example.com": true} {
		_, command := signerStep(row{&estate.Status{Username: name, ServerURL: "https://pod.example"}, &estate.Mount{Path: "m"}})
		if (command.Line != "") != want {
			t.Errorf("%s: command %q", name, command.Line)
		}
	}
}
