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
func (r *Rotator) Resume(ctx context.Context, owner account.Owner, o RotateOptions) (Outcome, error) {
	return r.with(ctx, owner, account.SideStandby, func(cred account.Credential) (Outcome, error) { return r.resume(ctx, cred, o) })
}

func (r *Rotator) resume(ctx context.Context, cred account.Credential, o RotateOptions) (Outcome, error) {
	now := clock.Now()
	switch cred.Progress.InPhase() {
	case account.PhaseIdle:
		return Outcome{}, nil
	case account.PhasePrepared:
		return r.resumePrepared(ctx, cred, now)
	case account.PhaseSent, account.PhaseUnresolved:
		if at := cred.Progress.SettlesAt(); now.Before(at) {
			return Outcome{Error: account.AnswerLost, Until: at}, nil // another process may still be sending the password change
		}
		if cred.Progress.InPhase() == account.PhaseSent {
			return r.settle(ctx, cred)
		}
		return r.settleBy(ctx, cred, o.By)
	case account.PhaseUnverified:
		if o.By != lockout.ByPerson && cred.Progress.RetryMayLock(cred.Ledger) {
			return Outcome{Error: account.NotProved, Denial: lockout.DenyWaits}, nil
		}
		if at := cred.Progress.RefusedAt.Add(cred.Policy.UnlockDelay); cred.Progress.Refusals > 0 && o.By != lockout.ByPerson && now.Before(at) {
			return Outcome{Error: account.NotProved, Denial: lockout.DenyRotating, Until: at}, nil
		}
		return r.verifySet(ctx, cred, verification{by: settling(o.By)})
	}

	return Outcome{}, nil
}

func settling(by lockout.Initiator) lockout.Initiator {
	if by == lockout.ByPerson {
		return lockout.ByPerson
	}
	return lockout.BySettling
}

// resumePrepared sends a password that was stored but never sent, if the rotation is still allowed.
func (r *Rotator) resumePrepared(ctx context.Context, cred account.Credential, now time.Time) (Outcome, error) {
	ledger, err := r.ledger(ctx, cred)
	if err != nil {
		return Outcome{}, err
	}

	if cred.Progress.Stale(now) {
		cred.Progress.By = lockout.ByEngine // the request may come from a snapshot, so the rules of a scheduled rotation apply
	}

	why := cred.MayBegin(ledger, cred.Progress.By, now)
	if cred.Progress.By != lockout.ByPerson && now.Before(cred.Integration.PausedUntil) {
		why = account.RotationPaused
	}

	if why != account.NoFailure {
		return r.fail(ctx, cred, cred.Abandoned(), Outcome{Error: why}, nil)
	}
	return r.send(ctx, cred)
}

// settle finds out whether an unanswered request set the password, with as few logins as possible.
func (r *Rotator) settle(ctx context.Context, cred account.Credential) (Outcome, error) {
	cred.Progress.Lost = true // the phase is still "sent", so Oracle's answer was never stored
	if cred.Method != account.MethodDirectory {
		return r.byLogin(ctx, cred)
	}

	before, err := r.ledger(ctx, cred)
	if err != nil {
		return Outcome{}, err
	}

	seen, outcome, err := r.find(ctx, cred)
	switch {
	case err != nil:
		return Outcome{}, err
	case outcome.Error != account.NoFailure: // the lookup failed, so only a login can show which password is valid
		return r.byLogin(ctx, cred)
	}

	if err := r.recordLockState(ctx, cred, before, seen); err != nil {
		return Outcome{}, err
	}

	switch {
	case cred.Integration.DirectoryKind == oracle.FusionDirectory && cred.Progress.Sends == 1 && !cred.Progress.Stale(clock.Now()):
		return r.sendOnce(ctx, cred, seen.Status)
	case !cred.Progress.SetBefore.IsZero() && seen.Status.PasswordSet.Equal(cred.Progress.SetBefore):
		return r.fail(ctx, cred, cred.Abandoned(), Outcome{Error: account.NotApplied}, nil)
	}
	return r.byLogin(ctx, cred)
}

func (r *Rotator) byLogin(ctx context.Context, cred account.Credential) (Outcome, error) {
	return r.settleBy(ctx, cred, lockout.BySettling)
}

// settleBy finds out which password is valid by logging in with the new password and then with the old password. It skips a password that
// Oracle has already refused during this rotation.
func (r *Rotator) settleBy(ctx context.Context, cred account.Credential, by lockout.Initiator) (Outcome, error) {
	user := cred.Account(*cred.Rotating())
	if err := r.verifier.amend(ctx, user, lockout.Ledger.ChangesRefunded); err != nil {
		return Outcome{}, err
	}

	passwords := *cred.Rotating()
	tried := false
	for _, password := range []secret.Value{cred.Progress.Password, passwords.Stored} {
		refused, err := r.refusedSince(ctx, cred, passwords, password, cred.Progress.Began)
		if err != nil {
			return Outcome{}, err
		}
		if refused {
			continue
		}

		outcome, next, err := r.tryOne(ctx, cred, password, settling(by))
		if err != nil || !next {
			return outcome, err
		}

		tried = true
		if by == lockout.ByPerson { // an operator's request may send only one login
			return r.postpone(ctx, cred, Outcome{Error: account.OutcomeUnknown})
		}
	}

	if !tried {
		if err := r.look(ctx, cred); err != nil { // the directory may show that the account was unlocked
			return Outcome{}, err
		}
	}
	return r.unresolved(ctx, cred, Outcome{Error: account.OutcomeUnknown})
}

// look queries the directory about the rotating account, without logging in as that account.
func (r *Rotator) look(ctx context.Context, cred account.Credential) error {
	if cred.Owner.Kind != account.OwnerIntegration || cred.Integration.Directory == "" {
		return nil
	}

	of := cred.Integration
	of.Username = cred.Rotating().Username
	return r.verifier.lookOnly(ctx, cred.Account(*cred.Rotating()), Attempt{
		IntegrationID:     cred.ID,
		CredentialVersion: of.CredentialVersion,
		Policy:            cred.Policy,
		Directory:         of.DirectoryID,
		Look:              r.directories.Looker(of),
	})
}

// tryOne logs in once with a password that may be valid. If Oracle refuses it, next is true and the caller should try the next password.
func (r *Rotator) tryOne(ctx context.Context, cred account.Credential, password secret.Value, by lockout.Initiator) (outcome Outcome, next bool, err error) {
	passwords := *cred.Rotating()
	p := verification{kind: rotationLogin, passwords: passwords, password: password, by: by}
	stored := password.Equal(passwords.Stored)
	if stored {
		p.subject = cred.Subject(passwords)
	}

	result, err := r.verify(ctx, cred, p)
	if err != nil {
		return Outcome{}, false, err
	}

	if denial := result.Decision.Denial; denial != lockout.Allowed {
		outcome = Outcome{Error: account.OutcomeUnknown, Denial: denial, Until: result.Decision.Until}
		if denial.NeedsPerson() {
			outcome, err = r.unresolved(ctx, cred, outcome)
			return outcome, false, err
		}
		outcome, err = r.postpone(ctx, cred, outcome)
		return outcome, false, err
	}

	switch result.Findings.Login {
	case oracle.LoginAccepted:
		if !stored {
			outcome, err = r.promote(ctx, cred, password, &result)
			return outcome, false, err
		}
		done := cred.Abandoned()
		*done.Rotating() = done.Rotating().Verified(result.Began)
		done.Rotating().LoginRevision = done.NextLoginRevision() // a new revision invalidates earlier check results
		outcome, err = r.fail(ctx, cred, done, Outcome{Error: account.NotApplied}, &result)
		return outcome, false, err
	case oracle.LoginRefused:
		return Outcome{}, true, nil
	case oracle.LoginUnanswered, oracle.LoginUnproved:
	}

	outcome = Outcome{Error: account.OutcomeUnknown, Detail: account.AnswerText(result.Findings.Cause)}
	if lockout.Allow(result.Ledger, cred.Policy.Limits, by, clock.Now()).Denial.NeedsPerson() {
		outcome, err = r.unresolved(ctx, cred, outcome)
		return outcome, false, err
	}

	outcome, err = r.postpone(ctx, cred, outcome)
	return outcome, false, err
}

// postpone schedules another attempt to find out which password is valid.
func (r *Rotator) postpone(ctx context.Context, cred account.Credential, outcome Outcome) (Outcome, error) {
	now := clock.Now()
	next := cred.Waits(r.source.Jitter(), now)
	next.LastError = outcome.Error
	next.LastErrorDetail = outcome.Detail
	if outcome.Until.IsZero() {
		outcome.Until = next.Progress.Wait.NotBefore
	}
	_, err := r.save(ctx, cred, next, store.Step{})
	return outcome, err
}

// unresolved marks the rotation as needing an operator to say which password is valid. All passwords stay stored.
func (r *Rotator) unresolved(ctx context.Context, cred account.Credential, outcome Outcome) (Outcome, error) {
	if cred.Progress.InPhase() == account.PhaseUnresolved {
		return r.postpone(ctx, cred, outcome)
	}
	next := cred.Waits(r.source.Jitter(), clock.Now())
	next.Progress.Phase = account.PhaseUnresolved
	next.LastError = outcome.Error
	next.LastErrorDetail = outcome.Detail
	_, err := r.save(ctx, cred, next, r.step(cred, nil, true))
	return outcome, err
}

// TryCandidates tries the passwords of earlier unanswered change requests, which Oracle may have applied late. It starts with the newest
// and stays within the engine's login budget. After locking the account, it calls stillRefused to confirm that the stored password
// still fails, because an operator may have corrected it in the meantime.
func (r *Rotator) TryCandidates(ctx context.Context, owner account.Owner, side account.Side, stillRefused func() bool) (Outcome, error) {
	return r.with(ctx, owner, side, func(cred account.Credential) (Outcome, error) {
		passwords := *cred.Side(side)
		if cred.Progress.InPhase() != account.PhaseIdle || !stillRefused() {
			return Outcome{}, nil
		}
		for _, candidate := range passwords.Others() {
			outcome, next, err := r.tryCandidate(ctx, cred, side, candidate)
			if err != nil || !next {
				return outcome, err
			}
		}
		return Outcome{}, nil
	})
}

func (r *Rotator) tryCandidate(
	ctx context.Context, cred account.Credential, side account.Side, candidate account.Candidate,
) (outcome Outcome, next bool, err error) {
	passwords := *cred.Side(side)
	refused, err := r.refusedSince(ctx, cred, passwords, candidate.Password, time.Time{})
	if err != nil || refused {
		return Outcome{}, refused, err
	}

	p := verification{kind: rotationLogin, passwords: passwords, password: candidate.Password, by: lockout.BySettling}
	result, err := r.verify(ctx, cred, p)
	if err != nil || result.Decision.Denial != lockout.Allowed {
		return Outcome{Denial: result.Decision.Denial, Until: result.Decision.Until}, false, err
	}

	now := clock.Now()
	switch result.Findings.Login {
	case oracle.LoginAccepted:
	case oracle.LoginRefused:
		return Outcome{}, true, nil
	case oracle.LoginUnanswered, oracle.LoginUnproved:
		_, err = r.save(ctx, cred, cred.CandidatesPostponed(r.source.Jitter(), now), store.Step{})
		return Outcome{}, false, err
	}

	_, err = r.save(ctx, cred, cred.Stated(side, candidate.Password, candidate.Own, clock.Earlier(candidate.Deadline, now), result.Began, now), store.Step{
		Kind:         account.EventRotation,
		Actor:        account.ActorEngine,
		At:           now,
		Side:         side,
		Verification: &result,
		Done:         true,
	})
	return Outcome{}, false, err
}
