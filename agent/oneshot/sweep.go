package oneshot

import (
	"context"
	"slices"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

const (
	// sweepWait is how long the engine may wait for the sweep before it responds. The engine accepts no larger value.
	sweepWait = 10 * time.Second
	// sweepPollInterval is the shortest interval between two requests for a sweep's progress.
	sweepPollInterval = time.Second
)

// SweepResult is the result of one mount's sweep.
type SweepResult struct {
	Mount     string
	Progress  estate.SweepProgress // valid only if Started is set
	Started   bool
	ErrorText string // why the sweep did not finish, or empty if it did
}

// Sweep sweeps all mounts concurrently, and waits until they finish. It calls report with each mount's progress.
func Sweep(ctx context.Context, e Engine, mounts []string, dryRun bool, report func(estate.SweepProgress)) []SweepResult {
	swept := make([]SweepResult, len(mounts))
	var running sync.WaitGroup
	for i, mount := range mounts {
		running.Go(func() { swept[i] = sweep(ctx, e, mount, dryRun, report) })
	}
	running.Wait()
	return swept
}

// sweep starts a sweep of one mount, and repeats its request until that sweep has ended. It calls report with each answer.
func sweep(ctx context.Context, e Engine, mount string, dryRun bool, report func(estate.SweepProgress)) SweepResult {
	swept := SweepResult{Mount: mount}

	// A sweep's response does not show the engine's age. Any other fault of the report must not keep a due rotation from starting.
	if _, err := e.ReadStatusReport(ctx, mount, "", engine.AfterAll); engine.IsKind(err, engine.TooOld) {
		swept.ErrorText = err.Error()
		return swept
	}

	request := engine.SweepRequest{Wait: sweepWait}
	if dryRun {
		request = engine.SweepRequest{DryRun: true}
	}

	for {
		begun := clock.Monotonic()
		progress, err := e.Sweep(ctx, mount, request)
		if err != nil {
			swept.ErrorText = unfinishedSweepMessage(ctx, swept.Started, err)
			return swept
		}
		if swept.Started && !sameSweep(swept.Progress, progress) {
			swept.Progress.Remaining = 0 // our sweep ended between two requests, and this response describes a new sweep
			return swept
		}

		swept.Started = true
		swept.Progress = progress
		report(progress)
		if dryRun || progress.Remaining == 0 {
			return swept
		}
		if !clock.Sleep(ctx, sweepPollInterval-time.Since(begun)) {
			swept.ErrorText = unfinishedSweepMessage(ctx, true, ctx.Err())
			return swept
		}
	}
}

func unfinishedSweepMessage(ctx context.Context, started bool, err error) string {
	if started && ctx.Err() != nil {
		return "the sweep was still running when " + WhyEnded(ctx) + ": it continues in Vault, and the command status shows its result"
	}
	return err.Error()
}

// sameSweep reports whether two responses describe the same sweep. A sweep never drops a result, so if the later response lacks a
// result from the earlier response, a new sweep has started.
func sameSweep(before, now estate.SweepProgress) bool {
	for _, result := range before.Results {
		if !slices.ContainsFunc(now.Results, func(r estate.SweptEntry) bool { return r.Name == result.Name }) {
			return false
		}
	}
	return true
}
