package clock

import "time"

// maxZoneLead is how far the earliest time zone is ahead of UTC.
const maxZoneLead = 14 * time.Hour

// AheadByZone reports whether stated is after at, but by so little that a time zone can explain it. A date or time without a zone is read as
// UTC, so east of UTC even today's date may seem to be in the future.
func AheadByZone(stated, at time.Time) bool { return stated.After(at) && stated.Sub(at) <= maxZoneLead }

// DateBegunEarly reports whether stated is a date without a time that had begun somewhere at the given time, but not yet in UTC.
func DateBegunEarly(stated, at time.Time) bool {
	isDate := stated.Equal(stated.Truncate(24 * time.Hour)) // a date without a time is read as midnight in UTC
	return isDate && AheadByZone(stated, at)
}
