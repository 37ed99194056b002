package lockout

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// A Hold describes the guard's restrictions on an account, for its status.
type Hold struct {
	Held               bool
	FirstFailedLoginAt time.Time // the first refusal since the last accepted login, even if Held is false
	Until              time.Time // the engine's next try; zero while it waits for a person
	RefusedLogins      int       // logins in a row that Oracle refused
}

// HoldOf returns the account's current hold. The account is held whenever the guard denies the engine a login, unless the only reason is
// that another login is in flight.
func HoldOf(l Ledger, limits Limits, now time.Time) Hold {
	hold := Hold{FirstFailedLoginAt: l.firstRefusal(), RefusedLogins: l.RefusedLogins()}

	decision := Forecast(l, limits, ByEngine, now)
	if decision.Denial == Allowed {
		return hold
	}

	hold.Held = true
	hold.Until = decision.Until
	if hold.FirstFailedLoginAt.IsZero() && len(l.Charges) > 0 { // no login was refused, but some got no answer
		hold.FirstFailedLoginAt = l.Charges[0].Time
	}
	return hold
}

// firstRefusal returns the time of the oldest refusal in the ledger, or zero.
func (l Ledger) firstRefusal() time.Time {
	var first time.Time
	for _, c := range l.Charges {
		if c.State == ChargeRefused && (first.IsZero() || c.Time.Before(first)) {
			first = c.Time
		}
	}
	return first
}

// hold reports whether the engine must still wait after Oracle refused the stored password, and until when. A zero end means
// indefinitely. It is holdWithoutEarlyRetry, shortened if an outage may have caused the refusal and a retry is safe.
func (l Ledger) hold(limits Limits, now time.Time) (end time.Time, held bool) {
	end, held = l.holdWithoutEarlyRetry(limits, now)
	retry := l.OutageRetryAt()
	if !held || end.IsZero() || retry.IsZero() {
		return end, held
	}

	end = clock.Earlier(end, retry)
	return end, now.Before(end)
}

// holdWithoutEarlyRetry reports whether a refusal of the stored password still blocks the engine's logins, and until when. A zero end means
// indefinitely. It ignores the early retry that OutageRetryAt allows.
func (l Ledger) holdWithoutEarlyRetry(limits Limits, now time.Time) (end time.Time, held bool) {
	start := l.holdStart()
	switch {
	case start.IsZero():
		return time.Time{}, false
	case start.Before(l.UnlockDelayEnds(limits)):
		// The refusal came before an unlock, or so soon after one that Oracle's API may still have treated the account as locked.
		return time.Time{}, false
	case limits.HoldPeriod == 0:
		return time.Time{}, true
	}

	end = start.Add(limits.HoldPeriod)
	return end, now.Before(end)
}

// InHoldPeriod reports whether a refusal of the stored password has started a hold that has not ended. It ignores the early retry that
// OutageRetryAt allows.
func (l Ledger) InHoldPeriod(limits Limits, now time.Time) bool {
	_, held := l.holdWithoutEarlyRetry(limits, now)
	return held
}

// HoldPeriodEnds returns the time HoldPeriod after the refusal that started the last hold. That time may be in the past. It returns zero if
// there is no hold, or if the hold has no end.
func (l Ledger) HoldPeriodEnds(limits Limits, now time.Time) time.Time {
	end, _ := l.holdWithoutEarlyRetry(limits, now)
	return end
}

// holdStart returns the time of the last refusal that starts a hold, or zero. A hold belongs to the account, and outlasts the write of
// another password.
func (l Ledger) holdStart() time.Time {
	var last time.Time
	for _, c := range l.Charges {
		wasStored := !c.OtherPassword || l.WroteRejectedPassword
		if c.State == ChargeRefused && wasStored && c.Time.After(last) {
			last = c.Time
		}
	}
	return last
}

// outageDelay is the wait before retrying a login that a pod may have refused because of an outage. Reported outages were shorter.
const outageDelay = time.Hour

// OutageRetryAt returns when to retry a refused login before the hold ends, in case an outage of the pod caused the refusal. It
// returns zero unless a directory shows that the retry is safe.
func (l Ledger) OutageRetryAt() time.Time {
	status, fresh := l.FreshStatus()
	left, limited := l.AttemptsBeforeLockout()
	switch {
	case !fresh, !l.DirectoryCountedRefusal, status.Rules.LockAfter == nil: // the distance to a lock is not known
		return time.Time{}
	case l.RefusedAfterUnlockDelay: // Oracle's API may still be refusing logins after an unlock
		return time.Time{}
	case limited && left <= 1+reservedAttempts: // a failed retry and other clients' failures would lock the account
		return time.Time{}
	}
	return l.holdStart().Add(outageDelay)
}

// WithHoldScopedToEntry returns a copy of the ledger in which other entries' logins cannot start a hold for the integration or directory with
// this ID. Several entries can share an Oracle user, and one entry's wrong password must not put the others on hold.
func (l Ledger) WithHoldScopedToEntry(id string) Ledger {
	l.Charges = slices.Clone(l.Charges)
	for i, c := range l.Charges {
		if c.Subject != (Subject{}) && c.Subject.IntegrationID != id {
			l.Charges[i].OtherPassword = true
		}
	}
	return l
}
