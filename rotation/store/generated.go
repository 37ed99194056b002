package store

import "slices"

// Nobody but Vault has a password that the engine generated, so deleting one that Oracle may still accept needs a confirmation.

// HoldsGeneratedPassword reports whether the integration holds a generated password that may be valid, for its user or its standby.
func (e IntegrationEntry) HoldsGeneratedPassword() bool {
	return !e.NoPassword && slices.ContainsFunc(e.passwords(), func(p *PasswordsEntry) bool { return e.Rotation.MayHaveGenerated(*p) })
}

// HoldsGeneratedPassword reports whether the directory holds a generated password that may be valid.
func (e DirectoryEntry) HoldsGeneratedPassword() bool {
	return e.Rotation.MayHaveGenerated(e.Passwords())
}

// MayHaveGenerated reports whether one of an account's passwords may be valid and come from a rotation.
func (e rotationEntry) MayHaveGenerated(p PasswordsEntry) bool {
	switch {
	case p.PasswordGenerated:
		return true
	case slices.ContainsFunc(p.Candidates, func(c candidateEntry) bool { return c.GeneratedUnserved }): // Oracle may have set it
		return true
	case p.Age.Source == setByEngine: // the age follows a generated password that a person has written again
		return true
	}

	// Until Oracle accepts the stored password, the previous one may be the valid one. Its origin is not stored, so assume a rotation if
	// there has been any.
	return !p.StoredPasswordEverWorked && !p.PreviousPassword.IsZero() && !e.LastRotation.IsZero()
}
