package account_test

import (
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// endedLock returns an integration whose directory still shows a lock that has expired by the returned time.
func endedLock(ledger lockout.Ledger) (account.Snapshot, time.Time) {
	s := accounttest.Snapshot()
	s.Ledger = ledger
	accounttest.WithView(accounttest.With(accounttest.LockedView(), func(v *oracle.UserStatus) {
		v.LockedSince, v.Rules.LockDuration = accounttest.Start.Add(2*time.Hour), new(time.Hour)
	}))(&s)
	return s, accounttest.Start.Add(5 * time.Hour)
}

func TestAdviceDoesNotNameLockThatHasEnded(t *testing.T) {
	t.Parallel()
	s, now := endedLock(lockout.Ledger{})
	accounttest.WithToken()(&s)
	s.Usage.Token = now
	if v := account.Judge(s, now); v.Reason != account.ReasonPasswordTrouble || strings.Contains(v.Message, "is locked") {
		t.Errorf("got %s: %s", v.Reason, v.Message)
	}
}

func TestCheckIsDueWhenGuardAllowsItAfterLock(t *testing.T) {
	t.Parallel()
	mistyped := lockout.Charge{By: lockout.ByPerson, State: lockout.ChargeRefused, Other: true}
	s, now := endedLock(accounttest.Spent(mistyped, mistyped, mistyped, mistyped))
	s.Record.Slot, s.Record.SlotKey = now.Add(account.Day), s.Policy.ScheduleKey()
	if decision, due := lockout.Allow(s.Ledger, s.Policy.Limits, lockout.ByEngine, now), s.DueAt(now); decision.Denial != lockout.Allowed || due.After(now) {
		t.Errorf("the guard says %+v, and the check is due in %s", decision, due.Sub(now))
	}
}
