package account

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// ReportedState is the verdict as it was last stored.
type ReportedState struct {
	State            State     `json:"state"`
	Reason           Reason    `json:"reason"`
	Since            time.Time `json:"since"`
	Seq              int64     `json:"seq"`
	RaisedToCritical bool      `json:"raised,omitempty"` // the severity was critical instead of the reason's usual one
	// ChangesAt is when the passage of time may next change the state, as when a password expires; zero if never.
	ChangesAt time.Time `json:"changes_at,omitzero"`
}

// StateAt returns the stored state brought up to now, and the current verdict without its message. It first applies changes caused by time,
// such as a password's expiry, each at the time it occurred. The result thus does not depend on when StateAt is called.
func StateAt(s Snapshot, now time.Time) (ReportedState, Verdict) {
	reported := advanceReportedState(s, now, func(ReportedState, time.Time) {})
	verdict := judgeForHistory(s, now)
	reported = reported.withVerdict(verdict, s.settingsOrLedgerChangedAt(now))
	if s.StorageFailing {
		verdict = Judge(s, now)
	}
	return reported, verdict
}

// judgeForHistory returns the verdict of Judge as if storage were not failing, because a storage failure cannot be written to the history.
func judgeForHistory(s Snapshot, now time.Time) Verdict {
	s.StorageFailing = false
	return Judge(s, now)
}

// settingsOrLedgerChangedAt returns when the settings, the ledgers or the state of the signer last changed, capped at now.
func (s Snapshot) settingsOrLedgerChangedAt(now time.Time) time.Time {
	at := clock.Later(s.settingsModifiedAt(), s.Ledger.LastChargeOrLookupAt())
	if s.Standby != nil {
		at = clock.Later(at, s.Standby.Ledger.LastChargeOrLookupAt())
	}
	if s.Token != nil {
		at = clock.Later(at, s.Token.Signer.Health.Since) // a request for another user may have shown that the signer fails
	}
	return clock.Earlier(at, now)
}

func (s Snapshot) settingsModifiedAt() time.Time {
	at := clock.Later(clock.Later(s.Policy.Modified, s.MountConfigModifiedAt), s.Integration.Modified)
	at = clock.Later(at, s.DirectoryModifiedAt)
	if s.Token != nil {
		at = clock.Later(at, s.Token.Signer.Modified)
	}
	return at
}

// advanceReportedState advances the stored state to now. It calls note for each change caused by the passage of time, such
// as a password's expiry.
func advanceReportedState(s Snapshot, now time.Time, note func(next ReportedState, at time.Time)) ReportedState {
	reported := s.EffectiveRecord().ReportedState
	for !reported.ChangesAt.IsZero() && !reported.ChangesAt.After(now) {
		at := reported.ChangesAt
		reported = reported.withVerdict(judgeForHistory(s, at), at)
		note(reported, at)
	}
	return reported
}

// StateAfter returns the reported state after the snapshot before is replaced by the snapshot after at now.
func StateAfter(before, after Snapshot, now time.Time) ReportedState {
	reported, _ := StateAt(before, now)
	return reported.withVerdict(judgeForHistory(after, now), now)
}

// FirstState returns the reported state of a new integration.
func FirstState(s Snapshot, now time.Time) ReportedState {
	return ReportedState{}.withVerdict(judgeForHistory(s, now), now)
}

// WithForcedEvent returns r with Seq incremented, which forces a history event even if the status is unchanged. If Seq has already advanced
// since the given snapshot, r is returned as is.
func (r ReportedState) WithForcedEvent(before Snapshot, now time.Time) ReportedState {
	if reported, _ := StateAt(before, now); r.Seq == reported.Seq {
		r.Seq++
	}
	return r
}

// withVerdict applies a verdict to the reported state. It increments Seq if the verdict differs, and updates Since if State differs.
func (r ReportedState) withVerdict(v Verdict, at time.Time) ReportedState {
	if v.State != r.State || v.Reason != r.Reason || v.RaisedToCritical != r.RaisedToCritical {
		if v.State != r.State {
			r.Since = clock.Later(r.Since, at)
		}
		r.State = v.State
		r.Reason = v.Reason
		r.RaisedToCritical = v.RaisedToCritical
		r.Seq++
	}

	r.ChangesAt = v.ChangesAt
	return r
}

// changesAt returns the next time at which the verdict may change without a check or write, or zero.
func changesAt(s Snapshot, v Verdict, now time.Time) time.Time {
	_, windowCloses := s.latestWindowIfFailing(now)
	instants := []time.Time{
		windowCloses,
		s.standbyExpiryWarnFrom(),
		s.Integration.PausedUntil,
		s.Ledger.InFlightUntil(now), // a login that a crash left pending starts to count as unanswered
		s.Ledger.LockEnds(),
		s.expiryUnknownFrom(),
		s.ExpiryWarnFrom(),
		s.Expiry(),
		s.DirectoryPasswordExpiry.WarnFrom,
		s.Ledger.UnlockDelayEnds(s.Policy.Limits), // the advice changes then
		s.Integration.Rotation.unconfirmedWarnFrom(),
		s.Integration.Rotation.unsettledFrom(),
	}
	instants = append(instants, s.tokenVerdictChangeTimes()...)
	if s.Standby != nil {
		instants = append(instants, changesAt(*s.Standby, Verdict{}, now))
	}

	// While a rotation is scheduled before the expiry, another warning may be shown in place of password_expiring. Once that rotation is
	// overdue, it is no longer expected to prevent the expiry, so the reason may change to password_expiring.
	if v.Severity == SeverityWarning && v.Reason != ReasonExpiring && !now.Before(s.ExpiryWarnFrom()) {
		instants = append(instants, s.NextRotation(now).Add(OverdueDelay+time.Second))
	}

	// The status says whether the password is in use or can be retired, and the severity of a credential's problem depends on that.
	if u := s.Usage; s.Token != nil {
		instants = append(instants, u.PasswordReadAt.Add(UsageWindow), u.TokenReads.Last.Add(UsageWindow), u.MoveProvedAt(now))
	}
	if s.AccessKind() == AccessBoth {
		instants = append(instants, s.Usage.RecordedSince.Add(UsageWindow))
	}
	if s.Ledger.RefusedLogins() > 0 { // the advice for a rejection changes shortly before password_end_date, and again on that date
		instants = append(instants, s.PasswordLoginsEndAt.Add(-passwordLoginsEndMargin), s.PasswordLoginsEndAt)
	}

	future := slices.DeleteFunc(instants, func(at time.Time) bool { return !at.After(now) })
	return earliestNonZero(future...)
}

// tokenVerdictChangeTimes returns the times at which the token verdict changes without a check.
func (s Snapshot) tokenVerdictChangeTimes() []time.Time {
	if s.Token == nil {
		return nil
	}
	return []time.Time{s.Token.Signer.CertificateWarnFrom(), s.Token.Signer.CertificateEnds(), s.ClientSecretExpiry().WarnFrom}
}
