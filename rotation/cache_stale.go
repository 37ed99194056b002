package rotation

import (
	"context"
	"errors"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
)

// Forget is called where another node wrote a key of storage: what memory holds of it is old. A performance standby hears
// of every check of the active node in this way, so only that key is read again.
func (e *Engine) Forget(_ context.Context, key string) {
	kind, name, _ := strings.Cut(key, "/")
	switch kind + "/" {
	case integrationPrefix:
		e.Creds.forgetOne(name)
		e.markStale(key)
	case recordPrefix: // read with its integration
		e.markStale(integrationPrefix + name)
	case healthPrefix: // read with its directory
		e.markStale(directoryPrefix + name)
	case directoryPrefix, policyPrefix, ledgerPrefix, signerPrefix, configKey + "/":
		e.markStale(key)
	case historyPrefix: // never in memory
	case fingerprintKey + "/":
		e.fingerprints.drop()
	default:
		e.Creds.forget()
		e.invalidate()
		e.fingerprints.drop()
	}
}

// maxStale bounds the keys that are noted on a node that nobody asks; past it the whole mount is read.
const maxStale = 10_000

// markStale notes that what memory holds of a key is old; the next question reads it again.
func (c *Cache) markStale(key string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.stale) >= maxStale {
		c.loaded, c.stale = false, nil
		c.drops++
	}
	if c.stale == nil {
		c.stale = map[string]int64{}
	}
	c.outdated++
	c.stale[key] = c.outdated
	signal(c.dropped)
}

// staleKeys are the keys to read again, each with the number under which it was noted.
func (c *Cache) staleKeys() (keys []string, noted map[string]int64) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	noted = map[string]int64{}
	for key, number := range c.stale {
		keys, noted[key] = append(keys, key), number
	}
	return keys, noted
}

// refresh reads the stale keys again, and takes them over unless something was written since. What became old meanwhile stays
// noted: it is new enough for whoever asked before.
func (c *Cache) refresh(ctx context.Context) (done bool, err error) {
	before, _ := c.counts()
	keys, noted := c.staleKeys()
	var takes []func()
	err = readEach(ctx, keys, func(ctx context.Context, key string) (func(), error) {
		take, err := c.readKey(ctx, key)
		return func() { takes = append(takes, take) }, err
	})
	if err != nil {
		return false, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.writes != before {
		return false, nil
	}
	for _, take := range takes {
		take()
	}
	for key, number := range noted {
		if c.stale[key] == number {
			delete(c.stale, key)
		}
	}
	c.loads++ // the scheduler places everything anew
	return true, nil
}

// readKey reads what memory holds of a key. take is called with mu held.
func (c *Cache) readKey(ctx context.Context, key string) (take func(), err error) {
	kind, name, _ := strings.Cut(key, "/")
	switch kind + "/" {
	case integrationPrefix:
		return c.readIntegration(ctx, name)
	case directoryPrefix:
		m := emptyMount()
		err := c.readDirectory(ctx, &m, name)
		return func() {
			var now *CachedDirectory
			if k, found := m.directories[name]; found {
				now = &k
			}
			sharers := c.setDirectoryLocked(name, now)
			c.revise(func(user string, e IntegrationEntry) bool {
				return e.Directory == name || slices.Contains(sharers, user)
			})
		}, err
	case policyPrefix:
		take, err := readPolicy(ctx, c, name)
		return func() {
			take(&c.mountData)
			c.revise(func(_ string, e IntegrationEntry) bool { return e.Policy == name })
		}, err
	case signerPrefix:
		entry, found, err := c.readSigner(ctx, name)
		return func() {
			if !found {
				c.setSignerLocked(name, nil)
				return
			}
			c.setSignerLocked(name, &entry)
		}, err
	case ledgerPrefix:
		entry, found, err := readLedger(ctx, c, key)
		return func() {
			if !found {
				entry.Account = c.accountOfLedger(key)
			}
			c.putLedgerLocked(entry.Account, entry.Ledger)
		}, err
	}
	config := DefaultSettings()
	_, err = c.store.get(ctx, configKey, &config)
	return func() {
		c.config = config
		c.revise(func(string, IntegrationEntry) bool { return true })
	}, err
}

func (c *Cache) readIntegration(ctx context.Context, name string) (take func(), err error) {
	k, found, err := c.readIntegrationWithRecord(ctx, name)
	if errors.Is(err, errUndecodable) {
		c.complain("an integration cannot be read and is left out; deleting it by name is possible", "integration", name, "error", err)
		found, err = false, nil
	}
	return func() {
		if !found {
			c.removeLocked(name)
			return
		}
		c.updateLocked(name, func(now *CachedIntegration) { now.Entry, now.checkResults = k.Entry, k.checkResults })
	}, err
}

// revise marks integrations as changed without a change of their own. The caller holds mu.
func (c *Cache) revise(fits func(name string, e IntegrationEntry) bool) {
	for name, k := range c.integrations {
		if fits(name, k.Entry) {
			k.revision = c.nextRevision(name)
			c.integrations[name] = k
		}
	}
}

// accountOfLedger is whose ledger a key was, which says it by a hash only. The caller holds mu.
func (c *Cache) accountOfLedger(key string) account.ID {
	for user := range c.ledgers {
		if ledgerKey(user) == key {
			return user
		}
	}
	return ""
}
