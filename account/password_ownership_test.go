package account_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func TestOracleHasStoredPassword(t *testing.T) {
	t.Parallel()
	const stored = "stored"
	set, later := accounttest.Start, accounttest.Start.Add(3*time.Hour)
	tests := map[string]struct {
		loggedIn  lockout.Fingerprint
		then, now time.Time // the directory's password date at the last accepted login, and now
		expired   oracle.Tristate
		unchecked time.Duration
		want      bool
	}{
		"same date":                         {stored, set, set, oracle.No, time.Hour, true},
		"another date":                      {stored, set, later, oracle.No, time.Hour, false},
		"same date, another login":          {"other", set, set, oracle.No, time.Hour, false},
		"no dates":                          {stored, time.Time{}, time.Time{}, oracle.No, time.Hour, false},
		"expired, same date":                {stored, set, set, oracle.Yes, 30 * account.Day, true},
		"expired, another date":             {stored, set, later, oracle.Yes, time.Hour, false},
		"expired, set after the last login": {stored, time.Time{}, later, oracle.Yes, 3 * time.Hour, false},
		"expired, no dates, recent check":   {stored, time.Time{}, time.Time{}, oracle.Yes, 6 * account.Day, true},
		"expired, no dates, old check":      {stored, time.Time{}, time.Time{}, oracle.Yes, 8 * account.Day, false},
	}

	for name, test := range tests {
		s := accounttest.Snapshot()
		s.Ledger.AcceptedPassword, s.Ledger.AcceptedPasswordSetAt = test.loggedIn, test.then
		status := oracle.UserStatus{Found: oracle.Yes, PasswordSetAt: test.now, Expired: test.expired}
		if got := s.OracleHasStoredPassword(status, stored, s.Record.LastCheck.Add(test.unchecked)); got != test.want {
			t.Errorf("%s: OracleHasStoredPassword = %v, want %v", name, got, test.want)
		}
	}
}
