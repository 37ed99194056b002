package account_test

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func TestUnreadableEntryLeavesNothingDue(t *testing.T) {
	t.Parallel()
	s := accounttest.Snapshot()
	accounttest.WithDirectory(&s)
	s.Integration.DirectoryKind = oracle.IdentityDomain
	now := s.Record.LastCheck
	if len(s.AccountsToLookUp(now, now)) != 1 {
		t.Fatal("the readable integration is not looked up")
	}

	accounttest.WithDamagedPolicy(&s)

	if n := len(s.AccountsToLookUp(now, now)); n != 0 {
		t.Errorf("got %d accounts to look up, want none", n)
	}
	if action, due := s.NextSweepAction(now.Add(account.Day)); !due.IsZero() {
		t.Errorf("the action %v is due at %v, want none", action, due)
	}
}
