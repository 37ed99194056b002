// Package propertytest runs property tests with the same cases in every run, so that a failure points to the change under test.
// RAPID_CHECKS asks for that many new cases instead, as make soak does. RAPID_SEED or -rapid.seed repeats those of an earlier run.
package propertytest

import (
	"flag"
	"os"
	"testing"

	"pgregory.net/rapid"
)

// usualSeed is arbitrary.
const usualSeed = "20261122"

// The seed is set before the flags are parsed, so that -rapid.seed overrides it.
func init() {
	if os.Getenv("RAPID_CHECKS") != "" || os.Getenv("RAPID_SEED") != "" {
		return
	}
	if err := flag.Set("rapid.seed", usualSeed); err != nil {
		panic(err)
	}
}

// Check is [rapid.Check] with the usual seed.
func Check(t *testing.T, holds func(*rapid.T)) {
	t.Helper()
	rapid.Check(t, holds) //nolint:forbidigo // this is the one call
}
