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
func GroupProblems(statuses []Status) []Problem { return groupIntoProblems(statuses, nil) }

// GroupProblemsByCause groups and sorts the statuses as GroupProblems does, but also splits each problem by cause: the integrations that
// share a Cause form a problem of their own.
func GroupProblemsByCause(statuses []Status) []Problem {
	return groupIntoProblems(statuses, CausesIn(statuses))
}

func groupIntoProblems(statuses []Status, causes CausesByIntegration) []Problem {
	type problemKey struct {
		kind              ProblemKey
		cause             string // the name of the first integration of the Cause, or "" without one
		directoryExpiring bool   // the directory has the repair, so these differ from others with configuration_trouble
	}

	var problems []Problem
	index := map[problemKey]int{}
	for _, s := range ByUrgency(statuses) {
		if s.Severity == account.SeverityOK {
			break // the rest are ok too
		}

		key := problemKey{kind: s.problemKey(), directoryExpiring: s.DirectoryExpiring}
		if cause := causes.Of(s.Mount, s.Name); cause != nil {
			key.cause = cause[0].IntegrationName
		}
		if i, found := index[key]; found && s.ServerURL != "" {
			problems[i] = append(problems[i], s)
			continue
		}
		index[key] = len(problems)
		problems = append(problems, Problem{s})
	}

	// Compare only whether a problem affects one integration or several, so that those with several keep their order from ByUrgency.
	slices.SortStableFunc(problems, func(a, z Problem) int {
		severalFirst := min(len(z), 2) - min(len(a), 2)
		return cmp.Or(CompareUrgency(&a[0], &z[0]), severalFirst)
	})
	return problems
}

// IsReportedAsOne reports whether the integrations of a problem from GroupProblemsByCause are reported as one, because they have one cause
// or are many.
func (p Problem) IsReportedAsOne() bool {
	first := p[0]
	oneRepair := first.Unreachable() ||
		first.Reason == account.ReasonStorageFailing ||
		first.Reason == account.ReasonPasswordLoginsEnded
	return oneRepair || len(p) > MaxUngroupedProblems || len(CausesIn(p)) > 0
}

// Advice returns the advice for the whole pod if PodAdvice applies, and otherwise the advice of the first integration. It also reports
// whether the advice applies to every integration of p. The argument holds the causes of the whole mount, because p may come from a
// selection of integrations that is too small to show a fault of the pod.
func (p Problem) Advice(whole CausesByIntegration) (advice wording.Advice, forAll bool) {
	first := p[0]
	shared := p.IsReportedAsOne()
	members := []Symptom{first.Symptom()}
	for i := 1; shared && i < len(p); i++ {
		members = append(members, p[i].Symptom())
	}

	if advice, applies := whole.PodAdvice(first.Reason, members); applies {
		return advice, shared || !slices.ContainsFunc(p, func(s Status) bool { return whole.Of(s.Mount, s.Name) == nil })
	}

	advice = wording.Advice{Message: first.Message, RepairCommand: first.RepairCommand, Warnings: first.Warnings}
	differs := func(s Status) bool { return s.Message != first.Message || s.RepairCommand != first.RepairCommand }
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
