package output

import (
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// unknownCell fills a cell that has no value.
const unknownCell = "-"

// durationText formats d in a single unit, rounded down.
func durationText(d time.Duration) string {
	switch {
	case d < time.Minute:
		return fmt.Sprintf("%ds", int(d/time.Second))
	case d < 2*time.Hour:
		return fmt.Sprintf("%dm", int(d/time.Minute))
	case d < 2*account.Day:
		return fmt.Sprintf("%dh", int(d/time.Hour))
	}
	return fmt.Sprintf("%dd", int(d/account.Day))
}

// timeAgoText formats a past time, such as "5m ago".
func timeAgoText(at *time.Time, now time.Time) string {
	if at == nil {
		return unknownCell
	}
	return durationText(max(0, now.Sub(*at))) + " ago"
}

// timeUntilText formats a scheduled time, such as "in 5m", or returns "due" if it has passed.
func timeUntilText(at *time.Time, now time.Time) string {
	switch {
	case at == nil:
		return unknownCell
	case !at.After(now):
		return "due"
	}
	return "in " + durationText(at.Sub(now))
}

// scheduledTimeText formats the time of a check or rotation, such as "2026-11-23 12:05 UTC, in 5m".
func scheduledTimeText(at, now time.Time) string {
	if !at.After(now) {
		return "due now"
	}
	return dateTimeText(at) + ", " + timeUntilText(&at, now)
}

func dateTimeText(at time.Time) string { return at.UTC().Format("2006-01-02 15:04 MST") }

func dateText(at time.Time) string { return at.UTC().Format(time.DateOnly) }

// dateAndDistance formats a time as a UTC date and a relative time, such as "2026-11-26, in 3d".
func dateAndDistance(at, now time.Time) string {
	if at.After(now) {
		return dateText(at) + ", " + timeUntilText(&at, now)
	}
	return dateText(at) + ", " + timeAgoText(&at, now)
}

// expiryCell returns the table's cell for the password's expiry.
func expiryCell(s estate.Status, now time.Time) string {
	orEarlier := account.OrEarlierSuffix(s.ExpiryFromAssumedAge(now))
	switch {
	case s.Expiry == nil, s.PasswordEndedBeforeExpiry(now):
		return unknownCell
	case s.PastUnenforcedExpiry(now):
		return "past max age"
	case s.ExpiresByPolicyOnly():
		return "never (max age " + timeUntilText(s.Expiry, now) + orEarlier + ")"
	}
	return dateAndDistance(*s.Expiry, now) + orEarlier
}
