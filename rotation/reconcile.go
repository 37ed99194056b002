package rotation

import (
	"context"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// ReconcileResult is the result of Reconcile.
type ReconcileResult struct {
	Outcome
	// ChosenPasswordMissing means that the engine does not have the password that the operator chose. If false, Decision and Findings describe
	// the login.
	ChosenPasswordMissing bool
	// CanUseWriteInstead means that the operator could store the entered password with a write instead: it is not the stored one, and no
	// rotation is unfinished.
	CanUseWriteInstead bool
	Decision           lockout.Decision
	Findings           oracle.SurveyResult
	PasswordDateRemark account.DateRemark // says how the date of the newly stored password was determined
}

// Reconcile logs in with the password that an operator says is valid. On success, it stores that password and ends the rotation.
func (r *Rotator) Reconcile(ctx context.Context, owner account.PasswordOwner, o account.ReconcileOptions) (ReconcileResult, error) {
	var result ReconcileResult
	outcome, err := r.runWithLockedCredential(ctx, owner, o.Side, func(cred account.Credential) (_ Outcome, err error) {
		result, err = r.reconcile(ctx, cred, o)
		return Outcome{}, err
	})
	if outcome.Denial != lockout.Allowed { // runWithLockedCredential denies only if the wait for the account's lock timed out
		result.Decision = lockout.Decision{Denial: outcome.Denial, Until: outcome.RetryAt}
	}
	return result, err
}

// reconcile tests the password that the operator has chosen or entered, and stores it if Oracle accepts it.
// The caller must hold the account's lock.
func (r *Rotator) reconcile(ctx context.Context, cred account.Credential, o account.ReconcileOptions) (ReconcileResult, error) {
	// While a change request may still arrive, no login can show which password will be valid.
	phase := cred.Progress.PhaseOrIdle()
	if at := cred.Progress.SettlesAt(); phase == account.PhaseSent && clock.Now().Before(at) {
		return ReconcileResult{Decision: lockout.Decision{Denial: lockout.DenyRotationUnderWay, Until: at}}, nil
	}

	password := cred.PasswordFor(o)
	if password.IsZero() {
		return ReconcileResult{ChosenPasswordMissing: true}, nil
	}

	passwords := *cred.Side(o.Side)
	isStored := password.Equal(passwords.Stored)
	test := rotationLoginParams{
		kind:      reconcileKind(cred, o, password),
		passwords: passwords,
		password:  password,
		by:        lockout.ByOperator,
	}
	if isStored {
		test.subject = cred.Subject(passwords)
	}

	verified, err := r.verify(ctx, cred, test)
	result := ReconcileResult{
		CanUseWriteInstead: o.Action == account.Adopt && !isStored && phase == account.PhaseIdle,
		Decision:           verified.Decision,
		Findings:           verified.Findings,
	}
	if err != nil || !verified.Accepted() {
		return result, err
	}

	result.PasswordDateRemark, err = r.saveReconciled(ctx, cred, o, password, &verified)
	return result, err
}

// reconcileKind returns the kind of the login with the password that an operator has chosen or entered.
func reconcileKind(cred account.Credential, o account.ReconcileOptions, password secret.Value) AttemptKind {
	passwords := cred.Side(o.Side)
	entered := o.Action == account.Adopt
	stored := cred.Progress.PhaseOrIdle() == account.PhaseIdle && password.Equal(passwords.Stored)
	releases := stored && len(passwords.CandidatesExceptStored()) == 0 // choosing or entering the stored password counts as releasing a hold
	switch {
	case entered && releases:
		return holdRelease
	case entered && stored: // outside a rotation, the stored password may have been refused only because the account was locked
		return storedLogin
	case entered:
		return confirmedLogin
	case releases:
		return rotationRelease
	}

	return rotationLogin
}

// saveReconciled stores the password that Reconcile verified. If it is the rotation's new password, the rotation counts as successful.
func (r *Rotator) saveReconciled(
	ctx context.Context, cred account.Credential, o account.ReconcileOptions, password secret.Value, result *account.Verification,
) (remark account.DateRemark, err error) {
	passwordChanges := !password.Equal(cred.Side(o.Side).Stored)
	step := store.RotationStep{
		Kind:            account.EventReconcile,
		Actor:           o.Actor,
		At:              clock.Now(),
		TestedSide:      o.Side,
		Verification:    result,
		PasswordRotated: passwordChanges,
	}

	phase := cred.Progress.PhaseOrIdle()
	isRotatingAccount := cred.AccountToRotate() == cred.Side(o.Side)
	changeWasSent := isRotatingAccount && phase != account.PhaseIdle && phase != account.PhasePrepared

	if changeWasSent && cred.IsNewPassword(password) {
		next, step := r.completedCredentialAndStep(cred, password, step)
		step.PasswordRotated = step.PasswordRotated && passwordChanges
		_, err = r.save(ctx, cred, next, step)
		return remark, err
	}

	// Oracle has accepted another password. Store it, and end any rotation of this account.
	setAt, remark := cred.EstimatePasswordDate(o, password, step.At)
	returnsToRotated := o.Action == account.UsePrevious && setAt.Equal(cred.LastRotation)
	generated := password.Equal(cred.Progress.Password) || cred.Side(o.Side).IsGenerated(password) || returnsToRotated
	next := cred.WithAcceptedPassword(o.Side, password, generated, setAt, result.Began, step.At)
	if o.Action == account.Adopt || o.Action == account.UsePrevious {
		next.Side(o.Side).SetByUs = false
	}

	// The account works, so earlier failures no longer delay its next rotation.
	if isRotatingAccount {
		next.Retry = account.BackoffState{}
		next.LastError = account.NoFailure
		next.LastErrorDetail = ""
	}
	if changeWasSent {
		next.LastError = account.StoppedByPerson
	}

	_, err = r.save(ctx, cred, next, step)
	return remark, err
}
