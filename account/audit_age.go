package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// The sources of a password's date.
const (
	DateFromOperator  = "operator"  // an operator stated the time
	DateAssumed       = "assumed"   // the time of the write is assumed
	DateFromEngine    = "engine"    // the engine set the password
	DateFromDirectory = "directory" // a directory reported the time
)

// CorrectionWindow is how long an operator can correct a password's date. It also is how long a mistyped password may stay stored
// without affecting a verdict.
const CorrectionWindow = time.Hour

// An AuditAge holds all that the audit knows about the age of one password of one user. A write can reset password_set_time, but cannot
// reset this age.
type AuditAge struct {
	FirstStoredAt         time.Time `json:"held_since"`         // when Vault first stored the password
	Source                string    `json:"source"`             // the best source of a date so far
	UncorrectableSetTime  time.Time `json:"final,omitzero"`     // the earliest date that can no longer be corrected
	StatedSetTime         time.Time `json:"stated,omitzero"`    // the last date that an operator gave
	CorrectionWindowStart time.Time `json:"stated_at,omitzero"` // when the CorrectionWindow for StatedSetTime began
	// Withdrawn is the earliest date that an operator stated and then corrected. A correction of only the year does not count.
	Withdrawn time.Time `json:"withdrawn,omitzero"`
	// NoValidPassword is set for a user with only tokens if no password that Vault held can be valid, as after a verified invalidation.
	NoValidPassword bool `json:"gone,omitempty"`
}

// SetTime returns the date from which the audit counts the password's age.
func (a AuditAge) SetTime() time.Time {
	return earliestNonZero(a.FirstStoredAt, a.UncorrectableSetTime, a.StatedSetTime)
}

// DateIfStoredAgain returns the date and source to give the password if it is stored again. The date is SetTime, and counts as assumed
// unless an operator stated it.
func (a AuditAge) DateIfStoredAgain() PasswordDate {
	if a.Source == DateFromOperator && a.SetTime().Equal(a.StatedSetTime) {
		return PasswordDate{SetAt: a.StatedSetTime, Source: DateFromOperator}
	}
	return PasswordDate{SetAt: a.SetTime(), Source: DateAssumed}
}

// WithDate returns the age after the password was stored with this password_set_time and source.
func (a AuditAge) WithDate(set time.Time, source string, now time.Time) AuditAge {
	switch {
	case a.Source == DateFromEngine || a.Source == DateFromDirectory: // no write overrides a date from the engine or a directory
		return a
	case source != DateFromOperator:
		if a.Source == "" { // keep a known source, as when the engine returns to an earlier password
			a.Source = source
		}
		a.UncorrectableSetTime = earliestNonZero(a.UncorrectableSetTime, set)
		return a
	case set.Equal(a.StatedSetTime):
	case a.StatedSetTime.IsZero() || now.Sub(a.CorrectionWindowStart) > CorrectionWindow:
		a.UncorrectableSetTime = earliestNonZero(a.UncorrectableSetTime, a.StatedSetTime)
		a.CorrectionWindowStart = now
	case !differsOnlyInYear(a.StatedSetTime, set):
		a.Withdrawn = earliestNonZero(a.Withdrawn, a.StatedSetTime)
	}

	a.StatedSetTime = set
	a.Source = source
	return a
}

// WithDirectoryDate returns the age after a directory reported when the password was set. That date replaces the dates that operators
// stated. It is ignored if Vault stored the password before that date, because setting the same password again does not make it new.
func (a AuditAge) WithDirectoryDate(set time.Time) AuditAge {
	switch {
	case set.IsZero() || set.After(a.FirstStoredAt.Add(clock.MaxStep)) || a.Source == DateFromEngine:
		return a
	case a.Source == DateFromDirectory:
		set = earliestNonZero(a.UncorrectableSetTime, set)
	}
	return AuditAge{FirstStoredAt: a.FirstStoredAt, Source: DateFromDirectory, UncorrectableSetTime: set}
}

// differsOnlyInYear reports whether two times are on the same day of different years.
func differsOnlyInYear(a, b time.Time) bool {
	a = a.UTC()
	b = b.UTC()
	return a.Year() != b.Year() && a.AddDate(b.Year()-a.Year(), 0, 0).Sub(b).Abs() < Day
}

// A FormerPassword holds the fingerprint and age of a password that an integration no longer stores, so that the password keeps its age if
// it is stored again.
type FormerPassword struct {
	Fingerprint lockout.Fingerprint `json:"fingerprint"`
	Age         AuditAge            `json:"age"`
}

// UserAuditFacts describe the password of one Oracle user for the audit. The times are zero for a user who has only tokens, unless they
// describe a retired password or a client secret.
type UserAuditFacts struct {
	Username            string    `json:"username"`
	MaxAgeSeconds       int64     `json:"password_max_age"`
	MaxAgeFromDirectory bool      `json:"directory_limit,omitempty"`
	SetTime             time.Time `json:"password_set_time,omitzero"`
	SetSource           string    `json:"password_set_source,omitempty"`
	FirstStoredAt       time.Time `json:"password_held_since,omitzero"`
	WithdrawnSetTime    time.Time `json:"withdrawn_set_time,omitzero"`   // the earliest stated date that an operator then corrected
	Unverified          bool      `json:"password_unverified,omitempty"` // Oracle has never accepted the password
	Retired             bool      `json:"password_retired,omitempty"`    // the password was removed from Vault, but not invalidated
	ClientSecret        bool      `json:"is_client_secret,omitempty"`    // the other fields describe a client secret
}
