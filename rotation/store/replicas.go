package store

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
)

// This file remembers the proxies and clients that are busy with each password. Package lockout decides what follows from that.

// UpdateReplicas replaces the proxies and clients of the named integration's password with the result of change, which must not block.
func (s *Store) UpdateReplicas(name string, now time.Time, change func(lockout.Readers) lockout.Readers) {
	t := &s.cache.credentialReads
	t.mu.Lock()
	defer t.mu.Unlock()

	r := t.getOrCreateReads(name, now)
	r.replicas = change(r.replicas)
	if r.replicas.Busy(now) > lockout.SafeReaders {
		r.crowdedAt = now
	}
}

// HadUnsafeReplicas reports whether more proxies and clients than are safe were busy with the password at once in the last day.
func (c *Cache) HadUnsafeReplicas(name string, now time.Time) bool {
	t := &c.credentialReads
	t.mu.Lock()
	defer t.mu.Unlock()

	r, found := t.byName[name]
	return found && now.Sub(r.crowdedAt) < account.Day
}
