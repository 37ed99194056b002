package rotation

import (
	"cmp"
	"context"
	"crypto/rand"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/keylock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// Writer verifies and stores an operator's changes to integrations and directories.
type Writer struct {
	services
	tokenChecker *tokenChecker
	moving       keylock.Locks[store.Reference]
}

// Write holds the options of a write request.
type Write struct {
	Name, Actor string
	Verify      bool // log in before storing anything
	Import      bool // the write imports an existing user; an import never tries a password that Oracle is known to have refused
	HasCAS      bool // the request has cas (check-and-set), which counts as confirmation to restore a password that was rotated out
	DryRun      bool // check all that needs no request to Oracle, and store nothing
	IfRefused   bool // the write replaces a password that Oracle refuses, and never tries a password that the account had earlier
	Retry       bool // try the password even if Oracle refused it before, within the operator's login budget
}

// An IntegrationRequest is what a caller wants to store as an integration, with the facts that the entry itself does not show.
type IntegrationRequest struct {
	Entry store.IntegrationEntry
	// Unconfirmed is non-nil if the write replaces the user without the operator's confirmation. The write then fails with this error.
	Unconfirmed     error
	NewPassword     bool         // the password differs from the stored one
	NewStandby      bool         // the standby's user or password differs from the stored one
	Retried         account.Side // the account whose stored and refused password the operator wants tried again, or empty
	RemovesPassword bool         // the integration keeps only token access
	ModulesAssumed  bool         // the request creates the integration, and names no modules
	Moves           bool         // the write comes from move.go, and has the new address without the passwords being sent again
}

// An IntegrationResult describes a successful write. For a dry run, it describes the write as if Oracle had accepted every login.
type IntegrationResult struct {
	Plan          WritePlan
	Entry         store.IntegrationEntry
	Snapshot      account.Snapshot
	NextRotation  time.Time // when the next rotation is due; that rotation may start before the write returns
	StartsInPlace bool      // the write gives a single account with a password a schedule
	Warnings      []string
}

// A plannedWrite is a valid request with its plan. The steps of the write get it by value, and change nothing in it.
type plannedWrite struct {
	Write
	IntegrationRequest
	old  store.IntegrationEntry // zero for a new integration
	plan WritePlan
}

// WriteIntegration calls build with the stored integration, validates the request that it returns, plans the logins, sends them, and
// stores the entry. A failed verification is recorded in the login ledger, and leaves the integration's fields unchanged.
func (w *Writer) WriteIntegration(
	ctx context.Context, options Write, build func(old store.IntegrationEntry, found bool) (IntegrationRequest, error),
) (IntegrationResult, error) {
	if err := w.cache.Load(ctx); err != nil {
		return IntegrationResult{}, err
	}
	old, found, err := store.Optional(w.store.Integration(ctx, options.Name))
	if err != nil {
		return IntegrationResult{}, err
	}
	req, err := build(old, found)
	if err != nil {
		return IntegrationResult{}, err
	}

	if !options.DryRun {
		if err := cmp.Or(w.pinPods(ctx, old), w.pinPods(ctx, req.Entry)); err != nil {
			return IntegrationResult{}, err
		}
	}
	req.Entry.StrictAddress = (req.Entry.Signer != "" && old.StrictAddress) ||
		slices.ContainsFunc(req.Entry.Logins(), func(l store.Login) bool { return store.AddsSignedUser(old, req.Entry, l.Username) })
	if err := cmp.Or(store.CheckIntegration(w.cache, options.Name, old, req.Entry), req.Unconfirmed); err != nil {
		return IntegrationResult{}, err
	}
	if !options.DryRun {
		defer w.cache.Release(options.Name, old, req.Entry)
	}
	if err := w.claimAll(options, req.Entry); err != nil {
		return IntegrationResult{}, err
	}
	if req.Entry.ID == "" {
		req.Entry.ID = rand.Text()
	}

	stored, _ := w.cache.Snapshot(options.Name)
	p := plannedWrite{
		Write:              options,
		IntegrationRequest: req,
		old:                old,
		plan:               planWrite(options, req, old, stored, time.Now()),
	}

	if err := w.checkNotReplaced(ctx, p); err != nil {
		return IntegrationResult{}, err
	}
	var made verifications
	if err := w.verifyPasswords(ctx, p, &made); err != nil {
		return IntegrationResult{}, err
	}
	if err := w.verifyTokens(ctx, p, &made); err != nil {
		return IntegrationResult{}, err
	}
	if p.DryRun {
		return w.preview(p, made), nil
	}
	if p.plan.AskDirectory {
		w.askDirectory(ctx, p, made)
	}
	return w.commit(ctx, p, made)
}

// pinPods makes an integration's signer and directory store their own pods, which a write or deletion could otherwise change.
func (w *Writer) pinPods(ctx context.Context, entry store.IntegrationEntry) error {
	return cmp.Or(w.tokens.PinPod(ctx, entry.Signer), w.store.PinPods(ctx, entry.Directory))
}

// claimAll reserves an integration's accounts during a write, so that no other integration can take them. A dry run reserves none.
func (w *Writer) claimAll(req Write, entry store.IntegrationEntry) error {
	claim := w.cache.Claim
	if req.DryRun {
		claim = w.cache.MayClaim
	}
	for _, user := range entry.Accounts() {
		if owner, claimed := claim(user, req.Name); !claimed {
			return errAccountTaken(owner)
		}
	}
	return nil
}

// errAccountTaken returns the error for an account that another integration uses. Sharing an account is refused because the integrations
// would use up each other's login budget.
func errAccountTaken(owner string) error {
	return usererror.New(usererror.UserTaken, "integration %q already has this user on this pod: "+
		"change that one, or delete it and its password first with `vault delete MOUNT/integrations/%[1]s`", owner)
}

// preview returns the result of a dry run.
func (w *Writer) preview(p plannedWrite, made verifications) IntegrationResult {
	now := time.Now().UTC()
	entry := p.verifiedEntry(made)
	before, _ := w.cache.Snapshot(p.Name)
	return p.result(entry, before, w.after(p, entry, before, made, now), made, now)
}

// commit stores the entry and then its check results. A crash in between leaves the integration unchecked until its next check.
func (w *Writer) commit(ctx context.Context, p plannedWrite, made verifications) (IntegrationResult, error) {
	var result IntegrationResult
	// The signer's lock, which UpdateEntry takes, stops another integration from claiming the same user with that signer.
	err := w.store.UpdateEntry(ctx, store.IntegrationRef(p.Name), p.Entry, func(tx *store.Tx) error {
		if err := w.checkUnchanged(ctx, p.Write, p.old, p.Entry); err != nil {
			return err
		}

		if p.Moves && p.Entry.ServerURL != p.old.ServerURL { // a move that only changes the CA says nothing about the pod
			if err := tx.AddPod(ctx, p.Entry.Directory, p.old.ServerURL, p.Entry.ServerURL); err != nil {
				return err
			}
		}

		now := time.Now().UTC()
		entry := p.verifiedEntry(made)
		entry.Modified = now
		entry.Revision = p.old.Revision + 1
		before, _ := w.cache.Snapshot(p.Name)
		if p.RemovesPassword && before.DomainShowsLoginsEnded() {
			entry.LoginsEnded = now
		}

		after := w.after(p, entry, before, made, now)
		if p.old.ID != "" && !store.Unchanged(p.old, entry) {
			after.Record.Reported = after.Record.Reported.Counted(before, now)
		}

		result = p.result(entry, before, after, made, now)
		if err := tx.PutIntegration(ctx, entry, after); err != nil {
			return err
		}

		tx.AfterUnlock(func() {
			w.tokens.TryPinPod(ctx, entry.Signer)
			w.store.TryPinPods(ctx, entry.Directory)
			if made.untried != "" {
				result.Warnings = append(result.Warnings, w.permitTry(ctx, entry, entry.Username, made.untried, p.Name)...)
			}
			if made.untriedStandby != "" {
				target := p.Name + " account=standby"
				result.Warnings = append(result.Warnings, w.permitTry(ctx, entry, entry.Standby.Username, made.untriedStandby, target)...)
			}
		})

		change := account.Change{At: now, Kind: account.EventWrite, Actor: p.Actor}
		if err := tx.PutRecords(ctx, before, after, change); err != nil {
			result.Warnings = append(result.Warnings,
				"the integration was stored, but not the result of its check, so it may show as unchecked until the next one")
			w.vault.Logger().Error("the record of a written integration could not be stored", "integration", p.Name, "error", err)
		}
		return nil
	})
	if err != nil {
		return IntegrationResult{}, err
	}

	return result, nil
}

// checkUnchanged returns an error if the integration was written concurrently or is no longer valid. The caller must hold its lock.
func (w *Writer) checkUnchanged(ctx context.Context, req Write, seen, next store.IntegrationEntry) error {
	stored, _, err := store.Optional(w.store.Integration(ctx, req.Name))
	if err != nil {
		return err
	}
	if stored.ID != seen.ID || stored.Revision != seen.Revision {
		return usererror.New(usererror.Conflict, "nothing was stored, because somebody else wrote this integration at the same time: "+
			"run `vault read MOUNT/integrations/%s`, then write again", req.Name)
	}
	if err := store.CheckIntegration(w.cache, req.Name, seen, next); err != nil {
		return err
	}

	return w.claimAll(req, next)
}

// verifiedEntry returns the requested entry with a new login revision for each account that needs verification, which invalidates its
// earlier check results. A password is marked as verified if Oracle accepted it during the write.
func (p plannedWrite) verifiedEntry(made verifications) store.IntegrationEntry {
	entry := p.Entry.Clone()
	revision := max(entry.LoginRevision, entry.Rotation.LastLoginRevision)
	if entry.Standby != nil {
		revision = max(revision, entry.Standby.LoginRevision)
	}
	if p.plan.Current.NeedsVerification() {
		revision++
		entry.LoginRevision = revision
	}
	if p.plan.Standby.NeedsVerification() {
		revision++
		entry.Standby.LoginRevision = revision
	}

	entry.Rotation.LastLoginRevision = revision
	if made.current != nil {
		entry.LoggedIn = true
		entry.KnownUser = true
	}
	if made.standby != nil && made.standby.Accepted() {
		entry.Standby.LoggedIn = true
		entry.Standby.KnownUser = true
	}

	return entry
}

// after returns the integration's snapshot as it will be once entry is stored, including the results of the write's logins.
func (w *Writer) after(p plannedWrite, entry store.IntegrationEntry, before account.Snapshot, made verifications, now time.Time) account.Snapshot {
	known, _ := w.cache.Cached(p.Name)
	known.Entry = entry
	known.Record = before.Current()
	after := w.cache.SnapshotOfCached(p.Name, known)
	after.Record.Of = after.Integration.Subject()
	existed := before.Integration.ID == entry.ID

	if before.Integration.DirectoryID != after.Integration.DirectoryID { // discard the old directory's observations
		after.Record.ForeignFailures = nil
		after.Record.DirectorySilent = false
	}

	switch {
	case made.current != nil:
		after.Ledger = made.current.Ledger
		after.Record = account.Checked(after, *made.current, false, now)
	case p.plan.Current.NeedsVerification():
		after = account.StoredUnverified(before, after, made.untried, now)
	}

	p.updateStandby(before.Standby, after.Standby, made, now)
	if after.Token != nil {
		access := *after.Token
		access.Record = made.token.after(after, now)
		after.Token = &access
	}

	if existed {
		after.Record.Reported = account.StateAfter(before, after, now)
	} else {
		after.Record.Reported = account.FirstState(after, now)
	}
	return after
}

// updateStandby adds the result of the write to the snapshot of a pair's standby. Without a standby, before or after is nil.
func (p plannedWrite) updateStandby(before, after *account.Snapshot, made verifications, now time.Time) {
	switch {
	case after == nil:
	case made.standby != nil:
		after.Ledger = made.standby.Ledger
		after.Record = account.Checked(*after, *made.standby, false, now)
	case p.plan.Standby.NeedsVerification():
		before = cmp.Or(before, &account.Snapshot{})
		*after = account.StoredUnverified(*before, *after, made.untriedStandby, now)
	default:
		after.Record = after.Current()
	}
}

// result returns the result of a write that stores entry, and so changes the integration from before to after.
func (p plannedWrite) result(entry store.IntegrationEntry, before, after account.Snapshot, made verifications, now time.Time) IntegrationResult {
	return IntegrationResult{
		Plan:          p.plan,
		Entry:         entry,
		Snapshot:      after,
		Warnings:      made.warnings,
		NextRotation:  after.NextRotation(now),
		StartsInPlace: after.RotatesInPlace() && !before.RotatesInPlace(),
	}
}

// permitTry lets a scheduled check try a newly written, unchecked password once, even if logins are on hold. That login counts against the
// operator's login budget. It returns a warning if no check will try the password. In that, target selects the account after reconcile/.
func (w *Writer) permitTry(ctx context.Context, entry store.IntegrationEntry, username string, password lockout.Fingerprint, target string) []string {
	release := "`vault write MOUNT/reconcile/" + target + " action=release`"
	policy, _ := w.cache.Policy(entry.Policy)
	tried, err := w.verifier.PasswordWritten(ctx, account.IDOf(username, entry.ServerURL), password, policy)
	switch {
	case err != nil:
		w.vault.Logger().Error("a new password could not be noted on its login ledger", "error", err)
		return []string{"the lockout guard could not store the new password: if the status shows a hold, run " + release}
	case !tried:
		return []string{"Oracle refused this password before, so the engine does not try it by itself: " +
			"if it is right and the account was unlocked since, run " + release}
	}

	return nil
}
