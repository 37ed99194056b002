package rotation

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// PasswordResetOptions configure ResetUnheldPasswords.
type PasswordResetOptions struct {
	SkipIfResetSince     time.Time // a user whose password was invalidated, with proof, since this time is not reset again
	IncludeForgottenUser bool      // reset the integration's own user even if an operator has told the engine to forget it
}

// CheckPasswordResettable returns an error if the integration's own user cannot be reset.
func (e *Engine) CheckPasswordResettable(name string) error {
	entry, _ := e.cache.EntryOf(name)
	// Check only the integration's own user. If another entry uses the standby, the reset skips that user later.
	entry.Standby = nil
	switch s := e.cache.SnapshotWithoutCheckResults(name, entry); {
	case s.Integration.Directory == "" && entry.Client != nil:
		// Do not advise adding a directory: the engine never resets a user that a client secret has replaced.
		return usererror.BadRequest("the engine cannot invalidate the logins that this client secret has replaced. Invalidate them in Oracle, "+
			"then run `vault patch MOUNT/integrations/%s forget_former_users=USER`", name)
	case s.Integration.Directory == "":
		return usererror.BadRequest("invalidate needs a directory: add one with `vault patch MOUNT/integrations/%s directory=DIRECTORY`, "+
			"or omit invalidate and reset the password in Fusion", name)
	case s.Integration.DirectoryPermissionError() != nil:
		return usererror.New(usererror.NotPermitted, "directory: %v", s.Integration.DirectoryPermissionError())
	case s.Integration.Rotation.UserSharedWithDirectory:
		return usererror.New(usererror.InUse, "a directory logs in with this user's password: give that directory another user first")
	}

	return nil
}

// PlanPasswordResets returns what ResetUnheldPasswords would do with each user if entry were stored. It changes nothing.
func (e *Engine) PlanPasswordResets(name string, entry store.IntegrationEntry, o PasswordResetOptions) []account.PasswordResetReport {
	var resets []account.PasswordResetReport
	for _, target := range e.passwordResetTargets(name, entry, o) {
		resets = append(resets, target.PlanReset(o.SkipIfResetSince))
	}
	return resets
}

func (e *Engine) passwordResetTargets(name string, entry store.IntegrationEntry, o PasswordResetOptions) []account.PasswordResetTarget {
	entry.PasswordResetWaived = entry.PasswordResetWaived && !o.IncludeForgottenUser
	return e.cache.ListPasswordResetTargets(name, entry)
}

// LookUpResetUsers asks the identity domain about each user that ResetUnheldPasswords would skip as already invalidated. If the domain
// shows that the password has changed since, the next plan resets that user again.
func (e *Engine) LookUpResetUsers(ctx context.Context, name string, o PasswordResetOptions) error {
	entry, _ := e.cache.EntryOf(name)
	policy, _ := e.cache.Policy(entry.Policy)
	for _, target := range e.passwordResetTargets(name, entry, o) {
		integration := target.Integration
		if integration.DirectoryKind != oracle.IdentityDomain || target.PlanReset(o.SkipIfResetSince).Result != account.ResetAlreadyInvalidated {
			continue
		}

		if err := e.verifier.Observe(ctx, integration.Account(), e.directories.lookupAttempt(integration, policy)); err != nil {
			return err
		}
	}

	return nil
}

var errStillInvalidating = usererror.New(usererror.RotationOpen,
	"the invalidation has not finished, so old passwords may still log in. Run the command again in a few minutes")

// ResetUnheldPasswords invalidates the passwords that Vault does not hold: the password of an integration with only tokens, and the
// passwords of its former users. For each user it sets a random password, proves it by one login, and discards it. No application needs
// these passwords, so it is safe to call ResetUnheldPasswords again after a crash or a lost answer.
func (e *Engine) ResetUnheldPasswords(ctx context.Context, name string, o PasswordResetOptions) ([]account.PasswordResetReport, error) {
	// Only a success is sent on done. An error may come just after runDetached has stopped waiting, and must not be taken for a success.
	done := make(chan []account.PasswordResetReport, 1)
	_, err := e.runDetached(ctx, "integration", name, func(ctx context.Context) (Outcome, error) {
		resets, err := e.resetUsers(ctx, name, o)
		if err == nil {
			done <- resets
		}
		return Outcome{}, err
	})

	select {
	case resets := <-done:
		return resets, nil
	default:
		return nil, cmp.Or(err, errStillInvalidating)
	}
}

// resetUsers resets the users at the same time, so that a request waits only once for Oracle to apply the new passwords.
func (e *Engine) resetUsers(ctx context.Context, name string, o PasswordResetOptions) ([]account.PasswordResetReport, error) {
	before, err := e.store.Integration(ctx, name)
	if err != nil {
		return nil, err
	}

	resets := e.PlanPasswordResets(name, before, o)
	errs := make([]error, len(resets))
	var running sync.WaitGroup
	for i, planned := range resets {
		if planned.Result == account.ResetWouldInvalidate {
			// Each goroutine needs its own copy of the Vault storage index in ctx, which the SDK updates without a lock.
			userCtx, _ := jobs.WithStorageIndexCopy(ctx)
			running.Go(func() { resets[i], errs[i] = e.resetToUnknownPassword(userCtx, name, planned.Username, o) })
		}
	}
	running.Wait()
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}

	// An integration with only tokens gets OldPasswordsInvalidated once the old passwords of all its users are invalid. Setting a password
	// above may have cleared that field, so read the entry again.
	after, _ := e.cache.EntryOf(name)
	if before.PasswordResetCoversOwnUser() && !after.OldPasswordsInvalidated && account.AllInvalidated(resets) {
		err = e.store.MarkOldPasswordsInvalidated(ctx, name, before)
	}
	return resets, err
}

// resetToUnknownPassword resets one user's password. It holds the account's lock, so no write can verify a password for that user in the
// meantime. A write that has already verified one cannot store an outdated password either. If it writes another entry, it has claimed the
// account, which is then not reset. If it writes this entry, it fails with a conflict.
func (e *Engine) resetToUnknownPassword(ctx context.Context, name, username string, o PasswordResetOptions) (account.PasswordResetReport, error) {
	cached, _ := e.cache.EntryOf(name)
	unlock, err := e.verifier.LockAccountMutex(ctx, account.IDOf(username, cached.ServerURL))
	if err != nil {
		return account.PasswordResetReport{}, err
	}
	defer unlock()

	entry, err := e.store.Integration(ctx, name) // reload: the entry may have changed while waiting for the lock
	if err != nil {
		return account.PasswordResetReport{}, err
	}

	// Plan again, because the user may have been replaced, forgotten by an operator or reset in the meantime.
	targets := e.passwordResetTargets(name, entry, o)
	i := slices.IndexFunc(targets, func(t account.PasswordResetTarget) bool { return t.Username == username && t.ReplacedOnServerURL == "" })
	if i < 0 || entry.ServerURL != cached.ServerURL {
		return account.PasswordResetReport{}, store.ErrConcurrentChange
	}
	if reset := targets[i].PlanReset(o.SkipIfResetSince); reset.Result != account.ResetWouldInvalidate {
		return reset, nil
	}

	// Record the request first, so that the audit record has it even if this process dies during the reset.
	step := account.InvalidationAttempt{BeganAt: clock.Now().UTC(), Result: account.ResultRequested}
	if err := e.store.SaveInvalidation(ctx, name, entry, username, step, account.NoFailure); err != nil {
		return account.PasswordResetReport{}, err
	}

	reset, why, err := e.setAndVerifyRandomPassword(ctx, name, targets[i])
	if err != nil {
		return account.PasswordResetReport{}, err
	}

	saveCtx, cancel := jobs.SaveContext(ctx)
	defer cancel()

	step.Result = reset.AuditResult()
	return reset, e.store.SaveInvalidation(saveCtx, name, entry, username, step, why)
}

// setAndVerifyRandomPassword sets a random password through the directory and logs in with it. It returns the failure for the audit record too.
func (e *Engine) setAndVerifyRandomPassword(
	ctx context.Context, name string, target account.PasswordResetTarget,
) (account.PasswordResetReport, account.RotationFailure, error) {
	cred, err := e.store.LoadCredential(ctx, account.PasswordOwner{Kind: account.OwnerIntegration, Name: name})
	if err != nil {
		return account.PasswordResetReport{}, account.NoFailure, err
	}
	// The directory's permission is checked for the target's address, so the login must not go to another one.
	if cred.ServerURL != target.Integration.ServerURL {
		return account.PasswordResetReport{}, account.NoFailure, store.ErrConcurrentChange
	}

	// Borrow the steps of a rotation, with a credential that has the target as its only user. It is never stored.
	cred.Current = account.Passwords{Username: target.Username}
	cred.Standby = nil
	cred.Integration = target.Integration

	user, outcome, err := e.rotator.lookUpUser(ctx, cred)
	if err != nil || outcome.Failure != account.NoFailure {
		return failedReset(target, outcome), outcome.Failure, err
	}

	// After a lost answer the password may be set, so continue: the login can still prove it.
	password, outcome := e.rotator.setRandomPassword(ctx, cred, user.Status)
	if outcome.Failure != account.NoFailure && outcome.Failure != account.AnswerLost {
		return failedReset(target, outcome), outcome.Failure, nil
	}

	// The reset stays unproved if no login can or may be sent.
	switch blocked := account.InvalidationLoginDenialText(target.Ledger, user.Status); {
	case target.PodEndedPasswordLogins && outcome.Failure == account.AnswerLost:
		return target.UnverifiedReport("the directory did not confirm the request (" + outcome.Detail + ")"), outcome.Failure, nil
	case target.PodEndedPasswordLogins:
		return target.UntestableReport(), account.NoFailure, nil
	case blocked != "":
		return target.UnverifiedReport(blocked), account.LoginHeldBack, nil
	}

	// There is only one login, so give the pod time to accept the password.
	if !clock.Sleep(ctx, account.PropagationDelay) {
		return target.UnverifiedReport("the engine stopped before the login"), account.NotProved, nil
	}
	verification, err := e.rotator.verifyResetPassword(ctx, cred, password)
	reset := target.ReportFromVerification(verification, wording.DenialText(verification.Decision))
	if err != nil || verification.Accepted() {
		return reset, account.NoFailure, err
	}
	return reset, account.NotProved, nil
}

func failedReset(target account.PasswordResetTarget, outcome Outcome) account.PasswordResetReport {
	reset := target.FailedReport(outcome.Failure, outcome.Detail)
	reset.Throttled = outcome.Throttled
	return reset
}

// setRandomPassword sets a random password through the directory. The outcome is AnswerLost if the password may have been set.
func (r *Rotator) setRandomPassword(ctx context.Context, cred account.Credential, status oracle.UserStatus) (secret.Value, Outcome) {
	cred.PasswordRules = account.PasswordRules(status)
	const wideAlphabet = true // no application gets this password
	password, err := r.generate(ctx, cred, cred.Current.Username, wideAlphabet)
	if err != nil {
		return password, Outcome{Failure: account.GeneratorFailed, Detail: usererror.Cause(err)}
	}

	limited, cancel := context.WithTimeout(ctx, account.SetTimeout)
	defer cancel()

	setting, err := r.directories.setPassword(limited, cred.Integration, status.ID, password)
	if err != nil {
		return password, Outcome{Failure: account.NotDone, Detail: usererror.Cause(err)}
	}

	failures := map[oracle.PasswordSetResult]account.RotationFailure{ // SetAccepted is left out, and so maps to NoFailure
		oracle.SetInvalid: account.PolicyRefused,
		oracle.SetDenied:  account.DirectoryRefused,
		oracle.SetNotDone: account.NotDone,
		oracle.SetUnknown: account.AnswerLost,
	}

	return password, Outcome{
		Failure:   failures[setting.Result],
		Detail:    account.AnswerText(setting.Answer),
		Throttled: setting.Answer.Throttled(),
	}
}

// verifyResetPassword logs in once with the random password that a reset has just set, on the operator's login budget. The caller must hold
// the account's lock.
func (r *Rotator) verifyResetPassword(ctx context.Context, cred account.Credential, password secret.Value) (account.Verification, error) {
	limited, cancel := context.WithTimeout(ctx, jobs.LoginTimeout)
	defer cancel()

	user := cred.Account(cred.Current)
	fingerprint, err := r.store.Fingerprint(limited, user, password)
	if err != nil {
		return account.Verification{}, err
	}

	return r.verifier.verifyWithLockHeld(limited, user, lockout.ByOperator, Attempt{
		IntegrationID:     cred.OwnerID,
		CredentialVersion: cred.Integration.CredentialVersion,
		Endpoint:          cred.Endpoint,
		Fingerprint:       fingerprint,
		Kind:              invalidationProof,
		Policy:            cred.Policy,
		DirectoryID:       cred.LookupDirectoryID(),
		Lookup:            r.directories.LookupFuncFor(cred.Integration),
		Login: func(ctx context.Context) oracle.SurveyResult {
			return r.login(ctx, cred, oracle.Login{Username: cred.Current.Username, Password: password})
		},
	})
}
