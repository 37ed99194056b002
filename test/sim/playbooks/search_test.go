//go:build sim

package playbooks_test

import (
	"cmp"
	"fmt"
	"os"
	"strconv"
	"testing"
	"testing/synctest"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// TestOrdinaryWritesInAnyOrder checks that, whatever playbooks, people and rotations do:
//
//   - no repeated write replaces a valid password or client secret with an invalid one
//   - a repeated playbook costs each user at most one failed login while Oracle accepts the stored password
//   - no expiry moves later without a warning, and none at all through a new policy or a new name
//   - a person who follows the errors can store the valid password
//
// SEED sets the first seed, and SEEDS their number. A failure prints its story, and SEED with the subtest's number and SEEDS=1 repeats it.
func TestOrdinaryWritesInAnyOrder(t *testing.T) {
	first, err := strconv.Atoi(cmp.Or(os.Getenv("SEED"), "0"))
	mounttest.Must(t, err)
	stories, err := strconv.Atoi(cmp.Or(os.Getenv("SEEDS"), "150"))
	mounttest.Must(t, err)

	for seed := first; seed < first+stories; seed++ {
		t.Run(fmt.Sprint("seed-", seed), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) { newStory(t, seed).play() })
		})
	}
}

func (s *story) play() {
	steps := []func(){
		s.runPlaybook, s.runPlaybook, s.runPlaybook, s.runDirectoryPlaybook,
		s.rotate, s.rotate, s.changeByHand, s.changeByHand, s.changeDirectorySecret,
		s.lock, s.unlock, s.outage, s.wait,
		s.addPolicy, s.changeLifetime, s.rename,
	}
	for range 6 + s.random.IntN(15) {
		oneOf(s, steps...)()
		s.Advance(s.minutes(30))
	}

	s.changeByHand()
}
