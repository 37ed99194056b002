package rotation

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/keylock"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
	"vault-plugin-secrets-oracle-financials/rotation/store"
	"vault-plugin-secrets-oracle-financials/rotation/sweep"
)

// Verifier sends logins under the lockout guard. Every login goes through it.
type Verifier struct {
	oracle Oracle
	store  *store.Store
	locks  keylock.Locks[account.ID]

	countResets runningCounter[account.ID] // the operators' requests that reset a count and then log in

	mu              sync.Mutex
	countResetTimes map[account.ID]time.Time // when an operator last confirmed that Oracle counts from 0
}

// minLoginTime is the time that must remain before the deadline to start a login. A login that is cut off counts as unanswered.
const minLoginTime = 20 * time.Second

// Verify tests a credential with at most one failed login. It locks the account and then calls prepare. The context must have a
// deadline. After an error, the result must not be used.
func (v *Verifier) Verify(
	ctx context.Context, user account.ID, by lockout.Initiator, prepare func(context.Context) (Attempt, error),
) (account.Verification, error) {
	deadline, bounded := ctx.Deadline()
	if !bounded {
		return account.Verification{}, errors.New("verify a login: the context has no deadline to charge it with")
	}

	unlock, err := v.LockAccountMutex(ctx, user)
	if errors.Is(err, context.DeadlineExceeded) {
		return outOfTime(), nil
	}
	if err != nil {
		return account.Verification{}, err
	}
	defer unlock()

	if time.Until(deadline) < jobs.SaveTimeout { // the wait for the lock has left too little time even for storage
		return outOfTime(), nil
	}
	if v.yieldsToCountReset(user, by) {
		return account.Verification{Decision: lockout.Decision{Denial: lockout.DenyInFlight, Until: clock.Now()}}, nil
	}

	a, err := prepare(ctx)
	if err != nil {
		return account.Verification{}, err
	}
	return v.verifyWithLockHeld(ctx, user, by, a)
}

// outOfTime returns the result for an attempt that timed out before it could start.
func outOfTime() account.Verification {
	return account.Verification{Decision: lockout.Decision{Denial: lockout.DenyInFlight, Until: clock.Now()}}
}

// verifyWithLockHeld looks up the user in the directory, and logs in if the lockout guard allows it. If needed, it then repeats the lookup.
// The caller must hold the account's lock.
func (v *Verifier) verifyWithLockHeld(ctx context.Context, user account.ID, by lockout.Initiator, a Attempt) (account.Verification, error) {
	if a.DryRun {
		return v.previewDecision(ctx, user, by, a)
	}

	stored, err := v.loadAndRepairLedger(ctx, user)
	if err != nil {
		return account.Verification{}, err
	}

	ledger := a.withoutStaleObservation(stored)
	result := account.Verification{Ledger: ledger, Decision: a.allow(ctx, ledger, by), Began: clock.Now()}

	// The directory's answer can change the decision either way: it may show an unlock, or that one more refusal would lock
	// the account. While a login is in flight, the ledger would discard the answer.
	if a.Lookup != nil && result.Decision.Denial != lockout.DenyInFlight {
		if err := a.takePermit(ctx); err != nil {
			return outOfTime(), nil //nolint:nilerr // nothing was asked
		}
		result.Ledger, result.DirectoryAnswered, err = v.lookUpBeforeLogin(ctx, user, a, stored)
		if err != nil {
			return account.Verification{}, err
		}
		result.DirectoryAsked = true
		result.ForeignFailures = result.Ledger.ForeignFailures()
		result.Decision = a.allow(ctx, result.Ledger, by)
	}

	if result.Decision.Denial != lockout.Allowed {
		// No login follows that would store the directory's answer with its charge, so store the answer here.
		if result.DirectoryAsked {
			return result, v.saveObservation(ctx, user, result.Ledger)
		}
		return result, nil
	}

	statusBefore, hasStatusBefore := result.Ledger.FreshStatus()
	err = v.login(ctx, user, a, &result)
	if errors.Is(err, sweep.ErrNoPermit) {
		return outOfTime(), nil
	}
	if err != nil {
		return account.Verification{}, err
	}

	// Comparing the user's status before and after the login shows whether the directory counts this user's logins.
	bothAnswered := result.DirectoryAnswered && result.Findings.Cause.Delivery == oracle.Answered
	if bothAnswered && result.Ledger.NeedsLookupAfterLogin() {
		v.lookUpAfterLogin(ctx, user, a, &result, func(l lockout.Ledger, statusAfter oracle.UserStatus) lockout.Ledger {
			if !hasStatusBefore {
				return l
			}
			return l.WithLoginTrackingEvidence(statusBefore, statusAfter, result.Findings.Login)
		})
	}
	return result, nil
}

// allow returns the lockout guard's decision on the login. It also denies the login if the deadline of ctx is too near, or if
// the attempt's kind rules out the password.
func (a Attempt) allow(ctx context.Context, ledger lockout.Ledger, by lockout.Initiator) lockout.Decision {
	now := clock.Now()

	// First the rules about this password, which depend on the kind of the attempt.
	rules := a.Kind.rules()
	refusedUntil, refusedRecently := ledger.RecentlyRejected(a.Fingerprint, a.Policy.Limits, now)
	replacedAt, replaced := ledger.ReplacedByRotation(a.Fingerprint)
	// The directory's last answer may be outdated, and a dry run cannot ask again. So a dry run predicts no refusal.
	refusalExpected := !a.DryRun && ledger.DirectoryPredictsRefusal()
	switch {
	case rules.skipRejected && refusedRecently:
		return lockout.Decision{Denial: lockout.DenyPasswordRefused, Until: refusedUntil}
	case rules.skipPredictedRefusal && refusedRecently && refusalExpected:
		return lockout.Decision{Denial: lockout.DenyAccountUnable}
	case rules.skipReplacedByWrite && ledger.JustReplaced(a.Fingerprint, now):
		return lockout.Decision{Denial: lockout.DenyInFlight, Until: now.Add(time.Second)}
	case rules.skipReplacedByRotation && replaced:
		return lockout.Decision{Denial: lockout.DenyPasswordReplaced, PasswordReplacedAt: replacedAt}
	}

	// Then ask the lockout guard, whose rules concern the account and not one password.
	if a.EntryID != "" {
		ledger = ledger.WithHoldScopedToEntry(a.EntryID)
	}
	decision := lockout.Allow(a.Rotation.LedgerForNewPassword(ledger), a.Policy.Limits, by, now)

	// A login that the deadline cuts off would count as unanswered.
	deadline, _ := ctx.Deadline()
	tooLate := deadline.Sub(now) < min(a.Endpoint.Timeout, minLoginTime)
	if decision.Denial == lockout.Allowed && tooLate {
		return lockout.Decision{Denial: lockout.DenyInFlight, Until: now}
	}
	return decision
}

// login records the attempt in the ledger, sends the login, and then records the result. It takes the ledger and the guard's
// decision from verification, and puts the findings and the new ledger there.
func (v *Verifier) login(ctx context.Context, user account.ID, a Attempt, verification *account.Verification) error {
	// Store the charge first, so that the login counts even if this process dies before the answer.
	deadline, _ := ctx.Deadline()
	charge := lockout.Charge{
		ID:               rand.Text(),
		Subject:          a.Subject,
		OtherPassword:    a.Subject == lockout.Subject{},
		By:               verification.Decision.ChargeTo,
		IsPasswordChange: a.Kind.rules().changesPassword,
		Time:             clock.Now(),
		SendDeadline:     clock.Wall(deadline),
	}
	if err := v.store.StoreLedger(ctx, user, verification.Ledger.WithCharge(charge)); err != nil {
		return fmt.Errorf("record the login before it is sent: %w", err)
	}
	if err := a.takePermitAndRunHook(ctx); err != nil { // nothing was sent, so refund the charge
		_, storeErr := v.storeOutcome(ctx, user, a, charge, oracle.SurveyResult{Login: oracle.LoginUnproved}, false)
		return cmp.Or(storeErr, err)
	}

	findings, pinged := v.send(ctx, a, verification.Decision.PingFirst)

	// Without a directory, no request follows an accepted login. Release the permit, so that another job can send while this one stores the
	// result.
	wasLastRequest := a.Lookup == nil && findings.Login == oracle.LoginAccepted
	if a.Permit != nil && wasLastRequest {
		a.Permit.Release()
	}

	ledger, err := v.storeOutcome(ctx, user, a, charge, findings, pinged)
	verification.Findings = findings
	verification.Ledger = ledger
	return err
}

func (a Attempt) takePermitAndRunHook(ctx context.Context) error {
	if err := a.takePermit(ctx); err != nil {
		return err
	}
	if a.BeforeSend == nil {
		return nil
	}
	return a.BeforeSend(ctx)
}

func (a Attempt) takePermit(ctx context.Context) error {
	if a.Permit == nil {
		return nil
	}
	return a.Permit.Take(ctx)
}

// send logs in, after a ping if requested. The ping may use half of the remaining time. If it gets no answer, no login is sent.
func (v *Verifier) send(ctx context.Context, a Attempt, ping bool) (findings oracle.SurveyResult, pinged bool) {
	if ping {
		deadline, _ := ctx.Deadline()
		half, cancel := context.WithTimeout(ctx, time.Until(deadline)/2)
		defer cancel()
		answer := v.oracle.Ping(half, a.Endpoint)
		if answer.Delivery != oracle.Answered {
			return oracle.SurveyResult{Login: oracle.LoginUnproved, Cause: answer}, false
		}
	}
	return a.Login(ctx), ping
}

// storeOutcome reads the ledger again and stores the result of a login in it. Set pinged if the pod answered a request without the
// password just before the login.
func (v *Verifier) storeOutcome(
	ctx context.Context, user account.ID, a Attempt, charge lockout.Charge, f oracle.SurveyResult, pinged bool,
) (lockout.Ledger, error) {
	saveCtx, cancel := jobs.SaveContext(ctx)
	defer cancel()

	// The login's result may show that the audit record lacks events. That takes a comparison with the ledger, so record the gap before the
	// ledger changes.
	v.store.DetectAuditGapFromLogin(ctx, user, a.Fingerprint, f.Login)
	stored, err := v.store.LoadLedger(saveCtx, user)
	if err != nil {
		return lockout.Ledger{}, fmt.Errorf("read the count of failed logins to store an outcome: %w", err)
	}

	now := clock.Now()
	withoutOtherDirectories := stored.OnlyFromDirectory(a.DirectoryID)
	ledger := lockout.WithOutcome(withoutOtherDirectories, charge, f, pinged, now)

	// If the login's charge is no longer in the ledger, another process has cleared it, and may since have verified a newer password.
	overtaken := !slices.ContainsFunc(stored.Charges, func(c lockout.Charge) bool { return c.ID == charge.ID })
	rules := a.Kind.rules()
	switch {
	case f.Login == oracle.LoginRefused:
		ledger = ledger.WithRejectedPassword(a.Fingerprint, now)

		// If the refusal comes just after an unlock or an operator's release, the engine may retry once after UnlockDelay. The ledger from
		// before the refusal (stored) shows whether it does.
		ledger = ledger.WithUnlockDelayAfterRefusal(stored, a.Policy.Limits, rules.isRelease, now)
	case f.Login == oracle.LoginAccepted && !overtaken:
		ledger = ledger.WithAcceptedPassword(a.Fingerprint, rules.mayBeRotationPassword, now)
		ledger = ledger.WithAcceptedPasswordDate(withoutOtherDirectories)
	}

	if err := v.store.StoreLedger(saveCtx, user, ledger); err != nil {
		return lockout.Ledger{}, fmt.Errorf("store the login's outcome: %w", err)
	}
	return ledger, nil
}

// previewDecision returns the lockout guard's decision on an attempt, from the directory's last answer. It sends and stores nothing.
func (v *Verifier) previewDecision(ctx context.Context, user account.ID, by lockout.Initiator, a Attempt) (account.Verification, error) {
	stored, err := v.store.LoadLedger(ctx, user)
	if err != nil {
		return account.Verification{}, err
	}
	ledger := a.withoutStaleObservation(stored.WithFutureTimesClamped(clock.Now()))
	return account.Verification{Ledger: ledger, Decision: a.allow(ctx, ledger, by), Began: clock.Now()}, nil
}

// errAnotherLogin prevents a password change while another process is logging in.
var errAnotherLogin = errors.New("another process is logging in as this user: try again in a minute")

// sendOwnPasswordChange sends a request in which a user changes its own password. It skips the lockout guard, because the caller has just
// verified the old password and still holds the account's lock.
func (v *Verifier) sendOwnPasswordChange(ctx context.Context, user account.ID, a Attempt) error {
	stored, err := v.loadAndRepairLedger(ctx, user)
	if err != nil {
		return err
	}
	if now := clock.Now(); stored.InFlightUntil(now).After(now) {
		return errAnotherLogin
	}
	a.Kind = ownPasswordChange
	return v.login(ctx, user, a, &account.Verification{Ledger: a.withoutStaleObservation(stored), Decision: lockout.Decision{ChargeTo: lockout.ByEngine}})
}

// VerifyToken probes a pod with a token, and counts a refusal as a failed login. If several tokens were already refused, it first
// queries the directory to learn whether one more refusal could lock the account.
func (v *Verifier) VerifyToken(
	ctx context.Context, user account.ID, by lockout.Initiator, a Attempt, survey func(context.Context) oracle.SurveyResult,
) (oracle.SurveyResult, lockout.Decision, error) {
	unlock, err := v.LockAccountMutex(ctx, user)
	if err != nil {
		return oracle.SurveyResult{}, lockout.Decision{}, err
	}
	defer unlock()

	ledger, err := v.loadAndRepairLedger(ctx, user)
	if err != nil {
		return oracle.SurveyResult{}, lockout.Decision{}, err
	}

	// Skip the directory lookup while another login is in flight, because the ledger would discard the answer.
	inFlight := clock.Now().Before(ledger.InFlightUntil(clock.Now()))
	ledger = a.withoutStaleObservation(ledger)
	if a.Lookup != nil && !inFlight && ledger.TokenNeedsLookup() {
		if ledger, _, err = v.lookUpBeforeLogin(ctx, user, a, ledger); err != nil {
			return oracle.SurveyResult{}, lockout.Decision{}, err
		}
		if err := v.saveObservation(ctx, user, ledger); err != nil {
			return oracle.SurveyResult{}, lockout.Decision{}, err
		}
	}

	now := clock.Now()
	if decision := a.TokenKind.AllowToken(ledger, by, now); decision.Denial != lockout.Allowed {
		return oracle.SurveyResult{}, decision, nil
	}

	// As for a password, store the charge before the request, and its outcome afterwards.
	deadline, _ := ctx.Deadline()
	charge := lockout.Charge{
		ID:            rand.Text(),
		OtherPassword: true,
		Token:         true,
		By:            by,
		Time:          now,
		SendDeadline:  clock.Wall(deadline),
	}
	if err := v.store.StoreLedger(ctx, user, ledger.WithCharge(charge)); err != nil {
		return oracle.SurveyResult{}, lockout.Decision{}, fmt.Errorf("record the token before it is sent: %w", err)
	}

	findings := survey(ctx)
	saveCtx, cancel := jobs.SaveContext(ctx)
	defer cancel()

	err = v.updateLedgerWithLockHeld(saveCtx, user, func(l lockout.Ledger) lockout.Ledger {
		if a.SkipChargeIfRefused && findings.Login == oracle.LoginRefused {
			return l.WithoutCharge(charge.ID)
		}
		return l.WithTokenOutcome(charge, findings.Login, clock.Now())
	})
	return findings, lockout.Decision{}, err
}
