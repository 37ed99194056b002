package store

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"

	"golang.org/x/sync/errgroup"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
)

// maxLoads limits how often Load starts over because of concurrent writes.
const maxLoads = 3

// Load reads the mount from storage unless the cache is current. Concurrent callers share one load. The old contents stay available
// until the load is complete.
func (c *Cache) Load(ctx context.Context) error {
	if c.isUpToDate() {
		return nil
	}

	select {
	case c.loadSemaphore <- struct{}{}:
		defer func() { <-c.loadSemaphore }()
	case <-ctx.Done():
		return fmt.Errorf("wait until the mount is read from storage: %w", context.Cause(ctx))
	}

	// A write during a load makes the loaded data outdated. The data is then discarded, and the load starts over.
	for range maxLoads {
		if c.isUpToDate() { // the caller that held c.loadSemaphore before may have done the work
			return nil
		}

		if c.hasFullLoad() {
			if done, err := c.reloadStaleKeys(ctx); done || err != nil {
				return err
			}
			continue
		}

		writes, invalidations := c.beginLoad()
		fresh, err := c.read(ctx)
		if err != nil {
			return err
		}
		if c.install(fresh, writes, invalidations) {
			return nil
		}
	}

	return errors.New("the mount cannot be read from storage, because it keeps changing: try again")
}

func (c *Cache) isUpToDate() bool {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.loaded && len(c.stale) == 0
}

// hasFullLoad reports whether the mount is loaded, so that only stale keys need to be read.
func (c *Cache) hasFullLoad() bool {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.loaded
}

// beginLoad clears the stale keys before a full load, and returns the counts of edits and of full invalidations. Pass them to c.install,
// which uses them to detect concurrent changes.
func (c *Cache) beginLoad() (writes, invalidations int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	clear(c.stale)
	return c.writes, c.fullInvalidationCount
}

// LoadCount returns a number that grows with each full or partial load.
func (c *Cache) LoadCount() int64 {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.loads
}

// SnapshotWithoutFullLoad returns a snapshot that is enough for a read of creds/. It has only the current account's check results, and no
// validation messages or usage. If the cache is outdated, it reads only the entries that this integration depends on. If that fails, it
// returns the error together with a snapshot built from old or default values.
func (c *Cache) SnapshotWithoutFullLoad(ctx context.Context, name string, entry IntegrationEntry) (snapshot account.Snapshot, err error) {
	source := c
	if !c.isUpToDate() {
		partial := newCache(c.disk)
		if err = partial.loadIntegration(ctx, name, entry); err == nil {
			source = partial
		}
	}

	source.mu.RLock()
	defer source.mu.RUnlock()
	return source.snapshotWithoutStatusInputs(name, &CachedIntegration{Entry: entry, Record: source.integrations[name].Record}), err
}

// loadIntegration loads the mount's settings, and the check results, policy, directory, signer and ledgers of one integration.
func (c *Cache) loadIntegration(ctx context.Context, name string, entry IntegrationEntry) error {
	keys := []string{configKey}
	for _, ref := range entry.References() {
		keys = append(keys, ref.key())
	}

	err := c.loadKeys(ctx, "", keys)
	for _, user := range entry.Accounts() {
		if err == nil {
			c.ledgers[user], err = c.disk.loadLedger(ctx, user)
		}
	}
	if err != nil {
		return err
	}

	results, err := c.readRecord(ctx, name)
	c.integrations[name] = CachedIntegration{cachedRecordEntry: results}
	return err
}

func emptyMount() mountData {
	return mountData{
		config:                   DefaultConfig(),
		policies:                 map[string]account.Policy{},
		integrations:             map[string]CachedIntegration{},
		directories:              map[string]CachedDirectory{},
		ledgers:                  map[account.ID]lockout.Ledger{},
		integrationNameByAccount: map[account.ID]string{},
		directoryCountByAccount:  map[account.ID]int{},
		signers:                  map[string]SignerEntry{},
		signedUsers:              map[signerUserKey][]string{},
		directoryUsers:           map[account.ID][]string{},
	}
}

// install replaces the cache's contents with freshly loaded data. If this node wrote an entry during the load, install does nothing
// and returns false. If the cache was invalidated during the load, the data is installed but the next Load reads storage again.
func (c *Cache) install(fresh mountData, before, invalidations int64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.writes != before {
		return false
	}

	c.mountData = fresh
	c.loaded = c.fullInvalidationCount == invalidations
	c.lastPodLogins = loginResultsByPod{}
	for name, k := range c.integrations {
		c.lastPodLogins.recordIntegrationLogins(name, k)
	}

	c.loads++
	c.epoch = rand.Text()[:8]
	c.revision = 0
	c.deletionRevisions = map[string]int64{}
	c.changes = nil
	return true
}

// invalidate makes the next Load read the whole mount.
func (c *Cache) invalidate() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.loaded = false
	c.fullInvalidationCount++
	jobs.Signal(c.reloadNeeded)
}

// read loads the whole mount. It loads integrations last for speed: caching a policy, directory or signer scans every integration
// that is already cached.
func (c *Cache) read(ctx context.Context) (mountData, error) {
	fresh := newCache(c.disk)
	fresh.config.AllowedHosts = nil // if the settings cannot be read, nothing may be sent anywhere
	if err := fresh.loadKeys(ctx, "", []string{configKey}); err != nil {
		return mountData{}, err
	}

	for _, prefix := range []string{policyPrefix, ledgerPrefix, directoryPrefix, signerPrefix, integrationPrefix} {
		names, err := c.disk.list(ctx, prefix)
		if err == nil {
			err = fresh.loadKeys(ctx, prefix, names)
		}
		if err != nil {
			return mountData{}, err
		}
	}

	return fresh.mountData, nil
}

// readRecord reads an integration's check results. An unreadable record counts as empty. If it is damaged, the next check replaces it.
func (c *Cache) readRecord(ctx context.Context, name string) (cachedRecordEntry, error) {
	var entry recordEntry
	_, err := c.disk.get(ctx, recordPrefix+name, &entry)
	if isUnreadable(err) {
		return cachedRecordEntry{}, nil
	}
	return entry.results(), err
}

func newCache(d jsonStorage) *Cache {
	return &Cache{
		disk:              d,
		started:           clock.Now(),
		mountData:         emptyMount(),
		stale:             map[string]int64{},
		deletionRevisions: map[string]int64{},
		recordWriteFailed: map[string]bool{},
		loadSemaphore:     make(chan struct{}, 1),
		reloadNeeded:      make(chan struct{}, 1),
	}
}

func (c *Cache) loadKeys(ctx context.Context, prefix string, names []string) error {
	return c.readKeys(ctx, prefix, names, func(_ int, edit cacheEdit) { c.apply(edit) })
}

// readKeys reads the key prefix+names[i] for each i, and calls use(i, edit) with the edit that caches it. Long lists are read
// concurrently, because a read spends most of its time waiting for Vault.
func (c *Cache) readKeys(ctx context.Context, prefix string, names []string, use func(int, cacheEdit)) error {
	const (
		longList   = 100
		maxWorkers = 16
	)
	workers := 1
	if len(names) >= longList {
		workers = maxWorkers
	}

	// Of n workers, each reads every n-th name. The first error stops them all.
	group, ctx := errgroup.WithContext(ctx)
	for first := range workers {
		group.Go(func() error {
			for i := first; i < len(names) && ctx.Err() == nil; i += workers {
				edit, err := c.readKey(ctx, prefix+names[i])
				if err != nil {
					return err
				}
				use(i, edit)
			}
			return context.Cause(ctx)
		})
	}

	return group.Wait()
}

// readKey reads one storage key and returns the edit that caches it. If the entry is unreadable, the cache keeps what it has, so that the
// other entries still load.
func (c *Cache) readKey(ctx context.Context, key string) (cacheEdit, error) {
	edit, err := c.readEntry(ctx, key)
	if !isUnreadable(err) {
		return edit, err
	}

	name, isIntegration := strings.CutPrefix(key, integrationPrefix)
	if !isIntegration {
		return noEdit, nil
	}
	results, err := c.readRecord(ctx, name)
	return editIntegration(name, func(k *CachedIntegration) { k.cachedRecordEntry = results }), err
}

// readEntry reads one storage key and returns the edit that caches it.
func (c *Cache) readEntry(ctx context.Context, key string) (cacheEdit, error) {
	noun, name, _ := strings.Cut(key, "/")
	switch noun + "/" {
	case integrationPrefix:
		var entry IntegrationEntry
		if found, err := c.disk.get(ctx, key, &entry); !found {
			return removeIntegration(name), err
		}
		results, err := c.readRecord(ctx, name)
		return editIntegration(name, func(k *CachedIntegration) {
			k.Entry = entry
			k.cachedRecordEntry = results
		}), err
	case directoryPrefix:
		var entry DirectoryEntry
		if found, err := c.disk.get(ctx, key, &entry); !found {
			return setDirectory(name, nil), err
		}

		var health directoryHealthEntry
		found, err := c.disk.get(ctx, directoryHealthPrefix+name, &health)
		if err != nil && !isUnreadable(err) {
			return nil, err
		}
		if !found || health.DirectoryID != entry.ID { // unreadable, or left behind by a deleted directory of this name
			health = directoryHealthEntry{}
		}
		return setDirectory(name, &CachedDirectory{entry, health.Health}), nil
	case policyPrefix:
		entry := policyEntry{Policy: account.DefaultPolicy()} // fields that an older release did not store keep their defaults
		if found, err := c.disk.get(ctx, key, &entry); !found {
			return setPolicy(name, nil), err
		}
		return setPolicy(name, &entry.Policy), nil
	case signerPrefix:
		var entry SignerEntry
		if found, err := c.disk.get(ctx, key, &entry); !found {
			return setSigner(name, nil), err
		}
		return setSigner(name, &entry), nil
	case movePrefix: // moves are not cached
		return noEdit, nil
	case ledgerPrefix:
		var entry ledgerEntry
		if found, err := c.disk.get(ctx, key, &entry); !found {
			// The key has only a hash of the account ID. Without the stored ledger, the ID must be found in the cache.
			return func(c *Cache) []Reference { return setLedger(c.accountOfLedger(key), lockout.Ledger{})(c) }, err
		}
		return setLedger(entry.Account, entry.Ledger), nil
	}

	// Any key without one of the prefixes above is configKey, which holds the mount's settings.
	settings := DefaultConfig()
	_, err := c.disk.get(ctx, configKey, &settings)
	return setConfig(settings), err
}
