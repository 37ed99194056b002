// Package gctune tunes the garbage collector, so that a small heap is collected seldom and a large heap holds little garbage.
package gctune

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// A Limit makes the collector run once the garbage exceeds both Bytes and Percent of the live heap.
type Limit struct {
	Bytes   uint64
	Percent int
}

// Apply adjusts the garbage collector's target now and after each collection, unless GOGC is set.
func (l Limit) Apply() {
	if os.Getenv("GOGC") == "" {
		l.applyUntilCollected()
	}
}

// applyUntilCollected sets the target for the next garbage collection, and registers a cleanup to run itself again afterwards.
func (l Limit) applyUntilCollected() {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	debug.SetGCPercent(l.percentOf(live[0].Value.Uint64()))
	runtime.AddCleanup(new([2]uint64), Limit.applyUntilCollected, l)
}

// percentOf returns the GC percentage for a live heap of the given size. Go treats a heap below 4 MiB as 4 MiB.
func (l Limit) percentOf(live uint64) int {
	const least = 4 << 20
	return max(l.Percent, int(l.Bytes*100/max(live, least))) //nolint:gosec // G115: a few hundred
}
