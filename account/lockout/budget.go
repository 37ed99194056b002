package lockout

import "time"

// FailedLogins returns the user's count: the failed logins in a row that Oracle may have counted since the last lock ended, whether the
// engine, an operator or a reader has sent them.
func (l Ledger) FailedLogins() int { return l.chargesSince(l.LockEnds()) + l.ReaderFailures }

// ConsecutiveFailuresAtMax reports whether the count has reached MaxInARow, so that one more failed login could lock the account. It returns
// false if a directory counts these failures and reports the lock threshold, because the guard then uses those numbers.
func (l Ledger) ConsecutiveFailuresAtMax() bool {
	return !l.hasTrustedDirectoryCount() && l.FailedLogins() >= MaxInARow
}

// AtSpareAttempt reports whether the guard allows at most one more failed login. That one belongs to the person who repairs the account.
func (l Ledger) AtSpareAttempt() bool {
	if l.hasTrustedDirectoryCount() {
		left, limited := l.AttemptsBeforeLockout()
		return limited && left <= 2
	}
	return l.FailedLogins() >= MaxInARow-1
}

// keepsSpareAttempt reports whether the engine leaves the spare attempt to an operator. It does once the stored password has failed, except
// for the retry after an unlock or a release, which is part of a repair.
func (l Ledger) keepsSpareAttempt() bool {
	return l.AtSpareAttempt() && l.HasStoredPasswordCharge() && l.UnblockedAt.IsZero()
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

// BudgetSpentByUnanswered reports whether the engine has stopped logging in although Oracle has not refused it often enough for that: logins
// got no answer, or the failures of readers have left none to test the stored password. A login that awaits its answer does not
// count yet.
func (l Ledger) BudgetSpentByUnanswered(limits Limits, now time.Time) bool {
	l = l.withoutRunningLogin(now)
	byEngine := l.EngineBudgetSpent(limits) && l.RefusedLogins() < limits.LoginFailureBudget
	untested := l.ReaderFailures > 0 && l.holdStart().IsZero() && (l.keepsSpareAttempt() || l.ConsecutiveFailuresAtMax())
	return byEngine || untested
}

// stallDelay is the wait before the engine tries once more after its logins got no answer. It outlasts an ordinary stall of a pod.
const stallDelay = 4 * time.Hour

// stallRetryAt returns when the engine may send one login beyond a budget that only its own unanswered logins have used up. It returns zero
// after any other failure, so that this login never takes the spare attempt, and if automatic retries are off.
func (l Ledger) stallRetryAt(limits Limits) time.Time {
	stalled := l.EngineBudgetSpent(limits) && l.FailedLogins() == limits.LoginFailureBudget && l.RefusedLogins() == 0
	if !stalled || limits.HoldPeriod == 0 {
		return time.Time{}
	}
	return l.Charges[len(l.Charges)-1].Time.Add(min(stallDelay, limits.HoldPeriod))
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
