package journal

import (
	"slices"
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
	first, last := got[0], got[len(got)-1]
	if len(got) != maxLogged || first != added-maxLogged || last != added-1 || !slices.IsSorted(got) {
		t.Errorf("ring holds %d entries from %d to %d, want %d from %d to %d, in order",
			len(got), first, last, maxLogged, added-maxLogged, added-1)
	}
}
