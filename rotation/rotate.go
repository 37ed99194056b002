package rotation

import (
	"context"
	"errors"
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// maxDrawn is how many passwords one rotation draws: the first, and two more when Oracle's rules refuse it. A rule
// that refuses three refuses the generator.
const maxDrawn = 3

// RotateOptions say for whom a password is rotated.
type RotateOptions struct {
	By    account.Initiator
	Actor string
	// Permitted is asked once the rotation's turn has come; nil: always.
	Permitted func(account.Credential) error
}

// Rotate changes a owner's password, as far as that gets within ctx; what is not settled then is settled later.
// One that is under way is carried on with instead. An error is about storage, or says that nothing was begun.
func (r *Rotator) Rotate(ctx context.Context, owner account.Owner, o RotateOptions) (Outcome, error) {
	return r.with(ctx, owner, account.SideStandby, func(h account.Credential) (Outcome, error) {
		if o.Permitted != nil {
			if err := o.Permitted(h); err != nil {
				return Outcome{}, err
			}
		}
		if h.Progress.InPhase() != account.PhaseIdle {
			return r.resume(ctx, h, o)
		}
		ledger, err := r.ledger(ctx, h)
		if err != nil {
			return Outcome{}, err
		}
		if why := h.MayBegin(ledger, o.By, clock.Now()); why != account.NoFailure {
			return Outcome{Error: why}, nil
		}
		return r.prepare(ctx, h, o, 0)
	})
}

func (r *Rotator) ledger(ctx context.Context, h account.Credential) (account.Ledger, error) {
	ledger, err := r.verifier.ledgers.LoadLedger(ctx, h.Account(*h.Rotating()))
	if err != nil {
		return account.Ledger{}, fmt.Errorf("read the login ledger: %w", err)
	}
	return ledger.ObservedBy(h.Watcher()), nil
}

// prepare stores a new password before anything of it is sent. What was sent before and never answered is sent
// again instead of another one: the fewer passwords may be live, the better.
func (r *Rotator) prepare(ctx context.Context, h account.Credential, o RotateOptions, drawn int) (Outcome, error) {
	now := clock.Now()
	var password secret.Value
	if kept := h.Rotating().Resendable(now); drawn == 0 && len(kept) > 0 {
		password = kept[len(kept)-1].Password
	} else {
		fresh, err := r.draw(ctx, h)
		if err != nil {
			return r.fail(ctx, h, h.Settled(), Outcome{Error: account.GeneratorFailed, Detail: err.Error()}, nil)
		}
		password = fresh
	}
	begun := now
	if drawn > 0 {
		begun = h.Progress.Began
	}
	next := h.Prepared(password, drawn+1, o.By, o.Actor, begun)
	next, err := r.save(ctx, h, next, Step{})
	if err != nil {
		return Outcome{}, err
	}
	return r.send(ctx, next)
}

// send asks who sets the password, stores that it is sent, and sends it once.
func (r *Rotator) send(ctx context.Context, h account.Credential) (Outcome, error) {
	before, err := r.ledger(ctx, h)
	if err != nil {
		return Outcome{}, err
	}
	seen, outcome, err := r.find(ctx, h)
	if err != nil {
		return Outcome{}, err
	}
	if outcome.Error != account.NoFailure { // nothing was sent
		return r.fail(ctx, h, h.Settled(), outcome, nil)
	}
	if err := r.sighted(ctx, h, before, seen); err != nil {
		return Outcome{}, err
	}
	if shut(seen.Status) && h.Progress.By != account.ByPerson { // its verification could not be had
		return r.fail(ctx, h, h.Settled(), Outcome{Error: account.LoginHeldBack}, nil)
	}
	h, err = r.redrawn(ctx, h, before, seen.Status)
	if err != nil {
		return r.fail(ctx, h, h.Settled(), Outcome{Error: account.GeneratorFailed, Detail: err.Error()}, nil)
	}
	if h.Method == account.MethodSelf { // to look itself up, it logged in
		h = h.Cloned()
		*h.Rotating() = h.Rotating().Verified(h.Progress.Began)
	}
	return r.sendOnce(ctx, h, seen.Status)
}

// shut says whether a directory shows that nobody logs in as a user.
func shut(view oracle.UserStatus) bool { return view.Locked == oracle.Yes || view.Active == oracle.No }

// sighted notes on the login ledger that the directory showed a lock, or that one is over: an unlock has to be
// waited after, also where the directory is silent when it is asked again for the login. before is the account from before
// it was asked: what happened since is later.
func (r *Rotator) sighted(ctx context.Context, h account.Credential, before account.Ledger, seen Seen) error {
	if !shut(seen.Status) && !before.SeenLocked && !before.SeenInactive {
		return nil
	}
	return r.verifier.amend(ctx, h.Account(*h.Rotating()), func(l account.Ledger) account.Ledger {
		return l.ObservedBy(h.Watcher()).Observed(account.Observation{
			Directory: h.Watcher(), IntegrationID: h.ID, CredentialVersion: h.Integration.CredentialVersion,
			Observed: seen.At, LedgerRevision: before.Revision, Status: seen.Status,
		}, h.Policy, seen.At)
	})
}

func (r *Rotator) sendOnce(ctx context.Context, h account.Credential, view oracle.UserStatus) (Outcome, error) {
	sent, err := r.save(ctx, h, h.Sent(view, clock.Now().Add(account.SetTime)), Step{})
	if err != nil {
		return Outcome{}, err
	}
	stored := clock.Now()
	if sent.Announce && sent.Progress.Sends == 1 && !pause(ctx, account.RotationNotice) {
		return r.notSet(ctx, sent, Outcome{Error: account.NotDone, Detail: "the engine stopped before it sent the password"})
	}
	setting, err := r.set(ctx, sent)
	if err != nil && isPermission(err) {
		return r.notSet(ctx, sent, Outcome{Error: account.DirectoryForbids, Detail: err.Error()})
	}
	if err != nil {
		return r.notSet(ctx, sent, Outcome{Error: account.NotDone, Detail: err.Error(), Fault: err})
	}
	outcome := Outcome{Detail: account.AnswerWords(setting.Answer)}
	switch setting.Result {
	case oracle.SetAccepted:
		return r.verifyNew(ctx, sent, stored)
	case oracle.SetPolicy:
		outcome.Error = account.PolicyRefused
	case oracle.SetDenied:
		outcome.Error = account.DirectoryRefused
		if h.Method == account.MethodSelf && setting.Login == oracle.LoginRefused {
			outcome.Error = account.CurrentRefused
		}
	case oracle.SetNotDone:
		if outcome.Error = account.NotDone; setting.Answer.Delivery == oracle.NotSent {
			outcome.Error = account.DirectorySilent
		}
	case oracle.SetUnknown:
		return r.unanswered(ctx, sent, setting, outcome.Detail)
	}
	return r.notSet(ctx, sent, outcome)
}

// notSet is a request of which it is certain that it set nothing. Where an earlier one for the same password was not
// answered, that is no less open.
func (r *Rotator) notSet(ctx context.Context, h account.Credential, outcome Outcome) (Outcome, error) {
	if h.Progress.Sends > 1 {
		return r.byLogin(ctx, h)
	}
	h.Progress.Sends = 0 // it is certain that nothing set it, so there is nothing to keep
	if outcome.Error == account.PolicyRefused && h.Progress.Drawn < maxDrawn {
		o := RotateOptions{By: h.Progress.By, Actor: h.Progress.Actor}
		return r.prepare(ctx, h, o, h.Progress.Drawn)
	}
	return r.fail(ctx, h, h.Settled(), outcome, nil)
}

// unanswered is a request that perhaps set the password. Nothing of it leaves any more, so that it can be settled as
// soon as Oracle has had the time to carry it out.
func (r *Rotator) unanswered(ctx context.Context, h account.Credential, setting oracle.Setting, detail string) (Outcome, error) {
	late, cancel := context.WithTimeout(context.WithoutCancel(ctx), settleTime)
	defer cancel()
	err := r.verifier.amend(late, h.Account(*h.Rotating()), func(l account.Ledger) account.Ledger {
		l.Ping = l.Ping || setting.Answer.Delivery == oracle.Unanswered
		return l.PasswordSet()
	})
	now := clock.Now()
	next := h
	next.Progress.Deadline, next.Progress.Lost = clock.Earlier(h.Progress.Deadline, now), true
	next.LastError, next.LastErrorDetail = account.AnswerLost, detail
	next, saveErr := r.save(ctx, h, next, Step{})
	if err = errors.Join(err, saveErr); err != nil {
		return Outcome{}, err
	}
	return Outcome{Error: account.AnswerLost, Until: next.Progress.SettlesAt(), Detail: detail}, nil
}

// verifyNew verifies a password that Oracle said it set.
func (r *Rotator) verifyNew(ctx context.Context, h account.Credential, stored time.Time) (Outcome, error) {
	by := account.BySettling
	if h.Progress.By == account.ByPerson {
		by = account.ByPerson
	}
	p := verification{by: by, stored: stored, twice: h.Awaited() && by == account.ByPerson}
	if h.Policy.OperatorLoginBudget == 1 && account.Allow(h.Ledger, h.Policy, account.BySettling, clock.Now()).Denial == account.Allowed {
		p.by, p.twice = account.BySettling, false // people's only login is for the repair
	}
	if h.Awaited() && !p.twice && !pause(ctx, lateEnvironment) {
		return r.stillUnverified(ctx, h, Outcome{})
	}
	return r.verifySet(ctx, h, p)
}

// lateEnvironment is how long an environment may take until it logs in with a password of which it, or the identity domain
// before it, said that it is set.
const lateEnvironment = 5 * time.Second

// pause waits, and says whether the time is over and not ctx.
func pause(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}

// verifyNow spends a login on a password that was set just now. Where a refusal would leave somebody with a dead one, and a
// second login is allowed, it is asked once more after the time that an environment may be late.
func (r *Rotator) verifyNow(ctx context.Context, h account.Credential, p verification) (account.Verification, error) {
	result, err := r.verify(ctx, h, p)
	if err != nil || !p.twice || result.Decision.Denial != account.Allowed || result.Findings.Login != oracle.LoginRefused {
		return result, err
	}
	p.by = account.BySettling // leaves people a login for the repair
	if account.Allow(result.Ledger, h.Policy, p.by, clock.Now()).Denial != account.Allowed || !pause(ctx, lateEnvironment) {
		return result, nil
	}
	again, err := r.verify(ctx, h, p)
	if err == nil && again.Decision.Denial != account.Allowed { // a directory said more meanwhile
		return result, nil
	}
	return again, err
}

// verifySet verifies a password that Oracle said it set; p says by whom.
func (r *Rotator) verifySet(ctx context.Context, h account.Credential, p verification) (Outcome, error) {
	passwords := *h.Rotating()
	p.passwords, p.password, p.set = passwords, h.Progress.Password, true
	if p.password.IsZero() { // promoted on Oracle's word
		p.password = passwords.Stored
	}
	early := h.Progress.Refusals > 0 && clock.Now().Before(h.Progress.RefusedAt.Add(h.Policy.UnlockDelay)) // a person's: the API may lag yet
	if h.Progress.Served && h.Progress.Refusals > 0 && !early {                                            // refused again, it is the stored one that is rejected
		p.subject = h.Subject(passwords)
	}
	result, err := r.verifyNow(ctx, h, p)
	if err != nil {
		return Outcome{}, err
	}
	now := clock.Now()
	outcome := Outcome{Denial: result.Decision.Denial, Until: result.Decision.Until}
	switch {
	case result.Decision.Denial == account.Allowed && result.Findings.Login == oracle.LoginAccepted:
		return r.promote(ctx, h, p.password, &result)
	case result.Decision.Denial == account.Allowed && result.Findings.Login == oracle.LoginRefused:
		outcome.Error = account.NotProved
		if early {
			return r.stillUnverified(ctx, h, outcome)
		}
		if h.Progress.Refusals > 0 {
			return r.fail(ctx, h, h.Settled(), outcome, &result)
		}
		moved := r.moved(h, nil, true)
		moved.At = now
		_, err := r.save(ctx, h, h.Unverified(true, now), moved)
		return outcome, err
	}
	return r.stillUnverified(ctx, h, outcome)
}

// stillUnverified is a password that Oracle said it set, when no login could say more.
func (r *Rotator) stillUnverified(ctx context.Context, h account.Credential, outcome Outcome) (Outcome, error) {
	outcome.Error = account.NotProved
	now := clock.Now()
	next := h.Unverified(false, now).Waits(r.around.Jitter(), now)
	told := Step{}
	if h.Progress.InPhase() != account.PhaseUnverified {
		told = r.moved(h, nil, false)
	}
	told.At = now
	_, err := r.save(ctx, h, next, told)
	return outcome, err
}

func (r *Rotator) moved(h account.Credential, result *account.Verification, failed bool) Step {
	actor := h.Progress.Actor
	if actor == "" {
		actor = account.ActorEngine
	}
	return Step{Kind: account.EventRotation, Actor: actor, Side: account.SideStandby, Verification: result, Failed: failed}
}

// promote makes the new password the stored one, in one write.
func (r *Rotator) promote(ctx context.Context, h account.Credential, password secret.Value, result *account.Verification) (Outcome, error) {
	moved := r.moved(h, result, false)
	moved.Side, moved.Done, moved.At = account.SideCurrent, true, clock.Now()
	_, err := r.save(ctx, h, h.Promoted(password, result.Began, moved.At), moved)
	return Outcome{}, err
}

// fail stores that a rotation came to nothing, and when it is tried again.
func (r *Rotator) fail(ctx context.Context, h, next account.Credential, outcome Outcome, result *account.Verification) (Outcome, error) {
	now := clock.Now()
	next = next.Failed(outcome.Error, outcome.Detail, r.around.Jitter(), now)
	moved := r.moved(h, result, true)
	moved.At = now
	_, err := r.save(ctx, h, next, moved)
	return outcome, err
}

// refusedSince says whether a login with a password was refused since then, and none accepted after it.
func (r *Rotator) refusedSince(ctx context.Context, h account.Credential, k account.Passwords, password secret.Value, since time.Time) (bool, error) {
	user := h.Account(k)
	mark, err := r.around.Fingerprint(ctx, user, password)
	if err != nil {
		return false, err
	}
	ledger, err := r.verifier.ledgers.LoadLedger(ctx, user)
	if err != nil {
		return false, fmt.Errorf("read the login ledger: %w", err)
	}
	return ledger.RejectedSince(mark, since), nil
}
