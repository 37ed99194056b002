package notify

import (
	"maps"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

const (
	// Cooldown is the minimum time between identical messages about one incident, except for the start of a critical one. If a non-critical
	// incident keeps coming back (flapping), the longer FlapCooldown applies instead.
	Cooldown = 15 * time.Minute

	// FlapThreshold is how often an incident must come back to count as flapping. Each return must be within a day of the last.
	FlapThreshold = 2

	// FlapCooldown is how long a problem that keeps coming back must stay away before its incident is resolved.
	FlapCooldown = 4 * time.Hour

	// uncheckedAfter is how long the end of an incident waits for the result of a check. The engine stores a login before that result, and
	// an account that has recovered is unchecked between the two writes. At the default interval, the agent reads it again in this time.
	uncheckedAfter = 2 * time.Minute
)

// planner holds the state of one call of Next.
type planner struct {
	seen  Findings
	to    config.Receiver
	now   time.Time
	quiet bool

	ledger   Ledger
	current  map[string]Incident // incidents that reach the receiver's minimum severity, by key
	fresh    []Incident
	messages []receiver.Message
}

// Next returns the new messages for a receiver, in sending order, and its updated ledger.
func Next(ledger Ledger, seen Findings, to config.Receiver, now time.Time) ([]receiver.Message, Ledger) {
	p := &planner{seen: seen, to: to, now: now, quiet: Quiet(to.QuietHours, now), ledger: ledger.clone(), current: map[string]Incident{}}
	p.ledger.Filled = p.filledMounts()
	for _, incident := range slices.Concat(seen.Incidents, p.emptiedMounts()) {
		if p.wants(incident.Severity) && incident.Key != receiverKey(to.Name) {
			p.current[incident.Key] = incident
			p.consider(incident)
		}
	}
	p.announceNew()
	p.endings()
	p.expiries()
	p.groups()
	p.roleChanges()
	p.prune()
	return p.messages, p.ledger
}

// wants reports whether the receiver takes messages of this severity.
func (p *planner) wants(severity account.Severity) bool {
	return estate.CompareSeverities(severity, p.to.MinSeverity) >= 0
}

// consider decides whether a current incident needs an announcement, a reminder or no message.
func (p *planner) consider(i Incident) {
	e, known := p.ledger.Entries[i.Key]
	spreads := p.spreads(i, e)
	if known {
		e.Gone = time.Time{}
		if i.isGroup() {
			e = e.withMembersOf(i)
		} else {
			e.About = i.About
		}
		if e.continuedBy(i) && !e.announces(i) { // no message, but the next lock is a change, and is announced at once
			e = e.withoutCooldown()
			e.Fingerprint = i.fingerprint()
		}
		p.ledger.Entries[i.Key] = e
	}
	switch {
	case e.remindedDuring(i) && p.stillDue(i.Key, e.Day): // the warning is announced again if it outlasts the password
	case p.quiet && i.Severity != account.SeverityCritical:
	case known && e.announces(i) && spreads:
		p.announceSpread(i)
	case known && e.announces(i):
		if e.Group == "" && !i.hasExpiryReminders() && i.State != StateMountEmpty && p.reminderDue(e) {
			p.repeat(i)
		}
	case e.delays(i, p.now):
	case i.Severity != account.SeverityCritical && p.outdated(i.Key, e):
	default:
		p.fresh = append(p.fresh, i)
	}
}

// reminderDue reports whether an open incident needs a reminder. Reminders wait during quiet hours.
func (p *planner) reminderDue(e Entry) bool {
	return p.to.RepeatInterval > 0 && !p.quiet && elapsed(e.At, p.now) >= p.to.RepeatInterval
}

// announceNew announces the new incidents, and groups them if many are similar.
func (p *planner) announceNew() {
	similarity := func(i Incident) string {
		if !i.Groupable {
			return i.Key
		}
		return strings.Join([]string{i.Mount, hostOf(i.URL), i.fingerprint()}, "\n")
	}
	for _, batch := range batches(p.fresh, similarity) {
		if len(batch) > 1 {
			p.announceGroup(batch)
		} else {
			p.announce(batch[0])
		}
	}
}

// batches splits items into batches, each of which becomes one message. If more than estate.GroupAbove items have the same key, they share a
// batch. Every other item gets its own batch.
func batches[T any](items []T, key func(T) string) [][]T {
	groups := map[string][]T{}
	var order []string
	for _, item := range items {
		k := key(item)
		if groups[k] == nil {
			order = append(order, k)
		}
		groups[k] = append(groups[k], item)
	}
	var all [][]T
	for _, k := range order {
		if group := groups[k]; len(group) > estate.GroupAbove {
			all = append(all, group)
		} else {
			all = slices.AppendSeq(all, slices.Chunk(group, 1))
		}
	}
	return all
}

// endings resolves the incidents that have disappeared. An incident whose state is unknown stays open.
func (p *planner) endings() {
	for _, key := range sortedKeys(p.ledger.Entries) {
		e := p.ledger.Entries[key]
		_, active := p.current[key]
		_, covered := p.seen.Covered[key]
		switch {
		case e.Resolved, active, covered, len(e.Members) > 0, p.seen.Unread[e.Mount], p.stillExpires(key, e), p.outdated(key, e):
		case !e.hasOwnAlert():
			e.Resolved, e.At = true, p.now
			p.ledger.Entries[key] = p.rearmed(key, e)
		default:
			p.end(key, e)
		}
	}
}

// stillExpires reports whether e is a reminder or a warning of an expiry that still lies ahead. Such an entry stays open when a rotation
// is scheduled, until that has replaced the password.
func (p *planner) stillExpires(key string, e Entry) bool {
	if e.Day != "" {
		return p.stillDue(key, e.Day)
	}
	return e.Reason == string(account.ReasonExpiring) && e.Severity != account.SeverityCritical && p.seen.States[key] == e.State
}

// end resolves an incident whose problem has disappeared. It leaves the incident open for now if the problem keeps coming back, was last
// resolved within Cooldown, or awaits a check. A non-critical incident also stays open during the receiver's quiet hours.
func (p *planner) end(key string, e Entry) {
	if e.Gone.IsZero() {
		e.Gone = p.now
		p.ledger.Entries[key] = e
	}
	switch {
	case p.quiet && e.Severity != account.SeverityCritical, e.inCooldown(resolvedFingerprint, account.SeverityCritical, p.now):
		return
	case e.flapping() && elapsed(e.Gone, p.now) < FlapCooldown:
		return
	case p.awaitsCheck(key, e):
		return
	}
	e = p.rearmed(key, e).markSent(resolvedFingerprint, p.now)
	e.Resolved = true
	if p.to.SendResolved {
		e.Ended = e.withEnding(e.alert(), p.now)
	}
	p.ledger.Entries[key] = e
	if p.to.SendResolved {
		p.messages = append(p.messages, p.resolved(key, e))
	}
}

// awaitsCheck reports whether the problem of e has only just disappeared, and left one of its subjects unchecked.
func (p *planner) awaitsCheck(key string, e Entry) bool {
	unchecked := func(subject string) bool { return p.outcomeFor(subject, e) == receiver.Unchecked }
	return elapsed(e.Gone, p.now) < uncheckedAfter && slices.ContainsFunc(e.subjects(key), unchecked)
}

// outdated reports whether Vault knows a subject of the open incident e only from before that began, as it does after a restore. Such
// a state does not show that the problem is over.
func (p *planner) outdated(key string, e Entry) bool {
	older := func(subject string) bool {
		verified, known := p.seen.Verified[subject]
		return known && verified.Before(e.Since.Truncate(time.Second))
	}
	wrongClock := e.Since.After(p.now.Add(clockSlack))
	return !e.Resolved && e.reportedByOracle() && !wrongClock && slices.ContainsFunc(e.subjects(key), older)
}

// groups resolves each group of incidents in which no member has the problem any more. For other groups it adds the due reminders.
func (p *planner) groups() {
	for _, key := range sortedKeys(p.ledger.Entries) {
		e := p.ledger.Entries[key]
		if len(e.Members) == 0 || e.Resolved || p.seen.Unread[e.Mount] {
			continue
		}
		left := p.remaining(key, e)
		switch {
		case len(left) == 0:
			p.end(key, e)
		case e.Day == "" && e.State != string(account.StateExpiring) && p.reminderDue(e):
			p.repeatGroup(key, e, left)
		}
	}
}

// remaining returns the members that still have their group's problem.
func (p *planner) remaining(key string, group Entry) []string {
	return slices.DeleteFunc(slices.Clone(group.Members), func(member string) bool {
		if group.Day != "" {
			return !p.stillDue(member, group.Day)
		}
		e, known := p.ledger.Entries[member]
		return !known || e.Group != key || e.Resolved
	})
}

// prune deletes obsolete ledger records: incidents resolved at least a day ago, and reminders for past dates or deleted integrations.
func (p *planner) prune() {
	maps.DeleteFunc(p.ledger.Entries, func(_ string, e Entry) bool { return e.Resolved && elapsed(e.At, p.now) >= account.Day })
	today := p.now.UTC().Format(time.DateOnly)
	maps.DeleteFunc(p.ledger.Expiries, func(key string, r Reminded) bool {
		_, exists := p.seen.States[key]
		return r.Day < today || !exists && !p.seen.Unread[r.Mount]
	})
}
