package notify

import (
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// RebuildAlertMessages returns the messages for open and recently resolved incidents, with their original IDs. They are resent regularly to a
// receiver.Refresher such as Alertmanager, which would otherwise treat the open incidents as resolved.
func RebuildAlertMessages(sentLog SentLog, findings Findings, now time.Time) []receiver.Message {
	p := &planner{findings: findings, now: now, sentLog: sentLog, incidentsByKey: map[string]Incident{}}
	p.causes = p.findCauses()
	for _, i := range p.incidents() {
		p.incidentsByKey[i.Key] = i
	}

	var messages []receiver.Message
	for _, key := range sortedKeys(sentLog.Entries) {
		e := sentLog.Entries[key]
		for _, ending := range e.recentlyEnded(now, receiver.AlertKindAndSeverity{}) {
			messages = append(messages, p.rebuildEndedAlert(key, e, ending))
		}
		if m, open := p.rebuildAlert(key, e); open {
			messages = append(messages, m)
		}
	}
	return messages
}

// rebuildEndedAlert returns the message that resolved an alert, with the original end time.
func (p *planner) rebuildEndedAlert(key string, e SentIncident, ending EndedAlert) receiver.Message {
	m := p.resolvedMessage(key, e)
	m.ReplacedAlert = ending.AlertKindAndSeverity
	m.Time = ending.At

	// If the incident is still open, the alert ended because one of another kind or severity replaced it.
	if !e.Resolved {
		m.CloseReason = receiver.Changed
		m.Text = fmt.Sprintf("The severity is %s now.", e.Severity)
	}
	return m
}

// rebuildAlert returns the message that keeps the alert of e open, and reports whether e has an alert that must be resent.
func (p *planner) rebuildAlert(key string, e SentIncident) (receiver.Message, bool) {
	leftToGroup := e.GroupKey != "" && !e.announcedAloneBefore(p.sentLog.Entries[e.GroupKey])
	if e.Resolved || leftToGroup {
		return receiver.Message{}, false
	}

	// An expiry reminder is resent only if it is critical.
	if e.isExpiryReminder() {
		m, due := p.rebuildReminder(key, e)
		return m, due && e.Severity == account.SeverityCritical
	}

	i := p.rebuildOpenIncident(key, e)
	if e.isCriticalUnderRepair(i) {
		i.Title = e.Title
	}
	return messageOf(i, receiver.Trouble, e.OpeningMessageID, e.Thread, p.now), true
}

// rebuildOpenIncident returns the incident of the open entry e. If the findings do not show it, it has only what the entry has recorded.
func (p *planner) rebuildOpenIncident(key string, e SentIncident) Incident {
	// An open group may have no remaining members, while its resolved message is delayed.
	if remaining := p.remainingMembers(key, e); len(remaining) > 0 {
		return p.rebuildGroupIncident(key, e, remaining)
	}
	if i, current := p.incidentsByKey[key]; current {
		return i
	}

	return Incident{
		Key:       key,
		State:     e.State,
		Severity:  e.Severity,
		Title:     e.Title,
		Mount:     e.Mount,
		Name:      e.Name,
		About:     e.About,
		ServerURL: e.ServerURL,
		Since:     e.Since,
	}
}

// rebuildReminder returns the reminder that e records, for the passwords that still expire on its day. It reports false if there are none.
func (p *planner) rebuildReminder(key string, e SentIncident) (receiver.Message, bool) {
	var remaining []ExpiringPassword
	for _, subject := range e.affectedEntryKeys(key) {
		if due, _ := p.findings.expiringPassword(subject); due.expiryDate() == e.ExpiryDate {
			remaining = append(remaining, due)
		}
	}
	if len(remaining) == 0 {
		return receiver.Message{}, false
	}

	var m receiver.Message
	if e.isGroup() {
		m = p.groupReminderOf(remaining)
		m.ServerURL = e.ServerURL // the URL identifies the alert, so it must not change if the first member moves to another pod
	} else {
		m = p.expiryReminderOf(remaining[0])
	}

	m.ID = e.OpeningMessageID
	m.ProblemKey = key
	m.Thread = e.Thread
	m.Severity = e.Severity
	m.Time = e.Since
	return m, true
}
