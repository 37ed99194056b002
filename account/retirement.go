package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
)

// A RetirementReadiness says whether an integration can do without its password. The advice, the path retire/, and the agent's reminders
// and status page all depend on it.
type RetirementReadiness string

// The levels of readiness, from the least ready for retirement to the most.
const (
	RetirementNeedsTokens  RetirementReadiness = "needs_tokens"  // no token has accessed a module, or tokens fail
	RetirementRead         RetirementReadiness = "recently_read" // an application has read the password within UsageWindow
	RetirementTokensUnread RetirementReadiness = "tokens_unread" //nolint:gosec // a code: no token was read within UsageWindow
	RetirementTooEarly     RetirementReadiness = "too_early"     // the password is unused, but the move to tokens is not proved yet
	RetirementPossible     RetirementReadiness = "possible"
	RetirementAdvised      RetirementReadiness = "advised" // retiring the password is advised instead of repairing it
)

// RetirementReadiness decides whether to retire the stored password. It ignores that an integration is disabled, so that a
// leaked password can be removed.
func (s Snapshot) RetirementReadiness(now time.Time) RetirementReadiness {
	s = s.WithoutEndedLock(now)
	s.Integration.Disabled = false
	switch {
	case !s.TokenAccessedModule() || judgeToken(s, now).critical():
		return RetirementNeedsTokens
	case InUse(s.Usage.PasswordReadAt, now):
		return RetirementRead
	case !s.TokensInUse(now):
		return RetirementTokensUnread
	case !s.MoveProved(now):
		return RetirementTooEarly
	case s.retirementSparesRepair(now):
		return RetirementAdvised
	}
	return RetirementPossible
}

// AdvisesRetirement reports whether the status advises retiring the password instead of repairing it. For a password that no longer works,
// that needs no proved move, because an application with a copy has already lost its access. Reads must then have been recorded for
// UsageWindow, to know of a monthly job.
func (s Snapshot) AdvisesRetirement(now time.Time) bool {
	if readiness := s.RetirementReadiness(now); readiness != RetirementTooEarly {
		return readiness == RetirementAdvised
	}

	knowsReaders := !s.Usage.RecordedSince.IsZero() && !InUse(s.Usage.RecordedSince, now)
	broken := s.Refusal().StoredPasswordRefused || s.OnlyPasswordGetsErrors(now)
	return knowsReaders && broken && s.WithoutEndedLock(now).retirementSparesRepair(now)
}

// retirementSparesRepair reports whether retiring an unused password is less work than repairing it. It is not if applications follow
// rotations, because a rotation then repairs the password. The guard must also allow a token, because retire/ verifies one first.
func (s Snapshot) retirementSparesRepair(now time.Time) bool {
	denial := lockout.AllowToken(s.Ledger, now).Denial
	mayTest := denial == lockout.Allowed || denial == lockout.DenyInFlight
	return s.PasswordUnused(now) && !s.ApplicationsFollowRotations() && s.SupportsChangePasswordCmd() && mayTest
}
