package backend

import (
	"fmt"

	"github.com/hashicorp/vault/sdk/framework"

	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// replaceUserField confirms that a write means to put another user in the place of the stored one.
func replaceUserField() *framework.FieldSchema {
	return &framework.FieldSchema{
		Type: framework.TypeBool, Description: "Confirm that another user replaces the stored one, whose password is then deleted (default false). Not stored.",
	}
}

// keepsUsers refuses a write that loses a password, unless replace_user or cas confirms it. Two teams may have chosen one name.
func keepsUsers(old, next store.IntegrationEntry, found bool, f fields) error {
	if !found || f.has("cas") { // casAllows has compared it with the stored version
		return nil
	}
	confirmation := fmt.Sprintf("cas=%d (its credential_version) or replace_user=true", old.CredentialVersion)
	err := keepsLogins(old, next, f, confirmation)
	if err != nil && old.Standby != nil && old.Accounts()[1] == next.Account() {
		return usererror.New(usererror.ReplacesUser, "nothing was stored, because username is now the standby account of this pair, as rotations exchange the two accounts: "+
			"omit both user names and their passwords, or send %s to replace them", confirmation)
	}
	return err
}

// keepsLogins refuses a write of any kind of entry that loses a password without replace_user.
func keepsLogins(old, next store.Entry, f fields, confirmation string) error {
	login, lost := store.LostLogin(old, next)
	if !lost || get(f, "replace_user", false) {
		return nil
	}
	return usererror.New(usererror.ReplacesUser, "nothing was stored, because this would delete the password of the user %s on %s: write the other user under another name, or send %s to replace the user",
		login.Username, oracle.Host(old.Endpoint().URL), confirmation)
}
