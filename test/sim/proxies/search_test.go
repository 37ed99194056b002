//go:build sim

package proxies_test

import (
	"os"
	"strconv"
	"testing"
)

// TestSearchForLockout plays seeded stories of programs, a pod, Vault, schedules and operators, and checks four properties:
//
//  1. An account is locked only with a wrong password, in one of the ways that the manual lists; see locks_test.go.
//  2. While the credential is valid, a well-behaved request does not fail because of another request. Nothing is reported as refused
//     unless the pod refused a login.
//  3. Once the faults have ended and the credential is valid, requests work again within 75 seconds, without a person. If failed logins
//     with a refusal among them have spent the budget, one release or check by an operator is enough.
//  4. By then, status/ and creds/ agree on whether the password is refused.
//
// The allowances are in judge_test.go. SEED sets the first seed, and SEEDS their number.
func TestSearchForLockout(t *testing.T) {
	playSeeds(t, drawWithRotations, 10, sometimesThree, searchSeeds())
}

// TestSearchWithReplicas is the same search for two or three replicas with default settings.
func TestSearchWithReplicas(t *testing.T) {
	playSeeds(t, drawReplicas, 10, func(uint64) int { return 0 }, searchSeeds())
}

func searchSeeds() []uint64 {
	first, count := uint64(1), uint64(500)
	if testing.Short() {
		count = 150
	}
	if seed, err := strconv.ParseUint(os.Getenv("SEED"), 10, 64); err == nil {
		first, count = seed, 1
	}

	if seeds, err := strconv.ParseUint(os.Getenv("SEEDS"), 10, 64); err == nil {
		count = seeds
	}
	var seeds []uint64
	for seed := first; seed < first+count; seed++ {
		seeds = append(seeds, seed)
	}
	return seeds
}

// sometimesThree returns the default max_in_flight for three seeds in four, and otherwise the highest that is safe.
func sometimesThree(seed uint64) int {
	if seed%4 == 0 {
		return alwaysThree(seed)
	}
	return 0
}

func alwaysThree(uint64) int { return 3 }

// These seeds play cases that found bugs, but are too rare for the seeds that TestSearchForLockout plays by default.
func TestRareStories(t *testing.T) {
	playSeeds(t, drawSingle, 1, alwaysThree, []uint64{
		939, 3961, // a proxy restarts after it has reported failed logins
		1848,   // a check waits while the right password is written
		6098,   // a test is lost while two slow requests are in flight
		8474,   // logins fail with the previous password
		12055,  // a late fault answers an abandoned request
		101635, // a rotation repairs four failed logins
	})

	playSeeds(t, drawAny, 1, alwaysThree, []uint64{
		1750,  // tests prove nothing after unclear answers, and then a pair swaps
		51873, // logins with the previous password are still in flight
	})

	playSeeds(t, drawWithRotations, 1, alwaysThree, []uint64{
		388,      // a first rotation repairs four failed logins, and the pod accepts its password late
		846,      // the tests of two replicas are refused before a login has verified a rotation
		1537,     // the engine would try a rotation's refused password again after four failed logins
		14096239, // a replica fails twice with a replaced password while Vault is down, and the new password has changed too
		25078233, // a refusal and lost logins use up the budget, and the status advises change-password
	})
}
