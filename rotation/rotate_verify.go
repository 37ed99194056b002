package rotation

import (
	"context"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// verifyNew logs in with the new password after Oracle has confirmed the change. It decides whether to wait first, and whether the login
// counts against the engine's or the operator's login budget.
func (r *Rotator) verifyNew(ctx context.Context, cred account.Credential, stored time.Time) (Outcome, error) {
	by := lockout.BySettling
	if cred.Progress.By == lockout.ByPerson {
		by = lockout.ByPerson
	}

	// After failed logins, a login that comes too early could lock the account, or leave no budget for a second one.
	noFailures := len(cred.Ledger.Charges) == 0 && cred.Ledger.ReaderFailures == 0
	p := verification{by: by, stored: stored, twice: cred.Awaited() && by == lockout.ByPerson && noFailures}
	if cred.Policy.OperatorLoginBudget == 1 && lockout.Allow(cred.Ledger, cred.Policy.Limits, lockout.BySettling, clock.Now()).Denial == lockout.Allowed {
		// Use the engine's login budget, because the operator may need their only login for a repair.
		p.by = lockout.BySettling
		p.twice = false
	}

	if cred.Standby != nil || p.twice {
		return r.verifySet(ctx, cred, p)
	}

	// A refusal now would stop the proxies of a single account for UnlockDelay, so give the pod time to accept the password.
	if !cred.Awaited() { // store Oracle's confirmation first, so that applications read the new password meanwhile
		var err error
		if cred, err = r.save(ctx, cred, cred.Propagating(clock.Now()), store.Step{}); err != nil {
			return Outcome{}, err
		}
	}

	if !jobs.Sleep(ctx, account.PropagationDelay) {
		return r.stillUnverified(ctx, cred, Outcome{})
	}
	return r.verifySet(ctx, cred, p)
}

// verifyNow tests a password that was just set. If p.twice is set and the guard allows it, a refusal is retried after
// account.PropagationDelay.
func (r *Rotator) verifyNow(ctx context.Context, cred account.Credential, p verification) (account.Verification, error) {
	result, err := r.verify(ctx, cred, p)
	if err != nil || !p.twice || !result.Refused() {
		return result, err
	}

	p.by = lockout.BySettling // retry on the engine's login budget; the operator may need theirs for a repair
	if lockout.Allow(result.Ledger, cred.Policy.Limits, p.by, clock.Now()).Denial != lockout.Allowed || !jobs.Sleep(ctx, account.PropagationDelay) {
		return result, nil
	}

	again, err := r.verify(ctx, cred, p)
	if err == nil && again.Decision.Denial != lockout.Allowed { // the guard denied the retry after a new directory lookup
		return result, nil
	}
	return again, err
}

// verifySet logs in with the new password, which Oracle has confirmed as set, and stores the result.
func (r *Rotator) verifySet(ctx context.Context, cred account.Credential, p verification) (Outcome, error) {
	passwords := *cred.Rotating()
	p.kind = rotationProof
	p.passwords = passwords
	p.password = cred.Progress.Password
	if p.password.IsZero() { // the new password became the stored password when Oracle confirmed the change
		p.password = passwords.Stored
	}

	// Oracle may keep refusing logins for UnlockDelay after an unlock. A second refusal that soon after the first therefore does not
	// prove the password wrong.
	early := cred.Progress.Refusals > 0 && clock.Now().Before(cred.Progress.RefusedAt.Add(cred.Policy.UnlockDelay))
	// If the new password is already served to applications, count its second refusal like that of any stored password.
	if cred.Progress.Served && cred.Progress.Refusals > 0 && !early {
		p.subject = cred.Subject(passwords)
	}

	result, err := r.verifyNow(ctx, cred, p)
	if err != nil {
		return Outcome{}, err
	}

	now := clock.Now()
	outcome := Outcome{Denial: result.Decision.Denial, Until: result.Decision.Until}
	switch {
	case result.Accepted():
		return r.promote(ctx, cred, p.password, &result)
	case result.Refused():
		outcome.Error = account.NotProved
		if early {
			return r.stillUnverified(ctx, cred, outcome)
		}
		if cred.Progress.Refusals > 0 {
			return r.fail(ctx, cred, cred.Abandoned(), outcome, &result)
		}
		step := r.step(cred, nil, true)
		step.At = now
		_, err := r.save(ctx, cred, cred.Unverified(true, now), step)
		return outcome, err
	}

	outcome.Detail = account.CauseText(result.Findings)
	return r.stillUnverified(ctx, cred, outcome)
}

// stillUnverified records that Oracle confirmed the change, but that no login has verified it yet.
func (r *Rotator) stillUnverified(ctx context.Context, cred account.Credential, outcome Outcome) (Outcome, error) {
	outcome.Error = account.NotProved
	now := clock.Now()
	next := cred.Unverified(false, now).Waits(r.source.Jitter(), now)
	step := store.Step{}
	if cred.Progress.InPhase() != account.PhaseUnverified || next.Progress.Served != cred.Progress.Served {
		step = r.step(cred, nil, false)
	}
	step.At = now
	_, err := r.save(ctx, cred, next, step)
	return outcome, err
}
