package rotation

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// maxLoads is how often a load begins anew because something was written meanwhile, before it says so.
const maxLoads = 3

// Load reads the mount from storage if that has not been done. One reads, the others wait, each no
// longer than its context. What memory held before stays until the whole is read.
func (c *Cache) Load(ctx context.Context) error {
	if c.isLoaded() {
		return nil
	}
	select {
	case c.loading <- struct{}{}:
		defer func() { <-c.loading }()
	case <-ctx.Done():
		return fmt.Errorf("wait until the mount is read from storage: %w", context.Cause(ctx))
	}
	for range maxLoads {
		if c.isLoaded() {
			return nil
		}
		if c.onlyStale() {
			if done, err := c.refresh(ctx); done || err != nil {
				return err
			}
			continue
		}
		before, drops := c.beginLoad()
		fresh, err := c.read(ctx)
		if err != nil {
			return err
		}
		if c.install(fresh, before, drops) {
			return nil
		}
	}
	return errors.New("read the mount from storage: it is written to all the time; try again")
}

func (c *Cache) isLoaded() bool {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.loaded && len(c.stale) == 0
}

// onlyStale says whether memory holds the whole mount, but for some keys that are to be read again.
func (c *Cache) onlyStale() bool {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.loaded
}

// beginLoad is counts for a load of the whole: what was stale before is read with it.
func (c *Cache) beginLoad() (writes, drops int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	clear(c.stale)
	return c.writes, c.drops
}

// counts tell a load whether what it read is old by its end.
func (c *Cache) counts() (writes, drops int64) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.writes, c.drops
}

// loadCount names what is in memory by the load that it came with.
func (c *Cache) loadCount() int64 {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.loads
}

// SnapshotSoon is SnapshotOfCached for an entry without a record, also while the mount is still being read: then what
// surrounds this one entry is read for it alone. With an error comes what memory held last, or what a new mount has.
func (c *Cache) SnapshotSoon(ctx context.Context, name string, entry IntegrationEntry) (account.Snapshot, error) {
	if c.isLoaded() {
		return c.SnapshotOfCached(name, CachedIntegration{Entry: entry}), nil
	}
	near := Cache{store: c.store, complain: c.complain, mountData: emptyMount()}
	if err := near.readAround(ctx, entry); err != nil {
		return c.SnapshotOfCached(name, CachedIntegration{Entry: entry}), err
	}
	return near.SnapshotOfCached(name, CachedIntegration{Entry: entry}), nil
}

// readAround reads what an entry names: the settings, its policy, its directory and its login ledgers.
func (c *Cache) readAround(ctx context.Context, entry IntegrationEntry) error {
	if _, err := c.store.get(ctx, configKey, &c.config); err != nil {
		return err
	}
	take, err := readPolicy(ctx, c, entry.Policy)
	if err != nil {
		return err
	}
	take(&c.mountData)
	if entry.Directory != "" {
		if err := c.readDirectory(ctx, &c.mountData, entry.Directory); err != nil {
			return err
		}
	}
	if entry.Signer != "" {
		if c.signers[entry.Signer], _, err = c.readSigner(ctx, entry.Signer); err != nil {
			return err
		}
	}
	for _, user := range entry.Accounts() {
		if c.ledgers[user], err = c.store.loadLedger(ctx, user); err != nil {
			return err
		}
	}
	return nil
}

// emptyMount is a mount in which nothing was written.
func emptyMount() mountData {
	return mountData{
		config: DefaultSettings(), policies: map[string]account.Policy{}, integrations: map[string]CachedIntegration{},
		directories: map[string]CachedDirectory{}, ledgers: map[account.ID]account.Ledger{},
		owners: map[account.ID]string{}, directoriesByAccount: map[account.ID]int{}, signers: map[string]SignerEntry{},
		signedUsers: map[signedUser][]string{}, damagedPolicies: map[string]bool{},
	}
}

// install takes over what was read, unless something was written since. Where memory was dropped since, that is enough
// for whoever asked before, and the next question reads again.
func (c *Cache) install(fresh mountData, before, drops int64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.writes != before {
		return false
	}
	c.mountData, c.loaded = fresh, c.drops == drops
	c.pods = podLogins{}
	for name, k := range c.integrations {
		c.pods.add(name, k)
	}
	c.loads++
	c.epoch, c.revision, c.deleted, c.changes = rand.Text()[:8], 0, map[string]int64{}, nil
	return true
}

// invalidate forgets that storage was read; the next question reads it again, at the latest that of learn.
func (c *Cache) invalidate() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.loaded = false
	c.drops++
	signal(c.dropped)
}

func (c *Cache) read(ctx context.Context) (mountData, error) {
	m := emptyMount()
	if _, err := c.store.get(ctx, configKey, &m.config); err != nil {
		return m, err
	}
	for _, load := range []func(context.Context, *mountData) error{c.readPolicies, c.readLedgers, c.readDirectories, c.readSigners, c.readIntegrations} {
		if err := load(ctx, &m); err != nil {
			return m, err
		}
	}
	return m, nil
}

func (c *Cache) readPolicies(ctx context.Context, m *mountData) error {
	names, err := c.store.list(ctx, policyPrefix)
	for _, name := range names {
		take, err := readPolicy(ctx, c, name)
		if err != nil {
			return err
		}
		take(m)
	}
	return err
}

// readPolicy reads one policy and returns the function that caches it. A damaged one is left out, so that the mount opens.
func readPolicy(ctx context.Context, c *Cache, name string) (take func(*mountData), err error) {
	entry := policyEntry{Policy: account.DefaultPolicy()} // a field of a later version has its default
	found, err := c.store.get(ctx, policyPrefix+name, &entry)
	damaged := errors.Is(err, errUndecodable)
	if damaged {
		c.complain("a policy cannot be read and is left out; deleting it by name is possible", "policy", name, "error", err)
		err = nil
	}
	return func(m *mountData) {
		m.damagedPolicies[name] = damaged
		if m.policies[name] = entry.Policy; !found {
			delete(m.policies, name)
		}
	}, err
}

// readLedger reads a ledger for the cache, and leaves a damaged one out. Logins read it from storage, and so still fail.
func readLedger(ctx context.Context, c *Cache, key string) (entry ledgerEntry, found bool, err error) {
	found, err = c.store.get(ctx, key, &entry)
	if errors.Is(err, errUndecodable) {
		c.complain("a login ledger cannot be read, so its user is not checked; deleting the user's integration or directory removes it")
		return ledgerEntry{}, false, nil
	}
	return entry, found, err
}

func (c *Cache) readLedgers(ctx context.Context, m *mountData) error {
	keys, err := c.store.list(ctx, ledgerPrefix)
	if err != nil {
		return err
	}
	return readEach(ctx, keys, func(ctx context.Context, key string) (func(), error) {
		entry, _, err := readLedger(ctx, c, ledgerPrefix+key)
		return func() { m.ledgers[entry.Account] = entry.Ledger }, err
	})
}

func (c *Cache) readIntegrations(ctx context.Context, m *mountData) error {
	names, err := c.store.list(ctx, integrationPrefix)
	if err != nil {
		return err
	}
	return readEach(ctx, names, func(ctx context.Context, name string) (func(), error) {
		k, found, err := c.readIntegrationWithRecord(ctx, name)
		if errors.Is(err, errUndecodable) {
			c.complain("an integration cannot be read and is left out; deleting it by name is possible", "integration", name, "error", err)
			return func() {}, nil
		}
		return func() {
			if !found {
				return
			}
			m.integrations[name] = k
			indexSignedUsers(m.signedUsers, name, nil, k.Entry.signedUsers())
			for _, user := range k.Entry.Accounts() {
				m.owners[user] = name
			}
		}, err
	})
}

const (
	// readersAtOnce is how many questions to storage are under way while a large mount is read: each waits for Vault most
	// of its time.
	readersAtOnce = 16
	// largeMount is from how many entries on a mount counts as large.
	largeMount = 100
)

// readEach reads entries, and takes each of them over by what read gives, one at a time.
func readEach(ctx context.Context, keys []string, read func(context.Context, string) (take func(), err error)) error {
	readers := 1
	if len(keys) >= largeMount {
		readers = readersAtOnce
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var next atomic.Int64
	var taking sync.Mutex
	var work sync.WaitGroup
	for range readers {
		work.Go(func() {
			for at := next.Add(1) - 1; at < int64(len(keys)) && ctx.Err() == nil; at = next.Add(1) - 1 {
				take, err := read(ctx, keys[at])
				if err != nil {
					cancel(err)
					return
				}
				taking.Lock()
				take()
				taking.Unlock()
			}
		})
	}
	work.Wait()
	return context.Cause(ctx)
}

// readIntegrationWithRecord reads one integration with its record.
func (c *Cache) readIntegrationWithRecord(ctx context.Context, name string) (CachedIntegration, bool, error) {
	var entry IntegrationEntry
	found, err := c.store.get(ctx, integrationPrefix+name, &entry)
	if err != nil || !found {
		return CachedIntegration{}, false, err
	}
	results, err := c.readRecord(ctx, name)
	return CachedIntegration{Entry: entry.withoutPassword(), checkResults: results}, true, err
}

// readRecord reads what checks found. Those that cannot be read are none: the next check makes new ones.
func (c *Cache) readRecord(ctx context.Context, name string) (checkResults, error) {
	var entry recordEntry
	_, err := c.store.get(ctx, recordPrefix+name, &entry)
	if errors.Is(err, errUndecodable) {
		c.complain("the record of an integration cannot be read; its next check makes a new one", "integration", name)
		return checkResults{}, nil
	}
	return entry.results(), err
}

// doubtPause is after how long storage is asked once more about a write that failed: what was on its way then is made by
// now, or lost. Raft commits or gives up in seconds.
const doubtPause = time.Minute

// reloadAfterFailure lets the sweep hear of what storage holds, where nobody tells it: when memory was dropped, it is read anew at
// once, and after a write that failed storage is asked a second time, because the write may have been made after the first.
// It ends with ctx.
func (e *Engine) reloadAfterFailure(ctx context.Context) {
	var again <-chan time.Time
	more := false // another write failed meanwhile: its minute is not over by then
	for {
		select {
		case <-ctx.Done():
			return
		case <-e.dropped:
			e.loadForSweep(ctx)
		case <-e.Creds.doubts:
			if more = again != nil; !more {
				again = time.After(doubtPause)
			}
		case <-again:
			if again = nil; more {
				again, more = time.After(doubtPause), false
			}
			for _, name := range e.Creds.inDoubt() {
				e.reload(ctx, name)
			}
		}
	}
}

// inDoubt lists the integrations whose last write failed.
func (s *credsCache) inDoubt() []string {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return slices.Sorted(maps.Keys(s.doubtful))
}

// signal leaves word for somebody who may be busy; word that is there already is enough.
func signal(to chan<- struct{}) {
	select {
	case to <- struct{}{}:
	default:
	}
}
