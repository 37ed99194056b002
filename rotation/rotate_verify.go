package rotation

import (
	"context"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// verifyAfterPasswordSet logs in with the new password after Oracle has confirmed the change, at once or after a wait.
func (r *Rotator) verifyAfterPasswordSet(ctx context.Context, cred account.Credential) (Outcome, error) {
	test := newPasswordLoginParams(cred, clock.Now())

	// Log in at once if a pair's other account is being served, or if a refusal would be retried after the wait anyway.
	if cred.Standby != nil || test.retryOnceIfRefused {
		return r.verifyAndSaveRotation(ctx, cred, test)
	}

	// A refusal now would stop the proxies of a single account for UnlockDelay, so give the pod time to accept the password.
	if !cred.VerificationUrgent() { // store Oracle's confirmation first, so that applications read the new password meanwhile
		var err error
		if cred, err = r.save(ctx, cred, cred.WithPropagationWait(clock.Now()), store.RotationStep{}); err != nil {
			return Outcome{}, err
		}
	}
	if !clock.Sleep(ctx, account.PropagationDelay) {
		return r.recordUnverifiedChange(ctx, cred, Outcome{})
	}
	return r.verifyAndSaveRotation(ctx, cred, test)
}

// newPasswordLoginParams returns the parameters of the first login with a new password: whose login budget it uses, and whether a refusal
// is retried.
func newPasswordLoginParams(cred account.Credential, now time.Time) rotationLoginParams {
	if cred.Progress.By != lockout.ByOperator {
		return rotationLoginParams{by: lockout.BySettling}
	}

	// An operator with only one login may need it for a repair, so use the engine's budget if that has room.
	engineMayLogIn := lockout.Allow(cred.Ledger.ForRotatedPassword(), cred.Policy.Limits, lockout.BySettling, now).Denial == lockout.Allowed
	if cred.Policy.OperatorLoginBudget == 1 && engineMayLogIn {
		return rotationLoginParams{by: lockout.BySettling}
	}

	// If somebody is waiting for the password, try it at once and retry a refusal. But after failed logins, a login that comes
	// too early could lock the account, or leave no budget for a second one.
	noFailures := cred.Ledger.FailedLogins() == 0
	return rotationLoginParams{by: lockout.ByOperator, retryOnceIfRefused: cred.VerificationUrgent() && noFailures}
}

// verifyWithRetry tests a password that was just set. If test.retryOnceIfRefused is set and the guard allows it, a refusal is retried after
// account.PropagationDelay.
func (r *Rotator) verifyWithRetry(ctx context.Context, cred account.Credential, test rotationLoginParams) (account.Verification, error) {
	result, err := r.verify(ctx, cred, test)
	if err != nil || !test.retryOnceIfRefused || !result.Refused() {
		return result, err
	}

	test.by = lockout.BySettling // retry on the engine's login budget; the operator may need theirs for a repair
	decision := lockout.Allow(result.Ledger, cred.Policy.Limits, test.by, clock.Now())
	if decision.Denial != lockout.Allowed || !clock.Sleep(ctx, account.PropagationDelay) {
		return result, nil
	}

	again, err := r.verify(ctx, cred, test)
	if err == nil && again.Decision.Denial != lockout.Allowed { // the guard denied the retry after a new directory lookup
		return result, nil
	}
	return again, err
}

// verifyAndSaveRotation logs in with the new password, which Oracle has confirmed as set, and stores the result.
func (r *Rotator) verifyAndSaveRotation(ctx context.Context, cred account.Credential, test rotationLoginParams) (Outcome, error) {
	passwords := *cred.AccountToRotate()
	test.kind = rotationProof
	test.passwords = passwords
	test.password = cred.Progress.Password
	if test.password.IsZero() { // the new password became the stored password when Oracle confirmed the change
		test.password = passwords.Stored
	}

	// Oracle may keep refusing logins for UnlockDelay after an unlock. A second refusal that soon after the first therefore does not
	// prove the password wrong.
	refusedBefore := cred.Progress.NewPasswordRefusals > 0
	tooEarlyToTell := refusedBefore && clock.Now().Before(cred.Progress.NewPasswordRefusedAt.Add(cred.Policy.UnlockDelay))

	// If the new password is already served to applications, count its second refusal like that of any stored password.
	if cred.Progress.NewPasswordServed && refusedBefore && !tooEarlyToTell {
		test.subject = cred.Subject(passwords)
	}

	result, err := r.verifyWithRetry(ctx, cred, test)
	if err != nil {
		return Outcome{}, err
	}

	now := clock.Now()
	outcome := Outcome{
		Failure: account.NotProved,
		Detail:  account.SurveyFailureText(result.Findings),
		Denial:  result.Decision.Denial,
		RetryAt: result.Decision.Until,
	}
	switch {
	case result.Accepted():
		return r.promote(ctx, cred, test.password, &result)
	case !result.Refused(): // the guard denied the login, or its answer proves nothing
		return r.recordUnverifiedChange(ctx, cred, outcome)
	case tooEarlyToTell:
		return r.recordUnverifiedChange(ctx, cred, outcome)
	case refusedBefore: // a second refusal of the new password ends the rotation as failed
		return r.saveFailedRotation(ctx, cred, cred.AfterAbandonedRotation(), outcome, &result)
	}

	// After the first refusal the rotation stays open, and tries once more after UnlockDelay.
	const failed = true
	const refused = true
	step := r.rotationStep(cred, nil, failed)
	step.At = now
	_, err = r.save(ctx, cred, cred.AfterUnverifiedChange(refused, now), step)
	return outcome, err
}

// recordUnverifiedChange records that Oracle confirmed the change, but that no login has verified it yet.
func (r *Rotator) recordUnverifiedChange(ctx context.Context, cred account.Credential, outcome Outcome) (Outcome, error) {
	outcome.Failure = account.NotProved
	now := clock.Now()
	next := cred.AfterUnverifiedChange(false, now).WithSettleBackoff(r.jitter(), now)

	// The history gets an event only if the phase or the served password changes, and not for each further attempt that proves nothing.
	step := store.RotationStep{}
	if cred.Progress.PhaseOrIdle() != account.PhaseUnverified || next.Progress.NewPasswordServed != cred.Progress.NewPasswordServed {
		step = r.rotationStep(cred, nil, false)
	}
	step.At = now
	_, err := r.save(ctx, cred, next, step)
	return outcome, err
}
