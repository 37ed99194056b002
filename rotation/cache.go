package rotation

import (
	"crypto/rand"
	"reflect"
	"slices"
	"sort"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// maxTombstones bounds the deleted names that are remembered for report; past it a report starts anew.
const maxTombstones = 10_000

// Cache is the mount in memory, without passwords: what status, report and the sweep ask. It is read from
// storage once, and every write of this process goes to storage first and then here.
type Cache struct {
	store    store
	complain func(text string, facts ...any) // into Vault's log

	Usage usage

	loading chan struct{} // holds one: who fills it reads storage
	dropped chan struct{} // holds one: memory was dropped

	mu     sync.RWMutex
	loaded bool
	writes int64 // counts what was taken over, so that a load knows whether it is old
	drops  int64 // counts how often it was dropped, for the same
	loads  int64 // counts how often the mount was read, or a part of it
	// stale are the keys of storage that another node wrote since they were read, by the number outdated had then.
	stale    map[string]int64
	outdated int64
	mountData
	pods podLogins
	// epoch and revision number the changes for report: a revision of another epoch is not comparable.
	epoch    string
	revision int64
	deleted  map[string]int64
	changes  []change // in the order of their revisions; of one name all but the last may be gone
}

// change is a name that got a revision.
type change struct {
	revision int64
	name     string
}

// mountData is what storage holds.
type mountData struct {
	config               Settings
	policies             map[string]account.Policy
	integrations         map[string]CachedIntegration
	directories          map[string]CachedDirectory
	ledgers              map[account.ID]account.Ledger
	owners               map[account.ID]string // which integration holds an account
	directoriesByAccount map[account.ID]int    // how many directories log in with an account
	signers              map[string]SignerEntry
	signedUsers          map[signedUser][]string // the integrations that get tokens for a user
	damagedPolicies      map[string]bool
}

// CachedIntegration is one integration in memory.
type CachedIntegration struct {
	Entry IntegrationEntry // without its passwords
	checkResults
	revision int64
}

// checkResults is what the entry of an integration's record holds.
type checkResults struct {
	record account.Record
	other  *account.Record // of the other account of a pair; nil: none, which is most of a large mount
	token  *account.Record // of access by tokens; nil: none
	// readers are who read the password, as it was last stored.
	readers   []Reader
	tokenRead time.Time       // when a token was last asked for, as it was last stored
	Recent    account.History // the events that are not in the history yet
}

// standby is the record of the other account of a pair.
func (r checkResults) standby() account.Record {
	if r.other == nil {
		return account.Record{}
	}
	return *r.other
}

// withStandby is what is known with another record of a pair's other account.
func (r checkResults) withStandby(record account.Record) checkResults {
	r.other = &record
	return r
}

// Policy gives a policy by name; default always exists.
func (c *Cache) Policy(name string) (account.Policy, bool) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.policyLocked(name)
}

func (c *Cache) policyLocked(name string) (account.Policy, bool) {
	p, found := c.policies[name]
	if !found && name == DefaultPolicyName {
		return account.DefaultPolicy(), true
	}
	return p, found
}

// Snapshot gives what a decision about an integration needs.
func (c *Cache) Snapshot(name string) (account.Snapshot, bool) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	k, found := c.integrations[name]
	if !found {
		return account.Snapshot{}, false
	}
	return c.snapshotOf(name, k), true
}

// Cached gives what memory holds of an integration.
func (c *Cache) Cached(name string) (CachedIntegration, bool) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	k, found := c.integrations[name]
	return k, found
}

// snapshotOf puts an entry together with what surrounds it. The caller holds mu.
func (c *Cache) snapshotOf(name string, k CachedIntegration) account.Snapshot {
	snapshot := c.snapshotFor(k.Entry.decided(name), k.Entry, k.record)
	if k.Entry.Standby != nil {
		standby := c.snapshotFor(k.Entry.decidedStandby(name), k.Entry, k.standby())
		snapshot.Standby = &standby
	}
	snapshot.Token = c.tokenAccess(name, k)
	snapshot.Violations = violations(c, name, k.Entry)
	if directory := c.directories[k.Entry.Directory].Entry; directory.Kind == oracle.FusionDirectory {
		snapshot.DirectoryPassword = c.directoryPolicyLocked(directory).Age(directory.PasswordSet())
	}
	snapshot.PodLogin = c.pods.last[k.Entry.ServerURL]
	if snapshot.Access() == account.AccessBoth {
		snapshot.Usage = c.Usage.lastReads(name, k.checkResults)
	}
	return snapshot
}

// tokenAccess is an integration's access by tokens; nil: it has none.
func (c *Cache) tokenAccess(name string, k CachedIntegration) *account.TokenAccess {
	if k.Entry.Signer == "" {
		return nil
	}
	access := account.TokenAccess{Name: k.Entry.Signer, Signer: c.signers[k.Entry.Signer].Decided()}
	access.NotServed = signerServes(access.Signer, name, k.Entry, k.Entry.Username)
	if k.Entry.Standby != nil {
		access.StandbyNotServed = signerServes(access.Signer, name, k.Entry, k.Entry.Standby.Username)
	}
	if k.token != nil {
		access.Record = *k.token
	}
	return &access
}

func (c *Cache) snapshotFor(integration account.Integration, entry IntegrationEntry, record account.Record) account.Snapshot {
	policy, found := c.policyLocked(entry.Policy)
	if !found {
		policy = account.DefaultPolicy() // the stored one is damaged, which violations reports
	}
	if known, found := c.directories[entry.Directory]; found {
		integration.DirectoryID, integration.DirectoryKind = known.Entry.ID, known.Entry.Kind
		integration.NotServed = known.Entry.decided(entry.Directory).Serves(integration.Name, integration.Username, entry.ServerURL)
	}
	integration.Rotation.Shared = c.sharedLocked(entry.Accounts())
	return account.Snapshot{
		Integration: integration, Policy: policy, Record: record,
		Ledger:         c.ledgers[integration.Account()].ObservedBy(integration.DirectoryID),
		HostAllowed:    oracle.HostAllowed(c.config.AllowedHosts, entry.ServerURL),
		ConfigModified: c.config.Modified, PasswordsEnd: c.config.PasswordsEnd(),
	}.ReservingLogin()
}

// snapshotWith is snapshotOf for an entry that is not stored yet.
func (c *Cache) snapshotWith(name string, entry IntegrationEntry) account.Snapshot {
	return c.SnapshotOfCached(name, CachedIntegration{Entry: entry})
}

// SnapshotOfCached is Snapshot of what memory held, or is about to.
func (c *Cache) SnapshotOfCached(name string, k CachedIntegration) account.Snapshot {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.snapshotOf(name, k)
}

// EntryOf gives the stored entry of an integration, without its passwords.
func (c *Cache) EntryOf(name string) (IntegrationEntry, bool) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	k, found := c.integrations[name]
	return k.Entry, found
}

// Settings gives the settings of the mount.
func (c *Cache) Settings() Settings {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.config
}

// Names lists the integrations in order.
func (c *Cache) Names() []string {
	c.mu.RLock()
	defer c.mu.RUnlock()
	names := make([]string, 0, len(c.integrations))
	for name := range c.integrations {
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}

func (c *Cache) namesWith(fits func(IntegrationEntry) bool) []string {
	c.mu.RLock()
	defer c.mu.RUnlock()
	var names []string
	for name, k := range c.integrations {
		if fits(k.Entry) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// claim reserves an account for an integration while it is written, and names who holds it if somebody
// else does.
func (c *Cache) claim(user account.ID, name string) (owner string, claimed bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if owner, taken := c.owners[user]; taken && owner != name {
		return owner, false
	}
	c.owners[user] = name
	return name, true
}

// release ends a write of name, whatever became of it: of the accounts that its entry had and should have, name keeps
// those that it holds by what is stored. Nobody else's are looked at, so that a write costs the same in a mount of any size.
func (c *Cache) release(name string, was, should IntegrationEntry) {
	c.mu.Lock()
	defer c.mu.Unlock()
	var held []account.ID
	if k, found := c.integrations[name]; found {
		held = k.Entry.Accounts()
	}
	c.disown(name, slices.Concat(was.Accounts(), should.Accounts()), held)
}

// disown takes accounts from name, but for those that it holds. The caller holds mu.
func (c *Cache) disown(name string, accounts, held []account.ID) {
	for _, user := range accounts {
		if c.owners[user] == name && !slices.Contains(held, user) {
			delete(c.owners, user)
		}
	}
}

// update takes over what was just stored.
func (c *Cache) update(name string, change func(*CachedIntegration)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.updateLocked(name, change)
}

func (c *Cache) updateLocked(name string, change func(*CachedIntegration)) {
	k := c.integrations[name]
	before, signed := k.Entry.Accounts(), k.Entry.signedUsers()
	change(&k)
	c.markChangedLocked(indexSignedUsers(c.signedUsers, name, signed, k.Entry.signedUsers()))
	k.Entry = k.Entry.withoutPassword()
	k.revision = c.nextRevision(name)
	c.integrations[name] = k
	c.pods.add(name, k)
	held := k.Entry.Accounts()
	c.disown(name, before, held) // a write that failed, or another process's, may have given it other ones
	for _, user := range held {
		c.owners[user] = name
	}
	delete(c.deleted, name)
}

// putLedger takes over a ledger, and names the integration whose account it is.
func (c *Cache) putLedger(user account.ID, ledger account.Ledger) (owner string, changed bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.putLedgerLocked(user, ledger)
}

func (c *Cache) putLedgerLocked(user account.ID, ledger account.Ledger) (owner string, changed bool) {
	if reflect.DeepEqual(c.ledgers[user], ledger) {
		return "", false
	}
	if c.ledgers == nil {
		return "", false // not read yet; it will be
	}
	c.ledgers[user] = ledger
	c.writes++
	owner = c.owners[user]
	if k, stored := c.integrations[owner]; stored {
		k.revision = c.nextRevision(owner)
		c.integrations[owner] = k
	}
	return owner, true
}

func (c *Cache) remove(name string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.removeLocked(name)
}

func (c *Cache) removeLocked(name string) {
	c.writes++ // a load that is under way may have read it
	k, found := c.integrations[name]
	if !found {
		return
	}
	delete(c.integrations, name)
	c.markChangedLocked(indexSignedUsers(c.signedUsers, name, k.Entry.signedUsers(), nil))
	c.disown(name, k.Entry.Accounts(), nil)
	if len(c.deleted) >= maxTombstones {
		c.epoch, c.deleted = rand.Text()[:8], map[string]int64{}
	}
	c.deleted[name] = c.nextRevision(name)
}

// markChanged marks integrations as changed without a change of their own: their policy or the mount's settings
// were written, or time moved them.
func (c *Cache) markChanged(names []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.markChangedLocked(names)
}

func (c *Cache) markChangedLocked(names []string) {
	for _, name := range names {
		if k, found := c.integrations[name]; found {
			k.revision = c.nextRevision(name)
			c.integrations[name] = k
		}
	}
}

func (c *Cache) nextRevision(name string) int64 {
	c.writes++
	c.revision++
	if len(c.changes) > 2*(len(c.integrations)+len(c.deleted))+spareChanges {
		c.changes = slices.DeleteFunc(c.changes, func(old change) bool { return c.revisionOf(old.name) != old.revision })
	}
	c.changes = append(c.changes, change{c.revision, name})
	return c.revision
}

// spareChanges keeps small mounts from tidying their changes all the time.
const spareChanges = 1000

// revisionOf is the last revision of a name, whether it is there or was deleted; 0: it did not change since the load.
func (c *Cache) revisionOf(name string) int64 {
	return max(c.integrations[name].revision, c.deleted[name])
}

// since lists the names that got a revision later than this one, each once. The caller holds mu.
func (c *Cache) since(revision int64) []string {
	first := sort.Search(len(c.changes), func(n int) bool { return c.changes[n].revision > revision })
	var names []string
	for _, change := range c.changes[first:] {
		if c.revisionOf(change.name) == change.revision {
			names = append(names, change.name)
		}
	}
	return names
}
