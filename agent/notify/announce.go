package notify

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// announce adds the message for a new or changed incident.
func (p *planner) announce(i Incident) {
	i.Text += p.earlierProblemNote(i)

	before := p.sentLog.Entries[i.Key]
	e := p.announcedEntry(i, p.baseID(i))
	e.Affected = affectedBy(i, before)
	e.Named = keysOf(i.Members)
	delete(e.Recent, podFingerprint)
	if i.ReleasesPod {
		e = e.markSent(podFingerprint, p.now)
	}
	p.sentLog.Entries[i.Key] = e

	m := messageOf(i, receiver.Trouble, e.ID, e.Thread, p.now)
	m.Was = e.replacedAlert(before)
	p.messages = append(p.messages, m)
}

// announcedEntry returns the sent log entry for an incident that is being announced. Its ID begins with baseID.
func (p *planner) announcedEntry(i Incident, baseID string) SentIncident {
	// The earlier entry's history carries over, so that a problem that comes and goes is recognized.
	before := p.sentLog.Entries[i.Key]
	fingerprint := i.fingerprint()
	e := before.countFlap(fingerprint, p.now).markSent(fingerprint, p.now).withLastTry(i).withNewID(baseID).reopened()
	if before.isCritical() && i.Severity != account.SeverityCritical {
		e = e.markSent(easedFingerprint, p.now) // starts the cooldown for the next such drop in severity
	}

	// An expiry reminder stays open for weeks, so a lock or another problem in that time gets a thread of its own.
	aboutExpiry := i.State == string(account.StateExpiring) || i.State == string(account.StateExpired)
	e.Thread = before.openThread()
	if before.isReminder() && !aboutExpiry {
		e.Thread = ""
	}
	e.Title, e.Quotation = e.subjectAfter(before, i.Title, i.quotation(), i.Severity)

	e.Fingerprint = fingerprint
	e.State = i.State
	e.Reason = i.Reason
	e.Severity = i.Severity
	e.Mount = i.Mount
	e.Name = i.Name
	e.URL = i.URL
	e.About = i.About
	e.Onset = cmp.Or(i.Onset, p.startOf(i))
	e.Since = i.Since
	if e.Since.IsZero() {
		e.Since = p.now
	}
	e.Members = nil
	e.Named = nil
	e.Day = ""

	// This comes last, because it compares the new severity and kind with the earlier ones.
	e.Ended = e.endedAfter(before, p.now)
	return e
}

// repeat adds a reminder for an open incident.
func (p *planner) repeat(i Incident) {
	e := p.sentLog.Entries[i.Key].markRepeated(i, p.now)
	p.sentLog.Entries[i.Key] = e

	// During a repair, the reminder keeps the subject of the problem that is being repaired.
	m := messageOf(i, receiver.Reminder, p.reminderID(e), e.thread(), p.now)
	if e.continuedBy(i) {
		m.Title = e.Title
		m.Quotation = e.Quotation
	}
	p.messages = append(p.messages, m)
}

// reminderID returns the ID of a reminder. It holds the time instead of a count, which would start over if the sent log is lost, because
// mail servers drop a message whose ID they know. The time is rounded down to the repeat interval, so that two agents mostly agree.
func (p *planner) reminderID(e SentIncident) string {
	return fmt.Sprintf("%s/r%d", e.ID, p.now.Truncate(p.settings.RepeatInterval).Unix())
}

// baseID returns the prefix of an incident's message IDs. For an integration, the prefix contains the sequence number of the engine's
// event, so that two agents give the same incident the same ID. The prefix also contains the incident's start time, because sequence
// numbers start over when an integration is deleted and created again.
func (p *planner) baseID(i Incident) string {
	// A critical reminder may have replaced an earlier announcement of the same event, whose ID must not be used again.
	before := p.sentLog.Entries[i.Key]
	afterCriticalReminder := before.isReminder() && before.Severity == account.SeverityCritical
	mayRepeatEvent := afterCriticalReminder && i.Severity != account.SeverityCritical

	switch {
	case i.Event == "", mayRepeatEvent:
		return fmt.Sprintf("%s/%d", i.Key, p.now.Unix())
	case i.Since.IsZero():
		return strings.Join([]string{i.Mount, i.Name, i.Event}, "/")
	}
	return fmt.Sprintf("%s/%s/%s/%d", i.Mount, i.Name, i.Event, i.Since.Unix())
}

// messageOf returns a message about an incident. It lists at most receiver.MaxMembers members, and counts all.
func messageOf(i Incident, kind receiver.Kind, id, thread string, now time.Time) receiver.Message {
	m := receiver.Message{
		ID:              id,
		Thread:          thread,
		Key:             i.Key,
		Kind:            kind,
		Severity:        i.Severity,
		Title:           i.Title,
		Quotation:       i.quotation(),
		Text:            i.Text,
		Action:          i.Action,
		Time:            now,
		Since:           i.Since,
		Mount:           i.Mount,
		Name:            i.Name,
		State:           i.State,
		Reason:          i.Reason,
		ServerURL:       i.URL,
		IntegrationInfo: i.About,
		Expiry:          i.Expiry,
		ExpiryMisleads:  i.ExpiryMisleads,
		ExpiryAssumed:   i.ExpiryAssumed,
		Members:         listedMembers(i.Members),
		MemberCount:     len(i.Members),
	}
	if m.Since.IsZero() {
		m.Since = now
	}
	return m
}
