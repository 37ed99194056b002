package wording

import (
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file has the advice for a watched user. Vault holds no password of such a user, so every repair takes place in Fusion, and no text
// may claim that a login works.

// The sentences that several messages about a watched user share.
const (
	watchedBlockedEffect = "Applications cannot log in as this user."
	watchedNoEffect      = "Applications are not affected."
	watchedChangeStep    = "Change the password in Fusion, and give the new password to everyone who logs in as this user. Then run the command to " +
		"update the status."
	watchedRenewStep = "Before that date, change the password in Fusion, and give the new password to everyone who logs in as this user. Then run " +
		"the command to update the status."
)

// diagnoseWatched returns the complete diagnosis of a watched user.
func (t messageInput) diagnoseWatched() diagnosis {
	d := t.diagnoseWatchedReason()
	d.otherWarnings = t.otherWarnings()

	status, _ := t.WatchedStatus()
	if status.Found == oracle.Yes && status.PasswordSetAt.IsZero() && status.CannotExpire != oracle.Yes {
		d = d.note("The identity domain shows no date for the password, so you get no reminder before the password expires.")
	}

	silent := t.record.DirectoryAnswerMissing || t.Integration.DirectoryState == account.DirectoryUnreachable || t.directoryNeedsRepair()
	if silent && t.verdict.Reason != account.ReasonNeverChecked && t.MayWatch() {
		d = d.withFollowUpStep("The identity domain does not respond at present, so this status may be outdated.")
	}
	return d
}

func (t messageInput) diagnoseWatchedReason() diagnosis {
	user := t.Integration.Username
	check := t.checkCommand() // it shows the result of a repair at once, also during a pause

	switch t.verdict.Reason { //nolint:exhaustive // account.judgeWatched yields no other reason
	case account.ReasonWatched:
		return because("The identity domain shows no problem with " + user + ". The user is only watched, so its login is not tested.")
	case account.ReasonNeverChecked:
		return t.watchedUnseen().withEffect(unknownEffect)
	case account.ReasonNoSuchUser:
		return because("The identity domain no longer knows "+user+", so the user was deleted or renamed.").withEffect(watchedBlockedEffect).
			do("If the user is still needed, create it again in Fusion with its roles, and give the password to everyone who logs in as this user. "+
				"Otherwise, delete this integration.", action{})
	case account.ReasonLocked:
		return t.watchedLocked().withEffect(watchedBlockedEffect)
	case account.ReasonInactive:
		return because(user+" is not active in the identity domain.").withEffect(watchedBlockedEffect).
			do("Find out why the user was deactivated. If the user is still needed, activate the user in Fusion, and run the command to update the "+
				"status.", check)
	case account.ReasonMustChange:
		return because(user+" must change its password.").withEffect(watchedBlockedEffect).
			do("Sign in to Fusion as that user, change the password, and give the new password to everyone who logs in as this user. Then run the "+
				"command to update the status.", check)
	case account.ReasonExpired:
		return because("The password of "+user+" has expired.").withEffect(watchedBlockedEffect).do(watchedChangeStep, check)
	case account.ReasonPastExpiry:
		return because("The password of "+user+" probably expired on "+t.ExpiryTimeText()+".").
			withEffect("Applications may be unable to log in as this user.").do(watchedChangeStep, check)
	case account.ReasonExpiring:
		return t.watchedExpiring(t.Expiry(), t.ExpiryAndLockRules().MaxAgeUnenforced)
	case account.ReasonPastMaxAge:
		return because("Oracle does not expire the password of "+user+", but the password passed the policy's password_max_age on "+t.ExpiryTimeText()+".").
			withEffect(watchedNoEffect).do(watchedChangeStep, check).note("To accept older passwords, raise password_max_age, or set it to 0.")
	case account.ReasonForeignFailedLogins:
		return t.watchedFailedLogins()
	case account.ReasonDisabledInVault:
		return because("The integration is disabled in Vault, but "+user+" can still be used, because Vault only watches this "+
			"user.").withEffect(watchedNoEffect).
			do("To block the user, deactivate it in Fusion. Otherwise, run the command to enable the integration again.", t.target().patch("disabled=false"))
	case account.ReasonPaused:
		return t.diagnoseReason()
	}
	return t.diagnoseReason().withEffect(unknownEffect) // the settings or Vault's storage keep the engine from watching
}

// watchedUnseen returns the diagnosis for a watched user about whom the identity domain has given no current answer.
func (t messageInput) watchedUnseen() diagnosis {
	i := t.Integration
	if !t.record.DirectoryAnswerMissing {
		return because("The identity domain has not been asked about "+i.Username+" yet.").do("Wait for the next scheduled check, or run the command "+
			"to check now.", t.checkCommand())
	}
	return because(fmt.Sprintf("The directory %s did not respond at the last check, so a lock of %s would go unnoticed.", i.Directory, i.Username)).
		do("Run the command, which shows what the directory needs.", t.readDirectoryCommand())
}

// watchedLocked returns the diagnosis for a locked user, with the likely cause of the lock.
func (t messageInput) watchedLocked() diagnosis {
	status, _ := t.WatchedStatus()
	lock := t.Integration.Username + " is locked" + lockCauseClause(account.Snapshot{}, status) // the engine has sent none of the failed logins
	const stop = "Have the user's applications stopped, "
	check := t.checkCommand()

	var d diagnosis
	switch {
	case !lockout.LockedByLogins(status):
		return because(lock+".").do("Find out why the user was locked. Then unlock the user in Fusion, and run the command to update the status.", check)
	case status.Expired == oracle.Yes || status.MustChange == oracle.Yes:
		d = because(lock+", probably because its password has expired or must be changed.").
			do(stop+"unlock the user and change its password in Fusion, and give the new password to everyone who logs in as this user. Then run the "+
				"command to update the status.", check)
	case !status.LastLogin.IsZero() && status.PasswordSetAt.After(status.LastLogin):
		d = because(lock+", probably because its password was changed on "+clock.Stamp(status.PasswordSetAt)+", and has not been used since.").
			do(stop+"give their owners the new password, and unlock the user in Fusion. Then run the command to update the status.", check)
	default:
		d = because(lock+".").do("Find the application that sends a wrong password, and have its owner stop or fix it. Then unlock the user in Fusion, "+
			"and run the command to update the status.", check)
	}

	if end := t.Ledger.LockEnds(); !end.IsZero() && status.Rules != (oracle.PasswordAndLockRules{}) {
		d = d.note("According to the identity domain's rules, the lock is over by " + clock.Stamp(end) + ", but the domain may show the lock until the " +
			"next login.")
	}
	return d
}

func (t messageInput) watchedFailedLogins() diagnosis {
	status, _ := t.WatchedStatus()
	left, _ := t.WatchedAttemptsLeft()
	lock := "one more failed login may lock the account"
	if left > 1 {
		lock = fmt.Sprintf("%d more failed logins may lock the account", left)
	}

	return because(fmt.Sprintf("Oracle has rejected the last %s of %s, and %s.", loginCountText(*status.FailedLoginCount), t.Integration.Username, lock)).
		withEffect("Applications may soon be locked out.").
		do("Ask the people who work with this account to find the application that sends an old or wrong password.", action{})
}

// watchedExpiring returns the diagnosis for a watched user whose password expires soon, or only reaches the policy's maximum age.
func (t messageInput) watchedExpiring(expiry time.Time, onlyMaxAge bool) diagnosis {
	d := because(passwordExpiryText(t.Integration.Username, clock.Stamp(expiry), onlyMaxAge, false)).do(watchedRenewStep, t.checkCommand())
	if onlyMaxAge {
		return d.withEffect(watchedNoEffect)
	}
	return d.withEffect("Applications may soon lose access.")
}

// inconclusiveWatchText says why a check that began at the given time has not seen a watched user, or returns "".
func inconclusiveWatchText(s account.Snapshot, since time.Time) string {
	if r := s.EffectiveRecord(); !r.LastCheck.Before(since) && !r.DirectoryAnswerMissing {
		return ""
	}
	return "the check had no result, because the identity domain gave no response about this watched user. To see why, run `" +
		shell.AnyMount.Read("status/"+s.Integration.Name) + "`"
}
