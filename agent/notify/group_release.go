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

// releaseLeftFew reports whether a release has left too few members of a group for a fault of the pod.
func (p *planner) releaseLeftFew(key string, group Entry, remaining []string) bool {
	onPod := len(remaining) + len(p.otherTeamsWith(remaining...))
	return onPod < estate.GatherFrom && p.rejectedReleases(key, group, remaining) > 0
}

// releaseLeftMany reports whether Oracle has rejected the release of enough members to stay a group, and no message has said so.
func (p *planner) releaseLeftMany(key string, group Entry, remaining []string) bool {
	told := !group.Recent[releasedFingerprint].Before(group.Changed)
	return !told && p.rejectedReleases(key, group, remaining) >= estate.GatherFrom
}

// rejectedReleases counts the remaining members whose release Oracle has rejected, including those of other teams. It returns 0 while
// a message about them has to wait.
func (p *planner) rejectedReleases(key string, group Entry, remaining []string) int {
	if group.State != string(account.StateRejected) || p.quietFor(group.Severity) || p.shrankWithin(releaseSettles, key, group) {
		return 0
	}

	rejected := slices.Concat(symptomsOf(p.leftBehind(remaining)), p.otherTeamsWith(remaining...))
	return len(filter(rejected, func(s *estate.Symptom) bool { return s.ReleaseRefused }))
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
func (p *planner) splitGroup(key string, group Entry, remaining []string) {
	left := p.leftBehind(remaining)
	if len(left) == len(remaining) {
		p.resolve(key, group)
	}

	for _, i := range left {
		if warning := p.ledger.Entries[i.Key].Interrupted; warning != nil { // the announcement replaces that alert
			p.ledger.Entries[i.Key] = *warning
		}
		p.announce(i)
	}
}

// announceFailedRelease names the remaining members, with the advice that follows a release.
func (p *planner) announceFailedRelease(key string, group Entry, remaining []string) {
	group.Recent = group.markSent(releasedFingerprint, p.now).Recent
	p.ledger.Entries[key] = group
	p.announceMembers(p.groupIncident(key, group, remaining))
}
