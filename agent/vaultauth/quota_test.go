package vaultauth_test

import (
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
)

// A quota admits ten requests in each second, as Vault's does.
type quota struct {
	block      time.Duration // block_interval
	retryAfter bool          // enable_rate_limit_response_headers

	mu             sync.Mutex
	window, until  time.Time
	used, refusals int
}

func (q *quota) send() error {
	q.mu.Lock()
	defer q.mu.Unlock()
	now := time.Now()
	if now.Sub(q.window) >= time.Second {
		q.window, q.used = now, 0
	}

	if !now.Before(q.until) {
		q.used++
		if q.used <= 10 {
			return nil
		}
		q.until = q.window.Add(time.Second + q.block)
	}

	q.refusals++
	if q.retryAfter {
		return &vaultauth.QuotaError{RetryAfter: time.Until(q.until)}
	}
	return &vaultauth.QuotaError{}
}

func TestWorkersShareAQuota(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		quota    *quota
		limit    time.Duration
		refusals int
	}{
		{&quota{}, 90 * time.Second, 20},
		{&quota{retryAfter: true}, 90 * time.Second, 15},
		{&quota{block: time.Minute}, 6 * time.Minute, 60},
		{&quota{block: time.Minute, retryAfter: true}, 6 * time.Minute, 15},
	} {
		synctest.Test(t, func(t *testing.T) {
			pacer, start := vaultauth.NewPacer(time.Hour, nil), time.Now()
			var workers sync.WaitGroup
			for range 8 {
				workers.Go(func() {
					for range 75 {
						if err := pacer.Do(t.Context(), test.quota.send); err != nil {
							t.Error(err)
						}
					}
				})
			}
			workers.Wait()

			if took := time.Since(start); took > test.limit || test.quota.refusals > test.refusals {
				t.Errorf("block %s, Retry-After %t: 600 requests took %s, with %d refusals",
					test.quota.block, test.quota.retryAfter, took, test.quota.refusals)
			}
		})
	}
}

func TestPacerGivesUpInTime(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		err      error
		requests int
		limit    time.Duration
	}{
		{&vaultauth.QuotaError{}, 4, 5 * time.Second},
		{&vaultauth.QuotaError{RetryAfter: 3 * time.Second}, 2, 3 * time.Second},
		{&vaultauth.QuotaError{RetryAfter: time.Minute}, 1, 0},
		{errors.New("connection reset"), 1, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			start, requests := time.Now(), 0
			err := vaultauth.NewPacer(5*time.Second, nil).Do(t.Context(), func() error {
				requests++
				return test.err
			})

			if err == nil {
				t.Fatalf("%#v: got nil, want an error", test.err)
			}
			if got, want := vaultauth.IsQuota(err), vaultauth.IsQuota(test.err); got != want {
				t.Errorf("%#v: IsQuota(%v) = %t, want %t", test.err, err, got, want)
			}
			if requests != test.requests {
				t.Errorf("%#v: got %d requests, want %d", test.err, requests, test.requests)
			}
			if took := time.Since(start); took > test.limit {
				t.Errorf("%#v: took %s, want at most %s", test.err, took, test.limit)
			}
		})
	}
}
