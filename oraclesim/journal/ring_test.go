package journal

import (
	"testing"
)

func TestRingKeepsNewestEntries(t *testing.T) {
	t.Parallel()
	var r Ring[int]
	const added = 2*maxLogged + 3 // wraps around twice
	for i := range added {
		r.Add(i)
	}

	got := r.All()
	if len(got) != maxLogged {
		t.Fatalf("ring holds %d entries, want %d", len(got), maxLogged)
	}
	for i, entry := range got {
		if want := added - maxLogged + i; entry != want {
			t.Fatalf("entry %d = %d, want %d", i, entry, want)
		}
	}
}
