package vaultauth

import "time"

// tokenAction is the next scheduled action for a token.
type tokenAction string

const (
	actionNone   tokenAction = "none"  // the token has no known expiry
	actionRenew  tokenAction = "renew" // the agent renews the token
	actionLogIn  tokenAction = "login" // a new login replaces a token that is not renewable
	actionLookup tokenAction = "look"  // look up the TTL, because another program renews the token
	actionExpire tokenAction = "end"   // use the token until it expires
)

// When to renew, replace or look up a token, as fractions of its remaining TTL.
const (
	// The agent renews a token while at least a third of its TTL is left, so that there is time to retry if Vault is down.
	renewFrom = 0.5
	renewTo   = 2.0 / 3
	// A new login costs more than a renewal, so it is put off until closer to the expiry.
	logInFrom = 0.8
	logInTo   = 0.9
	// If another program such as Vault Agent renews the token, the agent must look the token up to learn its new expiry time. The agent
	// does so whenever half of the remaining TTL has passed, so that monitoring does not alert on an outdated expiry time.
	lookupAt = 0.5
)

// minRenewalRatio is the fraction of the original TTL that a renewal must grant. A shorter grant means that the token is near its max TTL,
// so the agent stops renewing it.
const minRenewalRatio = 0.5

// nextAction returns the next action for the token, and when it is due. The random argument, from 0 to 1, varies that time between agents.
func (t token) nextAction(now time.Time, m method, random float64) (tokenAction, time.Time) {
	left := t.expiry.Sub(now)
	part := func(from, to float64) time.Time {
		return now.Add(time.Duration(float64(left) * (from + (to-from)*random)))
	}
	switch {
	case !t.expires():
		return actionNone, time.Time{}
	case t.renewedElsewhere(m):
		return actionLookup, now.Add(max(time.Duration(float64(left)*lookupAt), minLookupInterval))
	case t.renewable:
		return actionRenew, part(renewFrom, renewTo)
	case m.usesSuppliedToken:
		return actionExpire, t.expiry
	}

	return actionLogIn, part(logInFrom, logInTo)
}

func (t token) renewedElsewhere(m method) bool { return m.renewedElsewhere || t.value.IsZero() }

// afterRenewal returns the token updated with the TTL that a renewal granted.
func (t token) afterRenewal(now time.Time, seconds int) token {
	t = t.withTTL(now, seconds)
	if float64(seconds) < minRenewalRatio*float64(t.initialTTLSeconds) {
		t.renewable = false
	}
	return t
}

// withTTL returns the token with the expiry that a TTL gives it. It ignores a TTL of 0, which is ambiguous: the token either never
// expires or has less than a second left.
func (t token) withTTL(now time.Time, seconds int) token {
	if seconds > 0 {
		t.expiry = now.Add(time.Duration(seconds) * time.Second)
	}
	return t
}
