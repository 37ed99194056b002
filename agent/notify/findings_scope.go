package notify

import "vault-plugin-secrets-oracle-financials/account"

// This file narrows the findings for a receiver whose match setting selects only some integrations, such as those of one team. Common
// causes are still determined from the whole mount. From its own integrations alone, a team could not tell a wrong password from a pod that
// rejects everybody.

// narrowedToScope returns the findings narrowed to a receiver's scope s. last is the scope that the receiver had when messages were last planned.
// The maps in the result still describe the whole mount, so an integration that leaves the scope does not seem deleted.
func (f *Findings) narrowedToScope(s, last receiverScope) Findings {
	own := *f
	if s == nil {
		return own
	}

	own.receiverScope = s
	own.previousReceiverScope = last
	own.Incidents = filter(f.Incidents, func(i *Incident) bool { return !own.existsOutsideReceiverScope(i.Key) })
	own.Expiries = filter(f.Expiries, func(e *ExpiringPassword) bool { return s[e.Key] })
	own.RoleChanges = filter(f.RoleChanges, func(i *Incident) bool { return s.Includes(i.Mount, i.Name) })

	own.Incidents = narrowLists(own.Incidents, s)

	// The advice about failing storage comes from one integration's status, which may belong to another team, so a general text replaces it.
	for n := range own.Incidents {
		if i := &own.Incidents[n]; i.Reason == string(account.ReasonStorageFailing) {
			i.Text = "It is not known whether applications work, because Vault's storage refuses writes. Look for the cause in Vault's log."
			i.RepairCommand = ""
		}
	}

	own.FailingHosts = nil
	for _, host := range f.FailingHosts {
		own.FailingHosts = append(own.FailingHosts, host.withScope(s))
	}
	return own
}

// existsOutsideReceiverScope reports whether the integration, directory, signer or receiver with this key exists outside the scope.
func (f *Findings) existsOutsideReceiverScope(key string) bool {
	if f.receiverScope == nil || f.receiverScope[key] {
		return false
	}
	_, exists := f.StatesByKey[key]
	return exists
}

// enteredOrLeftScope reports whether the subject with this key has just entered or left the scope.
func (f *Findings) enteredOrLeftScope(key string) bool {
	return f.receiverScope[key] != f.previousReceiverScope[key]
}

// withScope returns the host with only the failing subjects that are in the scope.
func (h FailingHost) withScope(s receiverScope) FailingHost {
	for n := range h.Failing {
		i := &h.Failing[n]
		isOther := !s[i.Key] && !i.SuspectedUnreachable && isIntegration(i.Key)
		if isOther && (h.latestOutOfScopeIncident == nil || i.Since.After(h.latestOutOfScopeIncident.Since)) {
			h.latestOutOfScopeIncident = i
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
