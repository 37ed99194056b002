package account_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// A domain may still show a lock that has expired under its own rules. Its clock may be five minutes behind.
func TestLockExpiresByDomainRules(t *testing.T) {
	t.Parallel()
	halfHour := oracle.Rules{LockDuration: new(30 * time.Minute)}
	tests := map[string]struct {
		rules  oracle.Rules
		reason oracle.LockReason
		over   time.Duration // when the lock ends, after it began; zero if it never expires
	}{
		"the policy says how long":           {halfHour, oracle.LockedByPassword, 35 * time.Minute},
		"the domain names no cause":          {halfHour, oracle.LockReasonNotKnown, 35 * time.Minute},
		"the policy cannot be read":          {oracle.Rules{}, oracle.LockedByPassword, 24*time.Hour + 5*time.Minute},
		"the policy gives no duration":       {oracle.Rules{LockDuration: new(time.Duration(0))}, oracle.LockedByPassword, 0},
		"the policy has no automatic unlock": {oracle.Rules{LockAfter: new(5)}, oracle.LockedByPassword, 0},
		"the policy is empty":                {oracle.Rules{Empty: true}, oracle.LockedByPassword, 0},
		"an administrator's lock":            {halfHour, oracle.LockedByAdministrator, 0},
		"the same, with an unread policy":    {oracle.Rules{}, oracle.LockedByAdministrator, 0},
		"a lock after failed resets":         {halfHour, oracle.LockedByReset, 0},
		"a lock after failed second factors": {halfHour, oracle.LockedByMFA, 0},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := account.DefaultPolicy()
			p.UnlockDelay = 0
			shown := accounttest.With(accounttest.LockedView(), func(v *oracle.UserStatus) {
				v.LockedSince, v.Rules, v.LockReason = accounttest.Start, tt.rules, tt.reason
			})
			ledger := accounttest.SeeUnder(account.Ledger{}, shown, p, accounttest.Start)
			denied := func(after time.Duration) account.Denial {
				return account.Allow(ledger, p, account.ByEngine, accounttest.Start.Add(after)).Denial
			}
			if tt.over == 0 {
				if got := denied(1000 * account.Day); got != account.DenyLocked {
					t.Errorf("much later: %q", got)
				}
				return
			}
			if got := denied(tt.over - time.Second); got != account.DenyLocked {
				t.Errorf("a second before its end: %q", got)
			}
			if got := denied(tt.over); got != account.Allowed {
				t.Errorf("at its end: %q", got)
			}
		})
	}
}

// The first login after a lock may be refused for a reason that the domain does not count, such as a password that must be
// changed. The domain's count of 0 must then not allow the engine another login.
func TestRefusalAfterExpiredLockStaysCharged(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		counted bool // lookups before and after the login showed that the domain counted it
		shown   int
		kept    string
	}{
		"the domain does not count such a refusal": {false, 0, "b"},
		"it counted it":                   {true, 1, "b"},
		"it counted it, and was set back": {true, 0, ""},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := account.DefaultPolicy()
			shown := accounttest.With(accounttest.LockedView(), func(v *oracle.UserStatus) {
				v.LockedSince, v.Rules.LockDuration = accounttest.Start, new(30*time.Minute)
			})
			ledger := accounttest.SeeUnder(accounttest.Spent(accounttest.EngineRefused), shown, p, accounttest.Start)
			tried := accounttest.Start.Add(35*time.Minute + p.UnlockDelay)
			ledger.Charges = append(ledger.Charges, account.Charge{ID: "b", By: account.ByEngine, State: account.ChargeRefused, Time: tried, Deadline: tried})
			ledger.DirectorySeesLogins, ledger.DirectoryCountedRefusal = true, tt.counted
			ledger = accounttest.SeeUnder(ledger, accounttest.Counted(tt.shown), p, tried.Add(time.Minute))
			if got := accounttest.ChargeIDs(ledger); got != tt.kept || ledger.SeenLocked {
				t.Errorf("kept %q, want %q; seen locked %v", got, tt.kept, ledger.SeenLocked)
			}
		})
	}
}

// A refusal after a release may be caused by the lag of Oracle's API. If the policy then sets unlock_delay to 0, the refusal
// starts an ordinary hold.
func TestRefusalAfterReleaseIsHeldWithoutUnlockDelay(t *testing.T) {
	t.Parallel()
	p := account.DefaultPolicy()
	p.UnlockDelay, p.HoldPeriod = time.Hour, 10*time.Minute
	ledger := accounttest.Spent(accounttest.EngineRefused)
	ledger = ledger.Lagging(account.Ledger{}, p, true, accounttest.Start)
	now := accounttest.Start.Add(time.Second)
	if got := account.Allow(ledger, p, account.ByEngine, now); got.Denial != account.DenyUnlocked {
		t.Errorf("while it may lag: %q", got.Denial)
	}
	p.UnlockDelay = 0
	got, until := account.Allow(ledger, p, account.ByEngine, now), accounttest.Start.Add(p.HoldPeriod)
	if got.Denial != account.DenyHeld || !got.Until.Equal(until) {
		t.Errorf("without a lag: %q until %v, want it held until %v", got.Denial, got.Until, until)
	}
}
