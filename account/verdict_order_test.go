package account_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func TestEarlierOfTwoProblemsIsShown(t *testing.T) {
	t.Parallel()
	now := accounttest.Start.Add(account.Day)
	tokens := func(read time.Time, change func(*account.Record)) accounttest.Change {
		return func(s *account.Snapshot) {
			s.Usage.Token = read
			change(&s.Token.Record)
		}
	}
	refuse := func(r *account.Record) { r.Login = account.LoginRefused }
	problems := []struct {
		reason account.Reason
		change accounttest.Change
	}{
		{"disabled_in_vault", func(s *account.Snapshot) { s.Integration.Disabled = true }},
		{"account_locked", accounttest.WithView(accounttest.LockedView())},
		{"timeout", accounttest.WithFailures(3, account.ReasonTimeout)},
		{"token_refused", tokens(now, refuse)},
		{"module_forbidden", withModules(oracle.Accessible, oracle.NoPrivilege)},
		{"foreign_failed_logins", accounttest.WithForeign(1)},
		{"logins_held", withOthersRefused(account.ByEngine, 2)},
		{"rotation_stopped", func(s *account.Snapshot) {
			s.Policy.RotationPeriod = 30 * account.Day
			s.Integration.Rotation.Method, s.Integration.Rotation.Retry.Stopped = account.MethodSelf, true
		}},
		{"standby_trouble", accounttest.BesideStandby(accounttest.WithLogin(account.LoginRefused))},
		{"token_trouble", tokens(time.Time{}, refuse)},
		{"configuration_trouble", func(s *account.Snapshot) { s.Violations = []string{"A rule is broken."} }},
		{"rotation_unconfirmed", func(s *account.Snapshot) {
			s.Integration.Rotation.Phase, s.Integration.Rotation.Deadline = account.PhaseSent, now
		}},
		{"storage_failing", withFailingStorage},
	}
	for i, earlier := range problems {
		for _, later := range problems[i:] {
			s := accounttest.Snapshot()
			accounttest.WithToken()(&s)
			later.change(&s)
			earlier.change(&s)
			if got := account.Judge(s, now).Reason; got != earlier.reason {
				t.Errorf("%s and %s are shown as %s", earlier.reason, later.reason, got)
			}
		}
	}
}
