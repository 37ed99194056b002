package account_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func TestModuleErrorIsRetriedOnce(t *testing.T) {
	t.Parallel()
	s := accounttest.Snapshot()
	failed := s.Record.SlotComputedAt
	scheduled := s.NextCheckSlot(failed)
	retry := failed.Add(5 * time.Minute)
	s.Record.Modules = accounttest.Findings(oracle.Accessible, oracle.ModuleInError)
	s.Record.ReportedState = account.FirstState(s, failed)

	if got := s.NextCheckSlot(failed); !got.Equal(retry) {
		t.Errorf("after the error, the next check is at %s, want %s", got, retry)
	}

	cautious := s
	cautious.Policy.LoginFailureBudget = 1
	if got := cautious.NextCheckSlot(failed); !got.Equal(scheduled) {
		t.Errorf("with a lowered budget, the next check is at %s, want %s", got, scheduled)
	}

	pair := s
	pair.Standby = new(accounttest.Snapshot())
	pair.Standby.Ledger = s.Ledger.AfterFailedLogin(accounttest.Login("a", failed), lockout.ChargeUnanswered, failed)
	if got := pair.NextCheckSlot(retry); !got.Equal(scheduled) {
		t.Errorf("with one login left for the standby, the next check is at %s, want %s", got, scheduled)
	}

	s.Record.SlotComputedAt = retry
	if got := s.NextCheckSlot(retry); !got.Equal(scheduled) {
		t.Errorf("after the retry, the next check is at %s, want %s", got, scheduled)
	}
}
