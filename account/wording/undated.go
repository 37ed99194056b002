package wording

import (
	"cmp"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// NoGuessAdvice follows the request for a password's date. A date that is too late hides the expiry, and one that is too early makes a
// working password critical.
const NoGuessAdvice = "Do not guess: if nobody knows the day, replace the password."

// DateCommand returns the command that gives the password of an integration its date.
func DateCommand(mount shell.Mount, name string) string {
	return mount.Patch("integrations/"+name, "password_set_time=YYYY-MM-DD")
}

// expiryUnknown returns the diagnosis for a password that was stored without its date.
func (t messageInput) expiryUnknown() diagnosis {
	d := because("The password of "+t.Integration.Username+" was stored without its date, so it can expire on any day until "+
		clock.Stamp(t.Expiry())+".").
		do("Give the day on which it was set in Fusion. "+NoGuessAdvice, unclassifiedAction(DateCommand(t.Mount, t.Integration.Name)))

	replacement := t.withReplacePasswordRepair(diagnosis{}, "")
	if command := cmp.Or(replacement.changePasswordCommand, replacement.action.command); command != "" {
		d = d.note(Paragraph(replacement.step, offerCommandText("To replace it", unclassifiedAction(command))))
	}
	return d.note(offerCommandText("To accept an expiry without a reminder, and count the age from now", t.target().patch("password_set_time=null")))
}
