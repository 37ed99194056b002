package rotation

import (
	"context"
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// LockAccountMutex takes the lock that serializes the logins and password changes of one user in this process.
func (v *Verifier) LockAccountMutex(ctx context.Context, user account.ID) (unlock func(), err error) {
	return v.locks.Lock(ctx, user)
}

// loadAndRepairLedger reads an account's ledger and corrects any timestamps that are in the future. It stores the corrected ledger. Otherwise
// every read would reset those timestamps to the current time, which would keep extending a hold on logins.
func (v *Verifier) loadAndRepairLedger(ctx context.Context, user account.ID) (lockout.Ledger, error) {
	ledger, err := v.store.LoadLedger(ctx, user)
	if err != nil {
		return lockout.Ledger{}, err
	}

	now := clock.Now()
	if ledger.HasFutureTimestamps(now) {
		ledger = ledger.WithFutureTimesClamped(now)
		if err := v.store.StoreLedger(ctx, user, ledger); err != nil {
			return lockout.Ledger{}, fmt.Errorf("correct the count of failed logins: %w", err)
		}
	}
	return ledger, nil
}

// updateLedgerWithLockHeld applies a change to the stored ledger. The caller must hold the account's lock.
func (v *Verifier) updateLedgerWithLockHeld(ctx context.Context, user account.ID, change func(lockout.Ledger) lockout.Ledger) error {
	ledger, err := v.store.LoadLedger(ctx, user)
	if err != nil {
		return err
	}
	if err := v.store.StoreLedger(ctx, user, change(ledger)); err != nil {
		return fmt.Errorf("record the request with the count of failed logins: %w", err)
	}
	return nil
}

// lockAndUpdateLedger takes the account's lock, and applies a change to the stored ledger.
func (v *Verifier) lockAndUpdateLedger(ctx context.Context, user account.ID, change func(lockout.Ledger) lockout.Ledger) error {
	unlock, err := v.LockAccountMutex(ctx, user)
	if err != nil {
		return err
	}
	defer unlock()
	return v.updateLedgerWithLockHeld(ctx, user, change)
}

// RecordUnverifiedPassword records that an operator stored an unchecked password, and reports whether a scheduled check may try it once.
// That login counts against the operator's login budget. The result is false if Oracle recently refused the password.
func (v *Verifier) RecordUnverifiedPassword(ctx context.Context, user account.ID, fingerprint lockout.Fingerprint, policy account.Policy) (bool, error) {
	unlock, err := v.LockAccountMutex(ctx, user)
	if err != nil {
		return false, err
	}
	defer unlock()

	ledger, err := v.store.LoadLedger(ctx, user)
	if err != nil {
		return false, err
	}

	now := clock.Now()
	_, refusedRecently := ledger.RecentlyRejected(fingerprint, policy.Limits, now)
	if ledger.Empty() && ledger.Observation == nil { // the new password makes nothing in the ledger outdated
		return true, nil
	}
	if err := v.store.StoreLedger(ctx, user, ledger.AfterPasswordWrite(fingerprint, policy.Limits, now)); err != nil {
		return false, fmt.Errorf("record the new password with the count of failed logins: %w", err)
	}
	return !refusedRecently, nil
}

// RecordCountReset records an operator's statement that Oracle has reset a user's count of failed logins.
//
// The reset also ends the user's hold, so the engine could send a rejected password before the operator has tested the right one. Until
// done is called, the engine therefore neither checks that user's password nor rotates it. After an error, done is nil.
func (v *Verifier) RecordCountReset(ctx context.Context, user account.ID, policy account.Policy) (done func(), err error) {
	done = v.countResets.begin(user)
	if err := v.storeCountReset(ctx, user, policy); err != nil {
		done()
		return nil, err
	}
	return done, nil
}

// yieldsToCountReset reports whether a login must be left out, because an operator has just reset the user's count and logs in next.
func (v *Verifier) yieldsToCountReset(user account.ID, by lockout.Initiator) bool {
	return by != lockout.ByOperator && v.countResets.has(user)
}

// storeCountReset applies the reset to the user's ledger, which it first deletes if it is damaged.
func (v *Verifier) storeCountReset(ctx context.Context, user account.ID, policy account.Policy) error {
	if err := v.store.DeleteLedgerIfDamaged(ctx, user); err != nil {
		return err
	}

	return v.lockAndUpdateLedger(ctx, user, func(l lockout.Ledger) lockout.Ledger {
		v.mu.Lock()
		defer v.mu.Unlock()
		v.countResetTimes[user] = clock.Now()
		return l.AfterCountReset(policy.Limits, v.countResetTimes[user])
	})
}

// countResetConfirmedAfter reports whether an operator has confirmed a reset of the user's count to this process after the given time.
func (v *Verifier) countResetConfirmedAfter(user account.ID, at time.Time) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.countResetTimes[user].After(at)
}

// DeleteLedgerIfEmpty deletes a user's ledger, unless it lists a login that Oracle may still count towards a lockout.
func (v *Verifier) DeleteLedgerIfEmpty(ctx context.Context, user account.ID) error {
	unlock, err := v.LockAccountMutex(ctx, user)
	if err != nil {
		return err
	}
	defer unlock()

	ledger, err := v.store.LoadLedger(ctx, user)
	if err != nil {
		return err
	}
	if !ledger.Empty() {
		return nil
	}
	if err := v.store.DeleteLedger(ctx, user); err != nil {
		return fmt.Errorf("delete an empty count of failed logins: %w", err)
	}

	return nil
}
