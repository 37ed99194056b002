package fleet

import (
	"context"

	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/oneshot"
)

// Check checks each integration in Oracle, and returns the results in the same order. The run function executes the checks.
func Check(ctx context.Context, e oneshot.Engine, selected []estate.Status, run func(context.Context, []Task) []Result) []oneshot.StatusResult {
	statusResults := make([]oneshot.StatusResult, len(selected))
	tasks := make([]Task, len(statusResults))
	for i, status := range selected {
		statusResults[i].IntegrationRef = oneshot.IntegrationRef{Mount: status.Mount, Name: status.Name}
		tasks[i] = Task{
			Name: status.Name,
			Pod:  status.ServerURL,
			Run: func(ctx context.Context, _ bool) Result {
				statusResults[i] = oneshot.Check(ctx, e, statusResults[i].IntegrationRef)
				return Result{Outcome: Done}
			},
		}
	}

	for i, result := range run(ctx, tasks) {
		if result.Outcome != Done {
			statusResults[i].ErrorText = "was not checked, because " + oneshot.WhyEnded(ctx)
		}
	}
	return statusResults
}
