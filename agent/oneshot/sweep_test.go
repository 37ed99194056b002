package oneshot_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/oneshot"
)

// progress returns the progress of a sweep that has checked the named integrations.
func progress(due, remaining int, ended ...string) estate.SweepProgress {
	p := estate.SweepProgress{Due: due, Checked: len(ended), Remaining: remaining}
	for _, name := range ended {
		p.Results = append(p.Results, estate.SweptEntry{Name: name, Action: "check"})
	}
	return p
}

const stillRunning = "the sweep was still running when the time limit of the command ended, which --timeout sets: " +
	"it continues in Vault, and the command status shows its result"

// deniedReport fails, which must not stop a sweep.
func deniedReport(context.Context, string, string) (estate.ReportPage, error) {
	return estate.ReportPage{}, fault(engine.Denied)
}

func TestSweep(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		dryRun    bool
		answers   []estate.SweepProgress
		fails     error // returned after the answers
		latency   time.Duration
		want      oneshot.SweepResult
		wantCalls int
		duration  time.Duration
	}{
		"nothing is due": {
			answers: []estate.SweepProgress{progress(0, 0)}, want: oneshot.SweepResult{Started: true, Progress: progress(0, 0)}, wantCalls: 1,
		},
		"polls until nothing remains": {
			answers: []estate.SweepProgress{progress(3, 3), progress(3, 1, "a", "b"), progress(3, 0, "a", "b", "c")}, latency: 10 * time.Second,
			want: oneshot.SweepResult{Started: true, Progress: progress(3, 0, "a", "b", "c")}, wantCalls: 3, duration: 30 * time.Second,
		},
		"pauses between immediate responses": {
			answers: []estate.SweepProgress{progress(3, 3), progress(3, 1, "a", "b"), progress(3, 0, "a", "b", "c")},
			want:    oneshot.SweepResult{Started: true, Progress: progress(3, 0, "a", "b", "c")}, wantCalls: 3, duration: 2 * time.Second,
		},
		"does not follow the next sweep": {
			answers: []estate.SweepProgress{progress(3, 1, "a", "b"), progress(2, 2)}, latency: 10 * time.Second,
			want: oneshot.SweepResult{Started: true, Progress: progress(3, 0, "a", "b")}, wantCalls: 2, duration: 20 * time.Second,
		},
		"a dry run is one request": {
			dryRun: true, answers: []estate.SweepProgress{progress(3, 3)}, want: oneshot.SweepResult{Started: true, Progress: progress(3, 3)}, wantCalls: 1,
		},
		"first request fails": {fails: fault(engine.Denied), want: oneshot.SweepResult{ErrorText: "denied it is"}, wantCalls: 1},
		"later request fails": {
			answers: []estate.SweepProgress{progress(3, 1, "a", "b")}, fails: fault(engine.Sealed), latency: 10 * time.Second,
			want: oneshot.SweepResult{Started: true, Progress: progress(3, 1, "a", "b"), ErrorText: "sealed it is"}, wantCalls: 2, duration: 20 * time.Second,
		},
		"timeout before the first response": {
			answers: []estate.SweepProgress{progress(3, 3)}, latency: 2 * time.Minute,
			want: oneshot.SweepResult{ErrorText: "unreachable it is"}, wantCalls: 1, duration: time.Minute,
		},
		"timeout during the second request": {
			answers: []estate.SweepProgress{progress(3, 1, "a", "b")}, latency: 40 * time.Second,
			want: oneshot.SweepResult{Started: true, Progress: progress(3, 1, "a", "b"), ErrorText: stillRunning}, wantCalls: 2, duration: time.Minute,
		},
		"timeout just after a response": {
			answers: []estate.SweepProgress{progress(3, 1, "a", "b")}, latency: 59900 * time.Millisecond,
			want: oneshot.SweepResult{Started: true, Progress: progress(3, 1, "a", "b"), ErrorText: stillRunning}, wantCalls: 2, duration: time.Minute,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				e := &fakeEngine{report: deniedReport, sweep: func(ctx context.Context, _ string, n int) (estate.SweepProgress, error) {
					if err := delay(ctx, test.latency); err != nil {
						return estate.SweepProgress{}, err
					}
					if n > len(test.answers) && test.fails != nil {
						return estate.SweepProgress{}, test.fails
					}
					return test.answers[min(n, len(test.answers))-1], nil
				}}

				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				start, reported := time.Now(), 0
				swept := oneshot.Sweep(ctx, e, []string{"of"}, test.dryRun, func(estate.SweepProgress) { reported++ })
				test.want.Mount = "of"
				if diff := cmp.Diff([]oneshot.SweepResult{test.want}, swept); diff != "" {
					t.Error(diff)
				}
				if len(e.requests) != test.wantCalls || time.Since(start) != test.duration {
					t.Errorf("%d requests in %s, want %d in %s", len(e.requests), time.Since(start), test.wantCalls, test.duration)
				}

				for _, request := range e.requests {
					want := engine.SweepRequest{Wait: 10 * time.Second}
					if test.dryRun {
						want = engine.SweepRequest{DryRun: true}
					}
					if request != want {
						t.Errorf("asked for %+v, want %+v", request, want)
					}
				}

				if test.want.Started == (reported == 0) {
					t.Errorf("%d progress reports", reported)
				}
			})
		})
	}
}

func TestMountsAreSweptConcurrently(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		e := &fakeEngine{report: deniedReport, sweep: func(ctx context.Context, mount string, _ int) (estate.SweepProgress, error) {
			if mount == "og" {
				return estate.SweepProgress{}, fault(engine.NotFound)
			}
			return progress(1, 0, mount), delay(ctx, 10*time.Second)
		}}

		start := time.Now()
		swept := oneshot.Sweep(t.Context(), e, []string{"of", "og", "oh"}, false, func(estate.SweepProgress) {})

		want := []oneshot.SweepResult{
			{Mount: "of", Started: true, Progress: progress(1, 0, "of")},
			{Mount: "og", ErrorText: "not_found it is"},
			{Mount: "oh", Started: true, Progress: progress(1, 0, "oh")},
		}
		if diff := cmp.Diff(want, swept); diff != "" {
			t.Error(diff)
		}
		if time.Since(start) != 10*time.Second {
			t.Errorf("took %s", time.Since(start))
		}
	})
}
