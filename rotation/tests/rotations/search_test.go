package rotations_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"testing"
	"testing/synctest"

	"vault-plugin-secrets-oracle-financials/account"
)

// A random search, always the same, for a sequence after which a live password is not stored, or the engine alone has
// locked an account or spent more than its budget, or nobody can settle it any more.
func TestSearchForALostPassword(t *testing.T) {
	t.Parallel()
	const inOneBubble, steps = 57, 10
	walks := uint64(2 * inOneBubble)
	if os.Getenv("SOAK") != "" {
		walks *= 10
	} else if testing.Short() {
		walks = inOneBubble
	}
	for k := range kinds {
		for _, lockAfter := range []int{3, 5, 10} {
			t.Run(fmt.Sprintf("%s/%d", k, lockAfter), func(t *testing.T) {
				t.Parallel()
				for first := uint64(0); first < walks && !t.Failed(); first += inOneBubble {
					synctest.Test(t, func(t *testing.T) {
						for seed := first; seed < first+inOneBubble; seed++ {
							if searched(t, k, lockAfter, seed, steps, true); t.Failed() {
								searched(t, k, lockAfter, seed, steps, false)
								t.Fatalf("in walk %d", seed)
							}
						}
					})
				}
			})
		}
	}
}

// searched is one walk.
func searched(t *testing.T, k kind, lockAfter int, seed uint64, steps int, quiet bool) {
	t.Helper()
	dice := rand.New(rand.NewPCG(seed, uint64(lockAfter)*100+uint64(k)))
	w := newWorld(t, k)
	w.quiet = quiet
	for _, user := range w.users {
		user.LockAfter = lockAfter
	}
	o := newWalk(w, dice)
	if w.credential().Method == account.MethodSelf && lockAfter == 3 { // the refused login of a change whose answer was lost may exceed the budget
		o.strangers = false
	}
	for range steps {
		o.happens()
		if o.holds(); t.Failed() && quiet {
			break
		}
		if !quiet {
			w.say("%s", w.inStore())
		}
	}
	o.recovers()
	o.holds()
	for _, line := range w.trace {
		t.Log(line)
	}
}
