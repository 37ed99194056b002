package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file decides when applications get an error in place of the password, because each login with it would count towards a lock. A 401
// alone is never enough: it may be an outage, or concern only Vault, and the engine would stop working applications for a whole hold.

// A WithholdReason says why the stored password is known not to work.
type WithholdReason int

// The reasons to withhold a password.
const (
	NotWithheld         WithholdReason = iota
	WithheldForLock                    // a directory shows the user as locked or inactive
	WithheldAfterUnlock                // a person has just unlocked or activated the user, and Oracle may still refuse logins
	WithheldAsEnded                    // Oracle refused the password, which a directory shows as expired, to be changed or replaced
	WithheldForAge                     // Oracle refused the password, which has expired by its stated date since it last worked
)

// PasswordWithheld returns why a reader that cannot be told the password's state must not get the password.
func (s *Snapshot) PasswordWithheld(now time.Time) WithholdReason {
	switch i := &s.Integration; {
	case !i.Rotation.StoredPasswordEverWorked: // a new password must reach the caches that hold the old one
		return NotWithheld
	case now.Before(i.PausedUntil): // nothing would notice a repair
		return NotWithheld
	case i.Rotation.Phase != PhaseIdle: // the directory may already describe the rotation's password
		return NotWithheld
	case s.Ledger.ShowsLockedOrInactive() && s.WithoutEndedLock(now).Ledger.ShowsLockedOrInactive():
		return WithheldForLock
	case s.Ledger.WaitsAfterManualUnlock(s.Policy.Limits, now):
		return WithheldAfterUnlock
	case !s.Refusal().StoredPasswordRefused:
		return NotWithheld
	case s.DirectoryShowsPasswordEnded():
		return WithheldAsEnded
	case s.statedDateExpiredSinceLogin(now):
		return WithheldForAge
	}
	return NotWithheld
}

// DirectoryShowsPasswordEnded reports whether a directory shows that the stored password has expired, must be changed or was replaced. No
// unlock or release makes such a password work again.
func (s Snapshot) DirectoryShowsPasswordEnded() bool {
	status, _ := s.Ledger.FreshStatus()
	return status.Expired == oracle.Yes || status.MustChange == oracle.Yes || s.ReplacedInOracle()
}

// statedDateExpiredSinceLogin reports whether the password has a known date, by which it has expired since its last accepted login. A login
// after that expiry shows that the pod has another lifetime than the policy.
func (s Snapshot) statedDateExpiredSinceLogin(now time.Time) bool {
	_, byDirectory := s.PasswordSet()
	stated := byDirectory || !s.Integration.AgeAssumed
	worked := s.EffectiveRecord().LastSuccess
	return stated && s.ageExplainsRefusal(now) && !worked.IsZero() && worked.Before(s.Expiry())
}
