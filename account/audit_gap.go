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

// A Gap is a time for which the audit record may lack events. The zero value means that there is none.
type Gap struct {
	From   time.Time `json:"from"`
	To     time.Time `json:"to"`
	Reason GapReason `json:"reason"`
}

// gapUntil returns a gap from the last time at which storage agreed with Oracle until a start, or none if they have agreed since.
func gapUntil(started, agreed time.Time, reason GapReason) Gap {
	if agreed.IsZero() || !agreed.Before(started) {
		return Gap{}
	}
	return Gap{agreed.UTC(), started.UTC(), reason}
}

// onlyStoredValid reports whether the stored password has worked, and no rotation may have replaced it.
func (s Snapshot) onlyStoredValid() bool {
	return s.Integration.Rotation.LoggedIn && s.Integration.Rotation.Candidates == 0 && !s.ChecksBarred()
}

// GapAfterLookup returns the gap that the first lookup of an account after a start shows.
func (s Snapshot) GapAfterLookup(status oracle.UserStatus, started, now time.Time) Gap {
	last, observed, _ := s.UserStatus()
	sinceStart := status.PasswordSet.After(started) && !status.PasswordSet.After(now) // this process would have recorded its own change
	newDate := s.Ledger.PasswordDateChanged(status) && !status.PasswordSet.Equal(last.PasswordSet)
	if !s.onlyStoredValid() || !newDate || sinceStart {
		return Gap{}
	}
	return gapUntil(started, clock.Later(observed, s.EffectiveRecord().LastSuccess), GapPasswordChanged)
}

// GapAfterRefusal returns the gap that a refusal of the stored password shows, if that was its first login after a start. The snapshot
// must be from before the refusal, and accepted is the time of the last accepted login.
func (s Snapshot) GapAfterRefusal(accepted, started, now time.Time) Gap {
	ended := !s.PasswordsEnd.IsZero() && accepted.Before(s.PasswordsEnd) && !now.Before(s.PasswordsEnd)
	expected := s.Ledger.ShowsProblem() || s.PasswordExpired(now) || ended
	if !s.onlyStoredValid() || s.Ledger.RefusedLogins() > 0 || expected {
		return Gap{}
	}
	return gapUntil(started, accepted, GapPasswordRefused)
}

// GapAfterRefusal returns the gap that a refusal of the current key shows, if that was its first use after a start.
func (s Signer) GapAfterRefusal(refusal oracle.TokenRefusal, started, now time.Time) Gap {
	if refusal != oracle.ClientRefused || s.Health.State != SignerOK || !now.Before(s.CertificateEnds()) {
		return Gap{}
	}
	return gapUntil(started, s.Health.LastSuccess, GapKeyRefused)
}
