package store

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// The audit record has one storage key for each event, in a folder for each day. It is never cached.
//
// Vault's storage has no transactions. An event is therefore first stored inside the changed entry, in the same write, and then
// copied to its own key. If a crash prevents that, the event is copied at the entry's next change or by the next ReadAudit.

// auditIDLayout formats the time at the start of an event's ID.
const auditIDLayout = time.DateOnly + "/150405.000000000"

// auditWorkers is the number of concurrent storage reads in ReadAudit.
const auditWorkers = 16

// An auditEventEntry is stored under audit/ and the ID of its event:
//
//	{"storage_version": 4, "event": {"id": "2027-01-04/090000.000000000-0000000d-EBIRXV", "time": "2027-01-04T09:00:00Z",
//	 "kind": "rotation", "entry_type": "integration", "name": "gl", "actor": "engine", "result": "rotated", "account": "API_GL"}}
type auditEventEntry struct {
	storageHeader
	Event account.AuditEvent `json:"event"`
}

// An auditSinceEntry holds the time from which the audit record is complete, under audit_since:
//
//	{"storage_version": 4, "since": "2027-01-04T09:00:00Z"}
type auditSinceEntry struct {
	storageHeader
	CompleteSince time.Time `json:"since"`
}

type callerKey struct{}

type caller struct {
	actor  string
	entity account.Entity
}

// WithActor returns a copy of ctx that carries an actor and its entity. The audit record attributes changes made with that context to them.
func WithActor(ctx context.Context, actor string, entity account.Entity) context.Context {
	return context.WithValue(ctx, callerKey{}, caller{actor, entity})
}

// EntityOf returns the entity that ctx carries for actor. It is zero for any other actor, and for the engine.
func EntityOf(ctx context.Context, actor string) account.Entity {
	if c, _ := ctx.Value(callerKey{}).(caller); c.actor == actor && actor != account.ActorEngine {
		return c.entity
	}
	return account.Entity{}
}

// newAuditEvent fills in the common fields of an audit event. Call it before updating the cache, which supplies event.Before.
func (s *Store) newAuditEvent(ctx context.Context, ref Reference, value storedStruct, event account.AuditEvent) account.AuditEvent {
	request, _ := ctx.Value(callerKey{}).(caller)
	event.Time = clock.Now().UTC()
	event.EntryType = ref.Noun()
	event.EntryName = ref.Name
	event.Actor = cmp.Or(event.Actor, request.actor, account.ActorEngine)
	event.ActorEntity = EntityOf(ctx, event.Actor)

	// IDs sort by time, and then by the order in which this process made them.
	event.ID = fmt.Sprintf("%s-%08x-%s", event.Time.Format(auditIDLayout), s.auditSequence.Add(1), rand.Text()[:6])

	// The other fields depend on the kind of entry.
	if entry, ok := value.(Entry); ok {
		event.ServerURL = entry.Endpoint().URL
		if len(entry.Logins()) > 0 {
			event.Username = cmp.Or(event.Username, entry.Logins()[0].Username)
		}
	}
	if entry, ok := value.(*IntegrationEntry); ok {
		event.CredentialVersion = entry.CredentialVersion
		event.Before = passwordFacts(s.cache, ref.Name)
	}
	if _, ok := value.(*DirectoryEntry); ok {
		event.Before = s.cache.DirectoryAuditFacts(ref.Name)
	}
	if move, ok := value.(*MoveApproval); ok {
		event.ServerURL = move.To
		event.Values = move.auditValues()
	}
	if policy, found := s.cache.Policy(ref.Name); found && ref.Kind == KindPolicy {
		event.Before = policy.AuditFacts(ref.Name)
	}
	return event
}

// writeAudited stores next in place of old, together with the audit events. It fails only if the entry cannot be stored.
func (tx *EntryWriter) writeAudited(ctx context.Context, ref Reference, old, next storedStruct, events ...account.AuditEvent) error {
	s := tx.store
	pending := old.storedHeader().Audit
	hasEvents := len(events) > 0

	leaving, err := s.carryAges(ctx, ref.Name, old, next)
	if err != nil {
		return err
	}
	if hasEvents {
		events[0].FormerPasswords = leaving
	}

	// The events are stored inside the entry, so that one write stores both. An earlier event stays there until it has a
	// copy in the audit record.
	if hasEvents {
		pending = s.eventsMissingFromAudit(ctx, pending)
	}
	for _, event := range events {
		pending = append(pending, s.newAuditEvent(ctx, ref, next, event))
	}
	next.storedHeader().Audit = pending

	if err := tx.putOrDeleteKey(ctx, ref, ref.key(), next); err != nil {
		s.allAuditEventsCopied.Store(false) // a write that reports an error may still have stored the entry with its events
		return err
	}
	if hasEvents {
		tx.pendingAuditEvents = append(tx.pendingAuditEvents, pending...) // copied to their own keys when the transaction ends
	}
	return nil
}

// eventsMissingFromAudit returns those events that have no readable copy in the audit record yet.
func (s *Store) eventsMissingFromAudit(ctx context.Context, events []account.AuditEvent) []account.AuditEvent {
	return slices.DeleteFunc(slices.Clone(events), func(event account.AuditEvent) bool {
		found, _ := s.disk.get(ctx, auditPrefix+event.ID, &auditEventEntry{})
		return found
	})
}

// storeAuditEvents stores each event under its own key.
func (s *Store) storeAuditEvents(ctx context.Context, events ...account.AuditEvent) error {
	for _, event := range events {
		err := s.saveFormerPasswordAges(ctx, event)
		if err == nil {
			err = s.disk.putOrDelete(ctx, auditPrefix+event.ID, &auditEventEntry{Event: event})
		}
		if err != nil {
			s.allAuditEventsCopied.Store(false)
		}
		if err != nil && !errors.Is(err, errSetAside) { // a copy that is set aside must not stop the others
			return err
		}
	}

	return nil
}

// beginDeletionAudit prepares the audit record for deleting an entry. It saves the events that exist only inside the entry, and adds a
// "requested" event. It returns the "deleted" event that must overwrite that event afterwards, or nil if the entry does not exist.
func (s *Store) beginDeletionAudit(ctx context.Context, ref Reference) ([]account.AuditEvent, error) {
	old := ref.Kind.newEntry()
	found, err := s.disk.get(ctx, ref.key(), old)
	if !found && !isUnreadable(err) {
		return nil, err
	}

	event := s.newAuditEvent(ctx, ref, old, account.AuditEvent{Kind: account.AuditDelete, Result: account.ResultRequested})
	if found {
		if event.FormerPasswords, err = s.carryAges(ctx, ref.Name, old, ref.Kind.newEntry()); err != nil {
			return nil, err
		}
	}

	err = s.storeAuditEvents(ctx, append(s.eventsMissingFromAudit(ctx, old.storedHeader().Audit), event)...)
	event.Result = account.ResultDeleted
	return []account.AuditEvent{event}, err
}

// recoverAudit adds missing events to the audit record. After a crash or a failed write, an event may exist only in the changed entry.
func (s *Store) recoverAudit(ctx context.Context) (err error) {
	unlock, err := s.locks.Lock(ctx, Reference{Kind: auditPrefix})
	if err != nil {
		return err
	}
	defer unlock()

	// Set the flag before the search, so that a write that fails in the meantime can clear it again.
	if s.allAuditEventsCopied.Swap(true) {
		return nil
	}
	var setAside atomic.Bool // an entry may have events that a later search can read
	defer func() { s.allAuditEventsCopied.CompareAndSwap(true, err == nil && !setAside.Load()) }()

	// Any entry may hold events, so read them all.
	keys := []string{configKey}
	for _, prefix := range []string{integrationPrefix, directoryPrefix, signerPrefix, policyPrefix, movePrefix} {
		names, err := s.disk.list(ctx, prefix)
		if err != nil {
			return err
		}
		for _, name := range names {
			keys = append(keys, prefix+name)
		}
	}

	missing := make([][]account.AuditEvent, len(keys))
	err = inParallel(len(keys), func(i int) error {
		var entry storageHeader
		if _, err := s.disk.get(ctx, keys[i], &entry); errors.Is(err, errSetAside) {
			setAside.Store(true)
		} else if StorageFailed(err) {
			return err
		}
		missing[i] = s.eventsMissingFromAudit(ctx, entry.Audit)
		return nil
	})

	// Copy the missing events to the audit record, even if some entries could not be read.
	copyErr := s.storeAuditEvents(ctx, slices.Concat(missing...)...)
	return cmp.Or(err, copyErr)
}

func inParallel(n int, do func(i int) error) error {
	var group errgroup.Group
	group.SetLimit(auditWorkers)
	for i := range n {
		group.Go(func() error { return do(i) })
	}
	return group.Wait()
}

// An AuditQuery selects a page of the audit record.
type AuditQuery struct {
	From, To time.Time // To is exclusive; a zero time sets no bound
	After    string    // the previous page's Next field
	Limit    int
}

// An AuditPage is a part of the audit record, oldest event first.
type AuditPage struct {
	Events        []account.AuditEvent
	Next          string   // empty on the last page
	Damaged       []string // the IDs of events that cannot be read
	CompleteSince time.Time
}

// ReadAudit returns a page of the audit record. Only the active node may call it.
func (s *Store) ReadAudit(ctx context.Context, q AuditQuery) (page AuditPage, err error) {
	// Complete the record first, so that the page lacks no event.
	if err := cmp.Or(s.flushAuditQueue(ctx), s.recoverAudit(ctx)); err != nil {
		return page, err
	}

	// Leave out the events that are older than the retention period, even if they have not been pruned yet.
	if page.CompleteSince, err = s.advanceAuditStart(ctx, 0); err != nil {
		return page, err
	}
	page.CompleteSince = clock.Later(page.CompleteSince, s.auditCutoff())
	q.From = clock.Later(q.From, s.auditCutoff())

	ids, err := s.auditIDs(ctx, q)
	if err != nil {
		return page, err
	}
	if len(ids) > q.Limit {
		ids = ids[:q.Limit]
		page.Next = ids[q.Limit-1]
	}

	// A damaged event is listed by its ID, and does not fail the page.
	entries := make([]auditEventEntry, len(ids))
	errs := make([]error, len(ids))
	err = inParallel(len(ids), func(i int) error {
		_, errs[i] = s.disk.get(ctx, auditPrefix+ids[i], &entries[i])
		if isUnreadable(errs[i]) {
			return nil
		}
		return errs[i]
	})

	for i, entry := range entries {
		if errs[i] != nil {
			page.Damaged = append(page.Damaged, ids[i])
		} else if entry.Event.ID != "" { // the ID is empty if the event was pruned after being listed
			page.Events = append(page.Events, entry.Event)
		}
	}
	return page, err
}

// auditIDs returns the sorted IDs of the events that match q. It reads whole days until it has more than q.Limit IDs.
func (s *Store) auditIDs(ctx context.Context, q AuditQuery) (ids []string, err error) {
	// An ID begins with the event's day and time, so the bounds can be compared with IDs as text.
	const last = "~" // sorts after every character of an ID
	after := max(q.After, q.From.UTC().Format(auditIDLayout))
	before := last
	if !q.To.IsZero() {
		before = q.To.UTC().Format(auditIDLayout)
	}

	days, err := s.disk.list(ctx, auditPrefix)
	slices.Sort(days)
	for _, day := range days {
		outOfRange := day+last < after || day >= before
		if outOfRange || len(ids) > q.Limit {
			continue
		}

		names, err := s.disk.list(ctx, auditPrefix+day)
		if err != nil {
			return nil, err
		}

		slices.Sort(names)
		for _, name := range names {
			if id := day + name; id > after && id < before {
				ids = append(ids, id)
			}
		}
	}

	return ids, err
}

// auditCutoff returns the start of the oldest day whose events are kept.
func (s *Store) auditCutoff() time.Time {
	return clock.Now().Add(-s.cache.Config().Retention()).Truncate(account.Day)
}

// advanceAuditStart updates and returns the time since which the audit record is complete. Initially that is when auditing began on the
// mount. Each call moves the time towards auditCutoff by at most step. The time is stored instead of computed from the retention, because
// raising the retention does not bring deleted events back.
func (s *Store) advanceAuditStart(ctx context.Context, step time.Duration) (time.Time, error) {
	var entry auditSinceEntry
	if _, err := s.disk.get(ctx, auditSinceKey, &entry); err != nil && !errors.Is(err, ErrDamaged) {
		return time.Time{}, err
	}

	since := cmp.Or(entry.CompleteSince, s.cache.started)
	if entry.CompleteSince.IsZero() {
		// CompleteSince is not stored yet. If an earlier process has recorded events, the audit record starts at the first of them.
		ids, err := s.auditIDs(ctx, AuditQuery{To: since})
		if err != nil {
			return time.Time{}, err
		}
		if len(ids) > 0 {
			first, _ := time.Parse(auditIDLayout, ids[0][:min(len(ids[0]), len(auditIDLayout))])
			since = cmp.Or(first, since)
		}
	}

	since = clock.Later(since, clock.Earlier(since.Add(step), s.auditCutoff()))
	if since.Equal(entry.CompleteSince) {
		return since, nil
	}
	return since, s.disk.putOrDelete(ctx, auditSinceKey, &auditSinceEntry{CompleteSince: since})
}

// PruneAudit deletes the events that are older than the retention period. One call deletes at most a week's worth of events, so that a
// clock that jumps ahead cannot erase the whole audit record.
func (s *Store) PruneAudit(ctx context.Context) error {
	if err := s.cache.Load(ctx); err != nil {
		return err
	}
	if err := s.cache.CheckReadable(ConfigRef()); err != nil { // the retention is not known
		return err
	}

	since, err := s.advanceAuditStart(ctx, 7*account.Day)
	if err != nil {
		return err
	}

	ids, err := s.auditIDs(ctx, AuditQuery{To: clock.Earlier(since, s.auditCutoff()), Limit: math.MaxInt})
	for _, id := range ids {
		if err := s.deleteFormerPasswordAges(ctx, id); err != nil {
			return err
		}
		if err := s.disk.putOrDelete(ctx, auditPrefix+id, nil); err != nil {
			return err
		}
	}

	return err
}
