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

// WatchedDeadlineAdvice is the advice about the deadline for watched users. A signer would not help the holder of the password, who does
// not read Vault.
const WatchedDeadlineAdvice = "Whoever holds the password of a watched user must move to OAuth tokens."

// AfterWatchedMoveAdvice follows WatchedDeadlineAdvice. It says how the warning about a watched user ends.
const AfterWatchedMoveAdvice = "Vault cannot see that change, so delete the integration afterwards."

// DateLayout formats the deadline, and the dates that people compare with it.
const DateLayout = "2 January 2006"

// A PasswordLoginDeadline is a date on which Oracle may end password logins.
type PasswordLoginDeadline struct {
	End    time.Time
	Mounts []string // the paths of the mounts that have this date
	// NeedsPasswordCount is the number of integrations with this deadline that still need a password. The notification about the deadline
	// counts the same way.
	NeedsPasswordCount int
	// WatchedCount is how many of those are watched users.
	WatchedCount int
}

// Deadlines returns a deadline for each date that the mounts have, the earliest first.
func Deadlines(mounts []Mount) []PasswordLoginDeadline {
	byEnd := map[time.Time]PasswordLoginDeadline{}
	for _, m := range mounts {
		if m.PasswordLoginDeadline == nil {
			continue
		}

		end := m.PasswordLoginDeadline.UTC()
		d := byEnd[end]
		d.End = end
		d.Mounts = append(d.Mounts, m.Path)
		for i := range m.Statuses {
			if m.Statuses[i].AppsMayNeedPassword() {
				d.NeedsPasswordCount++
			}
			if m.Statuses[i].Watched() {
				d.WatchedCount++
			}
		}
		byEnd[end] = d
	}

	return slices.SortedFunc(maps.Values(byEnd), func(a, z PasswordLoginDeadline) int { return a.End.Compare(z.End) })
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
