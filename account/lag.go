package account

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file handles refusals of a correct password, which occur just after a lock ends or during a fault of the environment.

// longestLock is for how long an identity domain locks at most (OCI SDK, PasswordPolicy lockoutDuration: 5 to 1440
// minutes). It is taken where the policy cannot be read.
const longestLock = 24 * time.Hour

// lockEnds returns when the domain's policy ends the observed lock, or zero if there is no lock or its end is unknown.
func (l Ledger) lockEnds() time.Time {
	view, fresh := l.Evidence()
	if !fresh || view.Locked != oracle.Yes || view.LockedSince.IsZero() {
		return time.Time{}
	}
	lasts := longestLock
	if view.Rules.LockDuration != nil {
		lasts = *view.Rules.LockDuration
	}
	if lasts == 0 { // unknown, since real locks last at least five minutes
		return time.Time{}
	}
	return view.LockedSince.Add(lasts + clock.MaxStep) // by the domain's clock, which may be behind this one
}

// at returns the ledger with an expired lock treated as lifted, because a directory may show the lock until the next login. The
// failure count that caused the lock ends with it. The budgets are unchanged.
func (l Ledger) at(p Policy, now time.Time) Ledger {
	end := l.lockEnds()
	if end.IsZero() || now.Before(end) || l.refusedFrom(end.Add(p.UnlockDelay)) {
		return l
	}
	lifted := *l.Observation
	lifted.Status.Locked, lifted.Status.LoginAttempts = oracle.No, nil
	l.Observation, l.SeenLocked, l.Lifted = &lifted, false, end
	return l
}

// refusedFrom says whether a login was refused at that time or later.
func (l Ledger) refusedFrom(at time.Time) bool {
	return slices.ContainsFunc(l.Charges, func(c Charge) bool { return c.State == ChargeRefused && !c.Time.Before(at) })
}

// triedAfterLock reports whether a login was refused after the last lock expired. That login lifted the lock, so no other is needed.
func (l Ledger) triedAfterLock(p Policy) bool {
	end := l.lockEnds()
	return !end.IsZero() && l.refusedFrom(end.Add(p.UnlockDelay))
}

// Lagging returns the ledger after a refusal that may stem from a lock which a directory or operator reported as lifted. The engine
// then retries once after the unlock delay instead of waiting for the hold.
func (l Ledger) Lagging(before Ledger, p Policy, released bool, now time.Time) Ledger {
	switch before = before.at(p, now); {
	case released && p.UnlockDelay > 0: // each release restarts the delay
		l.Lifted = now
	case before.waitsAfterUnlock(p, now):
		l.Lifted = before.Lifted
	default:
		l.LagsOn = l.LagsOn || !before.Lifted.IsZero()
	}
	return l
}

// LagsUntil says until when a refusal may come from the API's memory of a lock that was lifted.
func (l Ledger) LagsUntil(p Policy, now time.Time) (until time.Time, lags bool) {
	l = l.at(p, now)
	return l.Lifted.Add(p.UnlockDelay), l.waitsAfterUnlock(p, now)
}

const (
	// faultTime is longer than the faults of environments that refused everybody, as customers report them.
	faultTime = time.Hour
	// sparedAttempts are left to people and other programs when the engine's second login is refused, too.
	sparedAttempts = 2
)

// faultEnds returns when to retry in case the environment was refusing all logins. It returns zero if a retry is too risky: no
// directory counted the refusal and shows enough attempts left, or the API may still lag behind an unlock.
func (l Ledger) faultEnds() time.Time {
	view, fresh := l.Evidence()
	if !fresh || !l.Counted || l.LagsOn || view.Rules.LockAfter == nil {
		return time.Time{}
	}
	if left, limited := l.attemptsLeft(); limited && left <= sparedAttempts+1 {
		return time.Time{}
	}
	return l.storedRefusal().Add(faultTime)
}

// holdUntil is hold for the engine's next login, which comes as soon as a fault of the environment may be over.
func (l Ledger) holdUntil(p Policy, now time.Time) (end time.Time, held bool) {
	end, held = l.hold(p, now)
	if fault := l.faultEnds(); held && !end.IsZero() && !fault.IsZero() {
		end = clock.Earlier(end, fault)
		held = now.Before(end)
	}
	return end, held
}
