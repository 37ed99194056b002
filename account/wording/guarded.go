package wording

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// This file keeps advice from offering a login that the lockout guard would deny, or a check that would send nothing.

// offerLoginClause returns the clause that offers a login to the account s under a condition. The action a is a reconcile. If the guard would
// deny its login, the clause first names what allows it.
func offerLoginClause(s account.Snapshot, condition string, a action, now time.Time) string {
	switch d := s.AllowRelease(false, now); d.Denial { //nolint:exhaustive // the guard denies an operator for no other reason
	case lockout.DenyRefusedInARow:
		condition += ", " + resetCountClause + operatorBudgetWaitClause(d) + ". To confirm the reset"
		a.command += " " + countResetField
	case lockout.DenyLastAttempt:
		condition += ", " + resetCountClause + ". After that"
	case lockout.DenyLocked:
		condition += ", unlock the user. After that"
	case lockout.DenyOperatorBudget:
		condition += ", wait until " + clock.Stamp(d.Until) + ", because operator_login_budget is used up. After that"
	}
	return condition + commandPrefix + a.command + "`"
}

// ReleaseAdvice returns the clause that offers a release of the account s under a condition, such as "if it is right".
func ReleaseAdvice(s account.Snapshot, condition string, now time.Time) string {
	return offerLoginClause(s, condition, targetOf(s).release(), now)
}

// offerReleaseText returns the sentence that offers a release under a condition.
func (t messageInput) offerReleaseText(condition string) string {
	return ReleaseAdvice(t.Snapshot, condition, t.now) + "."
}

// withActionThatSends returns d, but replaces a check that the guard would deny, and names the wait before a login that the operators' budget
// does not allow yet. withNearLockoutRepair has already put a reset of Oracle's count first.
func (t messageInput) withActionThatSends(d diagnosis) diagnosis {
	switch {
	case d.action.kind != checkAction, t.verdict.AboutTokens(), !t.Hold(t.now).Held, !t.HeldIndefinitely(t.now):
	case t.Ledger.ShowsProblem(), t.Ledger.AtLastAttempt(t.now): // the check queries the directory, which is to show an unlock or a reset
	case t.Ledger.WaitsAfterUnlock(t.Policy.Limits, t.now): // Oracle would refuse a release
		d.action = t.progressCommand()
	default:
		d = d.do(Paragraph(d.step, "Then run the command to release the hold, because the engine does not log in by itself."), t.target().release())
	}

	s := t.Snapshot
	if d.action.standby {
		s = s.AccountToRotate()
	}
	logsIn := d.action.kind == releaseAction || d.action.kind == releaseWithCountResetAction || d.action.kind == adoptAction
	if until := s.AllowRelease(true, t.now).Until; logsIn && !until.IsZero() {
		d.step = Paragraph(d.step, "Before you run the command, wait until "+clock.Stamp(until)+".")
	}
	return d
}
