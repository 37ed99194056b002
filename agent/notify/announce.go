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
	e := p.entryForAnnouncement(i, p.messageIDPrefix(i))
	e.OutageMembers = mergedOutageMembers(i, before)
	e.AnnouncedMembers = keysOf(i.Members)
	delete(e.SentAtByFingerprint, recentPodAdviceKey)
	if i.HasPodWideAdvice {
		e = e.afterMessageSent(recentPodAdviceKey, p.now)
	}
	p.sentLog.Entries[i.Key] = e

	m := messageOf(i, receiver.Trouble, e.OpeningMessageID, e.Thread, p.now)
	m.ReplacedAlert = e.replacedAlert(before)
	p.messages = append(p.messages, m)
}

// entryForAnnouncement returns the sent log entry for an incident that is being announced. Its OpeningMessageID begins with baseID.
func (p *planner) entryForAnnouncement(i Incident, baseID string) SentIncident {
	// The earlier entry's history carries over, so that a problem that comes and goes is recognized.
	before := p.sentLog.Entries[i.Key]
	fingerprint := i.fingerprint()
	e := before.withFlapCounted(fingerprint, p.now).afterMessageSent(fingerprint, p.now).withFailedRepairReported(i).withNewID(baseID).afterReopening()
	if before.isOpenCriticalProblem() && i.Severity != account.SeverityCritical {
		e = e.afterMessageSent(recentEasedKey, p.now) // starts the cooldown for the next such drop in severity
	}

	// An expiry reminder stays open for weeks, so a lock or another problem in that time gets a thread of its own.
	aboutExpiry := i.State == string(account.StateExpiring) || i.State == string(account.StateExpired)
	e.Thread = before.openThread()
	if before.isExpiryReminder() && !aboutExpiry {
		e.Thread = ""
	}
	e.Title, e.QuotedOracleText = e.inheritedTitleAndQuote(before, i.Title, i.quotedOracleText(), i.Severity)

	e.Fingerprint = fingerprint
	e.State = i.State
	e.Reason = i.Reason
	e.Severity = i.Severity
	e.Mount = i.Mount
	e.Name = i.Name
	e.ServerURL = i.ServerURL
	e.About = i.About
	e.LastMemberOnsetAt = cmp.Or(i.LastMemberOnsetAt, p.reasonBeganAt(i))
	e.Since = cmp.Or(i.Since, p.now)
	e.Members = nil
	e.AnnouncedMembers = nil
	e.ExpiryDate = ""

	// This comes last, because it compares the new severity and kind with the earlier ones.
	e.EndedAlerts = e.endedAlertsAfter(before, p.now)
	return e
}

// remindOfIncident adds a reminder for an open incident.
func (p *planner) remindOfIncident(i Incident) {
	e := p.sentLog.Entries[i.Key].afterRepeatSent(i, p.now)
	p.sentLog.Entries[i.Key] = e

	// While a critical problem is being repaired, the reminder keeps that problem's title and quotation, and so its e-mail subject.
	m := messageOf(i, receiver.Reminder, p.reminderID(e), e.thread(), p.now)
	if e.isCriticalUnderRepair(i) {
		m.Title = e.Title
		m.OracleQuote = e.QuotedOracleText
	}
	p.messages = append(p.messages, m)
}

// reminderID returns the ID of a reminder. Mail servers drop a message whose ID they know, so the ID contains the time, and not a count
// that would start over if the sent log is lost. The time is rounded down to the repeat interval, so that two agents mostly agree.
func (p *planner) reminderID(e SentIncident) string {
	return fmt.Sprintf("%s/r%d", e.OpeningMessageID, p.now.Truncate(p.settings.RepeatInterval).Unix())
}

// messageIDPrefix returns the prefix of an incident's message IDs. For an integration, the prefix contains the sequence number of the engine's
// event, so that two agents give the same incident the same ID. The prefix also contains the incident's start time, because sequence
// numbers start over when an integration is deleted and created again.
func (p *planner) messageIDPrefix(i Incident) string {
	// If a critical expiry reminder has replaced the announcement of this event, the event's ID is already used. The ID is then built from
	// the current time instead.
	before := p.sentLog.Entries[i.Key]
	afterCriticalReminder := before.isExpiryReminder() && before.Severity == account.SeverityCritical
	mayRepeatEvent := afterCriticalReminder && i.Severity != account.SeverityCritical

	id := strings.Join([]string{i.Mount, i.Name, i.LastEventSeq}, "/")
	switch {
	case i.LastEventSeq == "", mayRepeatEvent:
		id = fmt.Sprintf("%s/%d", i.Key, p.now.Unix())
	case !i.Since.IsZero():
		id = fmt.Sprintf("%s/%d", id, i.Since.Unix())
	}
	return p.findings.idOnServer(i.ServerURL, id)
}

// messageOf returns a message about an incident. It lists at most receiver.MaxMembers members, and counts all.
func messageOf(i Incident, kind receiver.MessageKind, id, thread string, now time.Time) receiver.Message {
	return receiver.Message{
		ID:                   id,
		Thread:               thread,
		ProblemKey:           i.Key,
		Kind:                 kind,
		Severity:             i.Severity,
		Title:                i.Title,
		OracleQuote:          i.quotedOracleText(),
		Text:                 i.Text,
		RepairCommand:        i.RepairCommand,
		Time:                 now,
		Since:                cmp.Or(i.Since, now),
		Mount:                i.Mount,
		Name:                 i.Name,
		State:                i.State,
		Reason:               i.Reason,
		ServerURL:            i.ServerURL,
		IntegrationInfo:      i.About,
		Expiry:               i.Expiry,
		HideExpiry:           i.HideExpiry,
		ExpiryFromAssumedAge: i.ExpiryFromAssumedAge,
		GroupMembers:         listedMembers(i.Members),
		MemberCount:          len(i.Members),
	}
}
