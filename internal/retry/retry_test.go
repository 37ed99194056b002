package retry_test

import (
	"math"
	"net/http"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/retry"
)

func TestBackoffDoublesUpToTheLongestDelay(t *testing.T) {
	for failures, want := range map[int]time.Duration{0: 3, 1: 3, 2: 6, 3: 12, 4: 20, math.MaxInt: 20} {
		if got := retry.Backoff(3, 20, failures); got != want {
			t.Errorf("got %v after %d failures, want %v", got, failures, want)
		}
	}
}

func TestJitterTakesUpToAQuarter(t *testing.T) {
	for random, want := range map[float64]time.Duration{0: time.Minute, 1: 45 * time.Second} {
		if got := retry.Jittered(time.Minute, random); got != want {
			t.Errorf("got %v for %v, want %v", got, random, want)
		}
	}
}

func TestRetryAfterIsSecondsOrADate(t *testing.T) {
	now := time.Date(2027, 1, 8, 12, 0, 0, 0, time.UTC)
	for value, want := range map[string]time.Duration{
		"":                              0,
		"soon":                          0,
		"-5":                            0,
		"90":                            90 * time.Second,
		"99999999999999999999":          math.MaxInt32 * time.Second,
		"Fri, 08 Jan 2027 12:02:00 GMT": 2 * time.Minute,
		"Fri, 08 Jan 2027 11:00:00 GMT": 0,
	} {
		if got := retry.After(http.Header{"Retry-After": {value}}, now); got != want {
			t.Errorf("got %v for %q, want %v", got, value, want)
		}
	}
}
