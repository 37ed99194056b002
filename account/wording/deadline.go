package wording

import (
	"fmt"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// This file words the advice for a pod that may have ended password logins. No password helps then, and a rotation would only end a valid
// one, so the advice leads to tokens.

// DeadlineAdvice precedes the usual repair for a user without a signer, if Snapshot.PasswordLoginsMayHaveEnded holds.
const DeadlineAdvice = mayHaveEnded + "use a signer or client secret."

// SignerDeadlineAdvice is like DeadlineAdvice, for a user with a signer.
const SignerDeadlineAdvice = mayHaveEnded + "use tokens and retire the password."

const mayHaveEnded = "Oracle may have ended password logins; if so, "

// withDeadline returns d with the repair for the end of password logins before its own, if that may be the cause of the verdict.
func (t messageInput) withDeadline(d diagnosis) diagnosis {
	if t.verdict.Reason == account.ReasonPasswordTrouble && t.PasswordTurnedAway(t.now) {
		d.ifEnded = mayHaveEnded + "retire the password."
		return d
	}

	aboutRejection := t.verdict.State == account.StateRejected || t.verdict.State == account.StateExpired ||
		t.verdict.Reason == account.ReasonUnverified || t.verdict.Reason == account.ReasonUnresolved
	if !aboutRejection || t.verdict.AboutTokens() || !t.SuspectsPasswordLoginsEnded(t.now) {
		return d
	}

	switch {
	case t.Integration.Rotation.Standby: // its snapshot does not show whether the pair has a signer
		d.ifEnded = mayHaveEnded + "only tokens help."
	case t.Token == nil:
		d.ifEnded = DeadlineAdvice
		d = d.note("No other user has logged in by password since the rejection.")
	case d.action.kind != retireAction:
		d.ifEnded = SignerDeadlineAdvice
	}
	return d
}

// passwordsEnded returns the diagnosis for a user whose token works but whose password is refused. Before password_end_date, it has the
// repair of a changed password.
func (t messageInput) passwordsEnded() diagnosis {
	due := t.PasswordDueAt(t.now)
	triesAgain := !due.IsZero() && !t.Ledger.EngineBudgetSpent(t.Policy.Limits)

	cause := t.rejects() + ", but accepts its token"
	d := t.changedElsewhere(because(cause + t.earlyGuess()).note(t.moveNote()))
	if t.PastPasswordsEnd(t.now) || t.newPasswordRefused() {
		d = because(cause+", so Oracle has probably ended password logins here.").
			do("Let applications read "+t.tokenPath()+", then retire the password. "+
				"If other passwords still work, follow the runbook instead.", t.retireCommand())
		if !triesAgain && account.InUse(t.Usage.Password, t.now) {
			d = t.orReleased(d)
		}
		d = t.orRotated(d.note(t.onlyThisUserNote()))
	}

	if triesAgain {
		d = d.note(fmt.Sprintf("A lock looks the same, so the engine tries the password once more on %s.", clock.Stamp(due)))
	}
	return d.note(t.otherPasswordsNote(false))
}

// earlyGuess returns the end of a sentence that says why Oracle may refuse only the password before password_end_date.
func (t messageInput) earlyGuess() string {
	switch {
	case !t.SuspectsPasswordLoginsEnded(t.now):
		return ", so probably somebody set another password."
	case t.prefersRetirement():
		return ", so Oracle may have ended password logins."
	}
	return "." // withDeadline names that cause, with its repair
}

// orReleased returns d with the release that tests a password which the engine no longer tries, because Oracle may accept it again.
func (t messageInput) orReleased(d diagnosis) diagnosis {
	d.step += " If Oracle accepts passwords again, release the account instead."

	release := diagnosis{action: t.target().release()}
	switch {
	case t.ReleaseNeedsCountReset(t.now):
		release = t.whileStopped(release, resetCount+", and confirm that to the engine", t.target().releaseFromZero())
	case t.Ledger.SpentWithReaders():
		release.step = mayLockCause
	}
	return d.note(release.offer("To release the account"))
}

// onlyThisUserNote returns the repair for a password that is rejected although the pod still has password logins.
func (t messageInput) onlyThisUserNote() string {
	repair := t.byHand(diagnosis{}, t.unlockStep()+"and store the valid password", t.target().storeFile())
	return "If other users still log in by password, only this one needs a repair. " + repair.offer("To store the password")
}

func (t messageInput) tokenPath() string { return t.Mount.Path("token/" + t.Integration.Name) }

// moveNote returns the advice to use tokens in place of the password.
func (t messageInput) moveNote() string {
	return orRun("If Oracle has ended password logins, let applications read "+t.tokenPath()+"; when they do", t.retireCommand())
}

// newPasswordRefused reports whether Oracle refused at least two different passwords, or a password that the engine has just set.
func (t messageInput) newPasswordRefused() bool {
	r := t.Integration.Rotation
	return len(t.Ledger.RejectedPasswords) > 1 || r.Refusals > 0 || r.Error == account.NotProved
}

// tokenNote returns moveNote if tokens work and Oracle refused even a new password, whatever the apparent cause.
func (t messageInput) tokenNote() string {
	v := t.verdict
	otherPasswordProblem := v.Severity == account.SeverityCritical && !v.AboutTokens() && v.Reason != account.ReasonPasswordLoginsEnded
	if !otherPasswordProblem || !t.newPasswordRefused() || t.TokenRecord().Login != account.LoginAccepted {
		return ""
	}
	return t.moveNote()
}
