package backend

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// mergeAccess determines whether the integration uses a password, tokens or both.
func mergeAccess(name string, m *integrationDraft, old store.IntegrationEntry, found bool, f fields) error {
	removes := found && clearsPassword(f) && !old.NoPassword
	switch {
	case m.Entry.Signer == "" && (m.Entry.NoPassword || removes):
		return usererror.New(usererror.PasswordNeeded, "an integration needs a password or a signer: send one of them")
	case removes && m.Entry.Standby != nil:
		return usererror.BadRequest("the password of a pair cannot be removed: "+
			"end the pair first with `vault patch MOUNT/integrations/%s standby_username=null standby_password=null`", name)
	case removes && old.Rotation.Phase() != account.PhaseIdle:
		return errRotationOpen(name, old.Rotation.Phase())
	case m.Entry.NoPassword && m.Entry.Standby != nil:
		return usererror.New(usererror.PasswordNeeded, "a pair needs a password: send password too")
	}

	if removes {
		m.RemovesPassword = true
		m.NewPassword = false
		m.Entry.NoPassword = true
		m.Entry.PasswordsEntry = store.PasswordsEntry{Username: m.Entry.Username, LoginRevision: old.LoginRevision + 1}
		m.Entry.SelfManaged = false
	}

	if old.Retired() && !m.Entry.NoPassword {
		m.warnings = append(m.warnings, "the password of this integration was retired, and this write stores one again: "+
			"if a playbook sent it, remove it there, and run `vault write -f MOUNT/retire/"+name+"`")
	}

	if m.Entry.NoPassword {
		m.Entry.PasswordSetTime = time.Time{}
		m.Entry.PasswordSetSource = ""
		m.date = account.NoRemark
	}
	return mergeProxy(m, old, f)
}

// clearsPassword reports whether the request sends password=null.
func clearsPassword(f fields) bool {
	value, sent := f["password"]
	return sent && value == nil
}

// mergeFormerUsers remembers the users that leave the integration, and applies forget_former_users.
func mergeFormerUsers(name string, m *integrationDraft, old store.IntegrationEntry, f fields, now time.Time) error {
	m.Entry = store.WithFormerUsers(old, m.Entry, now)
	for _, username := range get(f, "forget_former_users", []string{}) {
		if !m.Entry.Forget(username) {
			return usererror.BadRequest("forget_former_users takes names from former_usernames, or the user name of an integration without a password: "+
				"to see them, run `vault read MOUNT/integrations/%s`", name)
		}
	}
	return nil
}
