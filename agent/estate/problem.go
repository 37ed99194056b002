package estate

import (
	"cmp"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
)

// Problem lists the integrations of one mount and pod that have the same state, severity and reason. It is never empty.
type Problem []Status

// GroupProblems groups the statuses whose severity is not ok, and returns the most severe problems first. Within a severity, problems that
// affect several integrations come first. Remaining ties, and the statuses within each problem, follow ByUrgency.
func GroupProblems(statuses []Status) []Problem {
	type key struct {
		mount, pod string
		state      account.State
		severity   account.Severity
		reason     account.Reason
	}
	var problems []Problem
	index := map[key]int{}
	for _, s := range ByUrgency(statuses) {
		if s.Severity == account.SeverityOK {
			break
		}
		k := key{s.Mount, s.Pod(), s.State, s.Severity, s.Reason}
		if i, found := index[k]; found && k.pod != "" {
			problems[i] = append(problems[i], s)
			continue
		}
		index[k] = len(problems)
		problems = append(problems, Problem{s})
	}
	slices.SortStableFunc(problems, func(a, z Problem) int {
		return cmp.Or(rank(a[0].Severity)-rank(z[0].Severity), min(len(z), 2)-min(len(a), 2))
	})
	return problems
}

// GroupAbove is the most problems with separate causes that are reported one by one. More are reported as one.
const GroupAbove = 10

// OneCause reports whether one repair ends the problem for all affected integrations, as for a pod that is down.
func (p Problem) OneCause() bool {
	return p[0].Unreachable() || p[0].Reason == account.ReasonStorageFailing || p[0].Reason == account.ReasonPasswordsEnded
}

// Owners returns the distinct owners of the affected integrations, sorted.
func (p Problem) Owners() []string {
	var owners []string
	for _, s := range p {
		if s.Owner != "" {
			owners = append(owners, s.Owner)
		}
	}
	slices.Sort(owners)
	return slices.Compact(owners)
}

// SameMessage reports whether all affected integrations have the same message. Messages about one problem can differ, because they
// may contain a user name or a time.
func (p Problem) SameMessage() bool {
	return !slices.ContainsFunc(p, func(s Status) bool { return s.Message != p[0].Message })
}

// Hint returns advice for repairing all affected integrations with one command, or "" if there is none.
func (p Problem) Hint() string {
	refused := []account.Reason{account.ReasonRefused, account.ReasonWrongPassword, account.ReasonSetElsewhere}
	if len(p) == 1 || !slices.Contains(refused, p[0].Reason) || !slices.ContainsFunc(p, func(s Status) bool { return s.Directory != "" }) {
		return ""
	}
	return "If the environment was refreshed, `" + Command("recover", p[0].Mount, "--pod", p[0].Pod(), "--before", "now") +
		"` replaces all passwords of the pod, and ends the copies that programs keep. After an outage, do not run it."
}

// Pod returns the host and port of ServerURL, which the engine has normalized.
func (s Status) Pod() string { return strings.TrimPrefix(s.ServerURL, "https://") }
