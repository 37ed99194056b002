package account

import (
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// message returns the status message, which describes the situation and the next step.
func message(s Snapshot, r Record, v Verdict, now time.Time) string {
	return failedCheckText(s, r, v) + v.Reason.row().text(messageInput{s, r, v, now, v.byToken}) + keptText(s, v) +
		directoryNote(s, r, v, now) + inARowText(s, now) + tokenAdvice(s, v) + deadlineText(s, v, now) + podReleaseText(s, v, now) +
		storageNote(s, v)
}

// deadlineText returns a hint that Oracle may have ended password logins. The hint applies if a login is refused after
// password_end_date and the integration has no signer.
func deadlineText(s Snapshot, v Verdict, now time.Time) string {
	if v.Reason != ReasonRefused && v.Reason != ReasonWrongPassword || s.Token != nil || s.PasswordsEnd.IsZero() ||
		now.Before(s.PasswordsEnd) || s.othersLoggedIn() {
		return ""
	}
	return fmt.Sprintf(" password_end_date (%s) has passed: if Oracle has ended password logins, no password helps, "+
		"and the integration needs a signer.",
		s.PasswordsEnd.Format(time.DateOnly))
}

// podReleaseText names the command that resumes logins for all users of a pod, if this user's logins wait for an operator.
func podReleaseText(s Snapshot, v Verdict, now time.Time) string {
	outage := v.Reason == ReasonRefused || v.Reason == ReasonLoginUnanswered || v.Reason == ReasonTokenRefused
	if !outage || !s.heldIndefinitely(now) {
		return ""
	}
	return fmt.Sprintf(" If the whole pod had an outage that is over, write release server_url=%s count_reset=true.", s.Integration.ServerURL)
}

// inARowText returns advice if too many consecutive failures block all logins, or "" otherwise.
func inARowText(s Snapshot, now time.Time) string {
	if s.Integration.NoPassword || s.PasswordLoginsEnded() {
		return "" // tokenRetryText gives this advice instead
	}
	switch {
	case Allow(s.Ledger, s.Policy, ByPerson, now).Denial == DenyInARow:
		return fmt.Sprintf(" No login is allowed: %s.", inARow("reconcile/"+reconcileArgs(s)))
	case s.Ledger.spentWithReaders() && s.Ledger.Lifted.IsZero() && !s.Ledger.anyPending():
		return " Together with an application's, four logins in a row may have failed, and a fifth would lock the account. " +
			"Sign in to Fusion with a password before you write or release it."
	}
	return ""
}

// inARow returns the message for logins blocked after maxInARow failures. It tells the operator to end the block by writing to path.
func inARow(path string) string {
	return fmt.Sprintf("the last %d logins failed or got no answer, and about five lock an account; "+
		"unlock it in Oracle, or sign in once with the right password, so that Oracle counts from 0 again, "+
		"then write %s action=release count_reset=true",
		maxInARow, path)
}

// waitsText returns the advice to release the hold if the engine will not log in again by itself, or "" otherwise.
func waitsText(s Snapshot, now time.Time) string {
	switch Allow(s.Ledger, s.Policy, ByEngine, now).Denial {
	case DenyWaits, DenyUnanswered:
		return fmt.Sprintf(" The engine does not log in again by itself. "+
			"When the pod is up, write reconcile/%s action=release, which logs in once.",
			s.Integration.Name)
	case Allowed, DenyInFlight, DenyHeld, DenyPeopleBudget, DenyRejected, DenyLocked, DenyLastAttempt, DenyUnable, DenyUnlocked, DenyRotating,
		DenyInARow, DenyReplaced:
	}
	return ""
}

// neverChecked explains how to get the stored password verified.
func neverChecked(s Snapshot, now time.Time) string {
	name, not := s.Integration.Name, "This password has not been verified yet"
	if status, _ := s.Ledger.Evidence(); s.Ledger.dateChanged(status) && s.Integration.Rotation.LoggedIn {
		not = fmt.Sprintf("The directory shows that a password was set on %s, and the stored one has not been verified since",
			clock.Stamp(status.PasswordSet))
	}
	decision := Allow(s.Ledger, s.Policy, ByEngine, now)
	switch {
	case decision.Denial == Allowed || !decision.Until.IsZero():
		return fmt.Sprintf("%s. The next scheduled check does it, or write check/%s to do it now.", not, name)
	case decision.Denial == DenyUnable:
		return fmt.Sprintf("%s, and the engine does not log in, because the directory %s does not know the user %s. "+
			"Correct username, spelled as in Fusion.",
			not, s.Integration.Directory, s.Integration.Username)
	case decision.Denial == DenyLastAttempt:
		return fmt.Sprintf("%s, and no login is allowed: %s.", not, Denied(decision))
	}
	return fmt.Sprintf("%s, and the engine does not log in again by itself after the last failed logins. "+
		"Write reconcile/%s action=release, which logs in once.",
		not, name)
}

// notAsked explains why a pod gave no usable answer and what to do about it. Status messages and write errors share this text.
func notAsked(reason Reason, serverURL, detail string) string {
	cause, next := whyNotAsked(reason)
	if detail != "" {
		cause += " (" + detail + ")"
	}
	return fmt.Sprintf("%s %s, so the login could not be verified: %s.", oracle.Host(serverURL), cause, next)
}

// failedCheckText returns the opening of a message if the last check got no usable answer but the status still shows the earlier
// state. That happens until failure_threshold checks have failed. Otherwise it returns "".
func failedCheckText(s Snapshot, r Record, v Verdict) string {
	if v.State == StateUnreachable || v.State == StatePaused || v.Severity == SeverityCritical {
		return ""
	}
	if r.Failures == 0 || r.Cause == "" {
		r = s.TokenRecord()
	}
	if r.Failures == 0 || r.Cause == "" || v.Reason == ReasonTokenTrouble {
		return ""
	}
	return fmt.Sprintf("The check on %s had no result: %s The state is from before. ", clock.Stamp(r.LastCheck), failureText(s, r))
}

// failureText explains why the check in r got no usable answer.
func failureText(s Snapshot, r Record) string {
	if r.AtDomain {
		return fmt.Sprintf("the identity domain could not be queried for a token (%s): read signers/%s.", r.CauseDetail, s.Token.Name)
	}
	return notAsked(r.Cause, s.Integration.ServerURL, r.CauseDetail)
}

// NoResult explains why a check that was requested at the given time left a password or the token unverified. It returns "" if
// Oracle accepted or refused each of them since then. If the check was requested for one side, only that account's password counts.
func NoResult(s Snapshot, side Side, since time.Time) string {
	type part struct {
		name   string
		record Record
	}
	var parts []part
	if side != SideStandby && !s.Integration.NoPassword && !s.PasswordLoginsEnded() {
		parts = append(parts, part{"the password", s.Current()})
	}
	if side != SideCurrent && s.Standby != nil && !s.PasswordLoginsEnded() {
		parts = append(parts, part{"the standby password", s.Standby.Current()})
	}
	if s.Token != nil && (side == "" || s.Integration.NoPassword) {
		parts = append(parts, part{"the token", s.TokenRecord()})
	}
	for _, p := range parts {
		switch r := p.record; {
		case r.LastCheck.Before(since):
			return fmt.Sprintf("the check had no result for %s, which could not be sent now: read the status", p.name)
		case r.Failures > 0:
			return fmt.Sprintf("the check had no result for %s: %s", p.name, failureText(s, r))
		}
	}
	return ""
}

// storageText is the message for a mount whose results cannot be stored.
const storageText = "Vault's storage refuses the engine's writes, so it can neither check nor rotate, and nothing newer than the last " +
	"check is known. Look for the cause in Vault's log. If the storage has been read-only since a reload of the plugin, " +
	"restart Vault, or let the active node step down."

// storageNote returns storageText if the verdict is about another problem, and "" if it is not or if storage works.
func storageNote(s Snapshot, v Verdict) string {
	if !s.StorageFailing || v.Reason == ReasonStorageFailing {
		return ""
	}
	return " " + storageText
}

const firewallAdvice = "have Vault's outgoing address allowed in the access control list of the Fusion environment"

func whyNotAsked(reason Reason) (cause, next string) {
	switch reason {
	case ReasonNoOracleAPI:
		cause = "answers 404 to every request"
		next = "check that server_url is the address of the Fusion application, or set probes to resources that the pod has"
	case ReasonNoConnection:
		cause = "cannot be reached"
		next = "check server_url, the network and the egress proxy between Vault and the pod"
	case ReasonTLSFailure:
		cause, next = "has a TLS error", "check server_url, or add the pod's certificate authority to ca_cert"
	case ReasonTimeout:
		cause = "did not answer in time"
		next = "check whether the pod is in maintenance; if only this resource is slow, " +
			"set probes to a cheaper one, or raise timeout (a whole check ends after 36 seconds)"
	case ReasonThrottled:
		cause = "answers 429 (too many requests)"
		next = "lengthen check_period, or lower max_concurrent_checks_per_host"
	case ReasonUnavailable:
		cause, next = "is unavailable", "check whether the pod is in maintenance"
	case ReasonHostNotAllowed:
		cause, next = "is not in the mount's allowed_hosts", "add the host to allowed_hosts in config"
	case ReasonFirewall:
		cause, next = "is behind a firewall that blocks Vault", firewallAdvice
	case ReasonBlocked:
		cause = "answers 403 without Fusion's own error"
		next = "grant the user the privilege, or set probes to a resource that it may read; " +
			"if it has the privilege, let Vault's outgoing address pass location-based access and any firewall"
	case ReasonUnexpected:
		cause = "gave an answer that is not from Oracle's REST API"
		next = "check that server_url is the address of the Fusion application, not of a sign-on page or a proxy"
	default: // the pod answered
	}
	return cause, next
}

// CouldNotAsk returns the message for a check that could not verify the login.
func CouldNotAsk(f oracle.Findings, serverURL string) string {
	return notAsked(reasonOf(f.Cause.Outcome), serverURL, CauseText(f))
}

// DirectoryCouldNotAsk returns the message for a directory whose login could not be verified.
func DirectoryCouldNotAsk(answer oracle.Answer, url string) string {
	cause, _ := whyNotAsked(reasonOf(answer.Outcome))
	if text := AnswerText(answer); text != "" {
		cause += " (" + text + ")"
	}
	if answer.Outcome == oracle.Firewall {
		return fmt.Sprintf("%s %s: %s.", oracle.Host(url), cause, firewallAdvice)
	}
	return fmt.Sprintf("%s %s: check url, ca_cert and the network between Vault and it.", oracle.Host(url), cause)
}

// AnswerText formats the HTTP status and the detail of Oracle's answer. Either may be absent.
func AnswerText(answer oracle.Answer) string {
	if answer.HTTPStatus == 0 {
		return answer.Detail
	}
	text := fmt.Sprintf("HTTP %d", answer.HTTPStatus)
	if answer.Detail != "" {
		text += ": " + answer.Detail
	}
	return text
}

// refusedOn formats the time when Oracle last refused the password. Later checks that got no usable answer do not change that time.
func refusedOn(s Snapshot, r Record) string {
	if at, found := s.Ledger.refusalOf(s.Integration.Subject()); found {
		return clock.Stamp(at)
	}
	return clock.Stamp(r.LastCheck)
}

func holdText(s Snapshot, now time.Time) string {
	hold := HoldOf(s.Ledger, s.Policy, now)
	switch {
	case !hold.Held:
		return ""
	case hold.Until.IsZero():
		return " The engine does not log in again by itself."
	}
	return fmt.Sprintf(" The engine does not log in again before %s.", clock.Stamp(hold.Until))
}

// Denied returns the message for a login that the guard does not allow.
func Denied(d Decision) string {
	switch d.Denial {
	case DenyInFlight:
		return fmt.Sprintf("another login of this user may be running until %s, and only one may run at a time", clock.Stamp(d.Until))
	case DenyHeld:
		return fmt.Sprintf("Oracle refused the last login, so the engine does not log in again until %s, "+
			"or until another password is written",
			clock.Stamp(d.Until))
	case DenyWaits:
		return "Oracle refused the last logins, so the engine waits for another password, or for reconcile with action=release"
	case DenyUnanswered:
		return "the last logins got no answer and may count as failed, so the engine waits for reconcile with action=release"
	case DenyRejected:
		return fmt.Sprintf("Oracle refused this password before, and the engine does not try it again until %s: "+
			"write the right one; if this one is right and the account was unlocked since, "+
			"store it with verify_connection=false, then write reconcile with action=release",
			clock.Stamp(d.Until))
	case DenyLocked:
		return "the directory shows that the account is locked: unlock it in Fusion's Security Console or in the identity " +
			"domain, and the engine logs in again after it has seen that; " +
			"if the directory is wrong, remove it from the integration"
	case DenyLastAttempt:
		return "the directory shows that one more failed login locks the account: " +
			"find the other client whose logins fail, then unlock the account or sign in once with the right password; " +
			"if the directory is wrong, remove it from the integration"
	case DenyUnable:
		return "the directory shows a reason why the login would fail: read the status"
	case DenyUnlocked:
		return fmt.Sprintf("the account was unlocked or activated recently and Oracle's API may still refuse it, "+
			"so the engine waits until %s (unlock_delay)",
			clock.Stamp(d.Until))
	case DenyRotating:
		if d.Until.IsZero() {
			return "a rotation is not finished, and it is unclear which password is valid: read the status"
		}
		return fmt.Sprintf("a rotation is running, and the engine finds out which password is valid after %s", clock.Stamp(d.Until))
	case DenyInARow:
		return inARow("reconcile with")
	case DenyReplaced:
		return fmt.Sprintf("a rotation replaced this password on %s, and another one has worked since", clock.Stamp(d.Since))
	case DenyPeopleBudget:
		return fmt.Sprintf("operator_login_budget is used up, and one more failed login could lock the account: try again after %s", clock.Stamp(d.Until))
	case Allowed:
	}
	return ""
}

// lagText is the warning for an account that was just unlocked.
const lagText = "Oracle's API can refuse the right password for about an hour after an unlock"

// unlockedText returns the message for the delay after an unlock: how the engine learned of the unlock, and when it logs in next.
func unlockedText(s Snapshot, r Record, now time.Time) string {
	user := s.Integration.Username
	status, observed, seen := s.UserStatus()
	ledger := s.Ledger.at(s.Policy, now)
	known := fmt.Sprintf("The hold on %s was released on %s.", user, clock.Stamp(ledger.Lifted))
	switch says := fmt.Sprintf("The directory %s reported on %s that", s.Integration.Directory, clock.Stamp(observed)); {
	case seen && status.Locked == oracle.Yes && !ledger.Lifted.IsZero():
		known = fmt.Sprintf("%s %s has been locked since %s. "+
			"By the domain's rules the lock ended on %s, but some domains show a lock until the next login.",
			says, user, clock.Stamp(status.LockedSince), clock.Stamp(ledger.Lifted))
	case seen:
		known = fmt.Sprintf("%s %s is neither locked nor inactive.", says, user)
	}
	refused := ""
	if r.Login == LoginRefused {
		refused = fmt.Sprintf(" Oracle refused the login on %s, but the password may be right.", refusedOn(s, r))
	}
	try := "with the next check"
	if at := ledger.Lifted.Add(s.Policy.UnlockDelay); now.Before(at) {
		try = "at " + clock.Stamp(at)
	}
	return fmt.Sprintf("%s%s %s, so the engine logs in %s. "+
		"To try now, write reconcile/%s action=release, which counts against operator_login_budget. "+
		"If you know that the stored password is wrong, write the right one to %s.",
		known, refused, lagText, try, reconcileArgs(s), passwordPath(s))
}

// lockEndText returns a sentence about the lock's expiry, or "" if that is unknown.
func lockEndText(s Snapshot, now time.Time) string {
	end := s.Ledger.lockEnds()
	switch {
	case end.IsZero():
		return ""
	case now.Before(end):
		return fmt.Sprintf(" By the domain's rules, the lock ends on %s at the latest.", clock.Stamp(end))
	}
	return fmt.Sprintf(" By the domain's rules, the lock ended on %s, but Oracle refused a later login.", clock.Stamp(end))
}
