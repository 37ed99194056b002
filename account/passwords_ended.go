package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// PasswordLoginsEnded reports whether Oracle seems to have turned off password logins: it refuses the user's password, accepts the user's
// token, and nothing else explains the refusal. This can be true before password_end_date, and false after it.
func (s Snapshot) PasswordLoginsEnded() bool {
	if s.Token == nil {
		return false
	}

	refusal := s.Refusal()
	switch {
	case !refusal.Charged, refusal.onlyReported(): // the engine must have seen the refusal
		return false
	case !s.tokenWorkedAround(refusal.last):
		return false
	case s.Ledger.ShowsProblem(), s.setElsewhere(): // the directory explains the refusal
		return false
	case s.othersLoggedIn():
		return false
	case s.Ledger.AwaitsRetry(s.Policy.Limits): // Oracle may still refuse the password because of a lock that has just ended
		return false
	case s.pastPasswordsEnd(s.TokenRecord().LastSuccess): // the date outweighs the weaker explanations below
		return true
	case s.storedRecord().UserRefused: // tokens failed along with the password, which points to the account
		return false
	}

	return !s.expired(refusal.last)
}

// tokenWorkedAround reports whether a token worked after the given time, or shortly before it with no refusal since.
func (s Snapshot) tokenWorkedAround(at time.Time) bool {
	token := s.TokenRecord()
	return token.LastSuccess.After(at) || (token.Login == LoginAccepted && !token.LastSuccess.Before(at.Add(-keyRetry)))
}

// pastPasswordsEnd reports whether password_end_date had been reached at the given time.
func (s Snapshot) pastPasswordsEnd(at time.Time) bool {
	return !s.PasswordsEnd.IsZero() && !at.Before(s.PasswordsEnd)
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
