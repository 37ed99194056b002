package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// ExpiryAndLockRules holds the expiry and lockout rules that apply to an integration's password.
type ExpiryAndLockRules struct {
	MaxAge              time.Duration // zero if the password never expires
	ExpiryWarningPeriod time.Duration
	LockAfter           *int // the directory's lock threshold; nil if unknown, 0 if it never locks
	MaxAgeFromDirectory bool // MaxAge comes from the directory, not the policy
	MaxAgeUnenforced    bool // the identity domain sets no expiry, so the password keeps working after MaxAge
}

// ExpiryAndLockRules returns the rules in force. The directory's maximum age overrides the policy's, and the longer warning period counts.
func (s Snapshot) ExpiryAndLockRules() ExpiryAndLockRules {
	status, _, _ := s.UserStatus()
	rules := ExpiryAndLockRules{MaxAge: s.Policy.PasswordMaxAge, LockAfter: status.Rules.LockAfter, MaxAgeUnenforced: s.maxAgeUnenforced()}
	if age := status.Rules.MaxAge; age != nil {
		rules.MaxAge = *age
		rules.MaxAgeFromDirectory = true
	}
	if status.CannotExpire == oracle.Yes {
		rules.MaxAge = 0
		rules.MaxAgeFromDirectory = true
	}

	rules.ExpiryWarningPeriod = clampWarningPeriod(s.Policy.ExpiryWarning, rules.MaxAge)
	if warning := status.Rules.ExpiryWarningPeriod; warning != nil {
		rules.ExpiryWarningPeriod = max(rules.ExpiryWarningPeriod, clampWarningPeriod(*warning, rules.MaxAge))
	}
	return rules
}

// clampWarningPeriod returns a warning period, or half of the password's life if the period would cover all of it.
func clampWarningPeriod(warning, life time.Duration) time.Duration {
	if life > 0 && warning >= life {
		return life / 2
	}
	return warning
}

// maxAgeUnenforced reports whether the password keeps working past its maximum age: the identity domain's password policy was read and sets no
// expiry, and the domain does not show the password as expired.
func (s Snapshot) maxAgeUnenforced() bool {
	status, _, _ := s.UserStatus()
	return status.Rules != oracle.PasswordAndLockRules{} && status.Rules.MaxAge == nil && status.Expired != oracle.Yes
}

// PasswordSet returns when the stored password was set in Oracle. It returns the directory's date if that date is known to refer to the
// stored password, also while the directory does not answer, and the integration's date otherwise.
func (s Snapshot) PasswordSet() (at time.Time, byDirectory bool) {
	if s.Integration.Watched {
		status, _ := s.WatchedStatus()
		return status.PasswordSetAt, !status.PasswordSetAt.IsZero()
	}

	status, _, found := s.UserStatus()
	if !found || status.PasswordSetAt.IsZero() || s.Ledger.Observation.IntegrationID != s.Integration.ID || s.refusedAfterOutsideChange() {
		return s.Integration.PasswordSetAt, false
	}

	// A search may still show the previous password's date after a rotation.
	if s.Integration.Rotation.PasswordGenerated && s.Integration.PasswordSetAt.Sub(status.PasswordSetAt) > clock.MaxStep {
		return s.Integration.PasswordSetAt, false
	}

	_, fresh := s.Ledger.FreshStatus()
	current := fresh && s.Ledger.Observation.CredentialVersion == s.Integration.CredentialVersion
	if !current && !s.directoryDateFitsPassword() {
		return s.Integration.PasswordSetAt, false
	}
	return status.PasswordSetAt, true
}

// directoryDateFitsPassword reports whether the password date that the directory last reported belongs to the stored password. It does if that
// password has worked, the directory showed the same date at the last accepted login, and no write or rotation followed the report.
func (s Snapshot) directoryDateFitsPassword() bool {
	observation := s.Ledger.Observation
	return s.Integration.Rotation.StoredPasswordEverWorked && observation.Status.PasswordSetAt.Equal(s.Ledger.AcceptedPasswordSetAt) &&
		!observation.ObservedAt.Before(s.Integration.CredentialStoredAt)
}

// refusedAfterOutsideChange reports whether someone else seems to have changed the password: Oracle refuses the stored password, and the
// directory shows a password change after the stored password was last valid.
func (s Snapshot) refusedAfterOutsideChange() bool {
	status, _, found := s.UserStatus()
	r := s.EffectiveRecord()
	if !found || r.LastLoginResult != LoginRefused || status.PasswordSetAt.IsZero() {
		return false
	}
	if !r.LastSuccess.IsZero() && s.Ledger.PasswordDateChanged(status) {
		return true
	}
	known := clock.Later(r.LastSuccess, s.Integration.CredentialStoredAt)
	return status.PasswordSetAt.After(known.Add(clock.MaxStep))
}

// Expiry returns when the stored password expires, or zero if it never does.
func (s Snapshot) Expiry() time.Time {
	set, _ := s.PasswordSet()
	if age := s.ExpiryAndLockRules().MaxAge; age > 0 && !set.IsZero() {
		return set.Add(age)
	}
	return time.Time{}
}

// ExpiryTimeText returns Expiry for a message.
func (s Snapshot) ExpiryTimeText() string {
	_, byDirectory := s.PasswordSet()
	return clock.Stamp(s.Expiry()) + OrEarlierSuffix(s.Integration.AgeAssumed && !byDirectory)
}

// OrEarlierSuffix returns the words that follow an expiry date if the password's age is assumed, and otherwise "".
func OrEarlierSuffix(assumed bool) string {
	if assumed {
		return " or earlier"
	}
	return ""
}

// ExpiryWarnFrom returns when the password starts to count as expiring, or zero if it never does.
func (s Snapshot) ExpiryWarnFrom() time.Time {
	expiry := s.Expiry()
	if expiry.IsZero() {
		return expiry
	}
	return expiry.Add(-s.ExpiryAndLockRules().ExpiryWarningPeriod)
}

// PasswordRules returns the directory's rules for new passwords, or nil if it reported no policy.
func PasswordRules(status oracle.UserStatus) *oracle.PasswordRules {
	if status.Rules == (oracle.PasswordAndLockRules{}) || status.Rules.Password != nil {
		return status.Rules.Password
	}
	return &oracle.PasswordRules{} // the directory has a policy, but it does not restrict new passwords
}

// PasswordRulesChanged reports whether the directory's rules for new passwords differ from the last known ones.
func PasswordRulesChanged(before lockout.Ledger, status oracle.UserStatus) bool {
	var known oracle.PasswordRules
	if last := before.PasswordRules(); last != nil {
		known = *last
	}
	rules := PasswordRules(status)
	return rules != nil && *rules != known
}
