package propertytest_test

import (
	"os"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"vault-plugin-secrets-oracle-financials/internal/propertytest"
)

func TestEveryRunDrawsTheSameCases(t *testing.T) {
	if os.Getenv("RAPID_CHECKS") != "" {
		t.Skip("RAPID_CHECKS asks for new cases")
	}

	run := func() (drawn []uint64) {
		propertytest.Check(t, func(rt *rapid.T) { drawn = append(drawn, rapid.Uint64().Draw(rt, "number")) })
		return drawn
	}
	if first, second := run(), run(); len(first) == 0 || !slices.Equal(first, second) {
		t.Errorf("one run drew %v, and the next %v", first, second)
	}
}
