package rotation

import (
	"context"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// DeleteDirectory deletes a directory, even if its entry cannot be read. The ledger of its user's failed logins is kept.
func (w *Writer) DeleteDirectory(ctx context.Context, name string, force bool) error {
	if err := w.cache.Load(ctx); err != nil {
		return err
	}

	return w.store.Update(ctx, store.DirectoryRef(name), func(tx *store.EntryWriter) error {
		if err := store.CheckUnreferenced(w.cache, store.DirectoryRef(name)); err != nil {
			return err
		}

		cached, found := w.cache.Directory(name)
		force = force || w.cache.IsDamaged(store.DirectoryRef(name))
		if w.cache.CheckReadable(store.DirectoryRef(name)) != nil && !force {
			return errMayBeReadableAgain(store.DirectoryRef(name))
		}
		if cached.Entry.Rotation.Phase() != account.PhaseIdle && !force {
			return usererror.New(usererror.RotationOpen,
				"a rotation of the directory's own password is not finished. For the next step, run `vault read MOUNT/directories/%s`. To delete "+
					"every password that may be valid, run `vault delete MOUNT/directories/%[1]s force=true`", name)
		}
		if cached.Entry.HoldsGeneratedPassword() && !force {
			return errHoldsGeneratedPassword(store.DirectoryRef(name), cached.Entry)
		}

		if err := tx.Delete(ctx, store.DirectoryRef(name)); err != nil {
			return err
		}

		if found {
			d := cached.Entry.ToAccount(name)
			w.deleteUnusedLedger(ctx, d.Account(), name)
		}
		return nil
	})
}

// DeleteIntegration deletes an integration, even if its entry cannot be read. The ledger of its user's failed logins is kept, because
// Oracle still counts those logins towards a lockout.
func (w *Writer) DeleteIntegration(ctx context.Context, name string, force bool) error {
	if err := w.cache.Load(ctx); err != nil {
		return err
	}

	return w.store.Update(ctx, store.IntegrationRef(name), func(tx *store.EntryWriter) error {
		cached, found := w.cache.Integration(name)
		entry := cached.Entry
		force = force || w.cache.IsDamaged(store.IntegrationRef(name))

		// A name without check results has never been an integration. It is a file that an interrupted write has left in storage.
		if w.cache.CheckReadable(store.IntegrationRef(name)) != nil && cached.Record.Subject.IntegrationID != "" && !force {
			return errMayBeReadableAgain(store.IntegrationRef(name))
		}
		if phase := entry.Rotation.Phase(); found && phase != account.PhaseIdle && !force {
			return usererror.New(usererror.RotationOpen, "a rotation is not finished (rotation_phase %s). For the next step, run `vault read "+
				"MOUNT/status/%s`. To delete every password that may be valid, run `vault delete MOUNT/integrations/%[2]s force=true`", phase, name)
		}
		if entry.HoldsGeneratedPassword() && !force {
			return errHoldsGeneratedPassword(store.IntegrationRef(name), entry)
		}

		if err := w.bindSignerAndDirectoryPods(ctx, entry); err != nil {
			return err
		}
		if err := tx.Delete(ctx, store.IntegrationRef(name)); err != nil || !found {
			return err
		}

		for _, user := range append(entry.Accounts(), entry.FormerAccounts()...) {
			w.deleteUnusedLedger(ctx, user, name)
		}
		return nil
	})
}

// errHoldsGeneratedPassword returns the error for a deletion that lacks force. It names the pod, because the entry may be the wrong one.
func errHoldsGeneratedPassword(ref store.Reference, entry store.Entry) error {
	return usererror.New(usererror.PasswordNeeded, "nothing was deleted, because this %s holds the only copy of a password that the engine "+
		"generated, which %s may still accept. If nothing needs that password any more, run `vault delete MOUNT/%s force=true`",
		ref.Noun(), oracle.Host(entry.Endpoint().URL), ref.Path())
}

// errMayBeReadableAgain returns the error for a deletion that lacks force, while it is not known whether the entry is damaged.
func errMayBeReadableAgain(ref store.Reference) error {
	return usererror.New(usererror.PasswordNeeded, "nothing was deleted, because this %s may become readable again, and may hold the only copy "+
		"of a password. Wait ten minutes, or run `vault delete MOUNT/%s force=true`", ref.Noun(), ref.Path())
}

// deleteUnusedLedger deletes an account's login ledger if no entry uses the account and the ledger lists no failed logins.
func (w *Writer) deleteUnusedLedger(ctx context.Context, user account.ID, name string) {
	if w.cache.UsesAccount(user) {
		return // a directory and an integration can share one account
	}

	brief, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()

	if err := w.verifier.DeleteLedgerIfEmpty(brief, user); err != nil {
		w.vault.Logger().Info("failed to clean up a deleted entry's failed logins", "name", name, "user", string(user), "error", err)
	}
}
