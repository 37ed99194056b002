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

// withMountInWarnings puts the mount into the commands of an answer's warnings. It leaves the data alone, which contains passwords and the texts
// of users. A handler that returns advice as data must call Fill itself.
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
