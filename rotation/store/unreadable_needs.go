package store

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// This file decides what an unreadable entry stops, and what stands in for it.
//
// The cache keeps what it last read of such an entry. An integration that it has never read is cached with a zero entry, so that its name
// stays in the status. Check results, histories, health and the key of fingerprints are replaced once they count as damaged. Any other
// entry waits for a person.

// A need is a key that an integration's checks and rotations read.
type need struct {
	key        string
	entry      account.UnreadableEntry
	isReplaced bool // the engine replaces the entry if it is damaged
}

// needsOf returns what the named integration needs, the integration's own entry first. The caller must hold c.mu.
func (c *Cache) needsOf(name string, e IntegrationEntry) []need {
	var needs []need
	for _, ref := range append([]Reference{IntegrationRef(name)}, e.References()...) {
		needs = append(needs, need{key: ref.key(), entry: account.UnreadableEntry{What: "the " + ref.Noun() + " " + ref.Name, Path: ref.Path()}})
	}
	needs = append(needs, need{key: configKey, entry: account.UnreadableEntry{What: "the mount's config", Path: configKey}})

	addLedger := func(user account.ID, username string, owner account.PasswordOwner, side account.Side) {
		entry := account.UnreadableEntry{What: "the count of failed logins of " + username, LedgerOwner: owner, LedgerSide: side}
		needs = append(needs, need{key: ledgerKey(user), entry: entry})
	}
	self := account.PasswordOwner{Kind: account.OwnerIntegration, Name: name}
	addLedger(e.Account(), e.Username, self, account.SideCurrent)
	if e.Standby != nil {
		addLedger(e.Accounts()[1], e.Standby.Username, self, account.SideStandby)
	}
	if d, found := c.directories[e.Directory]; found {
		owner := account.PasswordOwner{Kind: account.OwnerDirectory, Name: e.Directory}
		addLedger(d.Entry.Account(), "the directory "+e.Directory, owner, account.SideCurrent)
	}

	for _, key := range []string{recordPrefix + name, historyPrefix + name, directoryHealthPrefix + e.Directory, fingerprintSaltPath} {
		needs = append(needs, need{key: key, entry: account.UnreadableEntry{What: "the entry " + key}, isReplaced: true})
	}
	return needs
}

// unreadableNeedOf returns the first entry that the named integration needs and storage cannot read, or nil. The caller must hold c.mu.
func (c *Cache) unreadableNeedOf(name string, e IntegrationEntry) *account.UnreadableEntry {
	keys := c.disk.unreadable.all()
	if len(keys) == 0 {
		return nil
	}

	for _, n := range c.needsOf(name, e) {
		if bad, unreadable := keys[n.key]; unreadable && (!bad.damaged || !n.isReplaced) {
			n.entry.Since = bad.since
			n.entry.Damaged = bad.damaged
			return &n.entry
		}
	}
	return nil
}

// CheckReadable returns an error if storage cannot read the entry.
func (c *Cache) CheckReadable(ref Reference) error {
	if bad, unreadable := c.disk.unreadable.all()[ref.key()]; unreadable {
		return fmt.Errorf("read %s from storage: %w", ref.key(), bad.err())
	}
	return nil
}

// ErrNeedsUnreadable begins the error of CheckNeedsReadable.
var ErrNeedsUnreadable = errors.New("storage cannot read")

// CheckNeedsReadable returns an error if storage cannot read an entry that the named integration needs.
func (c *Cache) CheckNeedsReadable(name string) error {
	c.mu.RLock()
	defer c.mu.RUnlock()
	if entry := c.unreadableNeedOf(name, c.integrations[name].Entry); entry != nil {
		return fmt.Errorf("%w %s: for the next step, run `vault read MOUNT/status/%s`", ErrNeedsUnreadable, entry.What, name)
	}
	return nil
}

// checkReferencesKnown returns an error while an entry that may refer to ref is set aside.
func (c *Cache) checkReferencesKnown(ref Reference) error {
	if !slices.Contains([]EntryKind{KindPolicy, KindDirectory, KindSigner}, ref.Kind) {
		return nil
	}

	for key, bad := range c.disk.unreadable.all() {
		noun, name, _ := strings.Cut(key, "/")
		other := Reference{EntryKind(noun + "/"), name}
		if !bad.damaged && other != ref && slices.Contains([]EntryKind{KindIntegration, KindDirectory, KindSigner}, other.Kind) {
			return usererror.New(usererror.TryAgain, "nothing was deleted, because storage cannot read the %s %s, which may use this %s. Try "+
				"again in ten minutes", other.Noun(), other.Name, ref.Noun())
		}
	}
	return nil
}

// IsDamaged reports whether the entry is damaged. Such an entry has nothing left to lose, so nothing prevents its deletion.
func (c *Cache) IsDamaged(ref Reference) bool { return c.disk.unreadable.all()[ref.key()].damaged }

// WithUnreadableNames returns the sorted names together with those of the unreadable entries of one kind.
func (c *Cache) WithUnreadableNames(kind EntryKind, names []string) []string {
	for key := range c.disk.unreadable.all() {
		if name, found := strings.CutPrefix(key, string(kind)); found {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// deleteIfDamaged deletes a damaged entry, so that it can be written again.
func (s *Store) deleteIfDamaged(ctx context.Context, ref Reference) error {
	if !s.cache.IsDamaged(ref) {
		return nil
	}
	return s.Update(ctx, ref, func(tx *EntryWriter) error { return tx.Delete(ctx, ref) })
}

// unknownLedger returns the ledger that stands in for one that cannot be read. Nobody knows how near the account is to a lock, so it has
// the count at which no login is sent.
func unknownLedger() lockout.Ledger { return lockout.Ledger{ReaderFailures: lockout.MaxInARow} }

// ledgerLocked returns a user's cached ledger. The caller must hold c.mu.
func (c *Cache) ledgerLocked(user account.ID) lockout.Ledger {
	ledger, cached := c.ledgers[user]
	if bad, unreadable := c.disk.unreadableLedger(user); bad.damaged || (unreadable && !cached) {
		return unknownLedger()
	}
	return ledger
}

func (s jsonStorage) unreadableLedger(user account.ID) (bad unreadableKey, unreadable bool) {
	if keys := s.unreadable.all(); len(keys) > 0 { // saves the hash of the key in the usual case
		bad, unreadable = keys[ledgerKey(user)]
	}
	return bad, unreadable
}

// DeleteLedgerIfDamaged deletes a user's ledger if it is damaged. Call it only after an operator has confirmed that Oracle counts from 0.
func (s *Store) DeleteLedgerIfDamaged(ctx context.Context, user account.ID) error {
	if _, err := s.disk.get(ctx, ledgerKey(user), &ledgerEntry{}); !errors.Is(err, ErrDamaged) {
		return err
	}
	return s.DeleteLedger(ctx, user)
}
