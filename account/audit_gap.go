package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// If Vault's storage is restored from a backup, the audit record lacks the events since that backup. The engine cannot tell a restore from a
// restart. It can only notice that Oracle's first answer after a start contradicts the stored data. This file decides when such a
// contradiction counts as a gap in the audit record.

// AuditGapReason says how the engine noticed a gap in the audit record.
type AuditGapReason string

// The reasons for a gap.
const (
	GapPasswordChanged AuditGapReason = "password_changed" // after a start, the identity domain showed a password date that no event explains
	GapPasswordRefused AuditGapReason = "password_refused" // after a start, Oracle refused a password that it had accepted before
	GapKeyRefused      AuditGapReason = "key_refused"      // after a start, the identity domain refused a key that it had accepted before
	GapEventsMissing   AuditGapReason = "events_missing"   // the export found a credential_version that no event explains
)

// An AuditRecordGap is a period for which the audit record may lack events. The zero value means that there is no gap.
type AuditRecordGap struct {
	From   time.Time      `json:"from"`
	To     time.Time      `json:"to"`
	Reason AuditGapReason `json:"reason"`
}

// auditGapBeforeStart returns the gap from agreed, when the stored data last matched Oracle, to started, when the engine started. It returns
// no gap if agreed is zero or not before started.
func auditGapBeforeStart(started, agreed time.Time, reason AuditGapReason) AuditRecordGap {
	if agreed.IsZero() || !agreed.Before(started) {
		return AuditRecordGap{}
	}
	return AuditRecordGap{agreed.UTC(), started.UTC(), reason}
}

// onlyStoredPasswordValid reports whether the stored password has worked, and no rotation may have replaced it.
func (s Snapshot) onlyStoredPasswordValid() bool {
	return s.Integration.Rotation.StoredPasswordEverWorked && s.Integration.Rotation.Candidates == 0 && !s.ChecksBarred()
}

// AuditGapFromLookup returns a gap in the audit record if status, the account's first lookup since the engine started, shows a password
// change from before the start that the stored data does not explain.
func (s Snapshot) AuditGapFromLookup(status oracle.UserStatus, started, now time.Time) AuditRecordGap {
	last, observed, _ := s.UserStatus()
	// A change since the start is no gap, because this process would have recorded it if it had made it.
	sinceStart := status.PasswordSetAt.After(started) && !status.PasswordSetAt.After(now)
	newDate := s.Ledger.PasswordDateChanged(status) && !status.PasswordSetAt.Equal(last.PasswordSetAt)
	if !s.onlyStoredPasswordValid() || !newDate || sinceStart {
		return AuditRecordGap{}
	}
	return auditGapBeforeStart(started, clock.Later(observed, s.EffectiveRecord().LastSuccess), GapPasswordChanged)
}

// AuditGapFromRefusal returns a gap in the audit record if Oracle unexpectedly refused the stored password at its first login since the
// engine started. The snapshot must be from before the refusal, and accepted is the time of the last accepted login.
func (s Snapshot) AuditGapFromRefusal(accepted, started, now time.Time) AuditRecordGap {
	ended := s.PastPasswordLoginsEnd(now) && accepted.Before(s.PasswordLoginsEndAt)
	expected := s.Ledger.ShowsProblem() || s.PasswordExpired(now) || ended
	if !s.onlyStoredPasswordValid() || s.Ledger.RefusedLogins() > 0 || expected {
		return AuditRecordGap{}
	}
	return auditGapBeforeStart(started, accepted, GapPasswordRefused)
}

// AuditGapFromRefusal returns a gap in the audit record if the identity domain unexpectedly refused the signer's current key at its first
// use since the engine started.
func (s Signer) AuditGapFromRefusal(refusal oracle.TokenRefusal, started, now time.Time) AuditRecordGap {
	if refusal != oracle.ClientRefused || s.Health.State != SignerOK || !now.Before(s.CertificateEnds()) {
		return AuditRecordGap{}
	}
	return auditGapBeforeStart(started, s.Health.LastSuccess, GapKeyRefused)
}
