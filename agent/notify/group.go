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
	for _, similar := range partition(p.unannounced, Incident.groupKey) {
		// Incidents with one cause join an open group, or form a new one.
		if similar[0].canShareCause() {
			similar = p.joinOpenGroups(similar)
			similar = p.announceWiderCauses(similar)
			similar = p.announceCommonCauses(similar)
		}

		// The others share a message only if they are many.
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
	if i.StoppedBy != account.NoFailure {
		return keyOf("together", i.Mount, hostOf(i.URL), i.fingerprint(), string(i.StoppedBy))
	}
	return keyOf("together", i.Mount, hostOf(i.URL), i.fingerprint())
}

// canShareCause reports whether a fault of the pod can be the cause of i, so that i can join a group that began before it.
func (i Incident) canShareCause() bool { return i.Groupable && i.gathers() }

func (i Incident) gathers() bool {
	return estate.Gathers(account.State(i.State), account.Reason(i.Reason))
}

// startOf returns when i got its reason. The engine reports only when the state began.
func (p *planner) startOf(i Incident) time.Time {
	e := p.ledger.Entries[i.Key]
	switch {
	case i.State == string(account.StateOK) && !e.hasAnnounced(i): // the state ok is older than its problem
		return p.now
	case !e.isOpen() || e.State != i.State: // the reason came with the state
		return earliest(i.Since, p.now)
	case e.Reason != i.Reason: // the reason has just changed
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
		similar = p.joinOpenGroup(key, similar)
	}
	return similar
}

// joinOpenGroup adds the incidents that have its cause to the open group with this key. It returns the others.
func (p *planner) joinOpenGroup(key string, similar []Incident) (others []Incident) {
	// Each new member extends the time in which the next one can join. So do the members that only other teams hear of.
	group := p.ledger.Entries[key]
	var joining []Incident
	for _, i := range similar {
		if start := p.startOf(i); group.admits(start) || (i.hasWiderCause() && group.admits(i.wider.began)) {
			group.Onset = clock.Later(group.Onset, start)
			joining = append(joining, i)
		} else {
			others = append(others, i)
		}
	}
	if len(joining) == 0 {
		return others
	}

	// A member whose own end was announced has to be named again.
	joiningKeys := keysOf(membersOf(joining))
	group.Named = slices.DeleteFunc(slices.Clone(group.namedMembers()), func(member string) bool {
		e := p.ledger.Entries[member]
		neverLeft := e.isOpen() && e.Group == key
		return e.Own && !neverLeft && hasKey(joiningKeys, member)
	})

	group.Members = union(group.Members, joiningKeys)
	group.Gone = time.Time{}
	p.ledger.Entries[key] = group
	p.recordMembers(key, joining)
	return others
}

// announceCommonCauses announces a group for each cause that similar new incidents share with each other, or with incidents that were
// announced alone. It returns the new incidents that remain.
func (p *planner) announceCommonCauses(similar []Incident) []Incident {
	// More than GroupAbove become one group, whatever their causes.
	if len(similar) == 0 || len(similar) > estate.GroupAbove {
		return similar
	}

	// The first incidents of a cause were too few for a group, so they were announced alone.
	groupKey := similar[0].groupKey()
	candidates := slices.Clone(similar)
	for _, i := range p.current {
		if p.announcedAlone(i) && i.groupKey() == groupKey {
			candidates = append(candidates, i)
		}
	}
	slices.SortFunc(candidates, byKey)

	isNew := func(i Incident) bool { return !p.announcedAlone(i) }
	causes, rest := estate.Gather(candidates, p.startOf)
	for _, incidents := range causes {
		if slices.ContainsFunc(incidents, isNew) {
			p.announceGroup(incidents)
		}
	}
	return slices.DeleteFunc(rest, p.announcedAlone)
}

// announcedAlone reports whether i has an open alert, and belongs to no group.
func (p *planner) announcedAlone(i Incident) bool {
	e := p.ledger.Entries[i.Key]
	return e.isOpen() && e.Group == "" && e.State == i.State && e.hasAnnounced(i)
}

// announceGroup announces similar incidents in one message. The group is later resolved as a whole.
func (p *planner) announceGroup(incidents []Incident) {
	group := p.mergeIncidents(incidents)
	members := keysOf(group.Members)

	// If the problem is back before its end was sent, and has no new member, the open alert continues without a message.
	before := p.ledger.Entries[group.Key]
	aboutToEnd := before.isOpen() && len(p.remainingMembers(group.Key, before)) == 0
	noNewMember := len(union(before.Members, members)) == len(before.Members)
	if aboutToEnd && noNewMember {
		before.Gone = time.Time{}
		before.Onset = group.Onset
		p.ledger.Entries[group.Key] = before
		p.recordMembers(group.Key, incidents)
		return
	}

	group.Key = p.freeKey(group.Key)
	if p.ledger.Entries[group.Key].inCooldownFor(group, p.now) {
		return // the same group was announced a moment ago
	}

	// The text mentions an earlier problem only if that is true of every member.
	note := p.earlierProblemNote(incidents[0])
	if !slices.ContainsFunc(incidents, func(i Incident) bool { return p.earlierProblemNote(i) != note }) {
		group.Text += note
	}

	e := p.announcedEntry(group, fmt.Sprintf("%s/%d", group.Key, p.now.Unix()))
	e.Members = members
	if slices.ContainsFunc(incidents, followsRefusedRelease) { // the message has the advice that follows a release
		e = e.markSent(releasedFingerprint, p.now)
	}
	p.ledger.Entries[group.Key] = e
	p.recordMembers(group.Key, incidents)
	p.messages = append(p.messages, messageOf(group, receiver.Trouble, e.ID, e.Thread, p.now))
}

// recordMembers records in the ledger that the incidents belong to the group, so that they are not announced again individually.
func (p *planner) recordMembers(groupKey string, incidents []Incident) {
	for _, i := range incidents {
		before := p.ledger.Entries[i.Key]
		member := before
		if !p.announcedAlone(i) {
			member = p.announcedEntry(i, p.baseID(i))
		}
		member.Group = groupKey

		// An open expiry warning is set aside until the member leaves the group. Any other open alert needs an end of its own.
		if before.Group == "" && before.warnsOfExpiry() {
			member.Interrupted = &before
		} else {
			member.Interrupted = before.Interrupted
			member.Own = before.hasOwnAlert()
		}

		if member.Own {
			member.Title = before.Title // its end has the subject of its own message
			member.Quotation = before.Quotation
		} else {
			member.Thread = p.ledger.Entries[groupKey].thread()
		}
		p.ledger.Entries[i.Key] = member
	}
}

// mergeIncidents combines similar incidents into one group incident.
func (p *planner) mergeIncidents(incidents []Incident) Incident {
	first := incidents[0]
	group := Incident{
		Key:      first.groupKey(),
		State:    first.State,
		Reason:   first.Reason,
		Severity: first.Severity,
		Mount:    first.Mount,
		URL:      first.URL,
	}

	for _, i := range incidents {
		group.Since = earliest(group.Since, i.Since)
		group.Onset = clock.Later(group.Onset, p.startOf(i))
	}
	return group.withMembers(incidents)
}

// withMembers returns the group i with its members, its title and its advice.
func (i Incident) withMembers(members []Incident) Incident {
	// A group that can grow has no count in its title, so that its messages have one subject.
	count := fmt.Sprint(len(members))
	if i.gathers() {
		count = "several integrations"
	}
	i.Title = fmt.Sprintf("%s: %s %s", hostOf(i.URL), count, problemName(i.State, i.Reason))
	if i.Reason == string(account.ReasonRotationStopped) {
		i.Title = fmt.Sprintf("%s: %s for %s", hostOf(i.URL), problemName(i.State, i.Reason), count)
	}

	// The text is that of the first member that has one.
	i.Members = membersOf(members)
	for _, member := range members {
		i.Text = cmp.Or(i.Text, member.Text)
	}

	// If the pod refuses several users, their own advice would have people change passwords that may be right.
	released := slices.ContainsFunc(members, followsRefusedRelease)
	advice, isRefusal := estate.PodAdvice(i.Mount, i.URL, members[0].Name, account.Reason(i.Reason), released)
	if isRefusal && (len(members) > 1 || members[0].hasWiderCause()) {
		i.Text = estate.WithQuote(advice.Message, members, Incident.explanation)
		for n := range i.Members {
			i.Members[n].Action = advice.Action
		}
	}

	i.About = sharedAbout(i.Members)
	if members[0].hasWiderCause() { // the subject must not name a sole member's user, because others can join
		i.About = receiver.About{Owner: i.About.Owner}
	}
	i.Action = sharedAction(i.Members)
	return i
}

// followGroups resolves each group in which no member has the problem any more. For other groups it adds the messages that are due.
func (p *planner) followGroups() {
	for _, key := range sortedKeys(p.ledger.Entries) {
		e := p.ledger.Entries[key]
		if !e.isGroup() || e.Resolved || p.findings.Unread[e.Mount] {
			continue
		}

		remaining := p.remainingMembers(key, e)
		switch {
		case len(remaining) == 0:
			p.resolve(key, e)
		case e.isReminder(), e.State == string(account.StateExpiring):
			// An expiry has its reminders on fixed days.
		case p.releaseLeftFew(key, e, remaining):
			p.splitGroup(key, e, remaining)
		case p.releaseLeftMany(key, e, remaining):
			p.announceFailedRelease(key, e, remaining)
		case p.namingDue(e, e.namedMembers(), remaining):
			p.announceMembers(p.groupIncident(key, e, remaining))
		case p.reminderDue(e) && !p.shrankWithin(estate.CauseWindow, key, e):
			p.repeat(p.groupIncident(key, e, remaining))
		}
	}
}

// remainingMembers returns the members that still have their group's problem.
func (p *planner) remainingMembers(key string, group Entry) []string {
	return slices.DeleteFunc(slices.Clone(group.Members), func(member string) bool {
		if group.isReminder() {
			return !p.stillDue(member, group.Day)
		}
		e, known := p.ledger.Entries[member]
		return !known || e.Group != key || e.Resolved
	})
}

// shrankWithin reports whether a member has just left the group. The members recover one after another, so a reminder waits for the rest.
func (p *planner) shrankWithin(period time.Duration, key string, group Entry) bool {
	return slices.ContainsFunc(group.Members, func(member string) bool {
		e := p.ledger.Entries[member]
		return e.Group == key && e.Resolved && elapsed(e.At, p.now) < period
	})
}

// groupIncident rebuilds a group's incident from its ledger entry, with the remaining members, which still have the problem.
func (p *planner) groupIncident(key string, e Entry, remaining []string) Incident {
	var members []Incident
	for _, member := range remaining {
		// Without current data, as while the pod is unreachable, the member has its last recorded state.
		i, current := p.current[member]
		if !current {
			last := p.ledger.Entries[member]
			i = Incident{Key: member, Name: last.Name, State: last.State, About: last.About}
		}
		members = append(members, i)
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
	return group.withMembers(members)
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
