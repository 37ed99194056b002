package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// PasswordExpired reports whether the password had expired at the given time, according to its age or the directory.
func (s Snapshot) PasswordExpired(at time.Time) bool {
	status, fresh := s.Ledger.FreshStatus()
	byAge := reached(s.Expiry(), at) && !s.maxAgeUnenforced()
	return byAge || (fresh && status.Expired == oracle.Yes)
}

// PasswordUnusable reports whether a login with the stored password is expected to fail even at the right URL: Oracle has refused the
// password, the directory shows a problem with the user, or the password has expired since it last worked.
func (s Snapshot) PasswordUnusable(now time.Time) bool {
	expiredSinceLogin := s.PasswordExpired(now) && s.EffectiveRecord().LastSuccess.Before(s.Expiry())
	return s.Refusal().Charged || s.Ledger.ShowsProblem() || expiredSinceLogin
}

// MayRotateExpiredPassword reports whether a scheduled rotation may begin despite refused logins. It may if the engine's own password has
// expired, a directory can replace it, and the lockout guard still allows a login to verify the new password.
func (s Snapshot) MayRotateExpiredPassword(now time.Time) bool {
	target := s.AccountToRotate()
	status, _ := target.Ledger.FreshStatus()
	if last, _, _ := target.UserStatus(); status.PasswordSetAt.IsZero() {
		status.PasswordSetAt = last.PasswordSetAt // a date stays true while the directory does not answer
	}
	if s.Integration.Rotation.Method != MethodDirectory || !target.PasswordExpired(now) {
		return false
	}
	verifiable := status.Active != oracle.No &&
		lockout.Allow(target.Ledger.AfterPasswordSet().ForRotatedPassword(), s.Policy.Limits, lockout.BySettling, now).Denial == lockout.Allowed
	return verifiable && target.expiredPasswordIsStored(status, now)
}

// WithLoginReserved returns s with automatic login retries turned off if Oracle refused an expired password that a scheduled rotation will
// replace. Only a few failed logins are allowed, and the rotation needs one attempt to verify the new password.
func (s Snapshot) WithLoginReserved() Snapshot {
	refusal := s.Refusal()
	refusedAsExpired := refusal.Charged && s.PasswordExpired(refusal.lastRefusedAt)
	if refusedAsExpired && s.canRotateOnSchedule() && s.Integration.Rotation.Method == MethodDirectory {
		s.Policy.HoldPeriod = 0
	}
	return s
}

// PauseOutlastsPassword reports whether a pause postpones the next rotation to a time after the password's expiry.
func (s Snapshot) PauseOutlastsPassword(now time.Time) bool {
	if !now.Before(s.Integration.PausedUntil) || s.Expiry().IsZero() {
		return false
	}
	next := s.NextRotation(now)
	s.Integration.PausedUntil = time.Time{}
	return !rotationEndsBefore(next, s.Expiry()) && next.After(s.NextRotation(now))
}

// LongestRotationGap returns the longest time between the next dozen scheduled rotations.
func (p Policy) LongestRotationGap(now time.Time) time.Duration {
	schedule, err := ParseCron(p.RotationSchedule)
	if err != nil {
		return p.RotationPeriod
	}

	var longest time.Duration
	slot := slotAfter(schedule, now)
	for range 12 {
		next := slotAfter(schedule, slot)
		longest = max(longest, next.Sub(slot))
		slot = next
	}
	return longest
}

// An ExpiryTimes holds when a password expires and when to start warning about it. Both are zero if the password never expires.
type ExpiryTimes struct{ Expiry, WarnFrom time.Time }

// ExpiryTimes returns the expiry and warning times of a password that was set at the given time.
func (p Policy) ExpiryTimes(set time.Time) ExpiryTimes {
	if p.PasswordMaxAge == 0 || set.IsZero() {
		return ExpiryTimes{}
	}
	return ExpiryTimes{set.Add(p.PasswordMaxAge), set.Add(p.PasswordMaxAge - p.ExpiryWarning)}
}

// WithRotationAt returns t with the warning deferred until the rotation scheduled for next is overdue, if that would prevent the expiry.
func (t ExpiryTimes) WithRotationAt(next time.Time, lastFailed bool) ExpiryTimes {
	if RotatesInTime(next, t.Expiry, lastFailed, next) {
		t.WarnFrom = clock.Later(t.WarnFrom, next.Add(OverdueDelay+time.Second))
	}
	return t
}

// Expired reports whether the password has reached its maximum age.
func (t ExpiryTimes) Expired(now time.Time) bool { return reached(t.Expiry, now) }

// InWarningPeriod reports whether the time to warn about the password has begun.
func (t ExpiryTimes) InWarningPeriod(now time.Time) bool { return reached(t.WarnFrom, now) }

// NextOAuthClientCheckAt returns when to check an identity domain's OAuth client next: a day after its last use or failure. A client cannot
// be locked like a user, so daily failures are harmless. After a failure, the result is zero if the policy disables automatic retries.
func NextOAuthClientCheckAt(h DirectoryHealth, l lockout.Ledger, p Policy, modified, now time.Time) time.Time {
	if p.HoldPeriod == 0 && len(l.Charges) > 0 {
		return time.Time{}
	}

	var last time.Time
	for _, used := range []time.Time{h.LastSuccess, h.Checked, l.LastChargeOrLookupAt(), modified} {
		if !used.After(now.Add(clock.MaxStep)) { // a later time comes from a clock that was ahead
			last = clock.Later(last, used)
		}
	}
	return last.Add(Day)
}

// DaysUntil returns the number of 24-hour days until expiry, rounded down. It is negative as soon as expiry has passed.
func DaysUntil(expiry, now time.Time) int {
	left := expiry.Sub(now)
	days := int(left / Day)
	if left < 0 && left%Day != 0 {
		days--
	}
	return days
}
