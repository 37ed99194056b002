package estate

import (
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// AgentCommandLine returns a command line of the agent for one mount, quoted so that it can be pasted into a shell.
func AgentCommandLine(name, mount string, args ...string) string {
	words := []string{"oracle-financials-agent", name, "--mount", shell.Quote(mount)}
	for _, arg := range args {
		words = append(words, shell.Quote(arg))
	}
	return strings.Join(words, " ")
}
