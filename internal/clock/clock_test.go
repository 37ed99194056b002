package clock_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/clock/clocktest"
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

func TestReadableInLeavesCommandsAlone(t *testing.T) {
	t.Parallel()
	const command = "`vault patch m/integrations/gl password_set_time=2027-01-09T06:05:00Z`"
	got := clock.ReadableIn("It expires on 2027-01-09T06:05:00Z, so run " + command + ".")
	if want := "It expires on 9 Jan 2027, 06:05 UTC, so run " + command + "."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestNowShowsStepOfWallClock(t *testing.T) {
	t.Parallel()
	stored := clock.Now()

	later := clocktest.Stepped(t, clock.Monotonic(), -9*time.Hour)

	if !stored.After(later.Add(clock.MaxStep)) {
		t.Errorf("got %v after %v, want the stored time to lie in the future", later, stored)
	}
}
