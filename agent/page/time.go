package page

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// moment holds a time in all the formats that templates use.
type moment struct {
	Known           bool
	Machine         string // RFC 3339, for <time datetime>
	Text            string // the date and time in UTC, in a human-readable format
	Short           string // an abbreviated form, shown next to Relative
	Relative        string
	AbsDurationText string // the distance from now, without its direction
	Past            bool
}

// momentOf formats a time for the templates. It returns the zero moment if the time is nil or zero.
func momentOf(at *time.Time, now time.Time) moment {
	if at == nil || at.IsZero() {
		return moment{}
	}

	utc := at.UTC()
	return moment{
		Known:           true,
		Machine:         utc.Format(time.RFC3339),
		Text:            utc.Format(clock.Layout),
		Short:           shortTimeText(utc, now.UTC()),
		Relative:        relative(utc, now),
		AbsDurationText: durationText(utc.Sub(now).Abs()),
		Past:            !utc.After(now),
	}
}

func momentAt(at, now time.Time) moment { return momentOf(&at, now) }

// shortTimeText formats a time briefly. It shows the time of day only within a week of now, and the year only for distant dates.
func shortTimeText(at, now time.Time) string {
	switch {
	case at.Format(time.DateOnly) == now.Format(time.DateOnly):
		return at.Format("15:04") + " today"
	case at.Sub(now).Abs() < 7*account.Day:
		return at.Format("2 Jan, 15:04")
	case at.Sub(now).Abs() < 300*account.Day:
		return at.Format("2 Jan")
	}
	return at.Format("2 Jan 2006")
}

// relative describes how far a time is from now, such as "in 3 days" or "5 minutes ago".
func relative(at, now time.Time) string {
	away := at.Sub(now)
	words := durationText(away.Abs())
	switch {
	case away.Abs() < time.Minute && away <= 0:
		return "just now"
	case away.Abs() < time.Minute:
		return "in less than a minute"
	case away < 0:
		return words + " ago"
	}

	return "in " + words
}

// durationText formats d in a single unit, rounded down. It avoids a unit that is too coarse: 36 hours is not shown as "1 day".
func durationText(d time.Duration) string {
	units := []struct {
		length    time.Duration
		one, many string
		from      int // the smallest count for which the unit is used
	}{
		{365 * account.Day, "year", "years", 2},
		{30 * account.Day, "month", "months", 4},
		{account.Day, "day", "days", 2},
		{time.Hour, "hour", "hours", 2},
		{time.Minute, "minute", "minutes", 1},
	}

	for _, unit := range units {
		if n := int(d / unit.length); n >= unit.from {
			return count(n, unit.one, unit.many)
		}
	}
	return "less than a minute"
}

// expiryCell is the view of a password's expiry, or of a client secret's maximum age.
type expiryCell struct {
	At    moment
	Days  int    // remaining days, rounded down; negative after the expiry
	Label string // such as "in 12 days" or "3 days ago"
	Tone  tone
}

// expiryOf returns the template data for the password's expiry. It recomputes the days left, because r.ExpiryDays can be stale: the engine
// sends no new status when only the date changes.
func expiryOf(r statusWithMount, now time.Time) expiryCell {
	if r.HasClientSecret() {
		return secretExpiryOf(r, now)
	}
	if r.Access == account.AccessToken {
		return expiryCell{Label: "no password", Tone: toneQuiet}
	}
	if fault := r.PrematurePasswordFault(now); fault != estate.NoPasswordFault {
		return expiryCell{Label: passwordFaultText(fault), Tone: toneOf(r.State, severityOf(r))}
	}
	if r.Expiry == nil || r.Expiry.IsZero() {
		return expiryCell{Label: "date unknown", Tone: toneQuiet}
	}

	e := expiryCell{At: momentOf(r.Expiry, now), Days: account.DaysUntil(*r.Expiry, now), Tone: toneQuiet}
	e.Label = e.At.Relative
	switch {
	case r.PastUnenforcedExpiry(now):
		e.Label = "past its maximum age"
		e.Tone = toneWarning
	case e.Days < 0:
		e.Tone = toneCritical
	case r.ExpiresByPolicyOnly():
		e.Label = "none; maximum age " + e.Label
	case e.Days > 1 && e.Days < 2*365:
		e.Label = "in " + count(e.Days, "day", "days")
	}
	e.Label += account.OrEarlierSuffix(r.ExpiryFromAssumedAge(now))

	if e.Days >= 0 && e.Days <= soonDays {
		e.Tone = toneWarning
	}
	return e
}

// secretExpiryOf returns the template data for the date at which a client secret reaches the policy's client_secret_max_age.
func secretExpiryOf(r statusWithMount, now time.Time) expiryCell {
	e := expiryCell{At: momentOf(r.SecretExpiry, now), Label: "client secret", Tone: toneQuiet}
	if e.At.Known {
		e.Label += "; maximum age " + e.At.Relative
	}
	if e.At.Past || r.Reason == account.ReasonClientSecretOld {
		e.Tone = toneWarning
	}
	return e
}

// soonDays is how many days before an expiry its date is highlighted, regardless of the policy's expiry_warning.
const soonDays = 7
