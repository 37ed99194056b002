package backend

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// This file has the errors with which retire/ keeps a password that applications may need. None offers a command that reads a token, because
// the engine would take a person's read for that of an application.

// repeatWithForce ends each of those errors.
const repeatWithForce = "run this command again for this integration with force=true (in the agent, with --force)"

// checkMoveProved returns an error unless the move to tokens is proved, so that the password may be removed from Vault or replaced in Oracle.
// The readers are those of the password within account.UsageWindow.
func checkMoveProved(s account.Snapshot, readers []string, now time.Time) error {
	stored := !s.Integration.NoPassword

	switch {
	case s.MoveProved(now):
		return nil

	case stored && len(readers) > 0:
		return usererror.New(usererror.PasswordNeeded, "the password is kept, because it has had readers in the last 35 days (display names: %s). "+
			"Let them read token/%s instead. When no application needs the password any more, "+repeatWithForce,
			usererror.SomeOf(readers), s.Integration.Name)

	case stored:
		return usererror.New(usererror.PasswordNeeded, "the password is kept, because the move to tokens is not proved, and Vault cannot see an "+
			"application with its own copy. Retire the password %s. If you know that no application needs the password, "+repeatWithForce,
			whenProvedText(s, now))
	}

	who := "an application with its own copy"
	if len(readers) > 0 {
		who = "its recent readers (" + usererror.SomeOf(readers) + ") or " + who
	}
	return usererror.New(usererror.PasswordNeeded, "the removed password is not invalidated, because the move to tokens is not proved, and %s "+
		"could lock the account. Invalidate the password %s. If you know that no application sends it, "+repeatWithForce, who, whenProvedText(s, now))
}

// whenProvedText returns the words that say from when the move to tokens will be proved.
func whenProvedText(s account.Snapshot, now time.Time) string {
	if at := s.Usage.MoveProvedAt(now); !at.IsZero() {
		return "after " + clock.Stamp(at) + ", when applications will have read only tokens for 35 days"
	}
	return "when applications have read tokens for 35 days"
}

// setsPassword reports whether a planned invalidation would set any password in Oracle.
func setsPassword(resets []account.PasswordResetReport) bool {
	return slices.ContainsFunc(resets, func(r account.PasswordResetReport) bool { return r.Result == account.ResetWouldInvalidate })
}
