package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// StateAt brings what was last stored up to now: first the changes that time alone brought, each at its
// own instant, then what changed otherwise. Whoever asks, and however late, gets the same answer.
// The verdict comes without its message.
func StateAt(s Snapshot, now time.Time) (ReportedState, Verdict) {
	shown := walk(s, now, func(ReportedState, time.Time) {})
	verdict := judge(s, now)
	return shown.moved(verdict, s.factsModified(now)), verdict
}

// factsModified is when anything last changed on which a verdict depends, now at the latest: a setting, or what is known
// of the accounts and is on no record.
func (s Snapshot) factsModified(now time.Time) time.Time {
	at := clock.Later(s.settingsModified(), s.Ledger.modified())
	if s.Standby != nil {
		at = clock.Later(at, s.Standby.Ledger.modified())
	}
	return clock.Earlier(at, now)
}

// modified is when the last login of the account ended, or a directory last spoke of it.
func (l Ledger) modified() time.Time {
	var at time.Time
	if l.Observation != nil {
		at = l.Observation.Observed
	}
	for _, c := range l.Charges {
		at = clock.Later(at, c.Time)
	}
	return at
}

// settingsModified is when somebody last changed what a verdict depends on besides facts.
func (s Snapshot) settingsModified() time.Time {
	return clock.Later(clock.Later(s.Policy.Modified, s.ConfigModified), s.Integration.Modified)
}

// walk brings what is shown up to now by the changes that time alone brought, and notes each.
func walk(s Snapshot, now time.Time, note func(next ReportedState, at time.Time)) ReportedState {
	shown := s.Current().Reported
	for !shown.ChangesAt.IsZero() && !shown.ChangesAt.After(now) {
		at := shown.ChangesAt
		shown = shown.moved(judge(s, at), at)
		note(shown, at)
	}
	return shown
}

// StateAfter is what is shown after something happened: up to now by the facts before it, at now by those after.
func StateAfter(before, after Snapshot, now time.Time) ReportedState {
	shown, _ := StateAt(before, now)
	return shown.moved(judge(after, now), now)
}

// FirstState is what is shown of an integration that was just created.
func FirstState(s Snapshot, now time.Time) ReportedState {
	return ReportedState{}.moved(judge(s, now), now)
}

// Counted counts a person's act as an event even when it moved nothing that is shown.
func (sh ReportedState) Counted(before Snapshot, now time.Time) ReportedState {
	if shown, _ := StateAt(before, now); sh.Seq == shown.Seq {
		sh.Seq++
	}
	return sh
}

// moved is the shown state after a verdict; a change is counted, and dated at the given time.
func (sh ReportedState) moved(v Verdict, at time.Time) ReportedState {
	if v.State != sh.State || v.Reason != sh.Reason || v.Raised != sh.Raised {
		if v.State != sh.State {
			sh.Since = clock.Later(sh.Since, at)
		}
		sh.State, sh.Reason, sh.Raised = v.State, v.Reason, v.Raised
		sh.Seq++
	}
	sh.ChangesAt = v.ChangesAt
	return sh
}
