package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// PasswordDueAt returns the time of the next password check, or zero if there is none.
func (s Snapshot) PasswordDueAt(now time.Time) time.Time {
	if s.Integration.NoPassword || s.PasswordChecksSuspended() {
		return time.Time{}
	}

	// If Oracle seems to have turned off password logins, the password is tried once more after any lock would have expired.
	due := s.guardedSlot(now)
	if !due.IsZero() && s.PasswordLoginsEnded() {
		return clock.Later(due, s.triedAgainAt())
	}
	return due
}

// guardedSlot returns the time of the next scheduled check, moved by the lockout guard's decision and by a pause. It returns zero
// if an operator must act first and there is no directory to ask.
func (s Snapshot) guardedSlot(now time.Time) time.Time {
	if s.Ledger.HasFutureTimestamps(now) {
		return now // check at once, to correct the times written by a clock that was ahead
	}

	s = s.asOf(now)
	due := s.NextSlot(now)
	decision := lockout.Allow(s.Ledger, s.Policy.Limits, lockout.ByEngine, now)
	denial := decision.Denial
	hasDirectory := s.Integration.Directory != ""

	// An early check is only useful if it may log in.
	if denial == lockout.Allowed || denial == lockout.DenyInFlight {
		due = s.soonAfterLogin(due)
		due = s.soonAfterOtherPasswords(due, now)
	}

	switch {
	case denial == lockout.Allowed, denial == lockout.DenyUnlocked && hasDirectory:
		due = s.soonAfterUnlock(due)
	case denial == lockout.DenyUnlocked: // The operator who released the hold is waiting for this login.
		due = decision.Until
	case hasDirectory && denial != lockout.DenyInFlight: // Checks continue on schedule, as lookups.
	case decision.Until.IsZero(): // The denial has no end.
		return time.Time{}
	default:
		due = clock.Later(due, decision.Until)
	}

	// If an outage may have caused a refusal, the retry does not wait for the schedule.
	retry := s.Ledger.OutageRetryAt()
	mayRetry := denial == lockout.Allowed || denial == lockout.DenyHeld
	if mayRetry && s.Current().LastCheck.Before(retry) {
		due = clock.Earlier(due, clock.Later(retry, decision.Until))
	}

	return clock.Later(due, s.Integration.PausedUntil)
}

// soonAfterUnlock brings the next check forward to the end of the delay after an unlock. If that check has no result, the schedule
// applies again.
func (s Snapshot) soonAfterUnlock(slot time.Time) time.Time {
	end := s.Ledger.UnlockDelayEnds(s.Policy.Limits)
	if s.Ledger.Lifted.IsZero() || !s.Current().LastCheck.Before(end) {
		return slot
	}
	return clock.Earlier(slot, end)
}

// soonAfterLogin brings the next check forward if the password was verified but every check since has failed, because the status is
// incomplete until one succeeds. The delay starts at a minute and doubles.
func (s Snapshot) soonAfterLogin(slot time.Time) time.Time {
	r := s.Current()
	if !s.Integration.Rotation.LoggedIn || r.Login != LoginNever || r.Failures == 0 {
		return slot
	}

	const doublings = 10 // enough to reach maxRetryDelay
	delay := min(firstRetryDelay<<min(r.Failures-1, doublings), maxRetryDelay)
	return clock.Earlier(slot, r.LastCheck.Add(delay))
}

// soonAfterOtherPasswords brings the next check forward after failed logins with passwords other than the stored one, because the
// check's login resets Oracle's failure count.
func (s Snapshot) soonAfterOtherPasswords(slot, now time.Time) time.Time {
	for _, one := range s.accounts() {
		charges := one.Ledger.Charges
		if len(charges) == 0 {
			continue
		}

		lastFailure := charges[len(charges)-1].Time
		if r := one.Current(); r.Login != LoginAccepted || !r.LastCheck.Before(lastFailure) {
			continue // no working password, or already checked
		}
		if one.Barred() || lockout.Allow(one.Ledger, one.Policy.Limits, lockout.ByEngine, now).Denial != lockout.Allowed {
			continue // a check would not be allowed to log in
		}

		// Two failures use up OperatorLoginBudget, and a rotation that is due waits for the reset.
		if len(charges) > 1 || reached(s.NextRotation(now), now) {
			slot = clock.Earlier(slot, lastFailure)
		}
	}
	return slot
}
