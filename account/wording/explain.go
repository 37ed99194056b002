package wording

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// An ExplainedVerdict is a verdict with its advice.
type ExplainedVerdict struct {
	account.Verdict
	Advice
}

// Explain returns the verdict for an integration, with the advice that its status shows.
func Explain(s account.Snapshot, now time.Time) ExplainedVerdict {
	v := account.Judge(s, now)
	return ExplainedVerdict{v, inputFor(s, v, now).diagnose().advice()}
}

// ExplainToken returns the verdict for an integration's access by tokens, with its advice.
func ExplainToken(s account.Snapshot, now time.Time) ExplainedVerdict {
	v := account.TokenVerdict(s, now)
	t := inputFor(s, v, now)
	if v.Reason == account.ReasonStorageUnreadable {
		return ExplainedVerdict{v, t.unreadable().advice()}
	}
	effect := cmp.Or(inconclusiveCheckText(t.Snapshot, t.record, v), t.impactText())
	return ExplainedVerdict{v, t.diagnoseReason().withEffect(effect).advice()}
}

// messageInput holds the facts from which the advice in a status is built.
type messageInput struct {
	account.Snapshot
	record              account.Record
	verdict             account.Verdict
	now                 time.Time
	passwordUnused      bool   // whether applications read tokens, but not the password
	pairCurrentUsername string // the pair's current user, if the diagnosis is about its standby and that is known
}

// inputFor returns the facts for a verdict about the password or the token.
func inputFor(s account.Snapshot, v account.Verdict, now time.Time) messageInput {
	s = s.WithoutEndedLock(now)
	t := messageInput{Snapshot: s, record: s.EffectiveRecord(), verdict: v, now: now, passwordUnused: s.PasswordUnused(now)}
	if v.AboutTokens() {
		t.record = s.TokenRecord()
	}
	return t
}

// diagnoseWithSafeRepair returns the diagnosis for the verdict's reason. It replaces a repair whose login the guard would deny or Oracle
// would refuse, and recommends tokens where they make the password unnecessary.
func (t messageInput) diagnoseWithSafeRepair() diagnosis {
	d := t.withRetirementAlternative(t.diagnoseReason())
	repaired := t.withoutEarlyRotation(t.withActionThatSends(t.withoutFutileLogin(t.withNearLockoutRepair(d))))
	if t.prefersRetirement() {
		return t.withRetirementRepair(d).warn(t.repairInsteadOfRetireNote(repaired))
	}
	return t.withPasswordLoginsEndAdvice(repaired)
}

// diagnose returns the complete diagnosis of an integration: the repair for the verdict's reason, the effect on applications, and notes
// about other problems.
func (t messageInput) diagnose() diagnosis {
	if t.verdict.Reason == account.ReasonStorageUnreadable {
		return t.unreadable()
	}
	if t.Integration.Watched {
		return t.diagnoseWatched()
	}

	d := t.withStaleStatusCaveats(t.diagnoseWithSafeRepair().withEffect(t.impactText()))
	d.otherWarnings = t.otherWarnings()
	d = d.note(t.standbyExpiryNote()).warn(t.migrationNoteIfTokensWork())
	return t.withOutrankedProblem(t.withDirectoryProblemNote(d).warn(t.releaseWholePodAdvice())).withAdminRequiredNotice(t.Mount)
}

// withOutrankedProblem returns d with the cause of a problem with a module or the host, if the verdict shows an expiry or an imminent lock
// instead.
func (t messageInput) withOutrankedProblem(d diagnosis) diagnosis {
	verdict, found := t.HiddenModuleOrHostWarning(t.verdict, t.record, t.now)
	if !found {
		return d
	}

	other := inputFor(t.Snapshot, verdict, t.now).diagnoseReason()
	if t.verdict.Severity == account.SeverityWarning { // otherWarnings already names the problem in the message
		return d.warn(Paragraph(other.causes[0], other.quote))
	}
	return d.note(other.causes[0], other.quote)
}

// withStaleStatusCaveats returns d with the reasons why the status may be outdated: failing storage, or a last check without a result. The
// sentence about such a check replaces the effect on applications, which is no longer certain.
func (t messageInput) withStaleStatusCaveats(d diagnosis) diagnosis {
	// If the verdict is only a warning, otherWarnings already mentions the failing storage.
	if t.StorageFailing && t.verdict.Severity != account.SeverityWarning {
		d.notes = slices.Concat([]string{"Vault's storage refuses writes, which stops checks."}, d.notes)
	}
	if failed := inconclusiveCheckText(t.Snapshot, t.record, t.verdict); failed != "" {
		d.effect = failed
		if d.action.kind == noAction && !t.Hold(t.now).Held && !t.ChecksBarred() {
			d = d.doAndCheck(d.step, t.checkCommand())
		}
	}
	return d
}

// The causes and steps for an account whose failed logins have used up all attempts but one.
const (
	lastAttemptCause = "One more failed login locks the account."
	mayLockCause     = "One more failed login may lock the account."
	countResetStep   = "Lock and unlock the account or sign in once with the right password. Then " + confirmResetClause + "."
)

// withNearLockoutRepair returns d, or the repair that must come first if the account is so near a lock that the guard allows no login.
func (t messageInput) withNearLockoutRepair(d diagnosis) diagnosis {
	switch {
	case t.verdict.State == account.StatePaused || t.verdict.Reason == account.ReasonDisabledInVault:
	case t.Integration.NoPassword:
		return t.withStoppedTokenChecksRepair(d)
	case t.Integration.Directory != "" && t.Ledger.AtLastAttempt(t.now):
		return t.withOneAttemptLeftRepair(d).caution(lastAttemptCause).warn("If the directory is wrong, remove it from the integration.")
	case t.PasswordLoginsEnded(), !t.ReleaseNeedsCountReset(t.now):
	case d.action.kind == rotateAction && !t.RotationNeedsCountReset(t.now):
		return d.caution(mayLockCause)
	default:
		return t.withCountResetRepair(d)
	}

	return d
}

// renewAndReset has the steps for an account that is one failed login from a lock, and whose stored password has expired, must be changed
// or was replaced.
const renewAndReset = "set a password in Fusion if necessary, " + resetCountClause + ", and store the password"

// withOneAttemptLeftRepair returns d with the repair for an account whose directory shows one attempt left.
func (t messageInput) withOneAttemptLeftRepair(d diagnosis) diagnosis {
	switch {
	case !t.isPasswordExpiredOrReplaced():
		return t.withStepsWhileAppsStopped(d, resetCountClause+", and "+checkClause, t.checkCommand())
	case d.action.kind == rotateAction:
		return t.withStepsWhileAppsStopped(d, resetCountClause+", and run the command, which shows the next step", t.checkCommand())
	}
	return t.withManualPasswordRepair(d, renewAndReset, t.storeCommand())
}

// withCountResetRepair returns d with the repair for an account whose last lockout.MaxInARow logins have failed.
func (t messageInput) withCountResetRepair(d diagnosis) diagnosis {
	switch {
	case t.isPasswordExpiredOrReplaced():
		return t.withManualPasswordRepair(d, renewAndReset, t.target().enterPasswordAction(countResetField)).caution(mayLockCause)
	case t.record.LastLoginResult == account.LoginRefused && (!t.ApplicationsFollowRotations() || t.changePasswordCommandHelps()) &&
		!t.verdict.AboutTokens() && !t.firstTokenNeedsCountReset():
		d = t.withOnlyVaultRefusedCaveat(t.withManualPasswordRepair(d, resetCountClause+", and "+enterValid, t.target().enterPasswordAction(countResetField))).
			caution(mayLockCause)
		// The stored password may be right although no person knows it, so offer a command that does not ask for it.
		if right := t.offerReleaseText("If the stored password is right"); !slices.Contains(d.warnings, right) {
			d = d.warn(right)
		}
		return d
	}
	d = t.withStepsWhileAppsStopped(d, resetCountClause+", and "+confirmResetClause, t.target().releaseWithCountReset()).caution(mayLockCause)
	adopt := t.target().reconcile(adoptAction, "action=adopt", "password=@FILE", countResetField)
	d.warnings = slices.Concat([]string{offerCommandText("If another password is valid", adopt)}, d.warnings)
	return t.withAdviceIfReleaseFailed(d)
}

func (t messageInput) pauseText() string {
	return fmt.Sprintf("Checks are paused until %s: %s.", clock.Stamp(t.Integration.PausedUntil), t.Integration.PauseReason)
}

// releaseWholePodAdvice returns a sentence with the command that resumes logins for all users of a pod, if an outage may have left this
// user's logins waiting for an operator. Otherwise it returns "".
func (t messageInput) releaseWholePodAdvice() string {
	outage := slices.Contains([]account.Reason{account.ReasonLoginRefused, account.ReasonLoginUnanswered, account.ReasonTokenRefused}, t.verdict.Reason)
	if !outage || !t.HeldIndefinitely(t.now) || t.PasswordLoginsEnded() || t.AllowRelease(false, t.now).Denial != lockout.Allowed {
		return ""
	}
	return offerCommandText("If the whole pod had an outage that is over",
		unclassifiedAction(t.Mount.Write("release", "server_url="+shell.Pod(t.Integration.ServerURL))))
}

// scheduledStep is the step for an unverified password or token if the guard allows the next check.
const scheduledStep = "Wait for the next scheduled check, or run the command to check now."

// neverChecked returns the diagnosis for a password or token that has not been verified.
func (t messageInput) neverChecked() diagnosis {
	if t.verdict.AboutTokens() {
		return t.tokenNeverChecked()
	}
	if t.PasswordExpired(t.now) {
		expired := because("This password has not been verified yet, and it probably expired on " + t.ExpiryTimeText() + ".")
		return t.withExpiredPasswordRepair(expired).note(wrongDateNote)
	}

	d := because("This password has not been verified yet.")
	status, _ := t.Ledger.FreshStatus()
	storedOnceWorked := t.Integration.Rotation.StoredPasswordEverWorked
	if t.Ledger.PasswordDateChanged(status) && storedOnceWorked {
		d = because(fmt.Sprintf("The directory shows that a password was set on %s, and the stored password has not been verified since.",
			clock.Stamp(status.PasswordSetAt)))
	}

	// The step depends on whether the guard allows the engine, or only an operator, to log in.
	engine := lockout.Forecast(t.Ledger, t.Policy.Limits, lockout.ByEngine, t.now)
	operator := lockout.Forecast(t.Ledger, t.Policy.Limits, lockout.ByOperator, t.now)
	switch {
	case engine.Denial == lockout.Allowed:
		return d.do(scheduledStep, t.checkCommand())
	case engine.Denial == lockout.DenyAccountUnable:
		// The directory does not know the user. Any other problem that it shows would have led to another reason.
		return t.noSuchUser().withLeadingCause(d.causes[0])
	case engine.Until.IsZero():
		return d.do("After the last failed logins, the engine does not log in by itself. "+sentence(releaseClause), t.target().release())
	case operator.Denial == lockout.Allowed:
		return d.do("The engine logs in after "+clock.Stamp(engine.Until)+", or at once if you run the command to release the hold.", t.target().release())
	}
	return d.do("After the last failed logins, no login is allowed before "+clock.Stamp(engine.Until)+". The engine verifies the password then.", action{})
}

// loginRejectedClause returns the clause that says that Oracle refuses the password. If the engine has not seen that itself, the clause says so.
func (t messageInput) loginRejectedClause() string {
	if t.Refusal().OnlyReported() {
		return "An application reported that Oracle rejects the login of " + t.Integration.Username
	}
	return "Oracle rejects the login of " + t.Integration.Username
}

// unexplainedRefusal returns the diagnosis for a 401 that nothing explains.
func (t messageInput) unexplainedRefusal() diagnosis {
	if r := t.Integration.Rotation; r.Phase == account.PhaseSent && !r.Pair && t.now.Before(r.SendDeadline) {
		// The directory may already describe the new password, so it does not explain the refusal.
		return because(t.loginRejectedClause()+".").do("A rotation is replacing the password, so wait for the rotation's result.", action{})
	}

	if t.PointsToSignOnPolicy() && !t.PasswordLoginsMayHaveEnded(t.now) {
		d := because(t.loginRejectedClause() + ", but the directory counted no failed login. The likely cause is an outage, location-based access or a " +
			"second factor (MFA).")
		return t.withUnexplainedRefusalRepair(d).warn(t.tryKnownPasswordsNote(false))
	}

	d := because(t.loginRejectedClause() + ".")
	// Leave out the guessed causes if Oracle has explained the refusal, or may have ended password logins.
	if t.oracleRefusalQuote() != "" || t.PasswordLoginsMayHaveEnded(t.now) {
		return t.withUnexplainedRefusalRepair(d).warn(t.tryKnownPasswordsNote(false))
	}

	d.guess = "The cause may be a locked or disabled account, or a changed or expired password."
	return t.withUnexplainedRefusalRepair(d).warn(t.tryKnownPasswordsNote(false), otherRefusalCausesNote)
}

// otherRefusalCausesNote names the causes of a 401 that have nothing to do with the password or the account.
const otherRefusalCausesNote = "Other possible causes are a sign-on policy that asks for a second factor (MFA), and a pod that rejects all logins for a while."

// refusedPastAge returns the diagnosis for a 401 to a password that is older than its maximum age.
func (t messageInput) refusedPastAge() diagnosis {
	d := because(t.loginRejectedClause() + ", whose password probably expired on " + t.ExpiryTimeText() + ".")
	return t.withExpiredPasswordRepair(d).warn(t.tryKnownPasswordsNote(true))
}

// storageCause is the cause in the status of a mount whose storage refuses writes.
const storageCause = "Vault's storage refuses the engine's writes, so the engine cannot run checks or rotations."

// unlocked returns the diagnosis for the delay after an unlock: how the engine learned of the unlock, and when it logs in next.
func (t messageInput) unlocked() diagnosis {
	d := because(t.unlockDelayCause())
	if ended := t.expiredOrReplacedCause(); ended != "" {
		return t.withExpiredOrReplacedRepair(d.withLeadingCause(sentence(ended))).warn(t.tryKnownPasswordsNote(false))
	}

	until, waiting := t.Ledger.ActiveUnlockDelayEnd(t.Policy.Limits, t.now)
	if waiting {
		progress := t.statusCommand() // a check would send no login, and change nothing
		if until.Before(t.Integration.PausedUntil) {
			progress = t.checkCommand()
		}
		d = d.do(t.waitAfterUnlockStep(), progress).withFollowUpStep(t.retryAfterUnlockText(until))
	} else {
		d = d.do("The engine logs in with the next check, or at once if you run the command to release the hold.", t.target().release())
	}

	d = t.withAdviceIfReleaseFailed(d)
	if waiting && !t.Ledger.RefusedSince(t.Ledger.UnblockedAt) {
		d = d.warn(t.earlyReleaseOfferText())
	}
	return t.withRotationAlternative(
		d.warn(offerCommandText("If you know that the stored password is wrong", t.target().storeFromFileAction()), t.tryKnownPasswordsNote(false)))
}

// waitAfterUnlockStep returns the step for the time in which Oracle may refuse logins after an unlock.
func (t messageInput) waitAfterUnlockStep() string {
	wait := "wait until the engine has logged in"
	unlock := t.unlockClauseIfReleaseFailed()
	switch standby := t.Integration.Rotation.IsStandbyAccount; {
	case unlock != "" && standby:
		wait = unlock + "and " + wait
	case unlock != "":
		wait = t.stopApplicationsClause() + ", " + unlock + "and " + wait + " before you start the applications again"
	case !standby:
		wait = t.stopApplicationsClause() + " until the engine has logged in"
	}
	return sentence(wait)
}

// retryAfterUnlockText returns a sentence that says when the next login after an unlock takes place: at until, when the unlock delay ends.
func (t messageInput) retryAfterUnlockText(until time.Time) string {
	when := "The engine's next login is on " + clock.Stamp(until)
	if until.Before(t.Integration.PausedUntil) {
		when = "Checks are paused, so run the command to check the account at " + clock.Stamp(until)
	}
	if t.unlockClauseIfReleaseFailed() != "" && t.Policy.UnlockDelay > 0 { // the reader may not have unlocked the user yet
		return when + ". Note that Oracle can reject logins for " + formatDuration(t.Policy.UnlockDelay) + " after an unlock."
	}
	return when + t.unlockDelayClause() + "."
}

// unlockClauseIfReleaseFailed returns a clause that asks to unlock the user if Oracle has rejected a release and no directory rules out a
// lock. Otherwise it returns "". A release does not prove an unlock, because the release of a whole pod also reaches users whom nobody has
// unlocked.
func (t messageInput) unlockClauseIfReleaseFailed() string {
	if status, _ := t.Ledger.FreshStatus(); !t.Ledger.ReleaseLoginRefused() || status.Locked == oracle.No {
		return ""
	}
	return "unlock " + t.Integration.Username + " if Fusion shows a lock, "
}

// unlockDelayCause returns a sentence that says why the engine waits for unlock_delay.
func (t messageInput) unlockDelayCause() string {
	user := t.Integration.Username
	status, _, _ := t.UserStatus()
	// The lock has expired by time. An outdated report may still show it, because Ledger.AsOf clears the lock only from a fresh report.
	byTime := t.Ledger.LockEnded(t.Policy.Limits, t.now) || status.Locked == oracle.Yes
	switch {
	case t.Ledger.RefusedSince(t.Ledger.UnblockedAt) && t.record.LastLoginResult == account.LoginRefused:
		return t.loginRejectedClause() + "."
	case byTime && status.Rules == (oracle.PasswordAndLockRules{}):
		return fmt.Sprintf("The lock of %s may have ended. The directory still shows the lock, and the domain's lock rules cannot be read.", user)
	case byTime:
		return fmt.Sprintf("According to the identity domain's rules, the lock of %s has ended.", user)
	case status.Locked == oracle.No:
		return directoryShowsText(user + " is neither locked nor inactive")
	case status.Active == oracle.Yes:
		return directoryShowsText(user + " is active, but this directory cannot show locks")
	}

	return fmt.Sprintf("Somebody has released the hold on %s, so that the engine logs in again.", user)
}

// earlyReleaseOfferText returns the sentence that offers a release before unlock_delay is over. It returns "" if that release would take the
// spare attempt. The end of a lock resets the count, but a reactivation does not.
func (t messageInput) earlyReleaseOfferText() string {
	const condition = "If you know that your pod accepts logins right after an unlock"
	switch {
	case t.verdict.Reason == account.ReasonLocked:
		return offerCommandText(condition, t.target().release())
	case t.Ledger.AtSpareAttempt():
		return ""
	}
	return t.offerReleaseText(condition)
}
