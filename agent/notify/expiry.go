package notify

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// expiring returns the upcoming expiry of the integration with this key, and reports whether there is one.
func (f *Findings) expiring(key string) (Expiring, bool) {
	at, found := slices.BinarySearchFunc(f.Expiries, key, func(e Expiring, key string) int { return strings.Compare(e.Key, key) })
	if !found {
		return Expiring{}, false
	}
	return f.Expiries[at], true
}

// stillDue reports whether the password with this key still expires on the given day, and has not expired yet.
func (p *planner) stillDue(key, day string) bool {
	due, found := p.seen.expiring(key)
	return found && due.day() == day
}

// expiries adds a reminder for each password that has reached a new threshold, such as 14 or 7 days before its expiry. A password
// that has passed several thresholds at once gets only one reminder. A critical one is sent again if no critical alert is open.
func (p *planner) expiries() {
	var due []Expiring
	alerted := p.criticalAlerts()
	for _, e := range p.seen.Expiries {
		critical := e.Severity == account.SeverityCritical
		last := p.ledger.Expiries[e.Key]
		e.repeated = last.Day == e.day() && last.Threshold <= e.Threshold
		switch {
		case e.Silent, !p.wants(e.Severity):
		case critical && e.repeated && alerted[e.Key]:
		case !critical && (e.repeated || p.quiet || p.postponed(e)):
		default:
			p.ledger.Expiries[e.Key] = Reminded{Day: e.day(), Threshold: e.Threshold, Mount: e.Mount}
			if critical || !p.announcedToday(e.Key) {
				due = append(due, e)
			}
		}
	}

	similarity := func(e Expiring) string {
		return fmt.Sprintln(e.Mount, hostOf(e.URL), e.day(), e.Threshold, e.OnlyMaxAge)
	}
	for _, batch := range batches(due, similarity) {
		if len(batch) > 1 {
			p.remindExpiryGroup(batch)
		} else {
			p.remindExpiry(batch[0])
		}
	}
}

// criticalAlerts returns the keys that have an open critical alert, either their own or the reminder of a group.
func (p *planner) criticalAlerts() map[string]bool {
	alerted := map[string]bool{}
	for key, e := range p.ledger.Entries {
		if e.isCritical() || e.isCriticalReminder() {
			alerted[key] = true
		}
		if e.isCriticalReminder() {
			for _, member := range e.Members {
				alerted[member] = true
			}
		}
	}

	return alerted
}

// postponed reports whether a reminder that is only a warning should wait for a worse problem to end. It waits during a critical
// incident. It also waits while the pod is unreachable or the signer is failing, until the last days.
func (p *planner) postponed(due Expiring) bool {
	_, covered := p.seen.Covered[due.Key]
	const own = string(account.ReasonExpiring)
	i := p.current[due.Key]
	e := p.ledger.Entries[due.Key] // a critical incident also counts if it has ended but the receiver has not been told yet
	return (i.Severity == account.SeverityCritical && i.Reason != own) || (e.isCritical() && e.Reason != own) ||
		(covered && due.Threshold > estate.UrgentDays)
}

// announcedToday reports whether the integration got its own alert in the last 24 hours. Such an alert already shows the expiry
// date, so a reminder that is only a warning would be redundant.
func (p *planner) announcedToday(key string) bool {
	e, known := p.ledger.Entries[key]
	return known && e.hasOwnAlert() && e.Group == "" && e.Day == "" && elapsed(e.Changed, p.now) < account.Day
}

// remindExpiry adds the expiry reminder for one password, and records it in the ledger as an incident that is resolved when the expiry
// date changes or passes. If the integration has an open incident, the reminder joins that instead, unless it is more severe.
func (p *planner) remindExpiry(due Expiring) {
	m := p.reminderOf(due)
	e, known := p.ledger.Entries[due.Key]
	m.Thread = e.openThread()
	if due.repeated { // receivers may drop a message whose ID they have seen
		m.ID = fmt.Sprintf("%s/%d", m.ID, p.now.Unix())
	}

	moreSevere := m.Severity == account.SeverityCritical && !e.isCritical()
	if !known || e.Resolved || e.Day != "" || moreSevere {
		p.openReminder(m, due.day(), nil)
		return
	}

	if e.Group != "" && e.Interrupted == nil {
		e.Own = true
		p.ledger.Entries[due.Key] = e
	}
	p.messages = append(p.messages, m)
}

// reminderOf returns the reminder for one password.
func (p *planner) reminderOf(due Expiring) receiver.Message {
	verb := "expires"
	if due.OnlyMaxAge {
		verb = "reaches its maximum age"
	}

	m := receiver.Message{
		ID:             fmt.Sprintf("%s/%s/expiry/%s/%d", due.Mount, due.Name, due.day(), due.Threshold),
		Key:            due.Key,
		Kind:           receiver.Expiry,
		Severity:       due.Severity,
		State:          StateExpiry,
		Title:          fmt.Sprintf("%s: password %s %s", due.Name, verb, inDays(due.Threshold)),
		Text:           due.Text,
		Action:         due.Action,
		Time:           p.now,
		Since:          p.now,
		Mount:          due.Mount,
		Name:           due.Name,
		ServerURL:      due.URL,
		Expiry:         &due.At,
		ExpiryMisleads: due.OnlyMaxAge,
		About:          due.About,
	}

	if i, troubled := p.current[due.Key]; troubled {
		m.State = i.State
		m.Reason = i.Reason
		m.Since = i.Since
	}
	return m
}

// remindExpiryGroup adds one reminder for many passwords of a pod that expire on the same day.
func (p *planner) remindExpiryGroup(all []Expiring) {
	m := p.groupReminderOf(all)
	var keys []string
	for _, e := range all {
		keys = append(keys, e.Key)
	}

	isOther := func(member string) bool { return !slices.Contains(keys, member) }
	if e := p.ledger.Entries[m.Key]; !e.Resolved && slices.ContainsFunc(p.remaining(m.Key, e), isOther) {
		m.Key += "/" + all[0].Name // other passwords expire at another hour of that day, and keep their own alert
	}

	m.ID = fmt.Sprintf("%s/%d/%d", m.Key, all[0].Threshold, p.now.Unix())
	m.Thread = p.ledger.Entries[m.Key].openThread()
	p.openReminder(m, all[0].day(), keys)
}

// groupReminderOf returns the reminder for a group of passwords, without an ID.
func (p *planner) groupReminderOf(all []Expiring) receiver.Message {
	first := all[0]
	verb := "expire"
	key := keyOf("expiry", first.Mount, hostOf(first.URL), first.day())
	if first.OnlyMaxAge {
		key = key + "/max-age"
		verb = "reach their maximum age"
	}
	m := receiver.Message{
		Key:            key,
		Kind:           receiver.Expiry,
		Severity:       first.Severity,
		State:          StateExpiry,
		Title:          fmt.Sprintf("%s: %d passwords %s %s", hostOf(first.URL), len(all), verb, inDays(first.Threshold)),
		Text:           first.Text,
		Time:           p.now,
		Since:          p.now,
		Mount:          first.Mount,
		ServerURL:      first.URL,
		Expiry:         &first.At,
		ExpiryMisleads: first.OnlyMaxAge,
		MemberCount:    len(all),
	}

	var members []Member
	for _, e := range all {
		member := receiver.Member{Name: e.Name, State: p.seen.States[e.Key], Action: e.Action, About: e.About}
		members = append(members, Member{Key: e.Key, Member: member})
		m.Members = append(m.Members, member)
	}
	m.About = sharedAbout(members)
	m.Action = sharedAction(members)
	m.Members = m.Members[:min(len(m.Members), receiver.MaxMembers)]
	return m
}

// openReminder adds the expiry reminder m, and records it as an open incident. For a group, members holds the keys of its passwords.
func (p *planner) openReminder(m receiver.Message, day string, members []string) {
	before := p.ledger.Entries[m.Key]
	e := before.markSent(StateExpiry+"/"+day, p.now).withNewID(m.ID)
	e.Thread = m.Thread
	e.Resolved = false
	e.Group = ""
	e.Own = false
	e.Interrupted = nil
	e.Members = members
	e.Fingerprint = StateExpiry + "/" + day
	e.Day = day
	e.State = m.State
	e.Reason = m.Reason
	e.Severity = m.Severity
	e.Title = e.titleAfter(before, m.Title, m.Severity)
	e.Mount = m.Mount
	e.Name = m.Name
	e.URL = m.ServerURL
	e.Since = p.now
	e.About = m.About
	e.Ended = e.endedAfter(before, p.now)
	m.ID = e.ID
	m.Was = e.replacedAlert(before)
	p.ledger.Entries[m.Key] = e
	p.messages = append(p.messages, m)
}

// openReminderOf rebuilds the reminder that e records, for the passwords that still expire on its day. It reports false if there are none.
func (p *planner) openReminderOf(key string, e Entry) (m receiver.Message, found bool) {
	var left []Expiring
	for _, subject := range e.subjects(key) {
		if due, _ := p.seen.expiring(subject); due.day() == e.Day {
			left = append(left, due)
		}
	}

	switch {
	case len(left) == 0:
		return m, false
	case len(e.Members) > 0:
		m = p.groupReminderOf(left)
	default:
		m = p.reminderOf(left[0])
	}

	m.ID = e.ID
	m.Key = key
	m.Thread = e.Thread
	m.Severity = e.Severity
	m.Time = e.Since
	return m, true
}

func inDays(days int) string {
	if days == 1 {
		return "within a day"
	}
	return fmt.Sprintf("within %d days", days)
}

func stamp(at time.Time) string { return at.UTC().Format(time.RFC3339) }
