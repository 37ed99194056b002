package account_test

import (
	"encoding/json"
	"math"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/internal/propertytest"
)

func TestRetryBacksOffAndStops(t *testing.T) {
	t.Parallel()
	var r account.BackoffState
	now := accounttest.Start
	for n, want := range []time.Duration{1, 2, 4, 8, 16, 32, 64, 128, 256} {
		r = r.AfterFailure(now, 1)
		at, ok := r.NextAttemptAt(now)

		wantRetry := account.BackoffState{Failures: n + 1, NotBefore: now.Add(want * time.Minute)}
		if diff := cmp.Diff(wantRetry, r); diff != "" {
			t.Errorf("retry after failure %d (-want +got):\n%s", n+1, diff)
		}
		if !ok || !at.Equal(wantRetry.NotBefore) {
			t.Errorf("after failure %d: Due = %v, %v, want %v, true", n+1, at, ok, wantRetry.NotBefore)
		}
		now = at
	}

	r = r.AfterFailure(now, 1)
	if at, ok := r.NextAttemptAt(now); ok || !at.IsZero() {
		t.Errorf("after the last failure: Due = %v, %v, want the zero time, false", at, ok)
	}
	if !r.Stopped {
		t.Error("after the last failure: Stopped = false, want true")
	}
	if r.Failures != account.MaxRotationRetries {
		t.Errorf("after the last failure: Failures = %d, want %d", r.Failures, account.MaxRotationRetries)
	}
	if at, ok := r.NextAttemptAt(now.Add(account.MaxPeriod)); ok {
		t.Errorf("stopped, it is tried again at %v", at)
	}
}

// After the retries have stopped, the delay stays at six hours, however many failures follow.
func TestRetryDelaysAreBounded(t *testing.T) {
	t.Parallel()
	for _, failures := range []int{account.MaxRotationRetries, 100, math.MaxInt32} {
		r := account.BackoffState{Failures: failures}.AfterFailure(accounttest.Start, 1)
		if delay := r.NotBefore.Sub(accounttest.Start); delay != 6*time.Hour || !r.Stopped || r.Failures != failures+1 {
			t.Errorf("after %d failures: %v, %+v", failures, delay, r)
		}
	}
}

func TestRetryJitter(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		jitter float64
		want   time.Duration
	}{
		"the least":    {account.MinRetryJitter, 45 * time.Second},
		"none":         {1, time.Minute},
		"the most":     {account.MaxRetryJitter, 75 * time.Second},
		"less":         {0.7499, time.Minute},
		"more":         {1.2501, time.Minute},
		"nothing":      {0, time.Minute},
		"negative":     {-1, time.Minute},
		"endless":      {math.Inf(1), time.Minute},
		"not a number": {math.NaN(), time.Minute},
	} {
		if got := (account.BackoffState{}).AfterFailure(accounttest.Start, test.jitter).NotBefore.Sub(accounttest.Start); got != test.want {
			t.Errorf("%s: the delay is %v, want %v", name, got, test.want)
		}
	}
}

func TestRetryDue(t *testing.T) {
	t.Parallel()
	const longest = 6*time.Hour*5/4 + 5*time.Minute // with the most jitter and the allowed clock skew
	for name, test := range map[string]struct {
		retry account.BackoffState
		want  time.Time
	}{
		"what never failed is due now": {account.BackoffState{}, accounttest.Start},
		"a delay that has passed":      {account.BackoffState{Failures: 1, NotBefore: accounttest.Start.Add(-time.Hour)}, accounttest.Start},
		"a delay": {
			account.BackoffState{Failures: 1, NotBefore: accounttest.Start.Add(time.Second)}, accounttest.Start.Add(time.Second),
		},
		"the longest delay, by a clock a bit ahead": {
			account.BackoffState{Failures: 1, NotBefore: accounttest.Start.Add(longest)}, accounttest.Start.Add(longest),
		},
		"a delay that a clock stored that was ahead": {account.BackoffState{Failures: 1, NotBefore: accounttest.Start.Add(longest + 1)}, accounttest.Start},
	} {
		if at, ok := test.retry.NextAttemptAt(accounttest.Start); !ok || !at.Equal(test.want) {
			t.Errorf("%s: %v, %v, want %v", name, at, ok, test.want)
		}
	}
}

func TestRetryJSON(t *testing.T) {
	t.Parallel()
	text, err := json.Marshal(account.BackoffState{Failures: 2, NotBefore: accounttest.Start, Stopped: true})
	if want := `{"failures":2,"not_before":"2026-03-02T06:00:00Z","stopped":true}`; err != nil || string(text) != want {
		t.Errorf("stored as %s, %v, want %s", text, err, want)
	}
	if text, err := json.Marshal(account.BackoffState{}); err != nil || string(text) != "{}" {
		t.Errorf("nothing is stored as %s, %v", text, err)
	}
	if in := (account.BackoffState{}).AfterFailure(accounttest.Start.In(time.FixedZone("", 3600)), 1); in.NotBefore.Location() != time.UTC {
		t.Errorf("stored in %v", in.NotBefore.Location())
	}
}

// With any jitter, each delay is longer than the previous one until it nears the limit, and retries stop after ten failures.
func TestRetryProperties(t *testing.T) {
	t.Parallel()
	propertytest.Check(t, func(rt *rapid.T) {
		var r account.BackoffState
		now, before := accounttest.Start, time.Duration(0)
		for r.Failures < 20 {
			failures := r.Failures
			r = r.AfterFailure(now, rapid.Float64Range(account.MinRetryJitter, account.MaxRetryJitter).Draw(rt, "jitter"))
			delay := r.NotBefore.Sub(now)
			if delay <= before && before < 4*time.Hour {
				rt.Fatalf("failure %d waits %v after one of %v", r.Failures, delay, before)
			}
			if delay < 45*time.Second || delay > 450*time.Minute {
				rt.Fatalf("delay after failure %d = %v, want from 45s to 7h30m", r.Failures, delay)
			}
			if r.Failures != failures+1 {
				rt.Fatalf("Failures = %d, want %d", r.Failures, failures+1)
			}
			if want := r.Failures >= 10; r.Stopped != want {
				rt.Fatalf("Stopped after failure %d = %v, want %v", r.Failures, r.Stopped, want)
			}

			now, before = r.NotBefore, delay
		}
	})
}
