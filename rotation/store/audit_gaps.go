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

// markFirstOracleAnswer notes that Oracle has answered about an account or signer, and reports whether this is the first such answer since
// the process started. Only the first answer can reveal that Vault was restored from a backup: any later change happened while this process
// was recording events.
func (s *Store) markFirstOracleAnswer(about string) bool {
	_, answered := s.idsOracleHasAnswered.LoadOrStore(about, true)
	return !answered
}

// detectAuditGapFromLookup records a gap in the audit record if the first lookup of an integration's user since the process started shows a
// password change that no event explains.
func (s *Store) detectAuditGapFromLookup(ctx context.Context, i account.Integration, status oracle.UserStatus) {
	if status.PasswordSetAt.IsZero() {
		return
	}
	snapshot, found := accountSnapshot(s.cache, i.Name, i.Account())
	if found && !snapshot.Ledger.AcceptedPasswordSetAt.IsZero() && s.markFirstOracleAnswer(string(i.Account())) {
		s.recordAuditGap(ctx, IntegrationRef(i.Name), i.Username, snapshot.AuditGapFromLookup(status, s.cache.started, clock.Now()))
	}
}

// DetectAuditGapFromLogin records a gap in the audit record if Oracle's first answer about an account since the process started is an
// unexplained refusal of the password that it last accepted. Call it before the result is stored in the ledger.
func (s *Store) DetectAuditGapFromLogin(ctx context.Context, user account.ID, password lockout.Fingerprint, result oracle.LoginResult) {
	if result == oracle.LoginAccepted {
		s.markFirstOracleAnswer(string(user))
	}
	if result != oracle.LoginRefused || password != s.cache.LedgerOf(user).AcceptedPassword || !s.markFirstOracleAnswer(string(user)) {
		return
	}

	now := clock.Now()
	for _, ref := range s.cache.Find(func(e Entry) bool { return logsInAs(e, user) }) {
		snapshot, _ := accountSnapshot(s.cache, ref.Name, user)
		accepted := snapshot.EffectiveRecord().LastSuccess
		if ref.Kind == KindDirectory {
			directory, _ := s.cache.Directory(ref.Name)
			if directory.Entry.Kind != oracle.FusionDirectory { // the engine never changes a client secret, so no event can be missing
				continue
			}
			snapshot = s.cache.DirectorySnapshot(ref.Name, directory)
			accepted = directory.Health.LastSuccess
		}
		s.recordAuditGap(ctx, ref, snapshot.Integration.Username, snapshot.AuditGapFromRefusal(accepted, s.cache.started, now))
	}
}

// DetectAuditGapFromSigner records a gap in the audit record if the identity domain's first answer since the process started is a refusal of
// the signer's current key, which worked before. The results are indexed by key alias.
func (s *Store) DetectAuditGapFromSigner(ctx context.Context, name string, signer account.Signer, results map[string]account.KeyTokenRequestResult) {
	key, _ := signer.Key(account.KeyCurrent)
	result := results[key.Alias]
	if (result.Answer.Outcome == oracle.OK || result.Refusal == oracle.ClientRefused) && s.markFirstOracleAnswer(signer.ID) {
		s.recordAuditGap(ctx, SignerRef(name), "", signer.AuditGapFromRefusal(result.Refusal, s.cache.started, clock.Now()))
	}
}

func logsInAs(e Entry, user account.ID) bool {
	return slices.ContainsFunc(e.Logins(), func(l LoginWithFieldNames) bool { return account.IDOf(l.Username, e.Endpoint().URL) == user })
}

// accountSnapshot returns the snapshot of the named integration's current or standby account, whichever is user. It reports false if
// neither is.
func accountSnapshot(c *Cache, name string, user account.ID) (account.Snapshot, bool) {
	s, found := c.Snapshot(name)
	if found && s.Standby != nil && s.Standby.Integration.Account() == user {
		s = *s.Standby
	}
	return s, found && s.Integration.Account() == user
}

// recordAuditGap adds an event for gap to the audit record. It does nothing if gap is zero.
func (s *Store) recordAuditGap(ctx context.Context, ref Reference, username string, gap account.AuditRecordGap) {
	if gap.Reason == "" {
		return
	}

	s.vault.Logger().Warn("audit record may be missing events, for example after a restore", ref.Noun(), ref.Name, "reason", string(gap.Reason))
	event := account.AuditEvent{Kind: account.AuditGap, Actor: account.ActorEngine, Username: username, Gap: gap}
	s.queueAuditEvent(ctx, s.newAuditEvent(ctx, ref, nil, event))
}

// queueAuditEvent adds an event that no entry stores to the audit record. If storage fails, the event waits in memory.
func (s *Store) queueAuditEvent(ctx context.Context, event account.AuditEvent) {
	ctx, cancel := jobs.SaveContext(ctx)
	defer cancel()

	s.unsavedAuditEvents.add(event)
	if err := s.flushAuditQueue(ctx); err != nil {
		s.vault.Logger().Warn("failed to write an audit event; will retry", event.EntryType, event.EntryName, "error", err)
	}
}

// An auditEventQueue holds audit events that no entry stores, until storage accepts them.
type auditEventQueue struct {
	mu     sync.Mutex
	events []account.AuditEvent
}

func (q *auditEventQueue) add(events ...account.AuditEvent) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.events = append(q.events, events...)
}

func (q *auditEventQueue) take() (events []account.AuditEvent) {
	q.mu.Lock()
	defer q.mu.Unlock()
	events = q.events
	q.events = nil
	return events
}

// flushAuditQueue stores the queued events. After a failure they stay queued for RunStorageProbeLoop and ReadAudit.
func (s *Store) flushAuditQueue(ctx context.Context) error {
	events := s.unsavedAuditEvents.take()
	err := s.storeAuditEvents(ctx, events...)
	if err != nil {
		s.unsavedAuditEvents.add(events...)
		jobs.Signal(s.writeFailed)
	}
	return err
}
