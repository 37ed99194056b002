package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// ReportedState is the verdict as it was last stored.
type ReportedState struct {
	State  State     `json:"state"`
	Reason Reason    `json:"reason"`
	Since  time.Time `json:"since"`
	Seq    int64     `json:"seq"`
	Raised bool      `json:"raised,omitempty"` // see Verdict.Raised
	// ChangesAt is when the passage of time may next change the state, as when a password expires; zero if never.
	ChangesAt time.Time `json:"changes_at,omitzero"`
}

// StateAt returns the stored state brought up to now, and the current verdict without its message. It first applies changes caused by time,
// such as a password's expiry, each at the time it occurred. The result thus does not depend on when StateAt is called.
func StateAt(s Snapshot, now time.Time) (ReportedState, Verdict) {
	reported := walk(s, now, func(ReportedState, time.Time) {})
	verdict := judgeForHistory(s, now)
	reported = reported.moved(verdict, s.factsModified(now))
	if s.StorageFailing {
		verdict = judge(s, now)
	}
	return reported, verdict
}

// judgeForHistory is like judge, but ignores a failing storage, because the history cannot be written then either.
func judgeForHistory(s Snapshot, now time.Time) Verdict {
	s.StorageFailing = false
	return judge(s, now)
}

// factsModified returns when the settings or ledgers last changed, capped at now.
func (s Snapshot) factsModified(now time.Time) time.Time {
	at := clock.Later(s.settingsModified(), s.Ledger.Modified())
	if s.Standby != nil {
		at = clock.Later(at, s.Standby.Ledger.Modified())
	}
	return clock.Earlier(at, now)
}

func (s Snapshot) settingsModified() time.Time {
	return clock.Later(clock.Later(s.Policy.Modified, s.ConfigModified), s.Integration.Modified)
}

// walk advances the stored state to now. It calls note for each change caused by the passage of time, such as a password's expiry.
func walk(s Snapshot, now time.Time, note func(next ReportedState, at time.Time)) ReportedState {
	reported := s.Current().Reported
	for !reported.ChangesAt.IsZero() && !reported.ChangesAt.After(now) {
		at := reported.ChangesAt
		reported = reported.moved(judgeForHistory(s, at), at)
		note(reported, at)
	}
	return reported
}

// StateAfter returns the reported state when the first snapshot is replaced by the second at the given time.
func StateAfter(before, after Snapshot, now time.Time) ReportedState {
	reported, _ := StateAt(before, now)
	return reported.moved(judgeForHistory(after, now), now)
}

// FirstState returns the reported state of a new integration.
func FirstState(s Snapshot, now time.Time) ReportedState {
	return ReportedState{}.moved(judgeForHistory(s, now), now)
}

// Counted returns r with Seq incremented, which forces a history event even if the status is unchanged. If Seq has already advanced since
// the given snapshot, r is returned as is.
func (r ReportedState) Counted(before Snapshot, now time.Time) ReportedState {
	if reported, _ := StateAt(before, now); r.Seq == reported.Seq {
		r.Seq++
	}
	return r
}

// moved applies a verdict to the reported state. It increments Seq if the verdict differs, and updates Since if State differs.
func (r ReportedState) moved(v Verdict, at time.Time) ReportedState {
	if v.State != r.State || v.Reason != r.Reason || v.Raised != r.Raised {
		if v.State != r.State {
			r.Since = clock.Later(r.Since, at)
		}
		r.State = v.State
		r.Reason = v.Reason
		r.Raised = v.Raised
		r.Seq++
	}

	r.ChangesAt = v.ChangesAt
	return r
}

// changesAt returns the next time at which the verdict may change without a check or write, or zero.
func changesAt(s Snapshot, v Verdict, now time.Time) time.Time {
	// InFlightUntil is included because a login left pending by a crash starts to count as unanswered at that time.
	instants := []time.Time{
		s.Integration.PausedUntil, s.Ledger.InFlightUntil(now), s.Ledger.LockEnds(), s.WarnFrom(), s.Expiry(), s.DirectoryPassword.WarnFrom,
	}
	if s.Standby != nil {
		instants = append(instants, changesAt(*s.Standby, Verdict{}, now))
	}

	instants = append(instants, s.Ledger.Lifted.Add(s.Policy.UnlockDelay)) // the advice changes then
	instants = append(instants, s.Integration.Rotation.unconfirmedFrom())
	instants = append(instants, s.tokenChangesAt()...)
	if v.Severity == SeverityWarning && v.Reason != ReasonExpiring && !now.Before(s.WarnFrom()) {
		instants = append(instants, s.NextRotation(now)) // an expiry counts as prevented only until then
	}
	if s.Access() == AccessBoth && v.Severity != SeverityOK {
		instants = append(instants, s.Usage.Password.Add(UsageWindow), s.Usage.Token.Add(UsageWindow))
	}

	var first time.Time
	for _, at := range instants {
		if at.After(now) && (first.IsZero() || at.Before(first)) {
			first = at
		}
	}
	return first
}

// tokenChangesAt returns the times at which the token verdict changes without a check.
func (s Snapshot) tokenChangesAt() []time.Time {
	if s.Token == nil {
		return nil
	}
	return []time.Time{s.Token.Signer.WarnFrom(), s.Token.Signer.CertificateEnds()}
}
