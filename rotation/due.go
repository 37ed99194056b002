package rotation

import (
	"context"
	"errors"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/rotation/sweep"
)

// rotationLimit bounds one rotation from its begin until it is promoted, settled, or left for later: two requests
// that set the password, a verification, and the look-ups around them. It does not end with the request that began it.
const rotationLimit = 4 * time.Minute

// rotationContext is the context of a rotation: it ends with Clean, and not with who asked.
func (e *Engine) rotationContext(ctx context.Context) (context.Context, context.CancelFunc) {
	limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), rotationLimit)
	release := context.AfterFunc(e.life.work, cancel)
	return limited, func() {
		release()
		cancel()
	}
}

// sweepNames lists everything that may need something by itself.
func (e *Engine) sweepNames() []string {
	names := e.Names()
	for _, directory := range e.DirectoryNames() {
		names = append(names, directoryPrefix+directory)
	}
	for _, signer := range e.SignerNames() {
		names = append(names, signerPrefix+signer)
	}
	return names
}

// sweepRotation begins a rotation by schedule, or carries one on.
func (e *Engine) sweepRotation(ctx context.Context, result sweep.Result, permit sweep.Permit) (sweep.Result, error) {
	result.Action = account.ActionRotate
	if err := permit.Take(ctx); err != nil {
		result.Action, result.Reason = account.ActionSkip, string(account.DenyInFlight)
		return e.withState(result), nil
	}
	ctx, cancel := e.rotationContext(ctx)
	defer cancel()
	owner := account.Owner{Kind: account.OwnerIntegration, Name: result.Name}
	outcome, err := e.Rotator.Rotate(ctx, owner, RotateOptions{
		By: account.ByEngine, Actor: account.ActorEngine, Permitted: e.stillDue,
	})
	switch {
	case errors.Is(err, ErrRunning), errors.Is(err, ErrOvertaken), errors.Is(err, errNotDue):
		result.Action, result.Reason, err = account.ActionSkip, "rotation_under_way", nil
	case outcome.Error != account.NoFailure:
		result.Reason, result.Failed = string(outcome.Error), true
	default:
		result.Reason = "rotated"
	}
	return e.withState(result), err
}

// errNotDue ends a rotation that somebody else made, or put off, while it waited for its turn.
var errNotDue = errors.New("the rotation is not due any more")

// stillDue asks again once the turn has come: a person may have rotated meanwhile.
func (e *Engine) stillDue(h account.Credential) error {
	snapshot, found := e.Snapshot(h.Owner.Name)
	now := time.Now()
	if !found {
		return errNotDue
	}
	if action, at := snapshot.Due(now); action != account.ActionRotate || at.IsZero() || at.After(now) {
		return errNotDue
	}
	return nil
}

// CheckBoth checks an integration by token and by password, as far as it has them, both accounts of a pair at once, and after a
// refused login tries what may have been set late.
func (e *Engine) CheckBoth(ctx context.Context, name string, options CheckOptions) (account.Decision, error) {
	entry, _ := e.EntryOf(name)
	byToken := entry.Signer != "" && (options.Side == "" || entry.NoPassword)
	byPassword := !byToken || e.checksPassword(name, options)
	pair := entry.Standby != nil && options.Side == ""
	if options.Permit != nil && (byToken || pair) {
		if err := options.Permit.Take(ctx); err != nil {
			return account.Decision{Denial: account.DenyInFlight, Until: time.Now()}, nil //nolint:nilerr // nothing was asked
		}
		options.Permit = nil // the first of two answers is not the last
	}
	if byToken {
		if err := e.checkToken(ctx, name, options); err != nil || !byPassword || e.restsPassword(name, options.By) {
			return account.Decision{}, err
		}
	}
	if pair {
		return e.checkPair(ctx, name, options)
	}
	decision, err := e.checkOne(ctx, name, options)
	if s, _ := e.Snapshot(name); err == nil && options.Side == account.SideCurrent && s.TokenRecord().Login == account.LoginRefused {
		err = e.checkToken(ctx, name, options) // a release covers tokens too
	}
	return decision, err
}

// checkPair checks both accounts of a pair at once. The decision is that of the account that applications read.
func (e *Engine) checkPair(ctx context.Context, name string, options CheckOptions) (account.Decision, error) {
	standby := options
	standby.Side = account.SideStandby
	own, ownEnded := withOwnIndex(ctx)
	var other error
	var both sync.WaitGroup
	both.Go(func() { _, other = e.checkOne(own, name, standby) })
	decision, err := e.checkOne(ctx, name, options)
	both.Wait()
	ownEnded()
	return decision, errors.Join(err, other)
}

func (e *Engine) checkOne(ctx context.Context, name string, options CheckOptions) (account.Decision, error) {
	limited, cancel := e.LoginContext(ctx)
	defer cancel()
	decision, err := e.checker.Check(limited, name, options)
	if err != nil || decision.Denial == account.DenyRotating || !e.keptMayBeLive(name, options.Side) {
		return decision, err
	}
	if options.Permit != nil && options.Permit.Take(limited) != nil { // the guard held the check back before it took one
		return decision, nil
	}
	owner := account.Owner{Kind: account.OwnerIntegration, Name: name}
	if _, err := e.Rotator.TryKept(limited, owner, options.Side, func() bool { return e.keptMayBeLive(name, options.Side) }); err != nil && !errors.Is(err, ErrRunning) && !errors.Is(err, ErrOvertaken) {
		return decision, err
	}
	return decision, nil
}

// keptMayBeLive says whether the stored password was refused while there is one that Oracle may have set late.
func (e *Engine) keptMayBeLive(name string, side account.Side) bool {
	snapshot, found := e.Snapshot(name)
	entry, _ := e.EntryOf(name)
	kept := entry.kept()
	if side == account.SideStandby && snapshot.Standby != nil {
		snapshot, kept = *snapshot.Standby, entry.Standby.kept()
	}
	return found && kept > 0 && snapshot.StoredRefused()
}
