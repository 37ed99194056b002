package notify

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// checkResultTimeout is how long the resolution of an incident waits for the result of a check. The engine stores a login first and the
// check's result second, and between the two writes an account that has recovered has the state "unchecked". At the default interval, the
// agent reads the status again within this time.
const checkResultTimeout = 2 * time.Minute

// criticalCheckResultTimeout is how long the resolution of a critical incident waits for the result of a check. It is long because people
// may have been advised to stop applications until the engine has logged in. That login can have to wait for the delay after an unlock, the
// window that limits the operators' failed logins, and a period of checks.
const criticalCheckResultTimeout = 3 * time.Hour

// resolveEnded resolves the incidents that have disappeared. It leaves groups to resolveOrUpdateGroups.
func (p *planner) resolveEnded() {
	for _, key := range sortedKeys(p.sentLog.Entries) {
		e := p.sentLog.Entries[key]
		if e.Resolved || e.isGroup() || p.problemMayPersist(key, e) {
			continue
		}

		switch {
		case e.SuspendedExpiryWarning != nil:
			// The member leaves its group, and its earlier expiry warning continues.
			p.sentLog.Entries[key] = *e.SuspendedExpiryWarning
		case !e.hasOwnAlert():
			// Only its group was announced, so the member ends without a message.
			e.Resolved = true
			e.LastSentAt = p.now
			p.sentLog.Entries[key] = p.resetCooldownIfUnwatched(key, e)
		default:
			p.resolve(key, e)
		}
	}
}

// problemMayPersist reports whether the problem of the open entry e still exists, or the findings cannot show that it is over.
func (p *planner) problemMayPersist(key string, e SentIncident) bool {
	if p.findings.existsOutsideReceiverScope(key) {
		return false
	}

	_, current := p.incidentsByKey[key]
	if current || p.alertsKeptOpen[key] || p.stillExpires(key, e) || slices.ContainsFunc(e.affectedEntryKeys(key), p.findings.isUnreadable) {
		return true
	}

	return p.findings.IncidentKeysToKeepOpen[key] || p.findings.NeverReadMounts[e.Mount] || p.statusPredatesIncident(key, e)
}

// stillExpires reports whether e is a reminder or a warning of an expiry that still lies ahead. Such an entry stays open when a rotation
// is scheduled, until that has replaced the password.
func (p *planner) stillExpires(key string, e SentIncident) bool {
	if e.isExpiryReminder() {
		return p.stillExpiresOn(key, e.ExpiryDate)
	}

	isWarning := e.Reason == string(account.ReasonExpiring) && e.Severity != account.SeverityCritical
	return isWarning && p.findings.StatesByKey[key] == e.State
}

// statusPredatesIncident reports whether an integration, directory or signer of the open incident e was last verified before e began, as is the
// case after Vault is restored from a snapshot. Such a state does not show that the problem is over.
func (p *planner) statusPredatesIncident(key string, e SentIncident) bool {
	wrongClock := e.Since.After(p.now.Add(maxClockSkew))
	if e.Resolved || !e.needsOracleAnswerToEnd() || wrongClock {
		return false
	}

	began := e.Since.Truncate(time.Second)
	return slices.ContainsFunc(e.affectedEntryKeys(key), func(subject string) bool {
		verified, known := p.findings.VerifiedAt[subject]
		return known && verified.Before(began) && !p.findings.existsOutsideReceiverScope(subject)
	})
}

// resolve ends the alert of an incident whose problem has disappeared, unless that has to wait.
func (p *planner) resolve(key string, e SentIncident) {
	if e.ProblemGoneSince.IsZero() {
		e.ProblemGoneSince = p.now
		p.sentLog.Entries[key] = e
	}
	if p.resolutionWaits(key, e) {
		return
	}

	e = p.resetCooldownIfUnwatched(key, e).afterMessageSent(recentResolvedKey, p.now)
	e.Resolved = true
	if p.settings.SendResolved {
		e.EndedAlerts = e.endedAlertsIncluding(e.alert(), p.now)
		p.messages = append(p.messages, p.resolvedMessage(key, e))
	}
	p.sentLog.Entries[key] = e
}

// resolutionWaits reports whether the alert of e stays open for now, although its problem has disappeared.
func (p *planner) resolutionWaits(key string, e SentIncident) bool {
	if p.leftScope(key, e) {
		return p.waitsForQuietHoursEnd(e.Severity)
	}

	resolvedRecently := e.sentWithin(Cooldown, recentResolvedKey, p.now)
	mayComeBack := e.flapping() && elapsed(e.ProblemGoneSince, p.now) < FlapCooldown
	return p.waitsForQuietHoursEnd(e.Severity) || resolvedRecently || mayComeBack || p.awaitsCheck(key, e)
}

// awaitsCheck reports whether the resolution of e should wait for a check: the problem has disappeared only recently, and an affected
// integration, directory or signer has the state "unchecked".
func (p *planner) awaitsCheck(key string, e SentIncident) bool {
	unchecked := func(subject string) bool { return p.closeReasonFor(subject, e) == receiver.Unchecked }
	limit := checkResultTimeout
	if e.isOpenCriticalProblem() {
		limit = criticalCheckResultTimeout
	}
	return elapsed(e.ProblemGoneSince, p.now) < limit && slices.ContainsFunc(e.affectedEntryKeys(key), unchecked)
}

// resetCooldownIfUnwatched returns e without its cooldown if it ended because a subject is no longer watched. Such a problem did not come
// and go, so it is announced as soon as it is found again.
func (p *planner) resetCooldownIfUnwatched(key string, e SentIncident) SentIncident {
	for _, subject := range e.affectedEntryKeys(key) {
		if p.noLongerWatched(subject, e) {
			return e.withoutCooldown()
		}
	}
	return e
}

// resolvedMessage returns the message for the end of an incident.
func (p *planner) resolvedMessage(key string, e SentIncident) receiver.Message {
	m := receiver.Message{
		ID:              e.OpeningMessageID + "/resolved",
		Thread:          e.thread(),
		ProblemKey:      key,
		Kind:            receiver.Resolved,
		Severity:        account.SeverityOK,
		State:           p.findings.StatesByKey[key],
		Title:           e.Title,
		OracleQuote:     e.QuotedOracleText,
		Time:            p.now,
		Since:           e.Since,
		Mount:           e.Mount,
		Name:            e.Name,
		ServerURL:       e.ServerURL,
		MemberCount:     len(e.Members),
		ReplacedAlert:   e.alert(),
		IntegrationInfo: e.About,
	}
	m.CloseReason, m.Text = p.incidentCloseReason(key, e)

	knownToBeOver := m.CloseReason == ""
	if password, expires := p.findings.PasswordDatesByKey[key]; expires && knownToBeOver {
		m.Expiry = &password.Expiry
		m.ExpiryFromAssumedAge = password.DatesAssumed
	}
	return m
}
