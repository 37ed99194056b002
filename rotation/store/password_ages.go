package store

import (
	"context"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// For the audit, a password is at least as old as the time for which Vault has held it. No write resets that time, even if it states a new
// date, changes the address, exchanges the accounts of a pair, or deletes the integration and creates it again.
//
// So each stored password has an account.AuditAge, which assignPasswordAges sets. The age follows the password, which is
// recognised by its text and its user name. On each write of an integration, assignPasswordAges looks for every password in these
// places, and takes the first age that it finds:
//
//  1. the entry that the write replaces
//  2. another integration of the same user name, at another address
//  3. the passwords that have left an integration (former_passwords.go)
//
// A password that is in none of these places is new, and its age begins with this write. A password that the running rotation has generated
// is known to be new, so places 2 and 3 are skipped for it. password_facts.go reports the ages.

// A passwordWithAge is a password of the entry that a write replaces, with its age at that time.
type passwordWithAge struct {
	*PasswordsEntry
	age account.AuditAge
}

// carryAges carries the ages of an entry's passwords and secrets through a write, and returns those that leave the entry.
func (s *Store) carryAges(ctx context.Context, name string, old, next storedStruct) ([]account.FormerPassword, error) {
	switch next := next.(type) {
	case *IntegrationEntry:
		return s.assignPasswordAges(ctx, name, old.(*IntegrationEntry), next)
	case *DirectoryEntry:
		return s.directorySecretRemovedByWrite(ctx, old.(*DirectoryEntry), next)
	}
	return nil, nil
}

// assignPasswordAges sets the age of each password in next, which is about to replace old. It returns the passwords that leave the
// integration with this write. For a deletion, next is empty.
func (s *Store) assignPasswordAges(ctx context.Context, name string, old, next *IntegrationEntry) ([]account.FormerPassword, error) {
	oldPasswords := s.passwordsWithAges(name, old)
	if next.Standby != nil {
		next.Standby = new(*next.Standby) // copy the standby before changing it, because old may have the same pointer
	}

	leaving, err := s.passwordsRemovedByWrite(ctx, oldPasswords, next)
	if err != nil {
		return nil, err
	}

	leavingSecret, err := s.setClientSecretAuditAge(ctx, name, old, next)
	if err != nil {
		return nil, err
	}

	now := clock.Now()
	for _, p := range next.passwords() {
		if p.Password.IsZero() {
			p.Age = ageForTokenOnlyUser(p, oldPasswords, next.PasswordRetired())
			continue
		}

		age, kept := findPasswordAge(oldPasswords, p)
		if !kept {
			if age, err = s.ageOfIncomingPassword(ctx, name, old, p); err != nil {
				return nil, err
			}
		}
		if age.FirstStoredAt.IsZero() {
			age.FirstStoredAt = now
		}

		// Add the password's date as the write states it, and as the identity domain showed it when the password last logged in.
		age = age.WithDate(p.PasswordSetTime, p.PasswordSetSource, now)
		p.Age = age.WithDirectoryDate(s.domainPasswordDateAtLogin(ctx, next.ServerURL, p))
	}
	return append(leaving, leavingSecret...), nil
}

// passwordsWithAges returns the passwords of a stored entry, with the ages that a write carries over.
func (s *Store) passwordsWithAges(name string, entry *IntegrationEntry) []passwordWithAge {
	// The cached snapshot has the password dates that the directory last showed. Use it only if the cache holds this revision of the entry.
	var snapshot *account.Snapshot
	cached, found := s.cache.Integration(name)
	if found && cached.Entry.ID == entry.ID && cached.Entry.Revision == entry.Revision {
		snapshot = new(s.cache.SnapshotOfCached(name, cached))
	}

	var aged []passwordWithAge
	for _, p := range entry.passwords() {
		// Use the directory's date only if the stored password has logged in. Otherwise the date may belong to another password.
		age := entry.ageOf(p)
		if p.StoredPasswordEverWorked {
			age = entry.observedAgeOf(p, entry.snapshotOf(p, snapshot))
		}
		aged = append(aged, passwordWithAge{p, age})
	}
	return aged
}

// passwordsRemovedByWrite returns those of the old passwords that next does not hold.
func (s *Store) passwordsRemovedByWrite(ctx context.Context, old []passwordWithAge, next *IntegrationEntry) ([]account.FormerPassword, error) {
	var leaving []account.FormerPassword
	for _, p := range old {
		if p.Password.IsZero() || slices.ContainsFunc(next.passwords(), p.samePassword) {
			continue
		}

		fingerprint, err := s.fingerprintOnAnyPod(ctx, p.PasswordsEntry)
		if err != nil {
			return nil, err
		}
		leaving = append(leaving, account.FormerPassword{Fingerprint: fingerprint, Age: p.age})
	}
	return leaving, nil
}

// findPasswordAge looks for p's password among the old passwords. It returns that password's age, and reports whether it was found.
func findPasswordAge(old []passwordWithAge, p *PasswordsEntry) (account.AuditAge, bool) {
	for _, o := range old {
		if p.samePassword(o.PasswordsEntry) {
			return o.age, true
		}
	}
	return account.AuditAge{}, false
}

// ageForTokenOnlyUser returns the audit age to store for a user that has tokens but no stored password. The argument retired says whether
// the integration has ever held a password.
func ageForTokenOnlyUser(p *PasswordsEntry, old []passwordWithAge, retired bool) account.AuditAge {
	for _, o := range old {
		if o.userIDWithoutPod() == p.userIDWithoutPod() {
			return o.age // a retired password keeps ageing in Oracle
		}
	}
	return account.AuditAge{NoValidPassword: retired} // the user is new, so any retired password was another user's
}

// ageOfIncomingPassword returns the age of a password that a write adds to the named integration; old is the entry before the write. The
// age is zero unless another integration holds the password, or Vault has held it before.
func (s *Store) ageOfIncomingPassword(ctx context.Context, name string, old *IntegrationEntry, p *PasswordsEntry) (account.AuditAge, error) {
	rotation := old.Rotation.Progress
	justGenerated := p.PasswordGenerated && rotation != nil && rotation.Password.Equal(p.Password)
	if justGenerated {
		return account.AuditAge{}, nil
	}

	for _, owner := range ownersOnAnyPod(s.cache, p.userIDWithoutPod(), name) {
		other, err := s.Integration(ctx, owner)
		if StorageFailed(err) {
			return account.AuditAge{}, err
		}
		if client := other.ClientLogin(); p.samePassword(&client.PasswordsEntry) {
			return other.Client.Age, nil
		}
		for _, held := range other.passwords() {
			if p.samePassword(held) {
				return other.ageOf(held), nil
			}
		}
	}

	return s.passwordAgeWhenRemoved(ctx, p, old.Audit)
}

// RecallPasswordAuditAge returns the audit age of a password that a write adds to the named integration, or zero if Vault has never held
// it. It needs old, the stored entry, because after a crash the audit events in that entry may be the only record of the password's earlier
// removal.
func (s *Store) RecallPasswordAuditAge(ctx context.Context, name string, old IntegrationEntry, p PasswordsEntry) (account.AuditAge, error) {
	// The search computes a fingerprint, which would create the fingerprint key. The write may still be refused, and must not create it.
	if found, err := s.HasFingerprintKey(ctx); !found {
		return account.AuditAge{}, err
	}
	return s.ageOfIncomingPassword(ctx, name, &old, &p)
}

// ownersOnAnyPod returns the integrations, other than the named one, that have this user name on some pod.
func ownersOnAnyPod(c *Cache, user account.ID, except string) (names []string) {
	c.mu.RLock()
	defer c.mu.RUnlock()

	for id, name := range c.integrationNameByAccount {
		if strings.HasPrefix(string(id), string(user)) && name != except {
			names = append(names, name)
		}
	}
	return names
}

// domainPasswordDateAtLogin returns the date that the identity domain showed when Oracle last accepted the password, or zero.
func (s *Store) domainPasswordDateAtLogin(ctx context.Context, serverURL string, p *PasswordsEntry) time.Time {
	user := account.IDOf(p.Username, serverURL)
	ledger := s.cache.LedgerOf(user)
	if ledger.AcceptedPasswordSetAt.IsZero() {
		return time.Time{}
	}

	// The ledger's date belongs to the last password that Oracle accepted, so check that this was p's password.
	fingerprint, err := s.fingerprints.fingerprint(ctx, user, p.Password.Value)
	if err != nil || fingerprint != ledger.AcceptedPassword {
		return time.Time{}
	}
	return ledger.AcceptedPasswordSetAt
}

// ageNeedsDirectoryDate reports whether the ledger has a password date from the directory, noted at the last accepted login, that p's audit
// age does not include yet.
func (s *Store) ageNeedsDirectoryDate(entry *IntegrationEntry, p *PasswordsEntry) bool {
	age := entry.ageOf(p)
	ledger := s.cache.LedgerOf(account.IDOf(p.Username, entry.ServerURL))
	return age.WithDirectoryDate(ledger.AcceptedPasswordSetAt).Source != age.Source
}

// ageOf returns the age of one of the entry's passwords, as far as the entry itself shows it.
func (e *IntegrationEntry) ageOf(p *PasswordsEntry) account.AuditAge {
	invalidated := e.OldPasswordsInvalidated || e.LastInvalidation.Result == account.ResultVerified
	if invalidated || e.PasswordResetWaived {
		return account.AuditAge{NoValidPassword: e.PasswordRetired()}
	}
	return p.Age
}

// observedAgeOf returns the age of one of the entry's passwords, like ageOf, and adds the date that the directory last showed for it. The
// argument user is the snapshot of the password's account, and may be nil.
func (e *IntegrationEntry) observedAgeOf(p *PasswordsEntry, user *account.Snapshot) account.AuditAge {
	age := e.ageOf(p)
	if user == nil || e.NoPassword {
		return age
	}

	set, byDirectory := user.PasswordSet()

	// During a rotation the directory may already show the date of the new password, so use the date that the rotation saved beforehand.
	rotation := e.Rotation.progress()
	isRotatingAccount := user.Standby == nil // true for a single account and for the standby of a pair, which rotations change
	if isRotatingAccount && !rotation.NewPasswordServed && !rotation.OldPasswordSetAt.IsZero() {
		set = rotation.OldPasswordSetAt
		byDirectory = true
	}

	if !byDirectory || set.After(age.FirstStoredAt) { // a date after Vault stored the password may belong to a newer password
		return age
	}
	return age.WithDirectoryDate(set)
}

// passwords returns pointers to the current account and a pair's standby.
func (e *IntegrationEntry) passwords() []*PasswordsEntry {
	if e.Standby == nil {
		return []*PasswordsEntry{&e.PasswordsEntry}
	}
	return []*PasswordsEntry{&e.PasswordsEntry, e.Standby}
}

// snapshotOf returns the part of the integration's snapshot that describes the account p, or nil if there is none.
func (e *IntegrationEntry) snapshotOf(p *PasswordsEntry, integration *account.Snapshot) *account.Snapshot {
	if integration != nil && p == e.Standby {
		return integration.Standby
	}
	return integration
}

// userIDWithoutPod returns an ID for the user that omits the pod, so that a password keeps its age when the pod gets another address.
func (e PasswordsEntry) userIDWithoutPod() account.ID { return account.IDOf(e.Username, "") }

// SameUser reports whether both entries have the same user name.
func (e PasswordsEntry) SameUser(other PasswordsEntry) bool {
	return e.userIDWithoutPod() == other.userIDWithoutPod()
}

// samePassword reports whether both entries hold the same password for the same user name.
func (e PasswordsEntry) samePassword(other *PasswordsEntry) bool {
	return !e.Password.IsZero() && e.Password.Equal(other.Password) && e.SameUser(*other)
}
