package notify

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

// InQuietHours reports whether now is within the quiet hours. It uses wall-clock time, so a daylight saving change makes a period an hour
// shorter or longer. It skips periods with an unknown time zone, which a valid configuration never has.
func InQuietHours(hours []config.QuietHours, now time.Time) bool {
	return slices.ContainsFunc(hours, func(span config.QuietHours) bool {
		zone, err := time.LoadLocation(span.TimeZone)
		return err == nil && inQuietSpan(span, now.In(zone))
	})
}

// inQuietSpan reports whether a time in the span's zone is within the span.
func inQuietSpan(span config.QuietHours, local time.Time) bool {
	at := config.TimeOfDay(local.Hour()*60 + local.Minute())
	today := config.Weekday(local.Weekday())
	if span.From <= span.To {
		return beginsOn(span, today) && at >= span.From && at < span.To
	}

	// The span crosses midnight, and belongs to the day on which it begins.
	yesterday := config.Weekday((local.Weekday() + 6) % 7)
	return (beginsOn(span, today) && at >= span.From) || (beginsOn(span, yesterday) && at < span.To)
}

// beginsOn reports whether the span begins on the day. One without days begins on every day.
func beginsOn(span config.QuietHours, day config.Weekday) bool {
	return len(span.Days) == 0 || slices.Contains(span.Days, day)
}
