package clock_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

func TestSleepEndsWithItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), 90*time.Second)
		defer cancel()

		if slept := clock.Sleep(ctx, time.Minute); !slept || time.Since(start) != time.Minute {
			t.Errorf("got %t after %v, want true after a minute", slept, time.Since(start))
		}
		if slept := clock.Sleep(ctx, time.Minute); slept || time.Since(start) != 90*time.Second {
			t.Errorf("got %t after %v, want false at the deadline", slept, time.Since(start))
		}
		for range 20 { // a select would choose at random
			if clock.Sleep(ctx, 0) {
				t.Fatal("got true for no wait after the deadline, want false")
			}
		}
	})
}
