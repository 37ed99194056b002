//go:build e2e

package fleet_test

import (
	"math/rand/v2"
	"os/exec"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/commandtest"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// TestCommandsKeepPromises runs each command of package commandtest on several integrations at once, while Oracle works normally.
// The seed picks SOAK_CELLS kinds of integration for each command. The tests of cmd/oracle-financials-agent cover all kinds.
func TestCommandsKeepPromises(t *testing.T) {
	t.Parallel()
	seed, count := e2etest.Seed(t), 4
	if testing.Short() {
		count = 1
	}

	for i, command := range commandtest.Commands() {
		t.Run(command.Name, func(t *testing.T) {
			t.Parallel()
			random, cells := rand.New(rand.NewPCG(seed, uint64(i))), commandtest.Cells()
			random.Shuffle(len(cells), func(i, j int) { cells[i], cells[j] = cells[j], cells[i] })
			cells = cells[:min(len(cells), e2etest.Rounds(t, "SOAK_CELLS", count))]
			site := newSite(t)
			site.Configure(t)
			site.Play(t, random, command, cells, commandtest.Obeys())
		})
	}
}

func newSite(t *testing.T) commandtest.Site {
	t.Helper()
	sim, err := oraclesim.Start(oraclesim.Config{Domain: true})
	e2etest.MustDo(t, err)
	t.Cleanup(sim.Close)

	m, program := e2etest.NewMount(t, e2etest.SharedVault(t), ""), e2etest.AgentProgram(t)
	environ := []string{
		"HOME=" + t.TempDir(), "VAULT_ADDR=" + m.Client.Address(), "VAULT_TOKEN=" + m.Token(e2etest.OperatorPolicy, true),
		"ORACLE_FINANCIALS_AGENT_MOUNTS=" + m.Path,
	}
	return commandtest.Site{
		Pod: sim.Pod(), URL: sim.URL(), NewURL: strings.Replace(sim.URL(), "localhost", "127.0.0.1", 1), DomainURL: sim.DomainURL(),
		CACert: string(sim.CACertPEM()), Vault: m.Client, Mount: m.Path,
		Agent: func(args ...string) (string, string, int) {
			var stdout, stderr strings.Builder
			cmd := exec.CommandContext(t.Context(), program, args...)
			cmd.Env, cmd.Stdout, cmd.Stderr = environ, &stdout, &stderr
			if err := cmd.Run(); cmd.ProcessState == nil {
				t.Fatal(err)
			}
			return stdout.String(), stderr.String(), cmd.ProcessState.ExitCode()
		},
	}
}
