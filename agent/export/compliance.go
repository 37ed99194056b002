package export

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// Verdict says whether an integration complied with its policy during a period.
type Verdict string

// The verdicts.
const (
	Compliant    Verdict = "compliant"
	NotCompliant Verdict = "not_compliant"
	Unknown      Verdict = "unknown"
)

// ComplianceReason is the reason for a verdict.
type ComplianceReason string

// The reasons. If several apply, the first in this list is reported.
const (
	PasswordTooOld     ComplianceReason = "password_too_old"    // a password was older than password_max_age
	RotationOverdue    ComplianceReason = "rotation_overdue"    // a scheduled rotation was late by more than rotationGrace
	RecordIncomplete   ComplianceReason = "record_incomplete"   // the audit record does not cover the whole period
	AgeAssumed         ComplianceReason = "age_assumed"         // a password's real age is unknown, because it was stored without password_set_time
	AgeCorrected       ComplianceReason = "age_corrected"       // a password was too old by its stated date, which an operator later corrected
	PasswordUnverified ComplianceReason = "password_unverified" // Oracle never accepted a stored password, so an older one may have been valid
	NotInvalidated     ComplianceReason = "not_invalidated"     // a retired password exceeded password_max_age, and Oracle may still accept it
	NoLimit            ComplianceReason = "no_limit"            // the policy limits neither age nor rotation, so nothing was judged
	NoPassword         ComplianceReason = "no_password"         // Vault held no password of the user, and Oracle may accept one
	WithinPolicy       ComplianceReason = "within_policy"       // every password was replaced in time

	// nothingToJudge leaves a row's verdict as it is. A row keeps it only if its user had no stored password, and a login has proved
	// the invalidation. The export shows that as NoPassword too, but with the verdict Compliant.
	nothingToJudge ComplianceReason = "nothing_to_judge"
)

// Verdict returns the verdict that follows from r.
func (r ComplianceReason) Verdict() Verdict {
	switch r {
	case PasswordTooOld, RotationOverdue:
		return NotCompliant
	case WithinPolicy, nothingToJudge:
		return Compliant
	default:
		return Unknown
	}
}

// graver returns the more serious of two reasons.
func graver(a, b ComplianceReason) ComplianceReason {
	for _, r := range []ComplianceReason{
		PasswordTooOld, RotationOverdue, RecordIncomplete, AgeAssumed, AgeCorrected, PasswordUnverified, NotInvalidated, NoLimit, NoPassword,
		WithinPolicy,
	} {
		if r == a || r == b {
			return r
		}
	}
	return nothingToJudge
}

// rotationGrace is how late a scheduled rotation may be and still comply. The engine staggers and retries rotations, which takes time.
const rotationGrace = account.Day

// Period is the time from From up to, but not including, To.
type Period struct{ From, To time.Time }

func (p Period) contains(at time.Time) bool { return !at.Before(p.From) && at.Before(p.To) }

// overdue reports whether a rotation under schedule s is late by more than its grace period. The start argument is when the schedule took
// effect, and the since argument is when applications first got the password.
func overdue(s account.RotationSchedule, start, since, now time.Time) bool {
	now = now.Add(-max(rotationGrace, time.Duration(s.WindowSeconds)*time.Second))
	if s.Cron == "" {
		return s.PeriodSeconds > 0 && now.After(start) && now.Sub(since) > time.Duration(s.PeriodSeconds)*time.Second
	}
	slots, err := account.ParseCron(s.Cron)
	return err == nil && now.After(slots.Next(clock.Later(start, since).UTC()))
}
