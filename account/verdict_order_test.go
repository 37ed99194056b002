package account_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func TestPreventedExpiryGivesWayToOtherWarnings(t *testing.T) {
	t.Parallel()
	for rotateBefore, want := range map[time.Duration]account.Reason{0: "password_expiring", 2 * account.Day: "configuration_trouble"} {
		s := accounttest.Snapshot()
		s.Policy.RotateBeforeExpiry, s.Integration.CredentialStoredAt = rotateBefore, accounttest.Start
		s.Integration.Rotation = account.RotationStatus{Method: account.MethodSelf, AnyPasswordEverWorked: true}
		s.EntryValidationMessages = []string{"A rule is broken."}
		if got := account.Judge(s, accounttest.Start.Add(80*account.Day)).Reason; got != want {
			t.Errorf("with rotate_before_expiry=%s: got %s, want %s", rotateBefore, got, want)
		}
	}
}

func TestUncheckedPasswordPrecedesWarningOfTokens(t *testing.T) {
	t.Parallel()
	for login, want := range map[account.LastLoginResult]account.Reason{account.LoginNever: "never_checked", account.LoginAccepted: "module_not_found"} {
		s := accounttest.Snapshot()
		accounttest.WithToken()(&s)
		s.Token.Record.Modules = accounttest.Findings(oracle.Accessible, oracle.Missing)
		s.Record.LastLoginResult = login
		accounttest.MovedToTokens(&s)
		if got := account.Judge(s, accounttest.Start.Add(account.Day)).Reason; got != want {
			t.Errorf("with the login %q: got %s, want %s", login, got, want)
		}
	}
}

func TestExpiryTakesOverWhenRotationIsOverdue(t *testing.T) {
	t.Parallel()
	s := accounttest.Snapshot()
	s.Policy.RotateBeforeExpiry = 2 * account.Day
	s.Integration.CredentialStoredAt = accounttest.Start
	s.Integration.Rotation = account.RotationStatus{Method: account.MethodSelf, AnyPasswordEverWorked: true}
	s.EntryValidationMessages = []string{"A rule is broken."}
	due := s.NextRotation(accounttest.Start.Add(80 * account.Day))

	late := account.Judge(s, due.Add(account.OverdueDelay))
	overdue := account.Judge(s, late.ChangesAt)

	if late.Reason != account.ReasonConfigurationTrouble || overdue.Reason != account.ReasonExpiring {
		t.Errorf("got %s and then %s, want configuration_trouble and then password_expiring", late.Reason, overdue.Reason)
	}
}
