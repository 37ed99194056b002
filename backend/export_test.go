package backend

import (
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/rotation"
)

// EngineOf returns a mount's engine, for tests that act between two of its steps.
func EngineOf(of logical.Backend) *rotation.Engine {
	b, _ := of.(*backend)
	return b.engine
}

// PolicyFieldNames returns the names of all fields of a policy.
func PolicyFieldNames() []string {
	var names []string
	for _, row := range policyRows() {
		names = append(names, row.name)
	}
	return names
}
