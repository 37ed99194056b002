package estate

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// DeadlineWarningPeriod is how long before password_end_date people are warned of it. The Prometheus rules use the same value.
const DeadlineWarningPeriod = 60 * account.Day

// DateLayout formats the deadline, and the dates that people compare with it.
const DateLayout = "2 January 2006"

// A PasswordLoginDeadline is a date on which Oracle may end password logins.
type PasswordLoginDeadline struct {
	End    time.Time
	Mounts []string // the paths of the mounts that have this date
	// NeedsPasswordCount is the number of integrations with this deadline that still need a password. The notification about the deadline
	// counts the same way.
	NeedsPasswordCount int
}

// Deadlines returns a deadline for each date that the mounts have, the earliest first.
func Deadlines(mounts []Mount) []PasswordLoginDeadline {
	needed := map[time.Time]int{}
	paths := map[time.Time][]string{}
	for _, m := range mounts {
		if m.PasswordLoginDeadline == nil {
			continue
		}

		n := 0
		for i := range m.Statuses {
			if m.Statuses[i].AppsMayNeedPassword() {
				n++
			}
		}

		end := m.PasswordLoginDeadline.UTC()
		needed[end] += n
		paths[end] = append(paths[end], m.Path)
	}

	var deadlines []PasswordLoginDeadline
	for _, end := range slices.SortedFunc(maps.Keys(needed), time.Time.Compare) {
		deadlines = append(deadlines, PasswordLoginDeadline{End: end, Mounts: paths[end], NeedsPasswordCount: needed[end]})
	}
	return deadlines
}

// Urgent reports whether the deadline is near or past, and a password is still needed.
func (d PasswordLoginDeadline) Urgent(now time.Time) bool {
	return d.NeedsPasswordCount > 0 && d.End.Sub(now) <= DeadlineWarningPeriod
}

// CountdownText returns the date and the days until then.
func (d PasswordLoginDeadline) CountdownText(now time.Time) string {
	date := d.End.Format(DateLayout)
	switch days := account.DaysUntil(d.End, now); {
	case !now.Before(d.End):
		return "The reported deadline for password logins passed on " + date + "."
	case days < 1:
		return "The reported deadline for password logins is within a day, on " + date + "."
	case days == 1:
		return "1 day until the reported deadline for password logins, on " + date + "."
	default:
		return fmt.Sprintf("%d days until the reported deadline for password logins, on %s.", days, date)
	}
}
