package estate

import (
	"cmp"
	"slices"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// Problem lists the integrations of one mount and pod that have the same state, severity and reason. It is never empty.
type Problem []Status

// GroupProblems groups the statuses whose severity is not ok, and sorts the problems by CompareUrgency. Among equals, problems that
// affect several integrations come first. Remaining ties, and the statuses within each problem, follow ByUrgency.
func GroupProblems(statuses []Status) []Problem { return group(statuses, nil) }

// GroupProblemsByCause is like GroupProblems, but the integrations of a problem that have one cause become a problem of their own.
func GroupProblemsByCause(statuses []Status) []Problem { return group(statuses, CausesIn(statuses)) }

func group(statuses []Status, causes Causes) []Problem {
	type problemKey struct {
		kind  ProblemKey
		cause string // the name of its first integration
	}

	var problems []Problem
	index := map[problemKey]int{}
	for _, s := range ByUrgency(statuses) {
		if s.Severity == account.SeverityOK {
			break // the rest are ok too
		}

		key := problemKey{kind: s.Symptom().ProblemKey}
		if cause := causes.Of(s.Mount, s.Name); cause != nil {
			key.cause = cause[0].Name
		}
		if i, found := index[key]; found && s.ServerURL != "" {
			problems[i] = append(problems[i], s)
			continue
		}
		index[key] = len(problems)
		problems = append(problems, Problem{s})
	}

	// Only one or several counts, not how many, so that the larger problems keep their order of urgency.
	slices.SortStableFunc(problems, func(a, z Problem) int {
		severalFirst := min(len(z), 2) - min(len(a), 2)
		return cmp.Or(CompareUrgency(&a[0], &z[0]), severalFirst)
	})
	return problems
}

// IsReportedAsOne reports whether the integrations of a problem from GroupProblemsByCause are reported as one, because they have one cause or are many.
func (p Problem) IsReportedAsOne() bool {
	first := p[0]
	oneRepair := first.Unreachable() ||
		first.Reason == account.ReasonStorageFailing ||
		first.Reason == account.ReasonPasswordLoginsEnded
	return oneRepair || len(p) > MaxUngroupedProblems || len(CausesIn(p)) > 0
}

// Advice returns the advice of the first integration, or that for the refusals of a pod. It reports whether that applies to all of them.
// If p is from a selection, the causes of the whole mount may show a fault of the pod that p does not.
func (p Problem) Advice(whole Causes) (advice wording.Advice, forAll bool) {
	first := p[0]
	shared := p.IsReportedAsOne()
	members := []Symptom{first.Symptom()}
	for i := 1; shared && i < len(p); i++ {
		members = append(members, p[i].Symptom())
	}

	if advice, applies := whole.PodAdvice(first.Reason, members); applies {
		return advice, shared || !slices.ContainsFunc(p, func(s Status) bool { return whole.Of(s.Mount, s.Name) == nil })
	}

	advice = wording.Advice{Message: first.Message, Action: first.Action, Warnings: first.Warnings}
	differs := func(s Status) bool { return s.Message != first.Message || s.Action != first.Action }
	return advice, !slices.ContainsFunc(p, differs)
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
func (s Status) Pod() string { return oracle.Host(s.ServerURL) }
