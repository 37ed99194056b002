package backend

import (
	"cmp"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// otherAccount reports whether the write changes the user or the server.
func otherAccount(m *integrationDraft, old store.IntegrationEntry) bool {
	return m.Entry.ServerURL != old.ServerURL || m.Entry.Username != old.Username
}

// changesLogin reports whether the write changes a password, or who receives it.
func changesLogin(m *integrationDraft, old store.IntegrationEntry) bool {
	return m.NewPassword || m.NewStandby || otherAccount(m, old) || m.Entry.CACert != old.CACert
}

// carryPasswords copies the last working password of each account to the new entry. It drops that password if the write changes the user,
// the server or ca_cert. Otherwise an operator who may not read passwords could make the engine send them to a server of their own.
func carryPasswords(m *integrationDraft, old store.IntegrationEntry, now time.Time) {
	trusted := m.Entry.CACert == old.CACert
	m.Entry.PasswordsEntry = store.CarryPasswords(old.PasswordsEntry, m.Entry.PasswordsEntry,
		otherAccount(m, old), trusted && m.Entry.Account() == old.Account(), now)
	if m.Entry.Standby != nil {
		before := store.PasswordsEntry{}
		if old.Standby != nil {
			before = *old.Standby
		}
		respelled := m.Entry.ServerURL != old.ServerURL || before.Username != m.Entry.Standby.Username
		same := account.IDOf(before.Username, old.ServerURL) == account.IDOf(m.Entry.Standby.Username, m.Entry.ServerURL)
		carried := store.CarryPasswords(before, *m.Entry.Standby, respelled, trusted && same, now)
		m.Entry.Standby = &carried
	}

	if changesLogin(m, old) {
		m.Entry.Rotation.Revision++
		m.Entry.Rotation.Retry = account.Retry{}
		m.Entry.Rotation.LastError = account.NoFailure
		m.Entry.Rotation.LastErrorDetail = ""
	}

	if otherAccount(m, old) {
		m.Entry.Rotation.VerifiedBy = ""
	}
}

// checkPhase applies only while a rotation is unfinished. It refuses changes that could discard the valid password.
func checkPhase(name string, m *integrationDraft, old store.IntegrationEntry) error {
	if old.Rotation.Phase() == account.PhaseIdle {
		return nil
	}
	changesMethod := m.Entry.Directory != old.Directory || m.Entry.SelfManaged != old.SelfManaged
	changesPairing := (m.Entry.Standby == nil) != (old.Standby == nil)
	if changesLogin(m, old) || changesMethod || changesPairing {
		return errRotationOpen(name, old.Rotation.Phase())
	}
	return nil
}

func errRotationOpen(name string, phase account.Phase) error {
	return usererror.New(usererror.RotationOpen, "nothing was stored, because a rotation is not finished (rotation_phase %s): "+
		"for the next step, run `vault read MOUNT/status/%s`", phase, name)
}

// mergeStandby applies standby_username and standby_password. An entry must have both or neither.
func mergeStandby(m *integrationDraft, old store.IntegrationEntry, f fields, now time.Time) error {
	name, nameSent := f["standby_username"].(string)
	password, passwordSent := f["standby_password"].(string)
	_, nameTold := f["standby_username"]
	_, passwordTold := f["standby_password"]
	nameCleared := nameTold && name == ""
	passwordCleared := passwordTold && password == ""
	noStandbyUser := nameCleared || (!nameTold && old.Standby == nil)
	switch {
	case !nameTold && !passwordTold:
		return checkStandby(m)
	case noStandbyUser && password == "":
		m.Entry.Standby = nil
		return nil
	case nameCleared || passwordCleared:
		return usererror.BadRequest("standby_username and standby_password belong together: send both, or clear both to end the pair")
	}

	standby := store.PasswordsEntry{}
	if old.Standby != nil {
		standby = *old.Standby
	}

	if old.Standby == nil && !passwordSent {
		return usererror.BadRequest("standby_username needs standby_password: send both")
	}

	if nameSent && name != standby.Username {
		if err := checkVisible("standby_username", name); err != nil && validUsername(name) {
			return err
		}
		standby.Username = name
	}

	if standby.Username == "" {
		return usererror.BadRequest("standby_password needs standby_username: send both")
	}

	if passwordSent {
		standby.Password = secret.NewStored(password)
		otherPassword := old.Standby == nil || !standby.Password.Equal(old.Standby.Password)
		if otherPassword {
			if err := checkSecret("standby_password", password); err != nil {
				return err
			}
		}

		m.NewStandby = otherPassword || standby.Username != old.Standby.Username
		before := cmp.Or(old.Standby, &store.PasswordsEntry{})
		var date account.PasswordDate
		date, m.standbyDate = accountDateRequest(old, *before, standby, m.Entry.ServerURL).Date(now)
		standby.PasswordSetTime = date.Set
		standby.PasswordSetSource = date.Source
	}

	m.Entry.Standby = &standby
	return checkStandby(m)
}

func checkStandby(m *integrationDraft) error {
	standby := m.Entry.Standby
	switch {
	case standby == nil:
		return nil
	case !validUsername(standby.Username):
		return usererror.BadRequest("standby_username must be the user's name as Fusion shows it: "+
			"at most %d characters, and no colon, line break or surrounding space", maxUsername)
	case account.IDOf(standby.Username, m.Entry.ServerURL) == m.Entry.Account():
		return usererror.BadRequest("standby_username must differ from username, but both would be %s: "+
			"each rotation exchanges the two accounts, so omit both user names and their passwords to keep the pair as it is", standby.Username)
	case m.Entry.Directory == "":
		return usererror.BadRequest("a pair needs a directory that sets the standby's password: send directory too")
	}

	return nil
}

// mergeSelfManaged applies self_managed, which lets the user set its own password without a directory.
func mergeSelfManaged(m *integrationDraft, old store.IntegrationEntry, f fields) error {
	set(f, "self_managed", &m.Entry.SelfManaged, false)
	switch {
	case !m.Entry.SelfManaged:
		return nil
	case m.Entry.Directory != "":
		return usererror.BadRequest("self_managed and directory exclude each other: either the user sets its own password, or a directory does")
	case !old.SelfManaged && !get(f, "accept_broad_privilege", false):
		return usererror.BadRequest("self_managed needs accept_broad_privilege=true, " +
			"because the privilege for it lets everybody who reads creds reset any Fusion user: use a directory if you can")
	}

	if !old.SelfManaged {
		m.warnings = append(m.warnings, selfManagedWarning)
	}
	return nil
}
