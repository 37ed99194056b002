package notify

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// expiryAdvice returns the text and the command of an expiry reminder. Reminders begin before the engine's status mentions the expiry.
func expiryAdvice(s estate.Status) (text, action string) {
	text = "The password expires on " + stamp(*s.Expiry) + ". "
	mount := shell.Mount(s.Mount)
	switch {
	case s.State == account.StateExpiring && s.Message != "":
		return s.Message, s.Action
	case s.NextRotation != nil && s.NextRotation.Before(*s.Expiry) && s.RotationError == "":
		return text + "Vault is due to rotate it on " + stamp(*s.NextRotation) + ".", ""
	case s.Managed() && s.Severity != account.SeverityOK && s.Action != "": // a rotation might do harm before that repair
		return text + s.Message, s.Action
	case s.Managed() && (s.Directory != "" || s.NextRotation != nil):
		return text + "Rotate it before that date.", mount.Write("rotate/" + s.Name)
	}
	return text + "Before that date, set a new one in Fusion, enter it in programs that keep a copy, and then store it in Vault.",
		shell.WithSecret("New password", mount.Patch("integrations/"+s.Name, "password=-"))
}

// stillDue reports whether the password with this key still expires on the given day, and has not expired yet.
func (p *planner) stillDue(key, day string) bool {
	at, found := slices.BinarySearchFunc(p.seen.Expiries, key, func(e Expiring, key string) int { return strings.Compare(e.Key, key) })
	return found && p.seen.Expiries[at].day() == day
}

// expiries adds a reminder for each password that has reached a new threshold, such as 14 or 7 days before its expiry. A password
// that has passed several thresholds at once gets only one reminder.
func (p *planner) expiries() {
	if p.quiet || severityRank(account.SeverityWarning) < severityRank(p.to.MinSeverity) {
		return
	}
	var due []Expiring
	for _, e := range p.seen.Expiries {
		last := p.ledger.Expiries[e.Key]
		if last.Day == e.day() && last.Threshold <= e.Threshold || p.postponed(e) {
			continue
		}
		p.ledger.Expiries[e.Key] = Reminded{Day: e.day(), Threshold: e.Threshold, Mount: e.Mount}
		if !p.announcedToday(e.Key) {
			due = append(due, e)
		}
	}
	for _, batch := range batches(due, func(e Expiring) string { return fmt.Sprintln(e.Mount, hostOf(e.URL), e.day(), e.Threshold) }) {
		if len(batch) > 1 {
			p.remindExpiryGroup(batch)
		} else {
			p.remindExpiry(batch[0])
		}
	}
}

// postponed reports whether an expiry reminder should wait for a worse problem to end. The reminder waits during a critical
// incident. It also waits while the pod is unreachable or the signer is failing, unless the password expires within urgentDays.
func (p *planner) postponed(due Expiring) bool {
	_, covered := p.seen.Covered[due.Key]
	i, troubled := p.current[due.Key]
	critical := func(severity account.Severity, state string) bool {
		return severity == account.SeverityCritical && state != string(account.StateExpiring)
	}
	e := p.ledger.Entries[due.Key] // a critical incident also counts if it has ended but the receiver has not been told yet
	return troubled && critical(i.Severity, i.State) || !e.Resolved && critical(e.Severity, e.State) || covered && due.Threshold > urgentDays
}

// urgentDays is the number of days left at which an expiry becomes urgent. Its reminder is then sent even if the pod is unreachable.
const urgentDays = 3

// announcedToday reports whether the integration got its own alert in the last 24 hours. Such an alert already shows the expiry
// date, so an expiry reminder would be redundant.
func (p *planner) announcedToday(key string) bool {
	e, known := p.ledger.Entries[key]
	return known && e.hasOwnAlert() && e.Group == "" && e.Day == "" && elapsed(e.Changed, p.now) < account.Day
}

// remindExpiry adds the expiry reminder for one password. Unless the integration has an open incident, the reminder is recorded in the
// ledger as a new incident. That incident is resolved when the expiry date changes or passes.
func (p *planner) remindExpiry(due Expiring) {
	m := receiver.Message{
		ID: fmt.Sprintf("%s/%s/expiry/%s/%d", due.Mount, due.Name, due.day(), due.Threshold), Key: due.Key, Kind: receiver.Expiry,
		Severity: account.SeverityWarning, State: StateExpiry, Title: fmt.Sprintf("%s: password expires %s", due.Name, inDays(due.Threshold)),
		Text: due.Text, Action: due.Action,
		Time: p.now, Since: p.now, Mount: due.Mount, Name: due.Name, ServerURL: due.URL, Expiry: &due.At, About: due.About,
	}
	e, known := p.ledger.Entries[due.Key]
	if i, troubled := p.current[due.Key]; troubled {
		m.State = i.State
		m.Reason = i.Reason
		m.Severity = i.Severity
		m.Since = i.Since
	}
	m.Thread = e.openThread()
	if !known || e.Resolved || e.Day != "" {
		e = expiryEntry(e, m, due.day(), p.now)
		p.ledger.Entries[due.Key], m.ID = e, e.ID
	} else if e.Group != "" {
		e.Own = true
		p.ledger.Entries[due.Key] = e
	}
	p.messages = append(p.messages, m)
}

// remindExpiryGroup adds one reminder for many passwords of a pod that expire on the same day.
func (p *planner) remindExpiryGroup(all []Expiring) {
	first := all[0]
	m := receiver.Message{
		Key:  keyOf("expiry", first.Mount, hostOf(first.URL), first.day()),
		Kind: receiver.Expiry, Severity: account.SeverityWarning, State: StateExpiry,
		Title: fmt.Sprintf("%s: %d passwords expire %s", hostOf(first.URL), len(all), inDays(first.Threshold)),
		Text:  "The passwords expire on " + first.day() + ". Before that date, replace them, also in programs that keep a copy.",
		Time:  p.now, Since: p.now, Mount: first.Mount, ServerURL: first.URL, Expiry: &first.At, MemberCount: len(all),
	}
	m.ID = fmt.Sprintf("%s/%d/%d", m.Key, first.Threshold, p.now.Unix())
	var members []Member
	for _, e := range all {
		member := receiver.Member{Name: e.Name, State: p.seen.States[e.Key], Action: e.Action, About: e.About}
		members, m.Members = append(members, Member{Key: e.Key, Member: member}), append(m.Members, member)
	}
	m.About, m.Action = sharedAbout(members), sharedAction(members)
	m.Thread = p.ledger.Entries[m.Key].openThread()
	m.Members = m.Members[:min(len(m.Members), receiver.MaxMembers)]
	e := expiryEntry(p.ledger.Entries[m.Key], m, first.day(), p.now)
	e.Members = keysOf(members)
	p.ledger.Entries[m.Key], m.ID = e, e.ID
	p.messages = append(p.messages, m)
}

// expiryEntry returns the ledger entry that records the expiry reminder m as an open incident.
func expiryEntry(before Entry, m receiver.Message, day string, now time.Time) Entry {
	e := before.markSent(StateExpiry+"/"+day, now).withNewID(m.ID)
	e.Thread = m.Thread
	e.Resolved = false
	e.Repeats = 0
	e.Group = ""
	e.Own = false
	e.Fingerprint = StateExpiry + "/" + day
	e.Day = day
	e.State, e.Reason = m.State, m.Reason
	e.Severity = m.Severity
	e.Title = m.Title
	e.Mount = m.Mount
	e.Name = m.Name
	e.URL = m.ServerURL
	e.Since = now
	e.About = m.About
	return e
}

func inDays(days int) string {
	if days == 1 {
		return "within a day"
	}
	return fmt.Sprintf("within %d days", days)
}

func stamp(at time.Time) string { return at.UTC().Format(time.RFC3339) }
