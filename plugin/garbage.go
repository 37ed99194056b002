package plugin

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// These constants tune the garbage collector. It runs once the garbage exceeds both minGarbage bytes and garbagePercent of the live heap.
// Go's default of 100 percent would cost 20 MiB more for a mount of 10,000 integrations. Without minGarbage, frequent collections would
// cost a small mount 5 percent of its read throughput.
const (
	garbagePercent = 50
	minGarbage     = 16 << 20
)

// limitGarbage adjusts the garbage collector's target now and after each collection, unless GOGC is set.
func limitGarbage() {
	if os.Getenv("GOGC") == "" {
		limitUntilCollected(struct{}{})
	}
}

// limitUntilCollected sets the target for the next garbage collection, and registers a cleanup to run itself again afterwards.
func limitUntilCollected(struct{}) {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	debug.SetGCPercent(percentOf(live[0].Value.Uint64()))
	runtime.AddCleanup(new([2]uint64), limitUntilCollected, struct{}{})
}

// percentOf returns the GC percentage for a live heap of the given size. Go treats a heap below 4 MiB as 4 MiB.
func percentOf(live uint64) int {
	const least = 4 << 20
	return max(garbagePercent, int(minGarbage*100/max(live, least))) //nolint:gosec // G115: at most 400
}
