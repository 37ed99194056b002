package lockout

import (
	"cmp"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file decides when a lock has ended, and handles the time after that, in which Oracle may still refuse the right password.

// LongestLock is an identity domain's maximum lock duration (OCI SDK, PasswordPolicy lockoutDuration: 5 to 1440 minutes). It is
// assumed if the domain's policy cannot be read.
const LongestLock = 24 * time.Hour

// shortestLock is an identity domain's minimum lock duration, from the same source.
const shortestLock = 5 * time.Minute

// LockedByLogins reports whether failed logins may have caused the lock in status.
func LockedByLogins(status oracle.UserStatus) bool {
	return status.LockReason == oracle.LockedByPassword || status.LockReason == oracle.LockReasonNotKnown
}

// LockEnds returns when the account's lock expires under the identity domain's rules, or zero if no lock or no end time is known.
func (l Ledger) LockEnds() time.Time {
	status, fresh := l.FreshStatus()
	if !fresh {
		return time.Time{}
	}

	locked := status.Locked == oracle.Yes || l.Observation.lockExpired
	duration := lockDuration(status)
	if !locked || status.LockedSince.IsZero() || duration == 0 {
		return time.Time{}
	}
	return status.LockedSince.Add(duration + clock.MaxStep) // allow for the domain's clock being behind Vault's
}

// lockDuration returns how long the lock in status lasts, or zero if it does not end by itself.
func lockDuration(status oracle.UserStatus) time.Duration {
	switch {
	case !LockedByLogins(status): // Oracle defines lockoutDuration only for failed logins
		return 0
	case status.Rules == oracle.PasswordAndLockRules{}: // the policy could not be read
		return LongestLock
	case status.Rules.LockDuration == nil: // the policy has no automatic unlock
		return 0
	}
	return *status.Rules.LockDuration
}

// justUnlockedByPerson reports whether only a person can have ended the lock that the engine has seen, and has done so within the last hour.
// It is false if the lock in the directory's last report, even an outdated one, may have ended by itself or long ago.
func (l Ledger) justUnlockedByPerson(now time.Time) bool {
	if l.Observation == nil || l.Observation.Status.Locked != oracle.Yes {
		return true // only a round of lookups has seen the lock, moments ago
	}
	if !l.ReportIsRecent(now) {
		return false
	}

	status := l.Observation.Status
	duration := lockDuration(status)
	if duration == 0 {
		return true
	}
	if status.Rules == (oracle.PasswordAndLockRules{}) {
		duration = shortestLock
	}

	const clockSkew = time.Minute
	return now.Before(cmp.Or(status.LockedSince, l.Observation.ObservedAt).Add(duration - clockSkew))
}

// WaitsAfterManualUnlock reports whether a person has unlocked the user less than UnlockDelay ago, and no login was accepted since.
func (l Ledger) WaitsAfterManualUnlock(limits Limits, now time.Time) bool {
	return !l.ManualUnlockAt.IsZero() && now.Before(l.ManualUnlockAt.Add(limits.UnlockDelay))
}

// LockEnded reports whether the lock that the directory shows has expired, and no login since suggests otherwise. A directory may show
// an expired lock until the next login.
func (l Ledger) LockEnded(limits Limits, now time.Time) bool {
	end := l.LockEnds()
	return !end.IsZero() && !now.Before(end) && !l.refusedAfterLockExpiry(limits)
}

// refusedAfterLockExpiry reports whether Oracle refused a login at least UnlockDelay after the lock expired. The engine gets only one such
// retry.
func (l Ledger) refusedAfterLockExpiry(limits Limits) bool {
	end := l.LockEnds()
	return !end.IsZero() && l.RefusedSince(end.Add(limits.UnlockDelay))
}

// AsOf returns the ledger as of now. If the lock has expired, it clears the lock and the failures that the directory and applications have
// counted, but not the charges. LockEnds, LockEnded and Allow give the same answers for the result as for l. The result must not be stored.
func (l Ledger) AsOf(limits Limits, now time.Time) Ledger {
	if !l.LockEnded(limits, now) {
		return l
	}

	unlocked := *l.Observation
	unlocked.Status.Locked = oracle.No
	unlocked.Status.FailedLoginCount = nil
	unlocked.lockExpired = true

	l.UnblockedAt = l.LockEnds()
	l.Observation = &unlocked
	l.SeenLocked = false
	l.ReaderFailures = 0
	return l
}

// UnlockDelayEnds returns the time UnlockDelay after the last unlock, reactivation or release. Without one, that is long ago.
func (l Ledger) UnlockDelayEnds(limits Limits) time.Time {
	return l.UnblockedAt.Add(limits.UnlockDelay)
}

// WaitsAfterUnlock reports whether Oracle's API may still refuse logins because of a recently lifted lock.
func (l Ledger) WaitsAfterUnlock(limits Limits, now time.Time) bool {
	return !l.UnblockedAt.IsZero() && now.Before(l.UnlockDelayEnds(limits))
}

// ActiveUnlockDelayEnd returns the time until which Oracle's API may refuse logins after an unlock, and reports whether that time is still
// ahead. Unlike WaitsAfterUnlock, it also notices a lock that has ended by time.
func (l Ledger) ActiveUnlockDelayEnd(limits Limits, now time.Time) (until time.Time, active bool) {
	l = l.AsOf(limits, now)
	return l.UnlockDelayEnds(limits), l.WaitsAfterUnlock(limits, now)
}

// WithUnlockDelayAfterRefusal updates the ledger after a refused login. Just after an unlock or an operator's release of the hold, Oracle's
// API may still treat the account as locked. In that case the engine retries once after UnlockDelay instead of waiting for HoldPeriod,
// unless only one attempt is left. The argument before is the ledger without that refusal, and released is set if the login was a release.
func (l Ledger) WithUnlockDelayAfterRefusal(before Ledger, limits Limits, released bool, now time.Time) Ledger {
	before = before.AsOf(limits, now)
	switch {
	case before.WaitsAfterUnlock(limits, now): // the login came too early, so it does not use up the retry
		l.UnblockedAt = before.UnblockedAt
	case !before.UnblockedAt.IsZero(): // the refused login was the one retry after UnlockDelay
		l.RefusedAfterUnlockDelay = true
	}

	// The delay starts again each time an operator releases the hold.
	if released && limits.UnlockDelay > 0 && !l.ConsecutiveFailuresAtMax() {
		l.UnblockedAt = now
	}
	return l
}

// AwaitsRetryAfterUnlock reports whether the account was unlocked or released, and the engine's limits still allow the retry that follows.
func (l Ledger) AwaitsRetryAfterUnlock(limits Limits) bool {
	return !l.UnblockedAt.IsZero() && !l.EngineBudgetSpent(limits) && !l.ConsecutiveFailuresAtMax()
}

// StillRefusedAfterRelease reports whether Oracle still refused the stored password UnlockDelay after an unlock or an operator's login.
func (l Ledger) StillRefusedAfterRelease(limits Limits) bool {
	lastRefusal := l.holdStart()
	return l.RefusedAfterUnlockDelay || slices.ContainsFunc(l.Charges, func(c Charge) bool {
		return c.isRefusedReleaseLogin() && !lastRefusal.Before(c.Time.Add(limits.UnlockDelay))
	})
}

// ReleaseLoginRefused reports whether Oracle refused an operator's login with the stored password, or the retry after an unlock. Unlike
// StillRefusedAfterRelease, it also counts a release that may merely have come before UnlockDelay was over.
func (l Ledger) ReleaseLoginRefused() bool {
	return l.RefusedAfterUnlockDelay || slices.ContainsFunc(l.Charges, Charge.isRefusedReleaseLogin)
}

// isRefusedReleaseLogin reports whether c is an operator's login with the stored password, and Oracle refused it.
func (c Charge) isRefusedReleaseLogin() bool {
	return c.By == ByOperator && c.State == ChargeRefused && !c.OtherPassword
}
