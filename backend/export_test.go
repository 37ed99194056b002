package backend

import (
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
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

// StatusOf returns the status that a mount shows for a snapshot, which need not be stored.
func StatusOf(of logical.Backend, s account.Snapshot, now time.Time) map[string]any {
	b, _ := of.(*backend)
	return b.status(s, store.IntegrationEntry{ServerURL: s.Integration.ServerURL}, now)
}
