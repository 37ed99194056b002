package patch

import (
	"fmt"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// checkUserChangeConfirmed refuses a write that would replace an integration's user and so delete the stored password, unless the request has
// replace_user or cas. Otherwise a team that picked an existing integration's name by accident would overwrite another team's password.
func (p Integration) checkUserChangeConfirmed(old, next store.IntegrationEntry) error {
	if old.ID == "" || p.CAS.HasValue() { // checkCAS has already compared cas with credential_version
		return nil
	}

	confirmation := fmt.Sprintf("cas=%d (its credential_version) or replace_user=true", old.CredentialVersion)
	err := p.checkNoPasswordLost(old, next, confirmation)
	if err != nil && exchangesUsers(old, next) {
		return usernameIsStandbyError(usererror.ReplacesUser)
	}
	return err
}

// exchangesUsers reports whether a write sends the user name of a pair's standby as username. That happens if the request was prepared
// before the last rotation exchanged the two accounts.
func exchangesUsers(old, next store.IntegrationEntry) bool {
	return old.Standby != nil && account.IDOf(old.Standby.Username, "") == account.IDOf(next.Username, "")
}

func usernameIsStandbyError(code usererror.Code) error {
	return usererror.New(code, "nothing was stored, because username is now the standby account of this pair, "+
		"as rotations exchange the two accounts: omit both user names and their passwords")
}

// checkNoPasswordLost refuses a write that would delete a password stored in an integration or directory, unless replace_user is set. The
// argument confirmation is the part of the error that names the fields with which the operator can confirm the deletion.
func (o Options) checkNoPasswordLost(old, next store.Entry, confirmation string) error {
	login, lost := store.LoginLosingPassword(old, next)
	if !lost || o.ReplaceUser {
		return nil
	}
	return usererror.New(usererror.ReplacesUser, "nothing was stored, because this would delete the password of the user %s on %s: "+
		"write the other user under another name, or send %s to replace the user",
		login.Username, oracle.Host(old.Endpoint().URL), confirmation)
}

// addressWarnings returns a warning if a write gives an existing integration or directory another address. The write may have been meant
// for a user of the same name on another pod.
func addressWarnings(old, next store.Entry) []string {
	from := old.Endpoint()
	to := next.Endpoint()
	if from.URL == "" || from.URL == to.URL {
		return nil
	}
	return []string{fmt.Sprintf("%s %s is replaced by %s, and this name keeps no login for the old address: "+
		"if both addresses are in use, store each under its own name", to.URLFieldName, from.URL, to.URL)}
}
