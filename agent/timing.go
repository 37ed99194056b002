package agent

import "time"

const (
	// The agent is unhealthy after healthyTicks intervals without a tick, plus healthyGrace for a busy or resumed machine.
	healthyTicks = 3
	healthyGrace = 30 * time.Second

	// jitter is the fraction of an interval over which the ticks of different agents are spread.
	jitter = 0.1

	// shortestInterval equals config.MinInterval and prevents a busy loop.
	shortestInterval = time.Second
)

// healthy reports whether the last tick is recent enough.
func healthy(ticked time.Time, interval time.Duration, now time.Time) bool {
	return now.Sub(ticked) <= healthyTicks*interval+healthyGrace
}

// nextTick returns the time of the first tick after now. Ticks follow first at whole intervals, offset by phase (0 to 1). Missed
// ticks are skipped.
func nextTick(first time.Time, interval time.Duration, phase float64, now time.Time) time.Time {
	interval = max(interval, shortestInterval)
	start := first.Add(time.Duration(phase * jitter * float64(interval)))
	passed := now.Sub(start) / interval // also zero if now is before start
	return start.Add((passed + 1) * interval)
}
