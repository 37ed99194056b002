package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// A restored snapshot lacks the events since it was taken, and the engine cannot tell a restore from a restart. It can only notice that
// Oracle's first answer after a start contradicts what is stored. This file decides when that is a gap in the audit record.

// GapReason says what has shown a gap.
type GapReason string

// The reasons for a gap.
const (
	GapPasswordChanged GapReason = "password_changed" // after a start, the identity domain showed a password date that no event explains
	GapPasswordRefused GapReason = "password_refused" // after a start, Oracle refused a password that it had accepted before
	GapKeyRefused      GapReason = "key_refused"      // after a start, the identity domain refused a key that it had accepted before
	GapEventsMissing   GapReason = "events_missing"   // the export found a credential_version that no event explains
)

// An AuditRecordGap is a time for which the audit record may lack events. The zero value means that there is none.
type AuditRecordGap struct {
	From   time.Time `json:"from"`
	To     time.Time `json:"to"`
	Reason GapReason `json:"reason"`
}

// auditGapBeforeStart returns a gap from the last time at which storage agreed with Oracle until a start, or none if they have agreed since.
func auditGapBeforeStart(started, agreed time.Time, reason GapReason) AuditRecordGap {
	if agreed.IsZero() || !agreed.Before(started) {
		return AuditRecordGap{}
	}
	return AuditRecordGap{agreed.UTC(), started.UTC(), reason}
}

// onlyStoredPasswordValid reports whether the stored password has worked, and no rotation may have replaced it.
func (s Snapshot) onlyStoredPasswordValid() bool {
	return s.Integration.Rotation.StoredPasswordWorked && s.Integration.Rotation.Candidates == 0 && !s.ChecksBarred()
}

// AuditGapFromLookup returns the gap that the first lookup of an account after a start shows.
func (s Snapshot) AuditGapFromLookup(status oracle.UserStatus, started, now time.Time) AuditRecordGap {
	last, observed, _ := s.UserStatus()
	sinceStart := status.PasswordSetAt.After(started) && !status.PasswordSetAt.After(now) // this process would have recorded its own change
	newDate := s.Ledger.PasswordDateChanged(status) && !status.PasswordSetAt.Equal(last.PasswordSetAt)
	if !s.onlyStoredPasswordValid() || !newDate || sinceStart {
		return AuditRecordGap{}
	}
	return auditGapBeforeStart(started, clock.Later(observed, s.EffectiveRecord().LastSuccess), GapPasswordChanged)
}

// AuditGapFromRefusal returns the gap that a refusal of the stored password shows, if that was its first login after a start. The snapshot
// must be from before the refusal, and accepted is the time of the last accepted login.
func (s Snapshot) AuditGapFromRefusal(accepted, started, now time.Time) AuditRecordGap {
	ended := !s.PasswordLoginsEndAt.IsZero() && accepted.Before(s.PasswordLoginsEndAt) && !now.Before(s.PasswordLoginsEndAt)
	expected := s.Ledger.ShowsProblem() || s.PasswordExpired(now) || ended
	if !s.onlyStoredPasswordValid() || s.Ledger.RefusedLogins() > 0 || expected {
		return AuditRecordGap{}
	}
	return auditGapBeforeStart(started, accepted, GapPasswordRefused)
}

// AuditGapFromRefusal returns the gap that a refusal of the current key shows, if that was its first use after a start.
func (s Signer) AuditGapFromRefusal(refusal oracle.TokenRefusal, started, now time.Time) AuditRecordGap {
	if refusal != oracle.ClientRefused || s.Health.State != SignerOK || !now.Before(s.CertificateEnds()) {
		return AuditRecordGap{}
	}
	return auditGapBeforeStart(started, s.Health.LastSuccess, GapKeyRefused)
}
