package agent

import (
	"context"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

const (
	// maxConcurrentPolls limits the load that many mounts put on one Vault.
	maxConcurrentPolls = 8

	// slotTimeout is how long a poll counts against maxConcurrentPolls. A slower poll keeps running but no longer counts, so that
	// hanging mounts do not block the other mounts.
	slotTimeout = 5 * time.Second

	// requestTimeout limits one request. The engine's own deadline is 45 seconds.
	requestTimeout = time.Minute

	// loginGrace is the time that a new session gets to log in to Vault. During that time a denied poll is retried, with delays from
	// minRetryDelay to maxRetryDelay. Fast retries are cheap, because a poll without a token fails before it sends a request to Vault.
	loginGrace    = 10 * time.Second
	minRetryDelay = 100 * time.Millisecond
	maxRetryDelay = time.Second
)

// poll reads a mount's report, starts its due work and records the result.
func (a *Agent) poll(ctx context.Context, g *configGeneration, slots chan struct{}, t pollTarget) {
	select {
	case slots <- struct{}{}:
	case <-ctx.Done():
		return
	}
	release := sync.OnceFunc(func() { <-slots })
	defer release()
	timer := time.AfterFunc(slotTimeout, release)
	defer timer.Stop()

	result := readAndSweepWithRetry(ctx, g.session, t)
	if ctx.Err() != nil {
		return // the poll was cancelled, so do not record its error as a fault of the mount
	}
	a.storeAndLogPoll(g, t.mount, result)
}

// readAndSweepWithRetry calls readReportAndSweepIfDue, and retries a denied poll while the session may still be logging in to Vault.
func readAndSweepWithRetry(ctx context.Context, conn *vaultSession, t pollTarget) pollResult {
	for pause := minRetryDelay; ; pause = min(2*pause, maxRetryDelay) {
		result := readReportAndSweepIfDue(ctx, conn.Engine, t)
		result.at = clock.Monotonic()
		if !mayBeDeniedBeforeLogin(result, conn.startedAt) || !clock.Sleep(ctx, pause) {
			return result
		}
	}
}

// mayBeDeniedBeforeLogin reports whether a poll may have been denied only because the session has not logged in yet.
func mayBeDeniedBeforeLogin(result pollResult, sessionStartedAt time.Time) bool {
	return kindOf(result.readReportErr) == engine.Denied && result.at.Sub(sessionStartedAt) < loginGrace
}

// readReportAndSweepIfDue reads the complete report, and starts a sweep if the report shows due work. A needless sweep would list every paused
// or held integration in Vault's audit log.
func readReportAndSweepIfDue(ctx context.Context, conn Engine, t pollTarget) pollResult {
	pages, err := readReport(ctx, conn, t)
	if err != nil {
		return pollResult{readReportErr: err}
	}

	backlog := pages[len(pages)-1].Sweep
	if backlog.DueCount == 0 {
		return pollResult{pages: pages, noWorkDue: true}
	}

	sweepCtx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	_, sweepErr := conn.Sweep(sweepCtx, t.mount, engine.SweepRequest{})

	// The report shows overdue work, which the sweep has just started. Read the report again, so that this work is not announced as late.
	if sweepErr == nil && time.Duration(backlog.LagSeconds)*time.Second > account.OverdueDelay {
		pages, err = readReport(ctx, conn, t)
	}
	return pollResult{pages: pages, readReportErr: err, startSweepErr: sweepErr}
}

func readReport(ctx context.Context, conn Engine, t pollTarget) ([]estate.ReportPage, error) {
	return engine.ReadAllPages(t.lastReportRevision, func(since, after string) (estate.ReportPage, error) {
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		defer cancel()
		return conn.ReadStatusReport(ctx, t.mount, since, after)
	})
}

// storeAndLogPoll applies the result of a poll and logs the changes.
func (a *Agent) storeAndLogPoll(g *configGeneration, mount string, result pollResult) {
	for _, entry := range a.storePollResult(g, mount, result) {
		a.options.Log.Log(entry.level, entry.message, append([]any{"mount", mount}, entry.args...)...)
	}
}

// storePollResult stores the result of a poll and returns the changes to log. It does nothing if a reload has replaced the configuration g.
func (a *Agent) storePollResult(g *configGeneration, mount string, result pollResult) []mountChangeLogEntry {
	a.mu.Lock()
	defer a.mu.Unlock()

	if a.generation != g {
		return nil
	}

	for i, before := range a.mounts {
		if before.mount.Path != mount {
			continue
		}
		after := before.afterPoll(result)
		a.mounts[i] = after
		a.updatedAt = result.at
		a.ready = a.ready || snapshot(a.mounts, a.updatedAt).AllMountsEverRead()
		return logEntriesForChanges(before, after)
	}

	return nil
}
