package rotation

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// ErrOtherAccount is returned if the entry's user or pod changed while the caller waited for the account's lock.
var ErrOtherAccount = usererror.New(usererror.Conflict, "somebody else changed the user at the same time: read the status, then try again")

// errRotating cancels a check because an unfinished rotation may have replaced the stored password.
var errRotating = errors.New("a rotation is running")

// Check tests the token and the passwords that planCheck selects, and stores the results. It returns the lockout guard's decision on the
// first password, or on the token if it tests no password. A failure at Oracle is stored as a result, and not returned as an error. For
// a watched user, Check only asks the identity domain.
func (e *Engine) Check(ctx context.Context, req CheckRequest) (lockout.Decision, error) {
	snapshot := func() account.Snapshot {
		s, _ := e.cache.Snapshot(req.Name)
		return s
	}

	if err := e.cache.CheckNeedsReadable(req.Name); err != nil {
		return lockout.Decision{}, err
	}

	planned := snapshot()
	if planned.Integration.Watched {
		return e.checkWatched(ctx, req, planned)
	}

	plan := planCheck(req, planned, clock.Now())
	// This check may be the first login to one of the directory's pods. The directory then stores that pod as its own.
	defer e.store.TryBindDirectoryPods(ctx, planned.Integration.Directory)

	tokenLimit := tokenLoginTimeLimitOf(ctx)
	tokenLimit.alsoTestsPassword = len(plan.passwordSides) > 0 && req.Trigger != TriggerSchedule

	if req.Permit != nil && plan.holdsPermitThroughout() {
		if err := req.Permit.Take(ctx); err != nil {
			return lockout.Decision{Denial: lockout.DenyInFlight, Until: clock.Now()}, nil // without a permit, the check sends no request
		}
		req.Permit = nil // the check holds the permit to its end, so no step below may release it
	}

	if plan.testsToken {
		// The test of a password begins with a lookup in the directory. Without a password, the lookup is a step of its own.
		if plan.skipsPasswordTests(req, snapshot()) {
			if err := e.tokenChecker.refreshObservation(ctx, req); err != nil {
				return lockout.Decision{}, err
			}
		}

		decision, err := e.tokenChecker.checkToken(ctx, req, tokenLimit)
		if err != nil || plan.skipsPasswordTests(req, snapshot()) {
			return decision, err
		}
	}

	before := snapshot()
	decision, err := e.checkPasswords(ctx, req, plan.passwordSides)
	if err == nil && plan.retestsToken(req, before, snapshot()) {
		_, err = e.tokenChecker.checkToken(ctx, req, tokenLimit)
	}
	return decision, err
}

// checkPasswords checks one account, or the two of a pair concurrently. It returns the decision for the first.
func (e *Engine) checkPasswords(ctx context.Context, req CheckRequest, sides []account.Side) (lockout.Decision, error) {
	if len(sides) == 1 {
		return e.checkPassword(ctx, req, sides[0])
	}

	secondCtx, mergeIndex := jobs.WithStorageIndexCopy(ctx)
	var secondErr error
	var running sync.WaitGroup
	running.Go(func() { _, secondErr = e.checkPassword(secondCtx, req, sides[1]) })

	decision, err := e.checkPassword(ctx, req, sides[0])
	running.Wait()
	mergeIndex()
	return decision, errors.Join(err, secondErr)
}

// checkPassword logs in with the stored password of one account, and stores the result. If Oracle rejects the password, it goes on to
// the account's candidates.
func (e *Engine) checkPassword(ctx context.Context, req CheckRequest, side account.Side) (lockout.Decision, error) {
	ctx, cancel := e.jobs.LoginContext(ctx)
	defer cancel()
	defer e.runningChecks.begin(req.Name)()

	verification, checked, err := e.verifyStored(ctx, req, side)

	// If the integration's user has changed, retry with the new user, which verifyStored has just cached. Do not retry for an operator,
	// who asked to check the old user.
	if errors.Is(err, ErrOtherAccount) && req.Trigger.Initiator() == lockout.ByEngine {
		verification, checked, err = e.verifyStored(ctx, req, side)
	}
	if errors.Is(err, errRotating) {
		return lockout.Decision{Denial: lockout.DenyRotationUnderWay}, nil
	}
	if err != nil {
		return lockout.Decision{}, fmt.Errorf("check integration %q: %w", req.Name, err)
	}

	if err := e.saveCheck(ctx, req, checked, verification); err != nil {
		return verification.Decision, fmt.Errorf("store the check of integration %q: %w", req.Name, err)
	}
	return verification.Decision, e.tryCandidates(ctx, req, side)
}

// verifyStored logs in with the stored password. It loads the integration after locking the account, because the integration may change
// during the wait for the lock. It returns the account's snapshot from that moment as checked.
func (e *Engine) verifyStored(
	ctx context.Context, req CheckRequest, side account.Side,
) (verification account.Verification, checked account.Snapshot, err error) {
	user, err := e.store.AccountOf(ctx, req.Name, side)
	if err != nil {
		return account.Verification{}, account.Snapshot{}, err
	}

	verification, err = e.verifier.Verify(ctx, user, req.Trigger.Initiator(), func(ctx context.Context) (Attempt, error) {
		snapshot, credential, err := e.store.LoadIntegration(ctx, req.Name, side)
		checked = snapshot
		switch {
		case err != nil:
			return Attempt{}, err
		case snapshot.Integration.Account() != user:
			return Attempt{}, ErrOtherAccount
		case snapshot.ChecksBarred():
			return Attempt{}, errRotating
		}
		return e.attemptForCheck(req, snapshot, credential), nil
	})
	return verification, checked, err
}

// attemptForCheck builds the login attempt for a check.
func (e *Engine) attemptForCheck(req CheckRequest, s account.Snapshot, credential store.StoredLogin) Attempt {
	plans := s.Integration.SelectedModuleProbes()
	if req.LeastPrivilege {
		plans = append(plans, s.Integration.UnselectedModuleProbes()...)
	}

	noOtherPasswordMayBeValid := s.Integration.Rotation.Candidates == 0
	kind := storedLogin
	switch {
	case req.Trigger.Initiator() == lockout.ByEngine:
		kind = engineCheck
	case req.Trigger == TriggerRelease && noOtherPasswordMayBeValid:
		kind = holdRelease
	}

	lookup := e.directories.LookupFuncFor(s.Integration)
	if req.Trigger == TriggerSchedule {
		lookup = e.directories.scheduledLookupFunc(s.Integration)
	}

	return Attempt{
		Kind:              kind,
		Subject:           s.Integration.Subject(),
		IntegrationID:     s.Integration.ID,
		CredentialVersion: s.Integration.CredentialVersion,
		Endpoint:          credential.Endpoint,
		Fingerprint:       credential.Fingerprint,
		Policy:            s.Policy,
		Login: func(ctx context.Context) oracle.SurveyResult {
			return e.oracle.Survey(ctx, credential.Endpoint, credential.Login, plans)
		},
		Permit:      req.Permit,
		DirectoryID: s.Integration.DirectoryID,
		Lookup:      lookup,
	}
}

// saveCheck stores what the login and the directory have shown about the checked account. It stores nothing if no request was sent.
func (e *Engine) saveCheck(ctx context.Context, req CheckRequest, checked account.Snapshot, verification account.Verification) error {
	loginAllowed := verification.Decision.Denial == lockout.Allowed
	if !loginAllowed && !verification.DirectoryAsked {
		return nil
	}

	now := clock.Now()
	ctx, cancel := jobs.SaveContext(ctx)
	defer cancel()

	return e.store.SaveRecord(ctx, checked, verification.Ledger, account.RecordUpdate{
		At:         now,
		Kind:       req.Trigger.eventKind(),
		Actor:      req.Actor,
		ForceEvent: loginAllowed && req.Trigger == TriggerRelease,
		AcceptedAt: verification.AcceptedAt(),
		Decide: func(s account.Snapshot) account.Record {
			if !loginAllowed {
				return account.RecordAfterLookup(s, verification, now)
			}
			return account.RecordAfterCheck(s, verification, req.LeastPrivilege, now)
		},
	})
}

// tryCandidates tries the passwords of earlier unanswered change requests, which Oracle may have applied late. It does nothing unless
// Oracle has rejected the stored password.
func (e *Engine) tryCandidates(ctx context.Context, req CheckRequest, side account.Side) error {
	needed := func() bool { return e.hasCandidateToTry(req.Name, side) }
	if !needed() {
		return nil
	}
	if req.Permit != nil && req.Permit.Take(ctx) != nil { // verifyStored may have returned without taking the permit
		return nil //nolint:nilerr // the next check tries the candidates
	}

	owner := account.PasswordOwner{Kind: account.OwnerIntegration, Name: req.Name}
	_, err := e.rotator.TryCandidates(ctx, owner, side, needed)
	if errors.Is(err, ErrRunning) || errors.Is(err, store.ErrConcurrentChange) { // a rotation or a write is changing the passwords
		return nil
	}
	return err
}

// hasCandidateToTry reports whether Oracle rejected the stored password and a password from an earlier rotation may be valid instead.
func (e *Engine) hasCandidateToTry(name string, side account.Side) bool {
	snapshot, found := e.cache.Snapshot(name)
	entry, _ := e.cache.EntryOf(name)
	candidates := entry.CandidateCount()
	if side == account.SideStandby && snapshot.Standby != nil {
		snapshot = *snapshot.Standby
		candidates = entry.Standby.CandidateCount()
	}
	return found && candidates > 0 && snapshot.Refusal().Charged
}
