package account

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// messageInput holds the facts from which the advice in a status is built.
type messageInput struct {
	Snapshot
	record  Record
	verdict Verdict
	now     time.Time
}

// inputFor returns the facts for a verdict about the password or the token.
func inputFor(s Snapshot, v Verdict, now time.Time) messageInput {
	s = s.asOf(now)
	if v.byToken {
		return messageInput{s, s.TokenRecord(), v, now}
	}
	return messageInput{s, s.Current(), v, now}
}

// ofReason returns the diagnosis that follows from the verdict's reason alone.
func (t messageInput) ofReason() diagnosis { return t.verdict.Reason.row().diagnose(t) }

// repair is like ofReason, but its action is one that the guard allows and Oracle may accept.
func (t messageInput) repair() diagnosis { return t.withoutFutileLogin(t.unblocked(t.ofReason())) }

// diagnose returns the diagnosis of an integration: that of its reason, and what else a person has to know.
func (t messageInput) diagnose() diagnosis {
	d := t.withDoubts(t.repair())
	return t.withDirectory(d.note(t.tokenNote(), t.deadlineNote())).note(t.podReleaseNote(), t.overtakenNote()).withRole(t.Mount)
}

// overtakenNote returns the cause of a problem with a module or the host, if the verdict shows an expiry or an imminent lock instead.
func (t messageInput) overtakenNote() string {
	if !slices.Contains([]Reason{ReasonPastExpiry, ReasonForeignFailures, ReasonLoginsHeld}, t.verdict.Reason) {
		return ""
	}
	other := t.worstOf(t.record, t.now, couldNotAsk, moduleWithheld)
	if !other.warning() {
		return ""
	}
	return inputFor(t.Snapshot, other, t.now).ofReason().causes[0]
}

// withDoubts returns d with the reasons why it may be outdated. They do not displace the only cause for which the message has room.
func (t messageInput) withDoubts(d diagnosis) diagnosis {
	storage, failed := "", failedCheckText(t.Snapshot, t.record, t.verdict)
	if t.StorageFailing {
		storage = storageCause
	}
	if d.restart != "" {
		d.causes = slices.Concat(d.causes, []string{storage, failed})
		return d
	}
	d = d.also(storage)
	if failed != "" {
		d = d.after(failed)
		d.action = cmp.Or(d.action, t.checkCommand())
	}
	return d
}

// The causes and steps for an account whose failed logins have used up all attempts but one.
const (
	lastAttemptCause = "One more failed login locks the account, so the engine sends none."
	inARowCause      = "Four logins in a row failed or got no answer, and a fifth may lock the account."
	inARowStep       = "Unlock the account or sign in once with the right password, then confirm that to the engine."
)

// unblocked returns d, or the repair that must come first if the account is so near a lock that the guard allows no login.
func (t messageInput) unblocked(d diagnosis) diagnosis {
	switch {
	case t.Integration.NoPassword || t.verdict.State == StatePaused || t.verdict.Reason == ReasonDisabled:
	case t.Integration.Directory != "" && t.Ledger.stopped(t.now):
		return t.lastAttempt(d).also(lastAttemptCause).note("If the directory is wrong, remove it from the integration.")
	case t.PasswordLoginsEnded():
	case Allow(t.Ledger, t.Policy, ByPerson, t.now).Denial == DenyInARow:
		return t.inARow(d)
	case !t.Ledger.releaseMayLock() || t.Ledger.anyPending():
	case d.restart != "" && t.record.Login == LoginRefused: // the message has room for only one cause
		return d.after(fmt.Sprintf("Oracle refused the login of %s on %s, and after the failed logins of applications "+
			"a wrong password would lock the account, so test it in Fusion first.", t.Integration.Username, refusedOn(t.Snapshot, t.record)))
	default:
		return d.also("Applications may have used up all attempts but one, and a wrong password would lock the account, " +
			"so test it in Fusion first.")
	}
	return d
}

// renewAndReset has the steps for an account that is one failed login from a lock, and whose stored password has ended.
const renewAndReset = "set a password in Fusion if necessary, " + resetCount + ", and store it"

// lastAttempt returns d with the repair for an account whose directory shows one attempt left.
func (t messageInput) lastAttempt(d diagnosis) diagnosis {
	if t.passwordEnded() && !t.prefersRotation() {
		return t.byHand(d, renewAndReset, t.storeCommand())
	}
	return t.whileStopped(d, resetCount+", and run a check", t.checkCommand())
}

// inARow returns d with the repair for an account whose last maxInARow logins have failed.
func (t messageInput) inARow(d diagnosis) diagnosis {
	switch {
	case t.passwordEnded():
		return t.byHand(d, renewAndReset, t.target().adopt(countReset)).also(inARowCause)
	case t.record.Login == LoginRefused && !t.managed() && !t.verdict.byToken:
		return t.byHand(d, resetCount+", and enter the valid password", t.target().adopt(countReset)).also(inARowCause)
	}
	d = t.whileStopped(d, resetCount+", and confirm that to the engine", t.target().releaseFromZero()).also(inARowCause)
	d.notes = slices.Concat([]string{orRun("If another password is valid", t.target().reconcile("action=adopt", "password=@FILE", countReset))}, d.notes)
	return t.afterRelease(d)
}

func (s Snapshot) pauseText() string {
	return fmt.Sprintf("Paused until %s: %s.", clock.Stamp(s.Integration.PausedUntil), s.Integration.PauseReason)
}

// deadlineNote returns a hint that Oracle may have ended password logins. The hint applies if a login is refused after
// password_end_date and the integration has no signer.
func (t messageInput) deadlineNote() string {
	refused := t.verdict.Reason == ReasonRefused || t.verdict.Reason == ReasonWrongPassword
	mayHaveEnded := t.pastPasswordsEnd(t.now) && !t.othersLoggedIn()
	if !refused || t.Token != nil || !mayHaveEnded {
		return ""
	}
	return fmt.Sprintf("password_end_date (%s) has passed: if Oracle has ended password logins, no password helps, "+
		"and the integration needs a signer.", t.PasswordsEnd.Format(time.DateOnly))
}

// podReleaseNote names the command that resumes logins for all users of a pod, if this user's logins wait for an operator.
func (t messageInput) podReleaseNote() string {
	outage := slices.Contains([]Reason{ReasonRefused, ReasonLoginUnanswered, ReasonTokenRefused}, t.verdict.Reason)
	if !outage || !t.heldIndefinitely(t.now) {
		return ""
	}
	return orRun("If the whole pod had an outage that is over",
		t.Mount.Write("release", "server_url="+shell.Quote(t.Integration.ServerURL), countReset))
}

// neverChecked returns the diagnosis for a password or token that has not been verified.
func (t messageInput) neverChecked() diagnosis {
	const scheduled = "The next scheduled check verifies it, or you can check it now."
	if t.verdict.byToken {
		return because("Access by tokens has not been verified yet.").do(scheduled, t.checkCommand())
	}
	if t.verdict.Raised {
		expired := because("This password has not been verified yet, and by its age it expired on " + clock.Stamp(t.Expiry()) + ".")
		return t.renewedNow(expired).note(wrongDateNote)
	}
	d := because("This password has not been verified yet.")
	if status, _ := t.Ledger.Evidence(); t.Ledger.dateChanged(status) && t.Integration.Rotation.LoggedIn {
		d = because(fmt.Sprintf("The directory shows that a password was set on %s, and the stored one has not been verified since.",
			clock.Stamp(status.PasswordSet)))
	}
	switch decision := Allow(t.Ledger, t.Policy, ByEngine, t.now); {
	case decision.Denial == Allowed || decision.Denial == DenyInFlight:
		return d.do(scheduled, t.checkCommand())
	case decision.Denial == DenyUnable:
		return t.noSuchUser().after(d.causes[0])
	case decision.Until.IsZero():
	case Allow(t.Ledger, t.Policy, ByPerson, t.now).Denial == Allowed:
		return d.do("The engine logs in after "+clock.Stamp(decision.Until)+", or at once if you release the hold.", t.target().release())
	default:
		return d.do("After the last failed logins, no login is allowed before "+clock.Stamp(decision.Until)+"; the engine verifies it then.", "")
	}
	return d.do("After the last failed logins the engine does not log in by itself, so release the hold.", t.target().release())
}

// refused returns the diagnosis for a 401 that nothing explains.
func (t messageInput) refused() diagnosis {
	user, when := t.Integration.Username, refusedOn(t.Snapshot, t.record)
	if r := t.Integration.Rotation; r.Phase == PhaseSent && !r.Pair && t.now.Before(r.Deadline) {
		// The directory may already describe the new password, so it does not explain the refusal.
		return because(fmt.Sprintf("Oracle refused the login of %s on %s.", user, when)).
			do("A rotation is replacing that password, so wait for its result.", "")
	}
	why := " and gave no reason: the password may be wrong or expired, the account locked or disabled, or a second factor (MFA) required."
	if t.pointsToSignOnPolicy() {
		why = ", but the directory counted no failed login, which points to location-based access, an outage, " +
			"or a sign-on policy with a second factor (MFA)."
	}
	d := because("Oracle refused the login of " + user + " on " + when + why)
	return t.unexplained(d).note(t.otherPasswordsNote(false))
}

// refusedPastAge returns the diagnosis for a 401 to a password that is older than its maximum age.
func (t messageInput) refusedPastAge() diagnosis {
	d := because(fmt.Sprintf("Oracle refused the login on %s, and by its age the password expired on %s.",
		refusedOn(t.Snapshot, t.record), clock.Stamp(t.verdict.Expiry)))
	return t.renewedNow(d).note(t.otherPasswordsNote(true))
}

// storageCause describes a mount whose results cannot be stored.
const storageCause = "Vault's storage refuses the engine's writes, so it can neither check nor rotate, " +
	"and nothing newer than the last check is known."

func storageFailing(messageInput) diagnosis {
	return because(storageCause).do("Look for the cause in Vault's log.", "").
		note("If the storage has been read-only since a reload of the plugin, restart Vault, or let the active node step down.")
}

// refusedOn formats the time when Oracle last refused the password. Later checks that got no usable answer do not change that time.
// If the engine has not seen the refusal, the text says so.
func refusedOn(s Snapshot, r Record) string {
	refusal := s.Refusal()
	switch {
	case !refusal.Charged:
		return clock.Stamp(r.LastCheck)
	case refusal.onlyReported():
		return clock.Stamp(refusal.last) + " (as an application reported)"
	}
	return clock.Stamp(refusal.last)
}

// unlocked returns the diagnosis for the delay after an unlock: how the engine learned of the unlock, and when it logs in next.
func (t messageInput) unlocked() diagnosis {
	d := because(t.unlockText())
	if ended := t.howPasswordEnded(); ended != "" {
		return t.replaced(d.after(sentence(ended))).note(t.otherPasswordsNote(false))
	}
	until, lags := t.Ledger.LagsUntil(t.Policy, t.now)
	step, action := "the engine logs in with the next check, or at once if you release the hold", t.target().release()
	if lags {
		action = t.checkCommand()
		d = d.also("After an unlock, Oracle's API can refuse the right password for " + formatDuration(t.Policy.UnlockDelay) + ".")
		step = "wait until the engine has logged in, which it tries at " + clock.Stamp(until)
		if until.Before(t.Integration.PausedUntil) {
			step = "wait until the engine has logged in; checks are paused, so run one at " + clock.Stamp(until)
		}
		if !t.Integration.Rotation.Standby {
			step = t.stopPrograms() + ", and " + step
		}
	}
	d = t.afterRelease(d.do(sentence(step), action))
	if lags && !t.Ledger.refusedFrom(t.Ledger.Lifted) {
		d = d.note(t.earlyReleaseNote())
	}
	return t.orRotated(d.note(orRun("If you know that the stored password is wrong", t.target().storeFile()), t.otherPasswordsNote(false)))
}

// unlockText returns a sentence that says why the engine waits for unlock_delay.
func (t messageInput) unlockText() string {
	user, lifted := t.Integration.Username, clock.Stamp(t.Ledger.Lifted)
	status, _, _ := t.UserStatus()
	byTime := t.Ledger.lockEnded(t.Policy, t.now) || status.Locked == oracle.Yes // an outdated report keeps its lock
	switch {
	case t.Ledger.refusedFrom(t.Ledger.Lifted) && t.record.Login == LoginRefused:
		return fmt.Sprintf("Oracle refused the login of %s on %s.", user, refusedOn(t.Snapshot, t.record))
	case byTime && status.Rules == (oracle.Rules{}):
		return fmt.Sprintf("The directory still shows the lock of %s, and its rules cannot be read, so the lock may or may not have ended.", user)
	case byTime:
		return fmt.Sprintf("By the domain's rules the lock of %s ended on %s, although some domains show it until the next login.", user, lifted)
	case status.Locked == oracle.No:
		return t.reported(user + " is neither locked nor inactive").causes[0]
	case status.Active == oracle.Yes:
		return t.reported(user + " is active, but it cannot show a lock").causes[0]
	}
	return fmt.Sprintf("The hold on %s was released on %s.", user, lifted)
}

func (s Snapshot) earlyReleaseNote() string {
	return orRun("If you know that your pod accepts logins right after an unlock", s.target().release())
}
