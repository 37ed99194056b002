package patch

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// abandonRotationIfRetiring returns old with its rotation abandoned, if the rotation is unverified or unresolved and the write removes the
// password. Such a rotation could never finish after Oracle ends password logins.
func (p Integration) abandonRotationIfRetiring(old store.IntegrationEntry) store.IntegrationEntry {
	phase := old.Rotation.Phase()
	stuck := phase == account.PhaseUnverified || phase == account.PhaseUnresolved
	if stuck && p.Password.Null {
		old.Rotation = old.Rotation.AfterAbandonedRotation()
	}
	return old
}

// checkRotationConflict applies only while a rotation is unfinished. It refuses changes that could discard the valid password.
func (d *integrationDraft) checkRotationConflict() error {
	phase := d.old.Rotation.Phase()
	if phase == account.PhaseIdle {
		return nil
	}

	changesMethod := d.Entry.Directory != d.old.Directory || d.Entry.SelfManaged != d.old.SelfManaged
	changesPairing := (d.Entry.Standby == nil) != (d.old.Standby == nil)
	if d.changesLogin() || changesMethod || changesPairing {
		return errRotationOpen(d.patch.Name, phase)
	}
	return nil
}

func errRotationOpen(name string, phase account.RotationPhase) error {
	return usererror.New(usererror.RotationOpen, "nothing was stored, because a rotation is not finished (rotation_phase %s). For the next step, "+
		"run `vault read MOUNT/status/%s`", phase, name)
}

// changesUsernameOrURL reports whether the write changes the user name or the URL, even if only in spelling.
func (d *integrationDraft) changesUsernameOrURL() bool {
	return d.Entry.ServerURL != d.old.ServerURL || d.Entry.Username != d.old.Username
}

// changesLogin reports whether the write changes a password, a user name, the URL or the CA certificate.
func (d *integrationDraft) changesLogin() bool {
	return d.HasNewPassword || d.HasNewStandbyLogin || d.changesUsernameOrURL() || d.Entry.CACert != d.old.CACert
}

// updateCredentialVersion updates the fields by which applications notice a new credential.
func (d *integrationDraft) updateCredentialVersion() {
	newVersion := d.HasNewPassword || d.HasNewClientSecret || d.creates()
	if newVersion {
		d.Entry.CredentialVersion = d.old.CredentialVersion + 1
	}
	if newVersion || d.Entry.Username != d.old.Username {
		d.Entry.CredentialStoredAt = d.now
	}
}

// keepEarlierPasswords copies the last working password of each account to the new entry. It drops that password if the write changes the
// user, the server or ca_cert. Otherwise an operator who may not read passwords could make the engine send them to a server of their own.
func (d *integrationDraft) keepEarlierPasswords() {
	e := &d.Entry
	if e.NoPassword {
		return
	}

	e.PasswordsEntry = withFallbackPasswords(d.old.Endpoint(), d.old.PasswordsEntry, e.Endpoint(), e.PasswordsEntry, d.now)
	e.PreviousSetAt = d.patch.PasswordSetTime.previousSetAtAfterWrite(e.PreviousSetAt, d.PasswordDateRemark)
	if e.Standby != nil {
		e.Standby = new(withFallbackPasswords(d.old.Endpoint(), d.oldStandby(), e.Endpoint(), *e.Standby, d.now))
	}

	if d.changesLogin() {
		e.Rotation = e.Rotation.AfterLoginChange()
	}
	if d.changesUsernameOrURL() {
		e.Rotation.VerifiedPasswordSetterID = ""
	}
}

// withFallbackPasswords returns next with those passwords of old that Oracle may still have. The arguments from and to are the endpoints of
// old and next. No password is kept if the account or the CA certificate differs.
func withFallbackPasswords(from store.Endpoint, old store.PasswordsEntry, to store.Endpoint, next store.PasswordsEntry, now time.Time) store.PasswordsEntry {
	renamed := from.URL != to.URL || old.Username != next.Username
	same := from.CACert == to.CACert && account.IDOf(old.Username, from.URL) == account.IDOf(next.Username, to.URL)
	return store.WithFallbackPasswords(old, next, renamed, same, now)
}
