package notify

import (
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// This file divides what fails on a host into outages. One integration can be unreachable for weeks, and must neither hide the outage of
// the others nor keep it from ending.

// outages returns the incidents of a host. A subject stays in the outage that has named it until it recovers. The others join a recent
// outage with their reason. If an unreachable one cannot, they all begin a new outage.
func (p *planner) outages(host Host) (incidents []Incident) {
	base := keyOf("host", host.Mount, host.Name)
	open := p.openKeys(base)

	members := map[string][]Incident{}
	var others []Incident
	for _, i := range host.Failing {
		if at := slices.IndexFunc(open, func(key string) bool { return p.ledger.Entries[key].hasTold(i.Key) }); at >= 0 {
			members[open[at]] = append(members[open[at]], i)
		} else {
			others = append(others, i)
		}
	}

	joined := map[string][]Incident{}
	for _, i := range others {
		at := slices.IndexFunc(open, func(key string) bool { return p.joinsOutage(i, p.ledger.Entries[key]) })
		if at >= 0 {
			joined[open[at]] = append(joined[open[at]], i)
		} else if !i.Suspected {
			joined = map[string][]Incident{p.freeKey(base): others}
			break
		}
	}
	for key, all := range joined {
		members[key] = append(members[key], all...)
	}

	for key, all := range members {
		incidents = append(incidents, p.outage(key, host, all))
	}
	return incidents
}

// joinsOutage reports whether i has the cause of the open outage e. Directories, signers and mixed outages have no reason.
func (p *planner) joinsOutage(i Incident, e Entry) bool {
	sameReason := i.Suspected || i.Reason == "" || e.Reason == "" || i.Reason == e.Reason
	return sameReason && e.admits(p.startOf(i))
}

// outage returns the incident for members of a host. It has the advice of the most severe member.
func (p *planner) outage(key string, host Host, members []Incident) Incident {
	slices.SortStableFunc(members, func(a, z Incident) int { return estate.CompareSeverities(z.Severity, a.Severity) })
	first := members[0]
	outage := Incident{
		Key:      key,
		State:    string(account.StateUnreachable),
		Reason:   first.Reason,
		Severity: first.Severity,
		Title:    titleOf(first.Name, string(account.StateUnreachable)),
		Text:     first.Text,
		Mount:    host.Mount,
		URL:      first.URL,
	}
	if len(members) > 1 {
		outage.Title = titleOf(host.Name, string(account.StateUnreachable))
	}

	// An outage is not less severe while the checks of some members have yet to show that it is over.
	e := p.ledger.Entries[key]
	for _, i := range members {
		outage.Members = append(outage.Members, memberOf(i))
		if i.Suspected {
			if e.isOpen() && estate.CompareSeverities(e.Severity, outage.Severity) > 0 {
				outage.Severity = e.Severity
			}
			continue
		}

		if i.Reason != outage.Reason {
			outage.Reason = ""
		}
		outage.Since = earliest(outage.Since, i.Since)
		outage.Onset = clock.Later(outage.Onset, p.startOf(i))
	}

	outage.About = sharedAbout(outage.Members)
	outage.Action = sharedAction(outage.Members)
	return outage
}

// hasTold reports whether the outage e has named a subject that has been failing ever since.
func (e Entry) hasTold(key string) bool {
	if e.Told == nil { // the entry was stored without Told
		return hasKey(e.Affected, key)
	}
	return hasKey(e.Told, key)
}

// withMembersOf returns e with the current members of the outage i. A member that has recovered no longer counts as told.
func (e Entry) withMembersOf(i Incident) Entry {
	told := slices.DeleteFunc(keysOf(i.Members), func(key string) bool { return !hasKey(e.Affected, key) })
	if len(told) > 0 { // an empty list would be stored like none
		e.Told = told
	}
	e.Onset = clock.Later(e.Onset, i.Onset)
	return e
}

// openKeys returns the keys of the open entries that freeKey has made from base.
func (p *planner) openKeys(base string) (keys []string) {
	for key, e := range p.ledger.Entries {
		if !e.Resolved && (key == base || strings.HasPrefix(key, base+"/")) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys
}

// earliest returns the earlier of two times, of which a zero one is unknown.
func earliest(a, z time.Time) time.Time {
	if a.IsZero() || (!z.IsZero() && z.Before(a)) {
		return z
	}
	return a
}

// hasKey reports whether sorted keys contain key.
func hasKey(keys []string, key string) bool {
	_, found := slices.BinarySearch(keys, key)
	return found
}
