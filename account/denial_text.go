package account

import (
	"fmt"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// Denied returns the message for a login that the guard does not allow.
func Denied(d Decision) string {
	switch d.Denial {
	case DenyInFlight:
		return fmt.Sprintf("another login of this user may be running until %s, and only one may run at a time", clock.Stamp(d.Until))
	case DenyHeld:
		return fmt.Sprintf("Oracle refused the last login, so the engine does not log in again until %s, "+
			"or until another password is written",
			clock.Stamp(d.Until))
	case DenyWaits:
		return "Oracle refused the last logins, so the engine waits for another password, or for reconcile with action=release"
	case DenyUnanswered:
		return "the last logins got no answer and may count as failed, so the engine waits for reconcile with action=release"
	case DenyRejected:
		return fmt.Sprintf("Oracle refused this password before, and the engine does not try it again until %s: "+
			"write the right one; if this one is right and the account was unlocked since, "+
			"store it with verify_connection=false, then write reconcile with action=release",
			clock.Stamp(d.Until))
	case DenyLocked:
		return "the directory shows that the account is locked: unlock it in Fusion's Security Console or in the identity " +
			"domain, and the engine logs in again after it has seen that; " +
			"if the directory is wrong, remove it from the integration"
	case DenyLastAttempt:
		return "the directory shows that one more failed login locks the account: " +
			"find the other client whose logins fail, then unlock the account or sign in once with the right password; " +
			"if the directory is wrong, remove it from the integration"
	case DenyUnable:
		return "the directory shows a reason why the login would fail: read the status"
	case DenyUnlocked:
		return fmt.Sprintf("the account was unlocked or activated recently and Oracle's API may still refuse it, "+
			"so the engine waits until %s (unlock_delay)",
			clock.Stamp(d.Until))
	case DenyRotating:
		if d.Until.IsZero() {
			return "a rotation is not finished, and it is unclear which password is valid: read the status"
		}
		return fmt.Sprintf("a rotation is running, and the engine finds out which password is valid after %s", clock.Stamp(d.Until))
	case DenyInARow:
		return inARow("reconcile with")
	case DenyReplaced:
		return fmt.Sprintf("a rotation replaced this password on %s, and another one has worked since", clock.Stamp(d.Since))
	case DenyPeopleBudget:
		return fmt.Sprintf("operator_login_budget is used up, and one more failed login could lock the account: try again after %s", clock.Stamp(d.Until))
	case Allowed:
	}
	return ""
}

// inARow returns the message for logins blocked after maxInARow failures. It tells the operator to end the block by writing to path.
func inARow(path string) string {
	return fmt.Sprintf("the last %d logins failed or got no answer, and about five lock an account; "+
		"unlock it in Oracle, or sign in once with the right password, so that Oracle counts from 0 again, "+
		"then write %s action=release count_reset=true",
		maxInARow, path)
}
