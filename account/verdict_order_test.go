package account_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func TestEarlierOfTwoProblemsIsShownAndNamesLaterWarning(t *testing.T) {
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
		{"foreign_failed_logins", accounttest.WithForeign(1)},
		{"logins_held", withOthersRefused(lockout.ByEngine, 2)},
		{"module_forbidden", withModules(oracle.Accessible, oracle.NoPrivilege)},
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
			v := account.Judge(s, now)
			if v.Reason != earlier.reason {
				t.Errorf("%s and %s are shown as %s", earlier.reason, later.reason, v.Reason)
			}

			want := 0
			pairIsUnconfirmed := earlier.reason == account.ReasonStandby && later.reason == account.ReasonUnconfirmed // it never is
			if v.Severity == account.SeverityWarning && later.reason != earlier.reason && !pairIsUnconfirmed {
				want = 1
			}
			if _, others := account.CutOtherWarnings(v.Message); len(others) != want {
				t.Errorf("with %s and %s the message is %q, want %d further warnings", earlier.reason, later.reason, v.Message, want)
			}
		}
	}
}

func TestPreventedExpiryGivesWayToOtherWarnings(t *testing.T) {
	t.Parallel()
	for rotateBefore, want := range map[time.Duration]account.Reason{0: "password_expiring", 2 * account.Day: "configuration_trouble"} {
		s := accounttest.Snapshot()
		s.Policy.RotateBeforeExpiry, s.Integration.BecameCurrent = rotateBefore, accounttest.Start
		s.Integration.Rotation = account.RotationStatus{Method: account.MethodSelf, KnownUser: true}
		s.Violations = []string{"A rule is broken."}
		if got := account.Judge(s, accounttest.Start.Add(80*account.Day)).Reason; got != want {
			t.Errorf("with rotate_before_expiry=%s: got %s, want %s", rotateBefore, got, want)
		}
	}
}

func TestUncheckedPasswordPrecedesWarningOfTokens(t *testing.T) {
	t.Parallel()
	for login, want := range map[account.LoginKnown]account.Reason{account.LoginNever: "never_checked", account.LoginAccepted: "module_not_found"} {
		s := accounttest.Snapshot()
		accounttest.WithToken()(&s)
		s.Token.Record.Modules = accounttest.Findings(oracle.Accessible, oracle.Missing)
		s.Record.Login, s.Usage.Token = login, accounttest.Start
		if got := account.Judge(s, accounttest.Start.Add(account.Day)).Reason; got != want {
			t.Errorf("with the login %q: got %s, want %s", login, got, want)
		}
	}
}

func TestMessageNamesTheProblemThatGaveWay(t *testing.T) {
	t.Parallel()
	missing := withModules(oracle.Accessible, oracle.Missing)
	expired := func(s *account.Snapshot) { s.Integration.PasswordSet = accounttest.Start.Add(-90 * account.Day) }
	notAllowed := func(s *account.Snapshot) { s.HostAllowed = false }
	checkMessages(t, map[string]messageCase{
		"an expiry and a module":     {[]accounttest.Change{expired, missing}, []string{"API_GL expired on", "AP (Payables)"}, ""},
		"an expiry and the host":     {[]accounttest.Change{expired, notAllowed}, []string{"API_GL expired on", "allowed_hosts"}, ""},
		"failed logins and a module": {[]accounttest.Change{accounttest.WithForeign(1), missing}, []string{"did not send", "AP (Payables)"}, ""},
	})
}

func TestUnverifiedRotationPromisesNoLoginThatTheGuardDenies(t *testing.T) {
	t.Parallel()
	stopped := func(s *account.Snapshot) {
		s.Ledger = accounttest.Spent(accounttest.EngineUnanswered)
		s.Ledger.ReaderFailures = 3
		s.Integration.Rotation = account.RotationStatus{Phase: account.PhaseUnverified, Served: true, Begun: accounttest.Start}
	}
	checkMessages(t, map[string]messageCase{
		"a fusion directory": {[]accounttest.Change{accounttest.WithDirectory, stopped}, []string{"action=release>"}, "The engine logs in"},
	})
}

func TestExpiryTakesOverWhenRotationIsOverdue(t *testing.T) {
	t.Parallel()
	s := accounttest.Snapshot()
	s.Policy.RotateBeforeExpiry = 2 * account.Day
	s.Integration.BecameCurrent = accounttest.Start
	s.Integration.Rotation = account.RotationStatus{Method: account.MethodSelf, KnownUser: true}
	s.Violations = []string{"A rule is broken."}
	due := s.NextRotation(accounttest.Start.Add(80 * account.Day))

	late := account.Judge(s, due.Add(account.LateAfter))
	overdue := account.Judge(s, late.ChangesAt)

	if late.Reason != account.ReasonConfiguration || overdue.Reason != account.ReasonExpiring {
		t.Errorf("got %s and then %s, want configuration_trouble and then password_expiring", late.Reason, overdue.Reason)
	}
}
