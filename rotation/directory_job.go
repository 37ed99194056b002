package rotation

import (
	"context"
	"errors"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
	"vault-plugin-secrets-oracle-financials/rotation/sweep"
)

// nextDirectoryAction returns a directory's next action and when it is due.
func (e *Engine) nextDirectoryAction(name string, now time.Time) (account.SweepAction, time.Time) {
	action, due := e.directoryActionWithoutRetry(name, now)
	if retry, _ := e.directories.nextRetry(name, now); !retry.IsZero() && (due.IsZero() || retry.Before(due)) {
		return account.ActionCheck, retry
	}
	return action, due
}

// directoryActionWithoutRetry returns a directory's next routine action and when it is due, ignoring the retry of an unreachable directory. A
// directory for an identity domain is checked only after a failed login, or if a signer uses the directory to renew certificates. Otherwise
// the checks of its integrations are enough, because they use the directory's login.
func (e *Engine) directoryActionWithoutRetry(name string, now time.Time) (account.SweepAction, time.Time) {
	known, found := e.cache.Directory(name)
	if !found {
		return account.ActionSkip, time.Time{}
	}

	s := e.cache.DirectorySnapshot(name, known)
	if known.Entry.Kind == oracle.FusionDirectory {
		return account.ActionRotate, s.DirectoryRotationDueAt(now)
	}

	renews := slices.ContainsFunc(e.cache.SignerNames(), func(signer string) bool {
		entry, _ := e.cache.Signer(signer)
		return entry.Signer.Directory == name
	})
	if !renews && len(s.Ledger.Charges) == 0 {
		return account.ActionSkip, time.Time{}
	}
	return account.ActionCheck, account.NextOAuthClientCheckAt(known.Health, s.Ledger, s.Policy, known.Entry.Modified, now)
}

func (e *Engine) directoryJobSchedule(name string, now time.Time) (sweep.JobSchedule, bool) {
	known, found := e.cache.Directory(name)
	_, due := e.nextDirectoryAction(name, now)
	return sweep.JobSchedule{Host: known.Entry.URL, DueAt: due}, found
}

// sweepDirectory runs a directory's due check or rotation.
func (e *Engine) sweepDirectory(ctx context.Context, name string) (sweep.Result, error) {
	action, due := e.nextDirectoryAction(name, clock.Now())
	if !isDue(due, clock.Now()) {
		return skipped(""), nil
	}

	ctx, cancel := e.jobs.RotationContext(ctx)
	defer cancel()

	snapshot := func() account.Snapshot {
		known, _ := e.cache.Directory(name)
		return e.cache.DirectorySnapshot(name, known)
	}
	owner := account.PasswordOwner{Kind: account.OwnerDirectory, Name: name}
	options := RotateOptions{By: lockout.ByEngine, Actor: account.ActorEngine}

	var err error
	routine, routineDue := e.directoryActionWithoutRetry(name, clock.Now())
	switch s := snapshot(); {
	case routine == account.ActionCheck && isDue(routineDue, clock.Now()):
		err = e.directories.checkClientSecret(ctx, name)
	case action == account.ActionCheck:
		err = e.directories.retryAndStoreHealth(ctx, name)
	case s.Integration.Rotation.Phase != account.PhaseIdle:
		_, err = e.rotator.Resume(ctx, owner, options)
	case s.Refusal().Charged:
		// The stored password is refused, perhaps because Oracle applied an earlier rotation's unanswered request late.
		_, err = e.rotator.TryCandidates(ctx, owner, account.SideCurrent, func() bool { return snapshot().Refusal().Charged })
	default:
		options.Precondition = e.requireRotationDue
		if _, err = e.rotator.Rotate(ctx, owner, options); errors.Is(err, errNotDue) {
			return skipped(""), nil
		}
	}

	if errors.Is(err, ErrRunning) || errors.Is(err, store.ErrConcurrentChange) { // somebody else is changing the password
		err = nil
	}
	return sweep.Result{Action: action}, err
}
