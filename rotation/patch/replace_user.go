package patch

import (
	"fmt"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// This file decides which writes need replace_user=true, because they cannot be undone. A warning would come too late, and Terraform and
// playbooks show none. The field cas is no confirmation, because playbooks send it with every write.

// checkConfirmed returns an error if the write needs replace_user, and lacks it.
func (d *integrationDraft) checkConfirmed() error {
	if d.creates() || d.patch.ReplaceUser {
		return nil
	}
	if exchangesUsers(d.old, d.Entry) {
		return usererror.New(usererror.ReplacesUser, "%s. If you do want to exchange the accounts by hand, send replace_user=true", usernameIsStandby)
	}
	if err := checkSameLogins(d.old, d.Entry); err != nil {
		return err
	}

	endsPair := d.old.Standby != nil && d.Entry.Standby == nil
	switch {
	case d.RemovesPassword && d.oldSnapshot.MoveProved(d.now):
		return nil
	case d.RemovesPassword:
		return errUnconfirmed("applications may still need the password that this write removes", d.retirementAdvice())
	case endsPair && d.old.Rotation.MayHaveGenerated(*d.old.Standby):
		return errUnconfirmed("ending the pair deletes the only copy of the password that the engine generated for "+d.old.Standby.Username,
			"Omit standby_username and standby_password")
	}
	return d.patch.checkGeneratedPasswordKept(d.old, d.Entry, d.old.HoldsGeneratedPassword())
}

// retirementAdvice returns the sentences that offer retire/ as the way to remove the password.
func (d *integrationDraft) retirementAdvice() string {
	return wording.RetirementAdvice(d.patch.Name, d.oldSnapshot.Usage, d.now)
}

// checkConfirmed returns an error if the write needs replace_user, and lacks it.
func (d *directoryDraft) checkConfirmed() error {
	isDomain := d.Entry.Kind == oracle.IdentityDomain
	switch {
	case d.creates(), d.patch.ReplaceUser:
		return nil
	case isDomain && d.Entry.URL != d.old.URL:
		return errUnconfirmed("changing url deletes this directory's client secret for "+oracle.Host(d.old.URL),
			"Write the other domain's directory under another name")
	case isDomain: // another client of the same domain serves the same users
		return nil
	}

	if err := checkSameLogins(d.old, d.Entry); err != nil {
		return err
	}
	return d.patch.checkGeneratedPasswordKept(d.old, d.Entry, d.old.HoldsGeneratedPassword())
}

// CheckConfirmed returns an error if the write destroys the key of a signer that integrations use, and lacks replace_user. The argument
// integrations names them.
func (p Signer) CheckConfirmed(old, next store.SignerEntry, integrations []string) error {
	if p.ReplaceUser || len(integrations) == 0 || old.Signer.ID == "" || old.Signer.URL == next.Signer.URL {
		return nil
	}
	return errUnconfirmed("changing url destroys the key that gets the tokens of "+usererror.SomeOf(integrations),
		"Write the other domain's signer under another name")
}

// checkSameLogins returns an error if a write gives an integration or directory another address, user or client ID. Such a write is often
// meant for another pod or team, and has the name of this entry by mistake.
func checkSameLogins(old, next store.Entry) error {
	from := old.Endpoint()
	before := old.Logins()
	after := next.Logins()
	replaces := func(field string, login store.LoginWithFieldNames) string {
		return fmt.Sprintf("this name holds the login of %s on %s, which a change of %s would replace for good", login.Username, oracle.Host(from.URL), field)
	}

	if from.URL != next.Endpoint().URL {
		return errUnconfirmed(replaces(from.URLFieldName, before[0]),
			"For another pod, use another name. If the pod has a new address, move the pod (`vault path-help MOUNT/moves/NAME`)")
	}
	for i := range min(len(before), len(after)) {
		if !before[i].SameUser(after[i].PasswordsEntry) {
			return errUnconfirmed(replaces(after[i].UserField, before[i]), "Write the other user under another name")
		}
	}
	return nil
}

// checkGeneratedPasswordKept returns an error if a write would delete a generated password without a login that shows another one to be
// valid. An unverified write normally keeps the old password as a fallback, but not with another ca_cert; see withFallbackPasswords.
func (o Options) checkGeneratedPasswordKept(old, next store.Entry, holdsGenerated bool) error {
	if o.Verify || !holdsGenerated || old.Endpoint().CACert == next.Endpoint().CACert {
		return nil
	}
	return errUnconfirmed("changing ca_cert deletes the only copy of a password that the engine generated, and no login has shown that this "+
		"password is no longer valid",
		"Give the pod its new CA by a move (`vault path-help MOUNT/moves/NAME`)")
}

// errUnconfirmed returns the error for a write that lacks replace_user. It offers the safe way before the confirmation.
func errUnconfirmed(harm, safeWay string) error {
	return usererror.New(usererror.ReplacesUser, "nothing was stored, because %s. %s. If you do mean this change, send replace_user=true", harm, safeWay)
}

// exchangesUsers reports whether a write sends the user name of a pair's standby as username. That happens if the request was prepared
// before the last rotation exchanged the two accounts.
func exchangesUsers(old, next store.IntegrationEntry) bool {
	return old.Standby != nil && account.IDOf(old.Standby.Username, "") == account.IDOf(next.Username, "")
}

// usernameIsStandby is the text of the error for a write that exchangesUsers.
const usernameIsStandby = "nothing was stored, because username is now the standby account of this pair. Each rotation exchanges the two " +
	"accounts, so omit both user names and their passwords"
