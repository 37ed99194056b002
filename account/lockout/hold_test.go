package lockout_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
)

// An outage of the pod can refuse the right password. The hold then ends after an hour, if a directory shows enough attempts left.
func TestHoldIsShortenedIfRetryIsSafe(t *testing.T) {
	t.Parallel()
	counted := func(attempts int, lockAfter *int) lockout.Ledger {
		l := accounttest.Spent(accounttest.EngineRefused)
		l.DirectoryCountedRefusal = true
		status := accounttest.Counted(attempts)
		status.Rules.LockAfter = lockAfter
		return accounttest.See(l, status, accounttest.Start.Add(time.Minute))
	}

	uncounted := counted(1, new(5))
	uncounted.DirectoryCountedRefusal = false

	tests := map[string]struct {
		ledger     lockout.Ledger
		holdPeriod time.Duration
		want       time.Duration // 0: the hold has no end
	}{
		"four of five left":   {counted(1, new(5)), account.Day, time.Hour},
		"never locks":         {counted(1, new(0)), account.Day, time.Hour},
		"others failed too":   {counted(2, new(5)), account.Day, account.Day},
		"two of three left":   {counted(1, new(3)), account.Day, 0},
		"unknown threshold":   {counted(1, nil), account.Day, account.Day},
		"refusal not counted": {uncounted, account.Day, account.Day},
		"no directory":        {accounttest.Spent(accounttest.EngineRefused), account.Day, account.Day},
		"shorter hold_period": {counted(1, new(5)), 10 * time.Minute, 10 * time.Minute},
		"hold_period 0":       {counted(1, new(5)), 0, 0},
	}

	for name, tt := range tests {
		p := defaultLimits
		p.HoldPeriod = tt.holdPeriod
		var want time.Time
		if tt.want > 0 {
			want = accounttest.Start.Add(tt.want)
		}

		if hold := lockout.HoldOf(tt.ledger, p, accounttest.Start.Add(2*time.Minute)); !hold.Held || !hold.Until.Equal(want) {
			t.Errorf("%s: held %v until %v, want until %v", name, hold.Held, hold.Until, want)
		}
	}
}

func TestRefusalHoldsOnlyItsOwnEntry(t *testing.T) {
	t.Parallel()
	refused := accounttest.EngineRefused
	refused.Subject = lockout.Subject{IntegrationID: "gl"}
	l := accounttest.Spent(refused)
	for id, want := range map[string]bool{"gl": true, "ap": false} {
		if got := lockout.HoldOf(l.WithHoldScopedToEntry(id), defaultLimits, accounttest.Start).Held; got != want {
			t.Errorf("%s: held is %t, want %t", id, got, want)
		}
	}
}
