package rotation

import (
	"context"
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// decide returns the lockout guard's decision on an attempt, from the directory's last answer. It sends and stores nothing.
func (v *Verifier) decide(ctx context.Context, user account.ID, by account.Initiator, a Attempt) (account.Verification, error) {
	stored, err := v.store.LoadLedger(ctx, user)
	if err != nil {
		return account.Verification{}, fmt.Errorf("read the login ledger: %w", err)
	}
	ledger := a.applicable(stored.Rebased(clock.Now()))
	return account.Verification{Ledger: ledger, Decision: a.allow(ctx, ledger, by), Began: clock.Now()}, nil
}

// fingerprint returns the fingerprint of a password in a write. A dry run does not create the mount's key for fingerprints.
func (w *Writer) fingerprint(ctx context.Context, req Write, user account.ID, password string) (account.Fingerprint, error) {
	if req.DryRun {
		if found, err := w.store.HasFingerprints(ctx); !found {
			return "", err
		}
	}
	return w.store.Fingerprint(ctx, user, secret.New(password))
}

// planToken is the dry run of verifyToken.
func (w *Writer) planToken(ctx context.Context, req Write, m *IntegrationChange) error {
	if err := w.tokens.CheckConfigured(ctx, req.Name, m.Entry); err != nil {
		return err
	}
	decision := account.AllowToken(w.cache.SnapshotWith(req.Name, m.Entry).Ledger, clock.Now())
	// An accepted login with the password would come first, and clear the failed logins. A running login would be awaited.
	if decision.Denial == account.Allowed || decision.Denial == account.DenyInFlight || m.Verification {
		return nil
	}
	return usererror.New(usererror.LoginHeld, "nothing was stored, because the user's token could not be tested: %s",
		w.denied(req.Name, m.Entry.ToAccount(req.Name), decision, false))
}

// planCommit is the dry run of commit. It sets m.Planned and the schedule of m as if Oracle had accepted the logins.
func (w *Writer) planCommit(name string, m *IntegrationChange, verifications verifications) {
	now := time.Now().UTC()
	m.assignRevisions(verifications)
	before, _ := w.cache.Snapshot(name)
	m.Planned = w.after(name, before, m, verifications, now)
	m.noteSchedule(before, m.Planned, now)
}

// PlanRotation is the dry run of an operator's RotateNow. The outcome has an error if the rotation would be refused before a request
// is sent to Oracle.
func (e *Engine) PlanRotation(ctx context.Context, owner account.Owner) (Outcome, error) {
	r := e.rotator
	cred, err := r.store.LoadCredential(ctx, owner)
	if err != nil || cred.Progress.InPhase() != account.PhaseIdle {
		return Outcome{}, err
	}
	unlock, err := r.verifier.LockAccount(ctx, cred.Account(*cred.Rotating())) // wait for a running login, as a rotation does
	if err != nil {
		return Outcome{}, err
	}
	defer unlock()
	if outcome, err := r.mayBegin(ctx, cred, account.ByPerson); err != nil || outcome.Error != account.NoFailure {
		return outcome, err
	}
	if _, err := r.source.Draw(ctx, cred, cred.Rotating().Username, false); err != nil {
		return Outcome{Error: account.GeneratorFailed, Detail: usererror.Cause(err)}, nil
	}
	return r.planFind(ctx, cred)
}

// planFind is the dry run of find. It tests whether the directory, or the user itself, may log in for the look-up.
func (r *Rotator) planFind(ctx context.Context, cred account.Credential) (Outcome, error) {
	user := cred.Account(*cred.Rotating())
	a := Attempt{Kind: storedLogin, Endpoint: cred.Endpoint, Policy: cred.Policy}
	of := cred.Integration
	of.Username = cred.Rotating().Username
	if cred.Method == account.MethodDirectory {
		d, target, policy, err := r.directories.permitted(ctx, of)
		if err != nil {
			return lookUpFailed(of, err), nil
		}
		user = d.Account()
		a = Attempt{Kind: storedLogin, Owner: d.ID, Endpoint: target.Endpoint, Policy: policy, Directory: d.WatchedBy}
	}
	if !oracle.HostAllowed(a.Endpoint.AllowedHosts, a.Endpoint.ServerURL) {
		return Outcome{Error: account.DirectorySilent, Detail: "allowed_hosts does not allow " + oracle.Host(a.Endpoint.ServerURL)}, nil
	}
	verification, err := r.verifier.decide(ctx, user, account.ByEngine, a)
	switch decision := verification.Decision; {
	case err != nil || decision.Denial == account.Allowed || decision.Denial == account.DenyInFlight:
		return Outcome{}, err
	case cred.Method == account.MethodDirectory:
		return lookUpFailed(of, errDirectoryHeld), nil
	default:
		return Outcome{Error: account.LoginHeldBack, Denial: decision.Denial, Until: decision.Until}, nil
	}
}
