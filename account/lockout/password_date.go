package lockout

import "vault-plugin-secrets-oracle-financials/oracle"

// WithAcceptedPasswordDate returns the ledger after an accepted login, with the password date that the directory showed just before that login.
func (l Ledger) WithAcceptedPasswordDate(before Ledger) Ledger {
	if status, fresh := before.FreshStatus(); fresh {
		l.AcceptedPasswordSetAt = status.PasswordSetAt
	}
	return l
}

// PasswordDateChanged reports whether status shows another password date than the directory did at the last accepted login.
func (l Ledger) PasswordDateChanged(status oracle.UserStatus) bool {
	bothKnown := !l.AcceptedPasswordSetAt.IsZero() && !status.PasswordSetAt.IsZero()
	return bothKnown && !status.PasswordSetAt.Equal(l.AcceptedPasswordSetAt)
}

// PasswordChangedSinceLogin reports whether the directory's last report, even an outdated one, shows another password date than the
// directory did at the last accepted login.
func (l Ledger) PasswordChangedSinceLogin() bool {
	return l.Observation != nil && l.PasswordDateChanged(l.Observation.Status)
}
