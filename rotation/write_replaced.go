package rotation

import (
	"cmp"
	"context"
	"fmt"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
	"vault-plugin-secrets-oracle-financials/rotation/patch"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// A playbook that runs again sends the password that it was written with. This file keeps such a write from bringing that password back
// after a rotation or a person has replaced it.

// A passwordChange is a write of another password for one account of an integration, or for a directory.
type passwordChange struct {
	old, next       store.PasswordsEntry
	oldURL, nextURL string
	storedRefused   bool                   // Oracle refuses the password in old
	integration     store.IntegrationEntry // as it is stored; zero for a directory
}

// checkNotReplaced returns an error if the write would restore a replaced password of an integration. It sends no login.
func (w *Writer) checkNotReplaced(ctx context.Context, p plannedWrite) error {
	if p.MayRestore {
		return nil
	}

	stored, _ := w.cache.Snapshot(p.Name)
	integration := p.old
	if p.DryRun {
		// A dry run must not confirm a guess of the password of a pair's other account. The cached entry has no passwords.
		integration, _ = w.cache.EntryOf(p.Name)
	}

	if p.NewPassword {
		decision, err := w.replaced(ctx, p.Options, passwordChange{
			old:           p.old.PasswordsEntry,
			oldURL:        p.old.ServerURL,
			next:          p.Entry.PasswordsEntry,
			nextURL:       p.Entry.ServerURL,
			storedRefused: stored.Refusal().Refused,
			integration:   integration,
		})
		if err != nil || decision.Denial != lockout.Allowed {
			return cmp.Or(err, errReplaced(p.Options, decision, "password", p.Name, p.old))
		}
	}

	if p.NewStandby {
		change := passwordChange{
			oldURL:      p.old.ServerURL,
			next:        *p.Entry.Standby,
			nextURL:     p.Entry.ServerURL,
			integration: integration,
		}
		if p.old.Standby != nil {
			change.old = *p.old.Standby
			change.storedRefused = stored.Standby != nil && stored.Standby.Refusal().Refused
		}
		decision, err := w.replaced(ctx, p.Options, change)
		if err != nil || decision.Denial != lockout.Allowed {
			return cmp.Or(err, errReplaced(p.Options, decision, "standby_password", p.Name+" account=standby", p.old))
		}
	}
	return nil
}

// checkSecretNotReplaced is like checkNotReplaced, for a directory.
func (w *Writer) checkSecretNotReplaced(ctx context.Context, options patch.Options, old, next store.DirectoryEntry) error {
	if next.Secret.Equal(old.Secret) {
		return nil
	}

	change := passwordChange{
		old:           old.Passwords(),
		oldURL:        old.URL,
		next:          next.Passwords(),
		nextURL:       next.URL,
		storedRefused: w.cache.DirectorySnapshot(options.Name, store.CachedDirectory{Entry: old}).Refusal().Refused,
	}
	change.old.PasswordSetTime = old.Rotation.LastRotation
	decision, err := w.replaced(ctx, options, change)
	if err != nil || decision.Denial == lockout.Allowed {
		return err
	}
	return errSecretReplaced(options, decision, old)
}

// replaced returns DenyReplaced if the write must not store or try its password. The decision has a time if a rotation replaced the
// password. It checks old.Previous as well as the ledger, because older versions of the plugin did not record replaced passwords there.
func (w *Writer) replaced(ctx context.Context, options patch.Options, c passwordChange) (lockout.Decision, error) {
	user := account.IDOf(c.next.Username, c.nextURL)
	fingerprint, err := w.fingerprint(ctx, options, user, c.next.Password)
	if err != nil || fingerprint == "" { // a dry run gets none in a mount that has never had a password
		return lockout.Decision{}, err
	}

	ledger, err := w.store.LoadLedger(ctx, user)
	if err != nil {
		return lockout.Decision{}, err
	}

	at, replaced := ledger.ReplacedOn(fingerprint)
	isPrevious := c.next.Password.Equal(c.old.Previous)
	storedByRotation := c.old.Own && c.old.LoggedIn && account.IDOf(c.old.Username, c.oldURL) == user

	// The address does not count here, because a playbook may still have the one from before a move.
	sameUser := !c.old.Password.IsZero() && account.IDOf(c.old.Username, c.nextURL) == user

	// The password is denied, unless the first case that matches returns.
	denied := lockout.Decision{Denial: lockout.DenyReplaced}
	switch {
	case replaced:
		denied.Since = at
	case isPrevious && storedByRotation:
		denied.Since = c.old.PasswordSetTime
	case options.IfRefused && (isPrevious || ledger.WorkedEarlier(fingerprint)): // an import never tries an earlier password
	case !sameUser, c.storedRefused: // no access can be lost
		return lockout.Decision{}, nil
	case options.Verify: // somebody may have changed back to it in Oracle, so it gets one try
		if options.Retry || !ledger.RefusedAsEarlier(fingerprint) {
			return lockout.Decision{}, nil
		}
	case !isPrevious: // no login will test the password, so an earlier one is denied, as the previous one is
		if earlier, err := w.isEarlier(ctx, c.integration, c.next, c.nextURL); !earlier {
			return lockout.Decision{}, err
		}
	}

	return denied, nil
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

// noteRefusal is called after Oracle has refused a written password. If that is an earlier one, it has had its try.
func (w *Writer) noteRefusal(
	ctx context.Context, stored store.IntegrationEntry, written store.PasswordsEntry, serverURL string, fingerprint lockout.Fingerprint,
) {
	ctx, cancel := jobs.SaveContext(ctx)
	defer cancel()
	earlier, err := w.isEarlier(ctx, stored, written, serverURL)
	if earlier {
		user := account.IDOf(written.Username, serverURL)
		err = w.verifier.update(ctx, user, func(l lockout.Ledger) lockout.Ledger { return l.WithEarlierRefused(fingerprint, clock.Now()) })
	}
	if err != nil {
		w.vault.Logger().Error("the refusal of an earlier password could not be stored, so the next write tries it again", "error", err)
	}
}

// replacedText returns why a write of a replaced password is denied.
func replacedText(options patch.Options, d lockout.Decision, pair bool) string {
	earlier := "this is an earlier password of the account"
	if pair {
		earlier += ", or a password of the pair's other account"
	}

	switch {
	case !d.Since.IsZero():
		return account.Denied(d)
	case options.Verify:
		return earlier + ", and Oracle rejected it when it was written again"
	}
	return earlier + ", and Oracle has not rejected the stored one"
}

// errReplaced returns the error for writing a replaced password of an integration. The message says how to store the password anyway.
func errReplaced(options patch.Options, d lockout.Decision, field, name string, old store.IntegrationEntry) error {
	if options.IfRefused {
		return usererror.New(usererror.PasswordReplaced, "nothing was stored and no login was sent, because this is an earlier password of the account: "+
			"correct it; if somebody set it again in Oracle, run `vault write MOUNT/reconcile/%s action=adopt password=@FILE`", name)
	}
	if old.ID == "" {
		return usererror.New(usererror.PasswordReplaced, "nothing was stored and no login was sent: %s: write the current one; "+
			"if somebody set the old one again in Oracle, write it with cas=0 and without auto_rotate", account.Denied(d))
	}

	override := fmt.Sprint("cas=", old.CredentialVersion)
	if d.Since.IsZero() && options.Verify { // Oracle has refused it, so neither cas nor adopt may try it for an hour
		override = "retry_refused=true"
	}

	return usererror.New(usererror.PasswordReplaced, "nothing was stored and no login was sent: %s: omit %s; "+
		"if somebody set the old one again in Oracle, add %s, or run `vault write MOUNT/reconcile/%s action=adopt password=@FILE`",
		replacedText(options, d, old.Standby != nil), field, override, name)
}

// errSecretReplaced is like errReplaced, for a directory.
func errSecretReplaced(options patch.Options, decision lockout.Decision, old store.DirectoryEntry) error {
	if old.ID == "" {
		return usererror.New(usererror.PasswordReplaced,
			"nothing was stored and no login was sent: %s: set a new one in Oracle, and write that", replacedText(options, decision, false))
	}
	if old.Kind == oracle.IdentityDomain {
		return usererror.New(usererror.PasswordReplaced,
			"nothing was stored and no login was sent, because this is an earlier secret of the client: omit client_secret, or send the current one")
	}

	override := ""
	if decision.Since.IsZero() { // adopt would wait for an hour after a refusal
		override = "write it with verify_connection=true and retry_refused=true, or "
	}

	return usererror.New(usererror.PasswordReplaced, "nothing was stored and no login was sent: %s: omit password; "+
		"if somebody set the old one again in Oracle, %srun `vault write MOUNT/directories/%s/reconcile action=adopt password=@FILE`",
		replacedText(options, decision, false), override, options.Name)
}
