package rotation

import (
	"context"
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

const (
	// lookupTimeout limits a lookup, so that a hanging directory leaves time for the login.
	lookupTimeout = 8 * time.Second
	// activeNodeWindow is how long a write proves that this node is active. A failover takes at least as long.
	activeNodeWindow = 5 * time.Second
)

// A Look queries a directory about the attempt's user, and reports whether it answered.
type Look func(ctx context.Context) (Seen, bool)

// Seen is a user's status in a directory, with the time of the answer. A suspended process may store it much later.
type Seen struct {
	Status oracle.UserStatus
	At     time.Time
}

// lookOnly queries the directory and stores the answer. The caller holds the account's lock.
func (v *Verifier) lookOnly(ctx context.Context, user account.ID, a Attempt) error {
	stored, err := v.open(ctx, user)
	if err != nil {
		return err
	}
	ledger, _, err := v.firstLook(ctx, user, a, stored)
	if err != nil {
		return err
	}
	return v.saveObservation(ctx, user, ledger)
}

// firstLook queries the directory before a login, and returns the updated ledger without storing it. It writes to storage first,
// so that a node that is no longer active sends no request.
func (v *Verifier) firstLook(ctx context.Context, user account.ID, a Attempt, stored account.Ledger) (ledger account.Ledger, answered bool, err error) {
	if clock.Now().Sub(a.Stored) > activeNodeWindow {
		if err := v.store.StoreLedger(ctx, user, stored); err != nil {
			return stored, false, fmt.Errorf("note on the login ledger that the directory is asked: %w", err)
		}
	}
	return v.look(ctx, user, a, a.applicable(stored), nil)
}

// secondLook queries the directory after a login. If that fails, the login's result stands.
func (v *Verifier) secondLook(
	ctx context.Context, user account.ID, a Attempt, verification *account.Verification, saw func(account.Ledger, oracle.UserStatus) account.Ledger,
) {
	a.PasswordSet = false // already stored with the charge
	after, _, err := v.look(ctx, user, a, verification.Ledger, saw)
	if err == nil && v.saveObservation(ctx, user, after) == nil {
		verification.Ledger = after
	}
}

// saveObservation stores a ledger after a look-up.
func (v *Verifier) saveObservation(ctx context.Context, user account.ID, ledger account.Ledger) error {
	if err := v.store.StoreLedger(ctx, user, ledger); err != nil {
		return fmt.Errorf("note what the directory said on the login ledger: %w", err)
	}
	return nil
}

// look queries the directory and applies the answer to a freshly read ledger. Without an answer, the last observation stops
// counting. If saw is not nil, it records whether the directory noticed the preceding login.
func (v *Verifier) look(
	ctx context.Context, user account.ID, a Attempt, seen account.Ledger, saw func(account.Ledger, oracle.UserStatus) account.Ledger,
) (ledger account.Ledger, answered bool, err error) {
	limited, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	found, answered := a.Look(limited)
	stored, err := v.store.LoadLedger(ctx, user)
	if err != nil {
		return seen, false, fmt.Errorf("read the login ledger: %w", err)
	}
	ledger = a.applicable(stored)
	if answered {
		if saw != nil {
			ledger = saw(ledger, found.Status)
		}
		ledger = ledger.Observed(account.Observation{
			Directory: a.Directory, IntegrationID: a.IntegrationID, CredentialVersion: a.CredentialVersion,
			Observed: found.At, LedgerRevision: seen.Revision, Status: found.Status,
		}, a.Policy, found.At)
	} else {
		ledger = ledger.NotAnswered()
	}
	return ledger, answered, nil
}

// applicable returns the ledger without the observations that do not apply to this attempt.
func (a Attempt) applicable(l account.Ledger) account.Ledger {
	if a.PasswordSet {
		l = l.PasswordSet()
	}
	return l.ObservedBy(a.Directory)
}
