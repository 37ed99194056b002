package store

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// For the audit, a password is at least as old as the time for which Vault has held it. Each stored password therefore has an
// account.AuditAge, which only this file sets. When a password leaves an integration, its age goes into the audit event, and from
// there to a key that is named after its fingerprint. That key is deleted together with the event.

// An ageKeeper is the part of a Store that keeps these ages.
type ageKeeper struct{ store *Store }

// A formerPasswordEntry is stored under former_password/ and the fingerprint of the password:
//
//	{"storage_version": 1, "age": {"held_since": "2026-12-05T09:00:00Z", "source": "engine"},
//	 "event_id": "2027-01-04/090000.000000000-0000000d-EBIRXV"}
type formerPasswordEntry struct {
	header
	Age     account.AuditAge `json:"age"`
	EventID string           `json:"event_id"` // the last event in which the password left an integration
}

// passwords returns pointers to the current account and a pair's standby.
func (e *IntegrationEntry) passwords() []*PasswordsEntry {
	if e.Standby == nil {
		return []*PasswordsEntry{&e.PasswordsEntry}
	}
	return []*PasswordsEntry{&e.PasswordsEntry, e.Standby}
}

// ageOf returns the age of one of the entry's passwords. Earlier releases stored none, so it is then derived from the entry's other times.
func (e *IntegrationEntry) ageOf(p *PasswordsEntry) account.AuditAge {
	held := cmp.Or(e.BecameCurrent, e.Modified)
	switch {
	case e.Invalidated || e.Forgotten || e.Invalidation.Result == account.ResultVerified:
		return account.AuditAge{Gone: e.Retired()}
	case p.Age != account.AuditAge{} || (e.NoPassword && !e.Retired()):
		return p.Age
	case e.NoPassword:
		return account.AuditAge{HeldSince: held, Source: SetAssumed}
	}

	if p == e.Standby { // the standby's password was stored by the last write or earlier, or else by the engine
		held = e.Modified
		if p.PasswordSetSource != SetByOperator {
			held = p.PasswordSetTime
		}
	}
	return account.AuditAge{HeldSince: held}.WithDate(p.PasswordSetTime, p.PasswordSetSource, e.Modified)
}

// anyPod returns an ID for the user that omits the pod, so that a password keeps its age when the pod gets another address.
func (e PasswordsEntry) anyPod() account.ID { return account.IDOf(e.Username, "") }

func (e PasswordsEntry) samePassword(other *PasswordsEntry) bool {
	return !e.Password.IsZero() && e.Password.Equal(other.Password) && e.anyPod() == other.anyPod()
}

// currentAges returns the age of each of the entry's passwords, with the date that the directory last showed. If a password has never
// logged in, that date may be another password's, so it must not be stored: verifiedOnly leaves it out.
func currentAges(entry *IntegrationEntry, user *account.Snapshot, verifiedOnly bool) (ages []account.AuditAge) {
	for _, p := range entry.passwords() {
		age := entry.ageOf(p)
		if user != nil && !entry.NoPassword {
			set, byDirectory := user.PasswordSet()
			// Use the date from before the running rotation, because the directory may already show the date of the new password.
			if progress := entry.Rotation.progress(); user.Standby == nil && !progress.Served && !progress.SetBefore.IsZero() {
				set = progress.SetBefore
				byDirectory = true
			}
			trusted := byDirectory && (p.LoggedIn || !verifiedOnly)
			if trusted && !set.After(age.HeldSince) { // a later date may be that of the next password
				age = age.WithDirectoryDate(set)
			}
			user = user.Standby
		}

		ages = append(ages, age)
	}

	return ages
}

// carryAges sets the ages of the passwords in next, and returns the passwords of old that next lacks. For a deletion, next is empty.
func (k ageKeeper) carryAges(ctx context.Context, name string, old, next *IntegrationEntry) (former []account.FormerPassword, err error) {
	var snapshot *account.Snapshot
	if cached, found := k.store.cache.Cached(name); found && cached.Entry.ID == old.ID && cached.Entry.Revision == old.Revision {
		snapshot = new(k.store.cache.SnapshotOfCached(name, cached))
	}

	ages := currentAges(old, snapshot, true)
	if next.Standby != nil {
		next.Standby = new(*next.Standby) // the caller may share it with old
	}

	for i, p := range old.passwords() {
		if p.Password.IsZero() || slices.ContainsFunc(next.passwords(), p.samePassword) {
			continue
		}
		fingerprint, err := k.store.fingerprints.of(ctx, p.anyPod(), p.Password.Value)
		if err != nil {
			return nil, err
		}
		former = append(former, account.FormerPassword{Fingerprint: fingerprint, Age: ages[i]})
	}

	now := clock.Now().UTC()
	for _, p := range next.passwords() {
		p.Age = account.AuditAge{}
		if p.Password.IsZero() {
			if i := slices.IndexFunc(old.passwords(), func(o *PasswordsEntry) bool { return o.anyPod() == p.anyPod() }); i >= 0 {
				p.Age = ages[i] // a retired password keeps ageing in Oracle
			} else {
				p.Age.Gone = next.Retired() // the retired password was another user's
			}
			continue
		}

		if i := slices.IndexFunc(old.passwords(), p.samePassword); i >= 0 {
			p.Age = ages[i]
		} else if p.Age, err = k.earlierAge(ctx, name, old, p); err != nil {
			return nil, err
		}

		p.Age.HeldSince = cmp.Or(p.Age.HeldSince, now)
		p.Age = p.Age.WithDate(p.PasswordSetTime, p.PasswordSetSource, now).WithDirectoryDate(k.verifiedDate(ctx, next.ServerURL, p))
	}

	return former, nil
}

// verifiedDate returns the date that the identity domain showed when Oracle last accepted the password, or zero.
func (k ageKeeper) verifiedDate(ctx context.Context, serverURL string, p *PasswordsEntry) time.Time {
	user := account.IDOf(p.Username, serverURL)
	ledger := k.store.cache.LedgerOf(user)
	if ledger.AcceptedPasswordSet.IsZero() {
		return time.Time{}
	}
	if fingerprint, err := k.store.fingerprints.of(ctx, user, p.Password.Value); err != nil || fingerprint != ledger.AcceptedPassword {
		return time.Time{}
	}
	return ledger.AcceptedPasswordSet
}

// lacksDirectoryDate reports whether the login that Oracle just accepted has shown a date that the password's age does not include yet.
func (k ageKeeper) lacksDirectoryDate(entry *IntegrationEntry, p *PasswordsEntry) bool {
	age := entry.ageOf(p)
	dated := age.WithDirectoryDate(k.store.cache.LedgerOf(account.IDOf(p.Username, entry.ServerURL)).AcceptedPasswordSet)
	return dated.Source != age.Source
}

// earlierAge returns the age of a password that Vault has held before, or holds for the same user name at another address. It is zero for
// any other password.
func (k ageKeeper) earlierAge(ctx context.Context, name string, old *IntegrationEntry, p *PasswordsEntry) (account.AuditAge, error) {
	if p.Own && old.Rotation.Progress != nil && old.Rotation.Progress.Password.Equal(p.Password) { // the running rotation generated it
		return account.AuditAge{}, nil
	}

	for _, owner := range ownersOnAnyPod(k.store.cache, p.anyPod(), name) {
		other, err := k.store.Integration(ctx, owner)
		if StorageFailed(err) {
			return account.AuditAge{}, err
		}
		if i := slices.IndexFunc(other.passwords(), p.samePassword); i >= 0 {
			return other.ageOf(other.passwords()[i]), nil
		}
	}

	fingerprint, err := k.store.fingerprints.of(ctx, p.anyPod(), p.Password.Value)
	if err != nil {
		return account.AuditAge{}, err
	}

	for _, event := range slices.Backward(old.Audit) { // a crash may have kept these events from being copied
		for _, former := range event.FormerPasswords {
			if former.Fingerprint == fingerprint && event.Time.After(k.store.auditCutoff()) {
				return former.Age, nil
			}
		}
	}

	var entry formerPasswordEntry
	if _, err := k.store.disk.get(ctx, formerPasswordPrefix+string(fingerprint), &entry); StorageFailed(err) {
		return account.AuditAge{}, err
	}
	return entry.Age, nil
}

// WasStored reports whether the password has left an integration of a user of this name, within the audit record's retention.
func (s *Store) WasStored(ctx context.Context, p PasswordsEntry) (bool, error) {
	fingerprint, err := s.fingerprints.of(ctx, p.anyPod(), p.Password.Value)
	if err != nil {
		return false, err
	}
	found, err := s.disk.get(ctx, formerPasswordPrefix+string(fingerprint), &formerPasswordEntry{})
	if StorageFailed(err) {
		return false, err
	}
	return found, nil
}

// ownersOnAnyPod returns the integrations, other than the named one, that have this user name on some pod.
func ownersOnAnyPod(c *Cache, user account.ID, except string) (names []string) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	for id, name := range c.owners {
		if strings.HasPrefix(string(id), string(user)) && name != except {
			names = append(names, name)
		}
	}
	return names
}

// saveFormerPasswords stores the ages of the passwords that left an integration in this event.
func (k ageKeeper) saveFormerPasswords(ctx context.Context, event account.AuditEvent) error {
	for _, former := range event.FormerPasswords {
		entry := formerPasswordEntry{Age: former.Age, EventID: event.ID}
		if err := k.store.disk.write(ctx, formerPasswordPrefix+string(former.Fingerprint), &entry); err != nil {
			return err
		}
	}
	return nil
}

// deleteFormerPasswords deletes what saveFormerPasswords stored for the event with this ID, unless a later event has stored it again.
func (k ageKeeper) deleteFormerPasswords(ctx context.Context, id string) error {
	var audit auditEntry
	if _, err := k.store.disk.get(ctx, auditPrefix+id, &audit); StorageFailed(err) {
		return err
	}

	for _, former := range audit.Event.FormerPasswords {
		var entry formerPasswordEntry
		key := formerPasswordPrefix + string(former.Fingerprint)
		_, err := k.store.disk.get(ctx, key, &entry)
		if errors.Is(err, ErrDamaged) || (err == nil && entry.EventID <= id) {
			err = k.store.disk.write(ctx, key, nil)
		}
		if err != nil {
			return err
		}
	}

	return nil
}

// UserFacts returns what the audit knows about the password of an integration's current user, and then about that of its standby.
func UserFacts(entry IntegrationEntry, snapshot account.Snapshot) (users []account.UserFacts) {
	user := &snapshot
	passwords := entry.passwords()
	for i, age := range currentAges(&entry, user, false) {
		rules := user.Rules()
		facts := account.UserFacts{
			Username:            passwords[i].Username,
			MaxAgeSeconds:       int64(rules.MaxAge / time.Second),
			MaxAgeFromDirectory: rules.FromDirectory,
		}
		if !age.HeldSince.IsZero() {
			facts.SetTime = age.SetTime()
			facts.SetSource = age.Source
			facts.HeldSince = age.HeldSince
			facts.Withdrawn = age.Withdrawn
			facts.Unverified = !entry.NoPassword && !passwords[i].LoggedIn
			facts.Retired = entry.NoPassword
		}

		users = append(users, facts)
		user = cmp.Or(user.Standby, user)
	}

	return users
}

// passwordFacts returns the policy, the users and the password age of a cached integration.
func passwordFacts(c *Cache, name string) account.PasswordFacts {
	cached, found := c.Cached(name)
	if !found {
		return account.PasswordFacts{}
	}

	snapshot := c.SnapshotOfCached(name, cached)
	facts := snapshot.Policy.AuditFacts(cached.Entry.Policy)
	facts.ServerURL = cached.Entry.ServerURL
	facts.Users = UserFacts(cached.Entry, snapshot)
	facts.MaxAgeSeconds = facts.Users[0].MaxAgeSeconds
	facts.MaxAgeFromDirectory = facts.Users[0].MaxAgeFromDirectory
	if cached.Entry.NoPassword {
		return facts
	}

	for _, user := range facts.Users {
		if facts.SetTime.IsZero() || user.SetTime.Before(facts.SetTime) {
			facts.SetTime = user.SetTime
		}
		// Keep SetAssumed once it is set: if either password of a pair has an unknown age, the pair's greatest age is unknown too.
		if facts.SetSource != SetAssumed {
			facts.SetSource = user.SetSource
		}
	}

	return facts
}
