package store

import (
	"cmp"
	"context"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// FormerUsernames returns the sorted names of the former users.
func (e IntegrationEntry) FormerUsernames() (names []string) {
	for _, user := range e.Former {
		names = append(names, user.Username)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// FormerAccounts returns the accounts of the former users.
func (e IntegrationEntry) FormerAccounts() (accounts []account.ID) {
	for _, user := range e.Former {
		accounts = append(accounts, e.accountOf(user))
	}
	return accounts
}

func (e IntegrationEntry) accountOf(user account.FormerUser) account.ID {
	return account.IDOf(user.Username, cmp.Or(user.ReplacedOnServerURL, e.ServerURL))
}

// PasswordRetired reports whether the integration once held a password for its user, and that password was removed. The removal increments
// LoginRevision, which distinguishes this case from an integration that never had a password.
func (e IntegrationEntry) PasswordRetired() bool { return e.NoPassword && e.LoginRevision > 0 }

// WithFormerUsers returns next, the result of an operator's write, with Former set to the users that this write or earlier writes have
// removed from the integration.
func WithFormerUsers(old, next IntegrationEntry, now time.Time) IntegrationEntry {
	// List every user whose password applications may have read: the former users, and the accounts of old. ReplacedOnServerURL marks a
	// user that may belong to somebody else, so that the engine does not reset its password.
	users := slices.Clone(old.Former)
	existed := old.ID != ""
	retiredMayWork := old.PasswordRetired() && !old.OldPasswordsInvalidated && !old.PasswordResetWaived
	if existed && (!old.NoPassword || retiredMayWork) {
		users = append(users, account.FormerUser{Username: old.Username, RemovedAt: now, ReplacedOnServerURL: old.ServerURL})
	}
	nextClient := next.ClientLogin()
	// A client secret that stays the same has not been removed, even if the identity domain's address changes.
	if old.Client != nil && !old.ClientLogin().samePassword(&nextClient.PasswordsEntry) {
		users = append(users, account.FormerUser{Username: old.Username, RemovedAt: now, ReplacedOnServerURL: old.Client.DomainURL, IsOAuthClient: true})
	}
	if old.Standby != nil {
		standby := account.FormerUser{Username: old.Standby.Username, RemovedAt: now, NeverLoggedIn: !old.Standby.AnyPasswordEverWorked}
		if next.Standby != nil { // next is still a pair, so a standby that it lacks was replaced and not just removed
			standby.ReplacedOnServerURL = old.ServerURL
		}
		users = append(users, standby)
	}

	// The listed users that next no longer has become its former users.
	next.Former = nil
	for _, user := range users {
		if next.accountOf(user) != old.accountOf(user) { // the write changes the pod, but this user belongs to the old one
			user.ReplacedOnServerURL = old.ServerURL
		}
		if !next.stillHas(user) {
			next.Former = append(next.Former, user)
		}
	}

	// What is known about a retired password applies only while the same account stays without a password.
	if !next.NoPassword || next.Account() != old.Account() {
		next.OldPasswordsInvalidated = false
		next.LastInvalidation = account.InvalidationAttempt{}
		next.PasswordResetWaived = false
		next.RetiredAfterLoginsEndedAt = time.Time{}
	}
	return next
}

// stillHas reports whether the entry still uses the user's account or, if user is an OAuth client, still holds a secret of that client.
func (e IntegrationEntry) stillHas(user account.FormerUser) bool {
	if client := e.ClientLogin(); user.IsOAuthClient {
		return client.Username == user.Username && client.DomainURL == user.ReplacedOnServerURL
	}
	return slices.Contains(e.Accounts(), e.accountOf(user))
}

// PasswordResetCoversOwnUser reports whether invalidating the integration's old passwords includes its own user, besides its former users.
// That is so if the integration has only tokens. One with a client secret must also have held the user's password before.
func (e IntegrationEntry) PasswordResetCoversOwnUser() bool {
	return e.NoPassword && !e.Watched() && (e.Client == nil || e.PasswordRetired())
}

// RemoveFormerUser removes the named user from the former users. If the name is instead that of the integration's own user, and the
// integration has no password, it sets PasswordResetWaived. It reports whether it found the user.
func (e *IntegrationEntry) RemoveFormerUser(username string) bool {
	named := func(user account.FormerUser) bool {
		return account.IDOf(user.Username, "") == account.IDOf(username, "")
	}
	found := slices.ContainsFunc(e.Former, named)
	e.Former = slices.DeleteFunc(slices.Clone(e.Former), named)
	if !found && e.NoPassword && named(account.FormerUser{Username: e.Username}) {
		e.PasswordResetWaived = true
		found = true
	}
	return found
}

// ListPasswordResetTargets returns the users that an invalidation considers, whose passwords Vault does not hold: the integration's own user if
// PasswordResetCoversOwnUser is true, and its former users.
func (c *Cache) ListPasswordResetTargets(name string, entry IntegrationEntry) (targets []account.PasswordResetTarget) {
	if entry.PasswordResetCoversOwnUser() {
		targets = append(targets, account.PasswordResetTarget{
			FormerUser:          account.FormerUser{Username: entry.Username, LastInvalidation: entry.LastInvalidation},
			StillUsedWithTokens: true,
			PasswordNeverStored: !entry.PasswordRetired(),
			PasswordResetWaived: entry.PasswordResetWaived,
			UsedByOtherEntry:    c.usedByOther(entry.Account(), name),
		})
	}

	for _, user := range entry.Former {
		if !user.IsOAuthClient {
			targets = append(targets, account.PasswordResetTarget{FormerUser: user, UsedByOtherEntry: c.usedByOther(entry.accountOf(user), name)})
		}
	}

	// Describe each target as if it were the integration's only user, so that the directory's allowlists are checked for that user.
	loginsEnded := c.podEndedPasswords(name, clock.Now())
	for i, target := range targets {
		asUser := entry
		asUser.Username = target.Username
		asUser.Standby = nil

		targets[i].PodEndedPasswordLogins = loginsEnded
		targets[i].Integration = c.SnapshotWithoutCheckResults(name, asUser).Integration
		targets[i].Ledger = c.LedgerOf(entry.accountOf(target.FormerUser))
	}

	return targets
}

// usedByOther reports whether a directory, or an integration other than the named one, logs in with an account.
func (c *Cache) usedByOther(user account.ID, name string) bool {
	c.mu.RLock()
	defer c.mu.RUnlock()
	owner, owned := c.integrationNameByAccount[user]
	return (owned && owner != name) || c.directoryCountByAccount[user] > 0
}

// OldPasswordsStillInvalid reports whether an integration's old passwords were invalidated, and no directory has shown that the user's password
// was changed afterwards.
func (c *Cache) OldPasswordsStillInvalid(entry IntegrationEntry) bool {
	return entry.OldPasswordsInvalidated && (entry.LastInvalidation.BeganAt.IsZero() || !c.LedgerOf(entry.Account()).PasswordChangedSinceLogin())
}

// podEndedPasswords reports whether the pod of an integration seems to accept no password logins any more.
func (c *Cache) podEndedPasswords(name string, now time.Time) bool {
	entry, _ := c.EntryOf(name)
	snapshot, _ := c.Snapshot(name)
	retiredAfterEnd := c.NamesWith(func(e IntegrationEntry) bool {
		return e.ServerURL == entry.ServerURL && e.RetiredAfterLoginsEndedAt.After(snapshot.PodPasswordLoginAt)
	})
	found := len(retiredAfterEnd) > 0 || slices.ContainsFunc(c.integrationsWithLoginsEnded(entry.ServerURL), func(other string) bool {
		s, _ := c.Snapshot(other)
		return s.DomainShowsLoginsEnded()
	})
	workedSince := slices.ContainsFunc(c.NamesWith(func(e IntegrationEntry) bool { return e.ServerURL == entry.ServerURL }), func(other string) bool {
		return c.unheldPasswordWorkedAfter(other, snapshot.PasswordLoginsEndAt)
	})
	return snapshot.PodEndedPasswordLogins(found, workedSince, now)
}

// unheldPasswordWorkedAfter reports whether a password that an integration no longer holds still worked after the given time: one that
// proved an invalidation, or one that was retired later without having been refused. The check records forget such logins.
func (c *Cache) unheldPasswordWorkedAfter(name string, at time.Time) bool {
	entry, _ := c.EntryOf(name)
	for _, user := range append(entry.FormerAccounts(), entry.Account()) {
		if c.LedgerOf(user).PasswordReplacedAfter(at) {
			return true
		}
	}

	ledger := c.LedgerOf(entry.Account())
	provedAfter := entry.LastInvalidation.Result == account.ResultVerified && entry.LastInvalidation.BeganAt.After(at)
	retiredAfter := entry.PasswordRetired() && entry.CredentialStoredAt.After(at)
	neverRefused := ledger.AcceptedPassword != "" && !ledger.RejectedSince(ledger.AcceptedPassword, time.Time{})
	return provedAfter || (retiredAfter && neverRefused)
}

// SaveInvalidation stores the progress of the invalidation of a user's password, together with its audit event. The argument loaded is the
// entry as it was when the invalidation was planned. If a write has since changed the pod or removed the user, the first step
// (ResultRequested) fails with ErrConcurrentChange.
func (s *Store) SaveInvalidation(
	ctx context.Context, name string, loaded IntegrationEntry, username string, step account.InvalidationAttempt, why account.RotationFailure,
) error {
	event := account.AuditEvent{Kind: account.AuditInvalidation, Username: username, Result: step.Result, Reason: why}
	return s.editIntegration(ctx, name, loaded, func(entry *IntegrationEntry) error {
		former := slices.IndexFunc(entry.Former, func(user account.FormerUser) bool { return user.Username == username && user.ReplacedOnServerURL == "" })
		switch {
		case entry.ServerURL == loaded.ServerURL && entry.NoPassword && entry.Username == username:
			entry.LastInvalidation = step
			entry.PasswordResetWaived = false
		case entry.ServerURL == loaded.ServerURL && former >= 0:
			entry.Former[former].LastInvalidation = step
		case step.Result == account.ResultRequested:
			return ErrConcurrentChange
		}

		entry.OldPasswordsInvalidated = false
		return nil
	}, event)
}

// MarkOldPasswordsInvalidated records that all old passwords of an integration were proved to be invalid. It returns ErrConcurrentChange if
// the entry was replaced or its former users changed since the caller read loaded, or if its own user has no verified invalidation.
func (s *Store) MarkOldPasswordsInvalidated(ctx context.Context, name string, loaded IntegrationEntry) error {
	return s.editIntegration(ctx, name, loaded, func(entry *IntegrationEntry) error {
		if entry.LastInvalidation.Result != account.ResultVerified || !slices.Equal(entry.FormerUsernames(), loaded.FormerUsernames()) {
			return ErrConcurrentChange
		}
		entry.OldPasswordsInvalidated = true
		return nil
	})
}

// editIntegration applies edit to the stored integration and stores the result. It returns ErrConcurrentChange if the stored entry does not
// have the ID of loaded. It adds the given events to the audit record or, if there are none, events for the changed fields.
func (s *Store) editIntegration(
	ctx context.Context, name string, loaded IntegrationEntry, edit func(*IntegrationEntry) error, events ...account.AuditEvent,
) error {
	ref := IntegrationRef(name)
	return s.Update(ctx, ref, func(tx *EntryWriter) error {
		stored, err := s.Integration(ctx, name)
		if err != nil {
			return err
		}
		if stored.ID != loaded.ID {
			return ErrConcurrentChange
		}

		entry := stored.Clone()
		entry.Revision++
		if err := edit(&entry); err != nil {
			return err
		}

		if len(events) == 0 {
			events = changeEvents(&stored, &entry, true)
		}
		if err := tx.writeAudited(ctx, ref, &stored, &entry, events...); err != nil {
			return err
		}

		tx.applyToCache(editIntegration(name, func(k *CachedIntegration) { k.Entry = entry }))
		return nil
	})
}
