package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
)

// A LoginKind is a way to log in to a pod. Where the ways differ, code switches on the kind, so that the linter reports a missing case.
type LoginKind int

// The kinds of login.
const (
	LoginByPassword     LoginKind = iota
	LoginBySigner                 // a token that a signer has requested for the user
	LoginByClientSecret           // a token that the integration has requested with its own client secret
)

// TokenLoginKind returns how the integration gets tokens, or LoginByPassword if it gets none.
func (s Snapshot) TokenLoginKind() LoginKind {
	switch {
	case s.Integration.Client != nil:
		return LoginByClientSecret
	case s.Token != nil:
		return LoginBySigner
	}
	return LoginByPassword
}

// sendsToken reports whether the pod gets a token, and no password.
func (k LoginKind) sendsToken() bool {
	switch k {
	case LoginByPassword:
	case LoginBySigner, LoginByClientSecret:
		return true
	}
	return false
}

// AllowToken decides whether a token of this kind may be sent to the pod. It follows lockout.AllowToken, except that an operator may send a
// client secret's token even after lockout.MaxInARow refusals. Such a user has no password with which a person could reset Oracle's count of
// failed logins.
func (k LoginKind) AllowToken(l lockout.Ledger, by lockout.Initiator, now time.Time) lockout.Decision {
	decision := lockout.AllowToken(l, now)
	switch k {
	case LoginByPassword, LoginBySigner:
	case LoginByClientSecret:
		if by == lockout.ByOperator && decision.Denial == lockout.DenyRefusedInARow {
			return lockout.Decision{ChargeTo: by}
		}
	}
	return decision
}
