package output

import (
	_ "embed"
	"strings"
)

// shippedMount is the mount path in the embedded Vault policies. AgentVaultPolicy and ProxyVaultPolicy replace it with the real path.
const shippedMount = "oracle-financials"

// agentPolicy is a copy of deploy/policies/agent.hcl. A test compares the two.
//
//go:embed agent.hcl
var agentPolicy string

// proxyPolicy is a copy of deploy/policies/proxy.hcl. A test compares the two.
//
//go:embed proxy.hcl
var proxyPolicy string

// ProxyVaultPolicy returns the Vault policy for an integration's proxy.
func ProxyVaultPolicy(mount, name string) string {
	return strings.NewReplacer(`"`+shippedMount+"/", `"`+escapeHCL(mount)+"/", `/gl-prod"`, "/"+escapeHCL(name)+`"`).Replace(proxyPolicy)
}

// AgentVaultPolicy returns the Vault policy that the agent needs for the mounts.
func AgentVaultPolicy(mounts []string) string {
	heading, paths, _ := strings.Cut(agentPolicy, "\n\n")
	text := heading + "\n"
	for _, mount := range mounts {
		text += "\n" + strings.ReplaceAll(paths, `"`+shippedMount+"/", `"`+escapeHCL(mount)+"/")
	}
	return text
}

func escapeHCL(text string) string {
	return strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`).Replace(text)
}
