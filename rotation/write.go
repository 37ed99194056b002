package rotation

import (
	"cmp"
	"context"
	"crypto/rand"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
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

// IntegrationChange holds an integration as a write would store it, and says which logins must succeed first.
type IntegrationChange struct {
	// Unconfirmed is non-nil if the write replaces the user without the operator's confirmation. The write then fails with this error.
	Unconfirmed  error
	Entry        store.IntegrationEntry
	NewPassword  bool // the password differs from the stored one
	NewStandby   bool // the standby password differs from the stored one
	newProbes    bool // the modules or their probes differ from the stored ones
	Verification bool // a check is needed, because a field that affects the login has changed
	// StandbyVerification is like Verification, for the standby account.
	StandbyVerification bool
	TokenVerification   bool // a token check is needed, because a field that affects token access has changed
	RemovesPassword     bool // the integration keeps only token access
	ModulesAssumed      bool // the request creates the integration, and names no modules
	Moves               bool // the write carries out a move that an administrator has permitted
	Warnings            []string
	NextRotation        time.Time // when the next rotation is due; that rotation may start before the write returns
	StartsInPlace       bool      // the write gives a single account with a password a schedule

	Date, StandbyDate account.DateRemark // about the dates that the passwords get

	Planned account.Snapshot // for a dry run: the integration as it would be after the write
}

// WriteIntegration applies change to an integration, verifies the result, and stores it. A failed verification is recorded in the
// login ledger, and leaves the integration's fields unchanged.
func (w *Writer) WriteIntegration(
	ctx context.Context, req Write, change func(old store.IntegrationEntry, found bool) (IntegrationChange, error),
) (IntegrationChange, error) {
	if err := w.cache.Load(ctx); err != nil {
		return IntegrationChange{}, err
	}
	old, found, err := store.Optional(w.store.Integration(ctx, req.Name))
	if err != nil {
		return IntegrationChange{}, err
	}
	m, err := change(old, found)
	if err != nil {
		return IntegrationChange{}, err
	}
	if !req.DryRun {
		if err := cmp.Or(w.pinPods(ctx, old), w.pinPods(ctx, m.Entry)); err != nil {
			return IntegrationChange{}, err
		}
	}
	m.Entry.StrictAddress = m.Entry.Signer != "" && old.StrictAddress ||
		slices.ContainsFunc(m.Entry.Logins(), func(l store.Login) bool { return store.AddsSignedUser(old, m.Entry, l.Username) })
	if err := cmp.Or(store.CheckIntegration(w.cache, req.Name, old, m.Entry), m.Unconfirmed); err != nil {
		return IntegrationChange{}, err
	}
	if !req.DryRun {
		defer func() { w.cache.Release(req.Name, old, m.Entry) }()
	}
	if err := w.claimAll(req, m.Entry); err != nil {
		return IntegrationChange{}, err
	}
	if m.Entry.ID == "" {
		m.Entry.ID = rand.Text()
	}
	verifications, err := w.verifyWrite(ctx, req, old, &m)
	if err == nil {
		verifications.token, err = w.verifyTokens(ctx, req, old, &m)
	}
	if err != nil {
		return IntegrationChange{}, err
	}
	if req.DryRun {
		w.planCommit(req.Name, &m, verifications)
		return m, nil
	}
	if req.Verify && m.Entry.Directory != "" && m.Entry.Directory != old.Directory {
		w.askDirectory(ctx, req.Name, m.Entry, verifications)
	}
	if err := w.commit(ctx, req, old, &m, verifications); err != nil {
		return IntegrationChange{}, err
	}
	return m, nil
}

func (m *IntegrationChange) noteSchedule(before, after account.Snapshot, now time.Time) {
	m.NextRotation, m.StartsInPlace = after.NextRotation(now), after.RotatesInPlace() && !before.RotatesInPlace()
}

// pinPods makes an integration's signer and directory store their own pods, which a write or deletion could otherwise change.
func (w *Writer) pinPods(ctx context.Context, entry store.IntegrationEntry) error {
	return cmp.Or(w.tokens.PinPod(ctx, entry.Signer), w.store.PinPods(ctx, entry.Directory))
}

// commit stores the entry and then its check results. A crash in between leaves the integration unchecked until its next check.
func (w *Writer) commit(ctx context.Context, req Write, seen store.IntegrationEntry, m *IntegrationChange, verifications verifications) error {
	name := req.Name
	// The signer's lock, which UpdateEntry takes, stops another integration from claiming the same user with that signer.
	return w.store.UpdateEntry(ctx, store.IntegrationRef(name), m.Entry, func(tx *store.Tx) error {
		if err := w.checkUnchanged(ctx, req, seen, m.Entry); err != nil {
			return err
		}
		if m.Moves && m.Entry.ServerURL != seen.ServerURL { // a move that only changes the CA says nothing about the pod
			if err := tx.AddPod(ctx, m.Entry.Directory, seen.ServerURL, m.Entry.ServerURL); err != nil {
				return err
			}
		}
		now := time.Now().UTC()
		m.Entry.Modified, m.Entry.Revision = now, seen.Revision+1
		m.assignRevisions(verifications)
		before, _ := w.cache.Snapshot(name)
		if m.RemovesPassword && before.DomainShowsLoginsEnded() {
			m.Entry.LoginsEnded = now
		}
		after := w.after(name, before, m, verifications, now)
		if seen.ID != "" && !store.Unchanged(seen, m.Entry) {
			after.Record.Reported = after.Record.Reported.Counted(before, now)
		}
		m.noteSchedule(before, after, now)
		if err := tx.PutIntegration(ctx, m.Entry, after); err != nil {
			return err
		}
		tx.AfterUnlock(func() {
			w.tokens.TryPinPod(ctx, m.Entry.Signer)
			w.store.TryPinPods(ctx, m.Entry.Directory)
			if verifications.untried != "" {
				w.permitTry(ctx, m.Entry.Username, verifications.untried, m, name)
			}
			if verifications.untriedStandby != "" {
				w.permitTry(ctx, m.Entry.Standby.Username, verifications.untriedStandby, m, name+" account=standby")
			}
		})
		change := account.Change{At: now, Kind: account.EventWrite, Actor: req.Actor}
		if err := tx.PutRecords(ctx, before, after, change); err != nil {
			m.Warnings = append(m.Warnings, "the integration was stored, but not the result of its check, so it may show as unchecked until the next one")
			w.vault.Logger().Error("the record of a written integration could not be stored", "integration", name, "error", err)
		}
		return nil
	})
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

// permitTry lets a scheduled check try a newly written, unchecked password once, even if logins are on hold. That login counts against the
// operator's login budget. In advice, target selects the account after reconcile/.
func (w *Writer) permitTry(ctx context.Context, username string, password account.Fingerprint, m *IntegrationChange, target string) {
	release := "`vault write MOUNT/reconcile/" + target + " action=release`"
	policy, _ := w.cache.Policy(m.Entry.Policy)
	tried, err := w.verifier.PasswordWritten(ctx, account.IDOf(username, m.Entry.ServerURL), password, policy)
	switch {
	case err != nil:
		m.Warnings = append(m.Warnings, "the lockout guard could not store the new password: if the status shows a hold, run "+release)
		w.vault.Logger().Error("a new password could not be noted on its login ledger", "error", err)
	case !tried:
		m.Warnings = append(m.Warnings, "Oracle refused this password before, so the engine does not try it by itself: "+
			"if it is right and the account was unlocked since, run "+release)
	}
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

// assignRevisions gives each changed account a new login revision, which invalidates its earlier check results. It also marks a password as
// verified if Oracle accepted it during the write.
func (m *IntegrationChange) assignRevisions(verifications verifications) {
	made := max(m.Entry.LoginRevision, m.Entry.Rotation.LastLoginRevision)
	if m.Entry.Standby != nil {
		made = max(made, m.Entry.Standby.LoginRevision)
	}
	if m.Verification {
		made++
		m.Entry.LoginRevision = made
	}
	if m.StandbyVerification {
		made++
		m.Entry.Standby.LoginRevision = made
	}
	m.Entry.Rotation.LastLoginRevision = made
	if verifications.current != nil {
		m.Entry.LoggedIn, m.Entry.KnownUser = true, true
	}
	if verifications.standby != nil && verifications.standby.Accepted() {
		m.Entry.Standby.LoggedIn, m.Entry.Standby.KnownUser = true, true
	}
}

// after returns the integration's snapshot as it will be after the write, including the results of the write's logins.
func (w *Writer) after(name string, before account.Snapshot, m *IntegrationChange, verifications verifications, now time.Time) account.Snapshot {
	old, verification := before.Current(), verifications.current
	known, _ := w.cache.Cached(name)
	known.Entry, known.Record = m.Entry, old
	after := w.cache.SnapshotOfCached(name, known)
	after.Record.Of = after.Integration.Subject()
	existed := before.Integration.ID == m.Entry.ID
	if before.Integration.DirectoryID != after.Integration.DirectoryID { // discard the old directory's observations
		after.Record.ForeignFailures, after.Record.DirectorySilent = nil, false
	}
	switch {
	case verification != nil:
		after.Ledger = verification.Ledger
		after.Record = account.Checked(after, *verification, false, now)
	case m.Verification:
		after = account.StoredUnverified(before, after, verifications.untried, now)
	}
	m.updateStandby(before.Standby, after.Standby, verifications, now)
	if after.Token != nil {
		access := *after.Token
		access.Record = verifications.token.after(after, now)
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
func (m *IntegrationChange) updateStandby(before, after *account.Snapshot, verifications verifications, now time.Time) {
	switch {
	case after == nil:
	case verifications.standby != nil:
		after.Ledger = verifications.standby.Ledger
		after.Record = account.Checked(*after, *verifications.standby, false, now)
	case m.StandbyVerification:
		before = cmp.Or(before, &account.Snapshot{})
		*after = account.StoredUnverified(*before, *after, verifications.untriedStandby, now)
	default:
		after.Record = after.Current()
	}
}
