package lockout

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// HasFutureTimestamps reports whether the ledger holds times written by a clock that was ahead.
func (l Ledger) HasFutureTimestamps(now time.Time) bool {
	latest := now.Add(clock.MaxStep)
	return l.UnblockedAt.After(latest) || l.ManualUnlockAt.After(latest) ||
		slices.ContainsFunc(l.Charges, func(c Charge) bool { return c.Time.After(latest) }) ||
		slices.ContainsFunc(l.RejectedPasswords, func(r RejectedPassword) bool { return r.Time.After(latest) })
}

// WithFutureTimesClamped moves future times back to now, so that a wrong clock cannot block logins for years. This errs on the safe side:
// HoldPeriod and OperatorLoginWindow start again from now.
func (l Ledger) WithFutureTimesClamped(now time.Time) Ledger {
	latest := now.Add(clock.MaxStep)

	l.Charges = slices.Clone(l.Charges)
	for i, c := range l.Charges {
		if !c.Time.After(latest) {
			continue
		}
		l.Charges[i].Time = now
		if c.State != ChargePending { // the request has ended
			l.Charges[i].SendDeadline = clock.Earlier(c.SendDeadline, now)
		}
	}

	l.RejectedPasswords = slices.Clone(l.RejectedPasswords)
	for i, r := range l.RejectedPasswords {
		if r.Time.After(latest) {
			l.RejectedPasswords[i].Time = now
		}
	}

	if l.UnblockedAt.After(latest) {
		l.UnblockedAt = now
	}
	if l.ManualUnlockAt.After(latest) {
		l.ManualUnlockAt = now
	}
	return l
}
