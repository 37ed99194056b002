package rotation

import (
	"context"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// AccountOf implements rotation.Integrations.
func (e *Engine) AccountOf(ctx context.Context, name string, side account.Side) (account.ID, error) {
	if err := e.Load(ctx); err != nil {
		return "", err
	}
	entry, found := e.EntryOf(name)
	if !found {
		var err error
		if entry, err = e.Integration(ctx, name); err != nil { // which says that it is unknown
			return "", err
		}
	}
	if side == account.SideStandby && entry.Standby != nil {
		return entry.Accounts()[1], nil
	}
	return entry.Account(), nil
}

// LoadIntegration implements rotation.Integrations.
func (e *Engine) LoadIntegration(ctx context.Context, name string, side account.Side) (account.Snapshot, StoredLogin, error) {
	if err := e.Load(ctx); err != nil {
		return account.Snapshot{}, StoredLogin{}, err
	}
	entry, err := e.Integration(ctx, name)
	if err != nil {
		return account.Snapshot{}, StoredLogin{}, err
	}
	seen, found := e.Cached(name)
	if !found || seen.Entry.ID != entry.ID || seen.Entry.Revision != entry.Revision {
		e.reload(ctx, name) // else what the check finds would be taken for another's
		if seen.checkResults, err = e.readRecord(ctx, name); err != nil {
			return account.Snapshot{}, StoredLogin{}, err
		}
	}
	snapshot := e.SnapshotOfCached(name, CachedIntegration{Entry: entry, checkResults: seen.checkResults})
	passwords := entry.PasswordsEntry
	if side == account.SideStandby && entry.Standby != nil {
		snapshot, passwords = *snapshot.Standby, *entry.Standby
	}
	credential := e.endpointOf(entry)
	credential.Login = oracle.Login{Username: passwords.Username, Password: secret.New(passwords.Password)}
	credential.Fingerprint, err = e.fingerprints.of(ctx, snapshot.Integration.Account(), passwords.Password)
	return snapshot, credential, err
}

// Integration reads an integration with its password from storage.
func (e *Engine) Integration(ctx context.Context, name string) (IntegrationEntry, error) {
	var entry IntegrationEntry
	found, err := e.store.get(ctx, integrationPrefix+name, &entry)
	if err == nil && !found {
		err = usererror.UnknownIntegration(name)
	}
	return entry, err
}

func (e *Engine) endpointOf(entry IntegrationEntry) StoredLogin {
	return StoredLogin{
		Endpoint: oracle.Endpoint{
			ServerURL: entry.ServerURL, CACert: entry.CACert, AllowedHosts: e.Settings().AllowedHosts,
			Timeout: entry.Timeout, RetryAttempts: entry.RetryAttempts,
		},
		Login: entry.Login(),
	}
}

// SaveRecord implements rotation.Integrations.
func (e *Engine) SaveRecord(ctx context.Context, seen account.Snapshot, ledger account.Ledger, change account.Change) error {
	name := seen.Integration.Name
	if err := e.Load(ctx); err != nil {
		return err
	}
	unlock, err := e.locks.Lock(ctx, name)
	if err != nil {
		return err
	}
	defer unlock()
	stored, found := e.Cached(name)
	if !found {
		return nil
	}
	if !change.LoggedIn.IsZero() {
		if stored, err = e.noteLogin(ctx, name, seen, stored, change.LoggedIn); err != nil {
			return err
		}
	}
	snapshot := e.SnapshotOfCached(name, stored)
	before, after := snapshot, snapshot
	switch of := seen.Integration.Subject(); {
	case snapshot.Integration.Subject() == of:
		before.Ledger, after.Ledger = seen.Ledger, ledger
		after.Record = change.Decide(after)
	case snapshot.Standby != nil && snapshot.Standby.Integration.Subject() == of:
		was, other := *snapshot.Standby, *snapshot.Standby
		was.Ledger, before.Standby = seen.Ledger, &was
		other.Ledger = ledger
		other.Record = change.Decide(other)
		after.Standby, after.Record = &other, after.Current()
	default:
		return nil // another one by now
	}
	after.Record.Reported = account.StateAfter(before, after, change.At)
	if change.Always {
		after.Record.Reported = after.Record.Reported.Counted(before, change.At)
	}
	if after.Standby != nil {
		stored.checkResults = stored.withStandby(after.Standby.Record)
	}
	results, err := e.storeResults(ctx, before, after, stored.checkResults, change)
	if err != nil {
		e.reloadLocked(ctx, name)
		return err
	}
	e.update(name, func(k *CachedIntegration) { k.checkResults = results })
	e.Sweeper.Reschedule(name)
	if !change.LoggedIn.IsZero() {
		for _, other := range e.endedAt(stored.Entry.ServerURL) {
			e.Sweeper.Reschedule(other)
		}
	}
	return nil
}

// noteLogin notes with the passwords that the stored one has logged in, once: from then on it is kept when another
// is written, and the user may be rotated.
func (e *Engine) noteLogin(ctx context.Context, name string, seen account.Snapshot, stored CachedIntegration, at time.Time) (CachedIntegration, error) {
	passwords := stored.Entry.passwordsOf(seen.Integration)
	if passwords == nil || passwords.verifiedAlready(at) {
		return stored, nil
	}
	entry, err := e.Integration(ctx, name)
	if err != nil {
		return stored, err
	}
	if passwords = entry.passwordsOf(seen.Integration); passwords == nil {
		return stored, nil
	}
	*passwords = passwords.loggedIn(at)
	entry.Revision++
	if err := e.store.put(ctx, integrationPrefix+name, &entry); err != nil {
		e.reloadLocked(ctx, name)
		return stored, err
	}
	e.update(name, func(k *CachedIntegration) { k.Entry = entry })
	stored.Entry = entry.withoutPassword()
	return stored, nil
}

// passwordsOf gives the passwords of the account that an integration in the words of the decisions speaks of; nil: they
// are others by now.
func (e *IntegrationEntry) passwordsOf(seen account.Integration) *PasswordsEntry {
	switch {
	case e.ID != seen.ID:
	case e.LoginRevision == seen.LoginRevision:
		return &e.PasswordsEntry
	case e.Standby != nil && e.Standby.LoginRevision == seen.LoginRevision:
		return e.Standby
	}
	return nil
}

// reloadLocked asks storage what a name is: after a write of it failed, which may have been made all the same, and when another
// process was found to have written it.
func (e *Engine) reloadLocked(ctx context.Context, name string) {
	late, cancel := context.WithTimeout(context.WithoutCancel(ctx), rereadLimit)
	defer cancel()
	e.Creds.forgetOne(name)
	k, found, err := e.readIntegrationWithRecord(late, name)
	switch {
	case err != nil:
		e.invalidate()
	case found:
		e.update(name, func(now *CachedIntegration) { now.Entry, now.checkResults = k.Entry, k.checkResults })
	default:
		e.remove(name)
	}
	e.Sweeper.Reschedule(name)
}

// LoadLedger implements rotation.Ledgers. It asks storage, not memory, however lately this process wrote: a login is spent
// on the answer, and a process that was stopped and goes on beside this one may have charged one.
func (e *Engine) LoadLedger(ctx context.Context, user account.ID) (account.Ledger, error) {
	ledger, err := e.store.loadLedger(ctx, user)
	if err == nil {
		e.takeLedger(user, ledger)
	}
	return ledger, err
}

// StoreLedger implements rotation.Ledgers.
func (e *Engine) StoreLedger(ctx context.Context, user account.ID, ledger account.Ledger) error {
	if err := e.store.storeLedger(ctx, user, ledger); err != nil {
		e.reloadLedger(ctx, user)
		return err
	}
	e.takeLedger(user, ledger)
	return nil
}

// reloadLedger asks storage what a ledger is, after a write of it failed: it may have been made all the same.
func (e *Engine) reloadLedger(ctx context.Context, user account.ID) {
	late, cancel := context.WithTimeout(context.WithoutCancel(ctx), rereadLimit)
	defer cancel()
	if _, err := e.LoadLedger(late, user); err != nil {
		e.invalidate()
	}
}

// DeleteLedger implements rotation.Ledgers.
func (e *Engine) DeleteLedger(ctx context.Context, user account.ID) error {
	if err := e.store.delete(ctx, ledgerKey(user)); err != nil {
		e.reloadLedger(ctx, user)
		return err
	}
	e.takeLedger(user, account.Ledger{})
	return nil
}

// takeLedger takes over what storage holds; what is due next depends on it.
func (e *Engine) takeLedger(user account.ID, ledger account.Ledger) {
	owner, changed := e.putLedger(user, ledger)
	if !changed {
		return
	}
	if owner != "" {
		e.Sweeper.Reschedule(owner)
	}
	for _, directory := range e.directoriesOf(user) { // a kept password of its own may be due
		e.Sweeper.Reschedule(directoryPrefix + directory)
	}
}
