package account

import "time"

// undatedGrace is how long a password may lack its date before the status says so. It leaves time to connect an identity domain.
const undatedGrace = Day

// ExpiryUnknown reports whether the password can expire on any day before Expiry, because nothing bounds its age. It is false for a
// password that applications no longer use.
func (s Snapshot) ExpiryUnknown(now time.Time) bool {
	return reached(s.expiryUnknownFrom(), now) && !s.PasswordUnused(now)
}

// expiryUnknownFrom returns when the expiry of an undated password begins to count as unknown, or zero if it never does.
func (s Snapshot) expiryUnknownFrom() time.Time {
	i := s.Integration
	_, byDirectory := s.PasswordSet()

	// With password_set_time=null, an operator decides that the age counts from a time after the password was stored.
	ageRestarted := i.PasswordSetAt.After(i.CredentialStoredAt)
	if !i.Undated || byDirectory || ageRestarted || i.NoPassword || s.Expiry().IsZero() || s.maxAgeUnenforced() {
		return time.Time{}
	}
	return i.PasswordSetAt.Add(undatedGrace)
}

// unknownExpiryWarning returns the warning about an unknown expiry, which ranks after all others. A standby has none, because no operator can
// date its password, and applications do not get it before a rotation has replaced it.
func (a passwordAndTokenVerdicts) unknownExpiryWarning() (l warningList) {
	l.addIf(a.ExpiryUnknown(a.now) && !a.Integration.Rotation.IsStandbyAccount, ReasonExpiryUnknown, Inferred)
	return l
}
