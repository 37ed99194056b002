package agent

import (
	"context"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// Run polls the mounts until ctx ends, then waits for its goroutines. A mount that hangs does not delay the others.
func (a *Agent) Run(ctx context.Context) error {
	var work sync.WaitGroup
	defer work.Wait()

	var session *vaultSession
	stop := func() {} // stops the current Vault session when a reload replaces it
	for ctx.Err() == nil {
		g := a.currentGeneration()
		if session != g.session {
			stop()
			g.session.startedAt = clock.Monotonic()
			session = g.session
			stop = start(ctx, &work, g.session.KeepTokenValid)
		}
		a.runPollLoop(ctx, g, &work)
	}

	return nil
}

// start calls run in a goroutine and returns a function that cancels it.
func start(ctx context.Context, work *sync.WaitGroup, run func(context.Context)) (stop context.CancelFunc) {
	ctx, stop = context.WithCancel(ctx)
	work.Go(func() { run(ctx) })
	return stop
}

// runPollLoop polls the mounts at every interval until ctx ends or a reload replaces the configuration g. It then cancels running polls.
func (a *Agent) runPollLoop(ctx context.Context, g *configGeneration, work *sync.WaitGroup) {
	ctx, end := context.WithCancel(ctx)
	defer end()

	slots := make(chan struct{}, maxConcurrentPolls)
	first := clock.Monotonic()
	for now := first; ; now = clock.Monotonic() {
		for _, mount := range a.claimIdleMounts(g, now) {
			work.Go(func() { a.poll(ctx, g, slots, mount) })
		}

		select {
		case <-time.After(nextTick(first, g.config.Interval, a.pollOffsetFraction, now).Sub(now)):
		case <-g.replaced:
			return
		case <-ctx.Done():
			return
		}
	}
}

// claimIdleMounts returns the mounts that have no running poll, and sets their isPolling flag.
func (a *Agent) claimIdleMounts(g *configGeneration, now time.Time) []pollTarget {
	a.mu.Lock()
	defer a.mu.Unlock()

	if a.generation != g {
		return nil
	}

	a.lastTick = now
	var targets []pollTarget
	for i, m := range a.mounts {
		if !m.isPolling {
			a.mounts[i].isPolling = true
			targets = append(targets, pollTarget{mount: m.mount.Path, lastReportRevision: m.mount.Revision})
		}
	}
	return targets
}

// pollTarget is a mount to poll.
type pollTarget struct {
	mount              string
	lastReportRevision string // revision of the last complete report, or empty
}
