package account

import (
	"fmt"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// Denied says why the guard does not allow a login, and what to do in Oracle. It contains no command, so it can be stored.
func Denied(d Decision) string {
	switch d.Denial {
	case DenyInFlight:
		return fmt.Sprintf("another login of this user may be running until %s, and only one may run at a time", clock.Stamp(d.Until))
	case DenyHeld:
		return fmt.Sprintf("Oracle refused the last login, so the engine does not log in again until %s, "+
			"or until another password is written",
			clock.Stamp(d.Until))
	case DenyWaits:
		return "Oracle refused the last logins, so the engine waits for another password, or for a release"
	case DenyUnanswered:
		return "the last logins got no answer and may count as failed, so the engine waits for a release"
	case DenyRejected:
		return fmt.Sprintf("Oracle refused this password before, and the engine does not try it again until %s: write the right one", clock.Stamp(d.Until))
	case DenyLocked:
		return "the directory shows that the account is locked: unlock it in Fusion's Security Console or in the identity " +
			"domain, and the engine logs in again after it has seen that"
	case DenyLastAttempt:
		return "the directory shows that one more failed login locks the account: " +
			"find the other client whose logins fail, then unlock the account or sign in once with the right password"
	case DenyUnable:
		return "the directory shows a reason why the login would fail"
	case DenyUnlocked:
		return fmt.Sprintf("the account was unlocked or activated recently and Oracle's API may still refuse it, "+
			"so the engine waits until %s (unlock_delay)",
			clock.Stamp(d.Until))
	case DenyRotating:
		if d.Until.IsZero() {
			return "a rotation is not finished, and it is unclear which password is valid"
		}
		return fmt.Sprintf("a rotation is running, and the engine finds out which password is valid after %s", clock.Stamp(d.Until))
	case DenyInARow:
		return fmt.Sprintf("the last %d logins failed or got no answer, and about five lock an account; "+
			"unlock it in Oracle, or sign in once with the right password, so that Oracle counts from 0 again", maxInARow)
	case DenyReplaced:
		return fmt.Sprintf("a rotation replaced this password on %s, and another one has worked since", clock.Stamp(d.Since))
	case DenyPeopleBudget:
		return fmt.Sprintf("operator_login_budget is used up, and one more failed login could lock the account: try again after %s", clock.Stamp(d.Until))
	case Allowed:
	}
	return ""
}

// Denied is like the function Denied, and adds the command for the next step, with shell.AnyMount for the mount. If side is empty, it is
// not known which account of a pair was denied, and the command reads the status.
func (o Owner) Denied(d Decision, side Side) string {
	t, remedy := o.target(side), ""
	switch d.Denial { //nolint:exhaustive // the others end by themselves, or by another password
	case DenyWaits, DenyUnanswered:
		remedy = "; a wrong password can lock the account, but if the stored one is right, run `" + t.release() + "`"
	case DenyInARow:
		remedy = ", then run `" + t.releaseFromZero() + "`"
	case DenyRejected:
		remedy = "; if this one is right and the account was unlocked since, store it with verify_connection=false, then run `" + t.release() + "`"
	case DenyLastAttempt:
		if o.Kind == OwnerIntegration {
			return Denied(d) + "; if the directory is wrong, remove it with `" + t.mount.Patch(t.entry, "directory=null") + "`"
		}
		remedy = o.statusAdvice()
	case DenyLocked, DenyUnable, DenyRotating:
		remedy = o.statusAdvice()
	}
	if remedy != "" && side == "" {
		remedy = o.statusAdvice()
	}
	return Denied(d) + remedy
}

// DeniedNew is like Owner.Denied, for a write that adds the account. No command can address that account yet.
func (o Owner) DeniedNew(d Decision, side Side) string {
	switch d.Denial { //nolint:exhaustive // no command helps with the others
	case DenyRejected:
		return o.Denied(d, side)
	case DenyWaits, DenyUnanswered, DenyInARow:
		return Denied(d) + "; then store it with verify_connection=false, and run `" + o.target(side).releaseFor(d.Denial) + "`"
	case DenyLocked, DenyLastAttempt:
		return Denied(d) + "; if the directory is wrong, omit it"
	}
	return Denied(d)
}

// releaseFor returns the release that ends a denial.
func (t target) releaseFor(denial Denial) string {
	if denial == DenyInARow {
		return t.releaseFromZero()
	}
	return t.release()
}

// statusAdvice returns the end of a sentence that refers to the owner's status, which has the next step.
func (o Owner) statusAdvice() string {
	return "; for the next step, run `" + shell.AnyMount.Read(o.StatusPath()) + "`"
}

// target returns one of the owner's accounts, at shell.AnyMount.
func (o Owner) target(side Side) target {
	if o.Kind == OwnerDirectory {
		return Directory{Name: o.Name, Mount: shell.AnyMount}.target()
	}
	return Snapshot{Mount: shell.AnyMount, Integration: Integration{Name: o.Name, Rotation: RotationStatus{Standby: side == SideStandby}}}.target()
}
