//go:build sim

package sequences_test

import (
	"context"
	"encoding/json"
	"strings"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// This file reads the mount's storage directly, so that the reads do not count as operations of a process.

// peeker returns a function that reads an entry, or returns nil if there is none.
func peeker(storage logical.Storage) func(key string) *logical.StorageEntry {
	return func(key string) *logical.StorageEntry {
		entry, _ := storage.Get(context.Background(), key) // storage in memory does not fail
		return entry
	}
}

func (w *world) keys() []string {
	keys, err := logical.CollectKeys(context.Background(), w.storage)
	must(w.rt, err)
	return keys
}

// ledgers returns every stored ledger, by user.
func (w *world) ledgers() map[string]lockout.Ledger {
	all := map[string]lockout.Ledger{}
	for _, key := range w.keys() {
		if user, ledger, found := mounttest.DecodeLedger(w.peek(key)); found {
			all[mounttest.UserOf(user)] = ledger
		}
	}
	return all
}

// policy returns the policy in force.
func (w *world) policy() account.Policy {
	stored := struct {
		Policy account.Policy `json:"policy"`
	}{account.DefaultPolicy()}
	if entry := w.peek("policy/default"); entry != nil {
		_ = entry.DecodeJSON(&stored) // an unreadable policy shows up as a broken promise
	}
	return stored.Policy
}

// shiftTimes adds by to every time in storage. To the engine, that looks as if its clock had been set the other way.
func (w *world) shiftTimes(by time.Duration) {
	for _, key := range w.keys() {
		entry := w.peek(key)
		if !json.Valid(entry.Value) {
			continue // this is the key for fingerprints, whose first digits a decoder could take for a number
		}
		var value any
		decoder := json.NewDecoder(strings.NewReader(string(entry.Value)))
		decoder.UseNumber()
		must(w.rt, decoder.Decode(&value))
		text, err := json.Marshal(shifted(value, by))
		must(w.rt, err)
		must(w.rt, w.storage.Put(context.Background(), &logical.StorageEntry{Key: key, Value: text}))
	}
}

func shifted(value any, by time.Duration) any {
	switch v := value.(type) {
	case map[string]any:
		for name, inner := range v {
			v[name] = shifted(inner, by)
		}
	case []any:
		for i, inner := range v {
			v[i] = shifted(inner, by)
		}

	case string:
		if at, err := time.Parse(time.RFC3339Nano, v); err == nil && !at.IsZero() {
			return at.Add(by).Format(time.RFC3339Nano)
		}
	}

	return value
}
