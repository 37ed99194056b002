package notify

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// This file finds the causes that the integrations of several teams share.

// A cause holds the incidents of a pod that have one cause.
type cause []*Incident

// A widerCause describes a cause that also affects integrations outside a receiver's scope. It names none of them.
type widerCause struct {
	began          time.Time
	others         int // the number of those integrations; 0 if there is no such cause
	releaseRefused int // how many of them Oracle has rejected after a release too
}

// findCauses returns the incidents that have one cause or are many, by the rules of package estate.
func findCauses(incidents []Incident) (causes []cause) {
	var candidates []*Incident
	waiting := map[string]bool{} // by podKey
	for n := range incidents {
		i := &incidents[n]
		if i.canShareCause() && !i.Planned {
			candidates = append(candidates, i)
		}
		if i.waitsAfterRelease() {
			waiting[i.podKey()] = true
		}
	}

	// A rejected release changes the reason of one user after another, but not their cause.
	keyOfCause := func(i *Incident) string {
		refused := i.Reason == string(account.ReasonRefused) || i.Reason == string(account.ReasonWrongPassword)
		if i.waitsAfterRelease() || (refused && waiting[i.podKey()]) {
			return i.podKey()
		}
		return i.groupKey()
	}

	for _, similar := range partition(candidates, keyOfCause) {
		series, rest := estate.Gather(similar, (*Incident).began)
		for _, one := range series {
			causes = append(causes, one)
		}
		if len(rest) > estate.GroupAbove {
			causes = append(causes, rest)
		}
	}
	return causes
}

func (i Incident) podKey() string { return keyOf("host", i.Mount, hostOf(i.URL)) }

func (i Incident) waitsAfterRelease() bool {
	return i.ReleaseRefused && i.Reason == string(account.ReasonUnlockedWaiting)
}

// began returns when the problem began, or zero if only a ledger can show that.
func (i Incident) began() time.Time {
	if i.State == string(account.StateOK) { // the state ok is older than its problem
		return time.Time{}
	}
	return i.Since
}

// noteWiderCause sets Incident.wider for the members of c in the scope, if c has others too.
func (f *Findings) noteWiderCause(c cause) {
	var wider widerCause
	var own []*Incident
	for _, i := range c {
		wider.began = earliest(wider.began, i.began())
		if f.scope[i.Key] {
			own = append(own, i)
			continue
		}

		wider.others++
		if i.ReleaseRefused {
			wider.releaseRefused++
		}
	}
	if wider.others == 0 {
		return
	}

	for _, i := range own {
		at, _ := slices.BinarySearchFunc(f.Incidents, *i, byKey)
		f.Incidents[at].wider = wider
	}
}
