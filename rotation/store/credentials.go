package store

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// RotationStep describes a step of a rotation for the history and the audit record. The zero value is an intermediate step with no event.
type RotationStep struct {
	Kind            account.EventKind // empty for an intermediate step
	Actor           string
	At              time.Time
	TestedSide      account.Side          // whether the tested account is current or standby after this step
	Verification    *account.Verification // nil if the step made no login
	Failed          bool                  // the rotation failed
	PasswordRotated bool                  // a new password became current

	result   account.AuditResult // SaveCredential sets result, username and failure for the audit event
	username string
	failure  account.RotationFailure
}

func (step RotationStep) auditEvents(old, next storedStruct) []account.AuditEvent {
	switch {
	case step.Kind == "":
		return nil
	case step.result == "": // no rotation result: an operator stated which password is valid, which is audited as a change
		return changeEvents(old, next, true)
	}
	return []account.AuditEvent{{Kind: account.AuditRotation, Actor: step.Actor, Result: step.result, Username: step.username, Reason: step.failure}}
}

// ErrConcurrentChange is returned if another process or an operator changed the passwords during a rotation.
var ErrConcurrentChange = usererror.New(usererror.Conflict,
	"somebody else changed the passwords or the rotation at the same time: read the status, then try again")

// Vault's event types for rotations.
const (
	eventRotated      logical.EventType = "oracle-financials/rotate"
	eventRotateFailed logical.EventType = "oracle-financials/rotate-fail"
)

// LoadCredential reads the passwords of an integration or directory from storage. A rotation must not rely on the cache.
func (s *Store) LoadCredential(ctx context.Context, owner account.PasswordOwner) (account.Credential, error) {
	if err := s.cache.Load(ctx); err != nil {
		return account.Credential{}, err
	}
	if owner.Kind == account.OwnerDirectory {
		return s.loadDirectoryCredential(ctx, owner)
	}

	entry, err := s.Integration(ctx, owner.Name)
	if err := cmp.Or(err, s.cache.CheckNeedsReadable(owner.Name)); err != nil {
		return account.Credential{}, err
	}

	if known, found := s.cache.EntryOf(owner.Name); !found || known.ID != entry.ID || known.Rotation.Revision != entry.Rotation.Revision {
		s.reload(ctx, IntegrationRef(owner.Name))
	}
	return s.credentialOf(owner, entry), nil
}

// credentialOf combines an integration's passwords with its policy, ledger and endpoint.
func (s *Store) credentialOf(owner account.PasswordOwner, entry IntegrationEntry) account.Credential {
	cred := entry.Rotation.credential(owner, entry.ID, entry.PasswordsEntry, entry.Standby)
	snapshot := s.cache.SnapshotWithoutCheckResults(owner.Name, entry)
	cred.RotationMethod = entry.RotationMethod()
	cred.Policy = snapshot.Policy
	cred.Integration = snapshot.Integration
	cred.ServerURL = entry.ServerURL
	cred.Endpoint = s.cache.PodEndpoint(entry)
	cred.UserSharedWithOtherEntry = s.cache.anyAccountShared(entry.Accounts()...)

	// Use the ledger of the account whose password a rotation changes. In a pair, that is the standby.
	cred.Ledger = snapshot.Ledger
	if snapshot.Standby != nil {
		cred.Ledger = snapshot.Standby.Ledger
	}

	if cached, found := s.cache.Snapshot(owner.Name); found {
		cred.Expiry = cached.Expiry()
		cred.MayRotateExpiredPassword = cached.MayRotateExpiredPassword(clock.Now())
	}

	// Announce the password change in advance if a proxy may be using the password. Assume that whenever proxy_url is set,
	// because this node does not learn of a proxy's reads from a Vault standby node.
	cred.MustPreannounceRotation = entry.ProxyURL != "" || s.cache.credentialReads.passwordStateReadRecently(owner.Name, clock.Monotonic())

	// PasswordSetterID names the server that sets the password: the directory if there is one, and otherwise the pod. A verified rotation
	// proves only that passwords set at this server work on the pod, and says nothing about another server.
	cred.PasswordSetterID = entry.ServerURL
	if directory, found := s.cache.Directory(entry.Directory); found {
		cred.PasswordSetterID = directory.Entry.ID + " " + directory.Entry.URL
	}
	return cred
}

// matches reports whether the entry still agrees with the credential loaded earlier, in all fields that a rotation depends on.
func (e IntegrationEntry) matches(loaded account.Credential) bool {
	sameRotation := e.ID == loaded.OwnerID && e.Rotation.Revision == loaded.Revision
	sameServer := e.ServerURL == loaded.ServerURL && e.CACert == loaded.Endpoint.CACert
	sameMethod := e.RotationMethod() == loaded.RotationMethod && e.Directory == loaded.Integration.Directory
	if !sameRotation || !sameServer || !sameMethod {
		return false
	}

	sameLogin := func(stored PasswordsEntry, loaded account.Passwords) bool {
		return stored.Username == loaded.Username && stored.LoginRevision == loaded.LoginRevision
	}
	switch {
	case (e.Standby == nil) != (loaded.Standby == nil):
		return false
	case e.Standby != nil && !sameLogin(*e.Standby, *loaded.Standby):
		return false
	}
	return sameLogin(e.PasswordsEntry, loaded.Current)
}

// withPasswordsAndRotation returns a copy of the entry with the passwords and the rotation state taken from cred.
func (e IntegrationEntry) withPasswordsAndRotation(cred account.Credential, now time.Time) IntegrationEntry {
	next := e.Clone()
	if next.Standby != nil && next.Username != cred.Current.Username {
		next.PasswordsEntry, *next.Standby = *next.Standby, next.PasswordsEntry
		if e.ProxyURL != "" {
			next.ProxyUsername = e.AgentProxyLogin().Username
		}
	}

	next.PasswordsEntry = next.withAccountPasswords(cred.Current)
	if next.Standby != nil && cred.Standby != nil {
		*next.Standby = next.Standby.withAccountPasswords(*cred.Standby)
	}

	next.Rotation = next.Rotation.withStateFrom(cred)
	if next.Username != e.Username || !next.Password.Equal(e.Password) {
		next.CredentialVersion++
		next.CredentialStoredAt = e.Rotation.progress().NewPasswordServedSince(now)
	}

	next.Revision++
	return next
}

// recordStepResults stores the check record and history event of a rotation step, which has replaced oldEntry with entry. The argument
// oldCached is the cached integration from before the step, and oldLedger is the ledger from before the rotation.
func (s *Store) recordStepResults(
	ctx context.Context, tx *EntryWriter, name string,
	oldCached CachedIntegration, oldEntry, entry IntegrationEntry, oldLedger lockout.Ledger, step RotationStep,
) error {
	// If the pair swapped accounts, swap their records too. The reported state stays in the current account's record, because it describes
	// the whole integration.
	records := oldCached
	if entry.Standby != nil && entry.Username != oldEntry.Username {
		records.Record = oldCached.standby()
		records.cachedRecordEntry = records.withStandby(oldCached.Record)
		records.Record.ReportedState = oldCached.Record.ReportedState
	}

	// Judge the old state by the old ledger, so that temporary states during the rotation do not appear in the history.
	before := s.cache.SnapshotOfCached(name, oldCached)
	if before.Standby != nil {
		before.Standby.Ledger = oldLedger
	} else {
		before.Ledger = oldLedger
	}

	records.Entry = entry
	if step.Verification != nil {
		records = s.cache.withVerificationRecorded(name, records, step)
		if entry.Standby != nil && records.standby().InconclusiveCheckCount > 0 {
			// The standby's login was inconclusive, so make the current account's check due at once.
			records.Record.NextCheckSlot = step.At
		}
	}

	after := s.cache.SnapshotOfCached(name, records)
	after.Record = after.EffectiveRecord()
	after.Record.ReportedState = account.StateAfter(before, after, step.At)

	// A new password or a new failure gets a history event, even if the state stays the same.
	newFailure := step.Failed && oldEntry.Rotation.LastError != entry.Rotation.LastError
	if step.PasswordRotated || newFailure {
		after.Record.ReportedState = after.Record.ReportedState.WithForcedEvent(before, step.At)
	}

	change := account.RecordUpdate{
		At:             step.At,
		Kind:           step.Kind,
		Actor:          step.Actor,
		RotationResult: step.result,
		Username:       step.username,
	}
	results, err := tx.writeRecords(ctx, before, after, change)
	if err != nil {
		return err
	}

	// Cache the entry and its results in one edit, or the new password would briefly show as unchecked.
	tx.applyToCache(editIntegration(name, func(k *CachedIntegration) {
		k.Entry = entry
		k.cachedRecordEntry = results
	}))
	return nil
}

// withVerificationRecorded returns a copy of k in which the tested account's record includes step.Verification.
func (c *Cache) withVerificationRecorded(name string, k CachedIntegration, step RotationStep) CachedIntegration {
	snapshot := c.SnapshotOfCached(name, k)
	if step.TestedSide == account.SideStandby && snapshot.Standby != nil {
		other := *snapshot.Standby
		other.Ledger = step.Verification.Ledger
		k.cachedRecordEntry = k.withStandby(account.RecordAfterCheck(other, *step.Verification, false, step.At))
		return k
	}
	snapshot.Ledger = step.Verification.Ledger
	k.Record = account.RecordAfterCheck(snapshot, *step.Verification, false, step.At)
	return k
}

// announceRotation logs a finished or failed rotation and sends its event.
func (s *Store) announceRotation(ctx context.Context, name string, step RotationStep) {
	snapshot, found := s.cache.Snapshot(name)
	if !found {
		return
	}

	reported, _ := account.StateAt(snapshot, step.At)
	switch {
	case step.PasswordRotated:
		s.vault.Logger().Info("password rotated", "integration", name, "credential_version", snapshot.Integration.CredentialVersion)
		s.sendEvent(ctx, eventRotated, name, reported)
	case step.Failed:
		s.vault.Logger().Warn("rotation failed", "integration", name, "error", string(snapshot.Integration.Rotation.Error))
		s.sendEvent(ctx, eventRotateFailed, name, reported)
	}
}

// loadDirectoryCredential reads the credential with which a directory logs in. That Oracle user changes its own password.
func (s *Store) loadDirectoryCredential(ctx context.Context, owner account.PasswordOwner) (account.Credential, error) {
	entry, err := s.Directory(ctx, owner.Name)
	if err != nil {
		return account.Credential{}, err
	}
	if known, found := s.cache.Directory(owner.Name); found && known.Entry.Rotation.Revision != entry.Rotation.Revision {
		s.reload(ctx, DirectoryRef(owner.Name))
	}
	return s.directoryCredentialOf(owner, entry), nil
}

func (s *Store) directoryCredentialOf(owner account.PasswordOwner, entry DirectoryEntry) account.Credential {
	cred := entry.Rotation.credential(owner, entry.ID, entry.Passwords(), nil)
	cred.Policy = s.cache.DirectoryPolicy(entry)
	if entry.Kind == oracle.FusionDirectory {
		cred.RotationMethod = account.MethodSelf
	}

	cred.OwningDirectory = entry.ToAccount(owner.Name)
	cred.OwningDirectory.OwnUserLookupDirectoryID = s.cache.watchingDirectoryID(cred.OwningDirectory.Account())
	cred.DirectoryLogin = s.cache.DirectoryLogin(entry)
	cred.ServerURL = entry.URL
	cred.UserSharedWithOtherEntry = s.cache.anyAccountShared(cred.OwningDirectory.Account())
	cred.Endpoint = cred.DirectoryLogin.Endpoint
	cred.PasswordSetterID = entry.URL
	return cred
}

// SaveCredential stores the passwords and the rotation phase in one write, and then records the step. The argument loaded is the
// credential as the caller loaded it. If another writer has changed it since, nothing is stored and the error is ErrConcurrentChange.
func (s *Store) SaveCredential(ctx context.Context, loaded, next account.Credential, step RotationStep) (account.Credential, error) {
	ref := IntegrationRef(loaded.Owner.Name)
	save := s.saveIntegrationCredential
	if loaded.Owner.Kind == account.OwnerDirectory {
		ref = DirectoryRef(loaded.Owner.Name)
		save = s.saveDirectoryCredential
	}
	if step.Kind == account.EventRotation {
		// Audit the rotation under the Vault entity that began it, because the caller may only be resuming it.
		ctx = WithActor(ctx, step.Actor, loaded.Progress.ActorEntity)
	}

	next.Revision = loaded.Revision + 1
	step.result, step.username = account.RotationResult(loaded, next, step.TestedSide, step.Failed)
	if step.result == account.ResultFailed || step.result == account.ResultUnresolved {
		step.failure = next.LastError
	}

	saved := loaded
	err := s.Update(ctx, ref, func(tx *EntryWriter) (err error) {
		saved, err = save(ctx, tx, loaded, next, step)
		if errors.Is(err, ErrConcurrentChange) { // the cache may lack the other writer's change too
			tx.reloadCachedEntry(ctx, ref)
		}
		return err
	})
	return saved, err
}

// saveIntegrationCredential implements SaveCredential for an integration.
func (s *Store) saveIntegrationCredential(
	ctx context.Context, tx *EntryWriter, loaded, next account.Credential, step RotationStep,
) (account.Credential, error) {
	name := loaded.Owner.Name
	ref := IntegrationRef(name)
	stored, err := s.Integration(ctx, name)
	if err != nil {
		return loaded, err
	}
	if !stored.matches(loaded) {
		return loaded, ErrConcurrentChange
	}

	entry := stored.withPasswordsAndRotation(next, step.At)
	before, _ := s.cache.Integration(name)
	if err := tx.writeAudited(ctx, ref, &stored, &entry, step.auditEvents(&stored, &entry)...); err != nil {
		return loaded, err
	}

	setEntry := editIntegration(name, func(k *CachedIntegration) { k.Entry = entry })
	if step.Kind == "" { // an intermediate step stores no check record or history event
		tx.applyToCache(setEntry)
		saved := s.credentialOf(next.Owner, entry)
		saved.Ledger = loaded.Ledger // a later step passes this ledger from before the rotation to recordStepResults
		return saved, nil
	}

	if err := s.recordStepResults(ctx, tx, name, before, stored, entry, loaded.Ledger, step); err != nil {
		// Do not fail, because the passwords are already stored. The outdated record is ignored until the next check replaces it.
		s.vault.Logger().Error("rotation stored, but failed to store its check result", "integration", name, "error", err)
		tx.applyToCache(setEntry)
	}

	s.announceRotation(ctx, name, step)
	return s.credentialOf(next.Owner, entry), nil
}

// saveDirectoryCredential implements SaveCredential for a directory's own password.
func (s *Store) saveDirectoryCredential(ctx context.Context, tx *EntryWriter, loaded, next account.Credential, step RotationStep) (account.Credential, error) {
	name := loaded.Owner.Name
	stored, found, err := Optional(s.Directory(ctx, name))
	if err != nil {
		return loaded, err
	}

	sameRotation := stored.ID == loaded.OwnerID && stored.Rotation.Revision == loaded.Revision
	sameLogin := stored.UserOrClientID == loaded.Current.Username && stored.LoginRevision == loaded.Current.LoginRevision
	sameServer := stored.URL == loaded.ServerURL && stored.CACert == loaded.Endpoint.CACert
	if !found || !sameRotation || !sameLogin || !sameServer {
		return loaded, ErrConcurrentChange
	}

	entry := stored.Clone().withPasswords(next)
	if err := tx.writeAudited(ctx, DirectoryRef(name), &stored, &entry, step.auditEvents(&stored, &entry)...); err != nil {
		return loaded, err
	}
	cached, _ := s.cache.Directory(name)
	tx.applyToCache(setDirectory(name, &CachedDirectory{entry, cached.Health}))

	// If the step logged in, store the result as the directory's health. The passwords are already stored, so a failure is only logged.
	if v := step.Verification; v != nil {
		if err := tx.PutHealth(ctx, name, oracle.LookupResult{Login: v.Findings.Login, Answer: v.Findings.Cause}, step.At); err != nil {
			s.vault.Logger().Error("failed to store directory health after a rotation", "directory", name, "error", err)
		}
	}

	if step.PasswordRotated {
		s.vault.Logger().Info("password rotated", "directory", name)
	} else if step.Failed {
		s.vault.Logger().Warn("rotation failed", "directory", name, "error", string(next.LastError))
	}
	return s.directoryCredentialOf(next.Owner, entry), nil
}
