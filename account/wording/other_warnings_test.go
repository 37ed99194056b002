package wording_test

import (
	"slices"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/account/wording"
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
		s.Integration.CredentialStoredAt = accounttest.Start
		s.Integration.Rotation = account.RotationStatus{Method: account.MethodSelf, AnyPasswordEverWorked: true}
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
		accounttest.WithModules(oracle.NoPrivilege, oracle.ModuleInError)(&s)
		test.change(&s)

		v := wording.Explain(s, now)

		if _, got := wording.CutOtherWarnings(v.Message); v.Severity != account.SeverityWarning || !slices.Equal(got, test.want) {
			t.Errorf("%s: got the %s %q, want a warning that ends with %q", name, v.Severity, v.Message, test.want)
		}
	}
}

func TestEarlierOfTwoProblemsIsShownAndNamesLaterWarning(t *testing.T) {
	t.Parallel()
	now := accounttest.Start.Add(account.Day)
	tokens := func(read time.Time, change func(*account.Record)) accounttest.Change {
		return func(s *account.Snapshot) {
			s.Usage.TokenReads = accounttest.OneRead(read)
			change(&s.Token.Record)
		}
	}

	refuse := func(r *account.Record) { r.LastLoginResult = account.LoginRefused }
	problems := []struct {
		reason account.Reason
		change accounttest.Change
	}{
		{"disabled_in_vault", func(s *account.Snapshot) { s.Integration.Disabled = true }},
		{"account_locked", accounttest.WithView(accounttest.LockedView())},
		{"timeout", accounttest.WithFailures(3, account.ReasonTimeout)},
		{"token_refused", tokens(now, refuse)},
		{"foreign_failed_logins", accounttest.WithForeign(1)},
		{"logins_held", accounttest.WithOthersRefused(lockout.ByEngine, 2)},
		{"module_forbidden", accounttest.WithModules(oracle.Accessible, oracle.NoPrivilege)},
		{"rotation_stopped", func(s *account.Snapshot) {
			s.Policy.RotationPeriod = 30 * account.Day
			s.Integration.Rotation.Method, s.Integration.Rotation.Retry.Stopped = account.MethodSelf, true
		}},
		{"standby_trouble", accounttest.BesideStandby(accounttest.WithLogin(account.LoginRefused))},
		{"token_trouble", tokens(time.Time{}, refuse)},
		{"configuration_trouble", func(s *account.Snapshot) { s.EntryValidationMessages = []string{"A rule is broken."} }},
		{"rotation_unconfirmed", func(s *account.Snapshot) {
			s.Integration.Rotation.Phase, s.Integration.Rotation.SendDeadline = account.PhaseSent, now
		}},
		{"storage_failing", accounttest.WithFailingStorage},
	}

	for i, earlier := range problems {
		for _, later := range problems[i:] {
			s := accounttest.Snapshot()
			accounttest.WithToken()(&s)
			later.change(&s)
			earlier.change(&s)
			v := wording.Explain(s, now)
			if v.Reason != earlier.reason {
				t.Errorf("%s and %s are shown as %s", earlier.reason, later.reason, v.Reason)
			}

			want := 0
			pairIsUnconfirmed := earlier.reason == account.ReasonStandbyTrouble && later.reason == account.ReasonUnconfirmed // it never is
			if v.Severity == account.SeverityWarning && later.reason != earlier.reason && !pairIsUnconfirmed {
				want = 1
			}
			if _, others := wording.CutOtherWarnings(v.Message); len(others) != want {
				t.Errorf("with %s and %s the message is %q, want %d further warnings", earlier.reason, later.reason, v.Message, want)
			}
		}
	}
}

func TestMessageNamesTheProblemThatGaveWay(t *testing.T) {
	t.Parallel()
	missing := accounttest.WithModules(oracle.Accessible, oracle.Missing)
	expired := func(s *account.Snapshot) { s.Integration.PasswordSetAt = accounttest.Start.Add(-90 * account.Day) }
	notAllowed := func(s *account.Snapshot) { s.HostAllowed = false }
	checkMessages(t, map[string]messageCase{
		"an expiry and a module":     {[]accounttest.Change{expired, missing}, []string{"API_GL probably expired on", "AP (Payables)"}, ""},
		"an expiry and the host":     {[]accounttest.Change{expired, notAllowed}, []string{"API_GL probably expired on", "allowed_hosts"}, ""},
		"failed logins and a module": {[]accounttest.Change{accounttest.WithForeign(1), missing}, []string{"did not send", "AP (Payables)"}, ""},
	})
}
