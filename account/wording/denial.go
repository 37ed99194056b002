package wording

import (
	"fmt"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// stopPasswordSendersClause precedes an unlock. Applications that read tokens cause no lock, and can keep running.
const stopPasswordSendersClause = "stop all applications that send its password"

// DenialText says why the guard does not allow a login, and what to do in Oracle. It contains no command, so it can be stored.
func DenialText(d lockout.Decision) string {
	switch d.Denial {
	case lockout.DenyInFlight:
		return fmt.Sprintf("another login of this user may be running until %s, and only one may run at a time", clock.Stamp(d.Until))
	case lockout.DenyHeld:
		return fmt.Sprintf("Oracle rejected the last login, so the engine does not log in again until %s, "+
			"unless it gets a release or another password",
			clock.Stamp(d.Until))
	case lockout.DenyHeldForPerson:
		return "Oracle rejected the last logins, so the engine waits for another password, or for a release"
	case lockout.DenyUnansweredTooOften:
		return "the last logins got no response and may count as failed, so the engine waits for a release"
	case lockout.DenyPasswordRefused:
		return fmt.Sprintf("Oracle rejected this password before, so it is held until %s: write the right one", clock.Stamp(d.Until))
	case lockout.DenyLocked:
		return "the directory shows that the account is locked: " + stopPasswordSendersClause + ", and unlock it in Fusion or in the identity " +
			"domain, after which Oracle can reject the right password for about an hour"
	case lockout.DenyLastAttempt:
		return "the directory shows that one more failed login locks the account: " + stopPasswordSendersClause + ", then " + resetCountClause
	case lockout.DenyAccountUnable:
		return "the directory shows a reason why the login would fail"
	case lockout.DenyUnlockedWaiting:
		return fmt.Sprintf("the account may have been unlocked or activated recently and Oracle's API may still reject it, "+
			"so the engine waits until %s (unlock_delay)",
			clock.Stamp(d.Until))
	case lockout.DenyRotationUnderWay:
		if d.Until.IsZero() {
			return "a rotation is not finished, and it is unclear which password is valid"
		}
		return fmt.Sprintf("a rotation is running, and the engine finds out which password is valid after %s", clock.Stamp(d.Until))
	case lockout.DenyRefusedInARow:
		return fmt.Sprintf("the last %d logins failed or got no response, and about five lock an account; "+
			"%s, then %s, so that Oracle counts from 0 again%s", lockout.MaxInARow, stopPasswordSendersClause, resetCountClause, operatorBudgetWaitClause(d))
	case lockout.DenyPasswordReplaced:
		return fmt.Sprintf("a rotation replaced this password on %s, and another one has worked since", clock.Stamp(d.PasswordReplacedAt))
	case lockout.DenyOperatorBudget:
		return fmt.Sprintf("operator_login_budget is used up: try again after %s", clock.Stamp(d.Until))
	case lockout.Allowed:
	}

	return ""
}

// operatorBudgetWaitClause returns the step that follows a reset of the count while operators may not log in, or "".
func operatorBudgetWaitClause(d lockout.Decision) string {
	if d.Until.IsZero() {
		return ""
	}
	return ", and wait until " + clock.Stamp(d.Until) + ", because operator_login_budget is used up too"
}

// DenialTextFor is like DenialText, and adds the command for the next step, with shell.AnyMount for the mount. If side is empty, it is
// not known which account of a pair was denied, and the command reads the status.
func DenialTextFor(o account.PasswordOwner, d lockout.Decision, side account.Side) string {
	t := ownerTarget(o, side)
	remedy := ""
	switch d.Denial { //nolint:exhaustive // the others end by themselves, or by another password
	case lockout.DenyHeldForPerson, lockout.DenyUnansweredTooOften:
		remedy = "; a wrong password can lock the account, but if the stored one is right, run `" + t.release().command + "`"
	case lockout.DenyRefusedInARow:
		remedy = "; if the stored password is right, then run `" + t.releaseWithCountReset().command + "`, and otherwise send count_reset=true with action=adopt"
		if d.IncludesReaderFailures {
			remedy += "; after an outage of the whole pod, that is needed for only one user, and then a plain release tests the others"
		}
	case lockout.DenyLastAttempt:
		if o.Kind == account.OwnerIntegration {
			return DenialText(d) + "; if the directory is wrong, remove it with `" + t.patch("directory=null").command + "`"
		}
		remedy = statusAdvice(o)
	case lockout.DenyLocked, lockout.DenyAccountUnable, lockout.DenyRotationUnderWay, lockout.DenyPasswordRefused, lockout.DenyHeld:
		remedy = statusAdvice(o)
	}

	if remedy != "" && side == "" {
		remedy = statusAdvice(o)
	}
	return DenialText(d) + remedy
}

// NewPasswordDenialText is like DenialTextFor, for a write with a password that is not stored yet. It names a way to store that password.
func NewPasswordDenialText(o account.PasswordOwner, d lockout.Decision, side account.Side) string {
	return passwordWriteDenialText(o, d, side, func(field string) string { return "repeat the write with " + field })
}

// AdoptionDenialText is like NewPasswordDenialText, for action=adopt, which cannot store a password without a login.
func AdoptionDenialText(o account.PasswordOwner, d lockout.Decision, side account.Side) string {
	return passwordWriteDenialText(o, d, side, func(field string) string {
		return "run `" + ownerTarget(o, side).storeFile().command + " " + field + "`"
	})
}

// TokenDenialText is like DenialTextFor, for a write whose token was not tested. If the integration does not have that user yet, no release
// can reach it before the write has stored it.
func TokenDenialText(o account.PasswordOwner, d lockout.Decision, side account.Side, stored bool) string {
	release := "run `" + ownerTarget(o, side).releaseWithCountReset().command + "`"
	switch {
	case d.Denial != lockout.DenyRefusedInARow:
		return DenialText(d) + "; then repeat the write"
	case stored:
		return DenialText(d) + "; then " + release + ", and repeat the write"
	}
	return DenialText(d) + "; then repeat the write with " + skipVerifyField + ", and " + release
}

// passwordWriteDenialText explains the denial of a new password. writeWith returns a clause that says how to write it with a further field.
func passwordWriteDenialText(o account.PasswordOwner, d lockout.Decision, side account.Side, writeWith func(field string) string) string {
	t := ownerTarget(o, side)
	store := "; if you are sure of this password, " + writeWith(skipVerifyField) + ", which stores it without a login"
	switch d.Denial { //nolint:exhaustive // after the others, the engine verifies the password by itself
	case lockout.DenyRotationUnderWay, lockout.DenyPasswordReplaced:
		return DenialTextFor(o, d, side)
	case lockout.DenyPasswordRefused:
		if o.Kind == account.OwnerIntegration {
			return DenialText(d) + "; if Oracle should accept this one by now, " + writeWith("retry_refused=true")
		}
		store += ", then run `" + t.release().command + "`"
	case lockout.DenyRefusedInARow:
		store += ", then run `" + t.releaseWithCountReset().command + "`"
	}

	return DenialText(d) + store
}

// ResetFirstAdvice returns the steps with which the reset of one account's count lets a pod's release test the others. Its commands have
// shell.AnyMount for the mount.
func ResetFirstAdvice(s account.Snapshot, d lockout.Decision) string {
	s.Mount = shell.AnyMount
	return fmt.Sprintf("after the failed logins of applications, one more may lock each account. If the pod had an outage that is over, "+
		"reset Oracle's count only for %s (user %s): %s, then %s%s, and run `%s`. When that user has logged in, repeat this command "+
		"without count_reset. If the pod had no outage, follow the status of each, as with `%s`",
		s.Integration.Name, s.Integration.Username, stopPasswordSendersClause, resetCountClause, operatorBudgetWaitClause(d), targetOf(s).releaseWithCountReset().command,
		s.Mount.Read("status/"+s.Integration.Name))
}

// ReleaseCommand returns the command that logs in with the stored password of one of the owner's accounts, with shell.AnyMount for the mount.
func ReleaseCommand(o account.PasswordOwner, side account.Side) string {
	return ownerTarget(o, side).release().command
}

// statusAdvice returns the end of a sentence that refers to the owner's status, which has the next step.
func statusAdvice(o account.PasswordOwner) string {
	return "; for the next step, run `" + shell.AnyMount.Read(o.StatusPath()) + "`"
}

// ownerTarget returns one of the owner's accounts, at shell.AnyMount.
func ownerTarget(o account.PasswordOwner, side account.Side) commandTarget {
	if o.Kind == account.OwnerDirectory {
		return directoryTarget(account.Directory{Name: o.Name, Mount: shell.AnyMount})
	}
	return targetOf(account.Snapshot{Mount: shell.AnyMount, Integration: account.Integration{Name: o.Name, Rotation: account.RotationStatus{IsStandbyAccount: side == account.SideStandby}}})
}
