package export

import (
	"cmp"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// This file judges the users of the inventory by the limits and the schedule of their policy.

// judge evaluates compliance for the interval [t.judgedUntil, until], and advances t.judgedUntil. The limits are those that the policy had in
// the interval, or nil if they are unknown.
func (c *complianceCalculator) judge(t *integrationAuditTimeline, limits *account.PasswordAuditFacts, until time.Time) {
	if limits != nil && limits.RotationSchedule != t.schedule {
		t.schedule = limits.RotationSchedule
		t.scheduleStart = t.judgedUntil
	}

	// Each row gets the last URL that the pod had in the period. If none is known, it gets the first URL known after the period.
	for _, r := range t.activeUserRows {
		if t.judgedUntil.Before(c.period.To) || r.ServerURL == "" {
			r.ServerURL = t.serverURL
		}
	}

	// Evaluate only the part of the interval that is within the period and for which the audit record is complete.
	start := clock.Later(t.judgedUntil, clock.Later(c.period.From, c.auditCompleteSince))
	end := clock.Earlier(until, c.period.To)
	t.judgedUntil = until
	if end.Before(start) || !start.Before(c.period.To) {
		return
	}

	for _, r := range t.activeUserRows {
		if limits == nil {
			r.ComplianceReason = graver(r.ComplianceReason, RecordIncomplete)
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
		r.ComplianceReason = graver(r.ComplianceReason, c.judgeSchedule(t, end))
	}
}

// judgeSchedule compares the time for which applications have had the current password with the rotation schedule.
func (c *complianceCalculator) judgeSchedule(t *integrationAuditTimeline, end time.Time) ComplianceReason {
	p := t.activeUserRows[0].password
	// Earlier releases did not record FirstStoredAt. Without it, estimate since when applications have had the password.
	since := cmp.Or(p.FirstStoredAt, clock.Later(p.SetTime, t.passwordServedSince))
	switch {
	case p.SetTime.IsZero() || p.Retired || p.ClientSecret || t.schedule == account.RotationSchedule{}:
		return nothingToJudge // no schedule applies
	case overdue(t.schedule, t.scheduleStart, clock.Later(since, c.auditCompleteSince), end):
		return RotationOverdue
	case overdue(t.schedule, t.scheduleStart, since, end): // looks overdue, but the audit record starts too late to prove it
		return RecordIncomplete
	}

	return WithinPolicy
}
