package rotation

import (
	"fmt"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/patch"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// This file builds the errors for a write that brings back an earlier password. Each says how to store that password if it is valid again.

// loginAnywayWarning is the warning for a write that had to log in although it has verify_connection=false.
const loginAnywayWarning = "an earlier password needs a login, so verify_connection=false does not apply to it"

// earlierPasswordWarning is the warning for a write that stores an earlier password in a disabled integration without a login.
const earlierPasswordWarning = "this is an earlier password. Unless somebody set it again in Oracle, store the valid password before you enable " +
	"the integration"

// denialText returns why a write of the password is denied.
func (f writtenPasswordFacts) denialText(pair bool) string {
	earlier := "this is an earlier password of the account"
	if pair {
		earlier += ", or a password of the pair's other account"
	}

	switch {
	case !f.replacedByRotationAt.IsZero():
		return wording.DenialText(lockout.Decision{Denial: lockout.DenyPasswordReplaced, PasswordReplacedAt: f.replacedByRotationAt})
	case f.retriedAndRefused:
		return earlier + ", and Oracle rejected it when it was written again"
	}
	return earlier + ", and Oracle has not rejected the stored one"
}

// errReplaced returns the error for an integration's password that the write may not try.
func (p plannedWrite) errReplaced(h writtenPasswordFacts, side account.Side) error {
	field := "password"
	target := p.Name
	if side == account.SideStandby {
		field = "standby_password"
		target += " account=standby"
	}
	adopt := "`vault write MOUNT/reconcile/" + target + " action=adopt password=@FILE`"

	var override []string
	if !p.MayTryReplacedPassword && (!h.replacedByRotationAt.IsZero() || !p.Verify) {
		override = append(override, fmt.Sprint("cas=", p.old.CredentialVersion))
	}
	if h.retriedAndRefused && !p.RetryRefused {
		override = append(override, "retry_refused=true")
	}

	switch {
	case p.ReplaceOnlyIfRefused:
		return usererror.New(usererror.PasswordReplaced, "nothing was stored and no login was sent, because this is an earlier password of the "+
			"account. Correct the password. If somebody set the old password again in Oracle, run %s", adopt)
	case p.old.ID == "":
		return usererror.New(usererror.PasswordReplaced, "nothing was stored and no login was sent, because %s. Write the current password. If "+
			"somebody set the old password again in Oracle, write it with %s and without auto_rotate", h.denialText(false), strings.Join(override, " "))
	}
	return usererror.New(usererror.PasswordReplaced, "nothing was stored and no login was sent, because %s. To keep the stored password, omit "+
		"%s. If somebody set the old password again in Oracle, "+
		"add %s, or run %s", h.denialText(p.old.Standby != nil), field, strings.Join(override, " "), adopt)
}

// errEarlierDirectorySecret returns the error for a directory's earlier password or client secret that the write may not try.
func errEarlierDirectorySecret(options patch.Options, h writtenPasswordFacts, old store.DirectoryEntry) error {
	if old.ID == "" {
		return usererror.New(usererror.PasswordReplaced,
			"nothing was stored and no login was sent, because %s. Set a new password or client secret in Oracle, "+
				"and write the new value", h.denialText(false))
	}
	if old.Kind == oracle.IdentityDomain {
		return usererror.New(usererror.PasswordReplaced,
			"nothing was stored and no login was sent, because this is an earlier secret of the client. Send the current secret, or omit "+
				"client_secret. If the earlier secret is valid again, write it with verify_connection=true and retry_refused=true")
	}

	override := ""
	// Advise a write with retry_refused too, because action=adopt does not send a password for an hour after Oracle has refused it.
	if h.replacedByRotationAt.IsZero() {
		override = "write it with verify_connection=true and retry_refused=true, or "
	}

	return usererror.New(usererror.PasswordReplaced, "nothing was stored and no login was sent, because %s. To keep the stored password, omit "+
		"password. If somebody set the old password again in Oracle, %srun `vault write MOUNT/directories/%s/reconcile action=adopt password=@FILE`",
		h.denialText(false), override, options.Name)
}

// errEarlierPasswordUnverified returns the error for an earlier password that Oracle has not accepted. It takes the place of the usual
// errors, which advise verify_connection=false. The argument otherwise is a clause that says what to do if the password is valid.
func errEarlierPasswordUnverified(d lockout.Decision, f oracle.SurveyResult, url, otherwise string) error {
	const needsLogin = "nothing was stored, because this is an earlier password, which the engine must verify with a login. No login is possible now: "
	advice := "Omit the password. Only if somebody set it again in Oracle, " + otherwise

	switch {
	case d.Denial == lockout.DenyPasswordRefused:
		return usererror.LoginDenied(d.Denial, "nothing was stored and no login was sent, because %s. If Oracle should accept this password by "+
			"now, repeat the write with retry_refused=true", wording.DenialText(d))
	case d.Denial != lockout.Allowed:
		return usererror.LoginDenied(d.Denial, needsLogin+"%s. %s", wording.DenialText(d), advice)
	case f.Login == oracle.LoginRefused:
		return usererror.New(usererror.LoginRefused, "%s", wording.Paragraph(
			"nothing was stored, because Oracle rejected the login (HTTP 401).", wording.Quote(f.Cause.Detail),
			"This is an earlier password, so omit it. Only if somebody set it again in Oracle and the user is locked,", otherwise))
	case f.Login == oracle.LoginUnanswered:
		return usererror.New(usererror.LoginUnanswered, needsLogin+"%s %s", wording.PodUnreachableMessage(f, url), advice)
	}
	return usererror.ThrottledIf(f.Cause.Throttled(), usererror.New(usererror.Unreachable, needsLogin+"%s %s", wording.PodUnreachableMessage(f, url), advice))
}

// storeAsDisabledAdvice returns a clause with the fields that make the write store an earlier password without a login.
func (p plannedWrite) storeAsDisabledAdvice() string {
	fields := "disabled=true"
	if p.Verify {
		fields += " verify_connection=false"
	}
	if !p.MayTryReplacedPassword {
		fields += fmt.Sprint(" cas=", p.old.CredentialVersion)
	}
	return "add " + fields + ", which stores it without a login, but stops all applications until you enable the integration"
}
