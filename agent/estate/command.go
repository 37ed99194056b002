package estate

import (
	"fmt"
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

// PairRotationCommand returns the vault command that rotates a pair once. If somebody pastes it again, it fails, and so cannot end the
// password that applications have until they switch to the other account.
func (s Status) PairRotationCommand() string {
	return shell.Mount(s.Mount).Write("rotate/"+s.Name, fmt.Sprint("cas=", s.CredentialVersion))
}
