package store

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// maxPasswordReaders limits the clients remembered per password. A short list is enough to find applications that still need the password.
const maxPasswordReaders = 20

// PasswordReader identifies a client that read a password. Readers are stored with each check.
type PasswordReader struct {
	Name       string    `json:"display_name"` // as Vault shows it
	EntityID   string    `json:"entity_id,omitempty"`
	LastReadAt time.Time `json:"time"` // the time of the last read
}

// withReader adds or updates a reader. If the list is full, the least recent reader is dropped.
func withReader(readers []PasswordReader, one PasswordReader) []PasswordReader {
	at := slices.IndexFunc(readers, func(r PasswordReader) bool { return r.Name == one.Name && r.EntityID == one.EntityID })
	switch {
	case at >= 0:
		if one.LastReadAt.After(readers[at].LastReadAt) {
			readers[at].LastReadAt = one.LastReadAt
		}
	case len(readers) < maxPasswordReaders:
		readers = append(readers, one)
	default:
		oldest := 0
		for i, r := range readers {
			if r.LastReadAt.Before(readers[oldest].LastReadAt) {
				oldest = i
			}
		}
		if one.LastReadAt.After(readers[oldest].LastReadAt) {
			readers[oldest] = one
		}
	}

	return readers
}

// PasswordReaders returns the recent readers of a password, the latest first.
func (c *Cache) PasswordReaders(name string) []PasswordReader {
	stored, _ := c.Integration(name)
	return c.credentialReads.mergedReaders(name, stored.passwordReaders)
}

// RecentReaders returns the names of the clients that read a password within account.UsageWindow.
func (c *Cache) RecentReaders(name string, now time.Time) (names []string) {
	for _, reader := range c.PasswordReaders(name) {
		if now.Sub(reader.LastReadAt) < account.UsageWindow {
			names = append(names, cmp.Or(reader.Name, reader.EntityID, "unknown"))
		}
	}
	return names
}

// HasUnsavedRead reports whether the time of the last read of the password or of a token needs to be stored, because the stored time is over
// a day behind. Otherwise the password could look unused after a restart, and an operator could retire it while a monthly job still needs
// it, or a move to tokens could have to be proved again. The result is always false for an integration without a signer.
func (c *Cache) HasUnsavedRead(name string) bool {
	cached, _ := c.Integration(name)
	if cached.Entry.Signer == "" {
		return false
	}

	var passwordReadAt time.Time
	if len(cached.passwordReaders) > 0 {
		passwordReadAt = cached.passwordReaders[0].LastReadAt
	}
	last := c.credentialReads.lastReads(name, cached.cachedRecordEntry)
	return last.PasswordReadAt.Sub(passwordReadAt) > account.Day || last.TokenReads.Last.Sub(cached.tokenReads.Last) > account.Day
}

// mergedReaders merges the stored readers with those in memory.
func (t *readTracker) mergedReaders(name string, stored []PasswordReader) []PasswordReader {
	t.mu.Lock()
	defer t.mu.Unlock()

	all := slices.Clone(stored)
	if r, found := t.byName[name]; found {
		for _, reader := range r.readers {
			all = withReader(all, reader)
		}
	}

	slices.SortFunc(all, func(a, z PasswordReader) int { return z.LastReadAt.Compare(a.LastReadAt) })
	return all
}

const (
	// usageHours is how far back reads are counted.
	usageHours = 24
	// maxReaders limits the Vault entities remembered per integration and hour. Any further entities are not counted.
	maxReaders = 1000
)

// readTracker counts reads of credentials since the process started. It is kept in memory, because a storage write would cost more than
// the read. The zero value is ready to use.
type readTracker struct {
	mu            sync.Mutex
	trackingSince time.Time
	byName        map[string]*integrationReads
}

type integrationReads struct {
	lastNonTokenRead        time.Time          // the last read of a password or a client secret
	lastSecretRevision      string             // the client secret that this read returned; empty for a password
	lastPasswordReadAt      time.Time          // the last read of a password
	tokenReads              account.ReadSeries // the latest series of reads that returned a token
	lastPasswordStateReadAt time.Time          // the last read that asked for the password state
	servedTTLByVersion      [2]servedTTLExpiry // for the last two credential versions, indexed by version%2
	hours                   []hourOfReads      // unsorted; only hours with reads
	readers                 []PasswordReader   // the most recent readers, unsorted
	replicas                lockout.Readers    // the proxies and clients that have sent their ID
	crowdedAt               time.Time          // when more of them were last busy than is safe
}

// A servedTTLExpiry holds the latest time until which any reader was told to keep one version of a credential.
type servedTTLExpiry struct {
	credentialVersion int
	latestTTLExpiry   time.Time
}

type hourOfReads struct {
	hour    int64 // hours since 1970
	count   int64
	readers map[string]bool
}

// SecretReadStats summarizes the reads of an integration's password or client secret.
type SecretReadStats struct {
	LastRead   time.Time
	Reads24h   int64
	Readers24h int
	Since      time.Time
}

// recordPasswordRead records a password read, and reports whether it is the first in 24 hours. The entity is empty for a root token.
func (t *readTracker) recordPasswordRead(name, entity, displayName string, now time.Time) (first bool) {
	t.mu.Lock()
	defer t.mu.Unlock()

	r := t.getOrCreateReads(name, now)
	first = now.Sub(r.lastPasswordReadAt) > account.Day
	r.lastPasswordReadAt = now
	r.readers = withReader(r.readers, PasswordReader{displayName, entity, now.UTC().Truncate(time.Second)})
	r.countNonTokenRead("", entity, now)
	return first
}

// countsClientSecret reports whether lastNonTokenRead and hours describe reads of a client secret, and not of a password.
func (r *integrationReads) countsClientSecret() bool { return r.lastSecretRevision != "" }

// countNonTokenRead adds a read of the client secret with the given revision, or of a password if the revision is empty. The count starts
// again after a switch between the two, because reads of the one say nothing about the other.
func (r *integrationReads) countNonTokenRead(secretRevision, entity string, now time.Time) {
	if r.countsClientSecret() != (secretRevision != "") {
		r.hours = nil
	}

	r.lastSecretRevision = secretRevision
	r.lastNonTokenRead = now
	slot := r.counter(now.Unix() / 3600)
	slot.count++
	if len(slot.readers) < maxReaders {
		slot.readers[entity] = true
	}
}

func (t *readTracker) getOrCreateReads(name string, now time.Time) *integrationReads {
	t.initOnce(now)
	if t.byName[name] == nil {
		t.byName[name] = &integrationReads{}
	}
	return t.byName[name]
}

// recordTokenRead records a read of a token, and reports whether it is the first in 24 hours.
func (t *readTracker) recordTokenRead(name string, now time.Time) (first bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	r := t.getOrCreateReads(name, now)
	first = now.Sub(r.tokenReads.Last) > account.Day
	at := now.UTC().Truncate(time.Second)
	r.tokenReads = r.tokenReads.With(account.ReadSeries{First: at, Last: at})
	return first
}

// lastReads returns the times of the last reads, from storage or memory, whichever is later.
func (t *readTracker) lastReads(name string, stored cachedRecordEntry) account.Usage {
	last := account.Usage{TokenReads: stored.tokenReads, RecordedSince: stored.ReadsRecordedSince}
	for _, reader := range stored.passwordReaders {
		last.PasswordReadAt = clock.Later(last.PasswordReadAt, reader.LastReadAt)
	}

	t.mu.Lock()
	defer t.mu.Unlock()

	if r, found := t.byName[name]; found {
		last.PasswordReadAt = clock.Later(last.PasswordReadAt, r.lastPasswordReadAt).UTC().Truncate(time.Second)
		last.TokenReads = last.TokenReads.With(r.tokenReads)
	}
	return last
}

// RecordPasswordRead records that a client read the password. If the integration has a signer, the first read in 24 hours notifies
// the scheduler, because the status's severity depends on whether clients use the password or tokens.
func (s *Store) RecordPasswordRead(name string, entry IntegrationEntry, entity, displayName string) {
	if s.cache.credentialReads.recordPasswordRead(name, entity, displayName, clock.Now()) && entry.Signer != "" {
		s.onChange(IntegrationRef(name))
	}
}

// RecordClientSecretRead counts a read of a client secret. It does not count as a password read, which would make it seem that applications still
// need a password that was removed from the integration.
func (s *Store) RecordClientSecretRead(name, secretRevision, entity string) {
	if s.cache.credentialReads.recordClientSecretRead(name, secretRevision, entity, clock.Now()) {
		s.cache.MarkChangedForReport([]string{name}) // the status page shows whether the secret was read
	}
}

// recordClientSecretRead records a read of a client secret, and reports whether it is the first of that secret.
func (t *readTracker) recordClientSecretRead(name, secretRevision, entity string, now time.Time) (first bool) {
	t.mu.Lock()
	defer t.mu.Unlock()

	r := t.getOrCreateReads(name, now)
	first = r.lastSecretRevision != secretRevision
	r.countNonTokenRead(secretRevision, entity, now)
	return first
}

// RecordTokenRead records that an application got a token.
func (s *Store) RecordTokenRead(name string) {
	if s.cache.credentialReads.recordTokenRead(name, clock.Now()) {
		s.cache.MarkChangedForReport([]string{name}) // the password may have become unused
		s.onChange(IntegrationRef(name))
	}
}

// passwordStateReadRecently reports whether a client read password_state within the last account.RotationNotice, and so may still rely on the
// answer.
func (t *readTracker) passwordStateReadRecently(name string, now time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	r, found := t.byName[name]
	return found && now.Sub(r.lastPasswordStateReadAt) < account.RotationNotice
}

// counter returns the counter for an hour. When it adds one, it drops those that have expired, or lie as far ahead of a clock that was set back.
func (r *integrationReads) counter(hour int64) *hourOfReads {
	if i := slices.IndexFunc(r.hours, func(h hourOfReads) bool { return h.hour == hour }); i >= 0 {
		return &r.hours[i]
	}

	r.hours = slices.DeleteFunc(r.hours, func(h hourOfReads) bool { return max(hour-h.hour, h.hour-hour) >= usageHours })
	r.hours = append(r.hours, hourOfReads{hour: hour, readers: map[string]bool{}})
	return &r.hours[len(r.hours)-1]
}

func (t *readTracker) initOnce(now time.Time) {
	if t.byName == nil {
		t.byName = map[string]*integrationReads{}
		t.trackingSince = now
	}
}

// SecretReadStats returns the reads in the last 24 hours of an integration's client secret or, if it has none, of its password.
func (c *Cache) SecretReadStats(name string, now time.Time) SecretReadStats {
	entry, _ := c.EntryOf(name)

	t := &c.credentialReads
	t.mu.Lock()
	defer t.mu.Unlock()

	t.initOnce(now)
	report := SecretReadStats{Since: t.trackingSince}
	r, found := t.byName[name]
	if !found || r.countsClientSecret() != (entry.Client != nil) {
		return report
	}

	report.LastRead = r.lastNonTokenRead
	readers := map[string]bool{}
	for _, slot := range r.hours {
		if now.Unix()/3600-slot.hour < usageHours {
			report.Reads24h += slot.count
			for reader := range slot.readers {
				readers[reader] = true
			}
		}
	}

	report.Readers24h = len(readers)
	return report
}

func (t *readTracker) forget(name string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.byName, name)
}

// RecordPasswordStateQuery records that a client asked for a password's state. A rotation that follows shortly then gives clients advance
// notice.
func (s *Store) RecordPasswordStateQuery(name string) {
	u := &s.cache.credentialReads
	u.mu.Lock()
	defer u.mu.Unlock()
	if r, found := u.byName[name]; found {
		r.lastPasswordStateReadAt = clock.Monotonic()
	}
}

// RecordTTL records that a reader was told to keep a version of the credential until the given time.
func (s *Store) RecordTTL(name string, version int, until time.Time) {
	u := &s.cache.credentialReads
	u.mu.Lock()
	defer u.mu.Unlock()
	if r, found := u.byName[name]; found {
		if last := &r.servedTTLByVersion[version%2]; last.credentialVersion != version || until.After(last.latestTTLExpiry) {
			*last = servedTTLExpiry{version, until}
		}
	}
}

// ReadersMayCacheUntil returns the time until which a reader may keep a version of the credential.
func (c *Cache) ReadersMayCacheUntil(name string, version int) time.Time {
	cached, _ := c.Integration(name)
	return c.readersMayCacheUntil(name, &cached, version)
}

// readersMayCacheUntil is ReadersMayCacheUntil for the integration k. The ttl of a read from before this process started is unknown, so it
// assumes account.MaxCredentialTTL for such reads.
func (c *Cache) readersMayCacheUntil(name string, k *CachedIntegration, version int) (until time.Time) {
	if version < 1 { // a pair's first standby was never served
		return time.Time{}
	}

	replaced := version < k.Entry.CredentialVersion
	for _, reader := range k.passwordReaders {
		read := reader.LastReadAt
		if !read.Before(c.started.Truncate(time.Second)) {
			continue
		}

		switch {
		case replaced: // later reads got a later version
			until = clock.Later(until, clock.Earlier(read, k.Entry.CredentialStoredAt).Add(account.MaxCredentialTTL))
		case k.Entry.CredentialStoredAt.Before(c.started):
			until = clock.Later(until, read.Add(account.MaxCredentialTTL))
		}
	}

	t := &c.credentialReads
	t.mu.Lock()
	defer t.mu.Unlock()

	if r, found := t.byName[name]; found && r.servedTTLByVersion[version%2].credentialVersion == version {
		until = clock.Later(until, r.servedTTLByVersion[version%2].latestTTLExpiry)
	}
	return until
}
