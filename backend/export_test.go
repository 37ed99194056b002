package backend

import (
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// StoreOf returns the store of a mount, for tests that act between two steps of the engine.
func StoreOf(of logical.Backend) *store.Store {
	b, _ := of.(*backend)
	return b.store
}

// PolicyFieldNames returns the names of all fields of a policy.
func PolicyFieldNames() []string {
	var names []string
	for _, row := range policyRows() {
		names = append(names, row.name)
	}
	return names
}
