package account_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
)

func TestFutureTimestampInLedgerMakesCheckDue(t *testing.T) {
	t.Parallel()
	ahead := accounttest.Start.Add(8760 * time.Hour)
	for name, l := range map[string]lockout.Ledger{
		"a charge":   {Charges: []lockout.Charge{{By: lockout.ByEngine, State: lockout.ChargeRefused, Time: ahead, SendDeadline: ahead}}},
		"a password": lockout.Ledger{}.WithRejectedPassword("p", ahead),
		"an unlock":  {UnblockedAt: ahead},
	} {
		s := accounttest.Snapshot()
		s.Ledger = l
		if due := s.CheckDueAt(accounttest.Start); !due.Equal(accounttest.Start) {
			t.Errorf("%s: due at %v", name, due)
		}
	}
}

// After a crash there may be no record, only the time of the write, which may be in the future.
func TestFutureWriteTimeMakesCheckDue(t *testing.T) {
	t.Parallel()
	s := accounttest.Snapshot()
	s.Integration.ID, s.Integration.Modified = "another", accounttest.Start.Add(30*account.Day)
	if due := s.CheckDueAt(accounttest.Start); !due.Equal(accounttest.Start) {
		t.Errorf("due at %v", due)
	}
}
