package rotation

import (
	"context"
	"fmt"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
)

// The check and the write of a watched user each consist of one lookup in its identity domain. Neither sends a request to the pod.

// checkWatched looks up the watched user s, and stores the result.
func (e *Engine) checkWatched(ctx context.Context, req CheckRequest, s account.Snapshot) (lockout.Decision, error) {
	ctx, cancel := e.jobs.LoginContext(ctx)
	defer cancel()
	defer e.runningChecks.begin(req.Name)()

	attempt := e.directories.lookupAttempt(s.Integration, s.Policy)
	attempt.Permit = req.Permit
	if attempt.takePermit(ctx) != nil {
		return lockout.Decision{Denial: lockout.DenyInFlight, Until: clock.Now()}, nil // the check stays due
	}

	lookup := attempt.Lookup
	if req.Trigger == TriggerSchedule {
		lookup = e.directories.scheduledLookupFunc(s.Integration)
	}
	var answered bool
	attempt.Lookup = func(ctx context.Context) (status TimedStatus, _ bool) {
		if s.MayWatch() {
			status, answered = lookup(ctx)
		}
		return status, answered
	}

	user := s.Integration.Account()
	if err := e.verifier.Observe(ctx, user, attempt); err != nil {
		return lockout.Decision{}, fmt.Errorf("check integration %q: %w", req.Name, err)
	}

	now := clock.Now()
	ctx, cancelSave := jobs.SaveContext(ctx)
	defer cancelSave()

	// A write may have changed the user or the directory during the lookup, and has then stored its own result.
	current, _ := e.cache.Snapshot(req.Name)
	if !current.Integration.Watched || current.Integration.Account() != user || current.Integration.DirectoryID != attempt.DirectoryID {
		return lockout.Decision{}, nil
	}
	return lockout.Decision{}, e.store.SaveRecord(ctx, s, current.Ledger, account.RecordUpdate{
		At:     now,
		Kind:   req.Trigger.eventKind(),
		Actor:  req.Actor,
		Decide: func(s account.Snapshot) account.Record { return account.RecordAfterWatch(s, answered, now) },
	})
}

// lookUpWatched returns an error unless the identity domain knows the watched user that a write stores. It stores the domain's answer, but only
// for a user whom the domain knows, because any other name may be a misplaced password.
func (w *Writer) lookUpWatched(ctx context.Context, p plannedWrite) error {
	limited, cancel := context.WithTimeout(ctx, timeBeforeCommit(ctx, lookupTimeout))
	defer cancel()

	// An import writes many users in a row, and the domain limits the rate of requests.
	policyLookup := oracle.ReadPolicy
	if p.FromImportCommand {
		policyLookup = oracle.ReuseRecentPolicy
	}

	s := w.cache.SnapshotWithoutCheckResults(p.Name, p.Entry)
	look, err := w.directories.lookUp(limited, s.Integration, policyLookup)
	user := userInError(p.old, p.Entry.Username)
	switch {
	case err != nil || !look.Answered():
		cause := account.AnswerText(withoutNewUser(look.Answer, p.old, p.Entry.Username))
		if err != nil {
			cause = usererror.Cause(err)
		}
		return usererror.ThrottledIf(look.Answer.Throttled(), usererror.New(usererror.Unreachable,
			"nothing was stored, because the identity domain gave no usable response about %s (%s). For the next step, run `vault read MOUNT/directories/%s`",
			user, cause, p.Entry.Directory))

	case look.Status.Found == oracle.No && !p.IsPodMove:
		return usererror.BadRequest("nothing was stored, because the identity domain of the directory %s does not know %s. Send username as "+
			"Fusion spells it, and name the directory of the user's pod", p.Entry.Directory, user)
	}

	attempt := w.directories.lookupAttempt(s.Integration, s.Policy)
	attempt.Lookup = func(context.Context) (TimedStatus, bool) { return look.timedStatus(), true }
	return w.verifier.Observe(ctx, s.Integration.Account(), attempt)
}
