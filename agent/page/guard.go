package page

import (
	"fmt"
	"strings"
	"time"
)

// guard is the view of an account's lockout guard.
type guard struct {
	Label            string // empty if the guard has nothing to report
	Until            moment // when logins resume; zero if an operator must release the hold
	FailedLoginsText string // the counts of failed logins; may be empty
	Tone             tone
}

// The states of the lockout guard, numbered so that the most urgent sorts first.
const (
	guardHeldUntilRelease = iota // logins are suspended until an operator releases the hold
	guardHeldUntilTime           // logins are suspended until HeldUntil
	guardHasFailedLogins
	guardNoFailedLogins
)

// guardRank returns the lockout guard's state as a sort key.
func guardRank(r statusWithMount, now time.Time) int {
	switch {
	case r.Held && r.HeldUntil == nil:
		return guardHeldUntilRelease
	case r.HeldAt(now):
		return guardHeldUntilTime
	case r.RefusedLogins > 0 || (r.ForeignFailedLogins != nil && *r.ForeignFailedLogins > 0):
		return guardHasFailedLogins
	}
	return guardNoFailedLogins
}

// holdLabel is the text shown while the lockout guard holds the engine's logins. It is not highlighted, because a hold is the result of a
// problem and not its cause.
const holdLabel = "the engine waits"

func guardOf(r statusWithMount, now time.Time) guard {
	counts := failureCounts(r)
	g := guard{FailedLoginsText: strings.Join(counts, ", "), Tone: toneQuiet}
	switch guardRank(r, now) {
	case guardHeldUntilRelease, guardHeldUntilTime:
		g.Label = holdLabel
		g.Until = momentOf(r.HeldUntil, now)
	case guardHasFailedLogins:
		g.Label = counts[0]
		g.FailedLoginsText = strings.Join(counts[1:], ", ")
		g.Tone = toneWarning
	}

	return g
}

func failureCounts(r statusWithMount) []string {
	var parts []string
	if r.RefusedLogins > 0 {
		parts = append(parts, count(r.RefusedLogins, "failed login", "failed logins"))
	}
	if r.ForeignFailedLogins != nil && *r.ForeignFailedLogins > 0 {
		parts = append(parts, fmt.Sprintf("%d failed from other clients", *r.ForeignFailedLogins))
	}
	if left := attemptsBeforeLockout(r); left != nil && len(parts) > 0 {
		parts = append(parts, fmt.Sprintf("%d left before lockout", *left))
	}

	return parts
}

// count formats n with the singular or plural noun.
func count(n int, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return formatInt(n) + " " + many
}

// formatInt formats n with commas as thousands separators.
func formatInt(n int) string {
	text := fmt.Sprint(n)
	for at := len(text) - 3; at > 0 && text[at-1] != '-'; at -= 3 {
		text = text[:at] + "," + text[at:]
	}
	return text
}
