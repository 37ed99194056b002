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

// diagnose returns the diagnosis of an integration: that of its reason, and what else a person has to know.
func (t messageInput) diagnose() diagnosis {
	d := t.ofReason()
	if t.StorageFailing {
		d = d.also(storageCause)
	}
	d = t.unblocked(d)
	if failed := failedCheckText(t.Snapshot, t.record, t.verdict); failed != "" {
		d = d.after(failed)
		d.action = cmp.Or(d.action, t.checkCommand())
	}
	return t.withDirectory(d.note(t.tokenNote(), t.deadlineNote())).note(t.podReleaseNote())
}

// The causes and steps for an account whose failed logins have used up all attempts but one.
const (
	lastAttemptCause = "One more failed login locks the account, so the engine sends none."
	lastAttemptStep  = "Stop the client whose logins fail, then unlock the account or sign in once with the right password."
	inARowCause      = "Four logins in a row failed or got no answer, and a fifth may lock the account."
	inARowStep       = "Unlock the account or sign in once with the right password, then confirm that to the engine."
)

// unblocked returns d, or the repair that must come first if the account is so near a lock that the guard allows no login.
func (t messageInput) unblocked(d diagnosis) diagnosis {
	switch {
	case t.Integration.NoPassword || t.verdict.State == StatePaused || t.verdict.Reason == ReasonDisabled:
	case t.Integration.Directory != "" && t.Ledger.stopped(t.now):
		return d.also(lastAttemptCause).do(lastAttemptStep, t.checkCommand()).note("If the directory is wrong, remove it from the integration.")
	case t.PasswordLoginsEnded():
	case Allow(t.Ledger, t.Policy, ByPerson, t.now).Denial == DenyInARow:
		return d.also(inARowCause).do(inARowStep, t.target().releaseFromZero())
	case t.Ledger.releaseMayLock() && !t.Ledger.anyPending():
		return d.also("Applications may have used up all attempts but one, and a wrong password would lock the account, " +
			"so test it in Fusion first.")
	}
	return d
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
		t.Mount.Write("release", "server_url="+shell.Quote(t.Integration.ServerURL), "count_reset=true"))
}

// neverChecked returns the diagnosis for a password or token that has not been verified.
func (t messageInput) neverChecked() diagnosis {
	const scheduled = "The next scheduled check verifies it, or you can check it now."
	if t.verdict.byToken {
		return because("Access by tokens has not been verified yet.").do(scheduled, t.checkCommand())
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
	d := because("The password may be wrong or expired, the account locked or disabled, or a second factor (MFA) required.")
	if t.pointsToSignOnPolicy() {
		d = because(fmt.Sprintf("The directory %s counted no failed login, which points to location-based access, "+
			"an outage, or a sign-on policy that asks for a second factor (MFA).",
			t.Integration.Directory))
	}
	d = d.after(fmt.Sprintf("Oracle refused the login of %s on %s and gave no reason.", user, when))
	const first = "Stop programs whose logins fail, unlock or activate the account in Fusion's Security Console if necessary, then "
	return t.unexplained(d, first).note(t.otherPasswordsNote(false))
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
	user := t.Integration.Username
	status, observed, seen := t.UserStatus()
	lifted := t.Ledger.Lifted
	known := fmt.Sprintf("The hold on %s was released on %s", user, clock.Stamp(lifted))
	switch {
	case t.Ledger.lockEnded(t.Policy, t.now), status.Locked == oracle.Yes: // an outdated report keeps its lock
		known = fmt.Sprintf("By the domain's rules the lock of %s ended on %s, although some domains show it until the next login",
			user, clock.Stamp(lifted))
	case seen:
		known = fmt.Sprintf("The directory %s reported on %s that %s is neither locked nor inactive",
			t.Integration.Directory, clock.Stamp(observed), user)
	}
	const lag = "Oracle's API can refuse the right password for about an hour after an unlock."
	if t.setElsewhere() { // a release would spend the login that the new password needs
		return t.setBySomebodyElse().note(known+".", lag)
	}
	try := "with the next check"
	if at := lifted.Add(t.Policy.UnlockDelay); t.now.Before(at) {
		try = "at " + clock.Stamp(at)
	}
	d := because(lag).after(known + ".")
	return t.orRotated(t.afterRelease(d).do("The engine logs in "+try+", or at once if you release the hold.", t.target().release()).
		note(orRun("If you know that the stored password is wrong", t.target().storeFile()), t.otherPasswordsNote(false)))
}
