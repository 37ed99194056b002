package page

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/prose"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// integrationLine is the template data for one row in the table of integrations.
type integrationLine struct {
	Badge              badge
	Name, Link         string
	Mount              string
	Username, Host     string
	Owner, Description string
	RolesChanged       bool
	Expiry             expiryCell
	LastCheck          moment
	CheckOverdue       bool // the next check is late
	Unreadable         bool // storage cannot read the integration or an entry that it needs
	Guard              guard
	Rotation           rotationSummary
	StaleDataText      string          // the age of the data, if the mount cannot be read
	Step               migrationAdvice // set only if the list shows migration steps
}

type rotationSummary struct {
	Label string
	Next  moment
	Tone  tone
}

// overdueAfter is the delay after which a check counts as late rather than in progress.
const overdueAfter = 10 * time.Minute

func integrationLineOf(r statusWithMount, q query, now time.Time) integrationLine {
	return integrationLine{
		Badge:         badgeOf(r),
		Name:          r.Name,
		Link:          q.linkTo(pathOf(r.mount.Path, r.Name)),
		Mount:         r.mount.Path,
		Username:      r.Username,
		Host:          oracle.Host(r.ServerURL),
		Owner:         r.Owner,
		Description:   r.Description,
		RolesChanged:  r.RolesChange != nil,
		Expiry:        expiryOf(r, now),
		LastCheck:     momentOf(r.LastCheck, now),
		CheckOverdue:  r.mount.Up && r.NextCheck != nil && now.Sub(*r.NextCheck) > overdueAfter,
		Unreadable:    r.Unreadable(),
		Guard:         guardOf(r, now),
		Rotation:      rotationSummaryOf(r, now),
		StaleDataText: staleDataText(r.mount, now),
	}
}

// isRotationUnderWay reports whether a rotation has begun and not ended.
func isRotationUnderWay(r statusWithMount) bool {
	return r.RotationPhase != "" && r.RotationPhase != account.PhaseIdle
}

func rotationSummaryOf(r statusWithMount, now time.Time) rotationSummary {
	t := rotationSummary{Label: "not scheduled", Tone: toneQuiet, Next: momentOf(r.NextRotation, now)}
	switch {
	case r.RotationPhase == account.PhaseUnresolved:
		t.Label = "unresolved"
		t.Tone = toneCritical
	case isRotationUnderWay(r):
		t.Label = "in progress"
		t.Tone = toneWarning
	case r.RotationError != "":
		t.Label = "last rotation failed"
		t.Tone = toneWarning
	case r.Unreadable():
		t.Label = "stopped"
	case r.Watched():
		t.Label = "only watched"
	case r.Frozen:
		t.Label = "frozen"
		t.Tone = tonePaused
	case r.RotationOff():
		t.Label = "not rotating yet"
		t.Tone = tonePaused
	case t.Next.Known:
		t.Label = "scheduled"
	case r.Access == account.AccessToken:
		t.Label = "not needed"
	}

	return t
}

// clip shortens free text, such as a description, for the index page. The integration's page shows the full text.
func clip(text string) string { return prose.Shorten(text, 61) }
