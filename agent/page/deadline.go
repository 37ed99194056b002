package page

import (
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// passwordLoginsEndNotice is the view of a date on which Oracle may end password logins.
type passwordLoginsEndNotice struct {
	Mounts              string // the mounts that have this deadline, or "" if all have it
	Text                string
	Headline            string // the page's heading, if nothing else is wrong
	Tone                tone
	NeededPasswordCount int    // the number of integrations that have this deadline and still need a password
	NeededPasswordsLink string // a link to the list of those integrations
}

// deadlinesOf returns a deadline for each date that the mounts have, the earliest first. If q selects a mount, only that one counts.
func deadlinesOf(all []estate.Mount, q query, now time.Time) (deadlines []passwordLoginsEndNotice) {
	selected := slices.DeleteFunc(slices.Clone(all), func(m estate.Mount) bool { return q.Mount != "" && m.Path != q.Mount })
	for _, each := range estate.Deadlines(selected) {
		needed := query{MigrationStep: stepPasswordNeeded, Size: q.Size, Refresh: q.Refresh}
		if len(all) > 1 && len(each.Mounts) == 1 {
			needed.Mount = each.Mounts[0]
		}

		notice := deadlineOf(each, now)
		notice.NeededPasswordsLink = needed.listLink()
		if len(each.Mounts) < len(all) {
			notice.Mounts = strings.Join(each.Mounts, ", ")
		}
		deadlines = append(deadlines, notice)
	}
	return deadlines
}

// mountsWithoutDeadline returns the paths of the mounts that are known to have no deadline.
func mountsWithoutDeadline(mounts []mountLine) (paths []string) {
	for _, m := range mounts {
		if m.EverRead && m.mount.PasswordLoginDeadline == nil {
			paths = append(paths, m.Path)
		}
	}
	return paths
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

// deadlineHeadline returns the heading for the earliest urgent deadline, or "" if none is urgent.
func deadlineHeadline(deadlines []passwordLoginsEndNotice) string {
	at := slices.IndexFunc(deadlines, passwordLoginsEndNotice.Urgent)
	switch {
	case at < 0:
		return ""
	case deadlines[at].Mounts == "":
		return deadlines[at].Headline
	}
	return deadlines[at].Mounts + ": " + deadlines[at].Headline
}
