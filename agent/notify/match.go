package notify

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// A receiverScope is the set of incident keys that a receiver with a match setting is told about: the selected integrations, their directories and
// signers, and the receivers without a match setting. A receiver without a match setting has a nil scope, and is told about everything. A
// scope is never modified once it is shared.
type receiverScope map[string]bool

// Includes implements estate.ReceiverScope.
func (s receiverScope) Includes(mount, name string) bool {
	return s == nil || s[keyOf("integration", mount, name)]
}

// A matchResult is the result of one receiver's match.
type matchResult struct {
	matchedIntegrations receiverScope
	emptyMatchWarning   string // says which part of the match selects nothing, or is empty
}

// A receiverScopeMatcher applies the matches of one configuration to snapshots. It is safe for concurrent use.
type receiverScopeMatcher struct {
	receivers []Destination
	log       hclog.Logger

	mu                sync.Mutex
	mounts            []estate.Mount         // those of the last snapshot
	resultsByReceiver map[string]matchResult // by receiver; replaced as a whole
}

// selectionsByReceiver returns the selection of each receiver that has a match, and logs new faults. Patterns are slow with thousands of
// integrations, so they are tried again only after a change that can affect the result.
func (m *receiverScopeMatcher) selectionsByReceiver(snapshot estate.Snapshot) map[string]matchResult {
	if !slices.ContainsFunc(m.receivers, Destination.hasIntegrationFilter) {
		return nil
	}

	m.mu.Lock()
	defer m.mu.Unlock()

	unchanged := m.resultsByReceiver != nil && slices.EqualFunc(m.mounts, snapshot.Mounts, equalForMatching)
	m.mounts = snapshot.Mounts
	if unchanged {
		return m.resultsByReceiver
	}

	before := m.resultsByReceiver
	m.resultsByReceiver = matchResultsByReceiver(m.receivers, snapshot)
	for _, name := range sortedKeys(m.resultsByReceiver) {
		switch fault := m.resultsByReceiver[name].emptyMatchWarning; {
		case fault == before[name].emptyMatchWarning, !snapshot.AllMountsEverRead():
		case fault == "":
			m.log.Info("receiver's match setting selects integrations again", "receiver", name)
		default:
			m.log.Warn("receiver's match setting may exclude problems", "receiver", name, "error", fault)
		}
	}
	return m.resultsByReceiver
}

func (to Destination) hasIntegrationFilter() bool { return !to.Settings.Match.IsZero() }

// equalForMatching reports whether two states of a mount agree in all that matchResultsByReceiver reads.
func equalForMatching(a, z estate.Mount) bool {
	if a.Path != z.Path || (a.Revision == "") != (z.Revision == "") {
		return false
	}

	return slices.EqualFunc(a.Statuses, z.Statuses, func(a, z estate.Status) bool {
		sameServices := a.Directory == z.Directory && a.SignerName() == z.SignerName()
		return sameServices && a.Name == z.Name && a.ServerURL == z.ServerURL && a.Owner == z.Owner
	})
}

// matchResultsByReceiver returns the selection of each receiver that has a match, by name.
func matchResultsByReceiver(receivers []Destination, snapshot estate.Snapshot) map[string]matchResult {
	all := snapshot.Statuses()
	names := estate.NameMatcher(all)
	pods := estate.PodMatcher(all)
	owners := estate.OwnerMatcher(all)

	selections := map[string]matchResult{}
	for _, to := range receivers {
		if !to.hasIntegrationFilter() {
			continue
		}

		match := to.Settings.Match
		selected, misses := estate.Select(all,
			estate.Criterion{FindMatches: names, Patterns: match.Names},
			estate.Criterion{FindMatches: pods, Patterns: match.Pods},
			estate.Criterion{FindMatches: owners, Patterns: match.Owners},
		)

		result := matchResult{matchedIntegrations: receiverScopeOf(selected, receivers)}
		if snapshot.AllMountsEverRead() { // otherwise an unread mount may have the missing integrations
			result.emptyMatchWarning = emptyMatchWarningText(len(selected), misses)
		}
		selections[to.Settings.Name] = result
	}
	return selections
}

func receiverScopeOf(selected []estate.Status, receivers []Destination) receiverScope {
	keys := receiverScope{}
	for _, s := range selected {
		keys[keyOf("integration", s.Mount, s.Name)] = true
		keys[keyOf("directory", s.Mount, s.Directory)] = true
		keys[keyOf("signer", s.Mount, s.SignerName())] = true
	}

	for _, to := range receivers {
		keys[receiverIncidentKey(to.Settings.Name)] = !to.hasIntegrationFilter()
	}
	return keys
}

// emptyMatchWarningText returns a message that says which part of a match setting selects no integration, or "" if there is no such part. Like a
// config.Fault, it quotes no value, because a value could be a misplaced secret.
func emptyMatchWarningText(selected int, misses []estate.UnmatchedPattern) string {
	lists := []string{"names", "pods", "owners"} // in the order of the criteria
	var places []string
	for _, miss := range misses {
		places = append(places, fmt.Sprintf("value %d of match.%s", miss.PatternIndex+1, lists[miss.CriterionIndex]))
	}

	switch {
	case len(places) > 0:
		return "No integration matches " + strings.Join(places, ", or ") + ". Correct or remove each such value in the agent's configuration."
	case selected == 0:
		return "No integration matches all lists of match at once. Correct or remove a list in the agent's configuration."
	}
	return ""
}
