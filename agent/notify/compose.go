package notify

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// announce adds the message for a new or changed incident.
func (p *planner) announce(i Incident) {
	i.Text += p.givesWay(i)
	before := p.ledger.Entries[i.Key]
	e := p.openEntry(i, p.baseID(i))
	e.Affected = affectedBy(i, before)
	e.Told = keysOf(i.Members)
	p.ledger.Entries[i.Key] = e
	m := messageOf(i, receiver.Trouble, e.ID, e.Thread, p.now)
	m.Was = e.replacedAlert(before)
	p.messages = append(p.messages, m)
}

// openEntry returns the ledger entry for an incident that is being announced.
func (p *planner) openEntry(i Incident, base string) Entry {
	before := p.ledger.Entries[i.Key]
	e := before.countFlap(i.fingerprint(), p.now).markSent(i.fingerprint(), p.now).withNewID(base)
	if before.isCritical() && i.Severity != account.SeverityCritical {
		e = e.markSent(easedFingerprint, p.now)
	}

	e.Thread = before.openThread()
	if before.Day != "" && i.State != string(account.StateExpiring) && i.State != string(account.StateExpired) {
		e.Thread = "" // an expiry reminder stays open for weeks, and has nothing to do with a lockout during that time
	}

	e.Onset = cmp.Or(i.Onset, p.startOf(i))
	e.Title = e.titleAfter(before, i.Title, i.Severity)
	e.Fingerprint = i.fingerprint()
	e.State = i.State
	e.Reason = i.Reason
	e.Severity = i.Severity
	e.Mount = i.Mount
	e.Name = i.Name
	e.URL = i.URL
	e.Since = i.Since
	e.About = i.About
	if e.Since.IsZero() {
		e.Since = p.now
	}

	e.Resolved = false
	e.Group = ""
	e.Own = false
	e.Interrupted = nil
	e.Members = nil
	e.Told = nil
	e.Day = ""
	e.Ended = e.endedAfter(before, p.now)
	return e
}

// repeat adds a reminder for an open incident.
func (p *planner) repeat(i Incident) {
	e := p.ledger.Entries[i.Key]
	if e.continuedBy(i) {
		i.Title = e.Title
	}
	e = e.shownAs(i, p.now)
	p.ledger.Entries[i.Key] = e
	p.messages = append(p.messages, messageOf(i, receiver.Reminder, p.reminderID(e), e.thread(), p.now))
}

// resolved returns the message for the end of an incident.
func (p *planner) resolved(key string, e Entry) receiver.Message {
	m := receiver.Message{
		ID:          e.ID + "/resolved",
		Thread:      e.thread(),
		Key:         key,
		Kind:        receiver.Resolved,
		Severity:    account.SeverityOK,
		State:       p.seen.States[key],
		Title:       e.Title,
		Time:        p.now,
		Since:       e.Since,
		Mount:       e.Mount,
		Name:        e.Name,
		ServerURL:   e.URL,
		MemberCount: len(e.Members),
		Was:         e.alert(),
		About:       e.About,
	}

	m.Outcome, m.Text = p.outcome(key, e)
	if password, known := p.seen.Passwords[key]; known && m.Outcome == "" {
		m.Expiry = &password.Expiry
	}
	return m
}

// ended rebuilds the message that resolved an alert, so that it can be sent again. The message keeps the original end time.
func (p *planner) ended(key string, e Entry, ending Ending) receiver.Message {
	m := p.resolved(key, e)
	m.Was = ending.AlertClass
	m.Time = ending.At
	if !e.Resolved {
		m.Outcome = receiver.Changed
		m.Text = fmt.Sprintf("The severity is %s now.", e.Severity)
	}
	return m
}

// reminderID returns the ID of a reminder. It holds the time instead of a count, which would start over if the ledger is lost, because
// mail servers drop a message whose ID they know. The time is rounded down to the repeat interval, so that two agents mostly agree.
func (p *planner) reminderID(e Entry) string {
	return fmt.Sprintf("%s/r%d", e.ID, p.now.Truncate(p.to.RepeatInterval).Unix())
}

// baseID returns the prefix of an incident's message IDs. For an integration, the prefix contains the sequence number of the engine's
// event, so that two agents give the same incident the same ID. The prefix also contains the incident's start time, because sequence
// numbers start over when an integration is deleted and created again.
func (p *planner) baseID(i Incident) string {
	before := p.ledger.Entries[i.Key]
	maybeAgain := before.Day != "" && before.Severity == account.SeverityCritical && i.Severity != account.SeverityCritical
	switch {
	case i.Event == "", maybeAgain: // a critical reminder may have replaced an earlier announcement of the same event
		return fmt.Sprintf("%s/%d", i.Key, p.now.Unix())
	case i.Since.IsZero():
		return strings.Join([]string{i.Mount, i.Name, i.Event}, "/")
	}
	return fmt.Sprintf("%s/%s/%s/%d", i.Mount, i.Name, i.Event, i.Since.Unix())
}

func messageOf(i Incident, kind receiver.Kind, id, thread string, now time.Time) receiver.Message {
	m := receiver.Message{
		ID:             id,
		Thread:         thread,
		Key:            i.Key,
		Kind:           kind,
		Severity:       i.Severity,
		Title:          i.Title,
		Text:           i.Text,
		Action:         i.Action,
		Time:           now,
		Since:          i.Since,
		Mount:          i.Mount,
		Name:           i.Name,
		State:          i.State,
		Reason:         i.Reason,
		ServerURL:      i.URL,
		About:          i.About,
		Expiry:         i.Expiry,
		ExpiryMisleads: i.ExpiryMisleads,
		MemberCount:    len(i.Members),
	}
	if m.Since.IsZero() {
		m.Since = now
	}

	for _, member := range i.Members[:min(len(i.Members), receiver.MaxMembers)] {
		m.Members = append(m.Members, member.Member)
	}
	return m
}

func keysOf(members []Member) (keys []string) {
	for _, member := range members {
		keys = append(keys, member.Key)
	}
	slices.Sort(keys)
	return keys
}

// affectedBy returns the value of Entry.Affected after a message about i: its members, and those that the entry has recorded if it is
// still open.
func affectedBy(i Incident, e Entry) []string {
	switch {
	case !i.isGroup():
		return nil
	case e.Resolved:
		return keysOf(i.Members)
	}
	return union(e.Affected, keysOf(i.Members))
}

func withSpaces(word string) string { return strings.ReplaceAll(word, "_", " ") }

// Open returns the messages for open and recently resolved incidents, with their original IDs. They are resent regularly to a
// receiver.Refresher such as Alertmanager, which would otherwise treat the open incidents as resolved.
func Open(ledger Ledger, seen Findings, now time.Time) []receiver.Message {
	p := &planner{seen: seen, now: now, ledger: ledger, current: map[string]Incident{}}
	for _, i := range p.incidents() {
		p.current[i.Key] = i
	}

	var open []receiver.Message
	for _, key := range sortedKeys(ledger.Entries) {
		e := ledger.Entries[key]
		for _, ending := range e.recentlyEnded(now, receiver.AlertClass{}) {
			open = append(open, p.ended(key, e, ending))
		}

		i, active := p.current[key]
		switch {
		case e.Resolved, e.Group != "" && !e.precedes(ledger.Entries[e.Group]):
			continue
		case e.Day != "": // an expiry reminder is resent only if it is critical
			if m, found := p.openReminderOf(key, e); found && e.Severity == account.SeverityCritical {
				open = append(open, m)
			}
			continue
		case len(e.Members) > 0:
			i = p.groupIncident(key, e, p.remaining(key, e))
		case !active:
			i = Incident{
				Key:      key,
				State:    e.State,
				Severity: e.Severity,
				Title:    e.Title,
				Mount:    e.Mount,
				Name:     e.Name,
				About:    e.About,
				URL:      e.URL,
				Since:    e.Since,
			}
		}

		if e.continuedBy(i) {
			i.Title = e.Title
		}
		open = append(open, messageOf(i, receiver.Trouble, e.ID, e.Thread, now))
	}

	return open
}
