package wording

import (
	"fmt"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// diagnoseSignerTokenReason returns the diagnosis for the reasons that are specific to an integration with a signer.
func (t messageInput) diagnoseSignerTokenReason() diagnosis {
	switch t.verdict.Reason {
	case account.ReasonPasswordLoginsEnded:
		return t.passwordLoginsEnded()
	case account.ReasonTokenTrouble:
		return inputFor(t.Snapshot, account.TokenVerdict(t.Snapshot, t.now), t.now).diagnoseReason()
	case account.ReasonPasswordTrouble:
		return t.brokenUnusedPassword()
	case account.ReasonTokenRefused:
		return t.tokenRefused()
	case account.ReasonTokenDenied:
		return t.tokenNotIssued()
	case account.ReasonNotSigned:
		return because(fmt.Sprintf("The signer %s cannot be used for this integration: %v.", t.Token.SignerName, t.Token.SignerAllowlistErr))
	case account.ReasonSignerDisabled:
		return t.signer().disabled()
	case account.ReasonSignerTrouble:
		d := t.signer().diagnose().withoutAsides() // the signer's own status shows them
		return d.note(fmt.Sprintf("This concerns all integrations of the signer %s.", t.Token.SignerName))
	case account.ReasonCertificateExpiring:
		return because(fmt.Sprintf("The certificate of the signer %s expires on %s, and the identity domain does not trust the next certificate yet.",
			t.Token.SignerName, clock.Stamp(t.Token.Signer.CertificateEnds()))).do(importStep, t.signer().certificateCommand())
	case account.ReasonCertificateExpired:
		return because(fmt.Sprintf("The certificate of the signer %s expired on %s, so the identity domain issues no tokens.",
			t.Token.SignerName, clock.Stamp(t.Token.Signer.CertificateEnds()))).do(importStep, t.signer().certificateCommand())
	default:
		return diagnosis{}
	}
}

// signer returns the facts about the integration's signer.
func (t messageInput) signer() signerInput {
	return signerInput{Signer: t.Token.Signer, mount: t.Mount, name: t.Token.SignerName, now: t.now}
}

// tokenNotIssued returns the diagnosis for a user who gets no token. An application may have locked that user with a wrong password.
func (t messageInput) tokenNotIssued() diagnosis {
	step := "Check that the user is in that domain under exactly this name, and is active and not locked. If the user is fine, check the signer's settings."
	if !t.Integration.NoPassword {
		step += " Before an unlock, " + t.stopFailingAppsClause() + " until the engine has logged in."
	}
	return because(fmt.Sprintf("The identity domain issues no token for %s (%s).", t.Integration.Username, t.record.FailureDetail)).
		doAndCheck(step, t.checkCommand()).
		warn("The engine tries again at each check, and at least every hour.")
}

// tokenNeverChecked returns the diagnosis for a token that no check has sent to the pod.
func (t messageInput) tokenNeverChecked() diagnosis {
	d := because("Access by tokens has not been verified yet.")
	switch {
	case !t.firstTokenNeedsCountReset():
		return d.do(scheduledStep, t.checkCommand())
	case t.TokenLoginKind() == account.LoginByClientSecret:
		return d.do("Check that Fusion has an active user whose name is the client ID, and then run the command to test a token.",
			t.target().release()).note(tokensHeldClause + ".")
	}
	return d.caution(mayLockCause).do(t.countResetStepForToken(), t.target().releaseWithCountReset())
}

// firstTokenNeedsCountReset reports whether no token has reached the pod, and the guard allows none before Oracle's count of failed logins
// is reset.
func (t messageInput) firstTokenNeedsCountReset() bool {
	return t.Token != nil && t.TokenRecord().LastLoginResult == account.LoginNever && lockout.AllowToken(t.Ledger, t.now).Denial == lockout.DenyRefusedInARow
}

// countResetStepForToken returns the step that lets the engine send a token after lockout.MaxInARow failures.
func (t messageInput) countResetStepForToken() string {
	if t.Integration.NoPassword {
		return "Lock and unlock the user in Fusion, and " + confirmResetClause + "."
	}
	return sentence(t.stopFailingAppsClause() + ", " + resetCountClause + ", and " + confirmResetClause)
}

// withStoppedTokenChecksRepair returns d for a user without a password. If the guard has stopped the checks although the last token was not
// refused, the repair is what lets them resume.
func (t messageInput) withStoppedTokenChecksRepair(d diagnosis) diagnosis {
	podUnreachable := t.verdict.State == account.StateUnreachable && d.action.kind == checkAction && !t.record.FailedAtDomain
	if !t.verdict.State.LoginWorks() && !podUnreachable {
		return d
	}

	switch denial := lockout.AllowToken(t.Ledger, t.now).Denial; {
	case denial == lockout.DenyLastAttempt:
		return d.do("Stop the application that sends a wrong password, lock and unlock the user, and "+checkClause+".", t.checkCommand()).
			caution(lastAttemptCause)
	case denial != lockout.DenyRefusedInARow:
		return d
	case t.TokenLoginKind() == account.LoginByClientSecret:
		return d.do("Run the command to release the hold, so that the engine tests a token again.", t.target().release())
	}
	return d.do(t.countResetStepForToken(), t.target().releaseWithCountReset()).caution(mayLockCause)
}

// tokensHeldClause is the clause for a user whose tokens the guard does not let the engine send.
const tokensHeldClause = "The engine stopped testing tokens, because rejected tokens may count towards a lock"

// tokenRefused returns the diagnosis for a token that the pod refused, with the way to resume token checks.
func (t messageInput) tokenRefused() diagnosis {
	d := because("The identity domain issues tokens for " + t.Integration.Username + ", but the pod rejects them.")
	step := fmt.Sprintf("Check that the signer %s has this pod's identity domain and scope, and that the user is active in Fusion under exactly this "+
		"name.", t.Token.SignerName)
	switch denial := lockout.AllowToken(t.Ledger, t.now).Denial; {
	case denial == lockout.DenyRefusedInARow:
		return d.do(Paragraph(step, t.countResetStepForToken()), t.target().releaseWithCountReset()).note(tokensHeldClause + ".")
	case denial == lockout.DenyLastAttempt:
		return d.doAndCheck(step+" Stop the client whose logins fail, then lock and unlock the user.", t.checkCommand()).note(tokensHeldClause + ".")
	case t.TokenChecksSuspended():
		return d.do(step, t.target().release()).note("The engine tries again after the next login by password, or at once if you run the command.")
	}

	return d.doAndCheck(step, t.checkCommand()).note("The engine tries again after an hour, then at longer intervals.")
}
