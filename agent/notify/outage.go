package notify

import (
	"slices"

	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// This file decides when an open incident about an unreachable host is announced again. One integration can be unreachable for weeks,
// and must not hide the outage of the others.

// told returns the members of the group i that the messages of e have counted.
func (e Entry) told(i Incident) []string {
	counted := e.Told
	if counted == nil { // the entry was stored without Told
		counted = e.Affected
	}
	return slices.DeleteFunc(keysOf(i.Members), func(key string) bool {
		_, found := slices.BinarySearch(counted, key)
		return !found
	})
}

// withMembersOf returns e with the current members of the group i. A member that has recovered no longer counts as told.
func (e Entry) withMembersOf(i Incident) Entry {
	if told := e.told(i); len(told) > 0 { // an empty list would be stored like none
		e.Told = told
	}
	e.Affected = affectedBy(i, e)
	return e
}

// spreads reports whether the group i has new members that the receiver should hear of. It hears at once if the group has doubled.
// Otherwise it waits for Cooldown, because the checks find an outage one by one.
func (p *planner) spreads(i Incident, e Entry) bool {
	told := len(e.told(i))
	return len(i.Members) > told && (len(i.Members) >= 2*told || elapsed(e.At, p.now) >= Cooldown)
}

// announceSpread announces an open group again, in its thread. Unlike announce, it does not count that as a return of the problem.
func (p *planner) announceSpread(i Incident) {
	e := p.ledger.Entries[i.Key]
	e.Thread = e.thread()
	e = e.withNewID(e.Base).shownAs(i, p.now)
	e.Reason = i.Reason
	p.ledger.Entries[i.Key] = e
	p.messages = append(p.messages, messageOf(i, receiver.Trouble, e.ID, e.Thread, p.now))
}
