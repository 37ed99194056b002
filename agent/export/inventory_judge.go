package export

import (
	"cmp"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// This file judges the users of the inventory by the limits and the schedule of their policy.

// judge evaluates compliance for the interval [t.judged, until], in which the policy had these limits. They are nil if unknown.
func (v *inventory) judge(t *timeline, limits *account.PasswordAuditFacts, until time.Time) {
	if limits != nil && limits.RotationSchedule != t.schedule {
		t.schedule = limits.RotationSchedule
		t.scheduleStart = t.judgedUntil
	}

	// A row shows the pod's last address in the period, or else the first that is known.
	for _, r := range t.active {
		if t.judgedUntil.Before(v.period.To) || r.ServerURL == "" {
			r.ServerURL = t.serverURL
		}
	}

	// Only the part of the interval counts that lies in both the period and the complete record.
	start := clock.Later(t.judgedUntil, clock.Later(v.period.From, v.completeSince))
	end := clock.Earlier(until, v.period.To)
	t.judgedUntil = until
	if end.Before(start) || !start.Before(v.period.To) {
		return
	}

	for _, r := range t.active {
		if limits == nil {
			r.Reason = graver(r.Reason, RecordIncomplete)
			continue
		}

		maxAge := limits.MaxAgeSeconds
		schedule := t.schedule
		if r.password.ClientSecret {
			maxAge = limits.SecretMaxAgeSeconds
			schedule = account.RotationSchedule{}
		}
		if limits.MaxAgeSeconds == usePerUserMaxAge || r.password.MaxAgeFromDirectory {
			maxAge = r.password.MaxAgeSeconds
		}
		r.recordPolicyLimitsUntil(end, maxAge, schedule)
		r.Reason = graver(r.Reason, v.judgeSchedule(t, end))
	}
}

// judgeSchedule compares the time for which applications have had the current password with the rotation schedule.
func (v *inventory) judgeSchedule(t *timeline, end time.Time) Reason {
	p := t.active[0].password
	since := cmp.Or(p.FirstStoredAt, clock.Later(p.SetTime, t.passwordServedSince)) // earlier releases did not record HeldSince
	switch {
	case p.SetTime.IsZero() || p.Retired || p.ClientSecret || t.schedule == account.RotationSchedule{}:
		return NoPassword // the mildest reason
	case overdue(t.schedule, t.scheduleStart, clock.Later(since, v.completeSince), end):
		return RotationOverdue
	case overdue(t.schedule, t.scheduleStart, since, end): // looks overdue, but the audit record starts too late to prove it
		return RecordIncomplete
	}

	return WithinPolicy
}
