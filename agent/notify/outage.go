package notify

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// This file divides the failing integrations, directories and signers of a host into outages. A host can have several, because one
// integration can be unreachable for weeks. That integration must neither hide a later outage of the others nor keep it from ending.

// hostOutageIncidents returns the incidents of a host, one for each outage that has a failing member.
func (p *planner) hostOutageIncidents(host FailingHost) []Incident {
	baseKey := keyOf("host", host.Mount, host.Name)
	openKeys := p.openKeys(baseKey)

	// An integration, directory or signer stays in the outage in which it was announced until it recovers.
	members := map[string][]Incident{}
	var newcomers []Incident
	for _, i := range host.Failing {
		if key, found := p.findEntry(openKeys, func(e SentIncident) bool { return e.hasAnnouncedMember(i.Key) }); found {
			members[key] = append(members[key], i)
		} else {
			newcomers = append(newcomers, i)
		}
	}
	for key, joining := range p.assignToOutages(host, newcomers, baseKey, openKeys) {
		members[key] = append(members[key], joining...)
	}

	var outages []Incident
	for key, incidents := range members {
		outages = append(outages, p.outage(key, host, incidents))
	}
	return outages
}

// assignToOutages assigns the newcomers, which belong to no outage yet, to outages, and returns them by the outage's key. Each joins an
// open outage that has its cause. If a newcomer that is known to be unreachable finds no such outage, all newcomers begin a new one. A
// newcomer that is only suspected and finds none is left out, unless it is an integration whose host is unreachable for another team.
func (p *planner) assignToOutages(host FailingHost, newcomers []Incident, baseKey string, openKeys []string) map[string][]Incident {
	assigned := map[string][]Incident{}
	for _, i := range newcomers {
		key, found := p.findEntry(openKeys, func(e SentIncident) bool { return p.joinsOutage(i, e) })
		switch {
		case found:
			assigned[key] = append(assigned[key], i)
		case !i.SuspectedUnreachable, isIntegration(i.Key) && host.hasOtherTeamOutageAt(i.Since):
			return map[string][]Incident{p.freeKey(baseKey): newcomers}
		}
	}
	return assigned
}

// findEntry returns the first of the keys whose entry matches, and reports whether there is one.
func (p *planner) findEntry(keys []string, matches func(SentIncident) bool) (string, bool) {
	for _, key := range keys {
		if matches(p.sentLog.Entries[key]) {
			return key, true
		}
	}
	return "", false
}

// joinsOutage reports whether i has the cause of the open outage e. An empty reason matches every reason, because directories, signers and
// outages with mixed reasons have none.
func (p *planner) joinsOutage(i Incident, e SentIncident) bool {
	sameReason := i.SuspectedUnreachable || i.Reason == "" || e.Reason == "" || i.Reason == e.Reason
	return sameReason && e.mayShareCauseWith(p.symptomOf(i))
}

// outage returns the incident for an outage of the given members of a host. Its advice is that of the most severe member, unless advice for
// the whole pod applies.
func (p *planner) outage(key string, host FailingHost, members []Incident) Incident {
	slices.SortStableFunc(members, func(a, z Incident) int { return estate.CompareSeverities(z.Severity, a.Severity) })
	worst := members[0]
	podTitle := p.findings.podTitle(host.Mount, host.Name, string(account.StateUnreachable))
	title := podTitle
	if len(members) == 1 {
		title = p.findings.entryTitle(host.Mount, worst.Name, host.Name, string(account.StateUnreachable))
	}

	outage := Incident{
		Key:       key,
		State:     string(account.StateUnreachable),
		Reason:    worst.Reason,
		Severity:  worst.Severity,
		Title:     title,
		Text:      worst.Text,
		Mount:     host.Mount,
		ServerURL: worst.ServerURL,
		Members:   membersOf(members),
	}
	outage.About = sharedIntegrationInfo(outage.Members)
	outage.RepairCommand = sharedRepairCommand(outage.Members)

	// The reason and the times come from the members that are known to be unreachable. If their reasons differ, the outage has none.
	for _, i := range members {
		if i.SuspectedUnreachable {
			continue
		}
		if i.Reason != outage.Reason {
			outage.Reason = ""
		}
		outage.Since = earliest(outage.Since, i.Since)
		outage.LastMemberOnsetAt = clock.Later(outage.LastMemberOnsetAt, p.reasonBeganAt(i))
	}

	e := p.sentLog.Entries[key]
	outage = host.withPodAdvice(host.withOtherTeamEvidence(outage, members, e, podTitle), members)

	// An open outage keeps its higher severity while some members are only suspected, because their checks have yet to show that it is over.
	wasWorse := e.isOpen() && estate.CompareSeverities(e.Severity, outage.Severity) > 0
	if wasWorse && slices.ContainsFunc(members, isSuspectedUnreachable) {
		outage.Severity = e.Severity
	}
	return outage
}

// withPodAdvice returns the outage with the advice for the whole pod if that applies to a member, and otherwise unchanged. It applies if
// the member is one of several integrations that wait after logins that Oracle did not answer.
func (h FailingHost) withPodAdvice(outage Incident, members []Incident) Incident {
	for n, i := range members {
		if advice, applies := h.causes.PodAdvice(i.Symptom.Reason, []estate.Symptom{i.Symptom}); applies {
			outage.Text = advice.Message
			outage.RepairCommand = advice.RepairCommand
			outage.Members[n].RepairCommand = advice.RepairCommand
			outage.HasPodWideAdvice = true
		}
	}
	return outage
}

// hasOtherTeamOutageAt reports whether an integration outside the receiver's scope is unreachable on the host, and a failure at the given time
// can have the same cause.
func (h FailingHost) hasOtherTeamOutageAt(at time.Time) bool {
	return h.latestOutOfScopeIncident != nil && estate.Symptom{Began: at}.SharesCauseBegunAt(h.latestOutOfScopeIncident.Since)
}

// withOtherTeamEvidence returns the outage completed from another team's integration that is unreachable for the same cause, if there is
// one. members are the incidents in the outage, e is its entry in the sent log, and podTitle is its title if it concerns the whole pod.
func (h FailingHost) withOtherTeamEvidence(outage Incident, members []Incident, e SentIncident, podTitle string) Incident {
	began := e.Since
	if !e.isOpen() {
		began = slices.MinFunc(members, func(a, z Incident) int { return a.Since.Compare(z.Since) }).Since
	}
	if !h.hasOtherTeamOutageAt(began) {
		return outage
	}

	// The other team's integration counts like a member: it extends the time in which the next member can join the outage.
	if !e.isOpen() || e.mayShareCauseWith(h.latestOutOfScopeIncident.Symptom) {
		outage.Title = podTitle
		outage.About = receiver.IntegrationInfo{Owner: outage.About.Owner}
		outage.LastMemberOnsetAt = clock.Later(outage.LastMemberOnsetAt, h.latestOutOfScopeIncident.Since)
	}

	first := slices.IndexFunc(members, func(i Incident) bool { return isIntegration(i.Key) })
	if first < 0 || !members[0].SuspectedUnreachable {
		return outage
	}

	// All members are only suspected, so none has advice about the outage yet. The other team's incident supplies the facts, but not its
	// text, which may be about that team's user.
	outage.Reason = h.latestOutOfScopeIncident.Reason
	outage.Severity = h.latestOutOfScopeIncident.Severity
	outage.Text = wording.OutageMessage(account.Reason(h.latestOutOfScopeIncident.Reason), h.latestOutOfScopeIncident.ServerURL)
	outage.Since = earliest(began, h.latestOutOfScopeIncident.Since)

	// A message shows the first member's command, so the first integration gets the command for a check and moves to the front.
	lead := outage.Members[first]
	lead.RepairCommand = shell.Mount(h.Mount).Write("check/" + lead.Name)
	outage.Members = slices.Concat([]Member{lead}, outage.Members[:first], outage.Members[first+1:])
	outage.RepairCommand = sharedRepairCommand(outage.Members)
	return outage
}

// hasAnnouncedMember reports whether a message about the outage e has listed the member with this key, and that member has been failing
// ever since.
func (e SentIncident) hasAnnouncedMember(key string) bool {
	if e.AnnouncedMembers == nil { // the entry was stored without AnnouncedMembers
		return containsSorted(e.OutageMembers, key)
	}
	return containsSorted(e.AnnouncedMembers, key)
}

// withCurrentAnnouncedMembers returns e updated with the current members of the outage i. A member that has recovered no longer counts as
// announced.
func (e SentIncident) withCurrentAnnouncedMembers(i Incident) SentIncident {
	named := slices.DeleteFunc(keysOf(i.Members), func(key string) bool { return !containsSorted(e.OutageMembers, key) })
	if len(named) > 0 { // an empty list would be read back from disk as nil, which means all of OutageMembers
		e.AnnouncedMembers = named
	}

	e.LastMemberOnsetAt = clock.Later(e.LastMemberOnsetAt, i.LastMemberOnsetAt)
	return e
}

// mergedOutageMembers returns the value of SentIncident.OutageMembers after a message about i: the members of i, and those that e has
// recorded if it is still open.
func mergedOutageMembers(i Incident, e SentIncident) []string {
	switch {
	case !i.isGroup():
		return nil
	case e.Resolved:
		return keysOf(i.Members)
	}
	return union(e.OutageMembers, keysOf(i.Members))
}

// earliest returns the earlier of two times, of which a zero one is unknown.
func earliest(a, z time.Time) time.Time {
	if a.IsZero() || (!z.IsZero() && z.Before(a)) {
		return z
	}
	return a
}
