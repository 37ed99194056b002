package accounttest

import (
	"errors"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// Watched makes the integration a watched user. Its identity domain reported v two hours after Start, with a password from Start.
func Watched(v oracle.UserStatus) Change {
	return func(s *account.Snapshot) {
		if v.Found == oracle.Yes {
			v.PasswordSetAt = Start
			v.Rules.MaxAge = new(90 * account.Day)
		}
		WithView(v)(s)

		s.Integration.NoPassword = true
		s.Integration.Watched = true
		s.Integration.PasswordSetAt = time.Time{}
		s.Record.LastLoginResult = account.LoginNever
		s.Record.LastSuccess = time.Time{}
		s.Record.Modules = nil
	}
}

func lookupUnanswered(s *account.Snapshot) { s.Record.DirectoryAnswerMissing = true }

var watchedVerdicts = map[string]VerdictCase{
	"watched, with three attempts left": {[]Change{Watched(Counted(2))}, account.Day, "ok", "ok", "watched", "confirmed"},
	"watched, with two attempts left":   {[]Change{Watched(Counted(3))}, account.Day, "ok", "warning", "foreign_failed_logins", "confirmed"},
	"watched, and expiring":             {[]Change{Watched(Counted(0))}, 85 * account.Day, "expiring", "warning", "password_expiring", "inferred"},
	"watched, and past its expiry":      {[]Change{Watched(Counted(0))}, 91 * account.Day, "expiring", "critical", "password_past_expiry", "inferred"},
	"watched, and deleted": {
		[]Change{Watched(oracle.UserStatus{Found: oracle.No})}, account.Day, "rejected", "critical", "no_such_user", "confirmed",
	},
	"watched, without an answer": {[]Change{Watched(Counted(0)), lookupUnanswered}, account.Day, "unchecked", "unknown", "never_checked", "none"},
	"watched, and locked before the domain fell silent": {
		[]Change{Watched(LockedView()), lookupUnanswered}, account.Day, "locked", "critical", "account_locked", "confirmed",
	},
	"watched, and locked in a pause": {
		[]Change{Watched(LockedView()), WithPause(2 * account.Day)}, account.Day, "locked", "critical", "account_locked", "confirmed",
	},
	"watched, and expiring in a pause": {
		[]Change{Watched(Counted(0)), WithPause(86 * account.Day)}, 85 * account.Day, "paused", "ok", "paused", "none",
	},
	"watched, and disabled": {
		[]Change{Watched(Counted(0)), func(s *account.Snapshot) { s.Integration.Disabled = true }},
		account.Day, "disabled", "critical", "disabled_in_vault", "confirmed",
	},
	"watched, and excluded by its directory": {
		[]Change{Watched(Counted(0)), lookupUnanswered, func(s *account.Snapshot) { s.Integration.DirectoryAllowlistErr = errors.New("no") }},
		account.Day, "ok", "warning", "configuration_trouble", "confirmed",
	},
}
