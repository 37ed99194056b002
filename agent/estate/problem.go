package estate

import (
	"cmp"
	"slices"
	"strings"
	"time"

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

// GroupCauses is like GroupProblems, but the integrations of a problem that have one cause by Gather become a problem of their own.
func GroupCauses(statuses []Status) []Problem {
	var problems []Problem
	for _, p := range GroupProblems(statuses) {
		series, rest := p.gather()
		if len(series) == 0 {
			problems = append(problems, p)
			continue
		}

		for _, one := range series {
			problems = append(problems, one)
		}
		if len(rest) > 0 {
			problems = append(problems, rest)
		}
	}
	return problems
}

func (p Problem) gather() (series [][]Status, rest []Status) {
	if !Gathers(p[0].State) {
		return nil, p
	}
	return Gather(p, func(s Status) time.Time { return *cmp.Or(s.Since, &time.Time{}) })
}

// Shared reports whether the integrations of a problem from GroupCauses are reported as one, because they have one cause or are many.
func (p Problem) Shared() bool {
	series, _ := p.gather()
	oneRepair := p[0].Unreachable() || p[0].Reason == account.ReasonStorageFailing || p[0].Reason == account.ReasonPasswordsEnded
	return oneRepair || len(series) > 0 || len(p) > GroupAbove
}

// Advice returns the advice of the first integration, or that for the refusals of a pod. It reports whether that applies to all of them.
func (p Problem) Advice() (advice account.Advice, forAll bool) {
	first := p[0]
	if advice, refused := PodAdvice(first.Mount, first.ServerURL, first.Name, first.Reason); refused && len(p) > 1 && p.Shared() {
		return advice, true
	}

	differs := func(s Status) bool { return s.Message != first.Message || s.Action != first.Action }
	return account.Advice{Message: first.Message, Action: first.Action, Warnings: first.Warnings}, !slices.ContainsFunc(p, differs)
}

// PodRefusal returns the advice for the pod's refusals, and reports whether s has one of them.
func PodRefusal(all []Status, s Status) (account.Advice, bool) {
	for _, p := range GroupCauses(all) {
		if len(p) > 1 && p.Shared() && slices.ContainsFunc(p, func(member Status) bool { return member.Mount == s.Mount && member.Name == s.Name }) {
			return PodAdvice(s.Mount, s.ServerURL, s.Name, s.Reason)
		}
	}
	return account.Advice{}, false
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

// Pod returns the host and port of ServerURL, which the engine has normalized.
func (s Status) Pod() string { return strings.TrimPrefix(s.ServerURL, "https://") }
