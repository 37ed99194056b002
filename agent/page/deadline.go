package page

import (
	"maps"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// deadline is the view of a date on which Oracle may end password logins.
type deadline struct {
	Text     string
	Headline string // the page's heading, if nothing else is wrong
	Tone     tone
	Needed   int // the number of integrations that have this deadline and still need a password, as in the notification
}

// deadlinesOf returns a deadline for each date that the mounts have, the earliest first.
func deadlinesOf(mounts []estate.Mount, now time.Time) []deadline {
	needed := map[time.Time]int{}
	for _, m := range mounts {
		if m.PasswordEnd == nil {
			continue
		}

		n := 0
		for i := range m.Statuses {
			if m.Statuses[i].NeedsPassword() {
				n++
			}
		}
		needed[m.PasswordEnd.UTC()] += n
	}

	var deadlines []deadline
	for _, end := range slices.SortedFunc(maps.Keys(needed), time.Time.Compare) {
		deadlines = append(deadlines, deadlineOf(end, needed[end], now))
	}
	return deadlines
}

func deadlineOf(end time.Time, needed int, now time.Time) deadline {
	d := deadline{Tone: toneCritical, Needed: needed}
	date := end.Format("2 January 2006")
	switch days := account.DaysUntil(end, now); {
	case !now.Before(end):
		d.Text = "The reported deadline for password logins passed on " + date + "."
		d.Headline = "Password logins may end at any time."
	case days < 1:
		d.Text = "The reported deadline for password logins is within a day, on " + date + "."
		d.Headline = "Password logins may end within a day."
	default:
		d.Text = count(days, "day", "days") + " until the reported deadline for password logins, on " + date + "."
		d.Headline = "Password logins may end in " + count(days, "day", "days") + "."
		d.Tone = toneWarning
	}

	switch {
	case needed == 0:
		d.Tone = toneOK
	case end.Sub(now) > estate.DeadlineNotice:
		d.Tone = toneQuiet
	}
	return d
}

// Urgent reports whether the deadline is near or past, and a password is still needed.
func (d deadline) Urgent() bool { return d.Tone == toneWarning || d.Tone == toneCritical }

// nextDeadline returns the earliest deadline for which a password is still needed, or else the earliest of all.
func nextDeadline(deadlines []deadline) deadline {
	if len(deadlines) == 0 {
		return deadline{}
	}
	return deadlines[max(0, slices.IndexFunc(deadlines, func(d deadline) bool { return d.Needed > 0 }))]
}
