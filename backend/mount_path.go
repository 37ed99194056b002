package backend

import (
	"slices"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// usualMount is the mount in the examples of help texts, from which the reference pages are generated.
const usualMount shell.Mount = "oracle-financials"

// withMountInHelp puts the mount into the examples of a help text.
func withMountInHelp(mount shell.Mount, answer *logical.Response) *logical.Response {
	if answer == nil || mount == "" {
		return answer
	}
	if help, ok := answer.Data["help"].(string); ok {
		answer.Data["help"] = mount.Replace(help, usualMount)
	}
	return answer
}

// withMountInWarnings replaces the placeholder MOUNT with mount in the vault commands of a response's warnings. It does not change the
// response's data, which contains passwords and text that users wrote. A handler that returns advice as data must call Mount.Fill itself.
func withMountInWarnings(mount shell.Mount, answer *logical.Response) *logical.Response {
	if answer == nil {
		return nil
	}
	answer.Warnings = slices.Clone(answer.Warnings) // the handler may share them with other requests
	for i, warning := range answer.Warnings {
		answer.Warnings[i] = mount.Fill(warning)
	}
	return answer
}
