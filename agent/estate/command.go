package estate

import (
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// AgentCommandLine returns a command line of the agent for one mount, quoted so that it can be pasted into a shell. It names even the
// default mount, because that shell may have another one in MOUNT.
func AgentCommandLine(name, mount string, args ...string) string {
	words := []string{"oracle-financials-agent", name, "--mount", shell.Quote(mount)}
	for _, arg := range args {
		words = append(words, shell.Quote(arg))
	}
	return strings.Join(words, " ")
}
