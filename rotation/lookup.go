package rotation

import (
	"context"
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// lookupTimeout limits a lookup, so that a hanging directory leaves time for the login.
const lookupTimeout = 8 * time.Second

// A LookupFunc queries a directory about the attempt's user, and reports whether it answered.
type LookupFunc func(ctx context.Context) (TimedStatus, bool)

// TimedStatus is a user's status in a directory, with the time at which the directory answered. If the process is suspended, that time can
// be long before the status is stored.
type TimedStatus struct {
	Status              oracle.UserStatus
	DirectoryAnsweredAt time.Time
}

// observeWithLockHeld queries the directory and stores the answer. The caller must hold the account's lock.
func (v *Verifier) observeWithLockHeld(ctx context.Context, user account.ID, a Attempt) error {
	stored, err := v.loadAndRepairLedger(ctx, user)
	if err != nil {
		return err
	}
	ledger, _, err := v.lookUpBeforeLogin(ctx, user, a, stored)
	if err != nil {
		return err
	}
	return v.saveObservation(ctx, user, ledger)
}

// Observe queries the directory and stores the answer, unless a login is in flight, during which the ledger would discard it.
func (v *Verifier) Observe(ctx context.Context, user account.ID, a Attempt) error {
	unlock, err := v.LockAccountMutex(ctx, user)
	if err != nil {
		return err
	}
	defer unlock()
	if now := clock.Now(); now.Before(v.store.Cache().LedgerOf(user).InFlightUntil(now)) {
		return nil
	}
	return v.observeWithLockHeld(ctx, user, a)
}

// lookUpBeforeLogin queries the directory before a login, and returns the updated ledger without storing it. Only the active Vault node may send
// the query. So unless the mount has just written to storage, lookUpBeforeLogin starts with a write, which fails on other nodes.
func (v *Verifier) lookUpBeforeLogin(ctx context.Context, user account.ID, a Attempt, stored lockout.Ledger) (ledger lockout.Ledger, answered bool, err error) {
	if !v.store.RecentWriteProvesActive() {
		if err := v.store.StoreLedger(ctx, user, stored); err != nil {
			return stored, false, fmt.Errorf("record that the directory is being asked: %w", err)
		}
	}
	return v.lookUpAndReloadLedger(ctx, user, a, a.withoutStaleObservation(stored), nil)
}

// lookUpAfterLogin queries the directory after a login, to learn how the login affected the user's status and failure count. A failed
// query does not affect the login's result.
func (v *Verifier) lookUpAfterLogin(
	ctx context.Context, user account.ID, a Attempt, verification *account.Verification, compare func(lockout.Ledger, oracle.UserStatus) lockout.Ledger,
) {
	a.Kind = lookupOrToken // the login has already recorded the password change in the ledger
	after, _, err := v.lookUpAndReloadLedger(ctx, user, a, verification.Ledger, compare)
	if err == nil && v.saveObservation(ctx, user, after) == nil {
		verification.Ledger = after
	}
}

func (v *Verifier) saveObservation(ctx context.Context, user account.ID, ledger lockout.Ledger) error {
	if err := v.store.StoreLedger(ctx, user, ledger); err != nil {
		return fmt.Errorf("record the directory's response: %w", err)
	}
	return nil
}

// lookUpAndReloadLedger queries the directory, and returns the reloaded ledger with the answer added. If there is no answer, it marks the
// previous answer as outdated. The optional compare callback records whether the preceding login changed the user's status in the directory.
func (v *Verifier) lookUpAndReloadLedger(
	ctx context.Context, user account.ID, a Attempt, before lockout.Ledger, compare func(lockout.Ledger, oracle.UserStatus) lockout.Ledger,
) (ledger lockout.Ledger, answered bool, err error) {
	limited, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	answer, answered := a.Lookup(limited)

	// Another process may have changed the ledger during the query.
	stored, err := v.store.LoadLedger(ctx, user)
	if err != nil {
		return before, false, err
	}
	ledger = a.withoutStaleObservation(stored)
	if !answered {
		return ledger.AfterFailedLookup(), false, nil
	}

	if compare != nil {
		ledger = compare(ledger, answer.Status)
	}
	observation := lockout.Observation{
		DirectoryID:       a.DirectoryID,
		IntegrationID:     a.IntegrationID,
		CredentialVersion: a.CredentialVersion,
		ObservedAt:        answer.DirectoryAnsweredAt,
		LedgerRevision:    before.Revision, // if the ledger has changed during the query, the answer counts as outdated
		Status:            answer.Status,
	}
	return ledger.WithObservation(observation, a.Policy.Limits, answer.DirectoryAnsweredAt), true, nil
}

// withoutStaleObservation returns a copy of the ledger for this attempt. It invalidates the last directory answer in the ledger if the password
// may have changed since, or if the attempt uses a different directory.
func (a Attempt) withoutStaleObservation(l lockout.Ledger) lockout.Ledger {
	if a.Kind.rules().followsPasswordSet {
		l = l.AfterPasswordSet()
	}
	return l.OnlyFromDirectory(a.DirectoryID)
}
