package wording

import (
	"fmt"

	"vault-plugin-secrets-oracle-financials/account"
)

// This file maps each reason to its effect on applications, and to the function that builds its diagnosis. Only messages depend on these
// two mappings.

// Effects on applications that several messages share.
const (
	stillWorkEffect = "Applications still work."
	unknownEffect   = "It is not known whether applications work."
	tokensEndEffect = "Applications that read tokens lose access when their current tokens expire."
)

// impactText returns the sentence with which a message begins, or "" if nothing is wrong or no application uses the account.
func (t messageInput) impactText() string {
	v := t.verdict
	if v.Severity == account.SeverityOK || t.Integration.Rotation.IsStandbyAccount {
		return ""
	}

	if v.Severity == account.SeverityCritical && t.aboutBrokenUnusedPassword() {
		return "Applications with their own copy of the password cannot log in."
	}

	switch v.Reason { //nolint:exhaustive // the state describes the others
	case account.ReasonDisabledInVault:
		return "Applications get no credential."
	case account.ReasonLoginRefused, account.ReasonWrongPassword:
		return "Applications probably cannot log in."
	case account.ReasonUnlockedWaiting, account.ReasonUnresolved:
		return "Applications may be unable to log in."
	case account.ReasonUnverified, account.ReasonUnconfirmed, account.ReasonUnsettled:
		return t.unverifiedRotationEffect()
	case account.ReasonNeverChecked, account.ReasonStorageFailing, account.ReasonHostNotAllowed, account.ReasonBlockedByFirewall,
		account.ReasonRequestForbidden, account.ReasonNoOracleAPI, account.ReasonTLSFailure, account.ReasonLoginsHeld:
		return unknownEffect
	case account.ReasonAllModulesForbidden:
		return "Applications get no data."
	case account.ReasonModuleForbidden, account.ReasonModuleNotFound, account.ReasonModuleError:
		return "Applications can log in, but may miss data."
	case account.ReasonPasswordLoginsEnded:
		return "Applications that send the password cannot log in."
	case account.ReasonPasswordTrouble:
		return "Applications still work, because they read only tokens."
	case account.ReasonTokenTrouble:
		return "Applications still work with the password, but logins with tokens fail."
	case account.ReasonSignerTrouble, account.ReasonSignerDisabled:
		return tokensEndEffect
	case account.ReasonDomainUnreachable:
		return "Applications probably get no new tokens."
	}

	// For the other reasons, the state and the credential decide.
	switch {
	case v.Reason == account.ReasonStandbyTrouble && t.StandbyCopyExpiresSoon(t.now):
		return "Applications that still use a copy of the standby account's password will lose access."
	case v.State.LoginWorks():
		return t.stillWorkEffectIfChecked()
	case v.State == account.StateUnreachable:
		return "Applications probably cannot reach Oracle."
	}

	switch v.LoginKind {
	case account.LoginByPassword:
		if t.Token != nil && v.Reason != account.ReasonLocked && v.Reason != account.ReasonInactive {
			return "Applications that send the password cannot log in."
		}
	case account.LoginBySigner:
		return "Applications that read tokens cannot log in."
	case account.LoginByClientSecret:
		if v.Reason == account.ReasonTokenDenied {
			return "Applications lose access when their tokens expire."
		}
	}
	return "Applications cannot log in."
}

// stillWorkEffectIfChecked says that applications work, unless the guard has stopped the checks that would show that.
func (t messageInput) stillWorkEffectIfChecked() string {
	if t.Ledger.AtLastAttempt(t.now) {
		return unknownEffect
	}
	return stillWorkEffect
}

// diagnoseReason returns the diagnosis that follows from the verdict's reason alone, without its effect.
func (t messageInput) diagnoseReason() diagnosis {
	return t.diagnoseAccountReason().withDefaultQuote(t.oracleRefusalQuote())
}

// diagnoseAccountReason returns the diagnosis for the reasons that concern the account or its password, and passes other reasons on to
// diagnosePodOrEngineReason. It does not add Oracle's explanation of a rejection.
func (t messageInput) diagnoseAccountReason() diagnosis {
	switch t.verdict.Reason {
	case account.ReasonLoggedIn:
		return because("The login works, and every selected module responds.")
	case account.ReasonNoRows:
		return because("The login works, but no selected module returns a row.").
			do("If applications miss data, give the user data access (data security) in Fusion.", action{})
	case account.ReasonLoginOnly:
		return because("The login works. With modules=none, no module is checked.")
	case account.ReasonNeverChecked:
		return t.neverChecked()
	case account.ReasonExpiring:
		return t.expiring()
	case account.ReasonExpiryUnknown:
		return t.expiryUnknown()
	case account.ReasonPastExpiry:
		return t.pastExpiry()
	case account.ReasonPastMaxAge:
		return t.pastMaxAge()
	case account.ReasonLoginRefusedPastAge:
		return t.refusedPastAge()
	case account.ReasonLoginRefused:
		return t.unexplainedRefusal()
	case account.ReasonDisabledInVault:
		return t.disabledInVault()
	case account.ReasonLocked:
		return t.locked()
	case account.ReasonInactive:
		return t.inactive()
	case account.ReasonMustChange:
		return t.mustChange()
	case account.ReasonExpired:
		return t.reportedExpired()
	case account.ReasonUnlockedWaiting:
		return t.unlocked()
	case account.ReasonNoSuchUser:
		return t.noSuchUser()
	case account.ReasonSetElsewhere:
		return t.setBySomebodyElse()
	case account.ReasonWrongPassword:
		return t.wrongPassword()
	case account.ReasonForeignFailedLogins:
		return t.foreignLogins()
	default:
		return t.diagnosePodOrEngineReason()
	}
}

// diagnosePodOrEngineReason returns the diagnosis for the reasons that concern the pod, Vault or a rotation, and passes other reasons on to
// diagnoseByTokenKind.
func (t messageInput) diagnosePodOrEngineReason() diagnosis {
	switch t.verdict.Reason {
	case account.ReasonModuleForbidden:
		return t.moduleForbidden()
	case account.ReasonAllModulesForbidden:
		return t.allModulesForbidden()
	case account.ReasonModuleNotFound:
		return t.moduleMissing()
	case account.ReasonModuleError:
		return t.moduleError()
	case account.ReasonNoOracleAPI, account.ReasonNoConnection, account.ReasonTLSFailure, account.ReasonTimeout, account.ReasonThrottled,
		account.ReasonUnavailable, account.ReasonUnexpectedContent, account.ReasonBlockedByFirewall, account.ReasonRequestForbidden:
		return t.noAnswer()
	case account.ReasonHostNotAllowed:
		return t.hostNotAllowed()
	case account.ReasonLoginUnanswered:
		return t.loginUnanswered()
	case account.ReasonStorageFailing:
		return because(storageCause).do("Look for the cause in Vault's log.", action{}).
			note("If the storage has been read-only since a reload of the plugin, restart Vault, or let the active node step down.")
	case account.ReasonStorageUnreadable:
		return t.unreadable()
	case account.ReasonPaused:
		return because(t.pauseText()).do("Checks resume then, or earlier if you end the pause.", t.target().patch("paused_until=null"))
	case account.ReasonUnresolved:
		return t.rotationUnresolved()
	case account.ReasonUnverified:
		return t.rotationUnverified()
	case account.ReasonUnsettled:
		return t.rotationUnsettled()
	case account.ReasonUnconfirmed:
		return t.rotationUnconfirmed()
	case account.ReasonRotationStopped:
		return t.scheduledRotationFailed()
	case account.ReasonStandbyTrouble:
		return t.standbyTrouble()
	case account.ReasonConfigurationTrouble:
		return t.configurationTrouble()
	case account.ReasonLoginsHeld:
		if t.Integration.NoPassword {
			return because(tokensHeldClause + ".") // withStoppedTokenChecksRepair adds the repair
		}
		return because(fmt.Sprintf("The engine has stopped its checks and rotations, because %d logins failed or got no response after the stored "+
			"password had worked.", t.Ledger.FailedLogins())).
			do("Run the command to release the hold, so that the engine tries the stored password again.", t.target().release())
	default:
		return t.diagnoseByTokenKind()
	}
}

// diagnoseByTokenKind returns the diagnosis for the reasons that depend on whether the integration gets tokens with a signer or a client
// secret.
func (t messageInput) diagnoseByTokenKind() diagnosis {
	switch t.TokenLoginKind() {
	case account.LoginByPassword:
	case account.LoginBySigner:
		return t.diagnoseSignerTokenReason()
	case account.LoginByClientSecret:
		return t.diagnoseClientSecretReason()
	}
	return diagnosis{}
}
