package store

import (
	"context"
	"slices"
	"sync"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
)

// firstAnswer reports whether this is the first call for an account or signer since the start. Only Oracle's first answer can show a
// restore: whatever changes later has changed while this process was recording.
func (s *Store) firstAnswer(about string) bool {
	_, answered := s.answered.LoadOrStore(about, true)
	return !answered
}

// NoteLookup records a gap in the audit record if a directory's answer about an integration's user shows one.
func (s *Store) NoteLookup(ctx context.Context, i account.Integration, status oracle.UserStatus) {
	if status.PasswordSet.IsZero() {
		return
	}
	snapshot, found := accountSnapshot(s.cache, i.Name, i.Account())
	if found && !snapshot.Ledger.AcceptedPasswordSet.IsZero() && s.firstAnswer(string(i.Account())) {
		s.recordGap(ctx, IntegrationRef(i.Name), i.Username, snapshot.GapAfterLookup(status, s.started, clock.Now()))
	}
}

// NoteLogin records a gap in the audit record if the result of a login shows one. Call it before the result is stored in the ledger.
func (s *Store) NoteLogin(ctx context.Context, user account.ID, password lockout.Fingerprint, result oracle.LoginResult) {
	if result == oracle.LoginAccepted {
		s.firstAnswer(string(user))
	}
	if result != oracle.LoginRefused || password != s.cache.LedgerOf(user).AcceptedPassword || !s.firstAnswer(string(user)) {
		return
	}

	now := clock.Now()
	for _, ref := range s.cache.Find(func(e Entry) bool { return logsInAs(e, user) }) {
		snapshot, _ := accountSnapshot(s.cache, ref.Name, user)
		accepted := snapshot.EffectiveRecord().LastSuccess
		if ref.Kind == KindDirectory {
			directory, _ := s.cache.Directory(ref.Name)
			if directory.Entry.Kind != oracle.FusionDirectory { // the engine never changes a client secret
				continue
			}
			snapshot = s.cache.DirectorySnapshot(ref.Name, directory)
			accepted = directory.Health.LastSuccess
		}
		s.recordGap(ctx, ref, snapshot.Integration.Username, snapshot.GapAfterRefusal(accepted, s.started, now))
	}
}

// NoteTokenRequests records a gap in the audit record if the answer for a signer's current key shows one. The results are indexed by alias.
func (s *Store) NoteTokenRequests(ctx context.Context, name string, signer account.Signer, results map[string]account.KeyResult) {
	key, _ := signer.Key(account.KeyCurrent)
	result := results[key.Alias]
	if (result.Answer.Outcome == oracle.OK || result.Refusal == oracle.ClientRefused) && s.firstAnswer(signer.ID) {
		s.recordGap(ctx, SignerRef(name), "", signer.GapAfterRefusal(result.Refusal, s.started, clock.Now()))
	}
}

func logsInAs(e Entry, user account.ID) bool {
	return slices.ContainsFunc(e.Logins(), func(l Login) bool { return account.IDOf(l.Username, e.Endpoint().URL) == user })
}

// accountSnapshot returns the snapshot of that account of an integration which has the given ID.
func accountSnapshot(c *Cache, name string, user account.ID) (account.Snapshot, bool) {
	s, found := c.Snapshot(name)
	if found && s.Standby != nil && s.Standby.Integration.Account() == user {
		s = *s.Standby
	}
	return s, found && s.Integration.Account() == user
}

// recordGap adds a gap to the audit record, unless it is zero.
func (s *Store) recordGap(ctx context.Context, ref Reference, username string, gap account.Gap) {
	if gap.Reason == "" {
		return
	}

	s.vault.Logger().Warn("audit record may be missing events, for example after a restore", ref.Noun(), ref.Name, "reason", string(gap.Reason))
	ctx, cancel := jobs.SaveContext(ctx)
	defer cancel()

	event := account.AuditEvent{Kind: account.AuditGap, Actor: account.ActorEngine, Account: username, Gap: gap}
	s.unsaved.add(s.newEvent(ctx, ref, nil, event))
	if err := s.saveUnsaved(ctx); err != nil {
		s.vault.Logger().Warn("failed to write an audit event; will retry", ref.Noun(), ref.Name, "error", err)
	}
}

// An eventQueue holds audit events that no entry stores, until storage accepts them.
type eventQueue struct {
	mu     sync.Mutex
	events []account.AuditEvent
}

func (q *eventQueue) add(events ...account.AuditEvent) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.events = append(q.events, events...)
}

func (q *eventQueue) take() (events []account.AuditEvent) {
	q.mu.Lock()
	defer q.mu.Unlock()
	events = q.events
	q.events = nil
	return events
}

// saveUnsaved stores the queued events. After a failure they stay queued for ProbeStorage and ReadAudit.
func (s *Store) saveUnsaved(ctx context.Context) error {
	events := s.unsaved.take()
	err := s.copyEvents(ctx, events...)
	if err != nil {
		s.unsaved.add(events...)
		signal(s.writeFailed)
	}
	return err
}
