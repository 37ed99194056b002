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
	"vault-plugin-secrets-oracle-financials/rotation/sweep"
)

// A Surveyor logs in to a pod and probes its modules.
type Surveyor interface {
	Survey(ctx context.Context, endpoint oracle.Endpoint, login oracle.Login, plans []oracle.Plan) oracle.Findings
}

// Checker verifies stored credentials.
type Checker struct {
	store       *store.Store
	verifier    *Verifier
	surveyor    Surveyor
	directories *DirectoryClient

	mu      sync.Mutex
	running map[string]int // number of running checks by integration name; a pair of accounts can have two
}

// NewChecker returns a Checker.
func NewChecker(s *store.Store, verifier *Verifier, surveyor Surveyor, directories *DirectoryClient) *Checker {
	return &Checker{
		store:       s,
		verifier:    verifier,
		surveyor:    surveyor,
		directories: directories,
		running:     map[string]int{},
	}
}

// Running reports whether this process is checking the integration.
func (c *Checker) Running(name string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.running[name] > 0
}

// begin marks a check as running until end is called.
func (c *Checker) begin(name string) (end func()) {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.running[name]++
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.running[name]--
		if c.running[name] == 0 {
			delete(c.running, name)
		}
	}
}

// ErrOtherAccount is returned if the entry's user or pod changed while the caller waited for the account's lock.
var ErrOtherAccount = usererror.New(usererror.Conflict, "somebody else changed the user at the same time: read the status, then try again")

// errRotating cancels a check because an unfinished rotation may have replaced the stored password.
var errRotating = errors.New("a rotation is running")

// CheckOptions configure a check.
type CheckOptions struct {
	By             lockout.Initiator
	Side           account.Side // the account to check; without one, CheckBoth checks the token and both accounts
	LeastPrivilege bool         // also probe the modules that were not selected
	Kind           account.EventKind
	Actor          string
	Scheduled      bool         // the scheduler started the check; otherwise somebody requested it
	Permit         sweep.Permit // limits concurrent requests; nil if not needed or already taken
}

// CheckBoth checks an integration's token and passwords. If Oracle refuses the stored password, CheckBoth also tries the passwords
// of earlier unanswered change requests, which Oracle may have applied late.
func (e *Engine) CheckBoth(ctx context.Context, name string, options CheckOptions) (lockout.Decision, error) {
	entry, _ := e.cache.EntryOf(name)
	defer e.store.TryPinPods(ctx, entry.Directory) // a login of this check may show the directory's first pod

	// A release tests an untested token first, because its rejected password could use up the last attempt that the guard allows.
	wholeIntegration := options.Side == ""
	releasesToken := options.Side == account.SideCurrent && e.tokenUntested(name)
	byToken := entry.HasTokens() && (wholeIntegration || entry.NoPassword || releasesToken)
	byPassword := !byToken || e.checksPassword(name, options)
	pair := entry.Standby != nil && wholeIntegration

	tokenLimit := podLimitOf(ctx)
	tokenLimit.sharesPassword = byPassword && !options.Scheduled

	// A check of several parts holds one permit for all of them.
	if options.Permit != nil && (byToken || pair) {
		if err := options.Permit.Take(ctx); err != nil {
			return lockout.Decision{Denial: lockout.DenyInFlight, Until: clock.Now()}, nil // nothing was asked
		}
		options.Permit = nil // hide the permit from the checks below, so that none of them releases it early
	}

	if byToken {
		// The token's result can suspend or resume the checks of the password, so tokenOnly is called before and after checkToken.
		tokenOnly := func() bool { return !byPassword || e.skipsPassword(name, options.By) }
		if tokenOnly() { // otherwise the check of the password asks the directory
			if err := e.tokenChecker.observe(ctx, name); err != nil {
				return lockout.Decision{}, err
			}
		}
		if denial, err := e.tokenChecker.checkToken(ctx, name, options, tokenLimit); err != nil || tokenOnly() {
			return denial, err
		}
	}

	checkPasswords := e.checkOne
	if pair {
		checkPasswords = e.checkPair
	}

	before, _ := e.cache.Snapshot(name)
	decision, err := checkPasswords(ctx, name, options)
	if err != nil {
		return decision, err
	}

	// The pod may accept tokens again if its outage has just ended, or if an operator releases a hold, which sets options.Side.
	after, _ := e.cache.Snapshot(name)
	outageEnded := before.TokenSharesOutage() && after.Current().LastSuccess.After(before.Current().LastSuccess)
	released := options.Side == account.SideCurrent && !byToken && after.TokenRecord().Login == account.LoginRefused
	if outageEnded || released {
		_, err = e.tokenChecker.checkToken(ctx, name, options, tokenLimit)
	}
	return decision, err
}

// tokenUntested reports whether no check of the integration's token has had a result.
func (e *Engine) tokenUntested(name string) bool {
	snapshot, _ := e.cache.Snapshot(name)
	return snapshot.TokenRecord().LastCheck.IsZero()
}

// checksPassword reports whether the password must be checked in addition to the token.
func (e *Engine) checksPassword(name string, options CheckOptions) bool {
	snapshot, found := e.cache.Snapshot(name)
	switch {
	case !found || snapshot.Token == nil:
		return true
	case snapshot.Integration.NoPassword:
		return false
	case options.By == lockout.ByPerson:
		return true
	case !options.Scheduled && !snapshot.PasswordLoginsEnded():
		return true
	}

	now := clock.Now()
	due := snapshot.PasswordDueAt(now)
	return !due.IsZero() && !due.After(now)
}

// skipsPassword reports whether to skip the password check, given the result of the token check.
func (e *Engine) skipsPassword(name string, by lockout.Initiator) bool {
	snapshot, found := e.cache.Snapshot(name)
	return found && by != lockout.ByPerson && snapshot.PasswordChecksSuspended()
}

// checkPair checks the current and standby accounts concurrently, and returns the decision for the current account.
func (e *Engine) checkPair(ctx context.Context, name string, options CheckOptions) (lockout.Decision, error) {
	standby := options
	standby.Side = account.SideStandby
	standbyCtx, mergeIndex := jobs.WithOwnIndex(ctx)

	var standbyErr error
	var running sync.WaitGroup
	running.Go(func() { _, standbyErr = e.checkOne(standbyCtx, name, standby) })
	decision, err := e.checkOne(ctx, name, options)
	running.Wait()
	mergeIndex()

	return decision, errors.Join(err, standbyErr)
}

// checkOne checks the password of one account. If Oracle refuses it, checkOne tries the account's candidates.
func (e *Engine) checkOne(ctx context.Context, name string, options CheckOptions) (lockout.Decision, error) {
	limited, cancel := e.jobs.LoginContext(ctx)
	defer cancel()

	decision, err := e.checker.Check(limited, name, options)
	if err != nil || decision.Denial == lockout.DenyRotating || !e.hasCandidateToTry(name, options.Side) {
		return decision, err
	}

	if options.Permit != nil && options.Permit.Take(limited) != nil { // Check may have returned without taking the permit
		return decision, nil
	}

	owner := account.Owner{Kind: account.OwnerIntegration, Name: name}
	stillRefused := func() bool { return e.hasCandidateToTry(name, options.Side) }
	_, err = e.rotator.TryCandidates(limited, owner, options.Side, stillRefused)
	if errors.Is(err, ErrRunning) || errors.Is(err, store.ErrOvertaken) { // somebody else is dealing with the passwords
		return decision, nil
	}
	return decision, err
}

// hasCandidateToTry reports whether Oracle refused the stored password and a password from an earlier rotation may be valid instead.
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

// Check verifies one account and stores the result. It returns the lockout guard's decision on whether to allow the login. A failure at
// Oracle is stored as the check's result, not returned as an error.
func (c *Checker) Check(ctx context.Context, name string, options CheckOptions) (lockout.Decision, error) {
	defer c.begin(name)()

	verification, checked, err := c.verify(ctx, name, options)

	// If the integration's user has changed, retry with the new user, which c.verify has just cached. Do not retry for an operator,
	// who asked to check the old user.
	if errors.Is(err, ErrOtherAccount) && options.By != lockout.ByPerson {
		verification, checked, err = c.verify(ctx, name, options)
	}
	if errors.Is(err, errRotating) {
		return lockout.Decision{Denial: lockout.DenyRotating}, nil
	}
	if err != nil {
		return lockout.Decision{}, fmt.Errorf("check integration %q: %w", name, err)
	}

	now := clock.Now()
	loginAllowed := verification.Decision.Denial == lockout.Allowed
	if !loginAllowed && !verification.Asked {
		return verification.Decision, nil // no request was sent
	}

	saveCtx, cancel := jobs.SaveContext(ctx)
	defer cancel()

	err = c.store.SaveRecord(saveCtx, checked, verification.Ledger, account.Change{
		At:         now,
		Kind:       options.Kind,
		Actor:      options.Actor,
		Always:     loginAllowed && options.Kind == account.EventRelease,
		AcceptedAt: verification.AcceptedAt(),
		Decide: func(s account.Snapshot) account.Record {
			if !loginAllowed {
				return account.RecordAfterLookup(s, verification, now)
			}
			return account.Checked(s, verification, options.LeastPrivilege, now)
		},
	})
	if err != nil {
		return verification.Decision, fmt.Errorf("store the check of integration %q: %w", name, err)
	}

	return verification.Decision, nil
}

// verify logs in for a check. It loads the integration after locking the account, because the integration may change during the wait
// for the lock. It returns the account's snapshot from that moment as checked.
func (c *Checker) verify(
	ctx context.Context, name string, options CheckOptions,
) (verification account.Verification, checked account.Snapshot, err error) {
	user, err := c.store.AccountOf(ctx, name, options.Side)
	if err != nil {
		return account.Verification{}, account.Snapshot{}, err
	}

	verification, err = c.verifier.Verify(ctx, user, options.By, func(ctx context.Context) (Attempt, error) {
		snapshot, credential, err := c.store.LoadIntegration(ctx, name, options.Side)
		checked = snapshot
		switch {
		case err != nil:
			return Attempt{}, err
		case snapshot.Integration.Account() != user:
			return Attempt{}, ErrOtherAccount
		case snapshot.Barred():
			return Attempt{}, errRotating
		}
		return c.attempt(snapshot, credential, options), nil
	})
	return verification, checked, err
}

// attempt builds the login attempt for a check.
func (c *Checker) attempt(s account.Snapshot, credential store.StoredLogin, options CheckOptions) Attempt {
	plans := s.Integration.Plans()
	if options.LeastPrivilege {
		plans = append(plans, s.Integration.ExcessPlans()...)
	}

	noOtherPasswordMayBeValid := s.Integration.Rotation.Candidates == 0
	kind := storedLogin
	switch {
	case options.By == lockout.ByEngine:
		kind = engineCheck
	case options.Kind == account.EventRelease && noOtherPasswordMayBeValid:
		kind = holdRelease
	}

	look := c.directories.Looker(s.Integration)
	if options.Scheduled {
		look = c.directories.scheduledLooker(s.Integration)
	}

	return Attempt{
		Kind:              kind,
		Release:           options.Kind == account.EventRelease,
		Subject:           s.Integration.Subject(),
		IntegrationID:     s.Integration.ID,
		CredentialVersion: s.Integration.CredentialVersion,
		Endpoint:          credential.Endpoint,
		Fingerprint:       credential.Fingerprint,
		Policy:            s.Policy,
		Login: func(ctx context.Context) oracle.Findings {
			return c.surveyor.Survey(ctx, credential.Endpoint, credential.Login, plans)
		},
		Permit:    options.Permit,
		Directory: s.Integration.DirectoryID,
		Look:      look,
	}
}
