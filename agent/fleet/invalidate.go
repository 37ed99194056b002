package fleet

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// userInvalidationResult is the engine's result for one user of an invalidation.
type userInvalidationResult struct {
	Result   account.ResetResult `json:"result"`
	Complete bool                `json:"complete"`
	Message  string              `json:"message"`

	IsClientSecret bool `json:"is_client_secret"`
}

// RunThenInvalidatePasswords runs action for each selected integration, and then invalidates the passwords that Vault does not hold, even if the
// action failed. The invalidations start after all rotations, because a rotation may replace the password of another integration's former
// user.
func (r Rotator) RunThenInvalidatePasswords(
	ctx context.Context, selected []estate.Status, action Action, run func(context.Context, []Task) []Result,
) []Result {
	results := run(ctx, Tasks(selected, action))
	if ctx.Err() != nil {
		for i, s := range selected {
			results[i] = markInvalidationNotStarted(results[i], s)
		}
		return results
	}

	toInvalidate := slices.DeleteFunc(slices.Clone(selected), func(s estate.Status) bool { return s.Unreadable() || !hasPasswordToInvalidate(s) })
	if len(toInvalidate) == 0 {
		return results
	}

	for _, invalidation := range run(ctx, Tasks(toInvalidate, r.resetUnheldPasswords)) {
		i := slices.IndexFunc(results, func(result Result) bool {
			return result.Mount == invalidation.Mount && result.Name == invalidation.Name
		})
		results[i] = results[i].and(invalidation)
	}
	return results
}

// markInvalidationNotStarted updates an integration's result after the command was interrupted before the invalidations. A success becomes
// Unfinished if an invalidation was needed, and a warning names the users whose old passwords may still log in.
func markInvalidationNotStarted(result Result, s estate.Status) Result {
	if result.Outcome.Succeeded() && hasPasswordToInvalidate(s) {
		result = result.and(Resultf(Unfinished, "no invalidation was started: run the command again"))
	}
	if len(result.Warnings) == 0 || hasPasswordToInvalidate(s) {
		result = result.warnOfOldPasswords(presentAndFormerUsernames(s))
	}
	return result
}

// hasPasswordToInvalidate reports whether an integration has a user whose password Vault does not hold.
func hasPasswordToInvalidate(s estate.Status) bool {
	return s.Access == account.AccessToken || len(s.FormerUsernames) > 0
}

func (r Rotator) resetUnheldPasswords(ctx context.Context, s estate.Status, dryRun bool) Result {
	var response struct {
		Users     []userInvalidationResult `json:"users"`
		Throttled bool                     `json:"throttled"`
	}

	// The cutoff has whole seconds only. Add one, so that all of its second counts as before the cutoff.
	fields := engine.Fields{"before": clock.Stamp(r.Cutoff.Add(time.Second)), "dry_run": dryRun}
	if _, err := r.Engine.Write(ctx, s.Mount, "retire/"+s.Name+"/invalidate", fields, &response); err != nil {
		return Failure(fmt.Errorf("the passwords that Vault does not hold may still log in: %w", err)).warnOfOldPasswords(presentAndFormerUsernames(s))
	}

	if r.IsPodRefreshRecovery {
		response.Users = slices.DeleteFunc(response.Users, func(user userInvalidationResult) bool { return user.IsClientSecret })
	}

	result := combineInvalidationResults(response.Users).throttledIf(response.Throttled)
	if result.Outcome == Failed {
		if advice, command := r.directoryAdvice(ctx, s); advice != "" {
			return result.withWarnings(advice).WithDefaultRepairCommand(command)
		}
	}
	return result
}

// presentAndFormerUsernames returns the current, standby and former users of an integration, except for the user of a client secret.
func presentAndFormerUsernames(s estate.Status) []string {
	if s.HasClientSecret() {
		return s.FormerUsernames
	}
	_, rotating := rotatingAccount(s)
	return append(slices.Compact([]string{s.Username, rotating.Username}), s.FormerUsernames...)
}

// warnOfOldPasswords returns r with a warning that the old passwords of the users may still log in. It returns a successful r unchanged.
func (r Result) warnOfOldPasswords(users []string) Result {
	if r.Outcome.Succeeded() || len(users) == 0 {
		return r
	}
	return r.withWarnings("an old password of " + strings.Join(users, " or ") + " may still log in")
}

// combineInvalidationResults combines the results for the users of an integration. A user that the engine skipped, with nothing left to do,
// counts as Unchanged, and its message becomes a warning.
func combineInvalidationResults(users []userInvalidationResult) Result {
	result := Result{Outcome: Unchanged}
	for _, user := range users {
		next := Result{Outcome: Failed, Message: user.Message}
		switch {
		case user.Result == account.ResetSkipped && user.Complete:
			next = Result{Outcome: Unchanged}.withWarnings(user.Message)
		case user.Result == account.ResetSkipped:
			next.Outcome = Skipped
		case !user.Complete:
		case user.Result == account.ResetAlreadyInvalidated:
			next.Outcome = Unchanged
		case user.Result == account.ResetWouldInvalidate:
			next.Outcome = Planned
		default:
			next.Outcome = Done
		}

		result = result.and(next)
	}

	return result
}
