// Package clocktest provides timers for tests that use testing/synctest, and steps of the wall clock.
package clocktest

import "time"

// After is like time.After, but does not start a timer if d <= 0. Go 1.26's race detector crashes when several already expired
// timers fire at once in a synctest bubble, because they share one race context.
func After(d time.Duration) <-chan time.Time {
	if d > 0 {
		return time.After(d)
	}
	now := make(chan time.Time, 1)
	now <- time.Now()
	return now
}
