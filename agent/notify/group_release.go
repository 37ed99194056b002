package notify

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// This file names the members of a group of rejections whom the pod's recovery has left behind, as it does a locked user.

// releaseSettles is how long no member must have recovered before the rest count as left behind. A release logs in with one user after
// another, and a poll can fall between them.
const releaseSettles = 15 * time.Second

// releaseRuns reports whether a release that Oracle has rejected for some members has just succeeded for another.
func (p *planner) releaseRuns(key string, group SentIncident, remaining []string) bool {
	rejected := func(member string) bool { return p.current[member].Symptom.ReleaseRefused }
	return slices.ContainsFunc(remaining, rejected) && p.shrankWithin(releaseSettles, key, group)
}

// releaseLeftFew reports whether a release has left too few members of a group for a fault of the pod.
func (p *planner) releaseLeftFew(key string, group SentIncident, remaining []string) bool {
	return len(remaining) < estate.GatherFrom && p.causeOfAny(remaining) == nil && p.rejectedReleases(key, group, remaining) > 0
}

// releaseLeftMany reports whether Oracle has rejected the release of enough members to stay a group, and no message has said so.
func (p *planner) releaseLeftMany(key string, group SentIncident, remaining []string) bool {
	told := !group.Recent[releasedFingerprint].Before(group.Changed)
	return !told && p.rejectedReleases(key, group, remaining) >= estate.GatherFrom
}

// rejectedReleases counts the remaining members, or the integrations with their cause, whose release Oracle has rejected. It returns 0
// while a message about them has to wait.
func (p *planner) rejectedReleases(key string, group SentIncident, remaining []string) int {
	if group.State != string(account.StateRejected) || p.quietFor(group.Severity) || p.shrankWithin(releaseSettles, key, group) {
		return 0
	}

	count := func(all []estate.Symptom) int {
		return len(filter(all, func(s *estate.Symptom) bool { return s.ReleaseRefused }))
	}
	return max(count(symptomsOf(p.leftBehind(remaining))), count(p.causeOfAny(remaining)))
}

// leftBehind returns the incidents of the remaining members that can be announced. A planned change keeps the alert that it has.
func (p *planner) leftBehind(remaining []string) (left []Incident) {
	for _, member := range remaining {
		if i, current := p.current[member]; current && !i.Planned {
			left = append(left, i)
		}
	}
	return left
}

// splitGroup announces the remaining members alone. The group's end goes first, so that the newest message is about the open problem.
func (p *planner) splitGroup(key string, group SentIncident, remaining []string) {
	left := p.leftBehind(remaining)
	if len(left) == len(remaining) {
		p.resolve(key, group)
	}

	for _, i := range left {
		if warning := p.sentLog.Entries[i.Key].Interrupted; warning != nil { // the announcement replaces that alert
			p.sentLog.Entries[i.Key] = *warning
		}
		p.announce(i)
	}
}

// announceFailedRelease names the remaining members, with the advice that follows a release.
func (p *planner) announceFailedRelease(key string, group SentIncident, remaining []string) {
	group.Recent = group.markSent(releasedFingerprint, p.now).Recent
	p.sentLog.Entries[key] = group
	p.announceAgain(p.groupIncident(key, group, remaining))
}
