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
	i.Text = p.givesWay(i) + i.Text
	before, e := p.ledger.Entries[i.Key], p.openEntry(i, p.baseID(i))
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
	e.Fingerprint = i.fingerprint()
	e.State = i.State
	e.Reason = i.Reason
	e.Severity = i.Severity
	e.Title = i.Title
	e.Mount = i.Mount
	e.Name = i.Name
	e.URL = i.URL
	e.Since, e.About = i.Since, i.About
	if e.Since.IsZero() {
		e.Since = p.now
	}
	e.Resolved = false
	e.Group = ""
	e.Own = false
	e.Members = nil
	e.Day = ""
	e.Ended = e.endedAfter(before, p.now)
	return e
}

// announceGroup announces similar incidents in one message. The group is later resolved as a whole.
func (p *planner) announceGroup(all []Incident) {
	group := mergeIncidents(all)
	before, known := p.ledger.Entries[group.Key]
	switch open := known && !before.Resolved; {
	case before.delays(group, p.now):
		return // the same group was announced a moment ago
	case open && len(p.remaining(group.Key, before)) == 0: // the problem is back before the group was resolved, so reuse the group
		before.Members, before.Gone = keysOf(group.Members), time.Time{}
		p.ledger.Entries[group.Key] = before
		p.join(group.Key, all)
		return
	case open: // an earlier group with this key still has members, so use a new key
		group.Key = fmt.Sprintf("%s/%d", group.Key, p.now.Unix())
	}
	if earlier := p.givesWay(all[0]); !slices.ContainsFunc(all, func(i Incident) bool { return p.givesWay(i) != earlier }) {
		group.Text = earlier + group.Text
	}
	e := p.openEntry(group, fmt.Sprintf("%s/%d", group.Key, p.now.Unix()))
	e.Members = keysOf(group.Members)
	p.ledger.Entries[group.Key] = e
	p.join(group.Key, all)
	p.messages = append(p.messages, messageOf(group, receiver.Trouble, e.ID, e.Thread, p.now))
}

// join records in the ledger that the incidents belong to the group, so that they are not announced again individually.
func (p *planner) join(group string, all []Incident) {
	for _, i := range all {
		own := p.ledger.Entries[i.Key].hasOwnAlert()
		member := p.openEntry(i, p.baseID(i))
		member.Group, member.Own = group, own
		if !own {
			member.Thread = p.ledger.Entries[group].thread()
		}
		p.ledger.Entries[i.Key] = member
	}
}

// mergeIncidents combines similar incidents into one group incident.
func mergeIncidents(all []Incident) Incident {
	first := all[0]
	group := Incident{
		State: first.State, Reason: first.Reason, Severity: first.Severity, Mount: first.Mount, URL: first.URL, Since: first.Since,
		Key:   keyOf("together", first.Mount, hostOf(first.URL), first.fingerprint()),
		Title: groupTitle(first.URL, len(all), problemName(first.State, first.Reason)),
		Text:  first.Text,
	}
	for _, i := range all {
		group.Members = append(group.Members, memberOf(i))
		if !i.Since.IsZero() && i.Since.Before(group.Since) {
			group.Since = i.Since
		}
	}
	group.About, group.Action = sharedAbout(group.Members), sharedAction(group.Members)
	return group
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

// repeatGroup adds a reminder for the remaining members of a group.
func (p *planner) repeatGroup(key string, e Entry, left []string) {
	e.At = p.now
	p.ledger.Entries[key] = e
	p.messages = append(p.messages, messageOf(p.groupIncident(key, e, left), receiver.Reminder, p.reminderID(e), e.thread(), p.now))
}

// groupIncident rebuilds a group's incident from its ledger entry. The keys in left name the members that still have the problem.
func (p *planner) groupIncident(key string, e Entry, left []string) Incident {
	group := Incident{
		Key: key, State: e.State, Severity: e.Severity, Mount: e.Mount, URL: e.URL, Since: e.Since,
		Reason: e.Reason, Title: groupTitle(e.URL, len(left), problemName(e.State, e.Reason)),
	}
	for _, member := range left {
		i, known := p.current[member]
		if !known { // no current data, for example because the pod is unreachable; use the member's last recorded state
			last := p.ledger.Entries[member]
			i = Incident{Key: member, Name: last.Name, State: last.State, About: last.About}
		}
		group.Members = append(group.Members, memberOf(i))
		group.Text, group.Reason = cmp.Or(group.Text, i.Text), cmp.Or(group.Reason, i.Reason)
	}
	group.About, group.Action = sharedAbout(group.Members), sharedAction(group.Members)
	return group
}

// resolved returns the message for the end of an incident.
func (p *planner) resolved(key string, e Entry) receiver.Message {
	outcome, text := p.outcome(key, e)
	return receiver.Message{
		ID: e.ID + "/resolved", Thread: e.thread(), Key: key, Kind: receiver.Resolved, Severity: account.SeverityOK, State: p.seen.States[key],
		Title: e.Title, Text: text, Time: p.now, Since: e.Since, Mount: e.Mount, Name: e.Name, ServerURL: e.URL,
		MemberCount: len(e.Members), Was: e.alert(), Outcome: outcome, About: e.About,
	}
}

// ended rebuilds the message that resolved an alert, so that it can be sent again. The message keeps the original end time.
func (p *planner) ended(key string, e Entry, ending Ending) receiver.Message {
	m := p.resolved(key, e)
	m.Was, m.Time = ending.AlertClass, ending.At
	if !e.Resolved {
		m.Outcome, m.Text = receiver.Changed, fmt.Sprintf("The severity is %s now.", e.Severity)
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
		ID: id, Thread: thread, Key: i.Key, Kind: kind, Severity: i.Severity, Title: i.Title, Text: i.Text, Action: i.Action,
		Time: now, Since: i.Since, Mount: i.Mount, Name: i.Name, State: i.State, Reason: i.Reason, ServerURL: i.URL, About: i.About,
		Expiry: i.Expiry, ExpiryMisleads: i.ExpiryMisleads, MemberCount: len(i.Members),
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

// affectedBy returns the value of Entry.Affected for i: its members, and those that the entry has recorded if it is still open.
func affectedBy(i Incident, e Entry) []string {
	if !i.isGroup() {
		return nil
	}
	keys := keysOf(i.Members)
	if !e.Resolved {
		keys = append(keys, e.Affected...)
		slices.Sort(keys)
	}
	return slices.Compact(keys)
}

func groupTitle(server string, n int, state string) string {
	return fmt.Sprintf("%s: %d %s", hostOf(server), n, withSpaces(state))
}

func withSpaces(word string) string { return strings.ReplaceAll(word, "_", " ") }

// Open returns the messages for open and recently resolved incidents, with their original IDs. They are resent regularly to a
// receiver.Refresher such as Alertmanager, which would otherwise treat the open incidents as resolved.
func Open(ledger Ledger, seen Findings, now time.Time) []receiver.Message {
	p := &planner{seen: seen, now: now, ledger: ledger, current: map[string]Incident{}}
	for _, i := range slices.Concat(seen.Incidents, p.emptiedMounts()) {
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
		case e.Resolved, e.Group != "":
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
				Key: key, State: e.State, Severity: e.Severity, Title: e.Title, Mount: e.Mount, Name: e.Name, About: e.About, URL: e.URL, Since: e.Since,
			}
		}
		open = append(open, messageOf(i, receiver.Trouble, e.ID, e.Thread, now))
	}
	return open
}
