package wording

import (
	"cmp"
	"slices"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file builds the advice for repairs in which a person sets a password or unlocks a user. Such a repair takes minutes, in which
// running applications would lock the account. The advice therefore either offers the agent's command change-password, or begins with
// stopping the applications. Its action never sends a login that Oracle is expected to refuse.

const (
	setAndStore = "set a new password in Fusion, and store it in Vault"
	// enterValid is the step for action=adopt. An empty password gets an error that explains how to release the account instead.
	enterValid = "run the command to test the login. Enter the valid password, or nothing if you do not know it"
	// resetCountClause says how to reset Oracle's count of failed logins. It begins with a lock, because only a locked user can be
	// unlocked.
	resetCountClause = "lock and unlock the account or sign in once with the right password"
)

// withStepsWhileAppsStopped returns d with a repair that stops the applications, follows steps, and starts them again. For a standby
// account, which no application uses, the repair is only steps.
func (t messageInput) withStepsWhileAppsStopped(d diagnosis, steps string, a action) diagnosis {
	if t.Integration.Rotation.IsStandbyAccount {
		return d.do(sentence(steps), a)
	}
	return d.do(sentence(t.stopApplicationsClause()+", "+steps), a).withFollowUpStep(t.startApplicationsStep())
}

func (t messageInput) startApplicationsStep() string {
	return "Start the applications only after the engine has logged in" + t.unlockDelayClause() + "."
}

// withManualPasswordRepair returns d with a repair in which a person stops the applications and follows steps that end in storing a
// password. It offers the agent's command change-password instead, if that helps.
func (t messageInput) withManualPasswordRepair(d diagnosis, steps string, a action) diagnosis {
	if t.Integration.Rotation.IsStandbyAccount {
		return d.do(sentence(steps), a)
	}

	step := sentence(t.stopApplicationsClause() + ", " + steps)
	switch {
	case a.kind == storeUnverifiedAction:
		// The write sends no login that would show when Oracle accepts the password, so the step itself tells the person to wait.
		d = d.do(Paragraph(step, "Update any copies of the password.", t.startApplicationsStep()), a)
	case t.domainShowsNoCause() && !t.ReleaseNeedsCountReset(t.now): // the steps have no unlock
		d = d.do(step, a).withFollowUpStep("Start the applications only after the engine has logged in.")
	default:
		d = d.do(Paragraph(step, unlockWaitText(t.Snapshot)), a).
			withFollowUpStep("Update any copies of the password, and start the applications after the engine has logged in.")
	}

	d.mayBeLock = t.record.LastLoginResult == account.LoginRefused && !t.isPasswordExpiredOrReplaced()
	return t.withChangePasswordCommand(d)
}

// withManualChangeBeforeExpiry returns d with the steps to change a password by hand while it still works. They include no unlock.
func (t messageInput) withManualChangeBeforeExpiry(d diagnosis) diagnosis {
	if t.Integration.Rotation.IsStandbyAccount {
		return d.do(sentence(setAndStore), t.target().storeSecretAction())
	}
	steps := t.stopApplicationsClause() + ", and set a new password in Fusion. Store the password in Vault and in the applications that keep a copy, " +
		"and start them again"
	return t.withChangePasswordCommand(d.do(sentence(steps), t.target().storeSecretAction()))
}

// withChangePasswordCommand returns d with change-password in place of its step, if that command helps.
func (t messageInput) withChangePasswordCommand(d diagnosis) diagnosis {
	if t.changePasswordCommandHelps() {
		d.changePasswordCommand = t.Mount.ChangePassword(t.Integration.Name)
	}
	return d
}

// changePasswordCommandHelps reports whether to recommend the agent's command change-password. The command must support the integration,
// and must not stop applications that may still work, as when they read only tokens or Oracle may be refusing only Vault.
func (t messageInput) changePasswordCommandHelps() bool {
	return t.SupportsChangePasswordCmd() && !t.passwordUnused && !t.domainShowsNoCause()
}

// unlockDelayClause returns the end of a sentence that says how long Oracle may refuse the right password, or "" if the policy expects no delay.
func (t messageInput) unlockDelayClause() string {
	if t.Policy.UnlockDelay == 0 {
		return ""
	}
	return ", because Oracle can reject logins for " + formatDuration(t.Policy.UnlockDelay) + " after an unlock"
}

// unlockWaitText returns a sentence that tells a person to wait for unlock_delay after an unlock, or "" if that delay is zero.
func unlockWaitText(s account.Snapshot) string {
	if s.Policy.UnlockDelay == 0 {
		return ""
	}
	return "After an unlock, first wait " + formatDuration(s.Policy.UnlockDelay) + "."
}

// refusalUnexplained reports whether Oracle refuses the password for no known cause. It may then be refusing only Vault.
func (t messageInput) refusalUnexplained() bool {
	return t.record.LastLoginResult == account.LoginRefused && !t.Ledger.ShowsProblem() && !t.isPasswordExpiredOrReplaced() && !t.ChecksBarred()
}

// domainShowsNoCause reports whether Oracle refuses the password although the identity domain shows no lock, no expiry and no change of the
// password.
func (t messageInput) domainShowsNoCause() bool {
	status, fresh := t.Ledger.FreshStatus()
	return t.refusalUnexplained() && fresh && status.Locked == oracle.No
}

// stopApplicationsClause returns the first clause of a repair, which says which applications to stop.
func (t messageInput) stopApplicationsClause() string {
	if t.passwordUnused || t.refusalUnexplained() {
		return t.stopFailingAppsClause()
	}
	return "stop all applications that use " + t.Integration.Username
}

// stopFailingAppsClause returns a clause that asks to stop only the applications that could lock the account, because others may still
// work. Applications that read tokens cause no lock.
func (t messageInput) stopFailingAppsClause() string {
	if t.passwordUnused {
		return "stop applications that still send the password"
	}
	return "stop all applications whose logins fail"
}

// unlockStep returns the clause that asks to unlock or activate the user, or "" if the identity domain rules out a lock. Applications may
// have locked the account by sending an obsolete password.
func (t messageInput) unlockStep() string {
	if t.verdict.Reason == account.ReasonLocked {
		return "unlock the user, "
	}
	if t.verdict.Reason == account.ReasonInactive {
		return "activate the user, "
	}
	if t.domainShowsNoCause() {
		return ""
	}
	return "unlock the user if necessary, "
}

// storeCommand returns the command that stores a password, without a login if even the right one would fail or be denied.
func (t messageInput) storeCommand() action {
	if t.Ledger.ShowsLockedOrInactive() || t.Ledger.AtLastAttempt(t.now) || t.Ledger.ConsecutiveFailuresAtMax() ||
		t.Ledger.WaitsAfterUnlock(t.Policy.Limits, t.now) {
		return t.target().storeWithoutLoginAction()
	}
	return t.target().storeSecretAction()
}

// expiredOrReplacedCause returns a clause that says why no unlock or release can make the stored password work, or "" if one may.
func (t messageInput) expiredOrReplacedCause() string {
	status, _ := t.Ledger.FreshStatus()
	switch {
	case t.verdict.AboutTokens() || t.Integration.NoPassword || t.ChecksBarred():
		return ""
	case status.MustChange == oracle.Yes:
		return "the password must be changed"
	case status.Expired == oracle.Yes:
		return "the password has expired"
	case t.ReplacedInOracle():
		return "somebody has set another password"
	case status.Expired != oracle.No && t.PasswordExpired(t.now) && t.record.LastLoginResult != account.LoginAccepted:
		return "the password is old enough to have expired"
	}

	return ""
}

func (t messageInput) isPasswordExpiredOrReplaced() bool { return t.expiredOrReplacedCause() != "" }

// withExpiredOrReplacedRepair returns d with the repair for a stored password that has expired, must be changed or was replaced in Oracle.
func (t messageInput) withExpiredOrReplacedRepair(d diagnosis) diagnosis {
	switch status, _ := t.Ledger.FreshStatus(); {
	case status.MustChange == oracle.Yes:
		return t.withMustChangeRepair(d)
	case status.Expired != oracle.Yes && t.ReplacedInOracle():
		return t.withChangedElsewhereRepair(d)
	}
	return t.withExpiredPasswordRepair(d)
}

// withoutFutileLogin returns d, but replaces its repair if the action would send a login that Oracle is expected to refuse.
func (t messageInput) withoutFutileLogin(d diagnosis) diagnosis {
	if t.verdict.AboutTokens() || t.ChecksBarred() {
		return d
	}

	// A release logs in with the stored password, so it cannot help if that password has expired, must be changed or was replaced.
	if ended := t.expiredOrReplacedCause(); ended != "" && t.hasActionForThisAccount(d, releaseAction) {
		d = t.withExpiredOrReplacedRepair(d).withLeadingCause(sentence(ended))
	}

	// Only a release, an adoption and a rotation are replaced, because they log in to this account. The rotation of a pair logs in to the
	// standby instead, so it stays.
	rotates := d.action.kind == rotateAction && t.Standby == nil
	if !rotates && !t.hasActionForThisAccount(d, releaseAction, releaseWithCountResetAction, adoptAction) {
		return d
	}

	if rotates && t.Ledger.ShowsLockedOrInactive() {
		return t.withStepsWhileAppsStopped(d, t.unlockStep()+"and "+checkClause+". When the status says so, rotate the password", t.checkCommand())
	}
	if t.hasActionForThisAccount(d, releaseWithCountResetAction) && t.Ledger.ShowsLockedOrInactive() {
		return t.withStepsWhileAppsStopped(d, t.unlockStep()+"and run the command, which shows the next step", t.checkCommand())
	}
	if until, waiting := t.Ledger.ActiveUnlockDelayEnd(t.Policy.Limits, t.now); waiting {
		return t.withStepsWhileAppsStopped(d,
			t.unlockClauseIfReleaseFailed()+"and wait until "+clock.Stamp(until)+". Then run the command, which shows the next step", t.progressCommand())
	}
	return d
}

// hasActionForThisAccount reports whether the action of d has one of the kinds, and addresses this account and not the other one of a pair.
func (t messageInput) hasActionForThisAccount(d diagnosis, kinds ...actionKind) bool {
	return slices.Contains(kinds, d.action.kind) && d.action.standby == t.Integration.Rotation.IsStandbyAccount
}

// changePasswordUnfinished reports whether the agent's command change-password has disabled the integration and not enabled it again. The
// command also sets a pause, whose reason identifies it and stays stored until the integration is enabled.
func (t messageInput) changePasswordUnfinished() bool {
	return t.SupportsChangePasswordCmd() && account.IsChangePause(t.Integration.PauseReason)
}

// disabledInVault returns the diagnosis for an integration that an operator has disabled. Enabling it is the action only if applications
// would get a password that worked at its last login, and nobody has begun to change it.
func (t messageInput) disabledInVault() diagnosis {
	const cause = "The integration is disabled in Vault"
	const storeFirst = cause + ". Store any changed password before you enable the integration."
	const storesBeforeEnabling = "The command will store any changed password before it enables the integration."
	enable := t.target().patch("disabled=false")
	change := unclassifiedAction(t.Mount.ChangePassword(t.Integration.Name))

	switch {
	case t.Integration.NoPassword:
		return because(cause+".").do("When applications may have access again, run the command to enable the integration.", enable)
	case t.changePasswordUnfinished() && t.now.Before(t.Integration.PausedUntil):
		return because(cause+". "+t.pauseText()).
			do("If nobody is still working on the password change, run change-password to finish it. "+storesBeforeEnabling, change)
	case t.changePasswordUnfinished():
		return because("The integration is still disabled in Vault, because somebody began to change its password and did not finish.").
			do("Run change-password to finish the change. "+storesBeforeEnabling, change)
	}

	t.Integration.Disabled = false
	password := inputFor(t.Snapshot, account.PasswordVerdict(t.Snapshot, t.now), t.now)
	if password.record.LastLoginResult != account.LoginAccepted || t.PasswordState(t.now) != account.PasswordUsable {
		return t.withIntegrationDisabledCause(password.diagnoseWithSafeRepair(), storeFirst).warn(offerCommandText("To enable the integration when the "+
			"login works", enable))
	}
	return because(cause+".").do("If the password was changed in Fusion, store the new one first. When applications may have access again, run the "+
		"command to enable the integration.", enable)
}

// withIntegrationDisabledCause adapts d, the diagnosis of a password, to a disabled integration. It puts cause first.
func (t messageInput) withIntegrationDisabledCause(d diagnosis, cause string) diagnosis {
	d = d.withLeadingCause(cause).withoutGuess().warn(d.passwordLoginsEndedStep)
	d.passwordLoginsEndedStep = ""
	d.action = cmp.Or(d.action, t.checkCommand())
	return d
}
