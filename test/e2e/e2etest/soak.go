package e2etest

import (
	"math/rand/v2"
	"os"
	"strconv"
	"testing"
)

// Rounds returns how often a test repeats its work: the value of the environment variable, which make soak sets, or else ordinary.
func Rounds(t *testing.T, variable string, ordinary int) int {
	t.Helper()
	text := os.Getenv(variable)
	if text == "" {
		return ordinary
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		t.Fatalf("%s is %q, want a number of rounds", variable, text)
	}
	return n
}

// Seed returns and logs a random seed. Set SOAK_SEED to the logged value to use the same seed again.
func Seed(t *testing.T) uint64 {
	t.Helper()
	begin := rand.Uint64()
	if text := os.Getenv("SOAK_SEED"); text != "" {
		given, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			t.Fatalf("SOAK_SEED is %q, want a number", text)
		}
		begin = given
	}
	t.Logf("SOAK_SEED=%d", begin)
	return begin
}
