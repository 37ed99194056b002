package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
)

// This file decides whether an integration's logins are held. The lockout guard sees only the ledger, so this file adds the other facts,
// such as an unfinished rotation or the end of password logins.

// Hold returns the hold on password logins. Held is false if the integration has no password or Oracle has ended password logins.
func (s Snapshot) Hold(now time.Time) lockout.Hold {
	if s.Integration.NoPassword {
		return lockout.Hold{RefusedLogins: s.Ledger.RefusedTokens()}
	}
	hold := lockout.HoldOf(s.Ledger, s.Policy.Limits, now)
	if s.PasswordLoginsEnded() {
		hold.Held = false
		hold.Until = time.Time{}
	}
	return hold
}

// HeldIndefinitely reports whether the engine's logins stay blocked until an operator acts or a directory shows that they are safe.
func (s Snapshot) HeldIndefinitely(now time.Time) bool {
	return lockout.Allow(s.Ledger, s.Policy.Limits, lockout.ByEngine, now).Denial.NeedsOperator()
}

// CanBeReleased reports whether the engine has suspended password checks or token checks. An operator can then force a check by calling
// reconcile with action=release.
func (s Snapshot) CanBeReleased(now time.Time) bool {
	return s.Hold(now).Held || s.ChecksBarred() || s.TokenRecord().LastLoginResult == LoginRefused
}

// AllowRelease decides whether the login budgets allow the login of a release. It ignores denials that end by themselves or with the
// directory's next report, because an operator usually releases an account right after repairing it. Set outageEnded if another user's login
// shows that an outage is over; the release may then use the account's last attempt.
func AllowRelease(s Snapshot, countReset, outageEnded bool, now time.Time) lockout.Decision {
	ledger := s.Ledger
	if countReset {
		ledger = ledger.AfterCountReset(s.Policy.Limits, now)
	}

	by := s.releaseInitiator()
	if outageEnded {
		by = lockout.ByOperator
	}
	decision := lockout.Allow(ledger, s.Policy.Limits, by, now)
	if !s.Hold(now).Held && !s.Integration.Rotation.MayHaveChangedPassword() { // only a token is tested
		decision = s.TokenLoginKind().AllowToken(ledger, lockout.ByOperator, now)
	}

	if decision.Denial != lockout.DenyOperatorBudget && decision.Denial != lockout.DenyRefusedInARow {
		return lockout.Decision{ChargeTo: lockout.ByOperator}
	}
	return decision
}

// releaseInitiator returns the initiator of a release's login. That is normally ByRelease, which may not use the account's last attempt. If
// the login continues a rotation, the engine would send it anyway, so it is ByOperator, unless Oracle has refused the new password.
func (s Snapshot) releaseInitiator() lockout.Initiator {
	if r := s.Integration.Rotation; s.ChecksBarred() && (r.Phase != PhaseUnverified || r.NewPasswordRefusals == 0) {
		return lockout.ByOperator
	}
	return lockout.ByRelease
}

// ReleaseNeedsCountReset reports whether so many logins have failed in a row that a release is denied, unless the operator states with
// count_reset that Oracle's count is 0 again.
func (s Snapshot) ReleaseNeedsCountReset(now time.Time) bool {
	return lockout.Allow(s.Ledger, s.Policy.Limits, s.releaseInitiator(), now).Denial == lockout.DenyRefusedInARow
}

// WithoutEndedLock returns the snapshot with the account's lock cleared if the lock's duration has passed. The verdict, its advice, creds/
// and the time of the next check use this snapshot. Rotations and moves do not, because they trust an unlock only when the directory or a
// login has shown it.
func (s Snapshot) WithoutEndedLock(now time.Time) Snapshot {
	s.Ledger = s.Ledger.AsOf(s.Policy.Limits, now)
	return s
}

// ChecksBarred reports whether checks must not log in to this account, because an unfinished rotation may have replaced its password. Only
// that rotation may log in.
func (s Snapshot) ChecksBarred() bool {
	r := s.Integration.Rotation
	return r.MayHaveChangedPassword() && r.Pair == r.IsStandbyAccount
}
