package notify

import (
	"cmp"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// This file announces one group for each cause, which is a fault of a pod that explains the problems of several integrations. Package
// estate finds the causes on the whole mount, so a receiver that hears of only some integrations may get a group with one member.

// findCauses returns the causes of all incidents, including those of other teams.
func (p *planner) findCauses() estate.CausesByIntegration {
	var symptoms []estate.Symptom
	for _, i := range p.findings.possiblePodFaultIncidents {
		symptoms = append(symptoms, p.symptomOf(i))
	}
	return estate.GroupByCause(symptoms)
}

func (p *planner) causeOf(i Incident) estate.Cause { return p.causes.Of(i.Mount, i.Name) }

// symptomOf returns the symptom of i, with the time at which it got its reason.
func (p *planner) symptomOf(i Incident) estate.Symptom {
	symptom := i.Symptom
	symptom.Began = p.reasonBeganAt(i)
	return symptom
}

// reasonBeganAt returns when the incident i got its current reason. A status shows only when the state began, so a later change of the reason is
// dated from the sent log.
func (p *planner) reasonBeganAt(i Incident) time.Time {
	e := p.sentLog.Entries[i.Key]
	switch {
	case i.State == string(account.StateOK) && !e.hasAnnounced(i): // the state was ok before this problem too, so i.Since is too early
		return p.now
	case !e.isOpen() || e.State != i.State: // the state is new, so the reason began with it
		return earliest(i.Since, p.now)
	case e.Reason != i.Reason && !e.isCriticalUnderRepair(i): // the reason has just changed
		return p.now
	}
	return cmp.Or(e.LastMemberOnsetAt, e.Since)
}

// mayShareCauseWith reports whether the problem s can have the same cause as the group or outage e. It compares s with the recorded onset
// of the latest member of e, so the members may have recovered since.
func (e SentIncident) mayShareCauseWith(s estate.Symptom) bool {
	return s.SharesCauseBegunAt(cmp.Or(e.LastMemberOnsetAt, e.Since))
}

// announceCauses announces a group for each cause of similar new incidents. It returns the incidents that have none.
func (p *planner) announceCauses(similar []Incident) (rest []Incident) {
	firstOfCause := func(i Incident) string {
		if cause := p.causeOf(i); cause != nil {
			return cause[0].IntegrationName
		}
		return ""
	}

	for _, members := range partition(similar, firstOfCause) {
		cause := p.causeOf(members[0])
		if cause == nil {
			rest = members
			continue
		}

		// Earlier incidents with this cause were announced alone while they were too few for a group. They join the group too.
		groupKey := members[0].groupKey()
		members = slices.DeleteFunc(members, p.announcedAlone)
		for _, s := range cause {
			if i := p.incidentsByKey[keyOf("integration", s.Mount, s.IntegrationName)]; p.announcedAlone(i) && i.groupKey() == groupKey {
				members = append(members, i)
			}
		}
		slices.SortFunc(members, byKey)
		p.announceGroup(members)
	}
	return rest
}

// needsPodAdviceUpdate reports whether i must be announced again, because it was announced with advice for its own user, and the cause has
// turned out to be a fault of the pod. The correction is sent as soon as another team's integration reveals the fault, or else when the
// next reminder is due.
func (p *planner) needsPodAdviceUpdate(i Incident) bool {
	e := p.sentLog.Entries[i.Key]
	cause := p.causeOf(i)
	if cause == nil || !p.announcedAlone(i) || e.isCriticalUnderRepair(i) {
		return false
	}

	_, applies := p.causes.PodAdvice(i.Symptom.Reason, []estate.Symptom{i.Symptom})
	isOther := func(s estate.Symptom) bool { return !p.findings.receiverScope.Includes(s.Mount, s.IntegrationName) }
	justShown := elapsed(cause[len(cause)-1].Began, p.now) < estate.CauseWindow && slices.ContainsFunc(cause, isOther)
	return applies && (justShown || p.reminderDue(e))
}

// causeOfAny returns the cause of the first of a group's members that has one, or nil.
func (p *planner) causeOfAny(members []string) estate.Cause {
	for _, member := range members {
		if cause := p.causeOf(p.incidentsByKey[member]); cause != nil {
			return cause
		}
	}
	return nil
}

// onlyOtherTeamsRecovered reports whether the group e ends although Oracle still rejects all its members. That happens when the
// integrations of other teams that shared its cause have recovered.
func (p *planner) onlyOtherTeamsRecovered(key string, e SentIncident) bool {
	return e.isGroup() && e.State == string(account.StateRejected) && len(p.remainingMembers(key, e)) == len(e.Members)
}
