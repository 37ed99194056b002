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

// A deployment script, such as an Ansible playbook, writes the same password each time it runs. This file keeps such a write from bringing
// that password back after a rotation or a person has replaced it.

// A passwordWrite is a write of a password for one account of an integration, or for a directory.
type passwordWrite struct {
	old, next          store.PasswordsEntry
	oldURL, nextURL    string
	oldPasswordRefusal account.Refusal        // whether Oracle refuses the password in old
	oldIntegration     store.IntegrationEntry // as it is stored; zero for a directory
}

// writtenPasswordFacts holds what the engine knows about the past of a password that is being written. It is zero if that password is the stored
// one.
type writtenPasswordFacts struct {
	replacedByRotationAt    time.Time // when a rotation replaced the password, or zero
	workedBeforeReplacement bool      // Oracle accepted the password before another one took its place
	isEarlierPassword       bool      // the password has worked, or was stored before for the account or its pair
	isLastAcceptedPassword  bool      // it is the last password that Oracle accepted, although another one is stored
	isOtherSidePassword     bool      // the password is the one stored for the pair's other account

	hasUnrefusedStoredPassword bool // the user has a stored password, which Oracle has not refused
	retriedAndRefused          bool // a write has tried the password as an earlier one, and Oracle refused it
	refusedAfterStoredRefusal  bool // Oracle refused such a try after it first refused the stored password
}

// mustVerifyBeforeServing reports whether applications may get the password only after Oracle has accepted it.
func (f writtenPasswordFacts) mustVerifyBeforeServing() bool {
	return f.isEarlierPassword || f.isLastAcceptedPassword || f.isOtherSidePassword
}

// forbidsReuse reports whether a write may neither store nor try the password. Set confirmed if the operator has confirmed the write with cas.
// Set disabled if the integration is disabled, so that no application will get the password.
func (f writtenPasswordFacts) forbidsReuse(options patch.Options, confirmed, disabled bool) bool {
	switch {
	case !f.isEarlierPassword:
		return false
	case !f.replacedByRotationAt.IsZero() && !confirmed:
		return true
	case options.ReplaceOnlyIfRefused && f.workedBeforeReplacement: // An import never tries an earlier password.
		return true
	case !options.Verify && !confirmed && f.hasUnrefusedStoredPassword:
		return true
	case !options.Verify && disabled, options.RetryRefused:
		return false
	case f.hasUnrefusedStoredPassword:
		// Somebody may have set the earlier password again in Oracle, so a write may try it once.
		return f.retriedAndRefused
	}

	// The stored password is refused, perhaps only because the user is locked. A repeated write with verify_connection=false tries the
	// earlier password only once, so that it does not use up the user's attempts.
	return !options.Verify && f.refusedAfterStoredRefusal
}

// requireReusedPasswordLogin returns p with a login required for each earlier password that the write brings back, unless the integration is
// disabled. It returns an error if the write may not try such a password. It sends no login.
func (w *Writer) requireReusedPasswordLogin(ctx context.Context, p plannedWrite) (plannedWrite, error) {
	check := func(side account.Side, next *store.PasswordsEntry, requirement *LoginRequirement) error {
		if !requirement.NeedsVerification() {
			return nil
		}

		history, err := w.writtenPasswordHistory(ctx, p.Options, w.newPasswordWrite(p, *next))
		switch {
		case err != nil || !history.mustVerifyBeforeServing():
			return err
		case history.forbidsReuse(p.Options, p.MayTryReplacedPassword, p.Entry.Disabled):
			return p.errReplaced(history, side)
		case !p.Entry.Disabled:
			// A disabled integration is exempt, so that the agent's change-password can store a password without a login after an unlock.
			*requirement = LoginRequired
		}

		p.usersWithEarlierPassword = append(p.usersWithEarlierPassword, next.Username)
		return nil
	}

	err := check(account.SideCurrent, &p.Entry.PasswordsEntry, &p.plan.CurrentPasswordLogin)
	if err == nil {
		err = check(account.SideStandby, p.Entry.Standby, &p.plan.StandbyPasswordLogin)
	}
	return p, err
}

// newPasswordWrite returns the passwordWrite for the written account next. Its old account is the stored one with the same user, which rotations
// may have made the current one or the standby. If neither has that user, the old account is the current one.
func (w *Writer) newPasswordWrite(p plannedWrite, next store.PasswordsEntry) passwordWrite {
	stored, _ := w.cache.Snapshot(p.Name)
	c := passwordWrite{
		old:                p.old.PasswordsEntry,
		oldURL:             p.old.ServerURL,
		next:               next,
		nextURL:            p.Entry.ServerURL,
		oldPasswordRefusal: stored.Refusal(),
		oldIntegration:     p.old,
	}
	if standby := p.old.Standby; standby != nil && stored.Standby != nil && standby.SameUser(next) {
		c.old = *standby
		c.oldPasswordRefusal = stored.Standby.Refusal()
	}

	// A dry run must not confirm a guess of the password of a pair's other account. The cached entry has no passwords.
	if p.DryRun {
		c.oldIntegration, _ = w.cache.EntryOf(p.Name)
	}
	return c
}

// checkEarlierDirectorySecret reports whether a write to a directory brings back an earlier secret, which must log in before it is stored. It
// returns an error if the write may not try that secret.
func (w *Writer) checkEarlierDirectorySecret(ctx context.Context, options patch.Options, old, next store.DirectoryEntry) (bool, error) {
	change := passwordWrite{
		old:                old.Passwords(),
		oldURL:             old.URL,
		next:               next.Passwords(),
		nextURL:            next.URL,
		oldPasswordRefusal: w.cache.DirectorySnapshot(options.Name, store.CachedDirectory{Entry: old}).Refusal(),
	}
	change.old.PasswordSetTime = old.Rotation.LastRotation

	const confirmed, disabled = false, false // a directory's write has no cas, and a directory cannot be disabled
	history, err := w.writtenPasswordHistory(ctx, options, change)
	if err == nil && history.forbidsReuse(options, confirmed, disabled) {
		err = errEarlierDirectorySecret(options, history, old)
	}
	return history.mustVerifyBeforeServing(), err
}

// writtenPasswordHistory returns the history of a written password. It checks old.PreviousPassword as well as the ledger, because older
// versions of the plugin did not record replaced passwords in the ledger.
func (w *Writer) writtenPasswordHistory(ctx context.Context, options patch.Options, c passwordWrite) (writtenPasswordFacts, error) {
	// Compare the users without their URLs, because a deployment script may still send the URL from before a move.
	hasStored := !c.old.Password.IsZero()
	sameUser := hasStored && c.old.SameUser(c.next)
	if sameUser && c.next.Password.Equal(c.old.Password) {
		return writtenPasswordFacts{}, nil
	}

	user := account.IDOf(c.next.Username, c.nextURL)
	fingerprint, err := w.fingerprint(ctx, options, user, c.next.Password)
	if err != nil || fingerprint == "" { // a dry run gets no fingerprint in a mount that has never had a password
		return writtenPasswordFacts{}, err
	}
	ledger, err := w.store.LoadLedger(ctx, user)
	if err != nil {
		return writtenPasswordFacts{}, err
	}

	isPrevious := sameUser && c.next.Password.Equal(c.old.PreviousPassword)
	other, _ := c.oldIntegration.OtherAccount(c.next.Username)
	h := writtenPasswordFacts{
		workedBeforeReplacement:    isPrevious || ledger.AcceptedThenReplaced(fingerprint),
		isLastAcceptedPassword:     sameUser && !c.old.StoredPasswordEverWorked && ledger.AcceptedPassword == fingerprint,
		isOtherSidePassword:        c.next.Password.Equal(other.Password),
		hasUnrefusedStoredPassword: sameUser && !c.oldPasswordRefusal.StoredPasswordRefused,
		retriedAndRefused:          ledger.OldPasswordRefused(fingerprint),
	}
	h.refusedAfterStoredRefusal = h.retriedAndRefused && ledger.RejectedSince(fingerprint, c.oldPasswordRefusal.FirstRefusedAt())

	h.replacedByRotationAt, _ = ledger.ReplacedByRotation(fingerprint)
	storedByRotation := c.old.PasswordGenerated && c.old.StoredPasswordEverWorked && account.IDOf(c.old.Username, c.oldURL) == user
	if h.replacedByRotationAt.IsZero() && isPrevious && storedByRotation {
		h.replacedByRotationAt = c.old.PasswordSetTime
	}

	// If no password is stored, the password counts as earlier only if it worked and was then replaced. That Vault once stored it is not
	// enough: an integration that is deleted and created again is written with its valid password.
	h.isEarlierPassword = h.workedBeforeReplacement
	if !h.isEarlierPassword && hasStored {
		h.isEarlierPassword, err = w.isEarlierPassword(ctx, c.oldIntegration, c.next, c.nextURL)
	}
	return h, err
}

// isEarlierPassword reports whether a password that is being written for a user at serverURL is an earlier one. Rotations exchange the
// accounts of a pair, so that a repeated write sends the password of the other account. If stored is a pair, that account's passwords count
// too.
func (w *Writer) isEarlierPassword(ctx context.Context, stored store.IntegrationEntry, written store.PasswordsEntry, serverURL string) (bool, error) {
	earlier, err := w.userHadPasswordBefore(ctx, written, serverURL)
	other, paired := stored.OtherAccount(written.Username)
	if earlier || err != nil || !paired {
		return earlier, err
	}

	// A person may give both accounts the same password. So the other account's present password counts as an earlier one only if a
	// rotation generated it, or if it was stored before the last rotation.
	if other.Password.Equal(written.Password) {
		return other.PasswordGenerated || other.Age.FirstStoredAt.Before(stored.Rotation.LastRotation), nil
	}
	other.Password = written.Password
	return w.userHadPasswordBefore(ctx, other, stored.ServerURL)
}

// userHadPasswordBefore reports whether the password of login has worked or was stored for its user before.
func (w *Writer) userHadPasswordBefore(ctx context.Context, login store.PasswordsEntry, serverURL string) (bool, error) {
	user := account.IDOf(login.Username, serverURL)
	fingerprint, err := w.store.Fingerprint(ctx, user, login.Password.Value)
	if err != nil {
		return false, err
	}
	if w.cache.LedgerOf(user).AcceptedThenReplaced(fingerprint) {
		return true, nil
	}
	return w.store.IsRemovedPassword(ctx, login)
}

// noteEarlierPasswordRefused records in the ledger that Oracle has refused an earlier password, so that a repeated write does not try it
// again.
func (w *Writer) noteEarlierPasswordRefused(ctx context.Context, user account.ID, fingerprint lockout.Fingerprint) {
	ctx, cancel := jobs.SaveContext(ctx)
	defer cancel()

	err := w.verifier.lockAndUpdateLedger(ctx, user, func(l lockout.Ledger) lockout.Ledger { return l.WithOldPasswordRefused(fingerprint, clock.Now()) })
	if err != nil {
		w.vault.Logger().Error("failed to store that Oracle rejected an earlier password; the next write may try it again",
			"user", string(user), "error", err)
	}
}
