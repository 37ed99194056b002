package clock_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

func TestSpanUsesTheLargestWholeUnit(t *testing.T) {
	t.Parallel()
	for d, want := range map[time.Duration]string{
		0: "0s", 90 * time.Second: "90s", 15*time.Minute + time.Millisecond: "15m", 36 * time.Hour: "36h", 14 * 24 * time.Hour: "14d",
	} {
		if got := clock.Span(d); got != want {
			t.Errorf("Span(%v) = %s, want %s", d, got, want)
		}
	}
}
