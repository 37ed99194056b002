// Package policies adapts the shipped Vault policies, which are the other files of this folder, to a user's mounts and names.
package policies

import (
	"embed"
	"strings"
)

// The names in the shipped files.
const (
	shippedMount       = "oracle-financials"
	shippedIntegration = "gl-prod"
	shippedRole        = "oracle-financials-agent"
)

//go:embed *.hcl
var files embed.FS

// A Policy is the name of a shipped Vault policy: that of its file without the extension.
type Policy string

// The policies that the agent's commands refer to.
const (
	Agent  Policy = "agent"
	Proxy  Policy = "proxy"
	Import Policy = "import"
	Setup  Policy = "setup"
)

// All returns the shipped policies in alphabetical order.
func All() []Policy {
	entries, _ := files.ReadDir(".") // the embedded root always exists
	var all []Policy
	for _, entry := range entries {
		all = append(all, Policy(strings.TrimSuffix(entry.Name(), ".hcl")))
	}
	return all
}

// NeedsIntegration reports whether the policy gives access to one integration.
func (p Policy) NeedsIntegration() bool {
	return strings.Contains(p.text(), "/"+shippedIntegration+`"`)
}

// ForMounts returns the text of the policy, with its paths once for each mount.
func (p Policy) ForMounts(mounts ...string) string {
	heading, paths, _ := strings.Cut(p.text(), "\n\n")
	text := heading + "\n"
	for _, mount := range mounts {
		text += "\n" + strings.ReplaceAll(paths, `"`+shippedMount+"/", `"`+escape(mount)+"/")
	}
	return text
}

// ForIntegration returns the text of the policy for one integration.
func (p Policy) ForIntegration(mount, name string) string {
	return strings.ReplaceAll(p.ForMounts(mount), "/"+shippedIntegration+`"`, "/"+escape(name)+`"`)
}

// ImportFrom returns the text of the policy Import for a folder of a KV engine. An empty folder stands for the whole engine.
func ImportFrom(mount, folder string) string {
	if folder != "" {
		folder += "/"
	}
	return strings.NewReplacer(`"secret/`, `"`+escape(mount)+"/", `oracle/*"`, escape(folder)+`*"`).Replace(Import.text())
}

// SetupOf returns the text of the policy Setup for a mount, whose agent has a Vault policy and an AppRole of the name role.
func SetupOf(mount, role string) string {
	names := strings.NewReplacer(`"`+shippedMount+"/", `"`+escape(mount)+"/", "/"+shippedMount+`"`, "/"+escape(mount)+`"`, "/"+shippedRole, "/"+escape(role))
	return names.Replace(Setup.text())
}

func (p Policy) text() string {
	text, _ := files.ReadFile(string(p) + ".hcl") // callers take p from All
	return string(text)
}

// escape returns text as the content of a string in HCL.
func escape(text string) string {
	return strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`).Replace(text)
}
