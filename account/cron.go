package account

import (
	"errors"
	"fmt"
	"math/bits"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"

	"github.com/robfig/cron/v3"
)

const (
	// maxCronLength is the maximum length of a cron expression in bytes. It is enough to list every minute of an hour.
	maxCronLength = 256
	// cronSkipYears is how far slotAfter skips ahead to search again. It is less than the five years that the cron parser searches.
	cronSkipYears = 4
	// longestCronGap exceeds the longest gap between two cron times, which is from 29 February 2096 to 29 February 2104.
	longestCronGap = 9 * 366 * Day
)

var errCron = errors.New("must be a cron expression of five fields in UTC (minute hour day month weekday), such as 0 6 * * 1-5, without TZ=")

// errCronNever reports an expression such as 0 0 30 2 *.
var errCronNever = errors.New("matches no date, so correct the cron expression")

// errCronLastDay reports the L of other schedulers.
var errCronLastDay = errors.New("cannot use L, because cron has no last day of a month: write a day that every month has, as in 0 2 28 * *")

// ParseCron reads a five-field cron expression in UTC.
//
// Time zone prefixes are refused before the parser sees them: robfig/cron v3.0.1 panics on "TZ=0"
// (TestParseCronRejectsTimeZoneWithoutPanic).
func ParseCron(text string) (cron.Schedule, error) {
	if len(text) > maxCronLength {
		return nil, fmt.Errorf("must have at most %d characters: shorten its lists with ranges or steps, such as 1-5 or */15", maxCronLength)
	}

	fields := strings.Fields(text)
	if strings.ContainsAny(text, "=@") || len(fields) != 5 {
		return nil, errCron
	}
	if strings.ContainsAny(fields[2]+fields[4], "Ll") { // no weekday has an L in its name
		return nil, errCronLastDay
	}

	parser := cron.NewParser(cron.Minute | cron.Hour | cron.Dom | cron.Month | cron.Dow)
	schedule, err := parser.Parse(NormalizeCronSunday(text))
	if err != nil {
		return nil, errCron
	}
	if schedule.Next(time.Unix(0, 0).UTC()).IsZero() {
		return nil, errCronNever
	}
	return schedule, nil
}

// RotationCronWarnings returns a warning for each part of a rotation schedule that probably means more rotations than its author wants.
func RotationCronWarnings(text string) (warnings []string) {
	schedule, _ := ParseCron(text)
	spec, ok := schedule.(*cron.SpecSchedule)
	if !ok {
		return nil
	}

	const star = 1 << 63 // the parser sets this bit for a field that is *
	switch {
	case bits.OnesCount64(spec.Minute&^star) > 1:
		warnings = append(warnings, "rotation_schedule rotates more than once in an hour, because its first field is the minute: "+
			"for once at 02:00, write 0 2 * * *")
	case bits.OnesCount64(spec.Hour&^star) > 1:
		warnings = append(warnings, "rotation_schedule rotates more than once in a day, because its second field is the hour: "+
			"for once at 02:00 on Saturdays, write 0 2 * * SAT")
	}

	fields := strings.Fields(text)
	everyDay := bits.OnesCount64(spec.Dom&^star) == 31
	everyMonth := bits.OnesCount64(spec.Month&^star) == 12
	switch {
	case spec.Dom&star == 0 && spec.Dow&star == 0:
		warnings = append(warnings, "rotation_schedule rotates on each of its days of the month, and also on each of its weekdays, "+
			"because cron cannot mean the first Sunday of a month: write * for one of the two")
	case !everyDay && strings.Contains(fields[2], "/"):
		warnings = append(warnings, "rotation_schedule does not rotate at a fixed interval, because a step in its third field starts again "+
			"each month: list the days, or for every 30 days, write rotation_period=30d instead")
	case !hasAdjacentDays(schedule): // each of the mistakes below matters only if it leads to adjacent days
	case !everyDay:
		warnings = append(warnings, "rotation_schedule rotates on adjacent days, because it rotates on each of its days of the month: "+
			"for once at the end of a month, write 0 2 28 * *")
	case !everyMonth:
		warnings = append(warnings, "rotation_schedule rotates on adjacent days throughout its months, because it names no day of the month: "+
			"for once in a quarter, write 0 2 1 */3 *")
	case strings.Contains(fields[4], "/") && bits.OnesCount64(spec.Dow&^star) < 7:
		warnings = append(warnings, "rotation_schedule rotates on adjacent days, because a step in its fifth field starts again each week: "+
			"list the weekdays, or for every two weeks, write rotation_period=14d instead")
	}
	return warnings
}

// hasAdjacentDays reports whether a schedule ever has times on two days in a row.
func hasAdjacentDays(schedule cron.Schedule) bool {
	nextDay := func(day time.Time) time.Time { return slotAfter(schedule, day.Add(Day-time.Second)).Truncate(Day) }

	// A common year and a leap year have every end of a month.
	for day := nextDay(time.Date(2022, 12, 31, 0, 0, 0, 0, time.UTC)); day.Year() <= 2024; day = nextDay(day) {
		if nextDay(day).Sub(day) == Day {
			return true
		}
	}
	return false
}

// sunday is crontab's second number for Sunday, which the parser does not accept.
const sunday = 7

// NormalizeCronSunday rewrites weekdays that use 7 for Sunday, such as 7, 5-7 or sat-sun, as lists that every cron parser accepts.
func NormalizeCronSunday(text string) string {
	fields := strings.Fields(text)
	if len(fields) != 5 {
		return text
	}
	parts := strings.Split(fields[4], ",")
	for i, part := range parts {
		parts[i] = expandRangeEndingSunday(part)
	}
	fields[4] = strings.Join(parts, ",")
	return strings.Join(fields, " ")
}

// expandRangeEndingSunday expands a weekday range that ends on Sunday, such as 5-7 or 1-7/2, into a list. Other input is returned unchanged.
func expandRangeEndingSunday(part string) string {
	days, stepText, hasStep := strings.Cut(part, "/")
	step := 1
	if hasStep {
		step, _ = strconv.Atoi(stepText)
	}

	from, to, ok := weekdayRange(days)
	if !ok || to != sunday || from > to || step < 1 {
		return part
	}

	var list []string
	for day := from; day <= to; day += step {
		if text := strconv.Itoa(day % sunday); !slices.Contains(list, text) { // 0-7 has Sunday twice
			list = append(list, text)
		}
	}
	return strings.Join(list, ",")
}

// weekdayRange reads a range of days, such as 5-7 or sat-sun, or a single day.
func weekdayRange(text string) (from, to int, ok bool) {
	first, last, isRange := strings.Cut(text, "-")
	from, ok = weekday(first)
	if !ok || !isRange {
		return from, from, ok
	}

	to, ok = weekday(last)
	if to == 0 && from > 0 { // in sat-sun, Sunday is the end of the week
		to = sunday
	}
	return from, to, ok
}

// weekday reads a day by its number, 0 to 7, or by its name.
func weekday(text string) (day int, known bool) {
	day = slices.Index([]string{"sun", "mon", "tue", "wed", "thu", "fri", "sat"}, strings.ToLower(text))
	if day >= 0 {
		return day, true
	}
	day, err := strconv.Atoi(text)
	return day, err == nil && day >= 0 && day <= sunday
}

// slotAfter returns the first cron time after at. It may search twice, because Next looks only five years ahead and leap days can be eight
// years apart.
func slotAfter(schedule cron.Schedule, at time.Time) time.Time {
	if slot := schedule.Next(at.UTC()); !slot.IsZero() {
		return slot
	}
	return schedule.Next(at.UTC().AddDate(cronSkipYears, 0, 0))
}

// slotUpTo returns the latest cron time up to the given time. It uses binary search, because cron.Schedule only looks forward.
func slotUpTo(schedule cron.Schedule, at time.Time) time.Time {
	from := at.Add(-longestCronGap).Truncate(time.Second)
	past := sort.Search(int(longestCronGap/time.Second), func(n int) bool {
		return slotAfter(schedule, from.Add(time.Duration(n)*time.Second)).After(at)
	})
	return from.Add(time.Duration(past) * time.Second)
}
