package account

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// TokenChecksSuspended reports whether token checks are suspended until a password login succeeds. Refused tokens and failed logins
// share one limit (lockout.MaxInARow), so sending more tokens could leave no attempts for retrying the password.
func (s Snapshot) TokenChecksSuspended() bool {
	tokensOutlivedPassword := slices.ContainsFunc(s.Ledger.Charges, func(c lockout.Charge) bool { return c.TokenAcceptedLater })
	return s.AccessKind() == AccessBoth && s.Ledger.RefusedTokens() > 0 && !tokensOutlivedPassword
}

// NextTokenCheckAt returns the time of the next token check: the scheduled time, or an hour after a failure. If the pod refuses tokens,
// the delays grow, because refusals may count towards a lock.
func (s Snapshot) NextTokenCheckAt(now time.Time) time.Time {
	if s.Token == nil {
		return time.Time{}
	}

	due := s.NextCheckSlot(now)
	switch r := s.TokenRecord(); {
	case s.Token.Record.Subject != s.TokenSubject(): // The last token check was for another user, pod, signer or client secret.
		swapped := s.Standby != nil && s.Token.Record.Subject.IntegrationID == s.Integration.ID
		if swapped { // the accounts of the pair have swapped, so check the new user's token
			due = now
		}
	// The last check hit the rate limit or ran out of time, or a reader's request or a lookup has made a check due.
	case !r.TokenRetryAt.IsZero():
		due = clock.Earlier(due, r.TokenRetryAt)
	case s.signerRecovered():
		due = clock.Earlier(due, s.Token.Signer.Health.Since)
	case s.TokenChecksSuspended(): // The remaining attempts are kept for the password, so no check comes early.
	case r.LastLoginResult == LoginRefused:
		due = s.refusedTokenCheckAt(r, due, now)
	// A client secret has no signer whose key tests would show whether the domain's outage lasts, so an early check has to.
	case s.UnreachableDomainURL() != "" && r.InconclusiveCheckCount < s.Policy.FailureThreshold:
		due = clock.Earlier(due, r.LastCheck.Add(LastingFaultThreshold))
	case r.FailureReason == ReasonTokenDenied || r.InconclusiveCheckCount > 0:
		due = clock.Earlier(due, r.LastCheck.Add(keyRetryDelay))
	}

	return clock.Later(due, s.Integration.PausedUntil)
}

// refusedTokenCheckAt returns the time of the next check after the pod refused a token. The scheduled time is slot.
func (s Snapshot) refusedTokenCheckAt(r Record, slot, now time.Time) time.Time {
	decision := lockout.AllowToken(s.Ledger, now)
	switch {
	case r.LastCheck.After(now.Add(clock.MaxStep)): // LastCheck was written by a clock that was ahead, so no backoff can count from it.
	case decision.Denial == lockout.Allowed, decision.Denial == lockout.DenyInFlight:
		return clock.Later(s.tokenBackoffEndsAt(r), decision.Until)
	case s.Integration.Directory != "": // The check also looks the user up, which may show that another token is safe to send.
		return clock.Later(slot, s.tokenBackoffEndsAt(r))
	}
	return slot // Checks stay on schedule, and the guard decides whether they send a token to the pod.
}

// tokenBackoffEndsAt returns when to send another token to a pod that refused the last one: after 1, 5 and then 25 hours. The delay drops
// to an hour if the signer has recovered since.
func (s Snapshot) tokenBackoffEndsAt(r Record) time.Time {
	const (
		longer  = 5
		longest = 3
	)
	pause := keyRetryDelay
	for range min(s.Ledger.RefusedTokens(), longest) - 1 {
		pause *= longer
	}

	at := r.LastCheck.Add(pause)
	if health := s.Token.Signer.Health; health.State == SignerOK && health.Since.After(r.LastCheck) {
		at = clock.Earlier(at, clock.Later(health.Since, r.LastCheck.Add(keyRetryDelay)))
	}
	return at
}
