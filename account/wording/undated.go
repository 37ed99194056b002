package wording

import (
	"cmp"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// NoGuessAdvice follows the request for a password's date. A date that is too late hides the expiry, and one that is too early makes a
// working password critical.
const NoGuessAdvice = "Do not guess the date. If nobody knows it, replace the password instead."

const dateField = "password_set_time=YYYY-MM-DD"

// DateCommand returns the command that gives the password of an integration its date.
func DateCommand(mount shell.Mount, name string) string {
	return mount.Patch("integrations/"+name, dateField)
}

// undated returns the diagnosis for the password of an integration or a directory that was stored without its date.
func undated(username string, latestExpiry time.Time, target commandTarget) diagnosis {
	return because("The password of "+username+" can expire on any day until "+clock.Stamp(latestExpiry)+", because Vault does not know when it was set.").
		do("Run the command with the date on which the password was set in Fusion. "+NoGuessAdvice,
			unclassifiedAction(target.mount.Patch(target.entryPath, dateField)))
}

func acceptUnknownExpiryNote(target commandTarget) string {
	return offerCommandText("To accept an expiry without a reminder, and count the age from now", target.patch("password_set_time=null"))
}

// expiryUnknown returns the diagnosis for an integration whose password was stored without its date.
func (t messageInput) expiryUnknown() diagnosis {
	d := undated(t.Integration.Username, t.Expiry(), t.target())
	replacement := t.withReplacePasswordRepair(diagnosis{}, "")
	if command := cmp.Or(replacement.changePasswordCommand, replacement.action.command); command != "" {
		d = d.warn(Paragraph(replacement.missingRight, replacement.step, offerCommandText("To replace the password", unclassifiedAction(command))))
	}
	return d.warn(acceptUnknownExpiryNote(t.target()))
}
