package notify

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// This file reports the members of a group of rejected integrations that Oracle still rejects after a release. For example, a locked user
// stays rejected when its pod recovers.

// releaseWaitPeriod is how long after the last recovery of a member the rest of a group count as still rejected. A release logs in with one
// user after another, and the agent may read the statuses between those logins.
const releaseWaitPeriod = 15 * time.Second

// releaseInProgress reports whether a release of the group may still be running: Oracle has rejected it for some members, and another
// member has only just recovered.
func (p *planner) releaseInProgress(key string, group SentIncident, remaining []string) bool {
	rejected := func(member string) bool { return p.incidentsByKey[member].Symptom.RefusedAfterRelease }
	return slices.ContainsFunc(remaining, rejected) && p.shrankWithin(releaseWaitPeriod, key, group)
}

// fewRejectedAfterRelease reports whether Oracle still rejects members of a group after a release, and too few members remain to suggest a
// fault of the pod.
func (p *planner) fewRejectedAfterRelease(key string, group SentIncident, remaining []string) bool {
	return len(remaining) < estate.MinProblemsPerCause && p.causeOfAny(remaining) == nil && p.rejectedReleaseCount(key, group, remaining) > 0
}

// needsFailedReleaseMessage reports whether Oracle has rejected the release of so many members that they remain a group, and no message has
// reported that yet.
func (p *planner) needsFailedReleaseMessage(key string, group SentIncident, remaining []string) bool {
	told := !group.SentAtByFingerprint[recentFailedReleaseKey].Before(group.ChangeSentAt)
	return !told && p.rejectedReleaseCount(key, group, remaining) >= estate.MinProblemsPerCause
}

// rejectedReleaseCount returns how many of the remaining members Oracle has rejected after a release. If that count is higher among all
// integrations that share their cause, it returns the higher count. It returns 0 while a message about them has to wait.
func (p *planner) rejectedReleaseCount(key string, group SentIncident, remaining []string) int {
	if group.State != string(account.StateRejected) || p.waitsForQuietHoursEnd(group.Severity) || p.shrankWithin(releaseWaitPeriod, key, group) {
		return 0
	}

	count := func(all []estate.Symptom) int {
		return len(filter(all, func(s *estate.Symptom) bool { return s.RefusedAfterRelease }))
	}
	return max(count(symptomsOf(p.memberIncidentsToAnnounce(remaining))), count(p.causeOfAny(remaining)))
}

// memberIncidentsToAnnounce returns the current incidents of the remaining members. It omits members that are in a planned change, because they
// keep their present alert.
func (p *planner) memberIncidentsToAnnounce(remaining []string) (left []Incident) {
	for _, member := range remaining {
		if i, current := p.incidentsByKey[member]; current && !i.InPlannedChange {
			left = append(left, i)
		}
	}
	return left
}

// splitGroup announces each remaining member of a group separately. The group's resolved message is sent first, so that the newest message
// is about a problem that is still open.
func (p *planner) splitGroup(key string, group SentIncident, remaining []string) {
	left := p.memberIncidentsToAnnounce(remaining)
	if len(left) == len(remaining) {
		p.resolve(key, group)
	}

	for _, i := range left {
		if warning := p.sentLog.Entries[i.Key].SuspendedExpiryWarning; warning != nil { // restored, so that the announcement replaces it
			p.sentLog.Entries[i.Key] = *warning
		}
		p.announce(i)
	}
}

// announceFailedRelease announces a group again with its remaining members, and with the advice for a release that Oracle has rejected.
func (p *planner) announceFailedRelease(key string, group SentIncident, remaining []string) {
	group.SentAtByFingerprint = group.afterMessageSent(recentFailedReleaseKey, p.now).SentAtByFingerprint
	p.sentLog.Entries[key] = group
	p.announceAgain(p.rebuildGroupIncident(key, group, remaining))
}
