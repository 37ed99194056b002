package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// Limits of the TTL of a password.
const (
	// MinCredentialTTL and MaxCredentialTTL bound how long readers are told to cache a credential. A shorter time would only load
	// Vault, and a longer one would hide a manual rotation for more than an hour.
	MinCredentialTTL = time.Minute
	MaxCredentialTTL = time.Hour

	// rotatingTTL is the TTL of a password that is about to be replaced. The Vault Secrets Operator waits for a rotation if the TTL is
	// at most two seconds, and Vault Agent treats zero as an error.
	rotatingTTL = time.Second
	// rotatingTTLPeriod limits how long readers get rotatingTTL, so that a rotation that is stuck does not load Vault.
	rotatingTTLPeriod = 2 * time.Minute
)

// CredentialTTL returns how long readers may cache the password. The TTL of a single account ends with the next scheduled rotation,
// because the password then stops working. Without a schedule it is MinCredentialTTL, because somebody may rotate at any time.
func (s Snapshot) CredentialTTL(now time.Time) time.Duration {
	r := s.Integration.Rotation
	switch {
	case r.Method == MethodNone:
		return MinCredentialTTL
	case s.Standby != nil: // A pair's password stays valid after the next rotation, so readers need not poll every second.
		return ttlUntil(s.Policy.NextRotation(s.NextRotationInput(), now), now, MinCredentialTTL)
	case r.Phase != PhaseIdle && !r.NewPasswordServed && now.Sub(r.BeganAt) < rotatingTTLPeriod: // The password is about to be replaced.
		return rotatingTTL
	case r.Phase != PhaseIdle: // The rotation is stuck, or readers have its password already.
		return MinCredentialTTL
	}

	// A rotation that became due within rotatingTTLPeriod is probably about to run. NextRotation never returns a retry earlier than its
	// argument, so NextRotation(now) would make a retry that is long overdue look as if it had just become due.
	recentFrom := now.Add(-rotatingTTLPeriod)
	next := s.NextRotation(recentFrom)
	noneOrLongOverdue := !next.After(recentFrom)
	dueButBlocked := !next.After(now) && s.rotationBeginsAt(now).IsZero()
	if noneOrLongOverdue || dueButBlocked {
		next = s.NextRotation(now) // the window of a cron schedule may have closed since recentFrom
		if !next.After(now) {
			return MinCredentialTTL
		}
	}

	// An operator may end a pause early, and an overdue rotation then starts at once.
	if s.Integration.PausedUntil.After(now) {
		next = clock.Earlier(next, now.Add(MinCredentialTTL))
	}
	return ttlUntil(next, now, rotatingTTL)
}

// ttlUntil returns the time from now until next in whole seconds, but at least shortest and at most MaxCredentialTTL. It returns
// MinCredentialTTL if next is zero.
func ttlUntil(next, now time.Time, shortest time.Duration) time.Duration {
	if next.IsZero() {
		return MinCredentialTTL
	}
	return min(max(next.Sub(now).Truncate(time.Second), shortest), MaxCredentialTTL)
}

// VersionNextRotationEnds returns the credential version whose password stops working with the next rotation. A pair rotates its standby,
// whose password is taken to be the version before the current one. For a pair at its first version the result is 0.
func (s Snapshot) VersionNextRotationEnds() int {
	if s.Standby != nil {
		return s.Integration.CredentialVersion - 1
	}
	return s.Integration.CredentialVersion
}
