package backend

import (
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/patch"
)

// This file has the warnings about an integration's password that several paths give.

// accountDateWarnings returns the warning, if any, that explains how the password of an integration's account got its date. It does not
// warn about an assumed or recalled date if an identity domain shows the real one.
func accountDateWarnings(remark account.DateRemark, s account.Snapshot) []string {
	entry := "integrations/" + s.Integration.Name
	shown, _, _ := s.UserStatus()
	switch {
	case remark != account.AgeAssumed && remark != account.AgeRecalled:
		return patch.DateWarnings(remark, entry)
	case !shown.PasswordSetAt.IsZero():
		return nil
	case remark == account.AgeRecalled:
		return []string{reusedPasswordAgeWarning(s)}
	case s.Integration.Rotation.IsStandbyAccount:
		return []string{"the age of the standby's password is counted from now, and the audit reports that age as unknown. If the password is " +
			"older, it can expire before a rotation replaces it. In that case, set a new password in Fusion and store it"}
	}

	return []string{"the password's age is counted from now, because no date was given. The audit needs the day on which the password was set, " +
		"even if that is today, so run `vault patch MOUNT/" + entry + " password_set_time=YYYY-MM-DD`"}
}

// reusedPasswordAgeWarning returns the warning that Vault has held a password before, so that the password keeps its earlier date. The warning
// states the expiry, because the integration may have another policy than it had then.
func reusedPasswordAgeWarning(s account.Snapshot) string {
	i := s.Integration
	warning := "Vault has held this password of " + i.Username + " before, so its age is counted from " + clock.Stamp(i.PasswordSetAt) +
		", and it " + expiresText(s)
	if i.Rotation.IsStandbyAccount {
		return warning
	}
	return warning + ". If the password was set on another day, run `vault patch MOUNT/integrations/" + i.Name + " password_set_time=YYYY-MM-DD`"
}

// firstReminder is how long before an expiry the agent first asks for a new password.
const firstReminder = 30 * account.Day

// samePasswordWarnings returns a warning that entering the stored password again does not postpone its expiry. It returns nil if the expiry
// is not near, or if a directory shows the password's date.
func samePasswordWarnings(s account.Snapshot, now time.Time) []string {
	expiry := s.Expiry()
	if _, byDirectory := s.PasswordSet(); byDirectory || expiry.IsZero() || now.Before(clock.Earlier(s.ExpiryWarnFrom(), expiry.Add(-firstReminder))) {
		return nil
	}
	return []string{"this is the stored password, so it keeps its expiry date. If the password was set again in Fusion, run `vault patch " +
		"MOUNT/integrations/" + s.Integration.Name + " password_set_time=YYYY-MM-DD`"}
}

// ownCopyAdvice returns the advice that ends the warning about an immediate rotation of the named integration: applications with their own
// copy of the password must get the new one.
func ownCopyAdvice(name string) string {
	return fmt.Sprintf(", so applications with their own copy must get the new password with `vault read MOUNT/creds/%s`. To stop scheduled "+
		"rotations, run `vault patch MOUNT/integrations/%[1]s auto_rotate=false`", name)
}

// singleAccountRotationWarning returns the warning for a write that gives the named single accounts a rotation schedule.
func singleAccountRotationWarning(names ...string) string {
	return "each scheduled rotation of " + usererror.SomeOf(names) + " replaces the password that applications are using, and several workers " +
		"can lock the account before they read the new password. To prevent that, use a pair of accounts (standby_username), tokens (signer), or " +
		"the agent's proxy"
}

// passwordStillReadWarnings returns a warning that names the recent readers of a password, if there are any.
func passwordStillReadWarnings(name string, readers []string) []string {
	if len(readers) == 0 {
		return nil
	}
	return []string{"the password has had readers in the last 35 days (display names: " + usererror.SomeOf(readers) + "). " +
		"Let them read token/" + name + " instead"}
}

// regenerateAdvice says how to replace the client secret of the named integration.
func regenerateAdvice(name string) string {
	return "the engine does not regenerate a client secret, because that stops every copy at once. Regenerate the secret in the identity domain, " +
		"and run `vault patch MOUNT/integrations/" + name + " client_secret=@FILE`"
}
