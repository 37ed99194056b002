package page

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// passwordLoginsEndNotice is the view of a date on which Oracle may end password logins.
type passwordLoginsEndNotice struct {
	Text                string
	Headline            string // the page's heading, if nothing else is wrong
	Tone                tone
	NeededPasswordCount int    // the number of integrations that have this deadline and still need a password
	NeededPasswordsLink string // a link to the list of those integrations
}

// deadlinesOf returns a deadline for each date that the mounts have, the earliest first.
func deadlinesOf(mounts []estate.Mount, q query, now time.Time) (deadlines []passwordLoginsEndNotice) {
	for _, each := range estate.Deadlines(mounts) {
		needed := query{MigrationStep: stepPasswordNeeded, Size: q.Size, Refresh: q.Refresh}
		if len(mounts) > 1 && len(each.Mounts) == 1 {
			needed.Mount = each.Mounts[0]
		}

		notice := deadlineOf(each, now)
		notice.NeededPasswordsLink = needed.listLink()
		deadlines = append(deadlines, notice)
	}
	return deadlines
}

func deadlineOf(from estate.PasswordLoginDeadline, now time.Time) passwordLoginsEndNotice {
	d := passwordLoginsEndNotice{Text: from.CountdownText(now), Tone: toneCritical, NeededPasswordCount: from.NeedsPasswordCount}
	switch days := account.DaysUntil(from.End, now); {
	case !now.Before(from.End):
		d.Headline = "Password logins may end at any time."
	case days < 1:
		d.Headline = "Password logins may end within a day."
	default:
		d.Headline = "Password logins may end in " + count(days, "day", "days") + "."
		d.Tone = toneWarning
	}

	switch {
	case from.NeedsPasswordCount == 0:
		d.Tone = toneOK
	case !from.Urgent(now):
		d.Tone = toneQuiet
	}
	return d
}

// Urgent reports whether the deadline is near or past, and a password is still needed.
func (n passwordLoginsEndNotice) Urgent() bool {
	return n.Tone == toneWarning || n.Tone == toneCritical
}

// nextDeadline returns the earliest deadline that affects an integration that still needs its password. If there is no such deadline, it
// returns the earliest of all.
func nextDeadline(deadlines []passwordLoginsEndNotice) passwordLoginsEndNotice {
	if len(deadlines) == 0 {
		return passwordLoginsEndNotice{}
	}
	return deadlines[max(0, slices.IndexFunc(deadlines, func(d passwordLoginsEndNotice) bool { return d.NeededPasswordCount > 0 }))]
}
