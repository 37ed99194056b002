package notify

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// stateProvesRecovery reports whether the current state is evidence that a problem with the earlier state is over. The states "limited" and
// "expiring" prove that the login works, but may hide a problem that does not concern the login.
func stateProvesRecovery(earlier, current string) bool {
	loginRecovered := account.State(current).LoginWorks() && !account.State(earlier).LoginWorks()
	return current == string(account.StateOK) || loginRecovered
}

// closeReasonFor returns the outcome of e for the integration, directory or signer with the key subject. It is "" if the problem is known to be
// over, and otherwise says why the problem is no longer shown, as when the subject was deleted or paused.
func (p *planner) closeReasonFor(subject string, e SentIncident) receiver.CloseReason {
	state, exists := p.findings.StatesByKey[subject]
	switch {
	case !exists:
		return receiver.Deleted
	case p.findings.existsOutsideReceiverScope(subject):
		return receiver.Closed
	case p.warningMayBeMasked(subject, e), p.findings.isUnreadable(subject):
		return receiver.Changed
	case e.isExpiryReminder(), stateProvesRecovery(e.State, state), p.onlyExpiryRemains(subject, e):
		return ""
	case state == string(account.StatePaused):
		return receiver.Paused
	case state == string(account.StateUnchecked):
		return receiver.Unchecked
	}

	return receiver.Changed
}

// warningMayBeMasked reports whether e is a warning that may still apply, although the subject's status does not show it. A status has only
// one reason, so a current incident with the state "ok" can hide the warning.
func (p *planner) warningMayBeMasked(subject string, e SentIncident) bool {
	isWarning := e.Severity == account.SeverityWarning && e.State != string(account.StateUnreachable) && !e.isExpiryReminder()
	return isWarning && p.findings.incidentOf(subject).State == string(account.StateOK)
}

// incidentOf returns the subject's incident of any severity, or the zero value.
func (f Findings) incidentOf(subject string) Incident {
	if at, found := slices.BinarySearchFunc(f.Incidents, Incident{Key: subject}, byKey); found {
		return f.Incidents[at]
	}
	return Incident{}
}

// isUnreadable reports whether storage cannot read the subject, whose status then shows none of its other problems.
func (f Findings) isUnreadable(subject string) bool {
	return f.incidentOf(subject).Reason == string(account.ReasonStorageUnreadable)
}

// onlyExpiryRemains reports whether the subject's status warns of an expiry, and thereby proves that the problem of e is over. That holds
// for the problems that a status would show in preference to an expiry.
func (p *planner) onlyExpiryRemains(subject string, e SentIncident) bool {
	reason := account.Reason(e.Reason)
	shownFirst := e.State == string(account.StateLimited) || reason == account.ReasonForeignFailedLogins || reason == account.ReasonLoginsHeld
	password, _ := p.findings.expiringPassword(subject)
	return shownFirst && password.OnlyProblem
}

// noLongerWatched reports whether one subject of e no longer has its problem because it is paused, deleted or outside the scope.
func (p *planner) noLongerWatched(subject string, e SentIncident) bool {
	outcome := p.closeReasonFor(subject, e)
	return outcome == receiver.Paused || outcome == receiver.Deleted || p.findings.existsOutsideReceiverScope(subject)
}

// leftScope reports whether the receiver's match no longer selects any subject of e.
func (p *planner) leftScope(key string, e SentIncident) bool {
	subjects := e.affectedEntryKeys(key)
	if len(subjects) == 0 { // the incident is about a mount or a receiver
		return p.findings.existsOutsideReceiverScope(key)
	}
	return !slices.ContainsFunc(subjects, func(subject string) bool { return !p.findings.existsOutsideReceiverScope(subject) })
}

// incidentCloseReason returns the outcome and the text of the message that ends an incident. The outcome is "" if the problem is known to be over.
func (p *planner) incidentCloseReason(key string, e SentIncident) (receiver.CloseReason, string) {
	switch {
	case p.leftScope(key, e):
		return receiver.Closed, "The problem may continue, but you get no more notifications about it. The match setting of this receiver no longer " +
			"selects the integration, for example because its owner has changed. Other receivers are still notified."
	case e.State == StateReceiverFailing && p.findings.StatesByKey[key] == "":
		return receiver.Closed, "The receiver was removed from the agent's configuration."
	case e.State == StateReceiverFailing:
		return "", "Notifications reach the receiver again."
	case !p.findings.ConfiguredMounts[e.Mount]:
		return receiver.Closed, "The agent does not monitor this mount any more, so it sends no further notifications about it."
	case e.State == StatePasswordsEnding:
		return p.deadlineCloseReason(key, e)
	case e.State == StateExpiryUnknown:
		return "", "No password of this pod has an unknown expiry date any more."
	case p.expiryReached(key, e):
		return receiver.Closed, "The expiry date has been reached. If the password has expired, you get a separate notification."
	case p.onlyOtherTeamsRecovered(key, e):
		return receiver.Changed, "The rejected logins no longer look like a fault of the whole pod. You get a separate notification for each user that " +
			"Oracle still rejects."
	case e.State == StateSourceDown:
		return "", "The mount can be read again."
	case e.State == StateMountEmpty:
		return "", "The mount has integrations again."
	case e.State == StateSweepLate:
		return "", "Checks and rotations are no longer late."
	case key == keyOf("storage", e.Mount):
		return "", "The engine no longer reports that results cannot be stored."
	}
	return p.subjectsCloseReason(e.affectedEntryKeys(key), e)
}

// expiryReached reports whether e is a reminder that ends because its date has come, and not because the password was replaced.
func (p *planner) expiryReached(key string, e SentIncident) bool {
	if !e.isExpiryReminder() || e.ExpiryDate > isoDate(p.now) {
		return false
	}
	return !p.firstToExpire(e.affectedEntryKeys(key)).Expiry.After(p.now)
}

// subjectsCloseReason returns the outcome and the text of the message that ends a problem of integrations, directories or signers. Only their
// states can show that the problem is over, in which case the outcome is "".
func (p *planner) subjectsCloseReason(subjects []string, e SentIncident) (receiver.CloseReason, string) {
	isOver := func(subject string) bool { return p.closeReasonFor(subject, e) == "" }
	mayWork := func(subject string) bool { return !p.incidentsByKey[subject].Symptom.RefusedAfterRelease }
	unproven := slices.DeleteFunc(slices.Clone(subjects), isOver)
	problem := problemInWords(e.State, e.Reason)
	notKnown := fmt.Sprintf("It is not known whether the problem (%s) is over.", problem)
	hasOtherState := func(subject string) bool { return p.findings.StatesByKey[subject] != e.State }

	switch {
	case len(subjects) == 0: // an outage that was stored without its members
		return receiver.Closed, notKnown
	case len(unproven) == len(subjects):
		outcome, text := p.explainUnprovenRecovery(unproven, e)
		if outcome == receiver.Changed && e.State == string(account.StateRejected) && !slices.ContainsFunc(subjects, hasOtherState) {
			return outcome, "Oracle still rejects the logins, but the details have changed. The status of each integration shows what to do next."
		}
		return outcome, notKnown + " " + text
	case len(unproven) > 0 && !slices.ContainsFunc(unproven, mayWork):
		return receiver.PartlyResolved, fmt.Sprintf("The problem (%s) is over for %d of %d integrations. You get separate notifications for those that "+
			"Oracle still rejects.",
			problem, len(subjects)-len(unproven), len(subjects))
	case len(unproven) > 0:
		return receiver.PartlyResolved, fmt.Sprintf("The problem (%s) is over for %d of %d integrations. It may continue for the rest, whose states are: %s.",
			problem, len(subjects)-len(unproven), len(subjects), p.stateCountsText(unproven))
	}
	return "", p.recoveryText(subjects, e)
}

// recoveryText returns what is true of subjects whose problem is over: whether applications can log in, and when the password expires.
func (p *planner) recoveryText(subjects []string, e SentIncident) string {
	var sentences []string
	watched := slices.ContainsFunc(subjects, func(key string) bool { return p.findings.WatchedUserKeys[key] })
	if !watched && p.applicationsLogIn(subjects) {
		sentences = append(sentences, "Applications can log in.")
	}

	aboutExpiry := e.isExpiryReminder() || e.State == string(account.StateExpiring)
	over := "The problem (" + problemInWords(e.State, e.Reason) + ") is over"
	hasPassword := func(key string) bool { return !p.findings.HasNoPasswordByKey[key] }
	switch {
	case aboutExpiry && !slices.ContainsFunc(subjects, hasPassword):
		over = "The reminders end, because an operator has retired the password from Vault"
	case aboutExpiry:
		over = "The expiry date has changed"
	case e.Reason == string(account.ReasonForeignFailedLogins) && !watched:
		over = "The engine has seen no failed logins from other applications for a day"
	}
	switch state := p.findings.StatesByKey[subjects[0]]; {
	case len(subjects) > 1:
		over += " for " + allSubjectsText(subjects)
	case state != string(account.StateOK):
		over += ", and the state is " + withSpaces(state)
	}
	sentences = append(sentences, over+".")
	if watched {
		sentences = append(sentences, "The engine cannot test the login of a watched user, so ask the people who use the account whether logins work.")
	}

	// The message for a group or an outage, whose Name is empty, mentions the next expiry only if the problem was an expiry.
	password := p.firstToExpire(subjects)
	if password.Expiry.After(p.now) && (aboutExpiry || e.Name != "") {
		sentences = append(sentences, expirySentence(password, len(subjects), e))
	}
	return strings.Join(sentences, " ")
}

// allSubjectsText returns words such as "all 20 integrations" for several subjects.
func allSubjectsText(subjects []string) string {
	switch {
	case slices.ContainsFunc(subjects, func(key string) bool { return !isIntegration(key) }):
		return "everything that was affected"
	case len(subjects) == 2:
		return "both integrations"
	}
	return fmt.Sprintf("all %d integrations", len(subjects))
}

// expirySentence returns a sentence about the password that expires first among the subjects of e.
func expirySentence(first PasswordDates, subjects int, e SentIncident) string {
	// If the state was "ok", e.Since is not the start of the problem, so it cannot show whether the password was set after that start.
	isNew := first.SetAt.After(e.Since) && e.State != string(account.StateOK)
	date := clock.Stamp(first.Expiry) + account.OrEarlierSuffix(first.DatesAssumed)

	switch {
	case subjects > 1:
		return "The first of their passwords expires on " + date + "."
	case isNew:
		return "The new password expires on " + date + "."
	}
	return "The password expires on " + date + "."
}

// applicationsLogIn reports whether there are integrations among the subjects, and Oracle has accepted the last login of each. That login
// may be old if the account is so close to a lock that the guard has stopped its checks.
func (p *planner) applicationsLogIn(subjects []string) bool {
	integrations := slices.DeleteFunc(slices.Clone(subjects), func(key string) bool { return !isIntegration(key) })
	mayFail := func(key string) bool {
		reason := account.Reason(p.findings.incidentOf(key).Reason)
		return !account.State(p.findings.StatesByKey[key]).LoginWorks() || reason == account.ReasonForeignFailedLogins || reason == account.ReasonLoginsHeld
	}
	return len(integrations) > 0 && !slices.ContainsFunc(integrations, mayFail)
}

// firstToExpire returns the password of the subjects that expires first, or zero if none expires. Its date counts as assumed if
// that of any subject is.
func (p *planner) firstToExpire(subjects []string) (first PasswordDates) {
	assumed := false
	for _, subject := range subjects {
		password, expires := p.findings.PasswordDatesByKey[subject]
		if expires && (first.Expiry.IsZero() || password.Expiry.Before(first.Expiry)) {
			first = password
		}
		assumed = assumed || password.DatesAssumed
	}

	first.DatesAssumed = assumed
	return first
}

// explainUnprovenRecovery returns the outcome and a sentence for subjects whose problem is not known to be over.
func (p *planner) explainUnprovenRecovery(subjects []string, e SentIncident) (receiver.CloseReason, string) {
	// The first subject's outcome is used only if all subjects have the same outcome. The same holds for the engine's message about a pause.
	first := subjects[0]
	outcome := p.closeReasonFor(first, e)
	pauseMessage := p.findings.PauseMessages[first]
	for _, subject := range subjects {
		if p.closeReasonFor(subject, e) != outcome {
			outcome = receiver.Closed
		}
		if p.findings.PauseMessages[subject] != pauseMessage {
			pauseMessage = ""
		}
	}

	switch {
	case pauseMessage != "":
		return outcome, pauseMessage
	case p.nextProblemText(subjects) != "":
		return outcome, p.nextProblemText(subjects)
	case len(subjects) > 1:
		return outcome, "The integrations now have these states: " + p.stateCountsText(subjects) + ". The status of each shows what to do next."
	case outcome == receiver.Deleted:
		return outcome, "The entry was deleted from Vault, so the engine no longer checks it."
	}
	return outcome, fmt.Sprintf("The state of %s is now %s, and its status shows what to do next.", path.Base(first), withSpaces(p.findings.StatesByKey[first]))
}

// nextProblemText returns a sentence about the problem that the subjects have now. It returns "" unless they all have the same state, and
// the receiver is notified of it.
func (p *planner) nextProblemText(subjects []string) string {
	next := p.incidentsByKey[subjects[0]]
	differs := func(subject string) bool {
		i, reported := p.incidentsByKey[subject]
		return !reported || i.State != next.State
	}
	if slices.ContainsFunc(subjects, differs) {
		return ""
	}

	who := path.Base(subjects[0]) + " now has"
	if len(subjects) > 1 {
		who = fmt.Sprintf("%d integrations now have", len(subjects))
	}
	return fmt.Sprintf("%s another problem (%s), for which you get a separate notification.", who, problemInWords(next.State, next.Reason))
}

// stateCountsText returns a list such as "1 deleted, 2 paused".
func (p *planner) stateCountsText(subjects []string) string {
	counts := map[string]int{}
	for _, subject := range subjects {
		state, exists := p.findings.StatesByKey[subject]
		if !exists {
			state = string(receiver.Deleted)
		} else if p.findings.existsOutsideReceiverScope(subject) {
			state = "no longer selected by this receiver's match"
		}
		counts[state]++
	}

	var list []string
	for _, state := range sortedKeys(counts) {
		list = append(list, fmt.Sprintf("%d %s", counts[state], withSpaces(state)))
	}
	return strings.Join(list, ", ")
}

// earlierProblemNote returns a space and a sentence about the more severe problem that i replaces. It returns "" if there is none.
func (p *planner) earlierProblemNote(i Incident) string {
	before, known := p.sentLog.Entries[i.Key]
	wasOpen := known && !before.Resolved && !before.isExpiryReminder()
	if !wasOpen || estate.CompareSeverities(before.Severity, i.Severity) <= 0 {
		return ""
	}

	problem := problemInWords(before.State, before.Reason)
	switch {
	case problemName(before.State, before.Reason) == problemName(i.State, i.Reason):
		return " The problem is less severe than before."
	case stateProvesRecovery(before.State, i.State) && i.Reason == string(account.ReasonStandbyTrouble):
		return fmt.Sprintf(" Applications no longer have the earlier problem (%s).", problem)
	case stateProvesRecovery(before.State, i.State):
		return fmt.Sprintf(" The earlier problem (%s) is over.", problem)
	}
	return fmt.Sprintf(" It is not known whether the earlier problem (%s) is over.", problem)
}
