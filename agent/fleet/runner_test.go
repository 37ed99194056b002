package fleet

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// oneSecondTasks returns n tasks for each pod.
func oneSecondTasks(n int, pods ...string) []Task {
	var tasks []Task
	for _, pod := range slices.Repeat(pods, n) {
		tasks = append(tasks, Task{Pod: pod, Run: func(ctx context.Context, _ bool) Result {
			if !clock.Sleep(ctx, time.Second) {
				return Failure(ctx.Err())
			}
			return Result{Outcome: Done}
		}})
	}
	return tasks
}

func TestRunnerObeysConcurrencyLimits(t *testing.T) {
	t.Parallel()
	for pods, want := range map[string]time.Duration{"a": 2, "a https://A:443": 4, "a b": 2, "a b c d": 4} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			Runner{Limits: ConcurrencyLimits{MaxConcurrentTasks: 4, MaxConcurrentTasksPerPod: 2}}.Run(t.Context(), oneSecondTasks(4, strings.Fields(pods)...))
			if got := time.Since(start); got != want*time.Second {
				t.Errorf("pods %s took %s, want %d seconds", pods, got, want)
			}
		})
	}
}

func TestInterruptedRunReportsUnfinishedTasks(t *testing.T) {
	t.Parallel()
	for done, code := range []int{ExitNoneSucceeded, ExitSomeSucceeded, ExitSomeSucceeded, ExitAllSucceeded} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Duration(done)*time.Second+time.Millisecond)
			defer cancel()
			report := Report{Results: Runner{}.Run(ctx, oneSecondTasks(3, "a"))}
			if counts := report.counts(); counts[Done] != done || counts[Unfinished] != 3-done || report.ExitCode() != code {
				t.Errorf("after %d seconds: %v, exit code %d", done, counts, report.ExitCode())
			}
		})
	}
}

func TestRunnerRetriesOnlyAfterRateLimit(t *testing.T) {
	t.Parallel()
	var throttled engine.Fault
	throttled.Throttled = true

	for _, test := range []struct {
		fault    engine.Fault
		lasts    time.Duration
		want     Outcome
		attempts int
	}{
		{throttled, time.Minute, Done, 6},
		{throttled, time.Hour, Failed, 6},
		{engine.Fault{Text: "HTTP 429"}, time.Second, Failed, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			start, attempts := time.Now(), 0
			results := Runner{}.Run(t.Context(), []Task{{Run: func(context.Context, bool) Result {
				attempts++
				if time.Since(start) < test.lasts {
					return Failure(&test.fault)
				}
				return Result{Outcome: Done}
			}}})
			if results[0].Outcome != test.want || attempts != test.attempts {
				t.Errorf("%+v: %s after %d attempts", test, results[0].Outcome, attempts)
			}
		})
	}
}

func TestThrottledTaskWaitsWhileOthersSucceed(t *testing.T) {
	t.Parallel()
	var throttled engine.Fault
	throttled.Throttled = true

	for lasts, want := range map[time.Duration]Outcome{5 * time.Minute: Done, time.Hour: Failed} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			unlucky := Task{Pod: "a", Run: func(context.Context, bool) Result {
				if time.Since(start) < lasts {
					return Failure(&throttled)
				}
				return Result{Outcome: Done}
			}}

			runner := Runner{Limits: ConcurrencyLimits{MaxConcurrentTasks: 2, MaxConcurrentTasksPerPod: 2}}
			results := runner.Run(t.Context(), append([]Task{unlucky}, oneSecondTasks(300, "a")...))

			if got := results[0].Outcome; got != want {
				t.Errorf("throttled for %s, while others succeed for 5m: got %s, want %s", lasts, got, want)
			}
		})
	}
}

func TestRerunStartsWithUnfinishedTasks(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		statuses := []estate.Status{{Name: "a"}, {Name: "b"}, {Name: "c"}}
		for range statuses {
			ctx, cancel := context.WithTimeout(t.Context(), 1500*time.Millisecond)
			Runner{}.Run(ctx, Tasks(statuses, func(ctx context.Context, s estate.Status, _ bool) Result {
				if clock.Sleep(ctx, time.Second) {
					statuses[s.Name[0]-'a'].LastRotation = new(time.Now())
				}
				return Result{Outcome: Done}
			}))
			cancel()
		}

		if i := slices.IndexFunc(statuses, func(s estate.Status) bool { return s.LastRotation == nil }); i >= 0 {
			t.Errorf("three runs with time for one rotation each never reached %s", statuses[i].Name)
		}
	})
}
