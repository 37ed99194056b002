// Package clock provides helpers for comparing, storing and formatting times.
package clock

import (
	"fmt"
	"time"
)

// MaxStep is the largest backward jump of the clock that is tolerated. A stored time that lies further in the future is not trusted.
const MaxStep = 5 * time.Minute

// Now returns the current time in UTC without a monotonic reading, so that storing it does not change it.
func Now() time.Time { return time.Now().UTC().Round(0) }

// Earlier returns the earlier of a and b.
func Earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

// Later returns the later of a and b.
func Later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// Stamp formats t as RFC 3339 in UTC, for responses and messages.
func Stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// Span formats d for people, in the largest unit that divides it evenly: 90s, 15m, 36h or 14d. It drops fractions of a second.
func Span(d time.Duration) string {
	const day = 24 * time.Hour
	switch d = d.Truncate(time.Second); {
	case d == 0:
		return "0s"
	case d%day == 0:
		return fmt.Sprintf("%dd", d/day)
	case d%time.Hour == 0:
		return fmt.Sprintf("%dh", d/time.Hour)
	case d%time.Minute == 0:
		return fmt.Sprintf("%dm", d/time.Minute)
	}
	return fmt.Sprintf("%ds", d/time.Second)
}
