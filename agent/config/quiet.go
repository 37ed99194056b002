package config

import (
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	_ "time/tzdata" // a container may have no time zones of its own, and quiet hours need them
)

// QuietHours is a daily period in which a receiver gets only critical messages. If To is before From, the period spans midnight.
type QuietHours struct {
	From     TimeOfDay `yaml:"from"`
	To       TimeOfDay `yaml:"to"`
	Days     []Weekday `yaml:"days"`      // days on which the period begins; empty means every day
	TimeZone string    `yaml:"time_zone"` // an IANA name, never "Local"
}

// TimeOfDay is a time on the clock, in minutes after midnight: 0 to 1440. It is written HH:MM, and 24:00 is the end of a day.
type TimeOfDay int

const (
	endOfDay  = TimeOfDay(24 * 60)
	timeUnset = TimeOfDay(-1) // marks a key that is missing from the file
)

// setDefaults marks both times as unset, to distinguish a missing key from midnight.
func (q *QuietHours) setDefaults() {
	q.From = timeUnset
	q.To = timeUnset
}

var timeOfDayPattern = regexp.MustCompile(`^([01][0-9]|2[0-3]):([0-5][0-9])$|^24:00$`)

// UnmarshalText reads HH:MM.
func (t *TimeOfDay) UnmarshalText(text []byte) error {
	if !timeOfDayPattern.Match(text) {
		return errors.New("is not a time of day: write it as HH:MM, such as 07:30")
	}
	hours, minutes, _ := strings.Cut(string(text), ":")
	h, _ := strconv.Atoi(hours) // timeOfDayPattern guarantees digits
	m, _ := strconv.Atoi(minutes)
	*t = TimeOfDay(h*60 + m)
	return nil
}

// Weekday is a day of the week, numbered as time.Weekday and written mon to sun.
type Weekday time.Weekday

// UnmarshalText parses "mon" to "sun", ignoring case.
func (w *Weekday) UnmarshalText(text []byte) error {
	day := slices.Index([]string{"sun", "mon", "tue", "wed", "thu", "fri", "sat"}, strings.ToLower(string(text)))
	if day < 0 {
		return errors.New("is not a day: write mon, tue, wed, thu, fri, sat or sun")
	}
	*w = Weekday(day)
	return nil
}
