package account_test

import (
	"slices"
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func TestMessageNamesEveryWarningOfThePassword(t *testing.T) {
	t.Parallel()
	const (
		failing  = "The module AP (Payables) returns errors too."
		expiring = "The password expires soon too."
	)
	now := accounttest.Start.Add(80 * account.Day)
	rotatesInTime := func(s *account.Snapshot) {
		s.Policy.RotateBeforeExpiry = 2 * account.Day
		s.Integration.BecameCurrent = accounttest.Start
		s.Integration.Rotation = account.RotationStatus{Method: account.MethodSelf, KnownUser: true}
	}
	paused := func(s *account.Snapshot) {
		s.Integration.PausedUntil = now.Add(account.Day)
		s.StorageFailing = true
	}

	for name, test := range map[string]struct {
		change accounttest.Change
		want   []string
	}{
		"changed by hand":                {func(*account.Snapshot) {}, []string{failing, expiring}},
		"a rotation prevents the expiry": {rotatesInTime, []string{failing}},
		"a pause hides the warnings":     {paused, nil},
	} {
		s := accounttest.Snapshot()
		withModules(oracle.NoPrivilege, oracle.ModuleInError)(&s)
		test.change(&s)

		v := account.Judge(s, now)

		if _, got := account.CutOtherWarnings(v.Message); v.Severity != account.SeverityWarning || !slices.Equal(got, test.want) {
			t.Errorf("%s: got the %s %q, want a warning that ends with %q", name, v.Severity, v.Message, test.want)
		}
	}
}
