package store

import (
	"cmp"
	"context"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// refreshTimeout limits the time to read an entry again after a failed write.
const refreshTimeout = 2 * time.Second

// EntryWriter writes entries during an Update. Vault's storage has no transactions, so each write takes effect at once and is never rolled back.
// Callers must write an entry before its check results or health.
type EntryWriter struct {
	store              *Store
	stale              []Reference          // entries to read again before they are unlocked
	changed            []Reference          // entries to report to the scheduler
	pendingAuditEvents []account.AuditEvent // events to copy to the audit record
}

// Update locks the entry at ref and calls change, which reads from the Store and writes through tx. If a write failed, Update reloads
// that entry, because storage may have applied the write anyway. Finally it releases the lock and reports the changed entries to the
// scheduler. Every change of an entry goes through Update or one of its two variants.
//
// Other entries need no lock to keep them from being deleted: an EntryWriter stores no new reference to a missing entry, and deletes no
// entry that another refers to.
func (s *Store) Update(ctx context.Context, ref Reference, change func(tx *EntryWriter) error) error {
	return s.update(ctx, change, ref)
}

// update calls change while it holds the locks of all refs, which may be none. Otherwise it works like Update.
func (s *Store) update(ctx context.Context, change func(tx *EntryWriter) error, refs ...Reference) error {
	tx := &EntryWriter{store: s}
	defer tx.reportChanges()
	_, err := runLocked(ctx, tx, refs, func(tx *EntryWriter) (struct{}, error) { return struct{}{}, change(tx) })
	return err
}

// UpdateWithResult calls change while it holds the lock of the entry at ref, like Store.Update, and returns the result of change.
func UpdateWithResult[R any](ctx context.Context, s *Store, ref Reference, change func(tx *EntryWriter) (R, error)) (R, error) {
	tx := &EntryWriter{store: s}
	defer tx.reportChanges()
	return runLocked(ctx, tx, []Reference{ref}, change)
}

// UpdateEntry is like UpdateWithResult, for a change function that stores next at ref. It also locks the entries that next refers to, and
// the OAuth client of next, so that checks against them, such as of their allowlists, remain valid until next is stored. If change
// succeeds, UpdateEntry releases the locks and passes the result through afterUnlock before it notifies the scheduler.
func UpdateEntry[R any](
	ctx context.Context, s *Store, ref Reference, next Entry, change func(tx *EntryWriter) (R, error), afterUnlock func(R) R,
) (R, error) {
	tx := &EntryWriter{store: s}
	defer tx.reportChanges()

	refs := append(next.References(), ref)
	if client := clientOf(next); client != "" {
		refs = append(refs, Reference{kindClient, string(client)})
	}

	result, err := runLocked(ctx, tx, inLockOrder(refs), change)
	if err != nil {
		return result, err
	}
	return afterUnlock(result), nil
}

// inLockOrder sorts references into the one order in which they are locked, which prevents deadlocks.
func inLockOrder(refs []Reference) []Reference {
	order := []EntryKind{KindIntegration, KindPolicy, KindDirectory, KindSigner, kindClient}
	slices.SortFunc(refs, func(a, b Reference) int { return slices.Index(order, a.Kind) - slices.Index(order, b.Kind) })
	return refs
}

// runLocked calls change while it holds the locks of refs. Before it unlocks them, it reloads the entries whose writes failed, and copies
// the new audit events to the audit record.
func runLocked[R any](ctx context.Context, tx *EntryWriter, refs []Reference, change func(*EntryWriter) (R, error)) (result R, err error) {
	for _, ref := range refs {
		unlock, err := tx.store.locks.Lock(ctx, ref)
		if err != nil {
			return result, err
		}
		defer unlock()
	}

	result, err = change(tx)
	for _, ref := range slices.Compact(tx.stale) {
		tx.reloadCachedEntry(ctx, ref)
	}

	if err := tx.store.storeAuditEvents(ctx, tx.pendingAuditEvents...); err != nil {
		event := tx.pendingAuditEvents[0]
		tx.store.vault.Logger().Warn("failed to write an audit event; will retry", event.EntryType, event.EntryName, "error", err)
	}
	return result, err
}

// reportChanges tells the scheduler which entries have changed. The caller must have released their locks.
func (tx *EntryWriter) reportChanges() {
	for _, ref := range slices.Compact(tx.changed) {
		tx.store.onChange(ref)
	}
}

// putOrDeleteKey stores value under key, or deletes the key if value is nil. On failure, it marks ref for reloading. All writes of an
// EntryWriter use it.
func (tx *EntryWriter) putOrDeleteKey(ctx context.Context, ref Reference, key string, value storedStruct) error {
	err := tx.store.disk.putOrDelete(ctx, key, value)
	tx.store.recordStorageHealth(ctx, key, err)
	if err != nil {
		tx.stale = append(tx.stale, ref)
	}
	return err
}

// put stores an entry with the audit events for its changes, and then applies edit to the cache.
func (tx *EntryWriter) put(ctx context.Context, ref Reference, value storedStruct, edit cacheEdit) error {
	old := ref.Kind.newEntry()
	found, err := tx.store.disk.get(ctx, ref.key(), old)
	if err != nil { // an unreadable entry must be deleted first
		return err
	}

	// Lock each entry that gains a reference until put returns, so that nobody deletes it before the reference is stored.
	for _, target := range addedReferences(old, value) {
		unlock, err := tx.store.referenceTargetLocks.Lock(ctx, target)
		if err != nil {
			return err
		}
		defer unlock()
		if err := checkExists(tx.store.cache, target); err != nil {
			return err
		}
	}

	// The settings and the default policy exist before their first write, so the audit records that write as a change, not a creation.
	existed := found || ref.Kind == kindConfig || ref == PolicyRef(DefaultPolicyName)
	if err := tx.writeAudited(ctx, ref, old, value, changeEvents(old, value, existed)...); err != nil {
		return err
	}

	tx.applyToCache(edit)
	return nil
}

// addedReferences returns the entries that next refers to and old does not.
func addedReferences(old, next storedStruct) []Reference {
	before, wasEntry := old.(Entry)
	after, isEntry := next.(Entry)
	if !wasEntry || !isEntry {
		return nil
	}
	return slices.DeleteFunc(after.References(), func(ref Reference) bool { return slices.Contains(before.References(), ref) })
}

func (tx *EntryWriter) applyToCache(edit cacheEdit) {
	tx.changed = append(tx.changed, tx.store.cache.apply(edit)...)
}

// reloadCachedEntry copies an entry from storage to the cache. If the read fails, it invalidates the whole cache, which is then loaded again.
func (tx *EntryWriter) reloadCachedEntry(ctx context.Context, ref Reference) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), refreshTimeout)
	defer cancel()

	if ref.Kind == KindIntegration {
		tx.store.creds.clearOne(ref.Name)
	}

	edit, err := tx.store.cache.readKey(ctx, ref.key())
	if err != nil {
		tx.store.cache.invalidate()
		return
	}
	tx.applyToCache(edit)
}

// reload refreshes an entry that another process may have written.
func (s *Store) reload(ctx context.Context, ref Reference) {
	if ref.Kind == KindIntegration {
		s.creds.clearOne(ref.Name)
	}
	// The error is safe to ignore. Update fails only while another writer holds the lock, and that writer updates the cache.
	_ = s.Update(ctx, ref, func(tx *EntryWriter) error {
		tx.reloadCachedEntry(ctx, ref)
		return nil
	})
}

// Delete removes an unused entry, even if it is unreadable, and then its record, history or health. Login ledgers are not deleted. Data left
// behind by a crash carries the old entry's ID, so a new entry of the same name ignores it.
func (tx *EntryWriter) Delete(ctx context.Context, ref Reference) error {
	unlock, err := tx.store.referenceTargetLocks.Lock(ctx, ref)
	if err != nil {
		return err
	}
	defer unlock()

	if err := CheckUnreferenced(tx.store.cache, ref); err != nil {
		return err
	}

	name := ref.Name
	keys := []string{ref.key()} // the entry itself goes first
	var edit cacheEdit
	switch ref.Kind {
	case KindIntegration:
		keys = append(keys, recordPrefix+name, historyPrefix+name)
		edit = removeIntegration(name)
	case KindDirectory:
		keys = append(keys, directoryHealthPrefix+name)
		edit = setDirectory(name, nil)
	case KindSigner:
		edit = setSigner(name, nil)
	case KindPolicy:
		edit = setPolicy(name, nil)
	case kindConfig:
		edit = setConfig(DefaultConfig())
	case kindMove, kindClient:
		edit = noEdit
	}

	// A deleted entry cannot hold the audit event of its own deletion, so first record the deletion as requested in the audit record.
	deletedEvents, err := tx.store.beginDeletionAudit(ctx, ref)
	if err != nil {
		return err
	}

	_, existed := tx.store.cache.EntryOf(name)
	for _, key := range keys {
		if err := tx.putOrDeleteKey(ctx, ref, key, nil); err != nil {
			return err
		}
		tx.pendingAuditEvents = deletedEvents // the first key is the entry itself, so it is deleted even if deleting a later key fails
	}
	tx.applyToCache(edit)

	if ref.Kind == KindIntegration {
		tx.store.cache.credentialReads.forget(name)
		if existed {
			tx.store.sendEvent(ctx, eventDeleted, name, account.ReportedState{})
		}
	}
	return nil
}

// PutIntegration stores an integration that an operator wrote. It also caches the snapshot's check records, so that the status never
// shows the new entry with old records. The caller must then store the records with PutRecords.
func (tx *EntryWriter) PutIntegration(ctx context.Context, entry IntegrationEntry, after account.Snapshot) error {
	name := after.Integration.Name
	err := tx.put(ctx, IntegrationRef(name), &entry, editIntegration(name, func(k *CachedIntegration) {
		k.Entry = entry
		k.Record = after.Record
		if after.Standby != nil {
			k.cachedRecordEntry = k.withStandby(after.Standby.Record)
		}
	}))
	if err == nil {
		tx.store.sendEvent(ctx, eventWritten, name, after.Record.ReportedState)
	}

	return err
}

// PutRecords stores the new snapshot's check records, with a history event for each difference between the two snapshots.
func (tx *EntryWriter) PutRecords(ctx context.Context, before, after account.Snapshot, change account.RecordUpdate) error {
	results, err := tx.writeRecords(ctx, before, after, change)
	if err == nil {
		tx.applyToCache(editIntegration(after.Integration.Name, func(k *CachedIntegration) { k.cachedRecordEntry = results }))
	}
	return err
}

// writeRecords stores the check records and history events of after, and returns them without updating the cache. If the check record has
// too many events, the older events are first written to the history entry. A crash can therefore duplicate an event, but cannot lose it.
func (tx *EntryWriter) writeRecords(ctx context.Context, before, after account.Snapshot, change account.RecordUpdate) (cachedRecordEntry, error) {
	s := tx.store
	name := after.Integration.Name
	id := after.Integration.ID
	cached, _ := s.cache.Integration(name)
	if cached.RecentEvents.IntegrationID != id { // left behind by a deleted integration
		cached.cachedRecordEntry = cachedRecordEntry{}
	}

	// The new history events are the event for this update, followed by one event for each change of a user's roles.
	change.ActorEntity = EntityOf(ctx, change.Actor)
	events := account.EventsOf(before, after, after.Record.ReportedState, change)
	roles, roleEvents := s.writeRoleAuditEvents(ctx, cached, after, change.At)
	after.Record.ReportedState.Seq += int64(len(roleEvents))

	// The record holds only the recent events. Move the others to the history.
	recent, older := cached.RecentEvents.AppendAndSplitRecent(id, append(events, roleEvents...)...)
	if len(older) > 0 {
		history, err := s.OlderHistory(ctx, name)
		if err != nil {
			tx.stale = append(tx.stale, IntegrationRef(name))
			return cachedRecordEntry{}, err
		}
		if err := tx.putOrDeleteKey(ctx, IntegrationRef(name), historyPrefix+name, &historyEntry{History: history.With(id, older...)}); err != nil {
			return cachedRecordEntry{}, err
		}
	}

	tokenReads := s.cache.credentialReads.lastReads(name, cached.cachedRecordEntry).TokenReads
	entry := recordEntry{
		Record:             after.Record,
		PasswordReaders:    s.cache.PasswordReaders(name),
		TokenReadAt:        tokenReads.Last,
		TokensReadSince:    tokenReads.First,
		RecentEvents:       recent.Events,
		ReadsRecordedSince: cmp.Or(cached.ReadsRecordedSince, change.At),
		Roles:              roles,
	}
	if after.Standby != nil {
		entry.Standby = new(after.Standby.Record)
	}
	if after.Token != nil {
		entry.Token = new(after.Token.Record)
	}
	if err := tx.putOrDeleteKey(ctx, IntegrationRef(name), recordPrefix+name, &entry); err != nil {
		return cachedRecordEntry{}, err
	}

	s.announceStateChange(ctx, name, before.EffectiveRecord().ReportedState, after.Record.ReportedState)
	results := entry.results()
	results.RecentEvents = recent
	return results, nil
}

// PutDirectory stores a directory.
func (tx *EntryWriter) PutDirectory(ctx context.Context, name string, entry DirectoryEntry) error {
	cached, _ := tx.store.cache.Directory(name)
	cached.Entry = entry
	return tx.put(ctx, DirectoryRef(name), &entry, setDirectory(name, &cached))
}

// PutHealth stores a directory's health after a look-up.
func (tx *EntryWriter) PutHealth(ctx context.Context, name string, look oracle.LookupResult, now time.Time) error {
	cached, _ := tx.store.cache.Directory(name)
	health, _ := cached.Health.AfterLookup(cached.Entry.ToAccount(name), look, now)
	err := tx.putOrDeleteKey(ctx, DirectoryRef(name), directoryHealthPrefix+name, &directoryHealthEntry{DirectoryID: cached.Entry.ID, Health: health})
	if err == nil {
		tx.applyToCache(setHealth(name, health))
	}
	return err
}

// PutSigner stores a signer.
func (tx *EntryWriter) PutSigner(ctx context.Context, name string, entry SignerEntry) error {
	entry.Writes++
	return tx.put(ctx, SignerRef(name), &entry, setSigner(name, &entry))
}
