package gctune

import (
	"runtime"
	"runtime/debug"
	"testing"
)

func TestSmallHeapGetsHigherGCPercent(t *testing.T) {
	t.Parallel()
	const mib = 1 << 20
	for live, want := range map[uint64]int{0: 400, 4 * mib: 400, 16 * mib: 100, 32 * mib: 50, 500 * mib: 50} {
		if got := (Limit{Bytes: 16 * mib, Percent: 50}).percentOf(live); got != want {
			t.Errorf("with %d MiB alive %d percent of garbage are allowed, want %d", live/mib, got, want)
		}
	}
}

// This test is not parallel, because the GC percentage applies to the whole process.
func TestEachCollectionUpdatesGCPercent(t *testing.T) {
	t.Setenv("GOGC", "")
	Limit{Bytes: 16 << 20, Percent: 50}.Apply()

	for range 3 {
		const other = 77
		debug.SetGCPercent(other)
		for n := 0; debug.SetGCPercent(other) == other; n++ {
			if n == 1000 {
				t.Fatal("a collection did not set the limit")
			}
			runtime.GC()
		}
	}
}
