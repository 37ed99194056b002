package account_test

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
)

func TestCheckIsDueWhenGuardAllowsItAfterLock(t *testing.T) {
	t.Parallel()
	mistyped := lockout.Charge{By: lockout.ByOperator, State: lockout.ChargeRefused, OtherPassword: true}
	s, now := accounttest.EndedLock(accounttest.Spent(mistyped, mistyped, mistyped, mistyped))
	s.Record.NextCheckSlot, s.Record.CheckScheduleKey = now.Add(account.Day), s.Policy.CheckScheduleKey()
	if decision, due := lockout.Allow(s.Ledger, s.Policy.Limits, lockout.ByEngine, now),
		s.CheckDueAt(now); decision.Denial != lockout.Allowed || due.After(now) {
		t.Errorf("the guard says %+v, and the check is due in %s", decision, due.Sub(now))
	}
}
