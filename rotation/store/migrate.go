package store

import (
	"cmp"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// migrate gives an entry that an earlier build stored today's shape. It goes by the entry's fields, because they were added without a new
// storage version. Every read migrates, also that of the entry which a write replaces, so the audit record shows no migration as a change.
//
// docs/contributors/design/storage.md lists the old shapes that the entry alone does not decide.
func migrate(entry storedStruct) {
	switch e := entry.(type) {
	case *IntegrationEntry:
		migrateIntegration(e)
	case *DirectoryEntry:
		migrateDirectory(e)
	case *recordEntry:
		migrateRecord(e)
	}
}

func migrateIntegration(e *IntegrationEntry) {
	// The standby of a retired pair was the only former user to be remembered.
	if e.LegacyFormerStandbyUser != "" {
		e.Former = append(e.Former, account.FormerUser{Username: e.LegacyFormerStandbyUser, RemovedAt: e.Modified})
		e.LegacyFormerStandbyUser = ""
	}

	// Passwords had no age. An integration that has never held a password still has none.
	neverHeld := e.NoPassword && !e.PasswordRetired()
	for _, p := range e.passwords() {
		if p.Age == (account.AuditAge{}) && !neverHeld {
			p.Age = e.estimatedAgeOf(p)
		}
	}
}

// estimatedAgeOf derives a password's age from the entry's other times.
func (e *IntegrationEntry) estimatedAgeOf(p *PasswordsEntry) account.AuditAge {
	heldSince := cmp.Or(e.CredentialStoredAt, e.Modified)
	switch {
	case e.NoPassword:
		return account.AuditAge{FirstStoredAt: heldSince, Source: SetAssumed}
	case p == e.Standby && p.PasswordSetSource == SetByOperator:
		heldSince = e.Modified // an upper bound: the password was stored by the last write or an earlier one
	case p == e.Standby:
		heldSince = p.PasswordSetTime // this time did not come from an operator, but from the engine's clock
	}
	return account.AuditAge{FirstStoredAt: heldSince}.WithDate(p.PasswordSetTime, p.PasswordSetSource, e.Modified)
}

func migrateDirectory(e *DirectoryEntry) {
	// A password's date had no source. A date that the engine assumed is a reading of its clock, while operators state whole seconds.
	switch {
	case e.Kind != oracle.FusionDirectory || e.PasswordSetSource != "":
	case e.PasswordGenerated:
		e.PasswordSetSource = setByEngine
	case e.PasswordSetTime.IsZero() || e.PasswordSetTime.Nanosecond() != 0:
		e.PasswordSetSource = SetAssumed
	default:
		e.PasswordSetSource = SetByOperator
	}

	// A password had no date. It is from the last rotation, or was there at the last write.
	if e.Kind == oracle.FusionDirectory && e.PasswordSetTime.IsZero() {
		e.PasswordSetTime = e.Modified
		if e.PasswordGenerated && !e.Rotation.LastRotation.IsZero() {
			e.PasswordSetTime = e.Rotation.LastRotation
		}
	}

	// A client secret had no age. It is only known that it was there at the last write.
	if e.Kind == oracle.IdentityDomain && e.SecretAge.FirstStoredAt.IsZero() {
		e.SecretAge = account.AuditAge{FirstStoredAt: e.Modified, Source: SetAssumed}
	}
}

func migrateRecord(e *recordEntry) {
	// Only the last read of a token was stored. Its series counts from the start of the recording, so that an upgrade undoes no finished move.
	if e.TokensReadSince.IsZero() && !e.TokenReadAt.IsZero() {
		e.TokensReadSince = clock.Earlier(cmp.Or(e.ReadsRecordedSince, e.TokenReadAt), e.TokenReadAt)
	}
}
