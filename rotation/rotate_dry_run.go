package rotation

import (
	"context"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// PlanRotation is the dry run of an operator's RotateNow. The outcome has a failure if the rotation would be refused before a request is
// sent to Oracle.
func (e *Engine) PlanRotation(ctx context.Context, owner account.PasswordOwner) (Outcome, error) {
	r := e.rotator
	cred, err := r.store.LoadCredential(ctx, owner)
	if err != nil || cred.Progress.PhaseOrIdle() != account.PhaseIdle {
		return Outcome{}, err
	}

	unlock, err := r.verifier.LockAccountMutex(ctx, cred.Account(*cred.AccountToRotate())) // wait for a running login, as a rotation does
	if err != nil {
		return Outcome{}, err
	}
	defer unlock()

	if outcome, err := r.checkMayBegin(ctx, cred, lockout.ByOperator); err != nil || outcome.Failure != account.NoFailure {
		return outcome, err
	}
	if _, err := r.generate(ctx, cred, cred.AccountToRotate().Username, false); err != nil {
		return Outcome{Failure: account.GeneratorFailed, Detail: usererror.Cause(err)}, nil
	}
	return r.checkLookupLoginAllowed(ctx, cred)
}

// checkLookupLoginAllowed is the dry run of lookUpUser. It returns an outcome with a failure if the login that the lookup needs, that of the
// directory or of the user itself, would not be allowed.
func (r *Rotator) checkLookupLoginAllowed(ctx context.Context, cred account.Credential) (Outcome, error) {
	integration := rotatingUser(cred)

	// The login is the user's own, unless a directory sets the password.
	user := cred.Account(*cred.AccountToRotate())
	a := Attempt{Kind: storedLogin, Endpoint: cred.Endpoint, Policy: cred.Policy}
	if cred.RotationMethod == account.MethodDirectory {
		d, err := r.directories.loadPermitted(ctx, integration)
		if err != nil {
			return unsentLookupOutcome(integration, err), nil
		}
		user = d.Account()
		a = Attempt{Kind: storedLogin, EntryID: d.ID, Endpoint: d.target.Endpoint, Policy: d.policy, DirectoryID: d.OwnUserLookupDirectoryID}
	}

	if !oracle.HostAllowed(a.Endpoint.AllowedHosts, a.Endpoint.ServerURL) {
		return Outcome{Failure: account.DirectoryUnanswered, Detail: "allowed_hosts does not allow " + oracle.Host(a.Endpoint.ServerURL)}, nil
	}

	verification, err := r.verifier.previewDecision(ctx, user, lockout.ByEngine, a)
	switch decision := verification.Decision; {
	case err != nil:
		return Outcome{}, err
	case decision.Denial == lockout.Allowed, decision.Denial == lockout.DenyInFlight: // a login in flight ends by itself
		return Outcome{}, nil
	case cred.RotationMethod == account.MethodDirectory:
		return unsentLookupOutcome(integration, errDirectoryHeld), nil
	default:
		return loginDeniedOutcome(decision), nil
	}
}
