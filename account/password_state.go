package account

import (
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
	PasswordRefused  PasswordState = "refused"  // Oracle refused it, or a login with it would fail or could lock the account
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
	if _, unable := observedProblem(s, s.EffectiveRecord(), now); unable || s.Refusal().StoredPasswordRefused || s.UnverifiedAtLastAttempt(now) {
		return PasswordRefused
	}
	return PasswordUsable
}

// UnverifiedAtLastAttempt reports whether the stored password has never logged in, and one more failed login could lock the account. If
// that password was mistyped, the first reader to send it would lock the account.
func (s Snapshot) UnverifiedAtLastAttempt(now time.Time) bool {
	return s.AllowLogin(lockout.ByOperator, now).AtLastAttempt() && !s.Integration.Rotation.StoredPasswordEverWorked && !s.ChecksBarred()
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
