package rotation

import (
	"context"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// Resume continues an unfinished rotation, which another process may have started.
func (r *Rotator) Resume(ctx context.Context, owner account.PasswordOwner, o RotateOptions) (Outcome, error) {
	return r.runRotation(ctx, owner, o.By, func(cred account.Credential) (Outcome, error) {
		return r.resume(ctx, cred, o)
	})
}

// resume takes the next step of a rotation, according to its stored phase.
func (r *Rotator) resume(ctx context.Context, cred account.Credential, o RotateOptions) (Outcome, error) {
	now := clock.Now()
	switch phase := cred.Progress.PhaseOrIdle(); phase {
	case account.PhaseIdle:
	case account.PhasePrepared:
		return r.resumePrepared(ctx, cred, now)
	case account.PhaseSent, account.PhaseUnresolved:
		if at := cred.Progress.SettlesAt(); now.Before(at) { // another process may still be sending the password change
			return Outcome{Failure: account.AnswerLost, RetryAt: at}, nil
		}
		if phase == account.PhaseSent {
			return r.settle(ctx, cred, o.By)
		}
		return r.tryNewThenOldPassword(ctx, cred, o.By)
	case account.PhaseUnverified:
		return r.resumeUnverified(ctx, cred, o.By, now)
	}
	return Outcome{}, nil
}

// resumeUnverified logs in again with a password that Oracle has confirmed as set. After a refusal the engine waits for UnlockDelay, and
// meanwhile only queries the directory. An operator's request does not wait.
func (r *Rotator) resumeUnverified(ctx context.Context, cred account.Credential, by lockout.Initiator, now time.Time) (Outcome, error) {
	retryAt := cred.Progress.NewPasswordRefusedAt.Add(cred.Policy.UnlockDelay)
	if by != lockout.ByOperator && cred.Progress.NewPasswordRefusals > 0 && now.Before(retryAt) {
		return Outcome{Failure: account.NotProved, Denial: lockout.DenyRotationUnderWay, RetryAt: retryAt}, r.refreshObservation(ctx, cred)
	}
	return r.verifyAndSaveRotation(ctx, cred, rotationLoginParams{by: settlingInitiator(by)})
}

// settlingInitiator returns the initiator of a login that finishes a rotation: ByOperator for an operator, and otherwise BySettling, which
// the guard allows even during a hold.
func settlingInitiator(by lockout.Initiator) lockout.Initiator {
	if by == lockout.ByOperator {
		return lockout.ByOperator
	}
	return lockout.BySettling
}

// resumePrepared sends a password that was stored but never sent, if the rotation is still allowed.
func (r *Rotator) resumePrepared(ctx context.Context, cred account.Credential, now time.Time) (Outcome, error) {
	ledger, err := r.loadLedger(ctx, cred)
	if err != nil {
		return Outcome{}, err
	}

	if cred.Progress.MayBeFromOldBackup(now) {
		// A rotation this old may come from a restored snapshot. Apply the rules of a scheduled rotation, even if an operator requested it.
		cred.Progress.By = lockout.ByEngine
	}

	why := cred.RotationBlocker(ledger, cred.Progress.By, now)
	if cred.Progress.By != lockout.ByOperator && now.Before(cred.Integration.PausedUntil) {
		why = account.RotationPaused
	}
	if why != account.NoFailure {
		return r.abandon(ctx, cred, Outcome{Failure: why})
	}
	return r.checkAndSendPassword(ctx, cred)
}

// settle finds out whether an unanswered request set the password, with as few logins as possible.
func (r *Rotator) settle(ctx context.Context, cred account.Credential, by lockout.Initiator) (Outcome, error) {
	cred.Progress.SetUnanswered = true // the phase is still "sent", so Oracle's answer was never stored
	if cred.RotationMethod != account.MethodDirectory {
		return r.tryNewThenOldPassword(ctx, cred, by)
	}

	// Ask the directory first, which costs the user no login.
	before, err := r.loadLedger(ctx, cred)
	if err != nil {
		return Outcome{}, err
	}
	user, outcome, err := r.lookUpUser(ctx, cred)
	switch {
	case err != nil:
		return Outcome{}, err
	case outcome.Failure != account.NoFailure:
		// The lookup failed, so only a login as the user can show whether the old or the new password is valid.
		return r.tryNewThenOldPassword(ctx, cred, by)
	}
	if err := r.recordLockState(ctx, cred, before, user); err != nil {
		return Outcome{}, err
	}

	// Through a fusion directory, send the same password once more: if Oracle confirms that, it is the valid one.
	progress := cred.Progress
	if cred.Integration.DirectoryKind == oracle.FusionDirectory && progress.SetRequestCount == 1 && !progress.MayBeFromOldBackup(clock.Now()) {
		return r.sendOnce(ctx, cred, user.Status)
	}

	// An unchanged date proves that the password was not set. A new date proves nothing, because anybody may have set one.
	if !progress.OldPasswordSetAt.IsZero() && user.Status.PasswordSetAt.Equal(progress.OldPasswordSetAt) {
		return r.abandon(ctx, cred, notAppliedOutcome(cred))
	}
	return r.tryNewThenOldPassword(ctx, cred, by)
}

// notAppliedOutcome returns the outcome of a password change that Oracle turned out not to have applied. Its detail describes the response or the
// failure of that request, if the credential still has it.
func notAppliedOutcome(cred account.Credential) Outcome {
	// LastErrorDetail describes a later login or an earlier rotation, and not the password change.
	if cred.LastError != account.AnswerLost {
		return Outcome{Failure: account.NotApplied}
	}
	return Outcome{Failure: account.NotApplied, Detail: cred.LastErrorDetail}
}

// tryNewThenOldPassword finds out which password is valid by logging in with the new password and then with the old one. It skips a
// password that Oracle has already refused during this rotation, unless that was so soon after an unlock that it proves nothing.
func (r *Rotator) tryNewThenOldPassword(ctx context.Context, cred account.Credential, by lockout.Initiator) (Outcome, error) {
	// If the user changes its own password, the unanswered request was charged as a login. Remove that charge, so that it does not use up
	// the budget for the logins below.
	passwords := *cred.AccountToRotate()
	if err := r.verifier.updateLedgerWithLockHeld(ctx, cred.Account(passwords), lockout.Ledger.WithoutPasswordChangeCharges); err != nil {
		return Outcome{}, err
	}

	ledger, err := r.loadLedger(ctx, cred)
	if err != nil {
		return Outcome{}, err
	}
	now := clock.Now()
	unlockDelayEnd, _ := ledger.ActiveUnlockDelayEnd(cred.Policy.Limits, now)
	engineMayLogIn := lockout.Allow(cred.Progress.LedgerForNewPassword(ledger), cred.Policy.Limits, lockout.BySettling, now).Denial == lockout.Allowed

	sentLogin := false
	for _, password := range []secret.Value{cred.Progress.Password, passwords.Stored} {
		alreadyRefused, err := r.refusedSince(ctx, cred, passwords, password, clock.Later(cred.Progress.Began, unlockDelayEnd))
		if err != nil {
			return Outcome{}, err
		}
		if alreadyRefused {
			continue
		}

		test := rotationLoginParams{kind: rotationLogin, passwords: passwords, password: password, by: settlingInitiator(by)}
		// In the phase "sent", an operator's request uses the operators' budget only for a login that the engine may not send.
		if cred.Progress.Phase == account.PhaseSent && engineMayLogIn {
			test.by = lockout.BySettling
		}
		if password.Equal(passwords.Stored) {
			test.subject = cred.Subject(passwords)
		}
		result, err := r.verify(ctx, cred, test)
		if err != nil {
			return Outcome{}, err
		}
		if !result.Refused() {
			return r.saveSettlingResult(ctx, cred, test, result)
		}

		sentLogin = true
		if test.by == lockout.ByOperator { // an operator's request may send only one login
			return r.scheduleSettleRetry(ctx, cred, Outcome{Failure: account.OutcomeUnknown})
		}
	}

	// Oracle has refused both passwords.
	if !sentLogin {
		if err := r.refreshObservation(ctx, cred); err != nil { // the directory may show that the account was unlocked
			return Outcome{}, err
		}
	}
	return r.markUnresolved(ctx, cred, Outcome{Failure: account.OutcomeUnknown})
}

// saveSettlingResult stores the result of a login of tryNewThenOldPassword that Oracle did not refuse. An accepted login ends the rotation. After
// any other result, the rotation is postponed or left to an operator.
func (r *Rotator) saveSettlingResult(
	ctx context.Context, cred account.Credential, test rotationLoginParams, result account.Verification,
) (Outcome, error) {
	isOldPassword := test.password.Equal(test.passwords.Stored)
	switch {
	case result.Accepted() && isOldPassword:
		next := cred.AfterAbandonedRotation()
		*next.AccountToRotate() = next.AccountToRotate().AfterAcceptedLogin(result.Began)
		next.AccountToRotate().LoginRevision = next.AllocateLoginRevision() // a new revision invalidates earlier check results
		return r.saveFailedRotation(ctx, cred, next, notAppliedOutcome(cred), &result)
	case result.Accepted():
		return r.promote(ctx, cred, test.password, &result)
	}

	// The guard denied the login, or its answer proves nothing. Try again later, unless only an operator can allow another.
	outcome := Outcome{Failure: account.OutcomeUnknown}
	nextLogin := result.Decision
	if result.Decision.Denial != lockout.Allowed {
		outcome.Denial = result.Decision.Denial
		outcome.RetryAt = result.Decision.Until
	} else {
		outcome.Detail = account.AnswerText(result.Findings.Cause)
		nextLogin = lockout.Allow(cred.Progress.LedgerForNewPassword(result.Ledger), cred.Policy.Limits, test.by, clock.Now())
	}

	if nextLogin.NeedsOperator() {
		return r.markUnresolved(ctx, cred, outcome)
	}
	return r.scheduleSettleRetry(ctx, cred, outcome)
}

// refreshObservation queries the directory about the rotating account, without logging in as that account.
func (r *Rotator) refreshObservation(ctx context.Context, cred account.Credential) error {
	if cred.Owner.Kind != account.OwnerIntegration || cred.Integration.Directory == "" {
		return nil
	}

	return r.verifier.observeWithLockHeld(ctx, cred.Account(*cred.AccountToRotate()), r.directories.lookupAttempt(rotatingUser(cred), cred.Policy))
}

// scheduleSettleRetry schedules another attempt to find out which password is valid.
func (r *Rotator) scheduleSettleRetry(ctx context.Context, cred account.Credential, outcome Outcome) (Outcome, error) {
	now := clock.Now()
	next := cred.WithSettleBackoff(r.jitter(), now)
	next.LastError = outcome.Failure
	next.LastErrorDetail = outcome.Detail
	if outcome.RetryAt.IsZero() {
		outcome.RetryAt = next.Progress.SettleBackoff.NotBefore
	}
	_, err := r.save(ctx, cred, next, store.RotationStep{})
	return outcome, err
}

// markUnresolved marks the rotation as needing an operator to say which password is valid. All passwords stay stored.
func (r *Rotator) markUnresolved(ctx context.Context, cred account.Credential, outcome Outcome) (Outcome, error) {
	if cred.Progress.PhaseOrIdle() == account.PhaseUnresolved {
		return r.scheduleSettleRetry(ctx, cred, outcome)
	}
	next := cred.WithSettleBackoff(r.jitter(), clock.Now())
	next.Progress.Phase = account.PhaseUnresolved
	next.LastError = outcome.Failure
	next.LastErrorDetail = outcome.Detail
	_, err := r.save(ctx, cred, next, r.rotationStep(cred, nil, true))
	return outcome, err
}

// TryCandidates tries the passwords of earlier unanswered change requests, which Oracle may have applied late. It starts with the newest
// and stays within the engine's login budget. After locking the account, it calls stillRefused to confirm that the stored password
// still fails, because an operator may have corrected it in the meantime.
func (r *Rotator) TryCandidates(ctx context.Context, owner account.PasswordOwner, side account.Side, stillRefused func() bool) (Outcome, error) {
	return r.runWithLockedCredential(ctx, owner, side, func(cred account.Credential) (Outcome, error) {
		passwords := *cred.Side(side)
		if cred.Progress.PhaseOrIdle() != account.PhaseIdle || !stillRefused() {
			return Outcome{}, nil
		}

		for _, candidate := range passwords.CandidatesExceptStored() {
			outcome, refused, err := r.adoptCandidateIfAccepted(ctx, cred, side, candidate)
			if err != nil || !refused {
				return outcome, err
			}
		}
		return Outcome{}, nil
	})
}

// adoptCandidateIfAccepted logs in with a candidate, and makes it the stored password if Oracle accepts it. If Oracle refuses it, or has
// done so before, the caller should try the next one.
func (r *Rotator) adoptCandidateIfAccepted(
	ctx context.Context, cred account.Credential, side account.Side, candidate account.Candidate,
) (outcome Outcome, refused bool, err error) {
	passwords := *cred.Side(side)
	refused, err = r.refusedSince(ctx, cred, passwords, candidate.Password, time.Time{})
	if err != nil || refused {
		return Outcome{}, refused, err
	}

	test := rotationLoginParams{kind: rotationLogin, passwords: passwords, password: candidate.Password, by: lockout.BySettling}
	result, err := r.verify(ctx, cred, test)
	if err != nil || result.Decision.Denial != lockout.Allowed {
		return Outcome{Denial: result.Decision.Denial, RetryAt: result.Decision.Until}, false, err
	}

	now := clock.Now()
	switch result.Findings.Login {
	case oracle.LoginAccepted:
	case oracle.LoginRefused:
		return Outcome{}, true, nil
	case oracle.LoginUnanswered, oracle.LoginUnproved: // the answer proves nothing, so try again later
		_, err = r.save(ctx, cred, cred.WithCandidateBackoff(r.jitter(), now), store.RotationStep{})
		return Outcome{}, false, err
	}

	// Oracle has applied the candidate's request after all. That completes its rotation, dated by the request's deadline.
	setAt := clock.Earlier(candidate.SendDeadline, now)
	next := cred.WithAcceptedPassword(side, candidate.Password, candidate.GeneratedUnserved, setAt, result.Began, now)
	_, err = r.save(ctx, cred, next, store.RotationStep{
		Kind:            account.EventRotation,
		Actor:           account.ActorEngine,
		At:              now,
		TestedSide:      side,
		Verification:    &result,
		PasswordRotated: true,
	})
	return Outcome{}, false, err
}
