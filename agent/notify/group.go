package notify

import (
	"fmt"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// This file announces similar incidents of a pod as one group, and follows the group to its end. Each member keeps its own entry in the
// sent log.

// announceNew announces the new incidents, in groups where they have one cause or are many.
func (p *planner) announceNew() {
	for _, similar := range partition(p.unannounced, Incident.groupKey) {
		if similar[0].canShareCause() {
			similar = p.joinOpenGroups(similar)
		}

		// A large number of similar incidents share one message, even without a common cause.
		if len(similar) > estate.MaxUngroupedProblems {
			p.announceGroup(similar)
			continue
		}
		for _, i := range p.announceCauses(similar) {
			p.announce(i)
		}
	}
}

// groupKey returns the key that i shares with similar incidents, or its own if it is never grouped.
func (i Incident) groupKey() string {
	if !i.Groupable {
		return i.Key
	}

	parts := []string{estate.PodHostPort(i.ServerURL), i.fingerprint()}
	if i.Symptom.RotationFailure != account.NoFailure {
		parts = append(parts, string(i.Symptom.RotationFailure))
	}
	if i.Symptom.Watched {
		parts = append(parts, "watched")
	}
	if i.Symptom.LockReason != "" {
		parts = append(parts, string(i.Symptom.LockReason))
	}
	return keyOf("together", i.Mount, parts...)
}

// canShareCause reports whether a fault of the pod can be the cause of i, so that i can join a group that began before it.
func (i Incident) canShareCause() bool { return i.Groupable && i.hasShareableProblem() }

func (i Incident) hasShareableProblem() bool {
	return estate.ProblemKey{State: account.State(i.State), Reason: account.Reason(i.Reason), Watched: i.Symptom.Watched}.MayShareCause()
}

// joinOpenGroups adds similar incidents to the open groups that have their cause, without a message. It returns the others.
func (p *planner) joinOpenGroups(similar []Incident) []Incident {
	for _, key := range p.openKeys(similar[0].groupKey()) {
		similar = p.joinOpenGroup(key, similar)
	}
	return similar
}

// joinOpenGroup adds to the open group with this key those incidents that share the group's cause. It returns the other incidents.
func (p *planner) joinOpenGroup(key string, similar []Incident) (others []Incident) {
	// An incident joins if it began soon after the group's latest member, so each new member extends the time in which the next one can
	// join. So do integrations with the same cause that are outside this receiver's scope.
	group := p.sentLog.Entries[key]
	var joining []Incident
	for _, i := range similar {
		symptom := p.symptomOf(i)
		if cause := p.causeOf(i); group.mayShareCauseWith(symptom) || (cause != nil && group.mayShareCauseWith(cause[0])) {
			group.LastMemberOnsetAt = clock.Later(group.LastMemberOnsetAt, symptom.Began)
			joining = append(joining, i)
		} else {
			others = append(others, i)
		}
	}
	if len(joining) > 0 {
		p.addMembers(key, group, joining)
	}
	return others
}

// addMembers records that the incidents join the open group with this key. The group's next message names them.
func (p *planner) addMembers(key string, group SentIncident, joining []Incident) {
	// A member that rejoins the group, or whose repair has failed, must be announced again if the problem is critical, or if the member had
	// a resolved message of its own.
	joiningKeys := keysOf(membersOf(joining))
	group = group.withMembersUnannounced(key, func(member string) bool {
		e := p.sentLog.Entries[member]
		neverLeft := e.isOpen() && e.GroupKey == key && !e.hasUnreportedFailedRepair(p.incidentsByKey[member], p.now)
		return (group.isOpenCriticalProblem() || e.AlsoAnnouncedAlone) && !neverLeft && containsSorted(joiningKeys, member)
	})

	group.Members = union(group.Members, joiningKeys)
	group.ProblemGoneSince = time.Time{}
	p.sentLog.Entries[key] = group
	p.recordMembers(key, joining)
}

// announcedAlone reports whether i has an open alert, and belongs to no group.
func (p *planner) announcedAlone(i Incident) bool {
	e := p.sentLog.Entries[i.Key]
	return e.isOpen() && e.GroupKey == "" && e.State == i.State && e.hasAnnounced(i)
}

// announceGroup announces similar incidents in one message. The group is later resolved as a whole.
func (p *planner) announceGroup(incidents []Incident) {
	group := p.mergeIncidents(incidents)
	members := keysOf(group.Members)

	// If the problem is back before its end was sent, and has no new member, the open alert continues.
	before := p.sentLog.Entries[group.Key]
	aboutToEnd := before.isOpen() && len(p.remainingMembers(group.Key, before)) == 0
	noNewMember := len(union(before.Members, members)) == len(before.Members)
	if aboutToEnd && noNewMember {
		before.LastMemberOnsetAt = group.LastMemberOnsetAt
		p.addMembers(group.Key, before, incidents)
		return
	}

	group.Key = p.freeKey(group.Key)
	if p.sentLog.Entries[group.Key].inCooldownFor(group, p.now) {
		return // the same group was announced a moment ago
	}

	// The text mentions an earlier problem only if that is true of every member.
	note := p.earlierProblemNote(incidents[0])
	if !slices.ContainsFunc(incidents, func(i Incident) bool { return p.earlierProblemNote(i) != note }) {
		group.Text += note
	}

	e := p.entryForAnnouncement(group, fmt.Sprintf("%s/%d", group.Key, p.now.Unix()))
	e.Members = members
	if p.causes.AnyRefusedAfterRelease(symptomsOf(incidents)) { // the message already advises on a rejected release
		e = e.afterMessageSent(recentFailedReleaseKey, p.now)
	}
	p.sentLog.Entries[group.Key] = e
	p.recordMembers(group.Key, incidents)
	p.messages = append(p.messages, messageOf(group, receiver.Trouble, e.OpeningMessageID, e.Thread, p.now))
}

// recordMembers records in the sent log that the incidents belong to the group, so that they are not announced again individually.
func (p *planner) recordMembers(groupKey string, incidents []Incident) {
	for _, i := range incidents {
		before := p.sentLog.Entries[i.Key]
		member := before
		if !p.announcedAlone(i) {
			member = p.entryForAnnouncement(i, p.messageIDPrefix(i))
		}
		member.GroupKey = groupKey

		// An open expiry warning is set aside until the member leaves the group. Any other open alert needs an end of its own.
		if before.GroupKey == "" && before.warnsOfExpiry() {
			member.SuspendedExpiryWarning = &before
		} else {
			member.SuspendedExpiryWarning = before.SuspendedExpiryWarning
			member.AlsoAnnouncedAlone = before.hasOwnAlert()
		}

		if member.AlsoAnnouncedAlone {
			member.Title = before.Title // its resolved message needs the e-mail subject of its own announcement
			member.QuotedOracleText = before.QuotedOracleText
		} else {
			member.Thread = p.sentLog.Entries[groupKey].thread()
		}
		p.sentLog.Entries[i.Key] = member
	}
}

// mergeIncidents combines similar incidents into one group incident.
func (p *planner) mergeIncidents(incidents []Incident) Incident {
	first := incidents[0]
	group := Incident{
		Key:       first.groupKey(),
		State:     first.State,
		Reason:    first.Reason,
		Severity:  first.Severity,
		Mount:     first.Mount,
		ServerURL: first.ServerURL,
	}

	for _, i := range incidents {
		group.Since = earliest(group.Since, i.Since)
		group.LastMemberOnsetAt = clock.Later(group.LastMemberOnsetAt, p.reasonBeganAt(i))
	}
	return p.withMembers(group, incidents)
}

// withMembers returns the group i with its members, its title and its advice.
func (p *planner) withMembers(i Incident, members []Incident) Incident {
	// A group that can grow has no count in its title, so that all its messages have the same e-mail subject.
	count := fmt.Sprint(len(members))
	switch {
	case p.findings.WatchedUserKeys[members[0].Key]:
		count += " watched users"
	case i.hasShareableProblem():
		count = "several integrations"
	}
	i.Title = p.findings.podTitle(i.Mount, i.ServerURL, count+" "+problemName(i.State, i.Reason))
	if i.Reason == string(account.ReasonRotationStopped) || i.Reason == string(account.ReasonClientSecretOld) {
		i.Title = p.findings.podTitle(i.Mount, i.ServerURL, problemName(i.State, i.Reason)+" for "+count)
	}

	i.Members = membersOf(members)
	i.Text = groupMessageText("", i.Members)
	if advice, applies := p.causes.PodAdvice(account.Reason(i.Reason), symptomsOf(members)); applies {
		i.Text = groupMessageText(advice.Message, i.Members)
		for n := range i.Members {
			i.Members[n].RepairCommand = advice.RepairCommand
		}
	}

	i.About = sharedIntegrationInfo(i.Members)
	if p.causeOf(members[0]) != nil { // others can join, so the e-mail subject must not name a sole member's user
		i.About = receiver.IntegrationInfo{Owner: i.About.Owner}
	}
	i.RepairCommand = sharedRepairCommand(i.Members)
	return i
}

// resolveOrUpdateGroups resolves each group in which no member has the problem any more. For other groups it adds the messages that are due.
func (p *planner) resolveOrUpdateGroups() {
	for _, key := range sortedKeys(p.sentLog.Entries) {
		e := p.sentLog.Entries[key]
		if !e.isGroup() || e.Resolved || p.findings.NeverReadMounts[e.Mount] {
			continue
		}

		remaining := p.remainingMembers(key, e)
		switch {
		case len(remaining) == 0:
			p.resolve(key, e)
		case e.isExpiryReminder(), e.State == string(account.StateExpiring):
			// Expiry reminders are sent on fixed days, by remindOfExpiries.
		case p.fewRejectedAfterRelease(key, e, remaining):
			p.splitGroup(key, e, remaining)
		case p.needsFailedReleaseMessage(key, e, remaining):
			p.announceFailedRelease(key, e, remaining)
		case p.newMembersNeedMessage(e, e.announcedMemberKeys(), remaining) && !p.releaseInProgress(key, e, remaining):
			p.announceAgain(p.rebuildGroupIncident(key, e, remaining))
		case p.reminderDue(e) && !p.shrankWithin(estate.CauseWindow, key, e):
			p.remindOfIncident(p.rebuildGroupIncident(key, e, remaining))
		}
	}
}

// remainingMembers returns the members that still have their group's problem.
func (p *planner) remainingMembers(key string, group SentIncident) []string {
	return slices.DeleteFunc(slices.Clone(group.Members), func(member string) bool {
		if group.isExpiryReminder() {
			return !p.stillExpiresOn(member, group.ExpiryDate)
		}
		e, known := p.sentLog.Entries[member]
		return !known || e.GroupKey != key || e.Resolved
	})
}

// shrankWithin reports whether a member has just left the group. The members recover one after another, so a reminder waits for the rest.
func (p *planner) shrankWithin(period time.Duration, key string, group SentIncident) bool {
	return slices.ContainsFunc(group.Members, func(member string) bool {
		e := p.sentLog.Entries[member]
		return e.GroupKey == key && e.Resolved && elapsed(e.LastSentAt, p.now) < period
	})
}

// rebuildGroupIncident rebuilds a group's incident from its sent log entry, with the remaining members, which still have the problem.
func (p *planner) rebuildGroupIncident(key string, e SentIncident, remaining []string) Incident {
	var members []Incident
	for _, member := range remaining {
		// Without current data, as while the pod is unreachable, the member has its last recorded state.
		i, current := p.incidentsByKey[member]
		if !current {
			last := p.sentLog.Entries[member]
			i = Incident{Key: member, Name: last.Name, State: last.State, About: last.About}
			i.Symptom = estate.Symptom{ProblemKey: estate.ProblemKey{Mount: e.Mount, ServerURL: e.ServerURL}, IntegrationName: last.Name}
		}
		members = append(members, i)
	}

	group := Incident{
		Key:       key,
		State:     e.State,
		Reason:    e.Reason,
		Severity:  e.Severity,
		Mount:     e.Mount,
		ServerURL: e.ServerURL,
		Since:     e.Since,
	}
	return p.withMembers(group, members)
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

// splitIntoMessageBatches splits items into batches, each of which becomes one message. If more than estate.MaxUngroupedProblems items have
// the same key, they share a batch. Every other item gets its own batch.
func splitIntoMessageBatches[T any](items []T, key func(T) string) [][]T {
	var all [][]T
	for _, similar := range partition(items, key) {
		if len(similar) > estate.MaxUngroupedProblems {
			all = append(all, similar)
		} else {
			all = slices.AppendSeq(all, slices.Chunk(similar, 1))
		}
	}
	return all
}
