package lockout

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// AllowToken decides whether a fresh access token may be sent to the pod. Oracle might count refused tokens towards a lock, so they are
// limited like failed logins. Failures before the last accepted token do not count. A hold on password logins does not block tokens,
// because a token check shows whether the password or the account is at fault.
func AllowToken(l Ledger, now time.Time) Decision {
	switch {
	case l.inFlight(now):
		return Decision{Denial: DenyInFlight, Until: l.InFlightUntil(now)}
	case l.ObservedDenial() == DenyLastAttempt:
		return Decision{Denial: DenyLastAttempt}
	case l.chargesSinceAcceptedToken() >= MaxInARow && !l.farFromLock():
		return Decision{Denial: DenyRefusedInARow}
	}
	return Decision{ChargeTo: ByEngine}
}

// TokenNeedsLookup reports whether the account may be so close to a lock that the directory must be asked before sending a token.
func (l Ledger) TokenNeedsLookup() bool {
	return l.ObservedDenial() == DenyLastAttempt || l.chargesSinceAcceptedToken() >= MaxInARow
}

// NextFailureStopsTokens reports whether one more failed login would reach MaxInARow, and no directory shows attempts to spare.
func (l Ledger) NextFailureStopsTokens() bool {
	return l.chargesSinceAcceptedToken()+1 >= MaxInARow && !l.farFromLock()
}

// chargesSinceAcceptedToken counts refused or unanswered logins and tokens since the pod last accepted a token or the last lock ended.
func (l Ledger) chargesSinceAcceptedToken() int {
	lockEnd := l.LockEnds()
	return l.countCharges(func(c Charge) bool { return !c.TokenAcceptedLater && !c.Time.Before(lockEnd) })
}

// farFromLock reports whether the account has enough attempts left to risk a refused token. It trusts the directory's failure count
// only if the directory is known to record this user's logins.
func (l Ledger) farFromLock() bool {
	left, known := l.AttemptsBeforeLockout()
	return known && l.DirectorySeesLogins && left > reservedAttempts
}

// WithTokenOutcome returns the ledger after a token check. An accepted token clears earlier token refusals and allows further tokens.
// Failed password logins stay in the ledger, because Oracle may still count them.
func (l Ledger) WithTokenOutcome(charge Charge, login oracle.LoginResult, now time.Time) Ledger {
	isToken := func(c Charge) bool { return c.Token }
	l = l.WithoutCharge(charge.ID)

	switch login {
	case oracle.LoginRefused:
		l = l.withFinishedCharge(charge, ChargeRefused, now)

		// A directory that shows attempts left allows more than MaxInARow tokens. Drop the oldest, so that the ledger stays small.
		if l.RefusedTokens() > MaxInARow {
			oldest := slices.IndexFunc(l.Charges, isToken)
			l.Charges = slices.Delete(l.Charges, oldest, oldest+1)
		}

	case oracle.LoginAccepted:
		l.Charges = without(l.Charges, isToken)
		for i := range l.Charges {
			l.Charges[i].TokenAcceptedLater = true
		}

	case oracle.LoginUnanswered, oracle.LoginUnproved: // a token stays charged only if the pod refuses it
	}
	return l
}

// RefusedTokens returns the number of tokens in the ledger that the pod refused.
func (l Ledger) RefusedTokens() int {
	return l.countCharges(func(c Charge) bool { return c.Token && c.State == ChargeRefused })
}

// HasRefusedReleaseToken reports whether the pod has refused a token that an operator's release sent, and has accepted none since.
func (l Ledger) HasRefusedReleaseToken() bool {
	return slices.ContainsFunc(l.Charges, func(c Charge) bool { return c.Token && c.By == ByOperator && c.State == ChargeRefused })
}
