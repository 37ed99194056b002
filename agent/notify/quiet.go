package notify

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

// Quiet reports whether now is within the quiet hours. It uses wall-clock time, so a daylight saving change makes a period an hour shorter
// or longer. It skips periods with an unknown time zone, which a valid configuration never has.
func Quiet(hours []config.QuietHours, now time.Time) bool {
	return slices.ContainsFunc(hours, func(span config.QuietHours) bool {
		zone, err := time.LoadLocation(span.TimeZone)
		return err == nil && within(span, now.In(zone))
	})
}

func within(span config.QuietHours, wall time.Time) bool {
	at := config.TimeOfDay(wall.Hour()*60 + wall.Minute())
	today := config.Day(wall.Weekday())
	yesterday := config.Day((wall.Weekday() + 6) % 7)
	if span.From <= span.To {
		return begins(span, today) && at >= span.From && at < span.To
	}
	return (begins(span, today) && at >= span.From) || (begins(span, yesterday) && at < span.To)
}

func begins(span config.QuietHours, day config.Day) bool {
	return len(span.Days) == 0 || slices.Contains(span.Days, day)
}
