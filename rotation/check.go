package rotation

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/sweep"
)

// StoredLogin is what a check needs besides the snapshot: where to log in, and the secret.
type StoredLogin struct {
	Endpoint    oracle.Endpoint
	Login       oracle.Login
	Fingerprint account.Fingerprint
}

// Surveyor logs in and asks the modules.
type Surveyor interface {
	Survey(ctx context.Context, endpoint oracle.Endpoint, login oracle.Login, plans []oracle.Plan) oracle.Findings
}

// Integrations keeps integrations and their records.
type Integrations interface {
	// AccountOf answers from memory, which may be old.
	AccountOf(ctx context.Context, name string, side account.Side) (account.ID, error)
	// LoadIntegration reads an integration with the password of that account.
	LoadIntegration(ctx context.Context, name string, side account.Side) (account.Snapshot, StoredLogin, error)
	// SaveRecord stores what change makes of the integration as it stands now, with the ledger as it is
	// known to be. When the integration is another one by now, or has another password, nothing is stored:
	// the result belongs to neither.
	SaveRecord(ctx context.Context, seen account.Snapshot, ledger account.Ledger, change account.Change) error
}

// Checker verifies stored credentials.
type Checker struct {
	integrations Integrations
	verifier     *Verifier
	surveyor     Surveyor
	directories  *DirectoryClient

	mu      sync.Mutex
	running map[string]int // checks by name: of a pair, two
}

// NewChecker gives a checker over a store, a verifier, and the ways to ask Oracle and the directories.
func NewChecker(integrations Integrations, verifier *Verifier, surveyor Surveyor, directories *DirectoryClient) *Checker {
	return &Checker{integrations: integrations, verifier: verifier, surveyor: surveyor, directories: directories, running: map[string]int{}}
}

// Running says whether a check of this name is under way in this process: what the login ledger shows by then is not
// what the check comes to.
func (c *Checker) Running(name string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.running[name] > 0
}

// begin notes a check, until end is called.
func (c *Checker) begin(name string) (end func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.running[name]++
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.running[name]--; c.running[name] == 0 {
			delete(c.running, name)
		}
	}
}

// ErrOtherAccount ends a check whose integration was given to another user or pod while it waited.
var ErrOtherAccount = errors.New("the integration got another user or pod during the check: check it again")

// errRotating ends a check of a password that may not be the live one.
var errRotating = errors.New("a rotation is running")

// CheckOptions say how a check is made, and for whom.
type CheckOptions struct {
	By             account.Initiator
	Side           account.Side // whose password; the current account's when empty
	LeastPrivilege bool         // also probe the modules that were not selected
	Kind           account.EventKind
	Actor          string
	Permit         sweep.Permit // among those that ask Oracle; nil: the check needs none, or has it
}

// Check verifies one integration once and stores what it found. The decision says whether a login was
// spent. An error is about storage; whatever Oracle did is in the record.
func (c *Checker) Check(ctx context.Context, name string, options CheckOptions) (account.Decision, error) {
	defer c.begin(name)()
	verification, seen, err := c.verify(ctx, name, options)
	if errors.Is(err, ErrOtherAccount) && options.By != account.ByPerson { // memory was old, and is no more; a person meant the other
		verification, seen, err = c.verify(ctx, name, options)
	}
	if errors.Is(err, errRotating) {
		return account.Decision{Denial: account.DenyRotating}, nil
	}
	if err != nil {
		return account.Decision{}, fmt.Errorf("check integration %q: %w", name, err)
	}
	now := time.Now()
	spent := verification.Decision.Denial == account.Allowed
	if !spent && !verification.Asked {
		return verification.Decision, nil // nothing was learned
	}
	late, cancel := context.WithTimeout(context.WithoutCancel(ctx), settleTime)
	defer cancel()
	err = c.integrations.SaveRecord(late, seen, verification.Ledger, account.Change{
		At: now, Kind: options.Kind, Actor: options.Actor, Always: spent && options.Kind == account.EventRelease,
		LoggedIn: verification.LoggedIn(), Decide: func(s account.Snapshot) account.Record {
			if !spent {
				return account.Looked(s, verification, now)
			}
			return account.Checked(s, verification, options.LeastPrivilege, now)
		},
	})
	if err != nil {
		return verification.Decision, fmt.Errorf("store the check of integration %q: %w", name, err)
	}
	return verification.Decision, nil
}

// verify spends the login of a check, on what is loaded when its turn has come: until then the integration may be written,
// deleted, or forbidden.
func (c *Checker) verify(ctx context.Context, name string, options CheckOptions) (verification account.Verification, seen account.Snapshot, err error) {
	user, err := c.integrations.AccountOf(ctx, name, options.Side)
	if err != nil {
		return account.Verification{}, account.Snapshot{}, err
	}
	verification, err = c.verifier.Verify(ctx, user, options.By, func(ctx context.Context) (Attempt, error) {
		var credential StoredLogin
		var err error
		seen, credential, err = c.integrations.LoadIntegration(ctx, name, options.Side)
		switch {
		case err != nil:
		case seen.Integration.Account() != user:
			err = ErrOtherAccount
		case seen.Barred():
			err = errRotating
		}
		return c.attempt(seen, credential, options), err
	})
	return verification, seen, err
}

// attempt is what a check tries.
func (c *Checker) attempt(s account.Snapshot, credential StoredLogin, options CheckOptions) Attempt {
	plans := s.Integration.Plans()
	if options.LeastPrivilege {
		plans = append(plans, s.Integration.ExcessPlans()...)
	}
	return Attempt{
		Subject: s.Integration.Subject(), IntegrationID: s.Integration.ID, CredentialVersion: s.Integration.CredentialVersion,
		Endpoint: credential.Endpoint, Fingerprint: credential.Fingerprint, Policy: s.Policy,
		Login: func(ctx context.Context) oracle.Findings {
			return c.surveyor.Survey(ctx, credential.Endpoint, credential.Login, plans)
		},
		Released: options.Kind == account.EventRelease && s.Integration.Rotation.Kept == 0, Permit: options.Permit, Directory: s.Integration.DirectoryID, Look: c.directories.Looker(s.Integration),
	}
}

// Plan says whether an integration is due by its schedule, and what a sweep would do with it.
func Plan(s account.Snapshot, now time.Time) (result sweep.Result, due bool) {
	action, at := s.Due(now)
	slot := s.NextSlot(now)
	if action == account.ActionRotate {
		slot = at
	}
	runs := !at.IsZero() && !at.After(now)
	if (slot.IsZero() || slot.After(now)) && !runs {
		return sweep.Result{}, false
	}
	_, verdict := account.StateAt(s, now)
	result = sweep.Result{
		Name: s.Integration.Name, Action: action, State: verdict.State, Reason: string(verdict.Reason), DueSince: clock.Earlier(slot, now),
	}
	switch {
	case !runs && now.Before(s.Integration.PausedUntil):
		result.Action, result.Reason = account.ActionSkip, string(account.ReasonPaused)
	case !runs:
		result.Action, result.Reason = account.ActionSkip, string(account.Allow(s.Ledger, s.Policy, account.ByEngine, now).Denial)
	}
	return result, true
}
