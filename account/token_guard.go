package account

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// TokenYields reports whether token checks are suspended until a password login succeeds. Refused tokens and failed logins share one limit
// (maxInARow), so sending more tokens could leave no attempts for retrying the password.
func (s Snapshot) TokenYields() bool {
	tokensOutlivedPassword := slices.ContainsFunc(s.Ledger.Charges, func(c Charge) bool { return c.TokenSince })
	return s.Access() == AccessBoth && s.Ledger.refusedTokens() > 0 && !tokensOutlivedPassword
}

// TokenDueAt returns the time of the next token check: the scheduled time, or an hour after a failure. If the pod refuses tokens,
// the delays grow, because refusals may count towards a lock.
func (s Snapshot) TokenDueAt(now time.Time) time.Time {
	if s.Token == nil {
		return time.Time{}
	}

	due := s.NextSlot(now)
	switch r := s.TokenRecord(); {
	case s.Token.Record.Of != s.TokenSubject():
		if s.Standby != nil && s.Token.Record.Of.IntegrationID == s.Integration.ID { // the accounts of the pair have swapped, so check the new user's token
			due = now
		}
	case !r.RetryAt.IsZero():
		due = clock.Earlier(due, r.RetryAt)
	case s.signerRecovered():
		due = clock.Earlier(due, s.Token.Signer.Health.Since)
	case s.TokenYields():
	case r.Login == LoginRefused:
		decision := AllowToken(s.Ledger, now)
		if decision.Denial == Allowed || decision.Denial == DenyInFlight {
			due = clock.Later(s.freshTokenAt(r), decision.Until)
		} else if s.Integration.Directory != "" { // a directory lookup may show that it is safe to send another token
			due = clock.Later(due, s.freshTokenAt(r))
		} // without a directory, checks stay on schedule but do not send a token to the pod
	case r.Cause == ReasonTokenDenied || r.Failures > 0:
		due = clock.Earlier(due, r.LastCheck.Add(keyRetry))
	}

	return clock.Later(due, s.Integration.PausedUntil)
}

// freshTokenAt returns when to send another token to a pod that refused the last one: after 1, 5 and then 25 hours. The delay drops
// to an hour if the signer has recovered since.
func (s Snapshot) freshTokenAt(r Record) time.Time {
	const (
		longer  = 5
		longest = 3
	)
	pause := keyRetry
	for range min(s.Ledger.refusedTokens(), longest) - 1 {
		pause *= longer
	}

	at := r.LastCheck.Add(pause)
	if health := s.Token.Signer.Health; health.State == SignerOK && health.Since.After(r.LastCheck) {
		at = clock.Earlier(at, clock.Later(health.Since, r.LastCheck.Add(keyRetry)))
	}
	return at
}

// AllowToken decides whether a fresh access token may be sent to the pod. Oracle might count refused tokens towards a lock, so they are
// limited like failed logins. Failures before the last accepted token do not count. A hold on password logins does not block tokens,
// because a token check shows whether the password or the account is at fault.
func AllowToken(l Ledger, now time.Time) Decision {
	if end := l.InFlightUntil(now); now.Before(end) {
		return Decision{Denial: DenyInFlight, Until: end}
	}
	if l.observedDenial() == DenyLastAttempt {
		return Decision{Denial: DenyLastAttempt}
	}
	if l.refusedSinceToken() >= maxInARow && !l.sparesToken() {
		return Decision{Denial: DenyInARow}
	}
	return Decision{By: ByEngine}
}

// TokenNeedsLookup reports whether the account may be so close to a lock that the directory must be asked before sending a token.
func (l Ledger) TokenNeedsLookup() bool {
	return l.observedDenial() == DenyLastAttempt || l.refusedSinceToken() >= maxInARow
}

// refusedSinceToken counts refused or unanswered logins and tokens since the pod last accepted a token or the last lock ended.
func (l Ledger) refusedSinceToken() int {
	n := 0
	unlocked := l.lockEnds()
	for _, c := range l.Charges {
		if !c.TokenSince && !c.Time.Before(unlocked) {
			n++
		}
	}
	return n
}

// sparesToken reports whether the account is far enough from a lock to risk a refused token. It trusts the directory's failure count only
// if the directory is known to record this user's logins.
func (l Ledger) sparesToken() bool {
	left, known := l.attemptsLeft()
	return known && l.DirectorySeesLogins && left > sparedAttempts
}

// WithTokenOutcome returns the ledger after a token check. An accepted token clears earlier token refusals and allows further tokens.
// Failed password logins stay in the ledger, because Oracle may still count them.
func (l Ledger) WithTokenOutcome(charge Charge, login oracle.LoginResult, now time.Time) Ledger {
	l = l.Refunded(charge.ID)
	switch login {
	case oracle.LoginRefused:
		charge.State = ChargeRefused
		charge.Time = now
		charge.Deadline = clock.Earlier(charge.Deadline, now)
		l.Charges = append(l.Charges, charge)
		if l.refusedTokens() > maxInARow { // the limit can be exceeded if a directory showed attempts left; drop the oldest refusal
			first := slices.IndexFunc(l.Charges, func(c Charge) bool { return c.Token })
			l.Charges = slices.Delete(l.Charges, first, first+1)
		}
	case oracle.LoginAccepted:
		l = l.withoutTokens()
		for i := range l.Charges {
			l.Charges[i].TokenSince = true
		}
	case oracle.LoginUnanswered, oracle.LoginUnproved:
	}

	return l
}

func (l Ledger) refusedTokens() int {
	n := 0
	for _, c := range l.Charges {
		if c.Token && c.State == ChargeRefused {
			n++
		}
	}
	return n
}

func (l Ledger) withoutTokens() Ledger {
	for _, c := range l.Charges {
		if c.Token {
			l = l.Refunded(c.ID)
		}
	}
	return l
}
