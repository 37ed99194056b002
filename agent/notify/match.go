package notify

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// A scope is the set of incident keys that a receiver with a match setting is told about: the selected integrations, their directories and
// signers, and the receivers without a match setting. A receiver without a match setting has a nil scope, and is told about everything. A
// scope is never modified once it is shared.
type scope map[string]bool

// Includes implements estate.ReceiverScope.
func (s scope) Includes(mount, name string) bool {
	return s == nil || s[keyOf("integration", mount, name)]
}

// A selection is the result of one receiver's match.
type selection struct {
	scope scope
	fault string // says which part of the match selects nothing, or is empty
}

// A matcher applies the matches of one configuration to snapshots. It is safe for concurrent use.
type matcher struct {
	receivers []Destination
	log       hclog.Logger

	mu         sync.Mutex
	mounts     []estate.Mount       // those of the last snapshot
	selections map[string]selection // by receiver; replaced as a whole
}

// apply returns the selection of each receiver that has a match, and logs new faults. Patterns are slow with thousands of integrations,
// so they are tried again only after a change that can affect the result.
func (m *matcher) apply(snapshot estate.Snapshot) map[string]selection {
	if !slices.ContainsFunc(m.receivers, Destination.hasMatch) {
		return nil
	}

	m.mu.Lock()
	defer m.mu.Unlock()

	unchanged := m.selections != nil && slices.EqualFunc(m.mounts, snapshot.Mounts, equalForMatching)
	m.mounts = snapshot.Mounts
	if unchanged {
		return m.selections
	}

	before := m.selections
	m.selections = selectFor(m.receivers, snapshot)
	for _, name := range sortedKeys(m.selections) {
		switch fault := m.selections[name].fault; {
		case fault == before[name].fault, !snapshot.AllMountsRead():
		case fault == "":
			m.log.Info("receiver's match setting selects integrations again", "receiver", name)
		default:
			m.log.Warn("receiver's match setting may exclude problems", "receiver", name, "error", fault)
		}
	}
	return m.selections
}

func (to Destination) hasMatch() bool { return !to.Settings.Match.IsZero() }

// equalForMatching reports whether two states of a mount agree in all that selectFor reads.
func equalForMatching(a, z estate.Mount) bool {
	if a.Path != z.Path || (a.Revision == "") != (z.Revision == "") {
		return false
	}

	return slices.EqualFunc(a.Statuses, z.Statuses, func(a, z estate.Status) bool {
		sameServices := a.Directory == z.Directory && a.SignerName() == z.SignerName()
		return sameServices && a.Name == z.Name && a.ServerURL == z.ServerURL && a.Owner == z.Owner
	})
}

// selectFor returns the selection of each receiver that has a match, by name.
func selectFor(receivers []Destination, snapshot estate.Snapshot) map[string]selection {
	all := snapshot.Statuses()
	names := estate.NameFinder(all)
	pods := estate.PodFinder(all)
	owners := estate.OwnerFinder(all)

	selections := map[string]selection{}
	for _, to := range receivers {
		if !to.hasMatch() {
			continue
		}

		match := to.Settings.Match
		selected, misses := estate.Select(all,
			estate.Criterion{Find: names, Patterns: match.Names},
			estate.Criterion{Find: pods, Patterns: match.Pods},
			estate.Criterion{Find: owners, Patterns: match.Owners},
		)

		result := selection{scope: scopeOf(selected, receivers)}
		if snapshot.AllMountsRead() { // otherwise an unread mount may have the missing integrations
			result.fault = matchFault(len(selected), misses)
		}
		selections[to.Settings.Name] = result
	}
	return selections
}

func scopeOf(selected []estate.Status, receivers []Destination) scope {
	keys := scope{}
	for _, s := range selected {
		keys[keyOf("integration", s.Mount, s.Name)] = true
		keys[keyOf("directory", s.Mount, s.Directory)] = true
		keys[keyOf("signer", s.Mount, s.SignerName())] = true
	}

	for _, to := range receivers {
		keys[receiverKey(to.Settings.Name)] = !to.hasMatch()
	}
	return keys
}

// matchFault returns a message that says which part of a match setting selects no integration, or "" if there is no such part. Like a
// config.Fault, it quotes no value, because a value could be a misplaced secret.
func matchFault(selected int, misses []estate.Miss) string {
	lists := []string{"names", "pods", "owners"} // in the order of the criteria
	var places []string
	for _, miss := range misses {
		places = append(places, fmt.Sprintf("value %d of match.%s", miss.Pattern+1, lists[miss.Criterion]))
	}

	switch {
	case len(places) > 0:
		return "No integration matches " + strings.Join(places, ", or ") + ": correct or remove that in the agent's configuration."
	case selected == 0:
		return "No integration matches all lists of match at once: correct or remove one in the agent's configuration."
	}
	return ""
}
