package notify

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// certReminderInterval is the least time between two warnings that a signer's next certificate must be imported. People have weeks to do that.
const certReminderInterval = 7 * account.Day

// secretReminderInterval is the least time between two warnings of an old client secret. Oracle does not expire it.
const secretReminderInterval = 30 * account.Day

// planner holds the state of one call of NextMessages.
type planner struct {
	findings     Findings
	settings     config.Receiver
	now          time.Time
	inQuietHours bool // now is within the receiver's quiet hours

	sentLog        SentLog
	causes         estate.CausesByIntegration
	incidentsByKey map[string]Incident // incidents that reach the receiver's minimum severity, by key
	alertsKeptOpen map[string]bool     // keys whose open alert stays as it is, whatever their status says
	unannounced    []Incident          // new or changed incidents, which announceNew sends alone or in groups
	messages       []receiver.Message
}

// NextMessages returns the new messages for a receiver, in sending order, and its updated sent log.
func NextMessages(sentLog SentLog, findings Findings, settings config.Receiver, now time.Time) ([]receiver.Message, SentLog) {
	p := &planner{
		findings:       findings,
		settings:       settings,
		now:            now,
		inQuietHours:   InQuietHours(settings.QuietHours, now),
		sentLog:        sentLog.clone(),
		incidentsByKey: map[string]Incident{},
		alertsKeptOpen: map[string]bool{},
	}
	p.sentLog.MountsEverPopulated = p.mountsEverPopulated()
	p.causes = p.findCauses()

	// Select the incidents for this receiver. Its own failure is reported only to the others.
	for _, incident := range p.incidents() {
		if p.wants(incident.Severity) && incident.Key != receiverIncidentKey(settings.Name) && !p.coveredByExpiryReminders(incident) {
			p.incidentsByKey[incident.Key] = incident
		}
	}
	p.keepForeignFailureAlerts()
	p.keepCriticalRemindersOpen()

	// New incidents are collected first, because similar ones share a message.
	for _, key := range sortedKeys(p.incidentsByKey) {
		p.planIncident(p.incidentsByKey[key])
	}
	p.announceNew()

	// resolveOrUpdateGroups must run after resolveEnded, because a group ends only when the sent log shows that all its members have left it.
	p.resolveEnded()
	p.remindOfExpiries()
	p.resolveOrUpdateGroups()
	p.announceRoleChanges()

	p.prune()
	return p.messages, p.sentLog
}

// incidents returns the current incidents, including emptied mounts and outages, which depend on the sent log.
func (p *planner) incidents() []Incident {
	all := slices.Concat(p.findings.Incidents, p.emptiedMountIncidents())
	for _, host := range p.findings.FailingHosts {
		all = append(all, p.hostOutageIncidents(host)...)
	}
	return all
}

// keepAlertOpen keeps the open alert with this key as it is.
func (p *planner) keepAlertOpen(key string) {
	p.alertsKeptOpen[key] = true
	delete(p.incidentsByKey, key)
}

// keepForeignFailureAlerts keeps each warning about another program's failed logins open until a day has passed without such a login. The
// status alone shows them only until the next check, because each check resets Oracle's count. If the integration gets a different warning
// in that day, it is announced once. After that it appears only in the reminders, which mention both problems. No check resets the count of
// a watched user, so its warning ends when the status stops showing it.
func (p *planner) keepForeignFailureAlerts() {
	const reason = string(account.ReasonForeignFailedLogins)
	for key, e := range p.sentLog.Entries {
		if p.findings.WatchedUserKeys[key] {
			continue
		}

		// No special treatment is needed while the status shows the failed logins or a critical problem, or if the integration is paused,
		// deleted or outside the scope.
		i, current := p.incidentsByKey[key]
		isWarning := e.isOpen() && e.Severity == account.SeverityWarning && e.Name != "" && !e.isExpiryReminder()
		if !isWarning || p.findings.NeverReadMounts[e.Mount] || i.Reason == reason || i.Severity == account.SeverityCritical || p.noLongerWatched(key, e) {
			continue
		}

		// If another warning has replaced the one about failed logins, its alert also stays open until a day has passed without them.
		if e.Reason != reason {
			if !current && e.GroupKey == "" && e.sentWithin(account.Day, foreignFailuresFingerprint, p.now) {
				p.keepAlertOpen(key)
			}
			continue
		}

		e.ProblemGoneSince = cmp.Or(e.ProblemGoneSince, p.now)
		_, announced := e.SentAtByFingerprint[i.fingerprint()]
		isNew := current && !announced && i.Reason != string(account.ReasonExpiring) // an expiry has its own reminders
		if isNew {
			e.SentAtByFingerprint = e.afterMessageSent(foreignFailuresFingerprint, e.ProblemGoneSince).SentAtByFingerprint
		} else if !current && p.findings.StatesByKey[key] == string(account.StateOK) && !e.flapping() {
			e = e.withoutWarningHistory()
		}
		p.sentLog.Entries[key] = e
		if !isNew && elapsed(e.ProblemGoneSince, p.now) < account.Day {
			p.keepAlertOpen(key)
		}
	}
}

// keepCriticalRemindersOpen keeps the critical reminder of an expiry open while somebody changes that password.
func (p *planner) keepCriticalRemindersOpen() {
	alerted := p.criticalAlerts()
	for key, i := range p.incidentsByKey {
		if i.InPlannedChange && alerted[key] && !p.sentLog.Entries[key].isOpenCriticalProblem() {
			p.keepAlertOpen(key)
		}
	}
}

// wants reports whether the receiver takes messages of this severity.
func (p *planner) wants(severity account.Severity) bool {
	return estate.CompareSeverities(severity, p.settings.MinSeverity) >= 0
}

// waitsForQuietHoursEnd reports whether messages of this severity have to wait for the end of the receiver's quiet hours.
func (p *planner) waitsForQuietHoursEnd(severity account.Severity) bool {
	return p.inQuietHours && severity != account.SeverityCritical
}

// planIncident decides whether a current incident needs an announcement, a follow-up or no message.
func (p *planner) planIncident(i Incident) {
	// If a member no longer has its group's problem, the expiry warning that was suspended when it joined becomes its entry again.
	e, known := p.sentLog.Entries[i.Key]
	if e.SuspendedExpiryWarning != nil && !e.hasAnnounced(i) && !e.isCriticalUnderRepair(i) {
		e = *e.SuspendedExpiryWarning
	}
	if known {
		e = e.withSilentUpdatesFrom(i)
		p.sentLog.Entries[i.Key] = e
	}

	switch {
	case e.isReminderInPlaceOf(i) && p.stillExpiresOn(i.Key, e.ExpiryDate):
		// The open critical expiry reminder covers this warning. If the warning remains after the password is replaced, it is announced again.
	case p.waitsForQuietHoursEnd(i.Severity):
		// The message waits. The first call after the quiet hours decides whether it is still needed.
	case p.needsPodAdviceUpdate(i):
		p.unannounced = append(p.unannounced, i)
	case known && e.hasAnnounced(i):
		p.followUp(i, e)
	case p.awaitsPodRecovery(i):
		// Wait for the pod's other integrations, so that one message lists all rotations that failed during the outage.
	case e.inCooldownFor(i, p.now):
		// The problem comes and goes, and was reported a moment ago.
	case i.Severity != account.SeverityCritical && p.statusPredatesIncident(i.Key, e):
		// The status is older than the open incident, as after a restore, so it does not show that the problem has become less severe.
	default:
		p.unannounced = append(p.unannounced, i)
	}
}

// awaitsPodRecovery reports whether i is a failed rotation of an integration that has just recovered, while others on its pod are still failing.
func (p *planner) awaitsPodRecovery(i Incident) bool {
	if i.Symptom.RotationFailure == account.NoFailure || elapsed(i.Since, p.now) >= estate.CauseWindow {
		return false
	}
	return slices.ContainsFunc(p.findings.FailingHosts, func(h FailingHost) bool { return h.Mount == i.Mount && h.Name == estate.PodHostPort(i.ServerURL) })
}

// followUp adds the message that is due for an announced incident, if any. That is a report of a failed repair, the advice for the whole
// pod, a list of an outage's new members, or a reminder.
func (p *planner) followUp(i Incident, e SentIncident) {
	switch {
	case e.hasUnreportedFailedRepair(i, p.now):
		p.announceFailedRepair(i, e)
	case i.HasPodWideAdvice && e.SentAtByFingerprint[recentPodAdviceKey].IsZero():
		// An outage is announced again when it gets the advice for the whole pod, because the earlier advice may have been to change a
		// password.
		p.sentLog.Entries[i.Key] = e.afterMessageSent(recentPodAdviceKey, p.now)
		p.announceAgain(i)
	case !isList(i.State) && p.newMembersNeedMessage(e, e.OutageMembers, keysOf(i.Members)):
		p.announceAgain(i)
	case e.GroupKey != "":
		// A member gets no reminders of its own, because resolveOrUpdateGroups sends them for the whole group.
	case i.usesExpiryReminderDays():
		// Expiry reminders are sent on fixed days, by remindOfExpiries.
	case i.State == StateMountEmpty:
		// No reminder is sent, because somebody may have emptied the mount on purpose.
	case p.reminderDue(e):
		p.remindOfIncident(i)
	}
}

// reminderDue reports whether an open incident needs a reminder. Reminders wait during quiet hours.
func (p *planner) reminderDue(e SentIncident) bool {
	interval := p.settings.RepeatInterval
	if e.State == string(estate.SignerCertificateExpiring) && !e.isOpenCriticalProblem() {
		interval = max(interval, certReminderInterval)
	}
	if e.Reason == string(account.ReasonClientSecretOld) {
		interval = max(interval, secretReminderInterval)
	}
	if isList(e.State) || e.Reason == string(account.ReasonExpiryUnknown) {
		interval = max(interval, listReminderInterval)
	}
	return p.settings.RepeatInterval > 0 && !p.inQuietHours && elapsed(e.LastSentAt, p.now) >= interval
}

// prune deletes obsolete sent log records: incidents resolved at least a day ago, and reminders for past dates or for integrations
// that are deleted or outside the scope.
func (p *planner) prune() {
	maps.DeleteFunc(p.sentLog.Entries, func(_ string, e SentIncident) bool {
		return e.Resolved && elapsed(e.LastSentAt, p.now) >= account.Day
	})

	today := isoDate(p.now)
	maps.DeleteFunc(p.sentLog.Expiries, func(key string, r SentExpiryReminder) bool {
		_, exists := p.findings.StatesByKey[key]
		deleted := !exists && !p.findings.NeverReadMounts[r.Mount]
		return r.ExpiryDate < today || deleted || p.findings.existsOutsideReceiverScope(key)
	})
}
