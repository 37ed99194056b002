//go:build e2e

package guides_test

import (
	"regexp"
	"strings"
	"testing"
)

// volatile matches what differs from run to run: times, dates, local addresses, and durations that count from or to the present.
var volatile = regexp.MustCompile(`\w{3}, \d+ \w{3} \d{4} [\d:]+ \S+|\d+ \w{3} \d{4}, \d\d:\d\d|\d{4}-\d\d-\d\d([T ]\d\d:\d\d(:\d\d)?Z?)?|` +
	`(localhost|127\.0\.0\.1):\d+|\b(in|for) (\d+[dhms] ?)*\d+[dhms]\b|\b\d+[ms] ago`)

// masked returns the words of text, each after one space, with a placeholder for what is volatile.
func masked(text string) string {
	return " " + volatile.ReplaceAllString(strings.Join(strings.Fields(text), " "), "#")
}

// shows reports whether a block of a page shows this output. A line "…" in the block stands for any text.
func shows(block, output string) bool {
	parts := regexp.MustCompile(`(?m)^…$`).Split(block, -1)
	for i, part := range parts {
		parts[i] = regexp.QuoteMeta(strings.TrimSuffix(masked(part), " "))
	}
	return regexp.MustCompile("^" + strings.Join(parts, "(?: .*)?") + "$").MatchString(masked(output))
}

func TestShownOutputMayDifferOnlyInVolatileParts(t *testing.T) {
	t.Parallel()
	const output = "url    https://localhost:8443\nstate  locked, for 5s\nsince  2026-12-26T12:56:42Z\n"
	for block, want := range map[string]bool{
		"url https://localhost:1\nstate locked, for 2m\nsince 2027-01-01T00:00:00Z\n": true,
		"…\nstate locked, for 5s\n…\n":                                                true,
		"…\nstate rejected, for 5s\n…\n":                                              false,
		"…\nstate lock\n…\n":                                                          false,
		"state locked, for 5s\n…\n":                                                   false,
		"…\nstate locked, for 5s\n":                                                   false,
	} {
		if got := shows(block, output); got != want {
			t.Errorf("shows(%q) = %t, want %t", block, got, want)
		}
	}
}
