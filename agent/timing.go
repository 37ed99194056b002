package agent

import "time"

const (
	// The agent is unhealthy if its loop stalls for healthyTicks intervals. healthyGrace adds time for a busy or resumed machine.
	healthyTicks = 3
	healthyGrace = 30 * time.Second

	// jitter is the fraction of an interval over which the ticks of different agents are spread.
	jitter = 0.1

	// shortestInterval equals config.MinInterval and prevents a busy loop.
	shortestInterval = time.Second
)

func healthy(ticked time.Time, interval time.Duration, now time.Time) bool {
	return now.Sub(ticked) <= healthyTicks*interval+healthyGrace
}

// nextTick returns the time of the next tick, skipping any that were missed. Ticks come at whole intervals after the first tick,
// delayed by phase*jitter of an interval. The phase is between 0 and 1.
func nextTick(first time.Time, interval time.Duration, phase float64, now time.Time) time.Time {
	interval = max(interval, shortestInterval)
	start := first.Add(time.Duration(phase * jitter * float64(interval)))
	passed := now.Sub(start) / interval // whole intervals elapsed; rounds to zero if start is still in the future
	return start.Add((passed + 1) * interval)
}
