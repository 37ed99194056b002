package agent

import "time"

const (
	// The agent is unhealthy if its loop stalls for longer than healthyTicks polling intervals plus healthyGrace. The grace period
	// allows for a machine that is overloaded or was suspended.
	healthyTicks = 3
	healthyGrace = 30 * time.Second

	// jitter is the largest random shift of an agent's polling times, as a fraction of the interval.
	jitter = 0.1

	// shortestInterval is a lower bound on the polling interval that prevents a busy loop. It equals config.MinInterval.
	shortestInterval = time.Second
)

func healthy(ticked time.Time, interval time.Duration, now time.Time) bool {
	return now.Sub(ticked) <= healthyTicks*interval+healthyGrace
}

// nextTick returns the next polling time, skipping any that were missed. Polling times are one interval apart. They are all shifted
// by phase*jitter*interval, so that agents that start together do not poll together. The phase is between 0 and 1.
func nextTick(first time.Time, interval time.Duration, phase float64, now time.Time) time.Time {
	interval = max(interval, shortestInterval)
	start := first.Add(time.Duration(phase * jitter * float64(interval)))
	passed := now.Sub(start) / interval // whole intervals elapsed; rounds to zero if start is still in the future
	return start.Add((passed + 1) * interval)
}
