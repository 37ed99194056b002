package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// Rules holds the expiry and lockout rules that apply to an integration's password.
type Rules struct {
	MaxAge        time.Duration // zero if the password never expires
	Warning       time.Duration
	LockAfter     *int // the directory's lock threshold; nil if unknown, 0 if it never locks
	FromDirectory bool // MaxAge or Warning comes from the directory, not the policy
}

// Rules returns the rules in force. The directory's values override the policy's.
func (s Snapshot) Rules() Rules {
	rules := Rules{MaxAge: s.Policy.PasswordMaxAge, Warning: s.Policy.ExpiryWarning}
	status, _, _ := s.UserStatus()
	if age := status.Rules.MaxAge; age != nil {
		rules.MaxAge, rules.FromDirectory = *age, true
	}
	if status.CannotExpire == oracle.Yes {
		rules.MaxAge, rules.FromDirectory = 0, true
	}
	if warning := status.Rules.Warning; warning != nil {
		rules.Warning, rules.FromDirectory = *warning, true
	}
	if rules.MaxAge > 0 && rules.Warning >= rules.MaxAge { // the password's life is shorter than the policy assumes
		rules.Warning = rules.MaxAge / 2
	}
	if limit := status.Rules.LockAfter; limit != nil {
		rules.LockAfter = limit
	}
	return rules
}

// PasswordSet returns when the stored password was set in Oracle. It returns the directory's date if that date is known to refer to the
// stored password, and the integration's date otherwise.
func (s Snapshot) PasswordSet() (at time.Time, byDirectory bool) {
	status, fresh := s.Ledger.Evidence()
	observation := s.Ledger.Observation
	if !fresh || status.PasswordSet.IsZero() || observation.IntegrationID != s.Integration.ID ||
		observation.CredentialVersion != s.Integration.CredentialVersion || s.setElsewhere() {
		return s.Integration.PasswordSet, false
	}
	return status.PasswordSet, true
}

// setElsewhere reports whether someone else seems to have changed the password: Oracle refuses the stored password, and the directory shows
// a password change after the stored password was last valid.
func (s Snapshot) setElsewhere() bool {
	status, _, found := s.UserStatus()
	r := s.Current()
	if !found || r.Login != LoginRefused || status.PasswordSet.IsZero() {
		return false
	}
	known := clock.Later(r.LastSuccess, s.Integration.BecameCurrent)
	return status.PasswordSet.After(known.Add(clock.MaxStep))
}

// Expiry returns when the stored password expires, or zero if it never does.
func (s Snapshot) Expiry() time.Time {
	set, _ := s.PasswordSet()
	if age := s.Rules().MaxAge; age > 0 && !set.IsZero() {
		return set.Add(age)
	}
	return time.Time{}
}

// WarnFrom returns when the password starts to count as expiring, or zero if it never does.
func (s Snapshot) WarnFrom() time.Time {
	expiry := s.Expiry()
	if expiry.IsZero() {
		return expiry
	}
	return expiry.Add(-s.Rules().Warning)
}

// PasswordRules returns the directory's rules for new passwords, or nil if it reported no policy.
func PasswordRules(status oracle.UserStatus) *oracle.PasswordRules {
	if status.Rules == (oracle.Rules{}) || status.Rules.Password != nil {
		return status.Rules.Password
	}
	return &oracle.PasswordRules{} // the directory has a policy, but it does not restrict new passwords
}

// ChangedRules reports whether the directory's rules for new passwords differ from the last known ones.
func ChangedRules(before Ledger, status oracle.UserStatus) bool {
	var known oracle.PasswordRules
	if last := before.PasswordRules(); last != nil {
		known = *last
	}
	rules := PasswordRules(status)
	return rules != nil && *rules != known
}
