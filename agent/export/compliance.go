package export

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// Verdict says whether an integration complied with its policy during a period.
type Verdict string

// The verdicts.
const (
	Compliant    Verdict = "compliant"
	NotCompliant Verdict = "not_compliant"
	Unknown      Verdict = "unknown"
)

// Reason is the reason for a verdict.
type Reason string

// The reasons, in order of precedence.
const (
	PasswordTooOld   Reason = "password_too_old"  // a password was older than password_max_age
	RotationOverdue  Reason = "rotation_overdue"  // a scheduled rotation was later than rotationGrace
	RecordIncomplete Reason = "record_incomplete" // the record does not cover the whole period
	PolicyChanged    Reason = "policy_changed"    // the rules that applied at the time are not known
	AgeAssumed       Reason = "age_assumed"       // a password was stored without password_set_time
	WithinPolicy     Reason = "within_policy"     // every password was replaced in time
	NoLimit          Reason = "no_limit"          // the policy limits neither age nor rotation
	NoPassword       Reason = "no_password"       // the integration used only tokens
)

// Verdict returns the verdict that follows from r.
func (r Reason) Verdict() Verdict {
	switch r {
	case PasswordTooOld, RotationOverdue:
		return NotCompliant
	case WithinPolicy, NoLimit, NoPassword:
		return Compliant
	default:
		return Unknown
	}
}

// graver returns the reason that takes precedence.
func graver(a, b Reason) Reason {
	for _, r := range []Reason{PasswordTooOld, RotationOverdue, RecordIncomplete, PolicyChanged, AgeAssumed, WithinPolicy, NoLimit} {
		if r == a || r == b {
			return r
		}
	}
	return NoPassword
}

// rotationGrace allows for the spread and the retries of a scheduled rotation.
const rotationGrace = account.Day

// Period is the time from From up to, but not including, To.
type Period struct{ From, To time.Time }

func (p Period) contains(at time.Time) bool { return !at.Before(p.From) && at.Before(p.To) }

func assumed(s *account.PasswordFacts) bool {
	return s.SetSource == "assumed"
}

// judgeAge judges a password that was in use until end. limitChanged is when the policy's password_max_age last changed.
func judgeAge(s *account.PasswordFacts, start, end, limitChanged time.Time) Reason {
	switch {
	case s == nil:
		return RecordIncomplete
	case s.SetTime.IsZero():
		return NoPassword
	case s.MaxAgeSeconds > 0 && end.Sub(s.SetTime) > time.Duration(s.MaxAgeSeconds)*time.Second && end.After(limitChanged):
		return PasswordTooOld // also with an assumed age, because the true one is greater
	case limitChanged.After(start):
		return PolicyChanged
	case s.MaxAgeSeconds == 0:
		return NoLimit
	case assumed(s):
		return AgeAssumed
	}
	return WithinPolicy
}

// A schedule is the part of a policy that demands rotations.
type schedule struct {
	Period int64  `json:"rotation_period"` // in seconds
	Cron   string `json:"rotation_schedule"`
	Window int64  `json:"rotation_window"` // in seconds
}

// overdue reports whether a password that became current at since should have been rotated by now.
func (s schedule) overdue(since, now time.Time) bool {
	now = now.Add(-max(rotationGrace, time.Duration(s.Window)*time.Second))
	if s.Cron == "" {
		return s.Period > 0 && now.Sub(since) > time.Duration(s.Period)*time.Second
	}
	slots, err := account.ParseCron(s.Cron)
	return err == nil && now.After(slots.Next(since.UTC()))
}

// A policyUse summarizes the part of the period in which an integration had a password under one policy.
type policyUse struct {
	start   time.Time
	overdue time.Time // the last time at which a rotation was overdue by today's schedule, or zero
	unsure  bool      // a rotation may have been overdue, but the previous one is older than the record
}

// judgeRotations judges a policy's use by its present schedule, which has applied since changed.
func judgeRotations(use policyUse, s schedule, changed time.Time) Reason {
	switch {
	case use.overdue.After(changed.Add(rotationGrace)):
		return RotationOverdue
	case use.unsure:
		return RecordIncomplete
	case changed.After(use.start):
		return PolicyChanged
	case s == schedule{}:
		return NoLimit
	}
	return WithinPolicy
}
