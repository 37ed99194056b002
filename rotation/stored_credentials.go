package rotation

import (
	"context"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// The events that tell of rotations.
const (
	eventRotated      logical.EventType = "oracle-financials/rotate"
	eventRotateFailed logical.EventType = "oracle-financials/rotate-fail"
)

// LoadCredential implements rotation.Credentials. It asks storage, not memory: passwords are changed on the answer.
func (e *Engine) LoadCredential(ctx context.Context, owner account.Owner) (account.Credential, error) {
	if err := e.Load(ctx); err != nil {
		return account.Credential{}, err
	}
	if owner.Kind == account.OwnerDirectory {
		return e.loadDirectoryCredential(ctx, owner)
	}
	entry, err := e.Integration(ctx, owner.Name)
	if err != nil {
		return account.Credential{}, err
	}
	if known, found := e.EntryOf(owner.Name); !found || known.ID != entry.ID || known.Rotation.Revision != entry.Rotation.Revision {
		e.reload(ctx, owner.Name)
	}
	return e.credentialOf(owner, entry), nil
}

// reload reads a name anew of which storage holds something else than memory: this process slept, and another one
// went on.
func (e *Engine) reload(ctx context.Context, name string) {
	e.Creds.forgetOne(name)
	unlock, err := e.locks.Lock(ctx, name)
	if err != nil {
		return // whoever holds it writes, and tells memory
	}
	defer unlock()
	e.reloadLocked(ctx, name)
}

// credentialOf is an integration's passwords with what surrounds them.
func (e *Engine) credentialOf(owner account.Owner, entry IntegrationEntry) account.Credential {
	h := entry.Rotation.credential(owner, entry.ID, entry.PasswordsEntry, entry.Standby)
	snapshot := e.snapshotWith(owner.Name, entry)
	h.Method, h.Policy, h.Integration, h.ServerURL = entry.Method(), snapshot.Policy, snapshot.Integration, entry.ServerURL
	if h.Ledger = snapshot.Ledger; snapshot.Standby != nil {
		h.Ledger = snapshot.Standby.Ledger
	}
	h.Endpoint = e.endpointOf(entry).Endpoint
	h.Shared = e.shared(entry.Accounts()...)
	h.SetBy = entry.ServerURL
	if known, found := e.Snapshot(owner.Name); found {
		h.ReplacesExpired = known.ReplacesExpired(time.Now())
	}
	// proxy_url counts too, because this node does not see the reads that a standby serves.
	h.Announce = entry.ProxyURL != "" || e.Usage.watched(owner.Name, time.Now())
	if directory, found := e.Directory(entry.Directory); found {
		h.SetBy = directory.Entry.ID + " " + directory.Entry.URL
	}
	return h
}

// SaveCredential implements rotation.Credentials.
func (e *Engine) SaveCredential(ctx context.Context, seen, next account.Credential, moved Step) (account.Credential, error) {
	if seen.Owner.Kind == account.OwnerDirectory {
		return e.saveDirectoryCredential(ctx, seen, next, moved)
	}
	name := seen.Owner.Name
	unlock, err := e.locks.Lock(ctx, name)
	if err != nil {
		return seen, err
	}
	defer unlock()
	stored, err := e.Integration(ctx, name)
	if err != nil {
		return seen, err
	}
	if !stored.stillAs(seen) {
		e.reloadLocked(ctx, name)
		return seen, ErrOvertaken
	}
	next.Revision = seen.Revision + 1
	entry := stored.withPasswords(next, moved.At)
	before, _ := e.Cached(name)
	if err := e.store.put(ctx, integrationPrefix+name, &entry); err != nil {
		e.reloadLocked(ctx, name)
		return seen, err
	}
	if moved.Kind == "" {
		e.update(name, func(k *CachedIntegration) { k.Entry = entry })
	} else {
		if err := e.recordStep(ctx, name, before, stored, entry, seen.Ledger, moved); err != nil {
			// The passwords are safe; a record of another revision is not believed, and the next check makes a new one.
			e.vault.Logger().Error("what a rotation came to was stored, but not its record", "integration", name, "error", err)
			e.reloadLocked(ctx, name)
		}
		e.tellRotation(ctx, name, moved)
	}
	e.Sweeper.Reschedule(name)
	stands := e.credentialOf(next.Owner, entry)
	if moved.Kind == "" { // a step on the way: what is shown is as it was
		stands.Ledger = seen.Ledger
	}
	return stands, nil
}

// stillAs says whether a step that was decided on a credential can be stored: nobody wrote anything meanwhile on which
// it depends.
func (e IntegrationEntry) stillAs(seen account.Credential) bool {
	if e.ID != seen.ID || e.Rotation.Revision != seen.Revision || e.ServerURL != seen.ServerURL || e.CACert != seen.Endpoint.CACert ||
		e.Method() != seen.Method || e.Directory != seen.Integration.Directory || (e.Standby == nil) != (seen.Standby == nil) {
		return false
	}
	same := func(e PasswordsEntry, k account.Passwords) bool {
		return e.Username == k.Username && e.LoginRevision == k.LoginRevision
	}
	return same(e.PasswordsEntry, seen.Current) && (e.Standby == nil || same(*e.Standby, *seen.Standby))
}

// withPasswords is the entry with what a step made of its passwords. What applications read moves as one.
func (e IntegrationEntry) withPasswords(h account.Credential, now time.Time) IntegrationEntry {
	next := e.Clone()
	if next.Standby != nil && next.Username != h.Current.Username {
		next.PasswordsEntry, *next.Standby = *next.Standby, next.PasswordsEntry
		if e.ProxyURL != "" {
			next.ProxyUsername = e.ProxyLogin().Username
		}
	}
	next.PasswordsEntry = next.with(h.Current)
	if next.Standby != nil && h.Standby != nil {
		*next.Standby = next.Standby.with(*h.Standby)
	}
	next.Rotation = next.Rotation.with(h)
	if next.Username != e.Username || next.Password != e.Password {
		next.CredentialVersion++
		next.BecameCurrent = now
	}
	next.Revision++
	return next
}

// recordStep stores what is shown after a step that is told of. was is the login ledger of who rotates, from before the
// rotation: what it showed on the way was never the case.
func (e *Engine) recordStep(ctx context.Context, name string, old CachedIntegration, stored, entry IntegrationEntry, was account.Ledger, moved Step) error {
	records := old
	if entry.Standby != nil && entry.Username != stored.Username { // the accounts changed places; what is shown did not
		records.record = old.standby()
		records.checkResults = records.withStandby(old.record)
		records.record.Reported = old.record.Reported
	}
	before := e.SnapshotOfCached(name, old)
	if before.Standby != nil {
		before.Standby.Ledger = was
	} else {
		before.Ledger = was
	}
	records.Entry = entry
	if moved.Verification != nil {
		records = e.withVerification(name, records, moved)
		if entry.Standby != nil && records.standby().Failures > 0 {
			records.record.Slot = moved.At // the slot was spent on the rotation, and the other account could not be asked
		}
	}
	after := e.SnapshotOfCached(name, records)
	after.Record = after.Current()
	after.Record.Reported = account.StateAfter(before, after, moved.At)
	if moved.Done || moved.Failed && stored.Rotation.LastError != entry.Rotation.LastError {
		after.Record.Reported = after.Record.Reported.Counted(before, moved.At)
	}
	change := account.Change{At: moved.At, Kind: moved.Kind, Actor: moved.Actor}
	results, err := e.storeResults(ctx, before, after, records.checkResults, change)
	if err != nil {
		return err
	}
	// At once with the passwords: between the two nothing is known of the new one.
	e.update(name, func(k *CachedIntegration) { k.Entry, k.checkResults = entry, results })
	return nil
}

// withVerification is what is known of an integration after a login of its rotation.
func (c *Cache) withVerification(name string, k CachedIntegration, moved Step) CachedIntegration {
	snapshot := c.SnapshotOfCached(name, k)
	if moved.Side == account.SideStandby && snapshot.Standby != nil {
		other := *snapshot.Standby
		other.Ledger = moved.Verification.Ledger
		k.checkResults = k.withStandby(account.Checked(other, *moved.Verification, false, moved.At))
		return k
	}
	snapshot.Ledger = moved.Verification.Ledger
	k.record = account.Checked(snapshot, *moved.Verification, false, moved.At)
	return k
}

// tellRotation tells Vault's event bus and log that a password was promoted, or that a rotation came to nothing.
func (e *Engine) tellRotation(ctx context.Context, name string, moved Step) {
	snapshot, found := e.Snapshot(name)
	if !found {
		return
	}
	shown, _ := account.StateAt(snapshot, moved.At)
	switch {
	case moved.Done:
		e.vault.Logger().Info("a password was promoted", "integration", name, "credential_version", snapshot.Integration.CredentialVersion)
		e.sendEvent(ctx, eventRotated, name, shown)
	case moved.Failed:
		e.vault.Logger().Warn("a rotation came to nothing", "integration", name, "error", string(snapshot.Integration.Rotation.Error))
		e.sendEvent(ctx, eventRotateFailed, name, shown)
	}
}

// loadDirectoryCredential gives the passwords of a directory's own user, who sets its own.
func (e *Engine) loadDirectoryCredential(ctx context.Context, owner account.Owner) (account.Credential, error) {
	var entry DirectoryEntry
	found, err := e.store.get(ctx, directoryPrefix+owner.Name, &entry)
	if err == nil && !found {
		err = usererror.UnknownDirectory(owner.Name)
	}
	if err != nil {
		return account.Credential{}, err
	}
	if known, found := e.Directory(owner.Name); found && known.Entry.Rotation.Revision != entry.Rotation.Revision {
		e.reloadDirectory(ctx, owner.Name)
	}
	return e.directoryCredentialOf(owner, entry), nil
}

func (e *Engine) directoryCredentialOf(owner account.Owner, entry DirectoryEntry) account.Credential {
	h := entry.Rotation.credential(owner, entry.ID, entry.Passwords(), nil)
	h.Policy = e.directoryPolicy(entry)
	if entry.Kind == oracle.FusionDirectory {
		h.Method = account.MethodSelf
	}
	h.Directory = entry.decided(owner.Name)
	h.Directory.WatchedBy = e.watcherOf(h.Directory.Account())
	h.DirectoryLogin, h.ServerURL = e.directoryLogin(entry), entry.URL
	h.Shared = e.shared(h.Directory.Account())
	h.Endpoint, h.SetBy = h.DirectoryLogin.Endpoint, entry.URL
	return h
}

func (e *Engine) saveDirectoryCredential(ctx context.Context, seen, next account.Credential, moved Step) (account.Credential, error) {
	name := seen.Owner.Name
	unlock, err := e.locks.Lock(ctx, directoryPrefix+name)
	if err != nil {
		return seen, err
	}
	defer unlock()
	var stored DirectoryEntry
	found, err := e.store.get(ctx, directoryPrefix+name, &stored)
	if err != nil {
		return seen, err
	}
	if found && stored.Rotation.Revision != seen.Revision {
		e.reloadDirectory(ctx, name)
	}
	if !found || stored.ID != seen.ID || stored.Rotation.Revision != seen.Revision || stored.LoginRevision != seen.Current.LoginRevision ||
		stored.User != seen.Current.Username || stored.URL != seen.ServerURL || stored.CACert != seen.Endpoint.CACert {
		return seen, ErrOvertaken
	}
	next.Revision = seen.Revision + 1
	entry := stored.Clone().withPasswords(next)
	if err := e.store.put(ctx, directoryPrefix+name, &entry); err != nil {
		e.reloadDirectory(ctx, name)
		return seen, err
	}
	known, _ := e.Directory(name)
	known.Entry = entry
	if moved.Verification != nil {
		known.health = healthAfter(known, name, moved)
		if err := e.store.put(ctx, healthPrefix+name, &healthEntry{DirectoryID: entry.ID, Health: known.health}); err != nil {
			e.vault.Logger().Error("the health of a directory could not be stored after its rotation", "directory", name, "error", err)
		}
	}
	e.setDirectory(name, &known)
	e.Sweeper.Reschedule(directoryPrefix + name)
	if moved.Done {
		for _, user := range e.namesWith(func(i IntegrationEntry) bool { return i.Directory == name }) {
			e.Sweeper.Reschedule(user) // its warning about this password ends
		}
		e.vault.Logger().Info("the password of a directory was promoted", "directory", name)
	} else if moved.Failed {
		e.vault.Logger().Warn("a rotation of a directory's password came to nothing", "directory", name, "error", string(next.LastError))
	}
	return e.directoryCredentialOf(next.Owner, entry), nil
}

// reloadDirectory asks storage what a directory is, after a write of it failed: it may have been made all the same, and
// its rotation has to go on.
func (e *Engine) reloadDirectory(ctx context.Context, name string) {
	late, cancel := context.WithTimeout(context.WithoutCancel(ctx), rereadLimit)
	defer cancel()
	var entry DirectoryEntry
	found, err := e.store.get(late, directoryPrefix+name, &entry)
	known, before := e.Directory(name)
	if err != nil || !found || !before {
		e.invalidate()
	} else {
		known.Entry = entry
		e.setDirectory(name, &known)
	}
	e.Sweeper.Reschedule(directoryPrefix + name)
}

func healthAfter(k CachedDirectory, name string, moved Step) account.Health {
	look := oracle.LookUp{Login: moved.Verification.Findings.Login, Answer: moved.Verification.Findings.Cause}
	health, _ := k.health.After(k.Entry.decided(name), look, moved.At)
	return health
}
