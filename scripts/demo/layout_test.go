package main

import (
	"slices"
	"testing"
)

// A word that is wider than the line, such as a path in an error, must not make wrap panic or loop forever.
func TestWrapKeepsLongWord(t *testing.T) {
	t.Parallel()
	for _, line := range []string{"abcdefghijklmnopqrstu", "key     abcdefghijklmnopqrstuvwxyz"} {
		if got := wrap(line, 20, hangingIndent(line)); !slices.Equal(got, []string{line}) {
			t.Errorf("wrap(%q) = %q, want it unchanged", line, got)
		}
	}
}
