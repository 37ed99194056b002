package account

import (
	"cmp"
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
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
	return lockout.Forecast(s.Ledger, s.Policy.Limits, lockout.ByEngine, now).NeedsOperator()
}

// tokenChecksStopped reports whether the guard lets no check send a token until a person acts.
func (s Snapshot) tokenChecksStopped(now time.Time) bool {
	return lockout.AllowToken(s.Ledger, now).AtLastAttempt()
}

// CanBeReleased reports whether the engine has suspended password checks or token checks. An operator can then force a check by calling
// reconcile with action=release.
func (s Snapshot) CanBeReleased(now time.Time) bool {
	return s.Hold(now).Held || s.ChecksBarred() || s.TokenRecord().LastLoginResult == LoginRefused ||
		(s.Integration.OnlyTokens() && s.tokenChecksStopped(now))
}

// HeldWithEndedPassword reports whether a release would send a password that a directory shows as expired or replaced.
func (s Snapshot) HeldWithEndedPassword(now time.Time) bool {
	return s.Hold(now).Held && !s.ChecksBarred() && s.DirectoryShowsPasswordEnded()
}

// AllowRelease returns the guard's decision on the login of a release, from the directory's last report. It ignores a login in flight,
// which ends within a minute.
func (s Snapshot) AllowRelease(countReset bool, now time.Time) lockout.Decision {
	if countReset {
		s.Ledger = s.Ledger.AfterCountReset(s.Policy.Limits, now)
	}

	decision := s.AllowLogin(lockout.ByOperator, now)
	if s.releasesOnlyToken(now) {
		decision = s.TokenLoginKind().AllowToken(s.Ledger, lockout.ByOperator, now)
	}
	if decision.Denial == lockout.DenyInFlight {
		return lockout.Decision{ChargeTo: lockout.ByOperator}
	}
	return decision
}

// AllowLogin returns the guard's forecast for the account's next login with a password. During a rotation, that is the rotation's login.
func (s Snapshot) AllowLogin(by lockout.Initiator, now time.Time) lockout.Decision {
	ledger := s.Ledger
	if s.ChecksBarred() {
		ledger = s.Integration.Rotation.progress().LedgerForNewPassword(ledger)
	}
	return lockout.Forecast(ledger, s.Policy.Limits, by, now)
}

// releasesOnlyToken reports whether a release is needed only for the account's tokens.
func (s Snapshot) releasesOnlyToken(now time.Time) bool {
	return !s.Hold(now).Held && !s.ChecksBarred()
}

// OnlySpareAttemptLeft reports whether the guard allows a release, after whose failure the account would need a reset of Oracle's count.
func (s Snapshot) OnlySpareAttemptLeft(now time.Time) bool {
	spare := s.Ledger.AtSpareAttempt()
	if s.releasesOnlyToken(now) {
		spare = s.TokenLoginKind() == LoginBySigner && s.Ledger.NextFailureStopsTokens()
	}
	return spare && s.AllowRelease(false, now).Denial == lockout.Allowed
}

// CompareForRelease orders the accounts of a pod for its release. Those that can best afford a failure come first. Among equals, the one that
// worked last is the least likely to have a problem of its own.
func CompareForRelease(a, b Snapshot) int {
	return cmp.Or(cmp.Compare(a.Ledger.FailedLogins(), b.Ledger.FailedLogins()), b.lastSuccess().Compare(a.lastSuccess()))
}

// LoggedInSince reports whether a check with the password or a token has succeeded at or after the given time.
func (s Snapshot) LoggedInSince(at time.Time) bool { return !s.lastSuccess().Before(at) }

func (s Snapshot) lastSuccess() time.Time {
	return clock.Later(s.EffectiveRecord().LastSuccess, s.TokenRecord().LastSuccess)
}

// ReleaseNeedsCountReset reports whether so many logins have failed in a row that a release is denied, unless the operator states with
// count_reset that Oracle's count is 0 again.
func (s Snapshot) ReleaseNeedsCountReset(now time.Time) bool {
	return s.AllowLogin(lockout.ByOperator, now).Denial == lockout.DenyRefusedInARow
}

// RotationNeedsCountReset reports whether so many logins have failed in a row that the guard would not let a rotation verify its new password.
func (s Snapshot) RotationNeedsCountReset(now time.Time) bool {
	rotating := s.AccountToRotate()
	if !rotating.ChecksBarred() && s.Integration.Rotation.Method == MethodDirectory {
		rotating.Ledger = rotating.Ledger.ForRotatedPassword()
	}
	return rotating.ReleaseNeedsCountReset(now)
}

// WithoutEndedLock returns the snapshot with the account's lock cleared if the lock's duration has passed. The verdict, its advice, creds/
// and the time of the next check use this snapshot. Rotations and moves do not, because they trust an unlock only when the directory or a
// login has shown it. A watched user's lock stays too, because no login could confirm its end.
func (s Snapshot) WithoutEndedLock(now time.Time) Snapshot {
	if !s.Integration.Watched {
		s.Ledger = s.Ledger.AsOf(s.Policy.Limits, now)
	}
	return s
}

// ChecksBarred reports whether checks must not log in to this account, because an unfinished rotation may have replaced its password. Only
// that rotation may log in.
func (s Snapshot) ChecksBarred() bool {
	r := s.Integration.Rotation
	return r.MayHaveChangedPassword() && r.Pair == r.IsStandbyAccount
}
