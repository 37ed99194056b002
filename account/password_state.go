package account

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
)

// PasswordState tells a reader of creds/ whether to send the password.
type PasswordState string

// The password states.
const (
	PasswordUsable   PasswordState = "usable"   // the password has no known problem
	PasswordVerified PasswordState = "verified" // Oracle accepted it after the reader had reported a refusal
	PasswordRotating PasswordState = "rotating" // Oracle may replace it at any moment
	PasswordReplaced PasswordState = "replaced" // an unfinished rotation has probably replaced it
	PasswordRefused  PasswordState = "refused"  // Oracle refused it, or a directory shows that a login would fail
)

// RotationNotice is how long a rotation is announced before the password changes. It allows one second for a proxy's cached
// password to expire, and one more second for the proxy's last requests to reach Oracle.
const RotationNotice = 2 * time.Second

// PasswordState returns the state of the password that creds/ serves.
func (s Snapshot) PasswordState(now time.Time) PasswordState {
	if r := s.Integration.Rotation; s.ChecksBarred() {
		switch {
		case r.Phase == PhaseSent, r.Propagating():
			return PasswordRotating
		case !r.NewPasswordServed:
			return PasswordReplaced
		}
	}

	s = s.WithoutEndedLock(now)
	if _, unable := observedProblem(s, s.EffectiveRecord(), now); unable || s.Refusal().StoredPasswordRefused {
		return PasswordRefused
	}
	return PasswordUsable
}

// ReaderFailureCount returns the number of failed logins that readers have reported, which a newly started reader must count as its own. It
// returns 0 if another password was stored after the engine's last failed login, because readers must be able to try the new password.
func ReaderFailureCount(l lockout.Ledger, stored lockout.Subject) int {
	for _, c := range slices.Backward(l.Charges) {
		if c.Subject == stored {
			break
		}
		if c.Subject.IntegrationID == stored.IntegrationID {
			return 0
		}
	}
	return l.ReaderFailures
}

// MayCheckAfterReport reports whether to run a check when an application reports a refused login. Such reports cause at most one check per
// second, or one per minute while the pod does not answer.
func (s Snapshot) MayCheckAfterReport(now time.Time) bool {
	record := s.EffectiveRecord()
	gap := time.Second
	if record.InconclusiveCheckCount > 0 {
		gap = time.Minute
	}
	return s.PasswordState(now) == PasswordUsable && !now.Before(s.Integration.PausedUntil) && now.Sub(record.LastCheck).Abs() >= gap
}
