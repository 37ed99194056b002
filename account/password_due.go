package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/retry"
)

// NextPasswordCheckAt returns the time of the next password check, or zero if there is none.
func (s Snapshot) NextPasswordCheckAt(now time.Time) time.Time {
	if s.Integration.NoPassword || s.PasswordChecksAwaitTokens() {
		return time.Time{}
	}

	// If Oracle seems to have turned off password logins, the password is tried once more after any lock would have expired.
	due := s.nextAllowedCheckAt(now)
	if !due.IsZero() && s.PasswordLoginsEnded() {
		return clock.Later(due, s.endedLoginsRetryAt())
	}
	return due
}

// nextAllowedCheckAt returns the time of the next scheduled check, moved by the lockout guard's decision and by a pause. It returns zero
// if an operator must act first and there is no directory to ask.
func (s Snapshot) nextAllowedCheckAt(now time.Time) time.Time {
	if s.Ledger.HasFutureTimestamps(now) {
		return now // check at once, to correct the times written by a clock that was ahead
	}

	s = s.WithoutEndedLock(now)
	due := s.NextCheckSlot(now)
	decision := lockout.Allow(s.Ledger, s.Policy.Limits, lockout.ByEngine, now)

	// With a directory, checks continue on schedule during a denial, because they can still look the user up.
	canLookUp := s.Integration.Directory != ""
	switch decision.Denial {
	case lockout.Allowed:
		due = s.earlyCheckAfterFailures(due, now)
		due = s.earlyCheckAfterUnlock(due)
		due = s.earlyCheckAfterOutage(s.earlyCheckAfterHold(due, now), decision.Until)

	case lockout.DenyInFlight: // Another login is running and ends soon, so an early check only has to wait for it.
		due = clock.Later(s.earlyCheckAfterFailures(due, now), decision.Until)

	case lockout.DenyUnlockedWaiting: // The user was just unlocked or released, and a check follows the delay at once.
		if canLookUp {
			due = s.earlyCheckAfterUnlock(due)
		} else {
			due = decision.Until
		}

	case lockout.DenyHeld:
		if !canLookUp {
			due = clock.Later(due, decision.Until)
		}
		due = s.earlyCheckAfterOutage(s.earlyCheckAfterHold(due, now), decision.Until)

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

// earlyCheckAfterFailures brings the next check forward after checks or logins that failed although the stored password works.
func (s Snapshot) earlyCheckAfterFailures(slot, now time.Time) time.Time {
	return s.earlyCheckToClearCharges(s.earlyFirstCheckRetry(slot), now)
}

// earlyCheckAfterOutage brings the next check forward if an outage may have caused a refusal, but not before the end of the hold.
func (s Snapshot) earlyCheckAfterOutage(slot, holdEnds time.Time) time.Time {
	retry := s.Ledger.OutageRetryAt()
	if !s.EffectiveRecord().LastCheck.Before(retry) {
		return slot
	}
	return clock.Earlier(slot, clock.Later(retry, holdEnds))
}

// earlyCheckAfterHold brings the next check forward to the end of the hold, if a check during the hold could only look the user up and slot
// is more than an hour after that end. Otherwise, having a directory would delay the next login by up to a whole check_period.
func (s Snapshot) earlyCheckAfterHold(slot, now time.Time) time.Time {
	r := s.EffectiveRecord()
	end := s.Ledger.HoldPeriodEnds(s.Policy.Limits, now)
	skipped := s.Integration.Directory != "" && r.SlotComputedAt.After(r.LastCheck) && r.SlotComputedAt.Before(end)
	if skipped && slot.After(end.Add(time.Hour)) {
		return end
	}
	return slot
}

// earlyCheckAfterUnlock brings the next check forward to the end of the delay after an unlock. If that check has no result, the schedule
// applies again.
func (s Snapshot) earlyCheckAfterUnlock(slot time.Time) time.Time {
	end := s.Ledger.UnlockDelayEnds(s.Policy.Limits)
	if s.Ledger.UnblockedAt.IsZero() || !s.EffectiveRecord().LastCheck.Before(end) {
		return slot
	}
	return clock.Earlier(slot, end)
}

// earlyFirstCheckRetry brings the next check forward if the password was verified but every check since has failed, because the status is
// incomplete until a check succeeds. The delay starts at a minute and doubles.
func (s Snapshot) earlyFirstCheckRetry(slot time.Time) time.Time {
	r := s.EffectiveRecord()
	if !s.Integration.Rotation.StoredPasswordEverWorked || r.LastLoginResult != LoginNever || r.InconclusiveCheckCount == 0 {
		return slot
	}
	return clock.Earlier(slot, r.LastCheck.Add(retry.Backoff(firstRetryDelay, maxRetryDelay, r.InconclusiveCheckCount)))
}

// earlyCheckToClearCharges brings the next check forward after failed logins with passwords other than the stored one, because the
// check's login resets Oracle's failure count.
func (s Snapshot) earlyCheckToClearCharges(slot, now time.Time) time.Time {
	for _, one := range s.Accounts() {
		charges := one.Ledger.Charges
		if len(charges) == 0 {
			continue
		}

		lastFailure := charges[len(charges)-1].Time
		if r := one.EffectiveRecord(); r.LastLoginResult != LoginAccepted || !r.LastCheck.Before(lastFailure) {
			continue // the stored password is not known to work, or a check has run since the last failure
		}
		if one.ChecksBarred() || lockout.Allow(one.Ledger, one.Policy.Limits, lockout.ByEngine, now).Denial != lockout.Allowed {
			continue // a check would not be allowed to log in
		}

		// Check at once if two failures have used up OperatorLoginBudget, or if a due rotation waits for the reset of Oracle's count.
		if len(charges) > 1 || reached(s.NextRotation(now), now) {
			slot = clock.Earlier(slot, lastFailure)
		}
	}
	return slot
}
