package page

import "vault-plugin-secrets-oracle-financials/account"

// verdictText describes the integration's state in one sentence.
func verdictText(r statusWithMount) string {
	if r.Reason == account.ReasonTokenDenied && r.HasClientSecret() {
		return "The identity domain issues no token for its client secret."
	}
	if words := watchedVerdictText(r); words != "" {
		return words
	}
	if words := reasonSpecificText(r.Reason); words != "" {
		return words
	}

	switch r.State {
	case account.StateUnresolved:
		return "It is not known which password is current."
	case account.StateLocked:
		return "The account is locked."
	case account.StateDisabled:
		return "The account is not active."
	case account.StateMustChange:
		return "Oracle requires this user to set a new password first."
	case account.StateExpired:
		return "The password has expired."
	case account.StateRejected:
		return "Oracle rejects the login."
	case account.StateUnverified:
		return "A new password was set, but no login has verified it yet."
	case account.StateUnreachable:
		return "The pod is unreachable."
	case account.StateLimited:
		return "The login works, but not every selected module is available."
	case account.StateExpiring:
		if r.Severity == account.SeverityCritical {
			return "The password is past its expiry date, but still works."
		}
		if r.ExpiresByPolicyOnly() {
			return "The password reaches its maximum age soon, but Oracle does not expire it."
		}
		return "The password expires soon."
	case account.StateOK:
		if r.Severity != account.SeverityOK {
			return "The login works, but there is another problem."
		}
		if r.InconclusiveCheckCount > 0 || r.RotationError != "" || len(r.Warnings) > 0 {
			return "The last login worked."
		}
		if r.Reason == account.ReasonLoginOnly {
			return "The login works, and no module is checked."
		}
		return "No problems."
	case account.StateUnchecked:
		return "The login has not been verified yet."
	case account.StatePaused:
		return "The integration is paused."
	}

	return "The engine reports the state " + string(r.State) + ", which this version of the agent does not know."
}

// watchedVerdictText returns the sentence for a watched user, if the general one would speak of a login that the engine has tested.
// Otherwise it returns "".
func watchedVerdictText(r statusWithMount) string {
	if !r.Watched() {
		return ""
	}

	switch r.Reason { //nolint:exhaustive // the general sentences are true of the others
	case account.ReasonWatched:
		return "The identity domain shows no problem."
	case account.ReasonNeverChecked:
		return "The engine cannot see this user at the moment."
	case account.ReasonNoSuchUser:
		return "The identity domain does not find this user."
	case account.ReasonPastExpiry:
		return "The password is past its expiry date."
	case account.ReasonForeignFailedLogins:
		return "Failed logins are about to lock this user."
	case account.ReasonConfigurationTrouble:
		return "Its configuration needs a change."
	}
	return ""
}

// reasonSpecificText returns a sentence specific to the reason, or "" if the general sentence for the state is good enough.
func reasonSpecificText(reason account.Reason) string {
	switch reason { //nolint:exhaustive // the state describes the others
	case account.ReasonDisabledInVault:
		return "The integration is disabled in Vault."
	case account.ReasonSignerDisabled:
		return "Its signer is disabled in Vault."
	case account.ReasonUnsettled:
		return "A password change was not confirmed, and it is not known yet which password is current."
	case account.ReasonUnconfirmed:
		return "Oracle has not confirmed a password change yet."
	case account.ReasonBlockedByFirewall:
		return "Oracle's firewall blocks the engine's requests."
	case account.ReasonRequestForbidden:
		return "The engine's requests are forbidden, and nothing shows that they reach Fusion."
	case account.ReasonPastMaxAge:
		return "The password is older than its policy allows, but Oracle does not expire it."
	case account.ReasonHostNotAllowed:
		return "The mount's settings do not allow the host of this pod."
	case account.ReasonUnlockedWaiting:
		return "Oracle may reject this account for a while longer."
	case account.ReasonForeignFailedLogins:
		return "Another client fails to log in as this user."
	case account.ReasonLoginsHeld:
		return "The engine has stopped checking this user."
	case account.ReasonRotationStopped:
		return "The login works, but the scheduled rotation of the password has failed."
	case account.ReasonStandbyTrouble:
		return "The login works, but the standby account has a problem."
	case account.ReasonTokenTrouble:
		return "Its password works, but its tokens do not."
	case account.ReasonStorageFailing:
		return "Vault cannot store the results of checks."
	case account.ReasonStorageUnreadable:
		return "Vault's storage cannot read an entry that it needs."
	case account.ReasonExpiryUnknown:
		return "The login works, but it is not known when the password expires."
	case account.ReasonAllModulesForbidden:
		return "The login works, but every selected module is forbidden."
	case account.ReasonPasswordTrouble:
		return "Its tokens work, but its password does not."
	case account.ReasonConfigurationTrouble:
		return "The login works, but its configuration needs a change."
	case account.ReasonPasswordLoginsEnded:
		return "Oracle no longer accepts the password of this user, but it accepts the user's tokens."
	case account.ReasonTokenRefused:
		return "The pod rejects its token."
	case account.ReasonTokenDenied, account.ReasonNotSigned:
		return "There is no token for this user."
	case account.ReasonDomainUnreachable:
		return "The identity domain is unreachable."
	case account.ReasonClientSecretOld:
		return "The client secret works, but its policy asks for a new one."
	case account.ReasonSignerTrouble:
		return "Its signer gets no tokens."
	case account.ReasonCertificateExpiring:
		return "The certificate of its signer expires soon, and the next one is not trusted yet."
	case account.ReasonCertificateExpired:
		return "The certificate of its signer has expired."
	}

	return ""
}
