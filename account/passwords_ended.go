package account

import (
	"cmp"
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// PasswordLoginsEnded reports whether Oracle seems to have turned off password logins: it refuses the user's password, accepts the user's
// token, and nothing else explains the refusal. This can be true before password_end_date, and false after it.
func (s Snapshot) PasswordLoginsEnded() bool {
	if s.Token == nil {
		return false
	}

	refusal := s.Refusal()
	switch {
	case !refusal.Charged, refusal.OnlyReported(): // the engine must have seen the refusal
		return false
	case !s.tokenWorkedAround(refusal.last):
		return false
	case s.Ledger.ShowsProblem(), s.setElsewhere(): // the directory explains the refusal
		return false
	case s.othersLoggedIn():
		return false
	case s.Ledger.AwaitsRetry(s.Policy.Limits): // Oracle may still refuse the password because of a lock that has just ended
		return false
	case s.PastPasswordsEnd(s.TokenRecord().LastSuccess): // the date outweighs the weaker explanations below
		return true
	case s.storedRecord().UserRefused: // tokens failed along with the password, which points to the account
		return false
	}

	return !s.PasswordExpired(refusal.last)
}

// PasswordLoginsMayHaveEnded reports whether the end of password logins may be why Oracle rejects a user who has no signer. Without a
// token, only password_end_date points to that cause.
func (s Snapshot) PasswordLoginsMayHaveEnded(now time.Time) bool {
	return s.Token == nil && s.rejectedNearDeadline(now)
}

// SuspectsPasswordLoginsEnded is like PasswordLoginsMayHaveEnded, for any user. If tokens fail as well, the user is the likelier cause.
func (s Snapshot) SuspectsPasswordLoginsEnded(now time.Time) bool {
	if s.NearPasswordsEnd(now) && s.PasswordLoginsEnded() {
		return true
	}
	return (s.Token == nil || s.TokenRecord().Login == LoginAccepted) && s.rejectedNearDeadline(now)
}

// RotationFutile reports whether Oracle would probably reject a new password too. Before password_end_date, that is too unlikely to
// withhold a rotation.
func (s Snapshot) RotationFutile(now time.Time) bool {
	return s.PastPasswordsEnd(now) && s.SuspectsPasswordLoginsEnded(now)
}

// rejectedNearDeadline reports whether password_end_date is near or has passed, Oracle rejects the stored password or that of an unfinished
// rotation, and nothing points to another cause.
func (s Snapshot) rejectedNearDeadline(now time.Time) bool {
	if !s.NearPasswordsEnd(now) {
		return false
	}

	r := s.Integration.Rotation
	rejected := s
	switch {
	case s.Refusal().Refused:
	case r.Refusals > 0:
		rejected = s.AccountToRotate()
	default:
		return false
	}

	// The logins of a rotation are not charged to the stored password.
	l := rejected.WithoutEndedLock(now).Ledger
	since := cmp.Or(rejected.Refusal().first, lockout.HoldOf(l, s.Policy.Limits, now).Since)
	setByRotation := rejected.Integration.Rotation.Standby == r.Pair && (r.Refusals > 0 || r.Error == NotProved)
	switch {
	case !l.RefusedSince(l.UnblockedAt): // an unlock has followed the rejection
		return false
	case l.ShowsProblem(), rejected.setElsewhere() && !setByRotation: // the directory explains it
		return false
	}
	return !s.PodLogin.After(since) && !rejected.directoryLoggedInAfter(since)
}

// directoryLoggedInAfter reports whether a fusion directory, which logs in by password, has looked the user up after the given time.
func (s Snapshot) directoryLoggedInAfter(at time.Time) bool {
	_, observed, _ := s.UserStatus()
	return s.Integration.DirectoryKind == oracle.FusionDirectory && observed.After(at)
}

// tokenWorkedAround reports whether a token worked after the given time, or shortly before it with no refusal since.
func (s Snapshot) tokenWorkedAround(at time.Time) bool {
	token := s.TokenRecord()
	return token.LastSuccess.After(at) || (token.Login == LoginAccepted && !token.LastSuccess.Before(at.Add(-keyRetry)))
}

// PastPasswordsEnd reports whether password_end_date had been reached at the given time.
func (s Snapshot) PastPasswordsEnd(at time.Time) bool {
	return !s.PasswordsEnd.IsZero() && !at.Before(s.PasswordsEnd)
}

// earlyEnd is how long before password_end_date a pod may end password logins. Oracle updates test pods two weeks before production.
const earlyEnd = 30 * Day

// NearEnd reports whether a rejection at the given time may come from an end of password logins that is announced for end. Before that
// date, the expiry of a password is the likelier cause.
func NearEnd(end time.Time, expired bool, at time.Time) bool {
	return reached(end, at) || (!end.IsZero() && !expired && !at.Before(end.Add(-earlyEnd)))
}

// NearPasswordsEnd is like NearEnd, for the mount's password_end_date and the stored password.
func (s Snapshot) NearPasswordsEnd(at time.Time) bool {
	return NearEnd(s.PasswordsEnd, s.PasswordExpired(at), at)
}

// othersLoggedIn reports whether another user has logged in to the pod by password since this password was first refused.
func (s Snapshot) othersLoggedIn() bool {
	refusal := s.Refusal()
	return refusal.Charged && s.PodLogin.After(refusal.first)
}

// triedAgainAt returns when to retry the password after Oracle seems to have turned off password logins. A locked account has the
// same symptoms, so the retry waits until even the longest lock would have expired.
func (s Snapshot) triedAgainAt() time.Time {
	return s.Refusal().last.Add(lockout.LongestLock + clock.MaxStep + s.Policy.UnlockDelay)
}

// PasswordChecksSuspended reports whether Oracle seems to have turned off password logins and now refuses the user's tokens too. The
// account may be locked in that case, so the password is not checked until tokens work again.
func (s Snapshot) PasswordChecksSuspended() bool { return s.PasswordLoginsEnded() && s.userRefused() }

// userRefused reports whether the identity domain refuses to issue a token for the user, or the pod refuses the user's token.
func (s Snapshot) userRefused() bool {
	r := s.TokenRecord()
	return s.Token != nil && (r.Login == LoginRefused || r.Cause == ReasonTokenDenied)
}

// tokensPointToUser reports whether the user's tokens are refused for a reason that may concern the user. An identity domain that rejects
// the signer's application or scope says nothing about its users.
func (s Snapshot) tokensPointToUser() bool {
	if !s.userRefused() {
		return false
	}

	refusal := s.Token.Signer.Health.Refusal
	return s.TokenRecord().Login == LoginRefused || refusal == oracle.NotRefused || refusal.MayConcernUser()
}
