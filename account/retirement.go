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
	RetirementTooEarly     RetirementReadiness = "too_early"     // reads have not been recorded for long enough to know of a monthly job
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
	case UsageHistoryTooShort(s.Usage.RecordedSince, now):
		return RetirementTooEarly
	}

	// Retirement is not advised if applications follow rotations, because a rotation then repairs the password. The guard must also allow
	// a token, because retire/ verifies one first.
	denial := lockout.AllowToken(s.Ledger, now).Denial
	mayTest := denial == lockout.Allowed || denial == lockout.DenyInFlight
	if s.PasswordUnused(now) && !s.ApplicationsFollowRotations() && s.SupportsChangePasswordCmd() && mayTest {
		return RetirementAdvised
	}
	return RetirementPossible
}

// UsageHistoryTooShort reports whether reads of a password have been recorded for less than UsageWindow.
func UsageHistoryTooShort(since, now time.Time) bool {
	return since.IsZero() || now.Sub(since) < UsageWindow
}

// ShortUsageHistoryWarning is the warning for retiring a password whose reads were recorded only briefly.
const ShortUsageHistoryWarning = "reads of the password were watched for less than 35 days, so a monthly job may still need it, " +
	"and an application with its own copy never shows up: wait, unless you know that all applications use tokens"
