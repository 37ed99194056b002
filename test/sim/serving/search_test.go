//go:build sim

package serving_test

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// TestServedPasswordsMatchOracle plays stories with an application that reads creds/ before each request, and sends nothing after an
// error. Unless an exception applies that the manual names:
//
//   - Oracle accepts each password that is served, so the application locks nobody
//   - each stored password that Oracle would accept is served
//
// SEED sets the first seed, and SEEDS their number. A failure prints its story, and SEED with the subtest's number and SEEDS=1 repeats it.
// With -v, the test prints how long each exception has lasted at most.
func TestServedPasswordsMatchOracle(t *testing.T) {
	first, err := strconv.Atoi(cmp.Or(os.Getenv("SEED"), "0"))
	mounttest.Must(t, err)
	stories, err := strconv.Atoi(cmp.Or(os.Getenv("SEEDS"), "60"))
	mounttest.Must(t, err)

	var mu sync.Mutex
	all := map[exception]tally{}
	t.Cleanup(func() {
		if locks := all[faultNotPolledYet].locks; locks > 0 { // an application that calls once a minute is too slow for that
			t.Errorf("got %d locks that no other exception than the wait for a poll explains, want none", locks)
		}
		for _, e := range slices.Sorted(maps.Keys(all)) {
			t.Logf("%s: %d reads, %d locks, at most %v in a row (seed %d)", e, all[e].reads, all[e].locks, all[e].longest, all[e].seedOfLongest)
		}
	})

	for seed := first; seed < first+stories; seed++ {
		t.Run(fmt.Sprint("seed-", seed), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				s := newStory(t, seed)
				s.play()

				mu.Lock()
				defer mu.Unlock()
				for e, own := range s.tallies {
					all[e] = all[e].plus(own)
				}
			})
		})
	}
}
