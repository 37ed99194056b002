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
	case !s.tokenWorkedNearOrAfter(refusal.lastRefusedAt):
		return false
	case s.Ledger.ShowsProblem(), s.refusedAfterOutsideChange(): // the directory explains the refusal
		return false
	case s.otherUserLoginSinceRefusal():
		return false
	case s.Ledger.AwaitsRetryAfterUnlock(s.Policy.Limits): // Oracle may still refuse the password because of a lock that has just ended
		return false
	// After password_end_date, the end of password logins is likelier than the causes below.
	case s.PastPasswordLoginsEnd(s.TokenRecord().LastSuccess):
		return true
	case s.storedRecordForSubject().TokenAlsoRefused: // tokens were refused too, which suggests a problem with the account
		return false
	}

	return !s.PasswordExpired(refusal.lastRefusedAt)
}

// PasswordLoginsMayHaveEnded reports whether the end of password logins may be why Oracle rejects a user who has no signer. Without a token
// to compare with, the only evidence is that password_end_date is near or has passed.
func (s Snapshot) PasswordLoginsMayHaveEnded(now time.Time) bool {
	return s.Token == nil && s.rejectedNearDeadline(now)
}

// SuspectsPasswordLoginsEnded reports whether password_end_date is near or has passed, and the end of password logins may be why Oracle
// rejects the user, who may have a signer. If the user's tokens fail as well, a problem with the account is the likelier cause.
func (s Snapshot) SuspectsPasswordLoginsEnded(now time.Time) bool {
	if s.NearPasswordLoginsEnd(now) && s.PasswordLoginsEnded() {
		return true
	}
	return (s.Token == nil || s.TokenRecord().LastLoginResult == LoginAccepted) && s.rejectedNearDeadline(now)
}

// AnyPasswordLikelyRefused reports whether Oracle would probably reject a new password too, because it seems to have ended password logins. It is
// false before password_end_date, when that cause is too unlikely to justify withholding a rotation.
func (s Snapshot) AnyPasswordLikelyRefused(now time.Time) bool {
	return s.PastPasswordLoginsEnd(now) && s.SuspectsPasswordLoginsEnded(now)
}

// rejectedNearDeadline reports whether password_end_date is near or has passed, Oracle rejects the stored password or that of an unfinished
// rotation, and nothing points to another cause.
func (s Snapshot) rejectedNearDeadline(now time.Time) bool {
	if !s.NearPasswordLoginsEnd(now) {
		return false
	}

	r := s.Integration.Rotation
	rejected := s
	switch {
	case s.Refusal().StoredPasswordRefused:
	case r.NewPasswordRefusals > 0:
		rejected = s.AccountToRotate()
	default:
		return false
	}

	// The logins of a rotation are not charged to the stored password, so their rejection is dated by the start of the hold.
	l := rejected.WithoutEndedLock(now).Ledger
	since := cmp.Or(rejected.Refusal().firstRefusedAt, lockout.HoldOf(l, s.Policy.Limits, now).FirstFailedLoginAt)
	setByRotation := rejected.Integration.Rotation.IsStandbyAccount == r.Pair && (r.NewPasswordRefusals > 0 || r.Error == NotProved)
	switch {
	case !l.RefusedSince(l.UnblockedAt): // an unlock has followed the rejection
		return false
	case l.ShowsProblem(), rejected.refusedAfterOutsideChange() && !setByRotation: // the directory explains the rejection
		return false
	}
	return !s.PodPasswordLoginAt.After(since) && !rejected.directoryPasswordWorkedAfter(since)
}

// directoryPasswordWorkedAfter reports whether a fusion directory, which logs in by password, has looked the user up after the given time.
func (s Snapshot) directoryPasswordWorkedAfter(at time.Time) bool {
	_, observed, _ := s.UserStatus()
	return s.Integration.DirectoryKind == oracle.FusionDirectory && observed.After(at)
}

// tokenWorkedNearOrAfter reports whether a token worked after the given time, or shortly before it with no refusal since.
func (s Snapshot) tokenWorkedNearOrAfter(at time.Time) bool {
	token := s.TokenRecord()
	return token.LastSuccess.After(at) || (token.LastLoginResult == LoginAccepted && !token.LastSuccess.Before(at.Add(-keyRetryDelay)))
}

// PastPasswordLoginsEnd reports whether password_end_date had been reached at the given time.
func (s Snapshot) PastPasswordLoginsEnd(at time.Time) bool {
	return reached(s.PasswordLoginsEndAt, at)
}

// passwordLoginsEndMargin is how long before password_end_date a pod may end password logins. Oracle updates test pods two
// weeks before production.
const passwordLoginsEndMargin = 30 * Day

// NearPasswordLoginsEnd reports whether the end of password logins, announced for the date end, may explain a rejection at the given time.
// That is so from end on, and within passwordLoginsEndMargin before it unless the password has expired, which is then the likelier cause.
func NearPasswordLoginsEnd(end time.Time, expired bool, at time.Time) bool {
	return reached(end, at) || (!end.IsZero() && !expired && !at.Before(end.Add(-passwordLoginsEndMargin)))
}

// NearPasswordLoginsEnd reports whether the end of password logins, announced for the mount's password_end_date, may explain a rejection of
// the stored password at the given time.
func (s Snapshot) NearPasswordLoginsEnd(at time.Time) bool {
	return NearPasswordLoginsEnd(s.PasswordLoginsEndAt, s.PasswordExpired(at), at)
}

// otherUserLoginSinceRefusal reports whether another user has logged in to the pod by password since this password was first refused.
func (s Snapshot) otherUserLoginSinceRefusal() bool {
	refusal := s.Refusal()
	return refusal.Charged && s.PodPasswordLoginAt.After(refusal.firstRefusedAt)
}

// endedLoginsRetryAt returns when to retry the password after Oracle seems to have turned off password logins. A locked account has the
// same symptoms, so the retry waits until even the longest lock would have expired.
func (s Snapshot) endedLoginsRetryAt() time.Time {
	return s.Refusal().lastRefusedAt.Add(lockout.LongestLock + clock.MaxStep + s.Policy.UnlockDelay)
}

// PasswordChecksAwaitTokens reports whether Oracle seems to have turned off password logins and now refuses the user's tokens too. The
// account may be locked in that case, so the password is not checked until tokens work again.
func (s Snapshot) PasswordChecksAwaitTokens() bool {
	return s.PasswordLoginsEnded() && s.userTokenRefused()
}

// userTokenRefused reports whether the identity domain refuses to issue a token for the user, or the pod refuses the user's token.
func (s Snapshot) userTokenRefused() bool {
	r := s.TokenRecord()
	return s.Token != nil && (r.LastLoginResult == LoginRefused || r.FailureReason == ReasonTokenDenied)
}

// tokenRefusalMayConcernUser reports whether the user's tokens are refused for a reason that may concern the user. An identity domain that rejects
// the signer's application or scope says nothing about its users.
func (s Snapshot) tokenRefusalMayConcernUser() bool {
	if !s.userTokenRefused() {
		return false
	}

	refusal := s.Token.Signer.Health.Refusal
	return s.TokenRecord().LastLoginResult == LoginRefused || refusal == oracle.NotRefused || refusal.MayConcernUser()
}
