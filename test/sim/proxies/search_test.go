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
	playSeeds(t, drawWithRotations, seeds)
}
