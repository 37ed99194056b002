package rotation

import (
	"cmp"
	"context"
	"errors"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// A rotation calls Rotate, prepareAndSendPassword, checkAndSendPassword and sendOnce, in that order. Oracle's answer decides what follows:
//
//	the password is set   verifyAfterPasswordSet (rotate_verify.go) logs in with it, and promote makes it current
//	it is not set         handlePasswordNotSet tries another password or gives up; after a repeated request, it logs in to find the valid one
//	no answer             recordLostAnswer stores that, and settle.go later finds out which password is valid
//
// The package comment of account lists the phases that are stored on the way.

// maxGeneratedPasswords limits the passwords generated in one rotation. If Oracle's rules refuse three, more are unlikely to pass.
const maxGeneratedPasswords = 3

// RotateOptions configure a rotation.
type RotateOptions struct {
	By    lockout.Initiator
	Actor string
	// Precondition, if not nil, is called while the account is locked. If it returns an error, Rotate stops and returns that error.
	Precondition func(account.Credential) error
}

// Rotate changes the password of an integration or directory, or continues an unfinished rotation. Work that remains when ctx ends
// is resumed later. An error means that storage failed or that the rotation did not start.
func (r *Rotator) Rotate(ctx context.Context, owner account.PasswordOwner, o RotateOptions) (Outcome, error) {
	return r.runRotation(ctx, owner, o.By, func(cred account.Credential) (Outcome, error) {
		if o.Precondition != nil {
			if err := o.Precondition(cred); err != nil {
				return Outcome{}, err
			}
		}

		if cred.Progress.PhaseOrIdle() != account.PhaseIdle {
			return r.resume(ctx, cred, o)
		}
		if outcome, err := r.checkMayBegin(ctx, cred, o.By); err != nil || outcome.Failure != account.NoFailure {
			return outcome, err
		}
		return r.prepareAndSendPassword(ctx, cred, o, 0)
	})
}

// checkMayBegin returns an outcome with a failure if no rotation may begin now. The caller must hold the account's lock.
func (r *Rotator) checkMayBegin(ctx context.Context, cred account.Credential, by lockout.Initiator) (Outcome, error) {
	ledger, err := r.loadLedger(ctx, cred)
	if err != nil {
		return Outcome{}, err
	}
	return Outcome{Failure: cred.RotationBlocker(ledger, by, clock.Now())}, nil
}

// loadLedger reads the ledger of the account that the rotation changes.
func (r *Rotator) loadLedger(ctx context.Context, cred account.Credential) (lockout.Ledger, error) {
	ledger, err := r.store.LoadLedger(ctx, cred.Account(*cred.AccountToRotate()))
	if err != nil {
		return lockout.Ledger{}, err
	}
	return ledger.OnlyFromDirectory(cred.LookupDirectoryID()), nil
}

// prepareAndSendPassword stores the new password and then sends it. The argument refusedPasswords counts the new passwords that Oracle's
// rules have refused in this rotation.
func (r *Rotator) prepareAndSendPassword(ctx context.Context, cred account.Credential, o RotateOptions, refusedPasswords int) (Outcome, error) {
	now := clock.Now()
	isRetry := refusedPasswords > 0

	// If an earlier change request was never answered, reuse its password, to limit the number of passwords that may be valid.
	var password secret.Value
	if candidates := cred.AccountToRotate().Resendable(now); !isRetry && len(candidates) > 0 {
		password = candidates[len(candidates)-1].Password
	} else {
		wideAlphabet := isRetry
		generated, err := r.generatePassword(ctx, cred, wideAlphabet)
		if err != nil {
			return r.abandon(ctx, cred, Outcome{Failure: account.GeneratorFailed, Detail: usererror.Cause(err)})
		}
		password = generated
	}

	// A retry is still the same rotation, with the same start and the same requester.
	began := now
	entity := store.EntityOf(ctx, o.Actor)
	if isRetry {
		began = cred.Progress.Began
		entity = cred.Progress.ActorEntity
	}

	passwordsSoFar := refusedPasswords + 1 // including this one
	next := cred.WithRotationPrepared(password, passwordsSoFar, o.By, o.Actor, began)
	next.Progress.ActorEntity = entity
	prepared, err := r.save(ctx, cred, next, store.RotationStep{})
	if err != nil {
		return Outcome{}, err
	}
	return r.checkAndSendPassword(ctx, prepared)
}

// checkAndSendPassword looks up the user, checks that the password may be replaced now, and then sends the prepared one. Until that last
// step nothing has changed in Oracle, so any failure other than one of storage abandons the rotation.
func (r *Rotator) checkAndSendPassword(ctx context.Context, cred account.Credential) (Outcome, error) {
	ledgerBefore, err := r.loadLedger(ctx, cred)
	if err != nil {
		return Outcome{}, err
	}
	user, outcome, err := r.lookUpUser(ctx, cred)
	if err != nil {
		return Outcome{}, err
	}
	if outcome.Failure != account.NoFailure {
		return r.abandon(ctx, cred, outcome)
	}

	// No login could verify the new password of a locked or inactive user. So only an operator may replace its password.
	if err := r.recordLockState(ctx, cred, ledgerBefore, user); err != nil {
		return Outcome{}, err
	}
	if blocksLogins(user.Status) && cred.Progress.By != lockout.ByOperator {
		return r.abandon(ctx, cred, Outcome{Failure: account.LoginHeldBack})
	}

	// A directory can replace a password without knowing it, so the lookup has not tested the stored one.
	if cred.RotationMethod == account.MethodDirectory {
		outcome, result, err := r.checkMayReplacePassword(ctx, cred, withLookup(ledgerBefore, cred, ledgerBefore.Revision, user), user.Status)
		if err != nil {
			return Outcome{}, err
		}
		if outcome.Failure != account.NoFailure {
			return r.saveFailedRotation(ctx, cred, cred.AfterAbandonedRotation(), outcome, result)
		}
	}

	// The lookup may show other password rules than those for which the password was generated.
	cred, err = r.regenerateIfRulesChanged(ctx, cred, ledgerBefore, user.Status)
	if err != nil {
		return r.abandon(ctx, cred, Outcome{Failure: account.GeneratorFailed, Detail: usererror.Cause(err)})
	}

	// A user that changes its own password has just logged in with the stored one for the lookup, which verifies it.
	if cred.RotationMethod == account.MethodSelf {
		cred = cred.Clone()
		*cred.AccountToRotate() = cred.AccountToRotate().AfterAcceptedLogin(cred.Progress.Began)
	}
	return r.sendOnce(ctx, cred, user.Status)
}

// blocksLogins reports whether the user is locked or inactive.
func blocksLogins(status oracle.UserStatus) bool {
	return status.Locked == oracle.Yes || status.Active == oracle.No
}

// recordLockState records in the ledger whether the directory reported the user as locked or inactive. The engine can then wait for the
// policy's UnlockDelay after an unlock, even if the next lookup fails. The argument before is the ledger prior to the lookup.
func (r *Rotator) recordLockState(ctx context.Context, cred account.Credential, before lockout.Ledger, user TimedStatus) error {
	if !blocksLogins(user.Status) && !before.SeenLocked && !before.SeenInactive {
		return nil
	}

	return r.verifier.updateLedgerWithLockHeld(ctx, cred.Account(*cred.AccountToRotate()), func(l lockout.Ledger) lockout.Ledger {
		return withLookup(l, cred, before.Revision, user)
	})
}

// withLookup returns the ledger with the result of a rotation's lookup, which began at the given revision of the ledger.
func withLookup(l lockout.Ledger, cred account.Credential, revision int64, user TimedStatus) lockout.Ledger {
	return l.OnlyFromDirectory(cred.LookupDirectoryID()).WithObservation(lockout.Observation{
		DirectoryID:       cred.LookupDirectoryID(),
		IntegrationID:     cred.OwnerID,
		CredentialVersion: cred.Integration.CredentialVersion,
		ObservedAt:        user.DirectoryAnsweredAt,
		LedgerRevision:    revision,
		Status:            user.Status,
	}, cred.Policy.Limits, user.DirectoryAnsweredAt)
}

// sendOnce asks Oracle once to set the new password, and continues the rotation according to the answer.
func (r *Rotator) sendOnce(ctx context.Context, cred account.Credential, status oracle.UserStatus) (Outcome, error) {
	// Store the phase first, so that after a crash the engine knows that the password may have changed.
	sent, err := r.save(ctx, cred, cred.WithPhaseSent(status, clock.Now().Add(account.SetTimeout)), store.RotationStep{})
	if err != nil {
		return Outcome{}, err
	}

	// Give proxies time to see the phase before their password ends.
	isFirstRequest := sent.Progress.SetRequestCount == 1
	if sent.MustPreannounceRotation && isFirstRequest && !clock.Sleep(ctx, account.RotationNotice) {
		return r.handlePasswordNotSet(ctx, sent, Outcome{Failure: account.NotDone, Detail: "the engine stopped before it sent the password"})
	}

	setting, err := r.setNewPassword(ctx, sent)
	if isUserNotPermittedError(err) {
		return r.handlePasswordNotSet(ctx, sent, Outcome{Failure: account.DirectoryForbids, Detail: usererror.Cause(err)})
	}
	if err != nil {
		return r.handlePasswordNotSet(ctx, sent, Outcome{Failure: account.NotDone, Detail: usererror.Cause(err), Err: err})
	}

	outcome := Outcome{Detail: account.AnswerText(setting.Answer), Throttled: setting.Answer.Throttled()}
	switch setting.Result {
	case oracle.SetAccepted:
		return r.verifyAfterPasswordSet(ctx, sent)
	case oracle.SetUnknown:
		return r.recordLostAnswer(ctx, sent, setting, outcome.Detail)
	case oracle.SetInvalid:
		outcome.Failure = account.PolicyRefused
	case oracle.SetDenied:
		outcome.Failure = account.DirectoryRefused
		if cred.RotationMethod == account.MethodSelf && setting.Login == oracle.LoginRefused {
			outcome.Failure = account.CurrentRefused
		}
	case oracle.SetNotDone:
		outcome.Failure = account.NotDone
		if setting.Answer.Delivery == oracle.NotSent {
			outcome.Failure = account.DirectoryUnanswered
		}
	}
	return r.handlePasswordNotSet(ctx, sent, outcome)
}

// handlePasswordNotSet handles a request that definitely did not set the password. If the request was a retry, the earlier unanswered request
// may have set the password, so handlePasswordNotSet logs in to find out.
func (r *Rotator) handlePasswordNotSet(ctx context.Context, cred account.Credential, outcome Outcome) (Outcome, error) {
	if cred.Progress.SetRequestCount > 1 {
		return r.tryNewThenOldPassword(ctx, cred, lockout.ByEngine)
	}

	cred.Progress.SetRequestCount = 0 // Oracle never set the new password, so do not keep it as possibly valid
	if outcome.Failure == account.PolicyRefused && cred.Progress.GeneratedPasswordCount < maxGeneratedPasswords {
		o := RotateOptions{By: cred.Progress.By, Actor: cred.Progress.Actor}
		return r.prepareAndSendPassword(ctx, cred, o, cred.Progress.GeneratedPasswordCount)
	}
	return r.abandon(ctx, cred, outcome)
}

// recordLostAnswer records that it is unknown whether a request set the password. The rotation resumes once Oracle has had time to
// process the request.
func (r *Rotator) recordLostAnswer(ctx context.Context, cred account.Credential, setting oracle.SetResponse, detail string) (Outcome, error) {
	saveCtx, cancel := jobs.SaveContext(ctx)
	defer cancel()

	// Record in the ledger that the next login begins with a ping if the password change got no answer, and that the change may have
	// outdated the directory's last report.
	ledgerErr := r.verifier.updateLedgerWithLockHeld(saveCtx, cred.Account(*cred.AccountToRotate()), func(l lockout.Ledger) lockout.Ledger {
		l.PingFirst = l.PingFirst || setting.Answer.Delivery == oracle.Unanswered
		return l.AfterPasswordSet()
	})

	// The request has ended, so the wait for Oracle counts from now. Store that even if the ledger could not be updated.
	next := cred
	next.Progress.SendDeadline = clock.Earlier(cred.Progress.SendDeadline, clock.Now())
	next.Progress.SetUnanswered = true
	next.LastError = account.AnswerLost
	next.LastErrorDetail = detail
	next, saveErr := r.save(ctx, cred, next, store.RotationStep{})
	if err := errors.Join(ledgerErr, saveErr); err != nil {
		return Outcome{}, err
	}

	return Outcome{Failure: account.AnswerLost, RetryAt: next.Progress.SettlesAt(), Detail: detail}, nil
}

// rotationStep returns a step that the history records as an event of the rotation. The result is the login to store as
// the account's check, or nil to store none.
func (r *Rotator) rotationStep(cred account.Credential, result *account.Verification, failed bool) store.RotationStep {
	return store.RotationStep{
		Kind:         account.EventRotation,
		Actor:        cmp.Or(cred.Progress.Actor, account.ActorEngine),
		TestedSide:   account.SideStandby,
		Verification: result,
		Failed:       failed,
	}
}

// promote completes a rotation by making the new password current, in a single storage write.
func (r *Rotator) promote(ctx context.Context, cred account.Credential, password secret.Value, result *account.Verification) (Outcome, error) {
	step := r.rotationStep(cred, result, false)
	step.At = clock.Now()
	next, step := r.completedCredentialAndStep(cred, password, step)
	_, err := r.save(ctx, cred, next, step)
	return Outcome{Rotated: err == nil && step.PasswordRotated}, err
}

// completedCredentialAndStep returns the credential and the step that end a rotation whose new password has logged in. If that login shows
// that the standby of a pair has less access to a module than the current account, the rotation keeps the password but does not swap the
// accounts. An operator can force the swap by requesting a rotation while the status reports what the standby lacks.
func (r *Rotator) completedCredentialAndStep(cred account.Credential, password secret.Value, step store.RotationStep) (account.Credential, store.RotationStep) {
	if cred.Standby != nil {
		s, _ := r.cache.Snapshot(cred.Owner.Name)
		justRequested := cred.Progress.By == lockout.ByOperator && cred.Progress.PhaseOrIdle() != account.PhaseUnverified
		overruled := justRequested && len(s.StandbyLacks()) > 0
		if !overruled && len(s.LostBySwap(step.Verification.Findings.Modules)) > 0 {
			step.TestedSide = account.SideStandby
			step.PasswordRotated = false
			return cred.AfterRotationWithoutSwap(password, step.Verification.Began, step.At), step
		}
	}

	step.TestedSide = account.SideCurrent
	step.PasswordRotated = true
	return cred.AfterRotation(password, step.Verification.Began, step.At), step
}

// abandon ends a rotation as failed, without changing the stored password.
func (r *Rotator) abandon(ctx context.Context, cred account.Credential, outcome Outcome) (Outcome, error) {
	return r.saveFailedRotation(ctx, cred, cred.AfterAbandonedRotation(), outcome, nil)
}

// saveFailedRotation stores next in place of cred, with a rotation's failure and the time of its retry. The result is that of the login
// which showed the failure, or nil.
func (r *Rotator) saveFailedRotation(ctx context.Context, cred, next account.Credential, outcome Outcome, result *account.Verification) (Outcome, error) {
	now := clock.Now()
	next = next.AfterFailedRotation(outcome.Failure, outcome.Detail, r.jitter(), now)
	step := r.rotationStep(cred, result, true)
	step.At = now
	_, err := r.save(ctx, cred, next, step)
	return outcome, err
}

// refusedSince reports whether Oracle refused password at or after since, and has accepted no login afterwards.
func (r *Rotator) refusedSince(
	ctx context.Context, cred account.Credential, passwords account.Passwords, password secret.Value, since time.Time,
) (bool, error) {
	user := cred.Account(passwords)
	fingerprint, err := r.store.Fingerprint(ctx, user, password)
	if err != nil {
		return false, err
	}
	ledger, err := r.store.LoadLedger(ctx, user)
	if err != nil {
		return false, err
	}
	return ledger.RejectedSince(fingerprint, since), nil
}
