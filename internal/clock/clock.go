// Package clock provides helpers for comparing, storing and formatting times.
package clock

import (
	"fmt"
	"regexp"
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
