package rotation

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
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

// A Pinger tests whether a server answers, without sending a password.
type Pinger interface {
	Ping(ctx context.Context, endpoint oracle.Endpoint) oracle.Answer
}

// Verifier sends logins under the lockout guard. Every login goes through it.
type Verifier struct {
	pinger Pinger
	store  *store.Store
	locks  keylock.Locks[account.ID]
}

// NewVerifier returns a Verifier.
func NewVerifier(pinger Pinger, s *store.Store) *Verifier {
	return &Verifier{pinger: pinger, store: s}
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

	unlock, err := v.LockAccount(ctx, user)
	if errors.Is(err, context.DeadlineExceeded) {
		return notNow(), nil
	}
	if err != nil {
		return account.Verification{}, err
	}
	defer unlock()

	if time.Until(deadline) < jobs.SaveTimeout {
		return notNow(), nil
	}

	a, err := prepare(ctx)
	if err != nil {
		return account.Verification{}, err
	}
	return v.attempt(ctx, user, by, a)
}

// notNow returns the result for an attempt that timed out before it could start.
func notNow() account.Verification {
	return account.Verification{Decision: lockout.Decision{Denial: lockout.DenyInFlight, Until: clock.Now()}}
}

// attempt looks up the user in the directory, and logs in if the lockout guard allows it. If needed, it then repeats the lookup.
func (v *Verifier) attempt(ctx context.Context, user account.ID, by lockout.Initiator, a Attempt) (account.Verification, error) {
	if a.DryRun {
		return v.decide(ctx, user, by, a)
	}

	stored, err := v.open(ctx, user)
	if err != nil {
		return account.Verification{}, err
	}

	ledger := a.applicable(stored)
	verification := account.Verification{Ledger: ledger, Decision: a.allow(ctx, ledger, by), Began: clock.Now()}
	if verification.Decision.Denial != lockout.DenyInFlight && a.Look != nil {
		if err := a.takePermit(ctx); err != nil {
			return notNow(), nil //nolint:nilerr // nothing was asked
		}
		if verification.Ledger, verification.DirectoryAnswered, err = v.firstLook(ctx, user, a, stored); err != nil {
			return account.Verification{}, err
		}
		verification.Asked = true
		verification.Foreign = verification.Ledger.ForeignFailures()
		verification.Decision = a.allow(ctx, verification.Ledger, by)
	}

	switch {
	case verification.Decision.Denial == lockout.Allowed: // no need to store the directory's answer here: v.login stores it below
	case verification.Asked:
		return verification, v.saveObservation(ctx, user, verification.Ledger)
	default:
		return verification, nil
	}

	before, fresh := verification.Ledger.Evidence()
	if err := v.login(ctx, user, a, &verification); errors.Is(err, sweep.ErrNoPermit) {
		return notNow(), nil
	} else if err != nil {
		return account.Verification{}, err
	}

	if verification.DirectoryAnswered && verification.Findings.Cause.Delivery == oracle.Answered && verification.Ledger.NeedsSecondLookup() {
		v.secondLook(ctx, user, a, &verification, func(l lockout.Ledger, after oracle.UserStatus) lockout.Ledger {
			if !fresh {
				return l
			}
			return l.AfterLogin(before, after, verification.Findings.Login)
		})
	}
	return verification, nil
}

// decide returns the lockout guard's decision on an attempt, from the directory's last answer. It sends and stores nothing.
func (v *Verifier) decide(ctx context.Context, user account.ID, by lockout.Initiator, a Attempt) (account.Verification, error) {
	stored, err := v.store.LoadLedger(ctx, user)
	if err != nil {
		return account.Verification{}, fmt.Errorf("read the login ledger: %w", err)
	}
	ledger := a.applicable(stored.Rebased(clock.Now()))
	return account.Verification{Ledger: ledger, Decision: a.allow(ctx, ledger, by), Began: clock.Now()}, nil
}

// errAnotherLogin prevents a password change while another process is logging in.
var errAnotherLogin = errors.New("another process is logging in as this user: try again in a minute")

// change sends a request in which a user changes its own password. It skips the lockout guard, because the caller has just
// verified the old password and still holds the account's lock.
func (v *Verifier) change(ctx context.Context, user account.ID, a Attempt) error {
	stored, err := v.open(ctx, user)
	if err != nil {
		return err
	}
	if now := clock.Now(); stored.InFlightUntil(now).After(now) {
		return errAnotherLogin
	}
	a.Kind = ownPasswordChange
	return v.login(ctx, user, a, &account.Verification{Ledger: a.applicable(stored), Decision: lockout.Decision{By: lockout.ByEngine}})
}

// allow returns the lockout guard's decision on the login. It also denies the login if the deadline of ctx is too near, or if
// the attempt's kind rules out the password.
func (a Attempt) allow(ctx context.Context, ledger lockout.Ledger, by lockout.Initiator) lockout.Decision {
	now := clock.Now()
	rules := a.Kind.rules()
	switch until, known := ledger.KnowsRejected(a.Fingerprint, a.Policy.Limits, now); {
	case known && rules.skipRejected:
		return lockout.Decision{Denial: lockout.DenyRejected, Until: until}
	case known && rules.skipUnable && !a.DryRun && ledger.PredictsRefusal(): // a dry run cannot ask the directory whether that still holds
		return lockout.Decision{Denial: lockout.DenyUnable}
	case rules.skipJustReplaced && ledger.JustReplaced(a.Fingerprint, now):
		return lockout.Decision{Denial: lockout.DenyInFlight, Until: now.Add(time.Second)}
	}

	if at, replaced := ledger.ReplacedOn(a.Fingerprint); replaced && rules.skipReplaced {
		return lockout.Decision{Denial: lockout.DenyReplaced, Since: at}
	}
	if a.Owner != "" {
		ledger = ledger.HeldFor(a.Owner)
	}

	decision := lockout.Allow(ledger, a.Policy.Limits, by, now)
	deadline, _ := ctx.Deadline()
	if decision.Denial == lockout.Allowed && deadline.Sub(now) < min(a.Endpoint.Timeout, minLoginTime) {
		return lockout.Decision{Denial: lockout.DenyInFlight, Until: now}
	}
	return decision
}

// login records the attempt in the ledger, sends the login, and then records the result.
func (v *Verifier) login(ctx context.Context, user account.ID, a Attempt, verification *account.Verification) error {
	deadline, _ := ctx.Deadline()
	charge := lockout.Charge{
		ID:       rand.Text(),
		For:      a.Subject,
		Other:    a.Subject == lockout.Subject{},
		By:       verification.Decision.By,
		Change:   a.Kind.rules().passwordChange,
		Time:     clock.Now(),
		Deadline: deadline.UTC().Round(0),
	}
	if err := v.store.StoreLedger(ctx, user, verification.Ledger.Charged(charge)); err != nil {
		return fmt.Errorf("charge the login before it is sent: %w", err)
	}
	if err := a.beforeSend(ctx); err != nil {
		_, storeErr := v.storeOutcome(ctx, user, a, charge, oracle.Findings{Login: oracle.LoginUnproved}, false)
		return cmp.Or(storeErr, err)
	}

	findings, pinged := v.ask(ctx, a, verification.Decision.Ping)
	if a.Permit != nil && a.Look == nil && findings.Login == oracle.LoginAccepted {
		a.Permit.Leave()
	}

	ledger, err := v.storeOutcome(ctx, user, a, charge, findings, pinged)
	verification.Findings = findings
	verification.Ledger = ledger
	return err
}

func (a Attempt) beforeSend(ctx context.Context) error {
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

// ask logs in, after a ping if requested. The ping may use half of the remaining time.
func (v *Verifier) ask(ctx context.Context, a Attempt, ping bool) (findings oracle.Findings, pinged bool) {
	if ping {
		deadline, _ := ctx.Deadline()
		half, cancel := context.WithTimeout(ctx, time.Until(deadline)/2)
		defer cancel()
		answer := v.pinger.Ping(half, a.Endpoint)
		if answer.Delivery != oracle.Answered {
			return oracle.Findings{Login: oracle.LoginUnproved, Cause: answer}, false
		}
	}
	return a.Login(ctx), ping
}

// storeOutcome reads the ledger again and stores the result of a login in it.
func (v *Verifier) storeOutcome(
	ctx context.Context, user account.ID, a Attempt, charge lockout.Charge, f oracle.Findings, pinged bool,
) (lockout.Ledger, error) {
	saveCtx, cancel := jobs.SaveContext(ctx)
	defer cancel()

	v.store.NoteLogin(ctx, user, a.Fingerprint, f.Login)
	stored, err := v.store.LoadLedger(saveCtx, user)
	if err != nil {
		return lockout.Ledger{}, fmt.Errorf("read the login ledger to store an outcome: %w", err)
	}

	now := clock.Now()
	ledger := lockout.WithOutcome(stored.ObservedBy(a.Directory), charge, f, pinged, now)
	overtaken := !slices.ContainsFunc(stored.Charges, func(c lockout.Charge) bool { return c.ID == charge.ID })
	switch {
	case f.Login == oracle.LoginRefused:
		ledger = ledger.Rejected(a.Fingerprint, now).WithUnlockDelay(stored, a.Policy.Limits, a.Kind.rules().released, now)
	case f.Login == oracle.LoginAccepted && !overtaken:
		ledger = ledger.VerifiedBy(a.Fingerprint, a.Kind.rules().rotated, now).WithPasswordDate(stored.ObservedBy(a.Directory))
	}

	if err := v.store.StoreLedger(saveCtx, user, ledger); err != nil {
		return lockout.Ledger{}, fmt.Errorf("store the login's outcome: %w", err)
	}
	return ledger, nil
}

// VerifyToken probes a pod with a token, and counts a refusal as a failed login. If several tokens were already refused, it first
// queries the directory to learn whether one more refusal could lock the account.
func (v *Verifier) VerifyToken(
	ctx context.Context, user account.ID, a Attempt, survey func(context.Context) oracle.Findings,
) (oracle.Findings, lockout.Decision, error) {
	unlock, err := v.LockAccount(ctx, user)
	if err != nil {
		return oracle.Findings{}, lockout.Decision{}, err
	}
	defer unlock()

	ledger, err := v.open(ctx, user)
	if err != nil {
		return oracle.Findings{}, lockout.Decision{}, err
	}

	// Skip the directory lookup while another login is in flight, because the ledger would discard the answer.
	inFlight := clock.Now().Before(ledger.InFlightUntil(clock.Now()))
	ledger = a.applicable(ledger)
	if a.Look != nil && !inFlight && ledger.TokenNeedsLookup() {
		if ledger, _, err = v.firstLook(ctx, user, a, ledger); err != nil {
			return oracle.Findings{}, lockout.Decision{}, err
		}
		if err := v.saveObservation(ctx, user, ledger); err != nil {
			return oracle.Findings{}, lockout.Decision{}, err
		}
	}

	now := clock.Now()
	if decision := lockout.AllowToken(ledger, now); decision.Denial != lockout.Allowed {
		return oracle.Findings{}, decision, nil
	}

	deadline, _ := ctx.Deadline()
	charge := lockout.Charge{
		ID:       rand.Text(),
		Other:    true,
		Token:    true,
		By:       lockout.ByEngine,
		Time:     now,
		Deadline: deadline.UTC().Round(0),
	}
	if err := v.store.StoreLedger(ctx, user, ledger.Charged(charge)); err != nil {
		return oracle.Findings{}, lockout.Decision{}, fmt.Errorf("charge the token before it is sent: %w", err)
	}

	findings := survey(ctx)
	saveCtx, cancel := jobs.SaveContext(ctx)
	defer cancel()

	err = v.amend(saveCtx, user, func(l lockout.Ledger) lockout.Ledger { return l.WithTokenOutcome(charge, findings.Login, clock.Now()) })
	return findings, lockout.Decision{}, err
}
