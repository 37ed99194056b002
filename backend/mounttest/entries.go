package mounttest

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
)

// StoreCandidate adds to an integration's entry a candidate password, which Oracle may still set late.
func (m *Mount) StoreCandidate(name, late string) {
	m.T.Helper()
	entry, err := m.Storage.Get(m.T.Context(), "integration/"+name)
	Must(m.T, err)
	var stored map[string]any
	Must(m.T, json.Unmarshal(entry.Value, &stored))
	stored["candidates"] = []any{map[string]any{"password": late, "deadline": time.Now(), "own": true, "acknowledged": true}}
	entry, err = logical.StorageEntryJSON("integration/"+name, stored)
	Must(m.T, err)
	Must(m.T, m.Storage.Put(m.T.Context(), entry))
	m.Backend.InvalidateKey(m.T.Context(), "integration/"+name)
}

// DecodeLedger decodes a storage entry as a login ledger, and reports whether it is one.
func DecodeLedger(entry *logical.StorageEntry) (account.ID, lockout.Ledger, bool) {
	var stored struct {
		Account account.ID     `json:"account"`
		Ledger  lockout.Ledger `json:"ledger"`
	}
	if !strings.HasPrefix(entry.Key, "ledger/") || entry.DecodeJSON(&stored) != nil {
		return "", lockout.Ledger{}, false
	}
	return stored.Account, stored.Ledger, true
}

// UserOf returns the username of an account, in upper case.
func UserOf(user account.ID) string {
	name, _, _ := strings.Cut(string(user), "@")
	return strings.ToUpper(name)
}

// OnlyKey returns the storage key with the prefix, and fails the test unless there is exactly one.
func (m *Mount) OnlyKey(prefix string) string {
	m.T.Helper()
	keys := slices.DeleteFunc(slices.Collect(maps.Keys(m.Stored())), func(key string) bool { return !strings.HasPrefix(key, prefix) })
	if len(keys) != 1 {
		m.T.Fatalf("storage has of %s the entries %q, want one", prefix, keys)
	}
	return keys[0]
}

// MarkAsNewerVersion gives an entry a storage version that this engine does not know, and returns its new content.
func (m *Mount) MarkAsNewerVersion(key string) string {
	m.T.Helper()
	var entry map[string]any
	Must(m.T, json.Unmarshal([]byte(m.Stored()[key]), &entry))
	if version, known := entry["storage_version"].(float64); !known || version > 5 {
		m.T.Fatalf("%s has the storage version %v: docs/contributors/design/storage.md and this test speak of 5 at most", key, entry["storage_version"])
	}
	entry["storage_version"] = 6
	text, err := json.Marshal(entry)
	Must(m.T, err)
	Must(m.T, m.Storage.Put(m.T.Context(), &logical.StorageEntry{Key: key, Value: text}))
	return string(text)
}

// Corrupt overwrites an entry with JSON that the engine cannot decode, and restarts the engine.
func (m *Mount) Corrupt(key string) {
	m.T.Helper()
	Must(m.T, m.Storage.Put(m.T.Context(), &logical.StorageEntry{Key: key, Value: []byte(`{"record":7,"id":7}`)}))
	m.Restart()
}

// NewStorageWith returns an in-memory storage that holds the given entries, as Stored returns them.
func NewStorageWith(t *testing.T, entries map[string]string) logical.Storage {
	t.Helper()
	storage := &logical.InmemStorage{}
	for key, value := range entries {
		Must(t, storage.Put(t.Context(), &logical.StorageEntry{Key: key, Value: []byte(value)}))
	}
	return storage
}

// RestoreSnapshot restarts the engine on a new storage that holds an earlier result of Stored.
func (m *Mount) RestoreSnapshot(snapshot map[string]string) {
	m.T.Helper()
	m.Stop()
	m.Storage = NewStorageWith(m.T, snapshot)
	m.Restart()
}
