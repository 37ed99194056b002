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
	type problemKey struct {
		mount    string
		pod      string
		state    account.State
		severity account.Severity
		reason   account.Reason
		failure  account.Failure
	}

	var problems []Problem
	index := map[problemKey]int{}
	for _, s := range ByUrgency(statuses) {
		if s.Severity == account.SeverityOK {
			break // the rest are ok too
		}

		key := problemKey{s.Mount, s.Pod(), s.State, s.Severity, s.Reason, s.StoppedBy()}
		if i, found := index[key]; found && key.pod != "" {
			problems[i] = append(problems[i], s)
			continue
		}
		index[key] = len(problems)
		problems = append(problems, Problem{s})
	}

	// Only one or several counts, not how many, so that the larger problems keep their order of urgency.
	slices.SortStableFunc(problems, func(a, z Problem) int {
		severalFirst := min(len(z), 2) - min(len(a), 2)
		return cmp.Or(rank(a[0].Severity)-rank(z[0].Severity), severalFirst)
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
	if !Gathers(p[0].State, p[0].Reason) {
		return nil, p
	}
	return Gather(p, func(s Status) time.Time {
		if s.Since == nil || s.State == account.StateOK { // the state ok is older than its problem
			return time.Time{}
		}
		return *s.Since
	})
}

// released reports whether Oracle has rejected a release of one of the integrations.
func (p Problem) released() bool {
	return slices.ContainsFunc(p, func(s Status) bool { return s.ReleaseRefused })
}

// Shared reports whether the integrations of a problem from GroupCauses are reported as one, because they have one cause or are many.
func (p Problem) Shared() bool {
	first := p[0]
	oneRepair := first.Unreachable() ||
		first.Reason == account.ReasonStorageFailing ||
		first.Reason == account.ReasonPasswordsEnded
	series, _ := p.gather()
	return oneRepair || len(series) > 0 || len(p) > GroupAbove
}

// Advice returns the advice of the first integration, or that for the refusals of a pod. It reports whether that applies to all of them.
// If p is from a selection, the rejections of the whole mount may show a fault of the pod that p does not.
func (p Problem) Advice(whole Rejections) (advice account.Advice, forAll bool) {
	first := p[0]
	cause := whole.causeOf(first)
	if cause != nil {
		first.ServerURL = cause[0].ServerURL // the answer to a check has none
	}

	shared := len(p) > 1 && p.Shared()
	podAdvice, isRefusal := PodAdvice(first.Mount, first.ServerURL, first.Name, first.Reason, p.released() || cause.released())
	if isRefusal && (shared || cause != nil) {
		podAdvice.Message = WithQuote(podAdvice.Message, p, func(s Status) Explanation { return Explanation{s.Name, s.Username, s.OracleMessage} })
		return podAdvice, shared || !slices.ContainsFunc(p, func(s Status) bool { return whole.causeOf(s) == nil })
	}

	advice = account.Advice{Message: first.Message, Action: first.Action, Warnings: first.Warnings}
	differs := func(s Status) bool { return s.Message != first.Message || s.Action != first.Action }
	return advice, !slices.ContainsFunc(p, differs)
}

// Rejections holds the problem of each rejected integration that is reported together with others, by mount and name.
type Rejections map[[2]string]Problem

// RejectionsIn returns the Rejections among all integrations.
func RejectionsIn(all []Status) Rejections {
	var rejected []Status
	for _, s := range all {
		if s.State == account.StateRejected {
			rejected = append(rejected, s)
		}
	}

	rejections := Rejections{}
	for _, p := range GroupCauses(rejected) {
		if len(p) == 1 || !p.Shared() {
			continue
		}
		for _, s := range p {
			rejections[[2]string{s.Mount, s.Name}] = p
		}
	}
	return rejections
}

func (r Rejections) causeOf(s Status) Problem { return r[[2]string{s.Mount, s.Name}] }

// PodRefusal returns the advice for the pod's refusals, and reports whether s has one of them.
func PodRefusal(all []Status, s Status) (account.Advice, bool) {
	cause := RejectionsIn(all).causeOf(s)
	if cause == nil {
		return account.Advice{}, false
	}
	return PodAdvice(s.Mount, s.ServerURL, s.Name, s.Reason, cause.released())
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
