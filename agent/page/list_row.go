package page

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// line is the template data for one row in the table of integrations.
type line struct {
	Mark               mark
	Name, Link         string
	Mount              string
	Username, Host     string
	Owner, Description string
	RolesChanged       bool
	Expiry             expiry
	LastCheck          moment
	Overdue            bool // the next check is late
	Guard              guard
	Rotation           rotationView
	Stale              string // the age of the data, if the mount cannot be read
	Step               advice // set only if the list shows migration steps
}

type rotationView struct {
	Word string
	Next moment
	Tone tone
}

// overdueAfter is the delay after which a check counts as late rather than in progress.
const overdueAfter = 10 * time.Minute

func lineOf(r row, now time.Time) line {
	return line{
		Mark:         badgeOf(r),
		Name:         r.Name,
		Link:         pathOf(r.mount.Path, r.Name),
		Mount:        r.mount.Path,
		Username:     r.Username,
		Host:         oracle.Host(r.ServerURL),
		Owner:        r.Owner,
		Description:  r.Description,
		RolesChanged: r.RolesChange != nil,
		Expiry:       expiryOf(r, now),
		LastCheck:    momentOf(r.LastCheck, now),
		Overdue:      r.NextCheck != nil && now.Sub(*r.NextCheck) > overdueAfter,
		Guard:        guardOf(r, now),
		Rotation:     rotationOf(r, now),
		Stale:        staleness(r, now),
	}
}

// staleness describes the age of the data if the mount cannot be read, and otherwise returns "".
func staleness(r row, now time.Time) string {
	if r.mount.Up {
		return ""
	}
	return "as of " + relative(r.mount.Generated, now)
}

// rotating reports whether a rotation has begun and not ended.
func rotating(r row) bool { return r.Phase != "" && r.Phase != account.PhaseIdle }

func rotationOf(r row, now time.Time) rotationView {
	t := rotationView{Word: "not scheduled", Tone: toneQuiet, Next: momentOf(r.NextRotation, now)}
	switch {
	case r.Phase == account.PhaseUnresolved:
		t.Word = "unresolved"
		t.Tone = toneCritical
	case rotating(r):
		t.Word = "in progress"
		t.Tone = toneWarning
	case r.RotationError != "":
		t.Word = "last rotation failed"
		t.Tone = toneWarning
	case r.RotationOff():
		t.Word = "not rotating yet"
		t.Tone = tonePaused
	case t.Next.Known:
		t.Word = "scheduled"
	case r.Access == account.AccessToken:
		t.Word = "not needed"
	}

	return t
}

// clip shortens free text, such as a description, for the index page. The integration's page shows the full text.
func clip(text string) string {
	if short := firstRunes(text, 60); short != text {
		return short + "…"
	}
	return text
}
