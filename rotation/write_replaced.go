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
	old, next       store.PasswordsEntry
	oldURL, nextURL string
	refusal         account.Refusal        // of the password in old
	integration     store.IntegrationEntry // as it is stored; zero for a directory
}

// A passwordHistory is what the engine knows about a written password. It is zero for the stored one.
type passwordHistory struct {
	rotated      time.Time // when a rotation replaced it, or zero
	worked       bool      // Oracle accepted it before another one took its place
	earlier      bool      // it has worked, or was stored for the account or its pair
	lastAccepted bool      // Oracle has accepted no other one since, although another one is stored
	ofOther      bool      // the other account of its pair has it

	storedWorks bool // the user has a stored password, which Oracle has not refused
	tried       bool // a write has tried it as an earlier password, and Oracle refused it
	triedLately bool // that happened since the stored password was first refused
}

// needsLogin reports whether applications may get the password only after Oracle has accepted it.
func (h passwordHistory) needsLogin() bool { return h.earlier || h.lastAccepted || h.ofOther }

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
	case !options.Verify && disabled, options.Retry:
		return false
	case h.storedWorks: // Somebody may have changed back to it in Oracle, so it gets one try.
		return h.tried
	}

	// A playbook that asked for no login must not use up the attempts of a user who is only locked.
	return !options.Verify && h.triedLately
}

// checkEarlier returns p with the logins that its earlier passwords need, or an error if it may not try one. It sends no login.
func (w *Writer) checkEarlier(ctx context.Context, p plannedWrite) (plannedWrite, error) {
	check := func(side account.Side, next *store.PasswordsEntry, step *LoginStep) error {
		if !step.NeedsVerification() {
			return nil
		}

		history, err := w.historyOf(ctx, p.Options, w.changeOf(p, *next))
		switch {
		case err != nil || !history.needsLogin():
			return err
		case history.denies(p.Options, p.MayRestore, p.Entry.Disabled):
			return p.errReplaced(history, side)
		case !p.Entry.Disabled: // change-password stores without a login after an unlock
			*step = LoginRequired
		}

		p.restores = append(p.restores, next.Username)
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
		old:         p.old.PasswordsEntry,
		oldURL:      p.old.ServerURL,
		next:        next,
		nextURL:     p.Entry.ServerURL,
		refusal:     stored.Refusal(),
		integration: p.old,
	}
	if standby := p.old.Standby; standby != nil && stored.Standby != nil && standby.SameUser(next) {
		c.old = *standby
		c.refusal = stored.Standby.Refusal()
	}

	// A dry run must not confirm a guess of the password of a pair's other account. The cached entry has no passwords.
	if p.DryRun {
		c.integration, _ = w.cache.EntryOf(p.Name)
	}
	return c
}

// checkEarlierSecret is like checkEarlier, for a directory. It reports whether the secret needs a login.
func (w *Writer) checkEarlierSecret(ctx context.Context, options patch.Options, old, next store.DirectoryEntry) (bool, error) {
	change := passwordChange{
		old:     old.Passwords(),
		oldURL:  old.URL,
		next:    next.Passwords(),
		nextURL: next.URL,
		refusal: w.cache.DirectorySnapshot(options.Name, store.CachedDirectory{Entry: old}).Refusal(),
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

	isPrevious := sameUser && c.next.Password.Equal(c.old.Previous)
	other, _ := c.integration.OtherAccount(c.next.Username)
	h := passwordHistory{
		worked:       isPrevious || ledger.WorkedEarlier(fingerprint),
		lastAccepted: sameUser && !c.old.LoggedIn && ledger.AcceptedPassword == fingerprint,
		ofOther:      c.next.Password.Equal(other.Password),
		storedWorks:  sameUser && !c.refusal.Refused,
		tried:        ledger.RefusedAsEarlier(fingerprint),
	}
	h.triedLately = h.tried && ledger.RejectedSince(fingerprint, c.refusal.Since())

	h.rotated, _ = ledger.ReplacedOn(fingerprint)
	storedByRotation := c.old.Own && c.old.LoggedIn && account.IDOf(c.old.Username, c.oldURL) == user
	if h.rotated.IsZero() && isPrevious && storedByRotation {
		h.rotated = c.old.PasswordSetTime
	}

	// An integration that is created again has stored its valid password before, so only the ledger counts for it.
	h.earlier = h.worked
	if !h.earlier && hasStored {
		h.earlier, err = w.isEarlier(ctx, c.integration, c.next, c.nextURL)
	}
	return h, err
}

// isEarlier reports whether a password that is being written for a user at serverURL is an earlier one. Rotations exchange the accounts of
// a pair, so that a repeated write sends the password of the other account. If stored is a pair, that account's passwords count too.
func (w *Writer) isEarlier(ctx context.Context, stored store.IntegrationEntry, written store.PasswordsEntry, serverURL string) (bool, error) {
	earlier, err := w.userHad(ctx, written, serverURL)
	other, paired := stored.OtherAccount(written.Username)
	if earlier || err != nil || !paired {
		return earlier, err
	}

	// A person may give both accounts the same password, so the other's present one counts only if a rotation has set or outlasted it.
	if other.Password.Equal(written.Password) {
		return other.Own || other.Age.HeldSince.Before(stored.Rotation.LastRotation), nil
	}
	other.Password = written.Password
	return w.userHad(ctx, other, stored.ServerURL)
}

// userHad reports whether the password of login has worked or was stored for its user before.
func (w *Writer) userHad(ctx context.Context, login store.PasswordsEntry, serverURL string) (bool, error) {
	user := account.IDOf(login.Username, serverURL)
	fingerprint, err := w.store.Fingerprint(ctx, user, login.Password.Value)
	if err != nil {
		return false, err
	}
	if w.cache.LedgerOf(user).WorkedEarlier(fingerprint) {
		return true, nil
	}
	return w.store.WasStored(ctx, login)
}

// noteRefusal records that an earlier password has had its try.
func (w *Writer) noteRefusal(ctx context.Context, user account.ID, fingerprint lockout.Fingerprint) {
	ctx, cancel := jobs.SaveContext(ctx)
	defer cancel()

	err := w.verifier.update(ctx, user, func(l lockout.Ledger) lockout.Ledger { return l.WithEarlierRefused(fingerprint, clock.Now()) })
	if err != nil {
		w.vault.Logger().Error("failed to store that Oracle rejected an earlier password; the next write may try it again",
			"user", string(user), "error", err)
	}
}
