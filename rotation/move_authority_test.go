package rotation_test

import (
	"fmt"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

func TestMoveNamesWhatKeepsTheOldAuthority(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTLSMount(t).AddDirectories("domain")
	m.AddSigner(nil)
	m.Patch("integrations/gl", map[string]any{"signer": "fin"})
	second, _ := secondServer(t)
	authorities := string(second.CACertPEM()) + string(m.Sim.CACertPEM())

	// move permits and carries out a move, and returns the commands that both answers name.
	move := func(address string) []mounttest.Command {
		permitted := m.Put("moves/ca", map[string]any{"server_url": address, "new_ca_cert": authorities})
		moved := m.Put("move/ca", map[string]any{"id": permitted.Data["id"]})
		for _, warning := range moved.Warnings {
			if !strings.Contains(fmt.Sprint(permitted.Warnings), warning) {
				t.Errorf("the administrator was not told: %s", warning)
			}
		}
		return mounttest.CommandsIn(fmt.Sprint(moved.Warnings))
	}
	if commands := move(m.Sim.DomainURL()); len(commands) != 2 {
		t.Errorf("a move of the domain's address names %v", commands)
	}

	for _, command := range move(m.Sim.URL()) {
		data := map[string]any{command.Secret: authorities}
		for name := range command.Fields {
			data[name] = mounttest.ClientKey
		}
		m.Ok(command.Operation, command.Path, data)
	}

	for _, path := range []string{"integrations/gl", "directories/fusion", "directories/domain", "signers/fin"} {
		mounttest.AssertFields(t, path, m.Read(path), map[string]any{"ca_cert": strings.TrimSpace(authorities)})
	}
	if commands := move(m.Sim.URL()); len(commands) > 0 {
		t.Errorf("nothing is left, but the move names %v", commands)
	}
}
