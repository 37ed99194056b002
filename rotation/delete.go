package rotation

import (
	"context"
	"errors"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// DeleteDirectory forgets a directory, also one that cannot be read. Its ledger of refused logins stays.
func (e *Engine) DeleteDirectory(ctx context.Context, name string, force bool) error {
	if err := e.Load(ctx); err != nil {
		return err
	}
	unlock, err := e.locks.Lock(ctx, directoryPrefix+name)
	if err != nil {
		return err
	}
	defer unlock()
	if err := checkUnused(e.Cache, Reference{directoryPrefix, name}); err != nil {
		return err
	}
	if entry, _ := e.Directory(name); entry.Entry.Rotation.Phase() != account.PhaseIdle && !force {
		return usererror.New(usererror.RotationOpen, "a rotation of the directory's own password is not finished: name the valid password with directories/%s/reconcile first, or delete with force=true, which deletes every password that may be valid", name)
	}
	for _, key := range []string{directoryPrefix + name, healthPrefix + name} {
		if err := e.store.delete(ctx, key); err != nil {
			e.invalidate()
			return err
		}
	}
	known, found := e.Directory(name)
	e.takeDirectory(name, nil)
	if found {
		d := known.Entry.decided(name)
		e.forgetAccount(ctx, d.Account(), name)
	}
	return nil
}

// usersOfDirectory lists the integrations that name a directory.
func (c *Cache) usersOfDirectory(directory string) []string {
	return c.namesWith(func(e IntegrationEntry) bool { return e.Directory == directory })
}

// DeleteIntegration forgets an integration, also one that cannot be read. Its ledger of refused logins
// stays: creating it anew must not reset what Oracle still counts.
func (e *Engine) DeleteIntegration(ctx context.Context, name string, force bool) error {
	if err := e.Load(ctx); err != nil {
		return err
	}
	unlock, err := e.locks.Lock(ctx, name)
	if err != nil {
		return err
	}
	defer unlock()
	entry, found := e.EntryOf(name)
	if phase := entry.Rotation.Phase(); found && phase != account.PhaseIdle && !force {
		return usererror.New(usererror.RotationOpen, "a rotation is not finished (rotation_phase %s): name the valid password with reconcile first, or delete with force=true, which deletes every password that may be valid", phase)
	}
	if err := pinPod(ctx, e, entry.Signer); err != nil {
		return err
	}
	// A record without its integration cannot be taken for another's: it names the integration's ID.
	for _, key := range []string{integrationPrefix + name, recordPrefix + name, historyPrefix + name} {
		if err := e.store.delete(ctx, key); err != nil {
			e.reloadLocked(ctx, name)
			return err
		}
	}
	e.remove(name) // also where memory did not know it: a load that is under way, or has just ended, may have read it
	e.Usage.forget(name)
	e.Sweeper.Reschedule(name)
	if !found {
		return nil // gone is what was asked for
	}
	e.sendEvent(ctx, eventDeleted, name, account.ReportedState{})
	for _, user := range entry.Accounts() {
		e.forgetAccount(ctx, user, name)
	}
	return nil
}

// forgetAccount drops the login ledger of a user who is gone, where nothing of it protects the user.
func (e *Engine) forgetAccount(ctx context.Context, user account.ID, name string) {
	if e.usesAccount(user) {
		return // a directory may log in as the user of an integration
	}
	brief, cancel := context.WithTimeout(ctx, rereadLimit)
	defer cancel()
	err := e.Verifier.Forget(brief, user)
	if errors.Is(err, errUndecodable) {
		err = e.DeleteLedger(brief, user)
	}
	if err != nil {
		e.vault.Logger().Info("the login ledger of what was deleted stays", "name", name, "error", err)
	}
}
