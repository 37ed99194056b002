package rotation

import (
	"cmp"
	"context"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// CheckInvalidate returns an error if Invalidate is not allowed for the integration.
func (e *Engine) CheckInvalidate(name string) error {
	switch s, _ := e.cache.Snapshot(name); {
	case s.Integration.Directory == "":
		return usererror.BadRequest("invalidate needs a directory: add one to the integration, or omit invalidate and reset the password in Fusion")
	case s.Integration.NotServed != nil:
		return usererror.New(usererror.NotPermitted, "directory: %v", s.Integration.NotServed)
	case s.Integration.Rotation.Shared:
		return usererror.New(usererror.InUse, "a directory logs in with this user's password: give it another user first")
	}
	return nil
}

// Invalidate makes the retired passwords of a token-only integration unusable. It overwrites them in Oracle with random passwords, which it
// does not store. No application uses those, so it is safe to call Invalidate again after a crash or a lost answer.
func (e *Engine) Invalidate(ctx context.Context, name, actor string) error {
	owner := account.Owner{Kind: account.OwnerIntegration, Name: name}
	entry, _ := e.cache.EntryOf(name)
	checkRetired := func(stored store.IntegrationEntry) error {
		if !stored.NoPassword || stored.ID != entry.ID || stored.Account() != entry.Account() {
			return store.ErrOvertaken
		}
		return nil
	}
	users := []string{entry.Username}
	// Include the former standby user, unless another integration or directory now uses that account.
	if entry.RetiredStandby != "" && !e.cache.UsesAccount(account.IDOf(entry.RetiredStandby, entry.ServerURL)) {
		users = append(users, entry.RetiredStandby)
	}
	for _, user := range users {
		outcome, err := e.rotator.with(ctx, owner, account.SideCurrent, func(cred account.Credential) (Outcome, error) {
			stored, _ := e.cache.EntryOf(name)
			if err := checkRetired(stored); err != nil {
				return Outcome{}, err
			}
			cred.Current.Username, cred.Integration.Username = user, user
			return e.rotator.setUnknown(ctx, cred)
		})
		if err != nil {
			return err
		}
		if outcome.Error != account.NoFailure && (outcome.Error != account.NoSuchUser || user == entry.Username) {
			return usererror.ThrottledIf(outcome.Throttled, usererror.New(usererror.RotationFailed, "the password of %s is removed from Vault, but may still log in (%s): read directories/%s, then repeat the same command",
				user, cmp.Or(outcome.Detail, string(outcome.Error)), entry.Directory))
		}
	}
	_, err := e.writer.WriteIntegration(ctx, Write{Name: name, Actor: actor}, func(stored store.IntegrationEntry, _ bool) (IntegrationChange, error) {
		stored.RetiredStandby, stored.Invalidated = "", true
		return IntegrationChange{Entry: stored}, checkRetired(stored)
	})
	return err
}

// setUnknown sets a random password through the directory without storing the password, so that nobody knows it.
func (r *Rotator) setUnknown(ctx context.Context, cred account.Credential) (Outcome, error) {
	seen, outcome, err := r.find(ctx, cred)
	if err != nil || outcome.Error != account.NoFailure {
		return outcome, err
	}
	cred.PasswordRules = account.PasswordRules(seen.Status)
	password, err := r.source.Draw(ctx, cred, cred.Current.Username)
	if err != nil {
		return Outcome{Error: account.GeneratorFailed, Detail: err.Error()}, nil //nolint:nilerr // the outcome reports it
	}
	switch setting, err := r.directories.setPassword(ctx, r.setter, cred.Integration, seen.Status.ID, password); {
	case err != nil:
		return Outcome{Error: account.NotDone, Detail: err.Error()}, nil //nolint:nilerr // the outcome reports it
	case setting.Result != oracle.SetAccepted:
		return Outcome{Error: account.NotDone, Detail: account.AnswerText(setting.Answer), Throttled: setting.Answer.Throttled()}, nil
	}
	return Outcome{}, nil
}
