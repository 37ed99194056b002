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

// Reconciled is the result of Reconcile.
type Reconciled struct {
	Outcome
	// Missing means that the engine does not have the password that the operator chose. If false, Decision and Findings describe the login.
	Missing bool
	// Writable means that the operator entered another password than the stored one, and no rotation prevents a write of it.
	Writable bool
	Decision lockout.Decision
	Findings oracle.Findings
	Date     account.DateRemark // about the date of the password that was stored
}

// Reconcile logs in with the password that an operator says is valid. On success, it stores that password and ends the rotation.
func (r *Rotator) Reconcile(ctx context.Context, owner account.Owner, o account.ReconcileOptions) (Reconciled, error) {
	var result Reconciled
	outcome, err := r.with(ctx, owner, o.Side, func(cred account.Credential) (Outcome, error) {
		now := clock.Now()
		if at := cred.Progress.SettlesAt(); cred.Progress.InPhase() == account.PhaseSent && now.Before(at) {
			result.Decision = lockout.Decision{Denial: lockout.DenyRotating, Until: at}
			return Outcome{}, nil
		}

		password := cred.PasswordFor(o)
		if password.IsZero() {
			result.Missing = true
			return Outcome{}, nil
		}

		passwords := *cred.Side(o.Side)
		p := verification{
			kind:      reconcileKind(cred, o, password),
			passwords: passwords,
			password:  password,
			by:        lockout.ByPerson,
		}
		if password.Equal(passwords.Stored) {
			p.subject = cred.Subject(passwords)
		}

		result.Writable = o.Statement == account.Adopt && !password.Equal(passwords.Stored) && cred.Progress.InPhase() == account.PhaseIdle
		verified, err := r.verify(ctx, cred, p)
		result.Decision = verified.Decision
		result.Findings = verified.Findings

		if err != nil || !verified.Accepted() {
			return Outcome{}, err
		}

		result.Date, err = r.saveReconciled(ctx, cred, o, password, &verified)
		return Outcome{}, err
	})
	if outcome.Denial != lockout.Allowed { // the wait for the account's lock timed out
		result.Decision = lockout.Decision{Denial: outcome.Denial, Until: outcome.Until}
	}

	return result, err
}

// reconcileKind returns the kind of the login with the password that an operator has chosen or entered.
func reconcileKind(cred account.Credential, o account.ReconcileOptions, password secret.Value) AttemptKind {
	passwords := cred.Side(o.Side)
	entered := o.Statement == account.Adopt
	stored := cred.Progress.InPhase() == account.PhaseIdle && password.Equal(passwords.Stored)
	releases := stored && len(passwords.Others()) == 0 // choosing or entering the stored password counts as releasing a hold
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
	step := store.Step{
		Kind:         account.EventReconcile,
		Actor:        o.Actor,
		Side:         o.Side,
		Verification: result,
		Done:         !password.Equal(cred.Side(o.Side).Stored),
	}

	inRotation := cred.Rotating() == cred.Side(o.Side) && cred.Progress.InPhase() != account.PhaseIdle && cred.Progress.InPhase() != account.PhasePrepared
	newOne := password.Equal(cred.Progress.Password) || (cred.Progress.Served && password.Equal(cred.Rotating().Stored))
	next := cred
	step.At = clock.Now()
	if inRotation && newOne {
		changed := step.Done
		next, step = r.completed(cred, password, step)
		step.Done = step.Done && changed
	} else {
		var set time.Time
		set, remark = cred.DateOf(o, password, step.At)
		own := password.Equal(cred.Progress.Password) || cred.Side(o.Side).IsOwn(password)
		next = cred.Stated(o.Side, password, own, set, result.Began, step.At)
		if cred.Rotating() == cred.Side(o.Side) {
			next.Retry = account.Retry{}
			next.LastError = account.NoFailure
			next.LastErrorDetail = ""
		}

		if o.Statement == account.Adopt || o.Statement == account.UsePrevious {
			next.Side(o.Side).SetByUs = false
		}
		if inRotation {
			next.LastError = account.StoppedByPerson
			next.LastErrorDetail = ""
		}
	}

	_, err = r.save(ctx, cred, next, step)
	return remark, err
}
