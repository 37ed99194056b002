package account

import "fmt"

// This file holds the two tables of the wording: what each reason means for applications, and which function explains it. No decision
// depends on them.

// Effects on applications that several messages share.
const (
	stillWork = "Applications still work."
	tokensEnd = "Applications that read tokens lose access when theirs expires."
)

// effect returns the sentence with which a message begins, or "" if nothing is wrong or no application uses the account.
func (t messageInput) effect() string {
	v := t.verdict
	if v.Severity == SeverityOK || t.Integration.Rotation.Standby {
		return ""
	}

	switch v.Reason { //nolint:exhaustive // the state describes the others
	case ReasonDisabled:
		return "Applications get no credential."
	case ReasonRefused, ReasonWrongPassword:
		return "Applications probably cannot log in."
	case ReasonUnlockedWaiting, ReasonUnresolved, ReasonUnsettled:
		return "Applications may be unable to log in."
	case ReasonUnverified, ReasonUnconfirmed:
		return t.unverifiedEffect()
	case ReasonNeverChecked, ReasonStorageFailing, ReasonHostNotAllowed, ReasonFirewall, ReasonBlocked, ReasonNoOracleAPI, ReasonTLSFailure:
		return "It is not known whether applications work."
	case ReasonAllModulesForbidden:
		return "Applications get no data."
	case ReasonModuleForbidden, ReasonModuleMissing, ReasonModuleError:
		return "Applications can log in, but may miss data."
	case ReasonPasswordsEnded:
		return "Applications that read the password cannot log in."
	case ReasonPasswordTrouble:
		return "Applications still work, because they read only tokens."
	case ReasonTokenTrouble:
		return "Applications still work by password, but tokens fail."
	case ReasonSigner, ReasonSignerDisabled:
		return tokensEnd
	case ReasonDomainUnreachable:
		return "Applications probably get no new tokens."
	}

	// For the other reasons, the state and the credential decide.
	switch {
	case v.Reason == ReasonStandby && reached(t.copyWarnFrom(), t.now):
		return "Applications with an outdated copy lose access."
	case v.State.LoginWorks():
		return stillWork
	case v.State == StateUnreachable:
		return "Applications probably cannot reach Oracle."
	}

	switch v.kind {
	case LoginByPassword:
		if t.Token != nil && v.Reason != ReasonLocked && v.Reason != ReasonInactive {
			return "Applications that read the password cannot log in."
		}
	case LoginBySigner:
		return "Applications that read tokens cannot log in."
	case LoginByClientSecret:
		if v.Reason == ReasonTokenDenied {
			return "Applications lose access when their tokens expire."
		}
	}
	return "Applications cannot log in."
}

// ofReason returns the diagnosis that follows from the verdict's reason alone, without its effect.
func (t messageInput) ofReason() diagnosis { return t.ofAccountReason().quoting(t.quote()) }

// ofAccountReason is like ofReason, without the quotation of a rejection.
func (t messageInput) ofAccountReason() diagnosis {
	switch t.verdict.Reason {
	case ReasonLoggedIn:
		return because("The login works, and every selected module responds.")
	case ReasonNoRows:
		return because("The login works, but no selected module returns a row.").
			do("If applications miss data, give the user data access (data security) in Fusion.", action{})
	case ReasonNeverChecked:
		return t.neverChecked()
	case ReasonExpiring:
		return t.expiring()
	case ReasonPastExpiry:
		return t.pastExpiry()
	case ReasonPastMaxAge:
		return t.pastMaxAge()
	case ReasonRefusedPastAge:
		return t.refusedPastAge()
	case ReasonRefused:
		return t.refused()
	case ReasonDisabled:
		return t.disabled()
	case ReasonLocked:
		return t.locked()
	case ReasonInactive:
		return t.inactive()
	case ReasonMustChange:
		return t.mustChange()
	case ReasonExpired:
		return t.reportedExpired()
	case ReasonUnlockedWaiting:
		return t.unlocked()
	case ReasonNoSuchUser:
		return t.noSuchUser()
	case ReasonSetElsewhere:
		return t.setBySomebodyElse()
	case ReasonWrongPassword:
		return t.wrongPassword()
	case ReasonForeignFailures:
		return t.foreignLogins()
	default:
		return t.ofEngineReason()
	}
}

// ofEngineReason is like ofAccountReason, for the reasons that concern the pod, Vault or a rotation.
func (t messageInput) ofEngineReason() diagnosis {
	switch t.verdict.Reason {
	case ReasonModuleForbidden:
		return t.moduleForbidden()
	case ReasonAllModulesForbidden:
		return t.allModulesForbidden()
	case ReasonModuleMissing:
		return t.moduleMissing()
	case ReasonModuleError:
		return t.moduleError()
	case ReasonNoOracleAPI, ReasonNoConnection, ReasonTLSFailure, ReasonTimeout, ReasonThrottled, ReasonUnavailable, ReasonUnexpected,
		ReasonFirewall, ReasonBlocked:
		return t.noAnswer()
	case ReasonHostNotAllowed:
		return t.hostNotAllowed()
	case ReasonLoginUnanswered:
		return t.loginUnanswered()
	case ReasonStorageFailing:
		return because(storageCause).do("Look for the cause in Vault's log.", action{}).
			note("If the storage has been read-only since a reload of the plugin, restart Vault, or let the active node step down.")
	case ReasonPaused:
		return because(t.pauseText()).do("Checks resume then, or when you end the pause.", t.target().patch("paused_until=null"))
	case ReasonUnresolved:
		return t.unresolved()
	case ReasonUnverified:
		return t.unverified()
	case ReasonUnsettled:
		return t.unsettled()
	case ReasonUnconfirmed:
		return t.unconfirmed()
	case ReasonRotationStopped:
		d := t.stoppedRotating()
		d.shortCause = sentence(t.inBrief())
		return d
	case ReasonStandby:
		return t.standbyTrouble()
	case ReasonConfiguration:
		return t.configurationTrouble(t.now)
	case ReasonLoginsHeld:
		return because(fmt.Sprintf("The engine neither checks nor rotates, because %d logins failed or got no response after the stored "+
			"password had worked.", len(t.Ledger.Charges))).
			do("Release the hold, which logs in with the stored password.", t.target().release())
	default:
		return t.ofKind()
	}
}

// ofKind is like ofAccountReason, for the reasons that depend on how the integration gets tokens.
func (t messageInput) ofKind() diagnosis {
	switch t.TokenKind() {
	case LoginByPassword:
	case LoginBySigner:
		return t.ofTokenReason()
	case LoginByClientSecret:
		return t.ofClientReason()
	}
	return diagnosis{}
}
