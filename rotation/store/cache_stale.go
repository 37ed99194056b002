package store

import (
	"context"
	"maps"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
)

// InvalidateKey invalidates a storage key that another node wrote. It avoids reloading the whole mount where possible, because it runs
// often: a Vault performance standby calls InvalidateKey whenever the active node stores a check result.
func (s *Store) InvalidateKey(key string) {
	defer s.disk.unreadable.remove(key) // the next read shows whether the key is still unreadable

	kind, name, _ := strings.Cut(key, "/")
	switch kind + "/" {
	case integrationPrefix:
		s.creds.clearOne(name)
		s.cache.markStale(key)
	case recordPrefix: // reloading an integration also reloads its check results
		s.cache.markStale(integrationPrefix + name)
	case directoryHealthPrefix: // health is loaded together with its directory
		s.cache.markStale(directoryPrefix + name)
	case directoryPrefix, policyPrefix, ledgerPrefix, signerPrefix, configKey + "/":
		s.cache.markStale(key)
	case historyPrefix, movePrefix, formerTargetPrefix, auditPrefix, formerPasswordPrefix, auditSinceKey + "/", probeKey + "/":
		// These keys are never cached.
	case fingerprintSaltPath + "/":
		s.fingerprints.discardCachedKey()
	default:
		s.creds.clearAll()
		s.cache.invalidate()
		s.fingerprints.discardCachedKey()
	}
}

// maxStale limits how many stale keys an idle node remembers. If there are more, the next Load reads the whole mount.
const maxStale = 10_000

// markStale makes the next Load read a key again.
func (c *Cache) markStale(key string) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if len(c.stale) >= maxStale {
		c.loaded = false
		clear(c.stale)
		c.fullInvalidationCount++
	}

	c.keyInvalidationCount++
	c.stale[key] = c.keyInvalidationCount
	jobs.Signal(c.reloadNeeded)
}

// reloadStaleKeys reads the keys that other nodes have invalidated. If this node writes to the cache in the meantime, it changes nothing
// and returns false. A key that is invalidated again during the reload stays stale.
func (c *Cache) reloadStaleKeys(ctx context.Context) (done bool, err error) {
	c.mu.RLock()
	writesBefore := c.writes
	staleBefore := maps.Clone(c.stale)
	c.mu.RUnlock()

	// Read without the lock, so that the cache keeps answering.
	edits := make([]cacheEdit, len(staleBefore))
	err = c.readKeys(ctx, "", sortedKeys(staleBefore), func(i int, edit cacheEdit) { edits[i] = edit })
	if err != nil {
		return false, err
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if c.writes != writesBefore {
		return false, nil
	}

	for _, edit := range edits {
		edit(c)
	}
	for key, invalidation := range staleBefore {
		if c.stale[key] == invalidation { // another number means that the key was invalidated again
			delete(c.stale, key)
		}
	}
	c.loads++ // the engine reschedules all entries when LoadCount changes
	return true, nil
}

// accountOfLedger returns the account whose hash is in key. The caller must hold c.mu.
func (c *Cache) accountOfLedger(key string) account.ID {
	for user := range c.ledgers {
		if ledgerKey(user) == key {
			return user
		}
	}
	return ""
}

// WaitForInvalidation blocks until the cache needs a Load. It returns false if ctx ends first.
func (s *Store) WaitForInvalidation(ctx context.Context) bool {
	return jobs.AwaitSignal(ctx, s.cache.reloadNeeded)
}

// RereadFailedWritesLoop reads each integration again a minute after a write of it failed, because Raft may commit a write after
// it has reported an error. It returns when ctx ends.
func (s *Store) RereadFailedWritesLoop(ctx context.Context) {
	for jobs.AwaitSignal(ctx, s.creds.writeFailed) && clock.Sleep(ctx, time.Minute) {
		for _, name := range s.creds.failedWrites() {
			s.reload(ctx, IntegrationRef(name))
		}
	}
}
