package store

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// StoredLogin holds the endpoint and the password for a check.
type StoredLogin struct {
	Endpoint    oracle.Endpoint
	Login       oracle.Login
	Fingerprint lockout.Fingerprint
}

// AccountOf returns one of an integration's accounts from the cache, which may be outdated.
func (s *Store) AccountOf(ctx context.Context, name string, side account.Side) (account.ID, error) {
	if err := s.cache.Load(ctx); err != nil {
		return "", err
	}

	entry, found := s.cache.EntryOf(name)
	if !found {
		var err error
		if entry, err = s.Integration(ctx, name); err != nil { // normally fails, and so supplies the not-found error
			return "", err
		}
	}

	if side == account.SideStandby && entry.Standby != nil {
		return entry.Accounts()[1], nil
	}
	return entry.Account(), nil
}

// LoadIntegration reads an integration from storage, and returns the snapshot and login of its current or standby account.
func (s *Store) LoadIntegration(ctx context.Context, name string, side account.Side) (account.Snapshot, StoredLogin, error) {
	if err := s.cache.Load(ctx); err != nil {
		return account.Snapshot{}, StoredLogin{}, err
	}

	entry, err := s.Integration(ctx, name)
	if err := cmp.Or(err, s.cache.CheckNeedsReadable(name)); err != nil {
		return account.Snapshot{}, StoredLogin{}, err
	}

	// Take the results of earlier checks from the cache. If the cached entry is outdated, read them from storage instead.
	cached, found := s.cache.Integration(name)
	results := cached.cachedRecordEntry
	if !found || cached.Entry.ID != entry.ID || cached.Entry.Revision != entry.Revision {
		s.reload(ctx, IntegrationRef(name)) // SaveRecord compares with the cache, and would discard the check's result if it stayed stale
		if results, err = s.cache.readRecord(ctx, name); err != nil {
			return account.Snapshot{}, StoredLogin{}, err
		}
	}

	snapshot := s.cache.SnapshotOfCached(name, CachedIntegration{Entry: entry, cachedRecordEntry: results})
	passwords := entry.PasswordsEntry
	if side == account.SideStandby && entry.Standby != nil {
		snapshot = *snapshot.Standby
		passwords = *entry.Standby
	}

	credential := StoredLogin{Endpoint: s.cache.PodEndpoint(entry)}
	credential.Login = oracle.Login{Username: passwords.Username, Password: passwords.Password.Value}
	credential.Fingerprint, err = s.fingerprints.fingerprint(ctx, snapshot.Integration.Account(), passwords.Password.Value)
	return snapshot, credential, err
}

// SaveRecord updates and stores an integration's check record. The argument checked is the account's snapshot from before
// the check, and ledger is its ledger afterwards. If the login has changed since, the result is outdated and nothing is stored.
func (s *Store) SaveRecord(ctx context.Context, checked account.Snapshot, ledger lockout.Ledger, change account.RecordUpdate) error {
	name := checked.Integration.Name
	if err := s.cache.Load(ctx); err != nil {
		return err
	}

	return s.Update(ctx, IntegrationRef(name), func(tx *EntryWriter) error {
		stored, found := s.cache.Integration(name)
		if !found {
			return nil
		}

		accepted := !change.AcceptedAt.IsZero()
		if accepted {
			var err error
			if stored, err = s.markPasswordVerified(ctx, tx, name, checked, stored, change.AcceptedAt); err != nil {
				return err
			}
		}

		// Build the integration's snapshots from before and after the check. A rotation may have exchanged the accounts of a pair during
		// the check, so identify the checked account by its login revision.
		snapshot := s.cache.SnapshotOfCached(name, stored)
		before := snapshot
		after := snapshot
		switch login := checked.Integration.Subject(); {
		case snapshot.Integration.Subject() == login:
			before.Ledger = checked.Ledger
			after.Ledger = ledger
			after.Record = change.Decide(after)
		case snapshot.Standby != nil && snapshot.Standby.Integration.Subject() == login:
			before.Standby = new(*snapshot.Standby)
			before.Standby.Ledger = checked.Ledger

			standby := *snapshot.Standby
			standby.Ledger = ledger
			standby.Record = change.Decide(standby)
			after.Record = after.EffectiveRecord()
			after.Standby = &standby
		default:
			return nil // the login changed during the check
		}

		after.Record.ReportedState = account.StateAfter(before, after, change.At)
		if change.ForceEvent {
			after.Record.ReportedState = after.Record.ReportedState.WithForcedEvent(before, change.At)
		}
		if err := tx.PutRecords(ctx, before, after, change); err != nil {
			return err
		}

		// The pod has accepted a password, which changes the status of integrations that report the end of password logins there.
		if accepted {
			for _, other := range s.cache.integrationsWithLoginsEnded(stored.Entry.ServerURL) {
				tx.changed = append(tx.changed, IntegrationRef(other))
			}
		}
		return nil
	})
}

// MakeCheckDue brings the next check of an integration forward to now.
func (s *Store) MakeCheckDue(ctx context.Context, name string, change account.LookupChange) error {
	return s.Update(ctx, IntegrationRef(name), func(tx *EntryWriter) error {
		before, found := s.cache.Snapshot(name)
		if !found {
			return nil
		}

		now := clock.Now()
		after := account.WithCheckDueNow(before, change, now)
		after.Record.ReportedState = account.StateAfter(before, after, now)

		return tx.PutRecords(ctx, before, after, account.RecordUpdate{
			At:    now,
			Kind:  account.EventCheck,
			Actor: account.ActorEngine,
		})
	})
}

// markPasswordVerified marks the stored password as verified. The engine rotates only verified passwords. Likewise, a replaced password is
// kept in PasswordsEntry.PreviousPassword only if it was verified.
func (s *Store) markPasswordVerified(
	ctx context.Context, tx *EntryWriter, name string, checked account.Snapshot, stored CachedIntegration, at time.Time,
) (CachedIntegration, error) {
	passwords := stored.Entry.passwordsIfLoginUnchanged(checked.Integration)
	if passwords == nil || (passwords.unchangedByAcceptedLogin(at) && !s.ageNeedsDirectoryDate(&stored.Entry, passwords)) {
		return stored, nil
	}

	entry, err := s.Integration(ctx, name)
	if err != nil {
		return stored, err
	}

	passwords = entry.passwordsIfLoginUnchanged(checked.Integration)
	if passwords == nil {
		return stored, nil
	}

	*passwords = passwords.afterAcceptedLogin(at)
	entry.Revision++
	err = tx.put(ctx, IntegrationRef(name), &entry, editIntegration(name, func(k *CachedIntegration) { k.Entry = entry }))
	stored.Entry = entry.withoutSecretsOrAudit()
	return stored, err
}

// passwordsIfLoginUnchanged returns the passwords of the given account, or nil if its login has changed since the caller loaded it.
func (e *IntegrationEntry) passwordsIfLoginUnchanged(checked account.Integration) *PasswordsEntry {
	switch {
	case e.ID != checked.ID:
	case e.LoginRevision == checked.LoginRevision:
		return &e.PasswordsEntry
	case e.Standby != nil && e.Standby.LoginRevision == checked.LoginRevision:
		return e.Standby
	}
	return nil
}

// LoadLedger reads a user's login ledger from storage. It bypasses the cache, because another process may have recorded a login attempt.
func (s *Store) LoadLedger(ctx context.Context, user account.ID) (lockout.Ledger, error) {
	ledger, err := s.disk.loadLedger(ctx, user)
	if err == nil && !reflect.DeepEqual(s.cache.LedgerOf(user), ledger) {
		for _, ref := range s.cache.apply(setLedger(user, ledger)) {
			s.onChange(ref)
		}
	}
	return ledger, err
}

// StoreLedger stores a user's ledger. The caller must hold the account's lock.
//
// A damaged ledger stays in storage until a count_reset, so StoreLedger drops the change, or fails if that is the charge without which no
// login may be sent. Only a reader's refused test replaces it, with a ledger that still counts four and more. If that refusal were lost, each
// new reader would test the password again.
func (s *Store) StoreLedger(ctx context.Context, user account.ID, ledger lockout.Ledger) error {
	switch bad, _ := s.disk.unreadableLedger(user); {
	case bad.damaged && ledger.AnyPending():
		return errors.New("this user's count of failed logins is damaged in storage: reset the failed-login counter in Oracle, and send count_reset=true")
	case bad.damaged && len(ledger.Charges) == 0:
		return nil
	}
	return s.writeLedger(ctx, user, ledger, &ledgerEntry{Account: user, Ledger: ledger})
}

// DeleteLedger deletes a user's ledger.
func (s *Store) DeleteLedger(ctx context.Context, user account.ID) error {
	return s.writeLedger(ctx, user, lockout.Ledger{}, nil)
}

func (s *Store) writeLedger(ctx context.Context, user account.ID, ledger lockout.Ledger, value storedStruct) error {
	return s.update(ctx, func(tx *EntryWriter) error {
		key := ledgerKey(user)
		err := tx.putOrDeleteKey(ctx, ParseLabel(key), key, value)
		if err == nil && !reflect.DeepEqual(s.cache.LedgerOf(user), ledger) {
			tx.applyToCache(setLedger(user, ledger))
		}
		return err
	})
}
