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

	s = s.WithoutEndedLock(now)
	due := s.NextSlot(now)
	decision := lockout.Allow(s.Ledger, s.Policy.Limits, lockout.ByEngine, now)

	// With a directory, checks continue on schedule during a denial, because they can still look the user up.
	canLookUp := s.Integration.Directory != ""
	switch decision.Denial {
	case lockout.Allowed:
		due = s.soonAfterFailures(due, now)
		due = s.soonAfterUnlock(due)
		due = s.soonAfterOutage(s.soonAfterHold(due, now), decision.Until)

	case lockout.DenyInFlight: // This denial ends soon, so an early check only has to wait for it.
		due = clock.Later(s.soonAfterFailures(due, now), decision.Until)

	case lockout.DenyUnlockedWaiting: // The user was just unlocked or released, and a check follows the delay at once.
		if canLookUp {
			due = s.soonAfterUnlock(due)
		} else {
			due = decision.Until
		}

	case lockout.DenyHeld:
		if !canLookUp {
			due = clock.Later(due, decision.Until)
		}
		due = s.soonAfterOutage(s.soonAfterHold(due, now), decision.Until)

	default:
		if !canLookUp {
			if decision.Until.IsZero() { // The denial has no end.
				return time.Time{}
			}
			due = clock.Later(due, decision.Until)
		}
	}

	return clock.Later(due, s.Integration.PausedUntil)
}

// soonAfterFailures brings the next check forward after checks or logins that failed although the stored password works.
func (s Snapshot) soonAfterFailures(slot, now time.Time) time.Time {
	return s.soonAfterOtherPasswords(s.soonAfterLogin(slot), now)
}

// soonAfterOutage brings the next check forward if an outage may have caused a refusal, but not before the end of the hold.
func (s Snapshot) soonAfterOutage(slot, holdEnds time.Time) time.Time {
	retry := s.Ledger.OutageRetryAt()
	if !s.EffectiveRecord().LastCheck.Before(retry) {
		return slot
	}
	return clock.Earlier(slot, clock.Later(retry, holdEnds))
}

// soonAfterHold brings the next check forward to the end of the hold, if a scheduled check could only ask the directory and the next one
// is more than an hour later. Otherwise a directory would delay the retry by up to a whole check_period.
func (s Snapshot) soonAfterHold(slot, now time.Time) time.Time {
	r := s.EffectiveRecord()
	end := s.Ledger.HoldPeriodEnds(s.Policy.Limits, now)
	skipped := s.Integration.Directory != "" && r.SlotBase.After(r.LastCheck) && r.SlotBase.Before(end)
	if skipped && slot.After(end.Add(time.Hour)) {
		return end
	}
	return slot
}

// soonAfterUnlock brings the next check forward to the end of the delay after an unlock. If that check has no result, the schedule
// applies again.
func (s Snapshot) soonAfterUnlock(slot time.Time) time.Time {
	end := s.Ledger.UnlockDelayEnds(s.Policy.Limits)
	if s.Ledger.UnblockedAt.IsZero() || !s.EffectiveRecord().LastCheck.Before(end) {
		return slot
	}
	return clock.Earlier(slot, end)
}

// soonAfterLogin brings the next check forward if the password was verified but every check since has failed, because the status is
// incomplete until one succeeds. The delay starts at a minute and doubles.
func (s Snapshot) soonAfterLogin(slot time.Time) time.Time {
	r := s.EffectiveRecord()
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
	for _, one := range s.Accounts() {
		charges := one.Ledger.Charges
		if len(charges) == 0 {
			continue
		}

		lastFailure := charges[len(charges)-1].Time
		if r := one.EffectiveRecord(); r.Login != LoginAccepted || !r.LastCheck.Before(lastFailure) {
			continue // no working password, or already checked
		}
		if one.ChecksBarred() || lockout.Allow(one.Ledger, one.Policy.Limits, lockout.ByEngine, now).Denial != lockout.Allowed {
			continue // a check would not be allowed to log in
		}

		// Two failures use up OperatorLoginBudget, and a rotation that is due waits for the reset.
		if len(charges) > 1 || reached(s.NextRotation(now), now) {
			slot = clock.Earlier(slot, lastFailure)
		}
	}
	return slot
}
