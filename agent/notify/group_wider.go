package notify

import (
	"fmt"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// This file forms the groups of a receiver with a match whose incidents share their cause with those of other teams. Such a group may have
// one member.

func (i Incident) hasWiderCause() bool { return i.wider.others > 0 }

// lacksPodAdvice reports whether i was announced with advice of its own, before other teams' incidents showed a fault of the pod.
func (p *planner) lacksPodAdvice(i Incident) bool {
	if !i.hasWiderCause() || !p.announcedAlone(i) || p.ledger.Entries[i.Key].continuedBy(i) {
		return false
	}
	_, isRefusal := estate.PodAdvice(i.Mount, i.URL, i.Name, account.Reason(i.Reason), false)
	return isRefusal
}

// announceWiderCauses announces a group for each wider cause of similar incidents. It returns the incidents that have none.
func (p *planner) announceWiderCauses(similar []Incident) (rest []Incident) {
	for _, incidents := range partition(similar, func(i Incident) string { return fmt.Sprint(i.wider) }) {
		if incidents[0].hasWiderCause() {
			p.announceGroup(incidents)
		} else {
			rest = incidents
		}
	}
	return rest
}

// widerCauseOf returns the wider cause of the members of a group, or zero if they have none.
func (p *planner) widerCauseOf(members []string) widerCause {
	for _, member := range members {
		if i := p.current[member]; i.hasWiderCause() {
			return i.wider
		}
	}
	return widerCause{}
}

// onlyOthersRecovered reports whether the group e ends although all its members are still rejected, because other teams' no longer are.
func (p *planner) onlyOthersRecovered(key string, e Entry) bool {
	return e.isGroup() && e.State == string(account.StateRejected) && len(p.remainingMembers(key, e)) == len(e.Members)
}
