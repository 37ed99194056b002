package account

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file handles correct passwords that Oracle refuses, either just after an account lockout or during an outage of the pod.

// longestLock is an identity domain's maximum lock duration (OCI SDK, PasswordPolicy lockoutDuration: 5 to 1440 minutes). It is
// assumed if the domain's policy cannot be read.
const longestLock = 24 * time.Hour

// lockedByLogins reports whether failed logins may have caused the lock in status.
func lockedByLogins(status oracle.UserStatus) bool {
	return status.LockReason == oracle.LockedByPassword || status.LockReason == oracle.LockReasonNotKnown
}

// lockEnds returns when the account's lock expires under the identity domain's rules, or zero if no lock or no end time is known. Oracle
// defines lockoutDuration only for failed logins, and a policy without it has no automatic unlock.
func (l Ledger) lockEnds() time.Time {
	status, fresh := l.Evidence()
	if !fresh || status.LockedSince.IsZero() {
		return time.Time{}
	}
	if status.Locked != oracle.Yes && !l.Observation.lockCleared {
		return time.Time{}
	}
	if !lockedByLogins(status) {
		return time.Time{}
	}

	var lasts time.Duration
	switch {
	case status.Rules == oracle.Rules{}:
		lasts = longestLock
	case status.Rules.LockDuration != nil:
		lasts = *status.Rules.LockDuration
	}

	if lasts == 0 {
		return time.Time{}
	}
	return status.LockedSince.Add(lasts + clock.MaxStep) // allow for the domain's clock being behind Vault's
}

// lockEnded reports whether the lock that the directory shows has expired, and no login since suggests otherwise. A directory may show
// an expired lock until the next login.
func (l Ledger) lockEnded(p Policy, now time.Time) bool {
	end := l.lockEnds()
	return !end.IsZero() && !now.Before(end) && !l.triedAfterLock(p)
}

// at returns the ledger as of now. If the lock has ended, it clears the lock and the directory's failure count, but not the charges.
// lockEnds, lockEnded and Allow give the same answers for the result as for l. The result must not be stored.
func (l Ledger) at(p Policy, now time.Time) Ledger {
	if !l.lockEnded(p, now) {
		return l
	}

	cleared := *l.Observation
	cleared.Status.Locked = oracle.No
	cleared.Status.LoginAttempts = nil
	cleared.lockCleared = true
	l.Lifted = l.lockEnds()
	l.Observation = &cleared
	l.SeenLocked = false
	return l
}

// asOf returns the snapshot without a lock that has ended. The verdict, its advice, creds/ and the time of the next check start from it.
// A rotation or a move does not, because it trusts an unlock only when the directory or a login has shown it.
func (s Snapshot) asOf(now time.Time) Snapshot {
	s.Ledger = s.Ledger.at(s.Policy, now)
	return s
}

func (l Ledger) refusedFrom(at time.Time) bool {
	return slices.ContainsFunc(l.Charges, func(c Charge) bool { return c.State == ChargeRefused && !c.Time.Before(at) })
}

// triedAfterLock reports whether the one retry allowed after a lock has failed: Oracle refused a login at least UnlockDelay after the lock
// expired.
func (l Ledger) triedAfterLock(p Policy) bool {
	end := l.lockEnds()
	return !end.IsZero() && l.refusedFrom(end.Add(p.UnlockDelay))
}

// Lagging updates the ledger after a refused login. Just after an unlock or an operator's release of the hold, Oracle's API may
// still treat the account as locked. In that case the engine retries once after UnlockDelay instead of waiting for HoldPeriod.
func (l Ledger) Lagging(before Ledger, p Policy, released bool, now time.Time) Ledger {
	before = before.at(p, now)
	if before.waitsAfterUnlock(p, now) {
		l.Lifted = before.Lifted
	} else {
		l.LagsOn = l.LagsOn || !before.Lifted.IsZero()
	}
	if released && p.UnlockDelay > 0 { // UnlockDelay restarts each time an operator releases the hold
		l.Lifted = now
	}
	return l
}

// refusedAfterRelease reports whether Oracle still refused the stored password UnlockDelay after an unlock or an operator's login.
func (l Ledger) refusedAfterRelease(p Policy) bool {
	last := l.holdStart()
	return l.LagsOn || slices.ContainsFunc(l.Charges, func(c Charge) bool {
		refusedRelease := c.By == ByPerson && c.State == ChargeRefused && !c.Other
		return refusedRelease && !last.Before(c.Time.Add(p.UnlockDelay))
	})
}

// LagsUntil returns the time until which Oracle's API may refuse logins after an unlock, and reports whether that time is still ahead.
func (l Ledger) LagsUntil(p Policy, now time.Time) (until time.Time, lags bool) {
	l = l.at(p, now)
	return l.Lifted.Add(p.UnlockDelay), l.waitsAfterUnlock(p, now)
}

const (
	// faultTime is the wait before retrying a login that a pod may have refused because of an outage. Reported outages were shorter.
	faultTime = time.Hour
	// sparedAttempts is the number of failed logins reserved for other clients. The engine retries before a hold ends only if the account
	// would stay unlocked after a failed retry plus this many further failures.
	sparedAttempts = 2
)

// faultEnds returns when to retry a refused login before the hold ends, in case an outage caused the refusal. Such a retry requires a
// directory that counted the refusal and shows enough attempts left before a lock. Without that, or if Oracle's API may still be refusing
// logins after an unlock, faultEnds returns zero.
func (l Ledger) faultEnds() time.Time {
	status, fresh := l.Evidence()
	if !fresh || !l.DirectoryCountedRefusal || l.LagsOn || status.Rules.LockAfter == nil {
		return time.Time{}
	}
	if left, limited := l.attemptsLeft(); limited && left <= sparedAttempts+1 {
		return time.Time{}
	}
	return l.holdStart().Add(faultTime)
}

// holdUntil is like hold, but shortens the hold if an outage may have caused the refusal and a retry is safe; see faultEnds.
func (l Ledger) holdUntil(p Policy, now time.Time) (end time.Time, held bool) {
	end, held = l.hold(p, now)
	if fault := l.faultEnds(); held && !end.IsZero() && !fault.IsZero() {
		end = clock.Earlier(end, fault)
		held = now.Before(end)
	}
	return end, held
}
