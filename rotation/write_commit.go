package rotation

import (
	"cmp"
	"context"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// commit locks the integration and stores it with the results of its logins.
func (w *Writer) commit(ctx context.Context, p plannedWrite, logins loginResults) (IntegrationWriteResult, error) {
	put := func(tx *store.EntryWriter) (IntegrationWriteResult, error) {
		return w.putIntegration(ctx, tx, p, logins)
	}
	afterUnlock := func(result IntegrationWriteResult) IntegrationWriteResult {
		if !p.Entry.Watched() {
			w.tokens.TryBindSignerPod(ctx, p.Entry.Signer)
			w.store.TryBindDirectoryPods(ctx, p.Entry.Directory)
		}
		result.Warnings = append(result.Warnings, w.allowUntriedPasswordsOnce(ctx, p, logins)...)
		return result
	}

	// The signer's lock, which UpdateEntry takes, stops another integration from claiming the same user with that signer.
	return store.UpdateEntry(ctx, w.store, store.IntegrationRef(p.Name), p.Entry, put, afterUnlock)
}

// putIntegration stores the entry and then its check results. A crash in between leaves the integration unchecked until its next check.
func (w *Writer) putIntegration(ctx context.Context, tx *store.EntryWriter, p plannedWrite, logins loginResults) (IntegrationWriteResult, error) {
	if err := w.checkUnchanged(ctx, p); err != nil {
		return IntegrationWriteResult{}, err
	}

	// If the move changes the URL, and not just the CA, let the directory serve the pod at its new address.
	if p.IsPodMove && p.Entry.ServerURL != p.old.ServerURL {
		if err := tx.AddPodToDirectory(ctx, p.Entry.Directory, p.old.ServerURL, p.Entry.ServerURL); err != nil {
			return IntegrationWriteResult{}, err
		}
	}

	now := clock.Now()
	before, _ := w.cache.Snapshot(p.Name)
	entry := p.entryWithLoginResults(logins)
	entry.Modified = now
	entry.Revision = p.old.Revision + 1
	if p.RemovesPassword && before.DomainShowsLoginsEnded() {
		entry.RetiredAfterLoginsEndedAt = now
	}

	after := w.snapshotAfter(p, entry, before, logins, now)
	if p.old.ID != "" && !store.Unchanged(p.old, entry) { // a change gets a history event, even if the state stays the same
		after.Record.ReportedState = after.Record.ReportedState.WithForcedEvent(before, now)
	}

	result := p.result(entry, before, after, logins, now)
	if err := tx.PutIntegration(ctx, entry, after); err != nil {
		return IntegrationWriteResult{}, err
	}

	// The write has taken effect, so a later failure is only a warning.
	change := account.RecordUpdate{At: now, Kind: account.EventWrite, Actor: p.Actor}
	if err := tx.PutRecords(ctx, before, after, change); err != nil {
		result.Warnings = append(result.Warnings,
			"the integration was stored, but not the result of its check, so it may show as unchecked until the next one")
		w.vault.Logger().Error("integration stored, but failed to store its check result", "integration", p.Name, "error", err)
	}
	return result, nil
}

// preview is the dry run of commit. It returns the result that the write would have, and stores nothing.
func (w *Writer) preview(p plannedWrite, logins loginResults) IntegrationWriteResult {
	now := clock.Now()
	entry := p.entryWithLoginResults(logins)
	before, _ := w.cache.Snapshot(p.Name)
	return p.result(entry, before, w.snapshotAfter(p, entry, before, logins, now), logins, now)
}

// checkUnchanged returns an error if the integration was written concurrently or is no longer valid. The caller must hold its lock.
func (w *Writer) checkUnchanged(ctx context.Context, p plannedWrite) error {
	stored, _, err := store.Optional(w.store.Integration(ctx, p.Name))
	if err != nil {
		return err
	}
	if stored.ID != p.old.ID || stored.Revision != p.old.Revision {
		return usererror.New(usererror.Conflict, "nothing was stored, because somebody else wrote this integration at the same time. Run `vault "+
			"read MOUNT/integrations/%s`, then write again", p.Name)
	}

	if err := store.CheckIntegration(w.cache, p.Name, p.old, p.Entry); err != nil {
		return err
	}
	return w.claimAccounts(p.Options, p.Entry)
}

// entryWithLoginResults returns the requested entry with a new login revision for each account that needs verification, which invalidates its
// earlier check results. A password is marked as verified if Oracle accepted it during the write.
func (p plannedWrite) entryWithLoginResults(logins loginResults) store.IntegrationEntry {
	entry := p.Entry.Clone()
	if logins.dropsModules {
		entry.Modules = []oracle.Module{}
	}

	// Both accounts take their revisions from one counter, because a rotation exchanges them.
	revision := max(entry.LoginRevision, entry.Rotation.HighestLoginRevision)
	if entry.Standby != nil {
		revision = max(revision, entry.Standby.LoginRevision)
	}
	if p.plan.CurrentPasswordLogin.NeedsVerification() {
		revision++
		entry.LoginRevision = revision
	}
	if p.plan.StandbyPasswordLogin.NeedsVerification() {
		revision++
		entry.Standby.LoginRevision = revision
	}
	entry.Rotation.HighestLoginRevision = revision

	if logins.current != nil {
		entry.StoredPasswordEverWorked = true
		entry.AnyPasswordEverWorked = true
	}
	if logins.standby != nil && logins.standby.Accepted() {
		entry.Standby.StoredPasswordEverWorked = true
		entry.Standby.AnyPasswordEverWorked = true
	}

	return entry
}

// snapshotAfter returns the integration's snapshot as it will be once entry is stored, including the results of the write's logins.
func (w *Writer) snapshotAfter(
	p plannedWrite, entry store.IntegrationEntry, before account.Snapshot, logins loginResults, now time.Time,
) account.Snapshot {
	// Begin with the results of earlier checks, which stay valid unless the write needed a login.
	cached, _ := w.cache.Integration(p.Name)
	cached.Entry = entry
	cached.Record = before.EffectiveRecord()
	after := w.cache.SnapshotOfCached(p.Name, cached)
	after.Record.Subject = after.Integration.Subject()
	if before.Integration.DirectoryID != after.Integration.DirectoryID { // discard the old directory's observations
		after.Record.ForeignFailures = nil
		after.Record.DirectoryAnswerMissing = false
	}

	// Add what the write has found out about the password, the standby and the token.
	switch {
	case logins.current != nil:
		after.Ledger = logins.current.Ledger
		const leastPrivilege = false // a write probes only the selected modules
		after.Record = account.RecordAfterCheck(after, *logins.current, leastPrivilege, now)
	case p.plan.WatchedLookup == LoginRequired:
		after.Record = account.RecordAfterWatch(after, true, now)
	case p.plan.CurrentPasswordLogin.NeedsVerification(), p.plan.WatchedLookup == LoginDeferred:
		after = account.AfterUnverifiedWrite(before, after, logins.untried, now)
	}
	p.updateStandby(before.Standby, after.Standby, logins, now)
	if after.Token != nil {
		access := *after.Token
		access.Record = logins.token.updatedRecord(after, now)
		after.Token = &access
	}

	if existed := before.Integration.ID == entry.ID; existed {
		after.Record.ReportedState = account.StateAfter(before, after, now)
	} else {
		after.Record.ReportedState = account.FirstState(after, now)
	}
	return after
}

// updateStandby adds the result of the write to the snapshot of a pair's standby. Without a standby, before or after is nil.
func (p plannedWrite) updateStandby(before, after *account.Snapshot, logins loginResults, now time.Time) {
	switch {
	case after == nil:
	case logins.standby != nil:
		after.Ledger = logins.standby.Ledger
		after.Record = account.RecordAfterCheck(*after, *logins.standby, false, now)
	case p.plan.StandbyPasswordLogin.NeedsVerification():
		before = cmp.Or(before, &account.Snapshot{})
		*after = account.AfterUnverifiedWrite(*before, *after, logins.untriedStandby, now)
	default:
		after.Record = after.EffectiveRecord()
	}
}

// result returns the result of a write that stores entry, and so changes the integration from before to after.
func (p plannedWrite) result(entry store.IntegrationEntry, before, after account.Snapshot, logins loginResults, now time.Time) IntegrationWriteResult {
	return IntegrationWriteResult{
		Change:                 p.IntegrationChange,
		LoginPlan:              p.plan,
		Entry:                  entry,
		Snapshot:               after,
		Warnings:               slices.Concat(p.Warnings, logins.warnings),
		NextRotation:           after.NextRotation(now),
		EnablesInPlaceRotation: after.RotatesInPlace() && !before.RotatesInPlace(),
	}
}

// allowUntriedPasswordsOnce lets a scheduled check try, once, each password that the write has stored without a login. It returns a
// warning for each password that no check will try.
func (w *Writer) allowUntriedPasswordsOnce(ctx context.Context, p plannedWrite, logins loginResults) (warnings []string) {
	s := w.cache.SnapshotWithoutCheckResults(p.Name, p.Entry)
	if logins.untried != "" {
		warnings = w.allowOneCheckDuringHold(ctx, s, logins.untried)
	}
	if logins.untriedStandby != "" {
		warnings = append(warnings, w.allowOneCheckDuringHold(ctx, *s.Standby, logins.untriedStandby)...)
	}
	return warnings
}

// allowOneCheckDuringHold lets a scheduled check try a newly written, unchecked password of the account s once, even if logins are on hold.
// That login counts against the operator's login budget. If no check will try the password, it returns a warning with the command for a
// release.
func (w *Writer) allowOneCheckDuringHold(ctx context.Context, s account.Snapshot, password lockout.Fingerprint) []string {
	user := s.Integration.Account()
	permitted, err := w.verifier.RecordUnverifiedPassword(ctx, user, password, s.Policy)

	s.Mount = shell.AnyMount
	s.Ledger = w.cache.LedgerOf(user)
	switch now := clock.Now(); {
	case err != nil:
		w.vault.Logger().Error("failed to record the new password for lockout protection", "user", string(user), "error", err)
		return []string{"the lockout guard could not store the new password: " + wording.ReleaseAdvice(s, "if the status shows a hold", now)}
	case !permitted:
		return []string{"Oracle rejected this password before, so the engine does not try it by itself: " +
			wording.ReleaseAdvice(s, "if it is right and the account was unlocked since", now)}
	case s.UnverifiedAtLastAttempt(now):
		return []string{"one more failed login may lock the account, so neither the engine nor a proxy sends this password: " +
			wording.ReleaseAdvice(s, "to test it", now)}
	}

	return nil
}
