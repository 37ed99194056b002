package wording

import (
	"fmt"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// stopSendersClause is the step before an unlock. It names only the applications that send the password, because those that read
// tokens cause no lock and can keep running.
const stopSendersClause = "Stop all applications that send the user's password"

// DenialText says why the guard does not allow a login, and what to do in Oracle. It contains no command, so it can be stored.
func DenialText(d lockout.Decision) string {
	switch d.Denial {
	case lockout.DenyInFlight:
		return fmt.Sprintf("another login of this user may be running until %s, and only one may run at a time", clock.Stamp(d.Until))
	case lockout.DenyHeld:
		return fmt.Sprintf("Oracle rejected the last login, so the engine does not log in again until %s, "+
			"unless you release the hold or store another password",
			clock.Stamp(d.Until))
	case lockout.DenyHeldForPerson:
		return "Oracle rejected the last logins, so the engine has stopped logging in until you store another password or release the hold"
	case lockout.DenyUnansweredTooOften:
		if d.Until.IsZero() {
			return "the last logins got no response and may count as failed, so the engine has stopped logging in until you release the hold"
		}
		return "the last logins got no response and may count as failed, so the engine waits until " + clock.Stamp(d.Until) + ", unless you release the hold"
	case lockout.DenyPasswordRefused:
		return fmt.Sprintf("Oracle rejected this password before, so the engine does not try it again until %s. Write the right password", clock.Stamp(d.Until))
	case lockout.DenyLocked:
		return "the directory shows that the account is locked. " + stopSendersClause + ", and unlock the account in Fusion or in the identity domain. " +
			"After the unlock, Oracle can reject the right password for about an hour"
	case lockout.DenyLastAttempt:
		return "the directory shows that one more failed login locks the account. " + stopSendersClause + ", then " + resetCountClause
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
		return fmt.Sprintf("the last %d logins failed or got no response, and about five failed logins lock an account. %s. To reset Oracle's "+
			"failed-login counter, %s%s", lockout.MaxInARow, stopSendersClause, resetCountClause, operatorBudgetWaitClause(d))
	case lockout.DenyPasswordReplaced:
		return fmt.Sprintf("a rotation replaced this password on %s, and another password has worked since", clock.Stamp(d.PasswordReplacedAt))
	case lockout.DenyOperatorBudget:
		return fmt.Sprintf("operators have used up their failed logins (operator_login_budget), so try again after %s", clock.Stamp(d.Until))
	case lockout.Allowed:
	}

	return ""
}

// operatorBudgetWaitClause returns a clause that tells an operator to wait until operator_login_budget allows a login again, or "" if no
// wait is needed. It follows the step that resets Oracle's failure count.
func operatorBudgetWaitClause(d lockout.Decision) string {
	if d.Until.IsZero() {
		return ""
	}
	return ", and wait until " + clock.Stamp(d.Until) + ", because operator_login_budget is used up too"
}

// DenialTextFor says why the guard denies a login, and adds the command for the next step, with shell.AnyMount for the mount. An empty side
// means that it is not known which account of a pair was denied. The command then reads the status.
func DenialTextFor(o account.PasswordOwner, d lockout.Decision, side account.Side) string {
	t := ownerTarget(o, side)
	remedy := ""
	switch d.Denial { //nolint:exhaustive // the others end by themselves, or by another password
	case lockout.DenyHeldForPerson, lockout.DenyUnansweredTooOften:
		remedy = ". A wrong password can lock the account. If the stored password is right, run `" + t.release().command + "`"
	case lockout.DenyRefusedInARow:
		remedy = ". Afterwards, if the stored password is right, run `" + t.releaseWithCountReset().command +
			"`. Otherwise, send count_reset=true with action=adopt"
	case lockout.DenyLastAttempt:
		if o.Kind == account.OwnerIntegration {
			return DenialText(d) + ". If the directory is wrong, remove it with `" + t.patch("directory=null").command + "`"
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

// NewPasswordDenialText says why the guard denies the login that would verify a newly written password, and how to store that password
// anyway.
func NewPasswordDenialText(o account.PasswordOwner, d lockout.Decision, side account.Side) string {
	return passwordWriteDenialText(o, d, side, func(field string) string { return "repeat the write with " + field })
}

// AdoptionDenialText says why the guard denies the login of action=adopt. That action cannot store a password without a login, so the text
// offers a patch that can.
func AdoptionDenialText(o account.PasswordOwner, d lockout.Decision, side account.Side) string {
	return passwordWriteDenialText(o, d, side, func(field string) string {
		return "run `" + ownerTarget(o, side).storeFromFileAction().command + " " + field + "`"
	})
}

// TokenDenialText says why the guard does not let a write test a token, and what to do next. Set stored if the integration already has this
// user. If it does not, the write must store the user first, because a release works only on stored users.
func TokenDenialText(o account.PasswordOwner, d lockout.Decision, side account.Side, stored bool) string {
	release := "run `" + ownerTarget(o, side).releaseWithCountReset().command + "`"
	switch {
	case d.Denial != lockout.DenyRefusedInARow:
		return DenialText(d) + ". Then repeat the write"
	case stored:
		return DenialText(d) + ". Then " + release + ", and repeat the write"
	}
	return DenialText(d) + ". Then repeat the write with " + skipVerifyField + ", and " + release
}

// passwordWriteDenialText explains the denial of a new password. writeWith returns a clause that says how to write it with a further field.
func passwordWriteDenialText(o account.PasswordOwner, d lockout.Decision, side account.Side, writeWith func(field string) string) string {
	t := ownerTarget(o, side)
	store := ". If you are sure of this password, " + writeWith(skipVerifyField) + ", which stores it without a login"
	switch d.Denial { //nolint:exhaustive // after the others, the engine verifies the password by itself
	case lockout.DenyRotationUnderWay, lockout.DenyPasswordReplaced:
		return DenialTextFor(o, d, side)
	case lockout.DenyPasswordRefused:
		if o.Kind == account.OwnerIntegration {
			return DenialText(d) + ". If Oracle should accept this password by now, " + writeWith("retry_refused=true")
		}
		store += ". Then run `" + t.release().command + "`"
	case lockout.DenyRefusedInARow:
		store += ". Then run `" + t.releaseWithCountReset().command + "`"
	}

	return DenialText(d) + store
}

// ReleaseCommand returns the command that logs in with the stored password of one of the owner's accounts, with shell.AnyMount for the mount.
func ReleaseCommand(o account.PasswordOwner, side account.Side) string {
	return ownerTarget(o, side).release().command
}

// statusAdvice returns the end of a sentence that refers to the owner's status, which has the next step.
func statusAdvice(o account.PasswordOwner) string {
	return ". For the next step, run `" + shell.AnyMount.Read(o.StatusPath()) + "`"
}

// ownerTarget returns the commandTarget for one of the owner's accounts, with shell.AnyMount for the mount.
func ownerTarget(o account.PasswordOwner, side account.Side) commandTarget {
	if o.Kind == account.OwnerDirectory {
		return directoryTarget(account.Directory{Name: o.Name, Mount: shell.AnyMount})
	}
	return targetOf(account.Snapshot{
		Mount:       shell.AnyMount,
		Integration: account.Integration{Name: o.Name, Rotation: account.RotationStatus{IsStandbyAccount: side == account.SideStandby}},
	})
}
