package rotation

import (
	"context"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
	"vault-plugin-secrets-oracle-financials/rotation/patch"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// A playbook that runs again sends the password that it was written with. This file keeps such a write from bringing that password back
// after a rotation or a person has replaced it.

// A passwordChange is a write of a password for one account of an integration, or for a directory.
type passwordChange struct {
	old, next          store.PasswordsEntry
	oldURL, nextURL    string
	oldPasswordRefusal account.Refusal        // of the password in old
	integration        store.IntegrationEntry // as it is stored; zero for a directory
}

// A passwordHistory is what the engine knows about a written password. It is zero for the stored one.
type passwordHistory struct {
	rotated            time.Time // when a rotation replaced it, or zero
	worked             bool      // Oracle accepted it before another one took its place
	earlier            bool      // it has worked, or was stored for the account or its pair
	lastAccepted       bool      // Oracle has accepted no other one since, although another one is stored
	heldByOtherAccount bool      // the other account of its pair has it

	storedWorks              bool // the user has a stored password, which Oracle has not refused
	refusedAsEarlier         bool // a write has tried it as an earlier password, and Oracle refused it
	refusedSinceStoredFailed bool // that happened since the stored password was first refused
}

// needsLogin reports whether applications may get the password only after Oracle has accepted it.
func (h passwordHistory) needsLogin() bool {
	return h.earlier || h.lastAccepted || h.heldByOtherAccount
}

// denies reports whether a write may neither store nor try the password. Set confirmed if it has cas, and disabled if no application will
// get the password.
func (h passwordHistory) denies(options patch.Options, confirmed, disabled bool) bool {
	switch {
	case !h.earlier:
		return false
	case !h.rotated.IsZero() && !confirmed:
		return true
	case options.IfRefused && h.worked: // An import never tries an earlier password.
		return true
	case !options.Verify && !confirmed && h.storedWorks:
		return true
	case !options.Verify && disabled, options.RetryRefused:
		return false
	case h.storedWorks: // Somebody may have changed back to it in Oracle, so it gets one try.
		return h.refusedAsEarlier
	}

	// A playbook that asked for no login must not use up the attempts of a user who is only locked.
	return !options.Verify && h.refusedSinceStoredFailed
}

// planEarlierPasswordLogins returns p with the logins that its earlier passwords need, or an error if it may not try one. It sends no login.
func (w *Writer) planEarlierPasswordLogins(ctx context.Context, p plannedWrite) (plannedWrite, error) {
	check := func(side account.Side, next *store.PasswordsEntry, step *LoginRequirement) error {
		if !step.NeedsVerification() {
			return nil
		}

		history, err := w.historyOf(ctx, p.Options, w.changeOf(p, *next))
		switch {
		case err != nil || !history.needsLogin():
			return err
		case history.denies(p.Options, p.MayTryReplacedPassword, p.Entry.Disabled):
			return p.errReplaced(history, side)
		case !p.Entry.Disabled: // change-password stores without a login after an unlock
			*step = LoginRequired
		}

		p.usersWithEarlierPassword = append(p.usersWithEarlierPassword, next.Username)
		return nil
	}

	err := check(account.SideCurrent, &p.Entry.PasswordsEntry, &p.plan.Current)
	if err == nil {
		err = check(account.SideStandby, p.Entry.Standby, &p.plan.Standby)
	}
	return p, err
}

// changeOf pairs a written account with the stored one of its user, wherever rotations have put that. For another user, it takes the
// current account.
func (w *Writer) changeOf(p plannedWrite, next store.PasswordsEntry) passwordChange {
	stored, _ := w.cache.Snapshot(p.Name)
	c := passwordChange{
		old:                p.old.PasswordsEntry,
		oldURL:             p.old.ServerURL,
		next:               next,
		nextURL:            p.Entry.ServerURL,
		oldPasswordRefusal: stored.Refusal(),
		integration:        p.old,
	}
	if standby := p.old.Standby; standby != nil && stored.Standby != nil && standby.SameUser(next) {
		c.old = *standby
		c.oldPasswordRefusal = stored.Standby.Refusal()
	}

	// A dry run must not confirm a guess of the password of a pair's other account. The cached entry has no passwords.
	if p.DryRun {
		c.integration, _ = w.cache.EntryOf(p.Name)
	}
	return c
}

// checkDirectorySecretReuse is like planEarlierPasswordLogins, for a directory. It reports whether the secret needs a login.
func (w *Writer) checkDirectorySecretReuse(ctx context.Context, options patch.Options, old, next store.DirectoryEntry) (bool, error) {
	change := passwordChange{
		old:                old.Passwords(),
		oldURL:             old.URL,
		next:               next.Passwords(),
		nextURL:            next.URL,
		oldPasswordRefusal: w.cache.DirectorySnapshot(options.Name, store.CachedDirectory{Entry: old}).Refusal(),
	}
	change.old.PasswordSetTime = old.Rotation.LastRotation

	const confirmed, disabled = false, false // a directory has neither field
	history, err := w.historyOf(ctx, options, change)
	if err == nil && history.denies(options, confirmed, disabled) {
		err = errSecretReplaced(options, history, old)
	}
	return history.needsLogin(), err
}

// historyOf returns the history of a written password. It checks old.Previous as well as the ledger, because older versions of the plugin
// did not record replaced passwords there.
func (w *Writer) historyOf(ctx context.Context, options patch.Options, c passwordChange) (passwordHistory, error) {
	// The address does not count here, because a playbook may still have the one from before a move.
	hasStored := !c.old.Password.IsZero()
	sameUser := hasStored && c.old.SameUser(c.next)
	if sameUser && c.next.Password.Equal(c.old.Password) {
		return passwordHistory{}, nil
	}

	user := account.IDOf(c.next.Username, c.nextURL)
	fingerprint, err := w.fingerprint(ctx, options, user, c.next.Password)
	if err != nil || fingerprint == "" { // a dry run gets none in a mount that has never had a password
		return passwordHistory{}, err
	}
	ledger, err := w.store.LoadLedger(ctx, user)
	if err != nil {
		return passwordHistory{}, err
	}

	isPrevious := sameUser && c.next.Password.Equal(c.old.PreviousPassword)
	other, _ := c.integration.OtherAccount(c.next.Username)
	h := passwordHistory{
		worked:             isPrevious || ledger.WorkedEarlier(fingerprint),
		lastAccepted:       sameUser && !c.old.StoredPasswordWorked && ledger.AcceptedPassword == fingerprint,
		heldByOtherAccount: c.next.Password.Equal(other.Password),
		storedWorks:        sameUser && !c.oldPasswordRefusal.Refused,
		refusedAsEarlier:   ledger.OldPasswordRefused(fingerprint),
	}
	h.refusedSinceStoredFailed = h.refusedAsEarlier && ledger.RejectedSince(fingerprint, c.oldPasswordRefusal.Since())

	h.rotated, _ = ledger.ReplacedByRotation(fingerprint)
	storedByRotation := c.old.PasswordGenerated && c.old.StoredPasswordWorked && account.IDOf(c.old.Username, c.oldURL) == user
	if h.rotated.IsZero() && isPrevious && storedByRotation {
		h.rotated = c.old.PasswordSetTime
	}

	// An integration that is created again has stored its valid password before, so only the ledger counts for it.
	h.earlier = h.worked
	if !h.earlier && hasStored {
		h.earlier, err = w.isEarlierPassword(ctx, c.integration, c.next, c.nextURL)
	}
	return h, err
}

// isEarlierPassword reports whether a password that is being written for a user at serverURL is an earlier one. Rotations exchange the accounts of
// a pair, so that a repeated write sends the password of the other account. If stored is a pair, that account's passwords count too.
func (w *Writer) isEarlierPassword(ctx context.Context, stored store.IntegrationEntry, written store.PasswordsEntry, serverURL string) (bool, error) {
	earlier, err := w.userHadPassword(ctx, written, serverURL)
	other, paired := stored.OtherAccount(written.Username)
	if earlier || err != nil || !paired {
		return earlier, err
	}

	// A person may give both accounts the same password, so the other's present one counts only if a rotation has set or outlasted it.
	if other.Password.Equal(written.Password) {
		return other.PasswordGenerated || other.Age.FirstStoredAt.Before(stored.Rotation.LastRotation), nil
	}
	other.Password = written.Password
	return w.userHadPassword(ctx, other, stored.ServerURL)
}

// userHadPassword reports whether the password of login has worked or was stored for its user before.
func (w *Writer) userHadPassword(ctx context.Context, login store.PasswordsEntry, serverURL string) (bool, error) {
	user := account.IDOf(login.Username, serverURL)
	fingerprint, err := w.store.Fingerprint(ctx, user, login.Password.Value)
	if err != nil {
		return false, err
	}
	if w.cache.LedgerOf(user).WorkedEarlier(fingerprint) {
		return true, nil
	}
	return w.store.IsFormerPassword(ctx, login)
}

// noteEarlierPasswordRefused records that an earlier password has had its try.
func (w *Writer) noteEarlierPasswordRefused(ctx context.Context, user account.ID, fingerprint lockout.Fingerprint) {
	ctx, cancel := jobs.SaveContext(ctx)
	defer cancel()

	err := w.verifier.lockAndUpdateLedger(ctx, user, func(l lockout.Ledger) lockout.Ledger { return l.WithOldPasswordRefused(fingerprint, clock.Now()) })
	if err != nil {
		w.vault.Logger().Error("failed to store that Oracle rejected an earlier password; the next write may try it again",
			"user", string(user), "error", err)
	}
}
