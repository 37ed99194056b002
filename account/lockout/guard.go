package lockout

import (
	"slices"
	"time"
)

// Allow decides whether a login with a password may be sent now. The package comment lists its cases in the same order.
func Allow(l Ledger, limits Limits, by Initiator, now time.Time) Decision {
	if end := l.InFlightUntil(now); now.Before(end) {
		return Decision{Denial: DenyInFlight, Until: end}
	}
	return l.decide(limits, by, now)
}

// Forecast returns the decision for a status or its advice. Unlike Allow, it ignores that a login may still be in flight, which ends within
// a minute. It does not count a login that awaits its answer.
func Forecast(l Ledger, limits Limits, by Initiator, now time.Time) Decision {
	return l.withoutRunningLogin(now).decide(limits, by, now)
}

// decide applies all cases but the first.
func (l Ledger) decide(limits Limits, by Initiator, now time.Time) Decision {
	l = l.AsOf(limits, now)
	if denial := l.ObservedDenial(); denial != Allowed {
		return Decision{Denial: denial}
	}

	if l.ConsecutiveFailuresAtMax() {
		denied := Decision{Denial: DenyRefusedInARow}
		// Tell operators when their budget allows a login again. Resetting the failure count does not refill that budget.
		if by == ByOperator {
			denied.Until = l.allowOperator(limits, now).Until
		}
		return denied
	}

	if by == ByOperator {
		return l.allowOperator(limits, now)
	}
	if by == ByRetry {
		return l.allowTransientFaultRetry(limits, now)
	}

	engine := l.allowEngine(limits, by, now)
	hasNewPassword := l.MayTryNewPassword && by != BySettling && !l.DirectoryPredictsRefusal()
	if engine.Denial != Allowed && hasNewPassword {
		return l.allowNewPassword(limits, engine, now)
	}
	return engine
}

// allowOperator decides on a login that uses the operators' budget.
func (l Ledger) allowOperator(limits Limits, now time.Time) Decision {
	windowStart := now.Add(-limits.OperatorLoginWindow)
	if l.budgetUsed(ByOperator, windowStart) >= limits.OperatorLoginBudget {
		oldest := l.oldestChargeTime(ByOperator, windowStart)
		return Decision{Denial: DenyOperatorBudget, Until: oldest.Add(limits.OperatorLoginWindow)}
	}
	return Decision{ChargeTo: ByOperator, PingFirst: l.needsPing()}
}

// allowEngine decides on a login that uses the engine's budget.
func (l Ledger) allowEngine(limits Limits, by Initiator, now time.Time) Decision {
	spent := l.EngineBudgetSpent(limits) || (by != BySettling && l.keepsSpareAttempt())
	switch retry := l.stallRetryAt(limits); {
	case l.DirectoryPredictsRefusal():
		return Decision{Denial: DenyAccountUnable}
	case spent && !l.BudgetSpentByUnanswered(limits, now):
		return Decision{Denial: DenyHeldForPerson}
	case spent && (retry.IsZero() || now.Before(retry)):
		return Decision{Denial: DenyUnansweredTooOften, Until: retry}
	case l.WaitsAfterUnlock(limits, now):
		return Decision{Denial: DenyUnlockedWaiting, Until: l.UnlockDelayEnds(limits)}
	}

	end, held := l.hold(limits, now)
	switch {
	case !held, by == BySettling:
		return Decision{ChargeTo: ByEngine, PingFirst: l.needsPing()}
	case end.IsZero():
		return Decision{Denial: DenyHeldForPerson}
	default:
		return Decision{Denial: DenyHeld, Until: end}
	}
}

// allowTransientFaultRetry decides on the extra login that shows whether a fault was transient. It denies a retry that could use up the
// engine's budget, because the engine would then stop for hours if the retry got no answer.
func (l Ledger) allowTransientFaultRetry(limits Limits, now time.Time) Decision {
	if l.FailedLogins()+1 >= limits.LoginFailureBudget {
		return Decision{Denial: DenyHeldForPerson}
	}
	return l.allowEngine(limits, ByRetry, now)
}

// allowNewPassword decides whether the engine, which allowEngine has denied, may try a newly written password on the operators'
// budget. If both budgets deny the login, it returns the denial that ends first.
func (l Ledger) allowNewPassword(limits Limits, engine Decision, now time.Time) Decision {
	if l.WaitsAfterUnlock(limits, now) { // Oracle would refuse even the right password, which would start a hold
		return Decision{Denial: DenyUnlockedWaiting, Until: l.UnlockDelayEnds(limits)}
	}

	operator := l.allowOperator(limits, now)
	endsFirst := engine.Until.IsZero() || operator.Until.Before(engine.Until)
	if operator.Denial == Allowed || endsFirst {
		return operator
	}
	return engine
}

// needsPing reports whether a login got no answer, so that the next one must start with a ping.
func (l Ledger) needsPing() bool { return l.PingFirst || l.AnyPending() }

const (
	// loginMargin is the extra wait after an unanswered login's deadline, so that a request sent at the last moment can reach Oracle.
	loginMargin = 5 * time.Second
	// maxInFlight exceeds the timeout of any login, so a deadline that is further away must come from a wrong clock.
	maxInFlight = 2 * time.Minute
)

// InFlightUntil returns the latest time at which a pending or unanswered login could still reach Oracle, or zero if there is none.
func (l Ledger) InFlightUntil(now time.Time) time.Time {
	var end time.Time
	for _, c := range l.Charges {
		fromWrongClock := c.SendDeadline.After(now.Add(maxInFlight))
		if c.State == ChargeRefused || fromWrongClock {
			continue
		}
		if at := c.SendDeadline.Add(loginMargin); at.After(end) {
			end = at
		}
	}
	return end
}

// withoutRunningLogin returns the ledger without the charge of a login or token that awaits its answer.
func (l Ledger) withoutRunningLogin(now time.Time) Ledger {
	isRunning := func(c Charge) bool { return c.State == ChargePending && now.Before(c.SendDeadline.Add(loginMargin)) }
	if slices.ContainsFunc(l.Charges, isRunning) {
		l.Charges = without(l.Charges, isRunning)
	}
	return l
}

// inFlight reports whether a login could still reach Oracle.
func (l Ledger) inFlight(now time.Time) bool { return now.Before(l.InFlightUntil(now)) }
