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
	held     map[string]bool     // keys whose open alert stays as it is, whatever their status says
	fresh    []Incident
	messages []receiver.Message
}

// Next returns the new messages for a receiver, in sending order, and its updated ledger.
func Next(ledger Ledger, seen Findings, to config.Receiver, now time.Time) ([]receiver.Message, Ledger) {
	p := &planner{
		seen:    seen,
		to:      to,
		now:     now,
		quiet:   Quiet(to.QuietHours, now),
		ledger:  ledger.clone(),
		current: map[string]Incident{},
		held:    map[string]bool{},
	}
	p.ledger.Filled = p.filledMounts()

	for _, incident := range p.incidents() {
		if p.wants(incident.Severity) && incident.Key != receiverKey(to.Name) {
			p.current[incident.Key] = incident
		}
	}
	p.holdForeignFailures()
	p.holdCriticalReminders()
	for _, key := range sortedKeys(p.current) {
		p.consider(p.current[key])
	}

	p.announceNew()
	p.endings()
	p.expiries()
	p.groups()
	p.roleChanges()
	p.prune()
	return p.messages, p.ledger
}

// incidents returns the current incidents, including those that only the ledger can tell.
func (p *planner) incidents() []Incident {
	all := slices.Concat(p.seen.Incidents, p.emptiedMounts())
	for _, host := range p.seen.Hosts {
		all = append(all, p.outages(host)...)
	}
	return all
}

// hold keeps the open alert with this key as it is.
func (p *planner) hold(key string) {
	p.held[key] = true
	delete(p.current, key)
}

// holdForeignFailures keeps each warning about another program's failed logins open until a day has passed without one. Each check resets
// Oracle's count, so the status shows them only until the next check. As in the status, they take precedence over other warnings.
func (p *planner) holdForeignFailures() {
	const reason = string(account.ReasonForeignFailures)
	for key, e := range p.ledger.Entries {
		if !e.isOpen() || e.Reason != reason || e.Name == "" || e.Day != "" || p.seen.Unread[e.Mount] {
			continue
		}

		i := p.current[key]
		outcome := p.outcomeFor(key, e)
		if i.Reason == reason || i.Severity == account.SeverityCritical || outcome == receiver.Deleted || outcome == receiver.Paused {
			continue
		}

		e.Gone = cmp.Or(e.Gone, p.now)
		p.ledger.Entries[key] = e
		if elapsed(e.Gone, p.now) < account.Day {
			p.hold(key)
		}
	}
}

// holdCriticalReminders keeps the critical reminder of an expiry open while somebody changes that password.
func (p *planner) holdCriticalReminders() {
	alerted := p.criticalAlerts()
	for key, i := range p.current {
		if i.Planned && alerted[key] && !p.ledger.Entries[key].isCritical() {
			p.hold(key)
		}
	}
}

// wants reports whether the receiver takes messages of this severity.
func (p *planner) wants(severity account.Severity) bool {
	return estate.CompareSeverities(severity, p.to.MinSeverity) >= 0
}

// consider decides whether a current incident needs an announcement, a reminder or no message.
func (p *planner) consider(i Incident) {
	e, known := p.ledger.Entries[i.Key]
	if e.Interrupted != nil && !e.announces(i) && !e.continuedBy(i) { // it has left its group
		e = *e.Interrupted
	}
	if known {
		e = e.following(i)
		p.ledger.Entries[i.Key] = e
	}

	announced := known && e.announces(i)
	switch {
	case e.remindedDuring(i) && p.stillDue(i.Key, e.Day): // the warning is announced again if it outlasts the password
	case p.quiet && i.Severity != account.SeverityCritical:
	case announced && p.namingDue(e, e.Affected, keysOf(i.Members)):
		p.announceMembers(i)
	case announced:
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

// partition returns the items that have the same key, for each key in the order of its first item.
func partition[T any](items []T, key func(T) string) [][]T {
	var all [][]T
	index := map[string]int{}
	for _, item := range items {
		k := key(item)
		if _, known := index[k]; !known {
			index[k] = len(all)
			all = append(all, nil)
		}
		all[index[k]] = append(all[index[k]], item)
	}

	return all
}

// batches splits items into batches, each of which becomes one message. If more than estate.GroupAbove items have the same key, they share a
// batch. Every other item gets its own batch.
func batches[T any](items []T, key func(T) string) [][]T {
	var all [][]T
	for _, similar := range partition(items, key) {
		if len(similar) > estate.GroupAbove {
			all = append(all, similar)
		} else {
			all = slices.AppendSeq(all, slices.Chunk(similar, 1))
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
		case e.Resolved, active, covered, p.held[key], len(e.Members) > 0, p.seen.Unread[e.Mount], p.stillExpires(key, e), p.outdated(key, e):
		case p.seen.Explained[key] && e.Reason == string(account.ReasonConfiguration):
		case e.Interrupted != nil:
			p.ledger.Entries[key] = *e.Interrupted
		case !e.hasOwnAlert():
			e.Resolved = true
			e.At = p.now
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

// prune deletes obsolete ledger records: incidents resolved at least a day ago, and reminders for past dates or deleted integrations.
func (p *planner) prune() {
	maps.DeleteFunc(p.ledger.Entries, func(_ string, e Entry) bool { return e.Resolved && elapsed(e.At, p.now) >= account.Day })
	today := p.now.UTC().Format(time.DateOnly)
	maps.DeleteFunc(p.ledger.Expiries, func(key string, r Reminded) bool {
		_, exists := p.seen.States[key]
		return r.Day < today || (!exists && !p.seen.Unread[r.Mount])
	})
}
