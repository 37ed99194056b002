package estate

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// This file decides when the problems of several integrations on a pod have one cause, for every output. Checks are spread over an hour,
// so one cause shows in one integration after another.

const (
	// CauseWindow is the longest time between two problems with the same reason that still have one cause.
	CauseWindow = time.Hour

	// GatherFrom is the fewest problems of a state that Gathers which have one cause. Two may be a coincidence.
	GatherFrom = 3

	// GroupAbove is the most problems with separate causes that are reported one by one. More are reported as one.
	GroupAbove = 10
)

// Gathers reports whether a fault of the pod can give one integration after another this problem, although the pod is reachable.
func Gathers(state account.State, reason account.Reason) bool {
	return state == account.StateRejected || state == account.StateLimited || reason == account.ReasonRotationStopped
}

// StoppedBy returns why scheduled rotations fail, if that is the integration's problem. Other failures are other causes.
func (s Status) StoppedBy() account.Failure {
	if s.Reason != account.ReasonRotationStopped {
		return account.NoFailure
	}
	return s.RotationFailure()
}

// Gather returns each series of at least GatherFrom problems that began less than CauseWindow apart, and the remaining problems. It keeps
// the order of the problems within each result.
func Gather[T any](problems []T, began func(T) time.Time) (series [][]T, rest []T) {
	starts := make([]time.Time, len(problems))
	for i, problem := range problems {
		starts[i] = began(problem)
	}

	// A series begins at each time that is not close to the one before.
	var seriesStarts []time.Time
	sorted := slices.SortedFunc(slices.Values(starts), time.Time.Compare)
	for i, at := range sorted {
		if i == 0 || at.Sub(sorted[i-1]) >= CauseWindow {
			seriesStarts = append(seriesStarts, at)
		}
	}

	// A problem belongs to the last series that began no later than it did.
	candidates := make([][]T, len(seriesStarts))
	for i, problem := range problems {
		n, beginsSeries := slices.BinarySearchFunc(seriesStarts, starts[i], time.Time.Compare)
		if !beginsSeries {
			n--
		}
		candidates[n] = append(candidates[n], problem)
	}

	for _, candidate := range candidates {
		if len(candidate) >= GatherFrom {
			series = append(series, candidate)
		} else {
			rest = append(rest, candidate...)
		}
	}
	return series, rest
}

// An Explanation holds what Oracle has said about the rejected user of the integration with the given name.
type Explanation struct{ Name, Username, Words string }

// WithQuote returns the message of PodAdvice, followed by what Oracle has said about the first member for which it has said anything.
func WithQuote[T any](message string, members []T, said func(T) Explanation) string {
	var quoted Explanation
	for _, member := range members {
		switch e := said(member); {
		case e.Words == "":
		case quoted.Words == "":
			quoted = e
			message += " For " + e.Name + ", " + account.Quote(e.Words)
		case !account.SameExplanation(e.Words, quoted.Words, e.Username, quoted.Username):
			return message + " Its words differ for others, so read their status first."
		}
	}
	return message
}

// PodAdvice returns the advice for a pod that refuses the passwords of several users, and reports whether the reason is such a refusal.
// The advice of each integration would have people change passwords that may be right. The first of them has the given name. Set released if
// Oracle has rejected a release of any.
func PodAdvice(mount, serverURL, first string, reason account.Reason, released bool) (account.Advice, bool) {
	const shown = " For each of them, status NAME shows the next step."
	show := Command("status", mount, first)

	switch reason { //nolint:exhaustive // the others concern one user, or no password
	case account.ReasonRefused, account.ReasonWrongPassword:
		if released {
			return account.Advice{
				Message: "Applications probably cannot log in. Oracle still rejects several users of this pod after a release. Look in Fusion for " +
					"locks, and for expired or changed passwords. If the whole pod was failing, release it again when it works." + shown,
				Action: show,
			}, true
		}
		return account.Advice{
			Message: "Applications probably cannot log in. Oracle rejects several users of this pod, which points to an outage, " +
				"a block of Vault's address, or a refresh. Change no password yet. When the pod accepts logins, test each user once. " +
				"If that fails, or after a refresh, follow the runbook.",
			Action: shell.Mount(mount).Write("release", "server_url="+shell.Pod(serverURL)), // it leaves out paused integrations
		}, true
	case account.ReasonSetElsewhere:
		return account.Advice{
			Message: "Applications cannot log in. Somebody has set other passwords for several users of this pod. " +
				"After a refresh, follow the runbook, which replaces them all." + shown,
			Action: show,
		}, true
	case account.ReasonUnlockedWaiting:
		return account.Advice{
			Message: "Applications may be unable to log in. Several users of this pod were unlocked or released, and Oracle can reject " +
				"them for a while longer. Stop all applications whose logins fail." + shown,
			Action: show,
		}, true
	case account.ReasonPasswordsEnded:
		return account.Advice{
			Message: "Applications that read passwords cannot log in. Oracle rejects the passwords of several users of this pod, but accepts " +
				"their tokens, so it may have ended password logins. Let applications read tokens." + shown,
			Action: show,
		}, true
	}
	return account.Advice{}, false
}
