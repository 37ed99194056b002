package backend

import (
	"context"
	"time"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/sweep"
)

// maxSweepWait limits the wait for a sweep, because a request in flight delays sealing Vault.
const maxSweepWait = 10 * time.Second

func pathSweep(b *backend) *framework.Path {
	number := func(description string) *framework.FieldSchema {
		return &framework.FieldSchema{Type: framework.TypeInt, Required: true, Description: description}
	}

	return &framework.Path{
		Pattern: "sweep$",
		Fields: map[string]*framework.FieldSchema{
			"limit": {Type: framework.TypeInt, Description: "Maximum number of checks and rotations to run, 0 for all (default 0)."},
			"wait": {
				Type:        framework.TypeDurationSecond,
				Description: "How long to wait for the result, 0s to 10s (default 0s). The sweep continues in the background.",
			},
			"dry_run": {Type: framework.TypeBool, Description: "Only show what would run, and why (default false)."},
		},
		Operations: map[logical.Operation]framework.OperationHandler{
			logical.UpdateOperation: newOperation(b.sweep, primaryNode, "sweep", "",
				"Run every due check and rotation.", responses("Progress of the sweep.", map[string]*framework.FieldSchema{
					"due":       number("Number of due checks and rotations."),
					"checked":   number("Checks made."),
					"rotated":   number("Rotations made."),
					"skipped":   number("Integrations skipped because they are paused or held."),
					"failed":    number("Rotations that failed, and checks that could not run or could not be stored."),
					"remaining": number("Unfinished checks and rotations, including those that limit left out."),
					"results":   {Type: framework.TypeSlice, Required: true, Description: "For each integration: name, action, state, reason, due_since."},
				})),
		},
		HelpSynopsis: "Run every due check and rotation now.",
		HelpDescription: `
The engine runs due checks and rotations on its own schedule. A write to this path joins the
running sweep, or starts one. An external scheduler can call this path as often as you like,
because integrations that are not due are skipped.

    vault write -f oracle-financials/sweep
    vault write oracle-financials/sweep dry_run=true
    vault write oracle-financials/sweep limit=100 wait=10
`,
	}
}

// sweep starts a sweep or joins the running one, and returns its progress after the requested wait.
func (b *backend) sweep(ctx context.Context, req request) (*logical.Response, error) {
	limit := get(req.fields, "limit", 0)
	wait := get(req.fields, "wait", time.Duration(0))
	if limit < 0 {
		return nil, usererror.BadRequest("limit must be 0 (for all) or more")
	}
	if wait > maxSweepWait {
		return nil, usererror.BadRequest("wait must be from 0s to %s", clock.Span(maxSweepWait))
	}

	plan := b.engine.DueWork(clock.Now())
	if get(req.fields, "dry_run", false) {
		return sweepAnswer(progressFromPlan(plan, limit)), nil
	}

	// The sweep continues in the background if the wait ends first.
	running := b.sweeper.BeginOrJoin(plan, limit)
	select {
	case <-running.Done():
	case <-time.After(wait):
	case <-ctx.Done():
	}

	// The sweep's progress omits the due jobs that limit left out. Plan again to include them in Remaining.
	progress := running.Progress()
	if limit > 0 {
		progress.Remaining = max(progress.Remaining, progressFromPlan(b.engine.DueWork(clock.Now()), 0).Remaining)
	}
	return sweepAnswer(progress), nil
}

// progressFromPlan converts a sweep's plan to a sweep.Progress in which nothing has run yet. A positive limit caps the number of due items.
func progressFromPlan(plan []sweep.Result, limit int) sweep.Progress {
	var p sweep.Progress
	for _, result := range plan {
		if result.Action == account.ActionSkip {
			p.Skipped++
			p.Results = append(p.Results, result)
			continue
		}
		p.Remaining++
		if limit == 0 || p.Due < limit {
			p.Due++
			p.Results = append(p.Results, result)
		}
	}

	return p
}

func sweepAnswer(p sweep.Progress) *logical.Response {
	rows := make([]any, 0, len(p.Results))
	for _, r := range p.Results {
		row := map[string]any{"name": r.Name, "action": string(r.Action), "state": string(r.State), "reason": r.Reason}
		addTimes(row, map[string]time.Time{"due_since": r.DueSince})
		rows = append(rows, row)
	}

	return &logical.Response{Data: map[string]any{
		"due":       p.Due,
		"checked":   p.Checked,
		"rotated":   p.Rotated,
		"skipped":   p.Skipped,
		"failed":    p.Failed,
		"remaining": p.Remaining,
		"results":   rows,
	}}
}
