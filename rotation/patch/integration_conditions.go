package patch

import (
	"cmp"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// ErrRefusedBefore is returned for an imported password that Oracle has refused.
var ErrRefusedBefore = usererror.New(usererror.LoginHeld, "nothing was stored and no login was sent, because Oracle rejected this password "+
	"before. Correct the password. If it is right and you have fixed the cause, send it once more with retry_refused=true (for the agent's "+
	"import, add --retry-refused)")

// checkConditions returns an error if the write cannot be applied to old, whatever the values of its other fields.
func (p Integration) checkConditions(old store.IntegrationEntry, stored account.Snapshot) error {
	if p.MustExist && old.ID == "" {
		return usererror.UnknownIntegration(p.Name)
	}
	return cmp.Or(p.checkCAS(old), p.checkIfRefusedOption(stored), p.checkRequired(old), p.checkReadOnly(old))
}

// checkCAS returns an error if the write has a cas that differs from the stored credential_version.
func (p Integration) checkCAS(old store.IntegrationEntry) error {
	switch {
	case !p.CAS.HasValue(), p.CAS.Value == old.CredentialVersion:
		return nil
	case p.CAS.Value == 0:
		return usererror.New(usererror.CASMismatch, "cas is 0, which only creates, but this integration exists with credential_version %d",
			old.CredentialVersion)
	}
	return usererror.OtherVersion(p.Name, old.CredentialVersion)
}

// checkIfRefusedOption validates a write that has if_refused. Such a write must send exactly one password, for an account whose stored
// password Oracle refuses.
func (p Integration) checkIfRefusedOption(stored account.Snapshot) error {
	if !p.ReplaceOnlyIfRefused {
		return nil
	}

	current := p.Password.HasValue()
	standby := p.StandbyPassword.HasValue()
	standbyRefused := stored.Standby != nil && stored.Standby.Refusal().StoredPasswordRefused
	switch {
	case current == standby, standby && p.StandbyPassword.Value.IsZero():
		return usererror.BadRequest("if_refused needs either password or standby_password: send one of them")
	case current && !stored.Refusal().StoredPasswordRefused, standby && !standbyRefused:
		return usererror.New(usererror.Conflict, "nothing was stored, because Oracle did not reject the stored password at its last login. To "+
			"see the state, run `vault read MOUNT/status/%s`", p.Name)
	case stored.Integration.Rotation.Phase != account.PhaseIdle:
		return errRotationOpen(p.Name, stored.Integration.Rotation.Phase)
	}
	return nil
}

// checkRequired returns an error if a required field is empty, or is missing from a new integration.
func (p Integration) checkRequired(old store.IntegrationEntry) error {
	creates := old.ID == ""
	needsUser := creates && !p.Client.hasAnyRequiredField()
	needsPassword := needsUser && p.Signer.Value == "" && !p.WatchOnly.Value // with tokens the password is optional, and a watched user has none
	switch {
	case isCleared(p.Endpoint.URL):
		return errEmpty("server_url")
	case isCleared(p.Username):
		return errEmpty("username")
	case p.Password.HasValue() && p.Password.Value.IsZero(), p.Password.Null && needsPassword:
		return errEmpty("password")
	}

	var missing []string
	if creates && !p.Endpoint.URL.Sent {
		missing = append(missing, "server_url")
	}
	if needsUser && !p.Username.Sent {
		missing = append(missing, "username")
	}
	if needsPassword && !p.Password.Sent {
		missing = append(missing, "password")
	}

	if len(missing) > 0 {
		return usererror.BadRequest("a new integration needs %s", strings.Join(missing, ", "))
	}
	return nil
}

// checkReadOnly refuses changes to the fields that the engine sets.
func (p Integration) checkReadOnly(old store.IntegrationEntry) error {
	return cmp.Or(
		checkReadOnlyField("password_set", p.ExpectedHasPassword, old.ID != "" && !old.NoPassword),
		checkReadOnlyField("password_set_source", p.ExpectedPasswordSetSource, old.PasswordSetSource),
		checkReadOnlyField("credential_version", p.ExpectedCredentialVersion, old.CredentialVersion),
	)
}

func checkReadOnlyField[T comparable](name string, f Field[T], stored T) error {
	if f.Sent && f != Set(stored) {
		return usererror.BadRequest("%s is set by the engine: omit it", name)
	}
	return nil
}

// isFromImportCommand reports whether the write comes from the agent's import command, which sends either if_refused, or cas with
// auto_rotate=false for a user who has no stored login yet.
func (p Integration) isFromImportCommand(old store.IntegrationEntry) bool {
	hasNoLogin := p.CAS == Set(0) || (p.CAS.HasValue() && old.Watched())
	return p.ReplaceOnlyIfRefused || (hasNoLogin && p.AutoRotate == Set(false))
}

// applyRetryRefused handles a write with if_refused that sends the stored password again, although Oracle has refused it. With
// retry_refused, it sets SideToRetry to that password's account. Without, it returns ErrRefusedBefore.
func (d *integrationDraft) applyRetryRefused() error {
	switch {
	case !d.patch.ReplaceOnlyIfRefused, d.HasNewPassword, d.HasNewStandbyLogin:
	case !d.patch.RetryRefused:
		return ErrRefusedBefore
	case d.patch.Password.HasValue(): // checkIfRefusedOption has ensured that only one of password and standby_password is sent
		d.SideToRetry = account.SideCurrent
	default:
		d.SideToRetry = account.SideStandby
	}
	return nil
}

// maskPasswordsForDryRun returns old with random in place of each password that the write sends. A dry run is applied to the result, so
// that its answer does not tell whether a guess is the stored password.
func (p Integration) maskPasswordsForDryRun(old store.IntegrationEntry, random secret.Stored) store.IntegrationEntry {
	hide := func(passwords *store.PasswordsEntry) {
		passwords.Password = random
		if !passwords.PreviousPassword.IsZero() {
			passwords.PreviousPassword = random
		}
	}

	old = old.Clone()
	if p.Password.HasValue() && !old.NoPassword {
		hide(&old.PasswordsEntry)
	}

	if p.Client.Secret.HasValue() && old.Client != nil {
		old.Client.Secret = random
	}

	// A write that ends a pair may send the standby's password as the current one.
	endsPair := isCleared(p.StandbyUsername)
	if old.Standby != nil && (p.StandbyPassword.HasValue() || endsPair) {
		hide(old.Standby)
	}
	return old
}
