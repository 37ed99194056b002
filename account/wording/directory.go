package wording

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// RightsAdvice returns the repair for a directory that lacks the rights for its requests to Oracle.
func RightsAdvice(kind oracle.DirectoryKind) string {
	if kind == oracle.FusionDirectory {
		return "grant a role with the privilege Use REST Service - Identity Integration (ASE_REST_SERVICE_ACCESS_IDENTITY_INTEGRATION_PRIV). If the " +
			"user already has the privilege, allow Vault's outgoing address in location-based access and in any firewall"
	}
	return "give the client the app role User Administrator, because it gets no scope otherwise, and enable the grant type Client credentials in its " +
		"application"
}

// directoryTarget returns the commandTarget for the user or client with which the directory itself logs in.
func directoryTarget(d account.Directory) commandTarget {
	entry := "directories/" + d.Name
	t := commandTarget{mount: d.Mount, entryPath: entry, reconcilePath: entry + "/reconcile", secretField: "password"}
	if d.Kind == oracle.IdentityDomain {
		t.secretField = "client_secret"
	}
	return t
}

// DirectoryStatus is the status that a read of a directory returns.
type DirectoryStatus struct {
	State       account.DirectoryState
	Reason      account.DirectoryReason
	LastSuccess time.Time
	HeldSince   time.Time
	Frozen      bool // a freeze holds the rotation of its own password back
	Advice
}

// DirectoryStatusOf returns the status of a directory.
func DirectoryStatusOf(d account.Directory, h account.DirectoryHealth, l lockout.Ledger, p account.Policy, now time.Time) DirectoryStatus {
	var status DirectoryStatus
	hold := lockout.HoldOf(l.WithHoldScopedToEntry(d.ID), p.Limits, now)
	status.State, status.HeldSince = h.ShownState(d, hold)
	status.Reason = d.Reason(status.State, now)
	if h.StateOf(d) != account.DirectoryUnchecked {
		status.LastSuccess = h.LastSuccess
	}

	diagnosed := diagnoseDirectory(d, h, status.Reason, hold, now)
	if lockout.Forecast(l, p.Limits, lockout.ByOperator, now).Denial == lockout.DenyRefusedInARow {
		diagnosed = withDirectoryCountReset(diagnosed, d, h)
	}
	diagnosed = withDirectoryRemovalAdvice(diagnosed, d, status.State)
	if d.SecretExpiry.InWarningPeriod(now) && status.Reason != account.DirectoryReasonSecretOld {
		diagnosed = diagnosed.note(directorySecretOld(d).causes...)
	}
	if status.Frozen = d.FrozenByPolicy != ""; status.Frozen {
		diagnosed = diagnosed.warn(sentence(FreezeWarning(d.Mount, d.FrozenByPolicy)))
	}
	diagnosed.effect = cmp.Or(diagnosed.effect, directoryEffect(d, status.State))
	status.Advice = diagnosed.withAdminRequiredNotice(d.Mount).advice()
	return status
}

// diagnoseDirectory returns the diagnosis for a directory with the given reason.
func diagnoseDirectory(d account.Directory, h account.DirectoryHealth, reason account.DirectoryReason, hold lockout.Hold, now time.Time) diagnosis {
	detail := ""
	if h.Detail != "" && h.LoginRevision == d.LoginRevision { // an older detail is about other settings
		detail = " (" + h.Detail + ")"
	}

	switch reason {
	case account.DirectoryReasonLoggedIn:
		return because("The directory works.")
	case account.DirectoryReasonRotationFailed:
		return directoryRotationFailed(d, now)
	case account.DirectoryReasonExpiring:
		return directoryExpiring(d.Mount, d.Name, d.PasswordExpiry.Expiry, now)
	case account.DirectoryReasonSecretOld:
		return directorySecretOld(d)
	case account.DirectoryReasonExpiryUnknown:
		return directoryExpiryUnknown(d)
	case account.DirectoryReasonNeverChecked:
		cause := "The directory has not been queried yet."
		if h.State == account.DirectoryUnchecked {
			cause = "The directory responds again after a fault, but has not been queried since."
		}
		return because(cause).do("The engine queries the directory at the next check of an integration that uses it.", action{})
	case account.DirectoryReasonUnresolved, account.DirectoryReasonHeld, account.DirectoryReasonRejected:
		if d.HasUnsettledRotation {
			return directoryRotating(d)
		}
		return directoryRefused(d, h, hold, detail, now)
	case account.DirectoryReasonForbidden:
		return because(fmt.Sprintf("%s is not allowed to look users up%s.", d.UserOrClientID, detail)).
			do(sentence(RightsAdvice(d.Kind)), action{})
	case account.DirectoryReasonUnreachable: // handled after the switch
	}

	if h.BlockedByFirewall {
		return because("A firewall blocks the directory"+detail+".").do(sentence(firewallAdvice), action{})
	}
	return because("The directory that the engine uses to manage Oracle users is unavailable"+detail+".").
		do(fmt.Sprintf("Check whether %s is in maintenance. If not, check the network and the directory's url and ca_cert.", oracle.Host(d.URL)), action{})
}

// directoryEffect returns the sentence with which the message of a directory begins, or "" if the directory has no problem.
func directoryEffect(d account.Directory, state account.DirectoryState) string {
	switch {
	case state == account.DirectoryOK || state == account.DirectoryUnchecked:
		return ""
	case d.HasWatchedUsers:
		return "The engine cannot look up the users that it watches, so it would not notice a lock. No password can be rotated either."
	}
	return "Applications are not affected, but their passwords cannot be rotated."
}

// directoryRotating returns the diagnosis for a directory whose own password is being rotated.
func directoryRotating(d account.Directory) diagnosis {
	open := because(fmt.Sprintf("A rotation of the password of %s is not finished (rotation_phase %s), so the engine does not use this directory.",
		d.UserOrClientID, d.Phase))
	if d.Phase == account.PhaseUnresolved {
		return directoryTarget(d).withUnresolvedRotationRepair(open, true)
	}
	return open.do("The engine finishes the rotation by itself. To finish the rotation now, run the command.", directoryTarget(d).release())
}

// directoryRefused returns the diagnosis for a directory whose own logins failed.
func directoryRefused(d account.Directory, h account.DirectoryHealth, hold lockout.Hold, detail string, now time.Time) diagnosis {
	consequence := ""
	switch {
	case hold.Held && hold.Until.IsZero():
		consequence = ", so the engine has stopped logging in"
	case hold.Held:
		consequence = ", so the engine has stopped logging in until " + clock.Stamp(hold.Until)
	}

	release := directoryTarget(d).release()
	another := offerCommandText("To store another secret", directoryTarget(d).storeFromFileAction())
	if h.StateOf(d) != account.DirectoryRejected {
		return because(fmt.Sprintf("Logins of %s failed or got no response%s.", d.UserOrClientID, consequence)).
			do("If the stored secret is right, "+releaseClause+".", release).
			warn(another)
	}

	// A pod with an outage also rejects the login of a fusion directory, so the advice asks for the directory's password only after a
	// second login has failed.
	rejected := because(fmt.Sprintf("Oracle rejected the login of the directory's user %s%s%s.", d.UserOrClientID, detail, consequence))
	store := "store the right " + strings.ReplaceAll(directoryTarget(d).secretField, "_", " ") + " with the command"
	step := sentence(store)
	switch {
	case d.Kind != oracle.FusionDirectory, d.PasswordExpiry.Expired(now), d.PasswordsMayHaveEnded:
	case hold.RefusedLogins <= 1:
		return rejected.do("If somebody has changed this user's password, store the new one in Vault. Otherwise, run the command, which lets "+
			"the engine try the login again.", release).warn(another)
	default:
		step = "If the whole pod was failing, release the hold when the pod works, so that the engine logs in again. Otherwise, " + store + "."
	}
	return rejected.do(step, directoryTarget(d).storeSecretAction()).warn(offerCommandText("If the stored secret is right", release))
}

// withDirectoryRemovalAdvice returns diagnosed with the repair for a pod without password logins, if the directory's
// own logins may fail for that reason.
func withDirectoryRemovalAdvice(diagnosed diagnosis, d account.Directory, state account.DirectoryState) diagnosis {
	loginsFail := (state == account.DirectoryHeld || state == account.DirectoryRejected) && !d.HasUnsettledRotation
	if loginsFail && d.Kind == oracle.FusionDirectory && d.PasswordsMayHaveEnded {
		deletion := "delete it."
		if d.HoldsGeneratedPassword {
			deletion = "delete it with force=true."
		}
		removal := "Oracle may also have ended password logins. Only if Oracle has announced this, remove this directory from its integrations, and " +
			deletion
		return diagnosed.withFollowUpStep(Paragraph(diagnosed.followUpStep, removal)).
			warn("You can replace this directory with one of the type identity_domain, which needs no password.")
	}
	return diagnosed
}

// withDirectoryCountReset returns diagnosed with the repair for a directory whose last lockout.MaxInARow logins have failed.
func withDirectoryCountReset(diagnosed diagnosis, d account.Directory, h account.DirectoryHealth) diagnosis {
	release := directoryTarget(d).releaseWithCountReset()
	passwordMayBeWrong := d.Kind == oracle.FusionDirectory && h.StateOf(d) == account.DirectoryRejected && !d.HasUnsettledRotation
	if !passwordMayBeWrong {
		return diagnosed.do(countResetStep, release)
	}

	return diagnosed.do(sentence(resetCountClause+", then enter the right password"), directoryTarget(d).enterPasswordAction(countResetField)).
		warn(offerCommandText("If the stored password is right after all", release))
}
