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

// ExplainToken is like Explain, for access by tokens.
func ExplainToken(s account.Snapshot, now time.Time) ExplainedVerdict {
	v := account.TokenVerdict(s, now)
	t := inputFor(s, v, now)
	effect := cmp.Or(failedCheckText(t.Snapshot, t.record, v), t.effect())
	return ExplainedVerdict{v, t.ofReason().affecting(effect).advice()}
}

// messageInput holds the facts from which the advice in a status is built.
type messageInput struct {
	account.Snapshot
	record  account.Record
	verdict account.Verdict
	now     time.Time
	unused  bool   // see Snapshot.PasswordUnused
	current string // the pair's current user, if the diagnosis is about its standby and that is known
}

// inputFor returns the facts for a verdict about the password or the token.
func inputFor(s account.Snapshot, v account.Verdict, now time.Time) messageInput {
	s = s.WithoutEndedLock(now)
	t := messageInput{Snapshot: s, record: s.EffectiveRecord(), verdict: v, now: now, unused: s.PasswordUnused(now)}
	if v.AboutTokens() {
		t.record = s.TokenRecord()
	}
	return t
}

// repair is like ofReason, but its action is one that the guard allows and Oracle may accept.
func (t messageInput) repair() diagnosis {
	d := t.ofReason()
	repaired := t.withoutFutileLogin(t.unblocked(d))
	if t.prefersRetirement() {
		return t.retired(d).note(t.keepNote(repaired))
	}
	return t.withDeadline(repaired)
}

// diagnose returns the diagnosis of an integration: that of its reason, and what else a person has to know.
func (t messageInput) diagnose() diagnosis {
	d := t.withDoubts(t.repair().affecting(t.effect()))
	d.others = t.otherWarnings()
	return t.withDirectory(d.note(t.standbyExpiryNote(), t.tokenNote())).note(t.podReleaseNote(), t.overtakenNote()).withRole(t.Mount)
}

// overtakenNote returns the cause of a problem with a module or the host, if the verdict shows an expiry or an imminent lock instead.
func (t messageInput) overtakenNote() string {
	other, found := t.OvertakenWarning(t.verdict, t.record, t.now)
	if !found {
		return ""
	}
	d := inputFor(t.Snapshot, other, t.now).ofReason()
	return Paragraph(d.causes[0], d.quote)
}

// withDoubts returns d with the reasons why it may be outdated. A check without a result takes the place of the effect, which it puts
// in doubt.
func (t messageInput) withDoubts(d diagnosis) diagnosis {
	if t.StorageFailing && t.verdict.Severity != account.SeverityWarning { // a warning names it among the others
		d.notes = slices.Concat([]string{storageCause}, d.notes)
	}
	if failed := failedCheckText(t.Snapshot, t.record, t.verdict); failed != "" {
		d.effect = failed
		d.action = cmp.Or(d.action, t.checkCommand())
	}
	return d
}

// The causes and steps for an account whose failed logins have used up all attempts but one.
const (
	lastAttemptCause = "One more failed login locks the account."
	mayLockCause     = "One more failed login may lock the account."
	inARowStep       = "Lock and unlock the account or sign in once with the right password, then confirm that to the engine."
)

// unblocked returns d, or the repair that must come first if the account is so near a lock that the guard allows no login.
func (t messageInput) unblocked(d diagnosis) diagnosis {
	switch {
	case t.Integration.NoPassword || t.verdict.State == account.StatePaused || t.verdict.Reason == account.ReasonDisabledInVault:
	case t.Integration.Directory != "" && t.Ledger.AtLastAttempt(t.now):
		return t.lastAttempt(d).caution(lastAttemptCause).note("If the directory is wrong, remove it from the integration.")
	case t.PasswordLoginsEnded():
	case lockout.Allow(t.Ledger, t.Policy.Limits, lockout.ByOperator, t.now).Denial == lockout.DenyRefusedInARow:
		return t.inARow(d)
	case t.does(d, releaseAction) && t.ReleaseNeedsCountReset(t.now):
		return t.inARow(d)
	case !t.Ledger.SpentWithReaders() || t.Ledger.AnyPending():
	case d.guided != "": // the steps without the agent become a warning, which needs the caution too
		d.step = Paragraph(d.step, mayLockCause)
		return d.caution(mayLockCause)
	default:
		return d.caution(mayLockCause)
	}

	return d
}

// renewAndReset has the steps for an account that is one failed login from a lock, and whose stored password has ended.
const renewAndReset = "set a password in Fusion if necessary, " + resetCount + ", and store it"

// lastAttempt returns d with the repair for an account whose directory shows one attempt left.
func (t messageInput) lastAttempt(d diagnosis) diagnosis {
	switch {
	case !t.passwordEnded():
		return t.whileStopped(d, resetCount+", and run a check", t.checkCommand())
	case d.action.kind == rotateAction:
		return t.whileStopped(d, resetCount+", and run a check, which shows the next step", t.checkCommand())
	}
	return t.byHand(d, renewAndReset, t.storeCommand())
}

// inARow returns d with the repair for an account whose last lockout.MaxInARow logins have failed.
func (t messageInput) inARow(d diagnosis) diagnosis {
	switch {
	case t.passwordEnded():
		return t.byHand(d, renewAndReset, t.target().adopt(countReset)).caution(mayLockCause)
	case t.record.Login == account.LoginRefused && (!t.ApplicationsFollowRotations() || t.guidesAfterRelease()) && !t.verdict.AboutTokens() && !t.tokenAwaitsTest():
		d = t.insteadOfRelease(t.byHand(d, resetCount+", and "+enterValid, t.target().adopt(countReset))).caution(mayLockCause)
		if t.ApplicationsFollowRotations() { // nobody may know the stored password, although it is right
			d = d.note(orRun("If the stored password is right, "+resetCount+"; to confirm that", t.target().releaseFromZero()))
		}
		return d
	}
	d = t.whileStopped(d, resetCount+", and confirm that to the engine", t.target().releaseFromZero()).caution(mayLockCause)
	adopt := t.target().reconcile(adoptAction, "action=adopt", "password=@FILE", countReset)
	d.notes = slices.Concat([]string{orRun("If another password is valid", adopt)}, d.notes)
	return t.afterRelease(d)
}

func (t messageInput) pauseText() string {
	return fmt.Sprintf("Paused until %s: %s.", clock.Stamp(t.Integration.PausedUntil), t.Integration.PauseReason)
}

// podReleaseNote names the command that resumes logins for all users of a pod, if this user's logins wait for an operator.
func (t messageInput) podReleaseNote() string {
	outage := slices.Contains([]account.Reason{account.ReasonLoginRefused, account.ReasonLoginUnanswered, account.ReasonTokenRefused}, t.verdict.Reason)
	if !outage || !t.HeldIndefinitely(t.now) || t.PasswordLoginsEnded() {
		return ""
	}
	return orRun("If the whole pod had an outage that is over", run(t.Mount.Write("release", "server_url="+shell.Pod(t.Integration.ServerURL))))
}

// scheduledStep is the step for a password or token that the guard allows a check to verify.
const scheduledStep = "The next scheduled check verifies it, or you can check it now."

// neverChecked returns the diagnosis for a password or token that has not been verified.
func (t messageInput) neverChecked() diagnosis {
	if t.verdict.AboutTokens() {
		return t.tokenNeverChecked()
	}
	if expiredByAge := t.verdict.Raised; expiredByAge { // see expiredUnchecked
		expired := because("This password has not been verified yet, and by its age it expired on " + clock.Stamp(t.Expiry()) + ".")
		return t.renewedNow(expired).note(wrongDateNote)
	}

	d := because("This password has not been verified yet.")
	status, _ := t.Ledger.FreshStatus()
	storedOnceWorked := t.Integration.Rotation.LoggedIn
	if t.Ledger.PasswordDateChanged(status) && storedOnceWorked {
		d = because(fmt.Sprintf("The directory shows that a password was set on %s, and the stored one has not been verified since.",
			clock.Stamp(status.PasswordSet)))
	}

	// The step depends on who may log in next.
	engine := lockout.Allow(t.Ledger, t.Policy.Limits, lockout.ByEngine, t.now)
	person := lockout.Allow(t.Ledger, t.Policy.Limits, lockout.ByOperator, t.now)
	switch {
	case engine.Denial == lockout.Allowed, engine.Denial == lockout.DenyInFlight:
		return d.do(scheduledStep, t.checkCommand())
	case engine.Denial == lockout.DenyAccountUnable: // the directory's other problems have reasons of their own
		return t.noSuchUser().after(d.causes[0])
	case engine.Until.IsZero():
		return d.do("After the last failed logins the engine does not log in by itself, so release the hold.", t.target().release())
	case person.Denial == lockout.Allowed:
		return d.do("The engine logs in after "+clock.Stamp(engine.Until)+", or at once if you release the hold.", t.target().release())
	}
	return d.do("After the last failed logins, no login is allowed before "+clock.Stamp(engine.Until)+"; the engine verifies it then.", action{})
}

// rejects returns the clause that says that Oracle refuses the password. If the engine has not seen that itself, the clause says so.
func (t messageInput) rejects() string {
	if t.Refusal().OnlyReported() {
		return "An application reported that Oracle rejects the login of " + t.Integration.Username
	}
	return "Oracle rejects the login of " + t.Integration.Username
}

// refused returns the diagnosis for a 401 that nothing explains.
func (t messageInput) refused() diagnosis {
	if r := t.Integration.Rotation; r.Phase == account.PhaseSent && !r.Pair && t.now.Before(r.Deadline) {
		// The directory may already describe the new password, so it does not explain the refusal.
		return because(t.rejects()+".").do("A rotation is replacing that password, so wait for its result.", action{})
	}

	if t.PointsToSignOnPolicy() && !t.PasswordLoginsMayHaveEnded(t.now) {
		d := because(t.rejects() + ", but the directory counted no failed login, which points to an outage, location-based access " +
			"or a second factor (MFA).")
		return t.unexplained(d).note(t.otherPasswordsNote(false))
	}

	d := because(t.rejects() + ".")
	if t.quote() != "" || t.PasswordLoginsMayHaveEnded(t.now) { // Oracle's words or the deadline take the place of the guesses
		return t.unexplained(d).note(t.otherPasswordsNote(false))
	}

	d.causes = append(d.causes, "The account may be locked or disabled, or its password changed or expired.")
	return t.unexplained(d).note(t.otherPasswordsNote(false), lookAlikeNote)
}

// lookAlikeNote names the causes of a 401 that have nothing to do with the password or the account.
const lookAlikeNote = "A sign-on policy that asks for a second factor (MFA), or a pod that rejects all logins for a while, looks the same."

// refusedPastAge returns the diagnosis for a 401 to a password that is older than its maximum age.
func (t messageInput) refusedPastAge() diagnosis {
	d := because(t.rejects() + ", and by its age the password expired on " + clock.Stamp(t.Expiry()) + ".")
	return t.renewedNow(d).note(t.otherPasswordsNote(true))
}

// storageCause describes a mount whose results cannot be stored.
const storageCause = "Vault's storage refuses the engine's writes, so it can neither check nor rotate."

// unlocked returns the diagnosis for the delay after an unlock: how the engine learned of the unlock, and when it logs in next.
func (t messageInput) unlocked() diagnosis {
	d := because(t.unlockText())
	if ended := t.howPasswordEnded(); ended != "" {
		return t.withEndedPasswordRepair(d.after(sentence(ended))).note(t.otherPasswordsNote(false))
	}

	until, lags := t.Ledger.LagsUntil(t.Policy.Limits, t.now)
	if lags {
		d = d.do(t.waitStep(), t.checkCommand()).then(t.retryText(until))
	} else {
		d = d.do("The engine logs in with the next check, or at once if you release the hold.", t.target().release())
	}

	d = t.afterRelease(d)
	if lags && !t.Ledger.RefusedSince(t.Ledger.UnblockedAt) {
		d = d.note(t.earlyReleaseNote())
	}
	return t.orRotated(d.note(orRun("If you know that the stored password is wrong", t.target().storeFile()), t.otherPasswordsNote(false)))
}

// waitStep returns the step for the time in which Oracle may refuse logins after an unlock.
func (t messageInput) waitStep() string {
	wait := "wait until the engine has logged in"
	unlock := t.unlockAfterRelease()
	switch standby := t.Integration.Rotation.Standby; {
	case unlock != "" && standby:
		wait = unlock + "and " + wait
	case unlock != "":
		wait = t.stopPrograms() + ", " + unlock + "and " + wait
	case !standby:
		wait = t.stopPrograms() + " until the engine has logged in"
	}
	return sentence(wait)
}

// retryText returns a sentence about the login that follows that time.
func (t messageInput) retryText(until time.Time) string {
	when := "It tries at " + clock.Stamp(until)
	if until.Before(t.Integration.PausedUntil) {
		when = "Checks are paused, so run one at " + clock.Stamp(until)
	}
	return when + t.unlockLag() + "."
}

// unlockAfterRelease returns the clause that must precede a wait after a rejected release, or "". A pod's release also reaches users whom
// nobody has unlocked.
func (t messageInput) unlockAfterRelease() string {
	if status, _ := t.Ledger.FreshStatus(); !t.Ledger.ReleaseRefused() || status.Locked == oracle.No {
		return ""
	}
	return "unlock " + t.Integration.Username + " if necessary, "
}

// unlockText returns a sentence that says why the engine waits for unlock_delay.
func (t messageInput) unlockText() string {
	user := t.Integration.Username
	status, _, _ := t.UserStatus()
	byTime := t.Ledger.LockEnded(t.Policy.Limits, t.now) || status.Locked == oracle.Yes // an outdated report keeps its lock
	switch {
	case t.Ledger.RefusedSince(t.Ledger.UnblockedAt) && t.record.Login == account.LoginRefused:
		return t.rejects() + "."
	case byTime && status.Rules == (oracle.Rules{}):
		return fmt.Sprintf("The lock of %s may have ended; the directory still shows it, and its rules cannot be read.", user)
	case byTime:
		return fmt.Sprintf("By the domain's rules, the lock of %s has ended.", user)
	case status.Locked == oracle.No:
		return shown(user + " is neither locked nor inactive")
	case status.Active == oracle.Yes:
		return shown(user + " is active, but it cannot show a lock")
	}

	return fmt.Sprintf("The hold on %s was released.", user)
}

func (t messageInput) earlyReleaseNote() string {
	return orRun("If you know that your pod accepts logins right after an unlock", t.target().release())
}
