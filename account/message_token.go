package account

import (
	"fmt"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// ofTokenReason is like ofAccountReason, for the reasons of an integration that has a signer.
func (t messageInput) ofTokenReason() diagnosis {
	switch t.verdict.Reason {
	case ReasonPasswordsEnded:
		return t.passwordsEnded()
	case ReasonTokenTrouble:
		return inputFor(t.Snapshot, judgeToken(t.Snapshot, t.now), t.now).ofReason()
	case ReasonPasswordTrouble:
		return t.unusedPassword()
	case ReasonTokenRefused:
		return t.tokenRefused()
	case ReasonTokenDenied:
		return t.tokenDenied()
	case ReasonNotSigned:
		return because(fmt.Sprintf("The signer %s cannot be used for this integration: %v.", t.Token.Name, t.Token.NotServed))
	case ReasonSignerDisabled:
		return t.signer().disabled()
	case ReasonSigner:
		d := t.signer().diagnose()
		d.notes = nil // the signer's own status has them
		return d.note(fmt.Sprintf("This concerns all integrations of the signer %s.", t.Token.Name))
	case ReasonCertificateExpiring:
		return because(fmt.Sprintf("The certificate of the signer %s expires on %s, and the identity domain does not trust the next one yet.",
			t.Token.Name, clock.Stamp(t.Token.Signer.CertificateEnds()))).do(importStep, t.signer().certificateCommand())
	case ReasonCertificateExpired:
		return because(fmt.Sprintf("The certificate of the signer %s expired on %s, so the identity domain issues no tokens.",
			t.Token.Name, clock.Stamp(t.Token.Signer.CertificateEnds()))).do(importStep, t.signer().certificateCommand())
	default:
		return diagnosis{}
	}
}

// signer returns the facts about the integration's signer.
func (t messageInput) signer() signerInput {
	return signerInput{Signer: t.Token.Signer, mount: t.Mount, name: t.Token.Name, now: t.now}
}

// tokenDenied returns the diagnosis for a user who gets no token. An application may have locked that user with a wrong password.
func (t messageInput) tokenDenied() diagnosis {
	step := "Check that the user is in that domain with the same spelling, active and not locked. If so, check the signer."
	if !t.Integration.NoPassword {
		step += " Before an unlock, stop all applications whose logins fail until the engine has logged in."
	}
	return because(fmt.Sprintf("The identity domain issues no token for %s (%s).", t.Integration.Username, t.record.CauseDetail)).
		do(step, t.checkCommand()).
		note("The engine tries again an hour after each rejection.")
}

// unusedPassword returns the diagnosis for a password that does not work, but that applications no longer read.
func (t messageInput) unusedPassword() diagnosis {
	return inputFor(t.Snapshot, judgePassword(t.Snapshot, t.now), t.now).ofReason().
		note(orRun("If no application needs the password any more", removalCommand(t.Snapshot)))
}

// passwordsEnded returns the diagnosis for a user whose token works but whose password is refused. Before password_end_date, a changed
// password is more likely than the end of password logins.
func (t messageInput) passwordsEnded() diagnosis {
	cause := t.rejects() + ", but accepts its token, so "
	d := t.changedElsewhere(because(cause + "probably somebody set another password.").note(t.moveNote()))
	if t.pastPasswordsEnd(t.now) || t.newPasswordRefused() {
		d = t.orRotated(because(cause+"Oracle has probably ended password logins here.").
			do(fmt.Sprintf("Let applications read %s, then remove the password.", t.tokenPath()), removalCommand(t.Snapshot)).
			note(t.onlyThisUserNote()))
	}

	if due := t.PasswordDueAt(t.now); !due.IsZero() && !t.Ledger.EngineBudgetSpent(t.Policy.Limits) {
		d = d.note(fmt.Sprintf("A lock looks the same, so the engine tries the password once more on %s.", clock.Stamp(due)))
	}
	return d.note(t.otherPasswordsNote(false))
}

// onlyThisUserNote returns the repair for a password that is rejected although the pod still has password logins.
func (t messageInput) onlyThisUserNote() string {
	repair := t.byHand(diagnosis{}, t.unlockStep()+"and store the valid password", t.target().storeFile())
	return Paragraph("If other users still log in by password, only this one needs a repair.", repair.step,
		orRun("To store the password", repair.action))
}

func (s Snapshot) tokenPath() string { return s.Mount.Path("token/" + s.Integration.Name) }

// moveNote returns the advice to use tokens in place of the password.
func (s Snapshot) moveNote() string {
	return orRun("If Oracle has ended password logins, let applications read "+s.tokenPath()+"; when they do", removalCommand(s))
}

// newPasswordRefused reports whether Oracle refused at least two different passwords, or a password that the engine has just set.
func (s Snapshot) newPasswordRefused() bool {
	r := s.Integration.Rotation
	return len(s.Ledger.Rejections) > 1 || r.Refusals > 0 || r.Error == NotProved
}

// tokenNote returns moveNote if tokens work and Oracle refused even a new password, whatever the apparent cause.
func (t messageInput) tokenNote() string {
	v := t.verdict
	otherPasswordProblem := v.critical() && !v.byToken && v.Reason != ReasonPasswordsEnded
	if !otherPasswordProblem || !t.newPasswordRefused() || t.TokenRecord().Login != LoginAccepted {
		return ""
	}
	return t.moveNote()
}

// removalCommand returns the command that makes an integration token-only. If the integration has a fusion directory, the command
// detaches it too, because that kind of directory depends on password logins.
func removalCommand(s Snapshot) string {
	fields := []string{"password=null"}
	if s.Standby != nil {
		fields = append(fields, "standby_username=null", "standby_password=null")
	}
	if s.Integration.DirectoryKind == oracle.FusionDirectory {
		fields = append(fields, "directory=null")
	}
	return s.Mount.Patch(s.target().entry, fields...)
}

// tokenRefused returns the diagnosis for a token that the pod refused, with the way to resume token checks.
func (t messageInput) tokenRefused() diagnosis {
	d := because("The identity domain issues tokens for " + t.Integration.Username + ", but the pod rejects them.")
	step := fmt.Sprintf("Check that the signer %s has the domain and the scope of this pod, "+
		"and that the user is active in Fusion with the same spelling.", t.Token.Name)
	const held = "The engine stopped testing tokens, because rejected ones may count towards a lock"
	switch denial := lockout.AllowToken(t.Ledger, t.now).Denial; {
	case denial == lockout.DenyInARow:
		return d.do(step, t.target().releaseFromZero()).note(held + ", so release the hold only when the cause is fixed.")
	case denial == lockout.DenyLastAttempt:
		return d.do(step, t.checkCommand()).note(held+".", "Stop the client whose logins fail, then "+resetCount+".")
	case t.TokenYields():
		return d.do(step, t.target().release()).note("The engine tries again after the next login by password, or at once after a release.")
	}

	return d.do(step, t.checkCommand()).note("The engine tries again after an hour, then at longer intervals.")
}
