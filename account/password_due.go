package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// PasswordDueAt returns the time of the next password check, allowing for pauses, or zero if there is none. During a hold, checks continue
// as directory lookups; without a directory, they wait for the hold to end. If Oracle seems to have turned off password logins, the
// password is tried once more after any account lock would have expired.
func (s Snapshot) PasswordDueAt(now time.Time) time.Time {
	if s.Integration.NoPassword || s.PasswordChecksSuspended() {
		return time.Time{}
	}

	if s.PasswordLoginsEnded() {
		due := s.passwordDueAt(now)
		if due.IsZero() {
			return due
		}
		return clock.Later(due, s.triedAgainAt())
	}
	return s.passwordDueAt(now)
}

func (s Snapshot) passwordDueAt(now time.Time) time.Time {
	if s.Ledger.HasFutureTimestamps(now) {
		return now // check at once, to correct the times written by a clock that was ahead
	}

	s = s.asOf(now)
	due := s.NextSlot(now)
	decision := lockout.Allow(s.Ledger, s.Policy.Limits, lockout.ByEngine, now)
	if decision.Denial == lockout.Allowed || decision.Denial == lockout.DenyInFlight {
		due = s.soonAfterLogin(due) // an early check is only useful if it may log in
		due = s.soonAfterOthers(due, now)
	}

	switch {
	case decision.Denial == lockout.DenyUnlocked && s.Integration.Directory == "": // the operator who released the hold is waiting for this login
		due = decision.Until
	case decision.Denial == lockout.DenyInFlight || (decision.Denial != lockout.Allowed && s.Integration.Directory == ""):
		if decision.Until.IsZero() {
			return time.Time{}
		}
		due = clock.Later(due, decision.Until)
	case (decision.Denial == lockout.Allowed || decision.Denial == lockout.DenyUnlocked) && !s.Ledger.Lifted.IsZero():
		// Log in as soon as the unlock delay ends. If that check has no result, the schedule applies again.
		if try := s.Ledger.Lifted.Add(s.Policy.UnlockDelay); s.Current().LastCheck.Before(try) {
			due = clock.Earlier(due, try)
		}
	}

	if end := s.Ledger.OutageRetryAt(); (decision.Denial == lockout.Allowed || decision.Denial == lockout.DenyHeld) && s.Current().LastCheck.Before(end) {
		due = clock.Earlier(due, clock.Later(end, decision.Until))
	}
	return clock.Later(due, s.Integration.PausedUntil)
}

// soonAfterLogin brings the next check forward if the password was verified but every check since has failed, because the status is
// incomplete until one succeeds. The delay starts at a minute and doubles.
func (s Snapshot) soonAfterLogin(slot time.Time) time.Time {
	r := s.Current()
	if !s.Integration.Rotation.LoggedIn || r.Login != LoginNever || r.Failures == 0 {
		return slot
	}
	const doublings = 10 // enough to reach maxRetryDelay
	return clock.Earlier(slot, r.LastCheck.Add(min(firstRetryDelay<<min(r.Failures-1, doublings), maxRetryDelay)))
}

// soonAfterOthers brings the next check forward after failed logins with passwords other than the stored password. The check's login resets
// Oracle's failure count. The check is due at once if a rotation is waiting for that reset. It is also due at once after two such failures
// on one account, because two failures use up OperatorLoginBudget.
func (s Snapshot) soonAfterOthers(slot, now time.Time) time.Time {
	accounts := []Snapshot{s}
	if s.Standby != nil {
		accounts = append(accounts, *s.Standby)
	}

	for _, of := range accounts {
		charges := of.Ledger.Charges
		r := of.Current()
		if len(charges) == 0 || r.Login != LoginAccepted || !r.LastCheck.Before(charges[len(charges)-1].Time) {
			continue // no failures, no working password, or already checked
		}
		if of.Barred() || lockout.Allow(of.Ledger, of.Policy.Limits, lockout.ByEngine, now).Denial != lockout.Allowed {
			continue // a check would not be allowed to log in
		}
		if rotates := s.NextRotation(now); len(charges) > 1 || (!rotates.IsZero() && !rotates.After(now)) {
			slot = clock.Earlier(slot, charges[len(charges)-1].Time)
		}
	}

	return slot
}
