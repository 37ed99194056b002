package account

import (
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func tokenReasons() []reasonRow {
	return []reasonRow{
		{ReasonPasswordsEnded, StateRejected, SeverityWarning, messageInput.endedText},
		{ReasonTokenTrouble, StateOK, SeverityWarning, func(t messageInput) string {
			return "The login works by password, but not by token: " + TokenVerdict(t.Snapshot, t.now).Message
		}},
		{ReasonPasswordTrouble, StateOK, SeverityWarning, func(t messageInput) string {
			v := passwordVerdict(t.Snapshot, t.now)
			v.Expiry = t.Expiry()
			return fmt.Sprintf("Tokens work. The password does not, but nobody has read it for 35 days: remove it with %s, or repair it. %s",
				removalCommand(t.Snapshot), v.Reason.row().text(messageInput{t.Snapshot, t.record, v, t.now, false}))
		}},
		{ReasonTokenRefused, StateRejected, SeverityCritical, func(t messageInput) string {
			return fmt.Sprintf("The identity domain issued a token for %s, but the pod refused it on %s. "+
				"Check that the signer %s has the domain and the scope of this pod, "+
				"and that the user is active in Fusion with the same spelling.%s",
				t.Integration.Username, clock.Stamp(t.record.LastCheck), t.Token.Name, tokenRetryText(t.Snapshot, t.now))
		}},
		{ReasonTokenDenied, StateRejected, SeverityCritical, func(t messageInput) string {
			return fmt.Sprintf("The identity domain issues no token for %s (%s), although it does for other users. "+
				"Check that the user is in that domain with the same spelling, active and not locked. "+
				"The engine tries again an hour after each refusal.",
				t.Integration.Username, t.record.CauseDetail)
		}},
		{ReasonNotSigned, StateRejected, SeverityCritical, func(t messageInput) string {
			return fmt.Sprintf("The signer %s cannot be used for this integration: %v.", t.Token.Name, t.Token.NotServed)
		}},
		{ReasonSignerDisabled, StateRejected, SeverityCritical, func(t messageInput) string { return signerDisabledMessage(t.Token.Name) }},
		{ReasonSigner, StateUnreachable, SeverityCritical, messageInput.signerText},
		{ReasonCertificateExpiring, StateExpiring, SeverityWarning, func(t messageInput) string {
			return fmt.Sprintf("The certificate of the signer %s expires on %s, "+
				"and the identity domain does not trust the next one yet: import it as signers/%s/certificate describes.",
				t.Token.Name, clock.Stamp(t.Token.Signer.CertificateEnds()), t.Token.Name)
		}},
		{ReasonCertificateExpired, StateExpired, SeverityCritical, func(t messageInput) string {
			return fmt.Sprintf("The certificate of the signer %s expired on %s, so the identity domain issues no tokens: "+
				"import the next one as signers/%s/certificate describes.",
				t.Token.Name, clock.Stamp(t.Token.Signer.CertificateEnds()), t.Token.Name)
		}},
	}
}

// blockedUserText returns the message for a user of tokens whom the directory shows as locked or inactive.
func (t messageInput) blockedUserText() string {
	status, observed, _ := t.UserStatus()
	problem := "not active"
	if t.verdict.Reason == ReasonLocked {
		problem = "locked" + lockText(t.Snapshot, status)
	}
	return fmt.Sprintf("The directory %s reported on %s that %s is %s. The identity domain may refuse new tokens for such a user. "+
		"Activate or unlock the user in Fusion's Security Console, then write check/%s.",
		t.Integration.Directory, clock.Stamp(observed), t.Integration.Username, problem, t.Integration.Name)
}

// signerText returns a message that points to the signer's status, because the problem affects every integration with that signer.
func (t messageInput) signerText() string {
	return fmt.Sprintf("The signer %s gets no tokens: read signers/%s for the next step. "+
		"All integrations with this signer have the same problem.",
		t.Token.Name, t.Token.Name)
}

// endedText returns the message for a user whose token works but whose password is refused. Before password_end_date, the message says that
// a changed password is more likely than the end of password logins.
func (t messageInput) endedText() string {
	name := t.Integration.Name
	move := fmt.Sprintf("et applications read token/%s, then remove the password with %s.", name, removalCommand(t.Snapshot))
	repair := fmt.Sprintf("%sWrite the right password to %s.", rotateAdvice(t.Snapshot), passwordPath(t.Snapshot))
	advice := "Oracle has probably ended password logins here. L" + move + " If other users still log in by password, this one has changed. " + repair
	if (t.now.Before(t.PasswordsEnd) || t.PasswordsEnd.IsZero()) && !t.newPasswordRefused() {
		advice = "probably somebody set another password. " + repair + " If Oracle has ended password logins here, l" + move
	}
	if due := t.PasswordDueAt(t.now); !due.IsZero() && !t.Ledger.budgetSpent(t.Policy) {
		advice += fmt.Sprintf(" A lock looks the same, so the engine tries the password once more on %s.", clock.Stamp(due))
	}
	return fmt.Sprintf("Oracle refused the password of %s on %s, but the same user's token works: %s",
		t.Integration.Username, refusedOn(t.Snapshot, t.record), advice)
}

// newPasswordRefused reports whether Oracle refused at least two different passwords, or a password that the engine has just set.
func (s Snapshot) newPasswordRefused() bool {
	r := s.Integration.Rotation
	return len(s.Ledger.Rejections) > 1 || r.Refusals > 0 || r.Error == NotProved
}

// tokenAdvice returns the advice to switch to tokens if they work and Oracle refused even a new password, whatever the apparent cause.
func tokenAdvice(s Snapshot, v Verdict) string {
	if v.byToken || v.Severity != SeverityCritical || v.Reason == ReasonPasswordsEnded || !s.newPasswordRefused() || s.TokenRecord().Login != LoginAccepted {
		return ""
	}
	return fmt.Sprintf(" Tokens work. If Oracle has ended password logins, let applications read token/%s, "+
		"then remove the password with %s.",
		s.Integration.Name, removalCommand(s))
}

// removalCommand returns the command that makes an integration token-only. If the integration has a fusion directory, the command
// detaches it too, because that kind of directory depends on password logins.
func removalCommand(s Snapshot) string {
	command := fmt.Sprintf("vault patch %sintegrations/%s password=null", s.Mount, s.Integration.Name)
	if s.Standby != nil {
		command += " standby_username=null standby_password=null"
	}
	if s.Integration.DirectoryKind == oracle.FusionDirectory {
		command += " directory=null"
	}
	return command
}

// tokenRetryText returns advice on when and how token checks resume after the pod refused a token.
func tokenRetryText(s Snapshot, now time.Time) string {
	const held = " The engine stopped testing tokens, because refused ones may count towards a lock"
	name := s.Integration.Name
	switch denial := AllowToken(s.Ledger, now).Denial; {
	case denial == DenyInARow:
		return fmt.Sprintf("%s, and the last %d failed. When the cause is fixed, write reconcile/%s action=release count_reset=true.", held, maxInARow, name)
	case denial == DenyLastAttempt:
		return fmt.Sprintf("%s: %s.", held, Denied(Decision{Denial: denial}))
	case s.TokenYields():
		return fmt.Sprintf(" The engine tries again after the next login by password. To try now, write reconcile/%s action=release.", name)
	}
	return fmt.Sprintf(" The engine tries again after an hour, then at longer intervals. To try now, write check/%s.", name)
}
