package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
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
	WithheldAfterUnlock                // a person has just unlocked the user, and Oracle may still refuse logins
	WithheldForRotation                // a directory shows that an unfinished rotation has replaced the password
	WithheldAsEnded                    // Oracle refused the password, which a directory shows as expired, to be changed or replaced
	WithheldForAge                     // Oracle refused the password, which has expired by its stated date since it last worked
)

// PasswordWithheld returns why a reader that cannot be told the password's state must not get the password.
func (s *Snapshot) PasswordWithheld(now time.Time) WithholdReason {
	i := &s.Integration
	last := s.withLastAnswer()
	refused := s.Refusal().StoredPasswordRefused
	// An identity domain that has shown none of the engine's logins may describe a user of the same name on another pod.
	believed := i.DirectoryKind != oracle.IdentityDomain || s.Ledger.DirectorySeesLogins || refused

	switch {
	case !i.Rotation.StoredPasswordEverWorked, i.Rotation.Propagating(): // a new password must reach the caches that hold the old one
		return NotWithheld
	case now.Before(i.PausedUntil): // nothing would notice a repair
		return NotWithheld
	case believed && s.blockStillCounts(now) && last.WithoutEndedLock(now).Ledger.ShowsLockedOrInactive():
		return WithheldForLock
	case believed && s.Ledger.WaitsAfterManualUnlock(s.Policy.Limits, now):
		return WithheldAfterUnlock
	case believed && s.ChecksBarred() && last.ReplacedInOracle():
		return WithheldForRotation
	case refused && last.DirectoryShowsPasswordEnded():
		return WithheldAsEnded
	case refused && last.statedDateExpiredSinceLogin(now):
		return WithheldForAge
	}
	return NotWithheld
}

// withLastAnswer returns a snapshot in which the directory's last answer is up to date even after a failed lookup, which shows no repair.
// An answer from before the password was stored or last accepted stays outdated.
func (s *Snapshot) withLastAnswer() *Snapshot {
	answer := s.Ledger.Observation
	if _, fresh := s.Ledger.FreshStatus(); fresh || answer == nil {
		return s
	}
	if answer.ObservedAt.Before(clock.Later(s.Integration.CredentialStoredAt, s.EffectiveRecord().LastSuccess)) {
		return s
	}

	last := *s
	last.Ledger = s.Ledger.WithOutdatedReportAsFresh()
	return &last
}

// blockStillCounts reports whether the engine has seen a lock or a deactivation, and would know of its end. While lookups fail, somebody
// may repair the user unnoticed, so the last answer counts only for a limited time.
func (s *Snapshot) blockStillCounts(now time.Time) bool {
	if !s.Ledger.SeenLocked && !s.Ledger.SeenInactive {
		return false
	}

	_, fresh := s.Ledger.FreshStatus()
	lookupsWork := fresh && s.Integration.DirectoryState == DirectoryOK // a failed round of lookups shows only in the directory's state
	return lookupsWork || s.Ledger.ReportIsRecent(now)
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
