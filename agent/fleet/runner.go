package fleet

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/oneshot"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// Task is the work of a bulk command for one integration, directory or signer.
type Task struct {
	Mount string
	Name  string
	Pod   string // the URL of the pod that the task sends requests to, if any

	// LastRotationAt is the time of the integration's last rotation. Tasks with earlier times start first, so that a rerun begins with the
	// work that remains.
	LastRotationAt time.Time

	// Run does the work. If dryRun is set, it must neither change anything nor cause a login, and returns Planned instead of
	// Done. It must be safe to repeat. The runner fills in the mount, name and pod of the result.
	Run func(ctx context.Context, dryRun bool) Result
}

// ConcurrencyLimits are the numbers of tasks that may run at once.
type ConcurrencyLimits struct {
	MaxConcurrentTasks       int `json:"max_concurrent_checks"`
	MaxConcurrentTasksPerPod int `json:"max_concurrent_checks_per_host"`
}

// ReadLimits returns the lowest concurrency limits that any of the mounts has configured, capped at 8 tasks in total and 4 per pod.
// It ignores a mount whose configuration the caller may not read. If the read fails for another reason, it assumes the lowest limits.
func ReadLimits(ctx context.Context, e *engine.Client, mounts []string) ConcurrencyLimits {
	limits := ConcurrencyLimits{MaxConcurrentTasks: 8, MaxConcurrentTasksPerPod: 4}
	for _, mount := range mounts {
		configured := limits
		switch err := e.Read(ctx, mount, "config", nil, &configured); {
		case err == nil:
			limits = ConcurrencyLimits{
				min(limits.MaxConcurrentTasks, configured.MaxConcurrentTasks),
				min(limits.MaxConcurrentTasksPerPod, configured.MaxConcurrentTasksPerPod),
			}
		case !engine.IsKind(err, engine.Denied, engine.NotFound):
			return ConcurrencyLimits{MaxConcurrentTasks: 1, MaxConcurrentTasksPerPod: 1}
		}
	}

	return limits
}

// Runner runs tasks. The zero value runs one task at a time.
type Runner struct {
	Limits   ConcurrencyLimits
	DryRun   bool
	Progress func(name string) // if not nil, called after each task, possibly concurrently
}

// Run returns one result for each task, in the order of the tasks. A task that fails does not stop the others, and each pod has
// its own queue. After ctx ends, no further task starts.
func (r Runner) Run(ctx context.Context, tasks []Task) []Result {
	byPod := map[string][]int{}
	for i, task := range tasks {
		byPod[estate.PodHostPort(task.Pod)] = append(byPod[estate.PodHostPort(task.Pod)], i)
	}

	// Each pod has Limits.MaxConcurrentTasksPerPod workers. They all share the semaphore slots, which enforces Limits.MaxConcurrentTasks.
	results := make([]Result, len(tasks))
	slots := make(chan struct{}, max(r.Limits.MaxConcurrentTasks, 1))
	var workers sync.WaitGroup
	for _, indexes := range byPod {
		// The oldest rotation comes first, so that a rerun begins with the work that remains.
		slices.SortStableFunc(indexes, func(a, b int) int { return tasks[a].LastRotationAt.Compare(tasks[b].LastRotationAt) })
		queue := make(chan int, len(indexes))
		for _, i := range indexes {
			queue <- i
		}
		close(queue)

		var successes atomic.Int64
		for range max(r.Limits.MaxConcurrentTasksPerPod, 1) {
			workers.Go(func() {
				for i := range queue {
					results[i] = r.runWithBackoff(ctx, tasks[i], slots, &successes)
					results[i].Mount = tasks[i].Mount
					results[i].Name = tasks[i].Name
					results[i].Pod = oracle.Host(tasks[i].Pod)
				}
			})
		}
	}

	workers.Wait()
	return results
}

// The delay before retrying a rate-limited task doubles from firstBackoff to lastBackoff. The delays add up to more than a minute, which is
// enough for an identity domain's rate limit to reset.
const (
	firstBackoff = 2 * time.Second
	lastBackoff  = 32 * time.Second
)

// runWithBackoff runs a task, and retries it after Oracle's 429. Waiting for a retry does not delay the tasks for other pods. The
// counter holds the successes of the pod's tasks. While it grows, other tasks use up the rate limit, so this one does not give up.
func (r Runner) runWithBackoff(ctx context.Context, task Task, slots chan struct{}, successes *atomic.Int64) Result {
	if r.Progress != nil && ctx.Err() == nil {
		defer r.Progress(task.Name)
	}

	seen := successes.Load()
	for delay := firstBackoff; ; delay *= 2 {
		slots <- struct{}{}
		result := r.runOnce(ctx, task)
		<-slots
		if result.Outcome.Succeeded() {
			successes.Add(1)
			return result
		}

		if latest := successes.Load(); delay > lastBackoff && latest > seen {
			seen = latest
			delay = firstBackoff
		}
		if !result.throttledByOracle || delay > lastBackoff || !clock.Sleep(ctx, delay) {
			return result
		}
	}
}

func (r Runner) runOnce(ctx context.Context, task Task) Result {
	if ctx.Err() != nil {
		return Resultf(Unfinished, "not started, because %s: run the command again", oneshot.WhyEnded(ctx))
	}
	result := task.Run(ctx, r.DryRun)
	if result.Outcome == Unfinished && ctx.Err() != nil {
		result.Message = "the result is not known, because " + oneshot.WhyEnded(ctx) + ": run the command again"
	}
	return result
}
