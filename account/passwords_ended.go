package account

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// PasswordLoginsEnded reports whether Oracle seems to have turned off password logins: it refuses the user's password, accepts the user's
// token, and nothing else explains the refusal. This can be true before password_end_date, and false after it.
func (s Snapshot) PasswordLoginsEnded() bool {
	if s.Token == nil || s.Integration.NoPassword || s.refusalOnlyReported() {
		return false
	}
	at, refused := s.Ledger.refusalOf(s.Integration.Subject())
	token := s.TokenRecord()
	worked := token.Login == LoginAccepted && !token.LastSuccess.Before(at.Add(-keyRetry)) ||
		token.LastSuccess.After(at) // the token worked after the password was refused, even if it fails now
	past := !s.PasswordsEnd.IsZero() && !token.LastSuccess.Before(s.PasswordsEnd)
	if !refused || !worked || s.Ledger.explained(past || s.Ledger.budgetSpent(s.Policy) || s.Ledger.inARowSpent(time.Time{})) ||
		s.setElsewhere() || s.othersLoggedIn() {
		return false
	}
	return past || !s.own().UserRefused && !s.expired(at)
}

// othersLoggedIn reports whether another user has logged in to the pod by password since this password was first refused.
func (s Snapshot) othersLoggedIn() bool {
	return slices.ContainsFunc(s.Ledger.Charges, func(c Charge) bool {
		return c.State == ChargeRefused && c.For == s.Integration.Subject() && s.PodLogin.After(c.Time)
	})
}

// explained reports whether a refused password has an ordinary explanation: a directory shows a problem with the account, or the
// account was unlocked and the login has yet to be retried. If noRetry is set, an unlock does not count.
func (l Ledger) explained(noRetry bool) bool {
	status, fresh := l.Evidence()
	return fresh && hasProblem(status) || !noRetry && !l.Lifted.IsZero()
}

// triedAgainAt returns when to retry the password after Oracle seems to have turned off password logins. A locked account has the
// same symptoms, so the retry waits until even the longest lock would have expired.
func (s Snapshot) triedAgainAt() time.Time {
	at, _ := s.Ledger.refusalOf(s.Integration.Subject())
	return at.Add(longestLock + clock.MaxStep + s.Policy.UnlockDelay)
}

// PasswordChecksSuspended reports whether Oracle seems to have turned off password logins and now refuses the user's tokens too. The
// account may be locked in that case, so the password is not checked until tokens work again.
func (s Snapshot) PasswordChecksSuspended() bool { return s.PasswordLoginsEnded() && s.userRefused() }

// userRefused reports whether the identity domain refuses to issue a token for the user, or the pod refuses the user's token.
func (s Snapshot) userRefused() bool {
	r := s.TokenRecord()
	return s.Token != nil && (r.Login == LoginRefused || r.Cause == ReasonTokenDenied)
}
