package notify

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// This file names the members of a group of rejections whom the pod's recovery has left behind, as it does a locked user.

// releaseWaitPeriod is how long no member must have recovered before the rest count as left behind. A release logs in with one user after
// another, and a poll can fall between them.
const releaseWaitPeriod = 15 * time.Second

// releaseInProgress reports whether a release that Oracle has rejected for some members has just succeeded for another.
func (p *planner) releaseInProgress(key string, group SentIncident, remaining []string) bool {
	rejected := func(member string) bool { return p.current[member].Symptom.RefusedAfterRelease }
	return slices.ContainsFunc(remaining, rejected) && p.shrankWithin(releaseWaitPeriod, key, group)
}

// releaseRejectedForFew reports whether a release has left too few members of a group for a fault of the pod.
func (p *planner) releaseRejectedForFew(key string, group SentIncident, remaining []string) bool {
	return len(remaining) < estate.MinProblemsPerCause && p.causeOfAny(remaining) == nil && p.rejectedReleaseCount(key, group, remaining) > 0
}

// releaseRejectedForMany reports whether Oracle has rejected the release of enough members to stay a group, and no message has said so.
func (p *planner) releaseRejectedForMany(key string, group SentIncident, remaining []string) bool {
	told := !group.SentAtByFingerprint[recentFailedReleaseKey].Before(group.ChangeSentAt)
	return !told && p.rejectedReleaseCount(key, group, remaining) >= estate.MinProblemsPerCause
}

// rejectedReleaseCount counts the remaining members, or the integrations with their cause, whose release Oracle has rejected. It returns 0
// while a message about them has to wait.
func (p *planner) rejectedReleaseCount(key string, group SentIncident, remaining []string) int {
	if group.State != string(account.StateRejected) || p.quietFor(group.Severity) || p.shrankWithin(releaseWaitPeriod, key, group) {
		return 0
	}

	count := func(all []estate.Symptom) int {
		return len(filter(all, func(s *estate.Symptom) bool { return s.RefusedAfterRelease }))
	}
	return max(count(symptomsOf(p.announceableIncidents(remaining))), count(p.causeOfAny(remaining)))
}

// announceableIncidents returns the incidents of the remaining members that can be announced. A planned change keeps the alert that it has.
func (p *planner) announceableIncidents(remaining []string) (left []Incident) {
	for _, member := range remaining {
		if i, current := p.current[member]; current && !i.InPlannedChange {
			left = append(left, i)
		}
	}
	return left
}

// splitGroup announces the remaining members alone. The group's end goes first, so that the newest message is about the open problem.
func (p *planner) splitGroup(key string, group SentIncident, remaining []string) {
	left := p.announceableIncidents(remaining)
	if len(left) == len(remaining) {
		p.resolve(key, group)
	}

	for _, i := range left {
		if warning := p.sentLog.Entries[i.Key].SuspendedExpiryWarning; warning != nil { // the announcement replaces that alert
			p.sentLog.Entries[i.Key] = *warning
		}
		p.announce(i)
	}
}

// announceFailedRelease names the remaining members, with the advice that follows a release.
func (p *planner) announceFailedRelease(key string, group SentIncident, remaining []string) {
	group.SentAtByFingerprint = group.afterMessageSent(recentFailedReleaseKey, p.now).SentAtByFingerprint
	p.sentLog.Entries[key] = group
	p.announceAgain(p.rebuildGroupIncident(key, group, remaining))
}
