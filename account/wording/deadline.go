package wording

import (
	"fmt"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// This file builds the advice for a pod that may have ended password logins. No password helps then, and a rotation would only replace a
// valid password, so the advice recommends tokens.

// DeadlineAdvice is the advice for a user without a signer whose password Oracle may reject because it has ended password logins. It
// precedes the usual repair.
const DeadlineAdvice = passwordLoginsEndedPrefix + "switch to tokens from a signer (a private key in Vault) or a client secret."

// SignerDeadlineAdvice is the advice for a user with a signer whose password Oracle may reject because it has ended password logins.
const SignerDeadlineAdvice = passwordLoginsEndedPrefix + "use tokens and retire the password (remove it from Vault)."

// unusedDeadlineAdvice takes the place of SignerDeadlineAdvice if applications already read tokens.
const unusedDeadlineAdvice = passwordLoginsEndedPrefix + "retire the password (remove it from Vault)."

const passwordLoginsEndedPrefix = "Oracle may have ended password logins. If Oracle has announced this, "

// withPasswordLoginsEndAdvice returns d with a step for the case that Oracle has ended password logins, if that may explain the verdict.
// The message shows this step before the usual repair.
func (t messageInput) withPasswordLoginsEndAdvice(d diagnosis) diagnosis {
	if t.verdict.Reason == account.ReasonPasswordTrouble && t.OnlyPasswordGetsErrors(t.now) {
		return d.withPasswordLoginsEndedStep(unusedDeadlineAdvice)
	}

	aboutRejection := t.verdict.State == account.StateRejected || t.verdict.State == account.StateExpired ||
		t.verdict.Reason == account.ReasonUnverified || t.verdict.Reason == account.ReasonUnresolved
	if !aboutRejection || t.verdict.AboutTokens() || !t.SuspectsPasswordLoginsEnded(t.now) {
		return d
	}

	switch {
	case t.Integration.Rotation.IsStandbyAccount: // a standby's snapshot does not show whether the pair has a signer
		return d.withPasswordLoginsEndedStep(passwordLoginsEndedPrefix + "applications must switch to tokens.")
	case t.Token == nil:
		return d.withPasswordLoginsEndedStep(DeadlineAdvice).warn("No other user has logged in by password since the rejection.")
	case d.action.kind == retireAction || t.assumesPasswordLoginsEnded(): // the diagnosis already names this cause
		return d
	case t.passwordUnused:
		return d.withPasswordLoginsEndedStep(unusedDeadlineAdvice)
	}
	return d.withPasswordLoginsEndedStep(SignerDeadlineAdvice)
}

// passwordLoginsEnded returns the diagnosis for a user whose token works but whose password is refused. Before password_end_date, it
// assumes that somebody has changed the password, unless Oracle has refused a new password too.
func (t messageInput) passwordLoginsEnded() diagnosis {
	due := t.NextPasswordCheckAt(t.now)
	triesAgain := !due.IsZero() && !t.HeldIndefinitely(t.now)

	cause := "Oracle accepts tokens for " + t.Integration.Username + ", but rejects the password"
	d := t.withChangedElsewhereRepair(because(cause + t.passwordRefusalCauseClause()).warn(t.migrationNote()))
	if t.assumesPasswordLoginsEnded() {
		d = t.withMoveToTokensRepair(because(cause + ". Oracle has probably ended password logins on this pod."))
		d.step = "If other users' passwords still work, follow the runbook. Otherwise, " + lowerFirst(d.step)
		if !triesAgain && !t.passwordUnused {
			d = t.withReleaseAlternative(d)
		}
		d = t.withRotationAlternative(d.warn(t.isolatedRefusalRepairNote()))
	}

	if triesAgain {
		d = d.warn(fmt.Sprintf("A locked account would look the same, so the engine tries the password once more on %s.", clock.Stamp(due)))
	}
	return d.warn(t.tryKnownPasswordsNote(false))
}

// assumesPasswordLoginsEnded reports whether the advice takes the end of password logins as the cause, and not only as a possible one.
func (t messageInput) assumesPasswordLoginsEnded() bool {
	return t.verdict.Reason == account.ReasonPasswordLoginsEnded && (t.PastPasswordLoginsEnd(t.now) || t.newPasswordRefused())
}

// withMoveToTokensRepair returns d with the next step away from a password that Oracle no longer accepts. Its action retires the password
// only once applications read tokens, because the status is ok afterwards.
func (t messageInput) withMoveToTokensRepair(d diagnosis) diagnosis {
	move := "Let applications read tokens from " + t.tokenPath()
	switch {
	case t.passwordUnused:
		return d.do(move+", then run the command to retire the password.", t.retireCommand()).withFollowUpStep(t.retirementRiskText())
	case t.ReadersLeftRefusedPassword(t.now):
		return d.do(move+", then run the command to retire the password. Applications that used to read the password lose it permanently.",
			t.retireCommand()).withFollowUpStep(t.retirementRiskText())
	}
	return d.do(move+". Then run the command, which shows the next step.", t.statusCommand()).warn(t.migrationNote())
}

// passwordRefusalCauseClause returns the end of a sentence that says why Oracle may refuse only the password before password_end_date.
func (t messageInput) passwordRefusalCauseClause() string {
	switch {
	case !t.SuspectsPasswordLoginsEnded(t.now):
		return ". Somebody has probably set another password."
	case t.prefersRetirement():
		return ". Oracle may have ended password logins."
	}
	return "." // withPasswordLoginsEndAdvice adds that Oracle may have ended password logins, and what to do then
}

// withReleaseAlternative returns d with a release as another repair. The engine has stopped trying the password, so only a release can show
// whether Oracle accepts it again.
func (t messageInput) withReleaseAlternative(d diagnosis) diagnosis {
	d.step += " If Oracle accepts passwords again, release the hold, so that the engine retries the password."

	release := diagnosis{action: t.target().release()}
	if t.ReleaseNeedsCountReset(t.now) {
		release = t.withStepsWhileAppsStopped(release, resetCountClause+", and "+confirmResetClause, t.target().releaseWithCountReset())
	}
	return d.warn(release.alternativeRepairText("To release the hold"))
}

// isolatedRefusalRepairNote returns the repair for the case that Oracle rejects only this user's password, while other users of the pod still
// log in with theirs.
func (t messageInput) isolatedRefusalRepairNote() string {
	repair := t.withManualPasswordRepair(diagnosis{}, t.unlockStep()+"and store the valid password", t.target().storeFromFileAction())
	return "If other users still log in by password, only this user needs a fix. " + repair.alternativeRepairText("To store the password")
}

func (t messageInput) tokenPath() string { return t.Mount.Path("token/" + t.Integration.Name) }

// migrationNote returns the advice to use tokens in place of the password.
func (t messageInput) migrationNote() string {
	return t.offerRetirementText("If Oracle has ended password logins, let applications read tokens from " + t.tokenPath() +
		". When no application needs the password any more")
}

// newPasswordRefused reports whether Oracle refused at least two different passwords, or a password that the engine has just set.
func (t messageInput) newPasswordRefused() bool {
	r := t.Integration.Rotation
	return len(t.Ledger.RejectedPasswords) > 1 || r.NewPasswordRefusals > 0 || r.Error == account.NotProved
}

// migrationNoteIfTokensWork returns the advice to move to tokens if tokens work and Oracle has refused even a new password, but the verdict
// names another critical problem than the end of password logins. Otherwise it returns "".
func (t messageInput) migrationNoteIfTokensWork() string {
	v := t.verdict
	otherPasswordProblem := v.Severity == account.SeverityCritical && !v.AboutTokens() && v.Reason != account.ReasonPasswordLoginsEnded
	if !otherPasswordProblem || !t.newPasswordRefused() || t.TokenRecord().LastLoginResult != account.LoginAccepted {
		return ""
	}
	return t.migrationNote()
}
