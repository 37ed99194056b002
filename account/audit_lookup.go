package account

import (
	"cmp"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file decides whether a lookup shows something that others did to an account. It looks at the directory's answer and not at the
// verdict, because the status shows only one problem at a time.

// OwnPasswordChanges describes the engine's requests to set the password of one account.
type OwnPasswordChanges struct {
	LastAt    time.Time // the time of the last request, by Vault's clock, or zero
	Unsettled bool      // Oracle may have applied a request that the engine gave up, or may still do so
}

// ShowsLock reports whether status shows a lock that the audit record should have. A lock with a date is reported at every lookup, because
// the date identifies it. One without a date is reported only until the ledger knows of it.
func (s Snapshot) ShowsLock(status oracle.UserStatus) bool {
	return status.Locked == oracle.Yes && (!status.LockedSince.IsZero() || !s.Ledger.SeenLocked)
}

// ShowsPasswordSetElsewhere reports whether status shows a new password that the engine did not set. Several lookups may report the same
// password, which its date identifies.
func (s Snapshot) ShowsPasswordSetElsewhere(status oracle.UserStatus, own OwnPasswordChanges) bool {
	set := status.PasswordSetAt
	last, _, _ := s.UserStatus()
	seen := cmp.Or(last.PasswordSetAt, s.Ledger.AcceptedPasswordSetAt)
	rotation := s.Integration.Rotation

	// The two clocks may differ, so a date soon after the engine's request can be the engine's own, unless that has shown already.
	afterOwn := set.After(own.LastAt.Add(clock.MaxStep))
	ownSeen := !seen.Before(own.LastAt.Truncate(time.Second)) && set.Sub(own.LastAt) >= time.Second
	replacesStored := rotation.StoredPasswordEverWorked && s.Refusal().Charged && s.Ledger.PasswordDateChanged(status)

	switch {
	case set.IsZero(), s.ChecksBarred():
		return false
	case own.Unsettled: // only the refusal of every password that the engine knows rules out a late change of its own
		return afterOwn && replacesStored && len(s.Ledger.RejectedPasswords) > rotation.Candidates
	case replacesStored: // the date may even be earlier, as after the refresh of a pod
		return true
	case seen.IsZero(): // the first lookup has no date to compare with
		lastValid := clock.Later(s.EffectiveRecord().LastSuccess, s.Integration.CredentialStoredAt)
		return afterOwn && set.After(lastValid.Add(clock.MaxStep))
	}
	return set.After(seen) && (afterOwn || ownSeen) // an earlier date may come from a search that lags
}
