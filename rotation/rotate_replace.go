package rotation

import (
	"context"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
)

// A directory can replace a password without knowing it. This file decides whether it may, just before a rotation sends the new one.

// checkMayReplacePassword returns a failure if a directory must not replace the password now. The engine may replace only the stored password,
// whereas an operator may replace any. But until a login verifies a single account's first rotation, applications keep reading the replaced
// password. So for an operator, that rotation requires that the pod answers a ping. While the stored password works, it also requires that
// the account has an attempt left for that login.
func (r *Rotator) checkMayReplacePassword(
	ctx context.Context, cred account.Credential, ledger lockout.Ledger, status oracle.UserStatus,
) (Outcome, *account.Verification, error) {
	if cred.Progress.By != lockout.ByOperator {
		return r.checkNotChangedElsewhere(ctx, cred, status)
	}
	if !cred.VerificationUrgent() || cred.Integration.Disabled {
		return Outcome{}, nil, nil
	}

	now := clock.Now()
	decision := lockout.Allow(ledger.ForRotatedPassword(), cred.Policy.Limits, lockout.ByOperator, now)
	if s, found := r.cache.Snapshot(cred.Owner.Name); decision.AtLastAttempt() && found && !s.PasswordUnusable(now) {
		return loginDeniedOutcome(decision), nil, nil
	}

	ctx, cancel := context.WithTimeout(ctx, jobs.LoginTimeout/2)
	defer cancel()

	// Oracle answers a ping with 401. Any other answer may come from a web filter in front of the pod.
	if answer := r.oracle.Ping(ctx, cred.Endpoint); answer.Outcome != oracle.Refused {
		return Outcome{
			Failure:   account.PodUnanswered,
			Detail:    account.AnswerText(answer),
			Throttled: answer.Throttled(),
		}, nil, nil
	}
	return Outcome{}, nil, nil
}

// checkNotChangedElsewhere returns a failure unless the password in Oracle is still the stored one. A restored copy of this Vault would
// otherwise replace a password that the original has set since. If the user's status in the directory does not prove that the password is
// unchanged, checkNotChangedElsewhere logs in once. It returns that login's verification if the login failed.
func (r *Rotator) checkNotChangedElsewhere(ctx context.Context, cred account.Credential, status oracle.UserStatus) (Outcome, *account.Verification, error) {
	passwords := *cred.AccountToRotate()
	fingerprint, err := r.store.Fingerprint(ctx, cred.Account(passwords), passwords.Stored)
	if err != nil {
		return Outcome{}, nil, err
	}

	// Until a login verifies a single account's first rotation, applications keep reading the replaced password. So before that rotation,
	// log in to test that a login is possible, whatever the directory shows.
	s, found := r.cache.Snapshot(cred.Owner.Name)
	mustLogIn := cred.VerificationUrgent() && !s.PasswordUnusable(clock.Now())
	if found && !mustLogIn && s.OracleHasStoredPassword(status, fingerprint, clock.Now()) {
		return Outcome{}, nil, nil
	}

	result, err := r.verify(ctx, cred, rotationLoginParams{
		kind:      rotationLogin,
		passwords: passwords,
		password:  passwords.Stored,
		by:        lockout.ByEngine,
		subject:   cred.Subject(passwords),
	})

	switch {
	case err != nil || result.Accepted():
		return Outcome{}, nil, err
	case result.Refused():
		return Outcome{Failure: account.PasswordNotOwn, Detail: account.SurveyFailureText(result.Findings)}, &result, nil
	case result.Decision.Denial != lockout.Allowed:
		return loginDeniedOutcome(result.Decision), nil, nil
	}
	return Outcome{Failure: account.PodUnanswered, Detail: account.SurveyFailureText(result.Findings)}, &result, nil
}

// loginDeniedOutcome returns the outcome of a rotation that needs a login which the lockout guard has denied.
func loginDeniedOutcome(decision lockout.Decision) Outcome {
	return Outcome{Failure: account.LoginHeldBack, Denial: decision.Denial, RetryAt: decision.Until}
}
