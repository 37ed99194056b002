// Package clock reads the two clocks of a machine, and provides helpers for comparing and formatting times.
//
// The wall clock can step back or forward, and the monotonic clock stops while a machine is suspended. Go compares two results of time.Now
// by the monotonic clock alone, which hides a step. So the product reads the time only here, and the linter forbids time.Now in it:
//
//   - A time that may be stored, or that decides when something is due, comes from Now.
//   - Monotonic only measures waits.
//   - A credential's life ends by whichever clock is first; see Left.
package clock

import (
	"fmt"
	"regexp"
	"time"
)

// MaxStep is the largest backward jump of the clock that is tolerated. A stored time that lies further in the future is not trusted.
const MaxStep = 5 * time.Minute

// Now returns the current time in UTC without a monotonic reading, so that storing it does not change how it compares.
func Now() time.Time { return Wall(time.Now()) }

// Monotonic returns the current time with a monotonic reading, which no step of the wall clock affects. Store it only after Wall.
func Monotonic() time.Time { return time.Now() }

// Wall returns t in UTC without its monotonic reading.
func Wall(t time.Time) time.Time { return t.UTC().Round(0) }

// Left returns the time from now until end by the monotonic clock or the wall clock, whichever is less. Both come from Monotonic.
func Left(end, now time.Time) time.Duration { return min(end.Sub(now), Wall(end).Sub(now)) }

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

// The formats of a day and of a time in UTC for people.
const (
	DateLayout = "2 Jan 2006"
	Layout     = DateLayout + ", 15:04"
)

// Readable formats t for people.
func Readable(t time.Time) string { return t.UTC().Format(Layout) + " UTC" }

// StampOrCommand matches the times that Stamp has written into a message, and the commands, which stand in backticks.
var StampOrCommand = regexp.MustCompile(`\b\d{4}-\d{2}-\d{2}T\d{2}:\d{2}:\d{2}Z|` + "`[^`]+`")

// ReadableIn returns a message with its times formatted for people. A time inside a command stays as it is.
func ReadableIn(message string) string {
	return StampOrCommand.ReplaceAllStringFunc(message, func(match string) string {
		at, err := time.Parse(time.RFC3339, match)
		if err != nil {
			return match
		}
		return Readable(at)
	})
}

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
