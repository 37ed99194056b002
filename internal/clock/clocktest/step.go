// Package clocktest simulates steps of the wall clock.
package clocktest

import (
	"testing"
	"time"
	"unsafe"
)

// Stepped returns what time.Now would return at the instant now if the wall clock had been moved by step. The monotonic reading stays, as
// after a correction by NTP or a suspension. Fake time has no such reading, so now must be a real time.
func Stepped(t *testing.T, now time.Time, step time.Duration) time.Time {
	t.Helper()

	// Package time can only move both readings together, so undo the change of the monotonic one, which is the second field.
	stepped := now.Add(step)
	fields := (*struct{ wall, monotonic int64 })(unsafe.Pointer(&stepped)) //nolint:gosec // G103: the result is checked below
	fields.monotonic -= int64(step)

	if stepped.Sub(now) != 0 || stepped.Round(0).Sub(now.Round(0)) != step {
		t.Fatalf("cannot step the clock from %v: got %v, want the same monotonic reading", now, stepped)
	}
	return stepped
}
