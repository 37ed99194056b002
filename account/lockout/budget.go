package lockout

import "time"

// ConsecutiveFailuresAtMax reports whether MaxInARow logins have failed since the last lock ended, so that one more could lock the account.
// It returns false if a directory counts these failures and reports the lock threshold, because the guard then uses those numbers.
func (l Ledger) ConsecutiveFailuresAtMax() bool {
	return !l.hasTrustedDirectoryCount() && l.chargesSince(l.LockEnds()) >= MaxInARow
}

// hasTrustedDirectoryCount reports whether a directory has counted a refusal, and shows both the count and the lock threshold.
func (l Ledger) hasTrustedDirectoryCount() bool {
	status, fresh := l.FreshStatus()
	return fresh && status.FailedLoginCount != nil && status.Rules.LockAfter != nil && l.DirectoryCountedRefusal
}

// EngineBudgetSpent reports whether the engine has caused LoginFailureBudget charges.
func (l Ledger) EngineBudgetSpent(limits Limits) bool {
	return l.budgetUsed(ByEngine, time.Time{}) >= limits.LoginFailureBudget
}

// BudgetSpentByUnanswered reports whether the engine has no login left, at least partly because logins got no answer. It returns false while a
// login with a password is still in flight.
func (l Ledger) BudgetSpentByUnanswered(limits Limits, now time.Time) bool {
	l = l.withoutInFlightToken(now)
	if l.inFlight(now) {
		return false
	}

	byEngine := l.EngineBudgetSpent(limits) && l.RefusedLogins() < limits.LoginFailureBudget
	withReaders := l.ReaderFailuresExhaustBudget() && l.RefusedLogins() == 0
	return byEngine || withReaders
}

// budgetUsed returns the number of password logins after since that are charged to an initiator.
func (l Ledger) budgetUsed(by Initiator, since time.Time) int {
	return l.countCharges(func(c Charge) bool { return c.By == by && !c.Token && c.Time.After(since) })
}

// oldestChargeTime returns the time of an initiator's first password login after since, or zero.
func (l Ledger) oldestChargeTime(by Initiator, since time.Time) time.Time {
	var oldest time.Time
	for _, c := range l.Charges {
		if c.By != by || c.Token || !c.Time.After(since) {
			continue
		}
		if oldest.IsZero() || c.Time.Before(oldest) {
			oldest = c.Time
		}
	}
	return oldest
}
