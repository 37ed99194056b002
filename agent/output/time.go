package output

import (
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// unknownCell fills a cell that has no value.
const unknownCell = "-"

// span formats d in a single unit, rounded down.
func span(d time.Duration) string {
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

// ago formats a past time, such as "5m ago".
func ago(at *time.Time, now time.Time) string {
	if at == nil {
		return unknownCell
	}
	return span(max(0, now.Sub(*at))) + " ago"
}

// ahead formats a scheduled time, such as "in 5m", or returns "due" if it has passed.
func ahead(at *time.Time, now time.Time) string {
	switch {
	case at == nil:
		return unknownCell
	case !at.After(now):
		return "due"
	}
	return "in " + span(at.Sub(now))
}

// expiry formats the password's expiry as a UTC date and a relative time.
func expiry(s estate.Status, now time.Time) string {
	if s.Expiry == nil {
		return unknownCell
	}
	if s.PastMaxAge(now) {
		return "past max age"
	}
	distance := "in " + span(s.Expiry.Sub(now))
	if !now.Before(*s.Expiry) {
		distance = ago(s.Expiry, now)
	}
	return s.Expiry.UTC().Format(time.DateOnly) + ", " + distance
}
