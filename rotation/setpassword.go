package rotation

import (
	"cmp"
	"context"
	"errors"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
)

// lookUpUser looks up the user's ID and the time at which the password was set. A user that changes its own password (MethodSelf) makes the
// lookup itself, which also verifies its current password.
func (r *Rotator) lookUpUser(ctx context.Context, cred account.Credential) (TimedStatus, Outcome, error) {
	if cred.RotationMethod == account.MethodSelf {
		return r.lookUpWithUserPassword(ctx, cred)
	}

	integration := rotatingUser(cred)
	look, err := r.directories.lookUp(ctx, integration, oracle.ReadPolicy)
	switch {
	case err != nil:
		return TimedStatus{}, unsentLookupOutcome(integration, err), nil
	case look.Login == oracle.LoginRefused, look.Answer.Outcome.MayLackPrivilege():
		return TimedStatus{}, Outcome{Failure: account.DirectoryRefused, Detail: account.AnswerText(look.Answer)}, nil
	}

	return userOrFailure(look)
}

// unsentLookupOutcome returns the outcome of a rotation whose look-up could not be sent.
func unsentLookupOutcome(integration account.Integration, err error) Outcome {
	if errors.Is(err, errDirectoryHeld) && integration.DirectoryState == account.DirectoryRejected {
		return Outcome{Failure: account.DirectoryRefused}
	}
	return Outcome{Failure: directoryFailureFor(err), Detail: usererror.Cause(err), Err: err}
}

// userOrFailure returns the user that a lookup has found, or else the outcome that ends the rotation.
func userOrFailure(look timedLookup) (TimedStatus, Outcome, error) {
	switch {
	case !look.Answered():
		return TimedStatus{}, Outcome{
			Failure:   account.DirectoryUnanswered,
			Detail:    account.AnswerText(look.Answer),
			Throttled: look.Answer.Throttled(),
		}, nil
	case look.Status.Found != oracle.Yes || look.Status.ID == "":
		return TimedStatus{}, Outcome{Failure: account.NoSuchUser}, nil
	}

	return look.timedStatus(), Outcome{}, nil
}

// directoryFailureFor returns DirectoryForbids if err means that the directory may not manage the user, and DirectoryUnanswered otherwise.
func directoryFailureFor(err error) account.RotationFailure {
	if isUserNotPermittedError(err) {
		return account.DirectoryForbids
	}
	return account.DirectoryUnanswered
}

// lookUpWithUserPassword looks up a user by logging in to the directory as that user, with its stored password. The lockout guard has to allow that
// login. The caller must hold the account's lock.
func (r *Rotator) lookUpWithUserPassword(ctx context.Context, cred account.Credential) (TimedStatus, Outcome, error) {
	limited, cancel := context.WithTimeout(ctx, jobs.LoginTimeout)
	defer cancel()

	passwords := *cred.AccountToRotate()
	user := cred.Account(passwords)
	fingerprint, err := r.store.Fingerprint(limited, user, passwords.Stored)
	if err != nil {
		return TimedStatus{}, Outcome{}, err
	}

	var look timedLookup
	verification, err := r.verifier.verifyWithLockHeld(limited, user, lockout.ByEngine, Attempt{
		Subject:       cred.Subject(passwords),
		IntegrationID: cred.OwnerID,
		Endpoint:      cred.Endpoint,
		Fingerprint:   fingerprint,
		Policy:        cred.Policy,
		Kind:          storedLogin,
		BeforeSend:    func(ctx context.Context) error { return r.checkCredentialUnchanged(ctx, cred) },
		Login: func(ctx context.Context) oracle.SurveyResult {
			look.LookupResult = r.oracle.LookUp(ctx, cred.SelfManagedLogin(), passwords.Username)
			look.at = clock.Now()
			return oracle.SurveyResult{Login: look.Login, Cause: look.Answer}
		},
	})

	switch {
	case err != nil:
		return TimedStatus{}, Outcome{}, err
	case verification.Decision.Denial != lockout.Allowed:
		return TimedStatus{}, loginDeniedOutcome(verification.Decision), nil
	case look.Login == oracle.LoginRefused:
		return TimedStatus{}, Outcome{Failure: account.CurrentRefused, Detail: account.AnswerText(look.Answer)}, nil
	case look.Answer.Outcome.MayLackPrivilege():
		return TimedStatus{}, Outcome{Failure: account.DirectoryRefused, Detail: account.AnswerText(look.Answer)}, nil
	case look.Answer.Outcome == "": // the ping before the login failed, so no login was sent
		look.Answer = verification.Findings.Cause
	}

	return userOrFailure(look)
}

// setNewPassword sends the new password once. The result is oracle.SetUnknown if it is unclear whether Oracle applied the change.
func (r *Rotator) setNewPassword(ctx context.Context, cred account.Credential) (oracle.SetResponse, error) {
	limited, cancel := context.WithDeadline(ctx, cred.Progress.SendDeadline)
	defer cancel()
	if cred.RotationMethod == account.MethodSelf {
		return r.changeOwnPassword(limited, cred)
	}
	return r.directories.setPassword(limited, rotatingUser(cred), cred.Progress.UserID, cred.Progress.Password)
}

// changeOwnPassword sends the request in which a user changes its own password. An error means that the password was not changed.
func (r *Rotator) changeOwnPassword(ctx context.Context, cred account.Credential) (oracle.SetResponse, error) {
	passwords := *cred.AccountToRotate()
	user := cred.Account(passwords)
	fingerprint, err := r.store.Fingerprint(ctx, user, passwords.Stored)
	if err != nil {
		return oracle.SetResponse{}, err
	}

	setting := oracle.SetResponse{Result: oracle.SetNotDone}
	err = r.verifier.sendOwnPasswordChange(ctx, user, Attempt{
		Subject:       cred.Subject(passwords),
		IntegrationID: cred.OwnerID,
		Endpoint:      cred.Endpoint,
		Fingerprint:   fingerprint,
		Policy:        cred.Policy,
		Login: func(ctx context.Context) oracle.SurveyResult {
			setting = r.oracle.SetPassword(ctx, cred.SelfManagedLogin(), cred.Progress.UserID, passwords.Username, cred.Progress.Password)
			return oracle.SurveyResult{Login: setting.Login, Cause: setting.Answer}
		},
	})
	if err != nil && setting.Result == oracle.SetNotDone {
		return setting, err
	}

	return setting, nil // return Oracle's answer even if the ledger could not be updated
}

// loadPermittedToSet reads an integration's directory. It returns an error if the directory may not manage the integration's user, or may
// not set passwords at the integration's address.
func (c *DirectoryClient) loadPermittedToSet(ctx context.Context, i account.Integration) (loadedDirectory, error) {
	d, err := c.loadPermitted(ctx, i)
	return d, cmp.Or(err, d.CheckAddressAllowed(i.ServerURL))
}

// setPassword sets a user's password through the directory, if that is still permitted. An error means that nothing was sent.
func (c *DirectoryClient) setPassword(ctx context.Context, i account.Integration, userID string, password secret.Value) (oracle.SetResponse, error) {
	d, err := c.loadPermittedToSet(ctx, i)
	if err != nil {
		return oracle.SetResponse{Result: oracle.SetNotDone}, err
	}

	if setting, hasToken := c.oracle.SetPasswordByCachedToken(ctx, d.target, userID, i.Username, password); hasToken {
		return setting, nil
	}

	// Without a token the request is a login of the directory, so it needs the lockout guard's permission.
	setting := oracle.SetResponse{Result: oracle.SetNotDone}
	send := func(ctx context.Context) oracle.SurveyResult {
		setting = c.oracle.SetPassword(ctx, d.target, userID, i.Username, password)
		return oracle.SurveyResult{Login: setting.Login, Cause: setting.Answer}
	}
	verification, err := c.verifier.Verify(ctx, d.Account(), lockout.ByEngine, func(ctx context.Context) (_ Attempt, err error) {
		d, err = c.loadPermittedToSet(ctx, i) // the secret may have changed while waiting for the lock
		return d.attempt(send), err
	})

	switch {
	case setting.ConcernsUser(), setting.LacksRight(): // the directory's state is about its login and its lookups
		return setting, nil
	case setting.Answer.Outcome != "": // the request was attempted, so return its result even if the ledger update failed
		c.saveHealth(ctx, d.Directory, oracle.LookupResult{Login: setting.Login, Answer: setting.Answer})
		return setting, nil
	case err != nil:
		return setting, err
	case verification.Decision.Denial != lockout.Allowed:
		return setting, errDirectoryHeld
	}

	setting.Answer = verification.Findings.Cause // the ping failed, so no login was sent
	return setting, nil
}
