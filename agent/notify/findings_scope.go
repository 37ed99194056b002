package notify

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// This file narrows the findings for a receiver with a match. Causes are judged on the whole mount first. From its own integrations alone,
// a team could not tell a wrong password from a pod that rejects everybody.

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

// within returns the findings for a receiver with the scope s, which was last at the previous look. The maps still describe the whole
// mount, so an integration that leaves the scope does not seem deleted.
func (f *Findings) within(s, last scope) Findings {
	own := *f
	if s == nil {
		return own
	}

	own.scope = s
	own.lastScope = last
	own.Incidents = filter(f.Incidents, func(i *Incident) bool { return !own.excludes(i.Key) })
	own.Expiries = filter(f.Expiries, func(e *Expiring) bool { return s[e.Key] })
	own.RoleChanges = filter(f.RoleChanges, func(i *Incident) bool { return s.Includes(i.Mount, i.Name) })
	for _, c := range f.causes {
		own.noteWiderCause(c)
	}

	// The advice about failing storage is from one integration's status, which may belong to another team.
	for n := range own.Incidents {
		if i := &own.Incidents[n]; i.Reason == string(account.ReasonStorageFailing) {
			i.Text = "It is not known whether applications work, because Vault's storage refuses writes. Look for the cause in Vault's log."
			i.Action = ""
		}
	}

	own.Hosts = nil
	for _, host := range f.Hosts {
		own.Hosts = append(own.Hosts, host.within(s))
	}
	return own
}

// excludes reports whether the integration, directory, signer or receiver with this key exists outside the scope.
func (f *Findings) excludes(key string) bool {
	if f.scope == nil || f.scope[key] {
		return false
	}
	_, exists := f.States[key]
	return exists
}

// handedOver reports whether the subject with this key has just entered or left the scope.
func (f *Findings) handedOver(key string) bool { return f.scope[key] != f.lastScope[key] }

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

// within returns the host with only the failing subjects that are in the scope.
func (h Host) within(s scope) Host {
	for n := range h.Failing {
		i := &h.Failing[n]
		isOther := !s[i.Key] && !i.Suspected && isIntegration(i.Key)
		if isOther && (h.other == nil || i.Since.After(h.other.Since)) {
			h.other = i
		}
	}

	h.Failing = filter(h.Failing, func(i *Incident) bool { return s[i.Key] })
	return h
}

// filter returns a new slice with the items to keep. It passes pointers, because the items are large and most are dropped.
func filter[T any](items []T, keep func(*T) bool) (kept []T) {
	for n := range items {
		if keep(&items[n]) {
			kept = append(kept, items[n])
		}
	}
	return kept
}
