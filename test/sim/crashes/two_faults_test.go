//go:build sim

package crashes_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"testing"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// defaultPairs is how many pairs of faults an ordinary run plays for each way of setting a password. They are the same in every
// run, so that a failure points to the change under test. With RAPID_CHECKS (make soak), it plays that many new random ones.
const defaultPairs = 60

// TestNoPasswordIsLostByTwoFaults injects one fault while a password is changed, and another while the change is settled. If they
// use up the engine's budget, an operator follows the advice in the status.
func TestNoPasswordIsLostByTwoFaults(t *testing.T) {
	t.Parallel()
	number, seed := defaultPairs, uint64(20261122)
	if testing.Short() {
		number /= 4
	}
	if soak, err := strconv.Atoi(os.Getenv("RAPID_CHECKS")); err == nil {
		number, seed = soak, rand.Uint64()
	}

	if given, err := strconv.ParseUint(os.Getenv("RAPID_SEED"), 10, 64); err == nil {
		seed = given
	}

	for _, w := range mounttest.RotationModes() {
		t.Run(string(w), func(t *testing.T) {
			t.Parallel()
			d := faultPicker{rand.New(rand.NewPCG(seed, 0)), scenarios(t, w), map[string]int{}}
			excuses, sum := map[string]int{}, outcomes{}
			for sum.points < number {
				sc, first, second := d.draw(w)
				tried := sc.try(t, first, second)
				sum.add(t, fmt.Sprintf("seed %d: %s, %s, %+v, then %+v", seed, w, sc.name, first, second), tried)
				excuses[tried.excuse]++
				if !tried.reached {
					d.ends[d.key(sc, first)] = first.n
				}
			}

			delete(excuses, "")
			t.Logf("%-16s %s: %v", w, &sum, excuses)
		})
	}
}

// A faultPicker draws scenarios and faults.
type faultPicker struct {
	*rand.Rand
	scenarios []scenario
	ends      map[string]int // by scenario and class of fault: an n that was not reached
}

func (d faultPicker) key(sc scenario, p point) string {
	_, ofNetwork := networkFaults()[p.what]
	return fmt.Sprint(sc.name, ofNetwork, p.domain)
}

func (d faultPicker) draw(w mounttest.RotationMode) (sc scenario, first, second point) {
	sc, first, second = d.scenarios[d.IntN(len(d.scenarios))], d.point(w), d.point(w)
	if end := d.ends[d.key(sc, first)]; end > 1 {
		first.n = 1 + first.n%(end-1)
	}
	return sc, first, second
}

// point draws a fault at an instant that most trials reach.
func (d faultPicker) point(w mounttest.RotationMode) point {
	if d.IntN(3) > 0 {
		all := networkFaultKinds()
		return point{what: all[d.IntN(len(all))], domain: w == mounttest.ThroughDomain && d.IntN(2) > 0, n: 1 + d.IntN(4)}
	}
	all := mounttest.WriteFaults()
	return point{what: all[d.IntN(len(all))], n: 1 + d.IntN(12)}
}
