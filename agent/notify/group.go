package notify

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// This file announces similar incidents of a pod as one group, and follows the group to its end. Each member keeps its own entry in the
// ledger. Package estate says which incidents have one cause.

// announceNew announces the new incidents, in groups where they have one cause or are many.
func (p *planner) announceNew() {
	for _, similar := range partition(p.fresh, Incident.groupKey) {
		if similar[0].gathers() {
			similar = p.gather(p.joinOpenGroups(similar))
		}

		if len(similar) > estate.GroupAbove {
			p.announceGroup(similar)
			continue
		}
		for _, i := range similar {
			p.announce(i)
		}
	}
}

// groupKey returns the key that i shares with similar incidents, or its own if it is never grouped.
func (i Incident) groupKey() string {
	if !i.Groupable {
		return i.Key
	}
	return keyOf("together", i.Mount, hostOf(i.URL), i.fingerprint())
}

// gathers reports whether i can join a group that began before it.
func (i Incident) gathers() bool { return i.Groupable && estate.Gathers(account.State(i.State)) }

// startOf returns when i got its reason. The engine reports only when the state began.
func (p *planner) startOf(i Incident) time.Time {
	e := p.ledger.Entries[i.Key]
	switch {
	case !e.isOpen() || e.State != i.State:
		return earliest(i.Since, p.now)
	case e.Reason != i.Reason:
		return p.now
	}
	return cmp.Or(e.Onset, e.Since)
}

// admits reports whether a problem that began at start can have the cause of the group or outage e.
func (e Entry) admits(start time.Time) bool {
	return start.Sub(cmp.Or(e.Onset, e.Since)) < estate.CauseWindow
}

// joinOpenGroups adds similar incidents to the open groups that have their cause, without a message. It returns the others.
func (p *planner) joinOpenGroups(similar []Incident) []Incident {
	for _, key := range p.openKeys(similar[0].groupKey()) {
		e := p.ledger.Entries[key]
		var joining, others []Incident
		for _, i := range similar {
			if start := p.startOf(i); e.admits(start) {
				e.Onset = clock.Later(e.Onset, start)
				joining = append(joining, i)
			} else {
				others = append(others, i)
			}
		}
		similar = others
		if len(joining) == 0 {
			continue
		}

		// A member whose own end was announced has to be named again.
		e.Told = slices.DeleteFunc(slices.Clone(e.namedMembers()), func(member string) bool {
			return p.ledger.Entries[member].Own && slices.ContainsFunc(joining, func(i Incident) bool { return i.Key == member })
		})
		e.Members = union(e.Members, keysOf(membersOf(joining)))
		e.Gone = time.Time{}
		p.ledger.Entries[key] = e
		p.join(key, joining)
	}
	return similar
}

// gather announces a group for each cause that similar new incidents share with each other, or with incidents that were announced alone.
// It returns the new incidents that remain.
func (p *planner) gather(fresh []Incident) []Incident {
	if len(fresh) == 0 || len(fresh) > estate.GroupAbove {
		return fresh
	}

	key := fresh[0].groupKey()
	all := slices.Clone(fresh)
	for _, i := range p.current {
		if p.announcedAlone(i) && i.groupKey() == key {
			all = append(all, i)
		}
	}
	slices.SortFunc(all, byKey)

	series, rest := estate.Gather(all, p.startOf)
	for _, one := range series {
		if slices.ContainsFunc(one, func(i Incident) bool { return !p.announcedAlone(i) }) {
			p.announceGroup(one)
		}
	}
	return slices.DeleteFunc(rest, p.announcedAlone)
}

// announcedAlone reports whether i has an open alert, and belongs to no group.
func (p *planner) announcedAlone(i Incident) bool {
	e := p.ledger.Entries[i.Key]
	return e.isOpen() && e.Group == "" && e.State == i.State && e.announces(i)
}

// announceGroup announces similar incidents in one message. The group is later resolved as a whole.
func (p *planner) announceGroup(all []Incident) {
	group := p.mergeIncidents(all)
	before := p.ledger.Entries[group.Key]
	members := keysOf(group.Members)

	ending := before.isOpen() && len(p.remaining(group.Key, before)) == 0
	if ending && len(union(before.Members, members)) == len(before.Members) { // the problem is back before its end was sent
		before.Gone = time.Time{}
		before.Onset = group.Onset
		p.ledger.Entries[group.Key] = before
		p.join(group.Key, all)
		return
	}

	group.Key = p.freeKey(group.Key)
	if p.ledger.Entries[group.Key].delays(group, p.now) {
		return // the same group was announced a moment ago
	}

	if earlier := p.givesWay(all[0]); !slices.ContainsFunc(all, func(i Incident) bool { return p.givesWay(i) != earlier }) {
		group.Text += earlier
	}
	e := p.openEntry(group, fmt.Sprintf("%s/%d", group.Key, p.now.Unix()))
	e.Members = members
	p.ledger.Entries[group.Key] = e
	p.join(group.Key, all)
	p.messages = append(p.messages, messageOf(group, receiver.Trouble, e.ID, e.Thread, p.now))
}

// freeKey returns base or, if that has an open entry, base with the lowest number that has none. So each incident has its own alert.
func (p *planner) freeKey(base string) string {
	key := base
	for n := 2; p.ledger.Entries[key].isOpen(); n++ {
		key = fmt.Sprintf("%s/%d", base, n)
	}
	return key
}

// join records in the ledger that the incidents belong to the group, so that they are not announced again individually.
func (p *planner) join(group string, all []Incident) {
	for _, i := range all {
		before := p.ledger.Entries[i.Key]
		member := before
		if !p.announcedAlone(i) {
			member = p.openEntry(i, p.baseID(i))
		}

		member.Group = group
		member.Interrupted = before.Interrupted
		if before.Group == "" && before.warnsOfExpiry() {
			member.Interrupted = &before
		} else {
			member.Own = before.hasOwnAlert()
		}
		if member.Own {
			member.Title = before.Title // its end has the subject of its own message
		} else {
			member.Thread = p.ledger.Entries[group].thread()
		}
		p.ledger.Entries[i.Key] = member
	}
}

// mergeIncidents combines similar incidents into one group incident.
func (p *planner) mergeIncidents(all []Incident) Incident {
	first := all[0]
	group := Incident{
		Key:      first.groupKey(),
		State:    first.State,
		Reason:   first.Reason,
		Severity: first.Severity,
		Mount:    first.Mount,
		URL:      first.URL,
	}

	for _, i := range all {
		group.Since = earliest(group.Since, i.Since)
		group.Onset = clock.Later(group.Onset, p.startOf(i))
	}
	return group.withMembers(all)
}

// withMembers returns the group with its members, its title, and the first one's advice.
func (i Incident) withMembers(all []Incident) Incident {
	// A group that can grow has no count in its title, so that its messages have one subject.
	count := fmt.Sprint(len(all))
	if estate.Gathers(account.State(i.State)) {
		count = "several integrations"
	}
	i.Title = fmt.Sprintf("%s: %s %s", hostOf(i.URL), count, problemName(i.State, i.Reason))

	i.Members = membersOf(all)
	for _, member := range all {
		i.Text = cmp.Or(i.Text, member.Text)
	}
	if advice, refused := estate.PodAdvice(i.Mount, i.URL, all[0].Name, account.Reason(i.Reason)); refused && len(all) > 1 {
		i.Text = advice.Message
		for n := range i.Members {
			i.Members[n].Action = advice.Action
		}
	}

	i.About = sharedAbout(i.Members)
	i.Action = sharedAction(i.Members)
	return i
}

// groups resolves each group in which no member has the problem any more. For other groups it adds the messages that are due.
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
		case e.Day != "", e.State == string(account.StateExpiring):
		case p.namingDue(e, e.namedMembers(), left):
			p.announceMembers(p.groupIncident(key, e, left))
		case p.reminderDue(e) && !p.shrinks(key, e):
			p.repeat(p.groupIncident(key, e, left))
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

// shrinks reports whether a member has just left the group. The members recover one after another, so a reminder waits for the rest.
func (p *planner) shrinks(key string, group Entry) bool {
	return slices.ContainsFunc(group.Members, func(member string) bool {
		e := p.ledger.Entries[member]
		return e.Group == key && e.Resolved && elapsed(e.At, p.now) < estate.CauseWindow
	})
}

// groupIncident rebuilds a group's incident from its ledger entry. The keys in left name the members that still have the problem.
func (p *planner) groupIncident(key string, e Entry, left []string) Incident {
	var all []Incident
	for _, member := range left {
		i, known := p.current[member]
		if !known { // no current data, for example because the pod is unreachable; use the member's last recorded state
			last := p.ledger.Entries[member]
			i = Incident{Key: member, Name: last.Name, State: last.State, About: last.About}
		}
		all = append(all, i)
	}

	group := Incident{
		Key:      key,
		State:    e.State,
		Reason:   e.Reason,
		Severity: e.Severity,
		Mount:    e.Mount,
		URL:      e.URL,
		Since:    e.Since,
	}
	return group.withMembers(all)
}

// namedMembers returns the members of the group e that a message has named.
func (e Entry) namedMembers() []string {
	if e.Told == nil { // nothing has joined the group
		return e.Members
	}
	return e.Told
}

// namingDue reports whether it is time to announce the members of the open group or outage e that are not among those named.
func (p *planner) namingDue(e Entry, named, members []string) bool {
	if (p.quiet && e.Severity != account.SeverityCritical) || elapsed(e.At, p.now) < estate.CauseWindow {
		return false
	}
	return slices.ContainsFunc(members, func(key string) bool { return !hasKey(named, key) })
}

// announceMembers announces an open group or outage again, in its thread. Unlike announce, it does not count that as a return of the
// problem.
func (p *planner) announceMembers(i Incident) {
	e := p.ledger.Entries[i.Key]
	e.Thread = e.thread()
	e = e.withNewID(e.Base).shownAs(i, p.now)
	p.ledger.Entries[i.Key] = e
	p.messages = append(p.messages, messageOf(i, receiver.Trouble, e.ID, e.Thread, p.now))
}

func membersOf(all []Incident) (members []Member) {
	for _, i := range all {
		members = append(members, memberOf(i))
	}
	return members
}

// union returns the keys that are in a or z, sorted.
func union(a, z []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, z))))
}
