//go:build sim

package main

import (
	"hash/fnv"
	"math/rand/v2"
	"os"
	"strconv"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/commandtest"
)

// TestCommandsKeepPromises crosses each command of package commandtest with each kind of integration and each behaviour of Oracle, in
// fake time. SEED is the first seed and SEEDS their number; -short plays one cell in six. To play a part:
//
//	go test -tags sim ./cmd/oracle-financials-agent -run 'TestCommandsKeepPromises/seed=1/^replace$/ended-pair.fusion/fails'
func TestCommandsKeepPromises(t *testing.T) {
	t.Parallel()
	configured := configuredEntries(t)
	first := numberFromEnv(t, "SEED")
	for seed := first; seed < first+numberFromEnv(t, "SEEDS"); seed++ {
		t.Run("seed="+strconv.FormatUint(seed, 10), func(t *testing.T) {
			for _, command := range commandtest.Commands() {
				t.Run(command.Name, func(t *testing.T) {
					t.Parallel()
					for _, cell := range commandtest.Cells() {
						if !testing.Short() || seeded(command.Name+cell.String(), seed).IntN(6) == 0 {
							t.Run(cell.String(), func(t *testing.T) { playCell(t, configured, seed, command, cell) })
						}
					}
				})
			}
		})
	}
}

// playCell runs the command for each behaviour of Oracle, on a new copy of the configured mount. The random choices before the
// command are the same each time, so that Oracle can fail at one of the requests that it received when it obeyed.
func playCell(t *testing.T, configured []*logical.StorageEntry, seed uint64, command commandtest.Command, cell commandtest.Cell) {
	name := t.Name()
	play := func(t *testing.T, behaviour commandtest.Behaviour) (requests []oraclesim.Request) {
		synctest.Test(t, func(t *testing.T) {
			requests = startSite(t, storageWith(t, configured)).Play(t, seeded(name, seed), command, []commandtest.Cell{cell}, behaviour)
		})
		return requests
	}

	var requests []oraclesim.Request
	obeyed := false
	t.Run("obeys", func(t *testing.T) {
		obeyed = true
		requests = play(t, commandtest.Obeys())
	})
	t.Run("ignores", func(t *testing.T) { play(t, commandtest.Ignores()) })
	t.Run("refuses", func(t *testing.T) { play(t, commandtest.Refuses()) })

	t.Run("fails", func(t *testing.T) {
		if !obeyed { // -run has left it out
			requests = play(t, commandtest.Obeys())
		}
		play(t, commandtest.Fails(requests))
	})
}

// seeded returns random numbers that depend only on the name and the seed, and not on which other tests run.
func seeded(name string, seed uint64) *rand.Rand {
	hash := fnv.New64a()
	_, _ = hash.Write([]byte(name)) // a hash cannot fail
	return rand.New(rand.NewPCG(seed, hash.Sum64()))
}

// numberFromEnv returns the value of an environment variable, or 1 if it is not set.
func numberFromEnv(t *testing.T, variable string) uint64 {
	t.Helper()
	if os.Getenv(variable) == "" {
		return 1
	}
	n, err := strconv.ParseUint(os.Getenv(variable), 10, 64)
	if err != nil {
		t.Fatalf("%s: %v", variable, err)
	}
	return n
}
