package store

import (
	"context"
	"crypto/sha256"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
)

// Many lookups show the same lock or the same new password, and the audit record must have it once. Oracle's date identifies it, so the ID
// of its event ends with a hash of that date. A list of the record's keys then shows whether an earlier process has recorded it.

// AuditLookup records what a directory's answer about an integration's user shows: a gap in the audit record, a password that was set
// elsewhere, and a lock. Call it before the answer is stored in the ledger.
func (s *Store) AuditLookup(ctx context.Context, i account.Integration, status oracle.UserStatus) {
	s.detectAuditGapFromLookup(ctx, i, status)

	// Read the entry after the snapshot. In the other order, it could lack the password of a rotation that the snapshot shows as finished.
	snapshot, found := accountSnapshot(s.cache, i.Name, i.Account())
	entry, _ := s.cache.EntryOf(i.Name)
	if !found {
		return
	}

	record := func(kind account.AuditKind, field string, at time.Time) {
		event := account.AuditEvent{Kind: kind, Actor: account.ActorEngine, Username: snapshot.Integration.Username}
		if !at.IsZero() {
			event.Values = map[string]string{field: clock.Stamp(at)}
		}

		// A fusion directory may log in as the same user. No directory looks up its own user, so only this lookup can tell.
		s.recordOnce(ctx, IntegrationRef(i.Name), &entry, event, at)
		for _, name := range s.cache.DirectoryNames() {
			if d, _ := s.cache.Directory(name); d.Entry.Account() == i.Account() {
				s.recordOnce(ctx, DirectoryRef(name), &d.Entry, event, at)
			}
		}
	}

	if snapshot.ShowsPasswordSetElsewhere(status, entry.ownPasswordChanges(i.Account())) {
		record(account.AuditSetElsewhere, "password_set_time", status.PasswordSetAt)
	}
	if snapshot.ShowsLock(status) {
		record(account.AuditLock, "locked_since", status.LockedSince)
	}
}

// ownPasswordChanges returns what the entry shows of the engine's rotations and invalidations of one of its accounts.
func (e IntegrationEntry) ownPasswordChanges(user account.ID) (own account.OwnPasswordChanges) {
	p := e.PasswordsEntry
	if e.Standby != nil && user != e.Account() {
		p = *e.Standby
	}

	if p.PasswordGenerated {
		own.LastAt = p.PasswordSetTime
	}
	if e.LastInvalidation.Result != account.ResultFailed {
		own.LastAt = clock.Later(own.LastAt, e.LastInvalidation.BeganAt)
	}
	for _, candidate := range p.ToAccount().Candidates {
		if candidate.GeneratedUnserved || p.PasswordGenerated {
			own.LastAt = clock.Later(own.LastAt, candidate.SendDeadline)
			own.Unsettled = true
		}
	}
	return own
}

// recordOnce adds an event about something that happened in Oracle at the given time, unless the audit record has it. If that time is
// zero, it always adds the event.
func (s *Store) recordOnce(ctx context.Context, ref Reference, entry storedStruct, event account.AuditEvent, at time.Time) {
	ctx, cancel := jobs.SaveContext(ctx)
	defer cancel()

	sum := sha256.Sum256(fmt.Appendln(nil, ref.key(), account.IDOf(event.Username, ""), event.Kind, at.UnixMilli()))
	suffix := fmt.Sprintf("-%x", sum[:8])
	if !at.IsZero() && s.markAudited(ctx, suffix, at) {
		return
	}

	event = s.newAuditEvent(ctx, ref, entry, event)
	event.ID += suffix
	s.queueAuditEvent(ctx, event)
}

// markAudited notes that the event with this end of its ID is being recorded, and reports whether it was recorded before.
func (s *Store) markAudited(ctx context.Context, suffix string, at time.Time) bool {
	if _, known := s.auditedOracleEvents.LoadOrStore(suffix, true); known {
		return true
	}

	// Begin a day early, because Oracle's clock may be ahead. If storage fails, a repeated event is better than a lost one.
	ids, _ := s.auditIDs(ctx, AuditQuery{From: clock.Earlier(at, clock.Now()).Add(-account.Day), Limit: math.MaxInt})
	return slices.ContainsFunc(ids, func(id string) bool { return strings.HasSuffix(id, suffix) })
}
