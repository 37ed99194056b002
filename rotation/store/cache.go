package store

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// maxTombstones limits how many deleted names are remembered for incremental reports. Exceeding it forces a full report.
const maxTombstones = 10_000

// Cache is an in-memory copy of the mount, without secrets. It is loaded once, and updated after each write to storage.
type Cache struct {
	disk    jsonStorage
	started time.Time // when this process opened the mount

	credentialReads      readTracker
	stateAndAccessCounts stateAndAccessCounter

	loadSemaphore chan struct{} // a lock, held during a load
	reloadNeeded  chan struct{} // signals that cached data was invalidated and must be loaded again

	mu                    sync.RWMutex
	loaded                bool
	writes                int64 // counts edits, so that a load can detect concurrent writes
	fullInvalidationCount int64
	loads                 int64 // counts full and partial loads
	// stale maps each key that another node wrote to the sequence number of its last invalidation.
	stale                map[string]int64
	keyInvalidationCount int64
	mountData
	lastPodLogins loginResultsByPod
	// writeFailing is set if the last write to storage failed. recordWriteFailed lists the integrations whose last record was not stored.
	writeFailing      bool
	recordWriteFailed map[string]bool
	// revision numbers the changes, so that a status report can list only those since an earlier report. epoch is a random ID that is
	// replaced when earlier revisions become unusable.
	epoch             string
	revision          int64
	deletionRevisions map[string]int64
	changes           []integrationRevision // sorted by revision; superseded changes may be removed
}

// An integrationRevision records the revision at which an integration was modified or deleted.
type integrationRevision struct {
	revision int64
	name     string
}

// mountData holds the cached entries and their indexes.
type mountData struct {
	config                   Config
	policies                 map[string]account.Policy
	integrations             map[string]CachedIntegration
	directories              map[string]CachedDirectory
	ledgers                  map[account.ID]lockout.Ledger
	integrationNameByAccount map[account.ID]string // the name of the integration that uses each account
	directoryCountByAccount  map[account.ID]int    // how many directories log in with an account
	signers                  map[string]SignerEntry
	signedUsers              map[signerUserKey][]string // the integrations that get tokens for a user
	directoryUsers           map[account.ID][]string    // the integrations with a directory that have a user name, on any pod
}

// CachedIntegration is one integration in memory.
type CachedIntegration struct {
	Entry IntegrationEntry // without its passwords
	cachedRecordEntry
	revision int64
}

// cachedRecordEntry is the cached form of a recordEntry.
type cachedRecordEntry struct {
	Record        account.Record
	standbyRecord *account.Record // the standby account's check results, or nil
	TokenRecord   *account.Record // the results of token checks, or nil
	// passwordReaders lists the clients that had read the password when the record was last stored.
	passwordReaders    []PasswordReader
	tokenReads         account.ReadSeries // as of the last stored record
	ReadsRecordedSince time.Time
	Roles              account.Roles
	RecentEvents       account.History // the latest events, which have not been moved to the history entry yet
}

func (r cachedRecordEntry) standby() account.Record {
	if r.standbyRecord == nil {
		return account.Record{}
	}
	return *r.standbyRecord
}

func (r cachedRecordEntry) withStandby(record account.Record) cachedRecordEntry {
	r.standbyRecord = &record
	return r
}

// Policy returns the named policy. The default policy always exists.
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

// Snapshot returns an integration with its policy, login ledger and check results, and reports whether the integration exists.
func (c *Cache) Snapshot(name string) (account.Snapshot, bool) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	k, found := c.integrations[name]
	if !found {
		return account.Snapshot{}, false
	}
	return c.snapshotOf(name, k), true
}

// Integration returns an integration with its check results, and reports whether the integration exists.
func (c *Cache) Integration(name string) (CachedIntegration, bool) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	k, found := c.integrations[name]
	return k, found
}

// snapshotOf combines an integration with its policy, ledgers and references. The caller must hold c.mu.
func (c *Cache) snapshotOf(name string, k CachedIntegration) account.Snapshot {
	snapshot := c.snapshotWithoutStatusInputs(name, &k)
	snapshot.EntryValidationMessages = entryValidationMessages(c, name, k.Entry)
	snapshot.Unreadable = c.unreadableNeedOf(name, k.Entry)
	if snapshot.Standby != nil {
		snapshot.Standby.Unreadable = snapshot.Unreadable
		snapshot.StandbyCachedUntil = c.readersMayCacheUntil(name, &k, snapshot.VersionNextRotationEnds())
		snapshot.Standby.StandbyCachedUntil = snapshot.StandbyCachedUntil
	}
	snapshot.StorageFailing = c.writeFailing || c.recordWriteFailed[name]

	directory := c.directories[k.Entry.Directory].Entry
	snapshot.DirectoryModifiedAt = directory.Modified
	if directory.Kind == oracle.FusionDirectory {
		policy := c.directoryPolicyLocked(directory)
		snapshot.DirectoryPasswordExpiry = policy.ExpiryTimes(directory.PasswordSetTime)
		if now := clock.Now(); snapshot.DirectoryPasswordExpiry.InWarningPeriod(now) { // only then does the directory's schedule matter
			snapshot.DirectoryPasswordExpiry = c.directorySnapshotLocked(k.Entry.Directory, directory).DirectoryExpiryTimes(now)
		}
		snapshot.DirectoryModifiedAt = clock.Later(directory.Modified, policy.Modified)
	}
	if snapshot.Token != nil {
		snapshot.Usage = c.credentialReads.lastReads(name, k.cachedRecordEntry)
	}
	return snapshot
}

// tokenAccess returns the results of an integration's token checks together with its signer, or nil if it has no tokens.
func (c *Cache) tokenAccess(name string, k CachedIntegration) *account.TokenAccess {
	if !k.Entry.HasTokens() {
		return nil
	}

	var access account.TokenAccess
	if k.Entry.Signer != "" {
		access.SignerName = k.Entry.Signer
		access.Signer = c.signers[k.Entry.Signer].ToAccount()
		access.SignerAllowlistErr = CheckSignerServes(access.Signer, name, k.Entry, k.Entry.Username)
	}
	if k.Entry.Standby != nil {
		access.StandbySignerAllowlistErr = CheckSignerServes(access.Signer, name, k.Entry, k.Entry.Standby.Username)
	}
	if k.TokenRecord != nil {
		access.Record = *k.TokenRecord
	}
	return &access
}

// snapshotOfSide returns the snapshot of one account of an integration, with its policy, its ledger, and whether its directory may
// serve it. The caller must hold c.mu.
func (c *Cache) snapshotOfSide(integration account.Integration, entry IntegrationEntry, record account.Record) account.Snapshot {
	policy, found := c.policyLocked(entry.Policy)
	if !found {
		policy = account.DefaultPolicy() // the stored policy is unreadable or was deleted as damaged, which the status reports
	}
	frozen := policy.DisableAutomatedRotation
	policy.DisableAutomatedRotation = frozen || entry.NoAutoRotate

	if cached, found := c.directories[entry.Directory]; found {
		directory := cached.Entry.ToAccount(entry.Directory)
		integration.DirectoryID = cached.Entry.ID
		integration.DirectoryKind = cached.Entry.Kind
		integration.DirectoryAllowlistErr = checkDirectoryServes(directory, integration.Name, entry, integration.Username)
		// A namesake comes first, because it suggests a wrong identity domain, whose list of hosts nobody should extend.
		namesakeErr := c.checkNoNamesakeLocked(directory, integration.Name, entry)
		integration.DirectoryWrongPodErr = cmp.Or(namesakeErr, directory.CheckAddressAllowed(entry.ServerURL))
		integration.DirectoryState = cached.Health.StateOf(directory)
	}
	integration.Rotation.UserSharedWithDirectory = c.anyAccountSharedLocked(entry.Accounts())

	return account.Snapshot{
		Integration:           integration,
		Policy:                policy,
		PolicyFrozen:          frozen,
		Record:                record,
		Ledger:                c.ledgerLocked(integration.Account()).OnlyFromDirectory(integration.DirectoryID),
		HostAllowed:           oracle.HostAllowed(c.config.AllowedHosts, entry.ServerURL) && entry.clientSecretDomainAllowed(c.config.AllowedHosts),
		MountConfigModifiedAt: c.config.Modified,
		PasswordLoginsEndAt:   c.config.PasswordsEnd(),
		PodPasswordLoginAt:    c.lastPodLogins.lastSuccessByPod[entry.ServerURL],
	}.WithLoginReserved()
}

// SnapshotWithoutCheckResults returns a snapshot of entry, which need not be stored yet, with its policy and ledger but no check results.
func (c *Cache) SnapshotWithoutCheckResults(name string, entry IntegrationEntry) account.Snapshot {
	return c.SnapshotOfCached(name, CachedIntegration{Entry: entry})
}

// SnapshotOfCached returns the snapshot that the named integration would have if the cache held k for it.
func (c *Cache) SnapshotOfCached(name string, k CachedIntegration) account.Snapshot {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.snapshotOf(name, k)
}

// EntryOf returns the stored entry of an integration, without its passwords.
func (c *Cache) EntryOf(name string) (IntegrationEntry, bool) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	k, found := c.integrations[name]
	return k.Entry, found
}

// Config returns the settings of the mount.
func (c *Cache) Config() Config {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.config
}

// IntegrationNames returns the sorted names of all integrations.
func (c *Cache) IntegrationNames() []string {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return sortedKeys(c.integrations)
}

// NamesWith returns the sorted names of the integrations for which match returns true.
func (c *Cache) NamesWith(match func(IntegrationEntry) bool) []string {
	c.mu.RLock()
	defer c.mu.RUnlock()
	var names []string
	for name, k := range c.integrations {
		if match(k.Entry) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// MarkChangedForReport includes the named integrations in the next incremental report.
func (c *Cache) MarkChangedForReport(names []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.markChangedForReportLocked(names)
}

func (c *Cache) markChangedForReportLocked(names []string) {
	for _, name := range names {
		if k, found := c.integrations[name]; found {
			k.revision = c.advanceRevision(name)
			c.integrations[name] = k
		}
	}
}

func (c *Cache) advanceRevision(name string) int64 {
	c.writes++
	c.revision++
	if len(c.changes) > 2*(len(c.integrations)+len(c.deletionRevisions))+spareChanges {
		c.changes = slices.DeleteFunc(c.changes, func(old integrationRevision) bool { return c.revisionOf(old.name) != old.revision })
	}
	c.changes = append(c.changes, integrationRevision{c.revision, name})
	return c.revision
}

// spareChanges is how many extra elements Cache.changes may hold before it is compacted. It keeps compaction rare in small mounts.
const spareChanges = 1000

// revisionOf returns the last revision of an existing or deleted integration.
func (c *Cache) revisionOf(name string) int64 {
	return max(c.integrations[name].revision, c.deletionRevisions[name])
}

// namesChangedSince returns the integrations that changed after revision, without duplicates. The caller must hold c.mu.
func (c *Cache) namesChangedSince(revision int64) []string {
	first := sort.Search(len(c.changes), func(n int) bool { return c.changes[n].revision > revision })
	var names []string
	for _, change := range c.changes[first:] {
		if c.revisionOf(change.name) == change.revision {
			names = append(names, change.name)
		}
	}
	return names
}

// DirectoryNames returns the sorted names of all directories.
func (c *Cache) DirectoryNames() []string {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return sortedKeys(c.directories)
}

// NamesWithToken returns the integrations that have a signer or a client secret.
func (c *Cache) NamesWithToken() []string {
	return c.NamesWith(IntegrationEntry.HasTokens)
}

// snapshotWithoutStatusInputs combines an integration with its policy, ledgers and references. Unlike snapshotOf, it omits
// EntryValidationMessages, Unreadable, StorageFailing, DirectoryPasswordExpiry and SecretReadStats, which are needed only to judge the state.
func (c *Cache) snapshotWithoutStatusInputs(name string, k *CachedIntegration) account.Snapshot {
	snapshot := c.snapshotOfSide(k.Entry.ToAccount(name), k.Entry, k.Record)
	if k.Entry.Standby != nil {
		snapshot.Standby = new(c.snapshotOfSide(k.Entry.standbyToAccount(name), k.Entry, k.standby()))
	}
	snapshot.Token = c.tokenAccess(name, *k)
	return snapshot
}

func sortedKeys[V any](m map[string]V) []string {
	keys := slices.AppendSeq(make([]string, 0, len(m)), maps.Keys(m))
	slices.Sort(keys)
	return keys
}

// PodEndpoint returns the connection settings for an integration's pod.
func (c *Cache) PodEndpoint(entry IntegrationEntry) oracle.Endpoint {
	return oracle.Endpoint{
		ServerURL:         entry.ServerURL,
		CACert:            entry.CACert,
		AllowedHosts:      c.Config().AllowedHosts,
		Timeout:           entry.Timeout,
		MaxRequestRetries: entry.MaxRequestRetries,
	}
}
