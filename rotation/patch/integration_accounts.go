package patch

import (
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/input"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// validUsername reports whether name is valid for Basic authentication, is not too long and has no surrounding space.
func validUsername(name string) bool {
	return input.IsLine(name, account.MaxUsernameLength) && strings.TrimSpace(name) == name && !strings.Contains(name, ":")
}

func errInvalidUsername(field string) error {
	return usererror.BadRequest("%s must be the user's name as Fusion shows it: "+
		"at most %d characters, and no colon, line break or surrounding space", field, account.MaxUsernameLength)
}

// applyUsernameAndPassword applies username and password. Only new values are searched for invisible characters, so that stored entries
// keep working.
func (d *integrationDraft) applyUsernameAndPassword() error {
	e := &d.Entry
	d.patch.Username.Apply(&e.Username, "")
	if !validUsername(e.Username) {
		return errInvalidUsername("username")
	}
	if e.Username != d.old.Username {
		if err := input.CheckVisible("username", e.Username); err != nil {
			return err
		}
	}

	if !d.patch.Password.HasValue() {
		return nil
	}

	e.Password = secret.Stored{Value: d.patch.Password.Value}
	e.NoPassword = false
	d.HasNewPassword = !e.Password.Equal(d.old.Password)
	if d.HasNewPassword {
		return input.CheckSecret("password", e.Password.Reveal())
	}
	return nil
}

// applyPasswordDate determines when the current account's password was set in Oracle.
func (d *integrationDraft) applyPasswordDate() error {
	dateInput, err := d.patch.PasswordSetTime.addTo(d.passwordDateInput(d.old.PasswordsEntry, d.Entry.PasswordsEntry), "password", d.now)
	if err != nil {
		return err
	}

	date, remark := dateInput.Date(d.now)
	d.Entry.PasswordSetTime = date.SetAt
	d.Entry.PasswordSetSource = date.Source
	d.PasswordDateRemark = remark
	return nil
}

// keepDirectoryDates preserves the password dates that an identity domain has reported, if the write removes or replaces that directory. An
// unchanged password whose stored date is only assumed gets the reported date, if that is earlier.
func (d *integrationDraft) keepDirectoryDates() {
	keep := func(next *store.PasswordsEntry, before *account.Snapshot) {
		if next == nil || before == nil || next.Username != before.Integration.Username {
			return
		}

		_, unchanged := d.old.AccountWithSamePassword(*next)
		shown, _ := before.PasswordSet()
		if unchanged && next.PasswordSetSource == account.DateAssumed && shown.Before(next.PasswordSetTime) {
			next.PasswordSetTime = shown
		}
	}

	if d.Entry.Directory != d.old.Directory && !d.patch.PasswordSetTime.Null {
		keep(&d.Entry.PasswordsEntry, &d.oldSnapshot)
		keep(d.Entry.Standby, d.oldSnapshot.Standby)
	}
}

// passwordDateInput returns the input for dating the password of next, an account that takes the place of replaced. If the stored
// integration has the same user name with the same password, the input comes from that account instead of replaced, even if the URL has
// changed or the pair's accounts are exchanged.
func (d *integrationDraft) passwordDateInput(replaced, next store.PasswordsEntry) account.PasswordDateInput {
	if same, found := d.old.AccountWithSamePassword(next); found {
		return newPasswordDateInput(same, next.Password, false)
	}
	otherAccount := account.IDOf(replaced.Username, d.old.ServerURL) != account.IDOf(next.Username, d.Entry.ServerURL)
	return newPasswordDateInput(replaced, next.Password, otherAccount)
}

// applyStandby applies standby_username and standby_password. An entry must have both or neither.
func (d *integrationDraft) applyStandby() error {
	name := d.patch.StandbyUsername
	password := d.patch.StandbyPassword
	wasPair := d.old.Standby != nil
	hasUser := name.Value != "" || (wasPair && !name.Sent)
	newPassword := !password.Value.IsZero()
	switch {
	case !name.Sent && !password.Sent:
		return d.checkStandby()
	case !hasUser && !newPassword:
		d.Entry.Standby = nil
		return nil
	case isCleared(name), password.Sent && !newPassword:
		return usererror.BadRequest("standby_username and standby_password belong together: send both, or clear both to end the pair")
	case !wasPair && !newPassword:
		return usererror.BadRequest("standby_username needs standby_password: send both")
	case !hasUser:
		return usererror.BadRequest("standby_password needs standby_username: send both")
	}

	stored := d.oldStandby()
	standby := stored
	name.Apply(&standby.Username, "")
	if standby.Username != stored.Username && validUsername(standby.Username) { // checkStandby reports an invalid name
		if err := input.CheckVisible("standby_username", standby.Username); err != nil {
			return err
		}
	}

	d.Entry.Standby = &standby
	if newPassword {
		if err := d.applyStandbyPassword(); err != nil {
			return err
		}
	}
	return d.checkStandby()
}

// applyStandbyPassword gives the standby the password that the write sends, and dates it.
func (d *integrationDraft) applyStandbyPassword() error {
	stored := d.oldStandby()
	standby := d.Entry.Standby
	standby.Password = secret.Stored{Value: d.patch.StandbyPassword.Value}
	otherPassword := !standby.Password.Equal(stored.Password)
	if otherPassword {
		if err := input.CheckSecret("standby_password", standby.Password.Reveal()); err != nil {
			return err
		}
	}
	d.HasNewStandbyLogin = otherPassword || standby.Username != stored.Username

	date, remark := d.passwordDateInput(stored, *standby).Date(d.now)
	standby.PasswordSetTime = date.SetAt
	standby.PasswordSetSource = date.Source
	d.StandbyDateRemark = remark
	return nil
}

// oldStandby returns the stored standby account, which is zero unless the stored integration is a pair.
func (d *integrationDraft) oldStandby() store.PasswordsEntry {
	if d.old.Standby == nil {
		return store.PasswordsEntry{}
	}
	return *d.old.Standby
}

// checkStandby returns an error if the entry is a pair that cannot be rotated.
func (d *integrationDraft) checkStandby() error {
	standby := d.Entry.Standby
	switch {
	case standby == nil:
		return nil
	case !validUsername(standby.Username):
		return errInvalidUsername("standby_username")
	case account.IDOf(standby.Username, d.Entry.ServerURL) == d.Entry.Account():
		return usererror.BadRequest("standby_username must differ from username. Each rotation exchanges the two accounts, so omit both user " +
			"names and their passwords to keep the pair as it is")
	case d.Entry.Directory == "":
		return usererror.BadRequest("a pair needs a directory that sets the standby's password: send directory too")
	}
	return nil
}

// applyPasswordOrTokens determines whether the integration uses a password, tokens or both.
func (d *integrationDraft) applyPasswordOrTokens() error {
	e := &d.Entry
	name := d.patch.Name
	removes := d.patch.Password.Null && !d.creates() && !d.old.NoPassword
	switch {
	case !e.HasTokens() && (e.NoPassword || removes) && !d.watches():
		return usererror.New(usererror.PasswordNeeded, "an integration needs a password, a signer or a client secret: send one of them")
	case removes && e.Standby != nil:
		return usererror.BadRequest("the password of a pair cannot be removed alone. %s. To remove both passwords with this write, "+
			"send standby_username=null too, with replace_user=true", d.retirementAdvice())
	case removes && d.old.Rotation.Phase() != account.PhaseIdle:
		return errRotationOpen(name, d.old.Rotation.Phase())
	case e.NoPassword && e.Standby != nil:
		return usererror.New(usererror.PasswordNeeded, "a pair needs a password: send password too")
	}

	if removes {
		d.RemovesPassword = true
		e.NoPassword = true
		e.PasswordsEntry = store.PasswordsEntry{Username: e.Username, LoginRevision: d.old.LoginRevision + 1}
		e.SelfManaged = false
	}
	if e.Client != nil && !e.SameUser(d.old.PasswordsEntry) {
		// A LoginRevision above 0 without a password means that the password was retired. Vault never held a password of this new OAuth
		// client's user, so reset the revision.
		e.Rotation.HighestLoginRevision = max(e.Rotation.HighestLoginRevision, e.LoginRevision)
		e.LoginRevision = 0
	}

	switch {
	case e.NoPassword: // without a password, there is no password date
		e.PasswordSetTime = time.Time{}
		e.PasswordSetSource = ""
		d.PasswordDateRemark = account.NoRemark
	case d.old.PasswordRetired():
		d.warn("the password of this integration was retired, and this write stores a password again. If a playbook sent the password, remove it " +
			"from the playbook. " + d.retirementAdvice())
	}
	return nil
}

// checkSecretsResent returns an error if the write changes a URL, the CA certificate, a user name or a scope without supplying the password
// or client secret again. The engine would otherwise send the stored secret to another recipient.
func (d *integrationDraft) checkSecretsResent() error {
	err := store.CheckSecretsResent(d.old, d.Entry, map[string]bool{
		"password":         d.patch.Password.HasValue(),
		"standby_password": d.patch.StandbyPassword.HasValue(),
		"client_secret":    d.patch.Client.Secret.HasValue(),
	})
	if err != nil && exchangesUsers(d.old, d.Entry) {
		// If the write names the standby as username, err's advice to set a new password in Oracle would break the pair.
		return usererror.New(usererror.SecretRequired, usernameIsStandby)
	}
	return err
}

// updateFormerUserList remembers the users that leave the integration, and applies forget_former_users.
func (d *integrationDraft) updateFormerUserList() error {
	d.Entry = store.WithFormerUsers(d.old, d.Entry, d.now)
	for _, username := range d.patch.ForgetFormerUsers {
		if !d.Entry.RemoveFormerUser(username) {
			return usererror.BadRequest("forget_former_users takes names from former_usernames, or the user name of an integration without a password: "+
				"to see them, run `vault read MOUNT/integrations/%s`", d.patch.Name)
		}
	}
	return nil
}
