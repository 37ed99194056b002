package account_test

import (
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// lockEndingAfter returns a lock that began at accounttest.Start. The engine considers it over after d, which includes its allowance
// for the domain's clock.
func lockEndingAfter(d time.Duration) oracle.UserStatus {
	status := accounttest.LockedView()
	status.LockedSince = accounttest.Start
	status.Rules.LockDuration = new(d - clock.MaxStep)
	return status
}

// A domain may show an expired lock until the next login. The engine sends one login, unlock_delay after the lock's end.
func TestAllowAfterLockExpires(t *testing.T) {
	t.Parallel()
	const lasts = 30 * time.Minute
	p := account.DefaultPolicy()
	at := accounttest.Start.Add
	observe := func(l account.Ledger, status oracle.UserStatus) account.Ledger {
		return accounttest.See(l, status, at(time.Minute))
	}
	noDuration := lockEndingAfter(lasts)
	noDuration.Rules = oracle.Rules{}
	charge := account.Charge{ID: "x", By: account.ByEngine, Time: at(2 * time.Hour), Deadline: at(2 * time.Hour)}
	var (
		shown      = observe(accounttest.Spent(), lockEndingAfter(lasts))
		refused    = shown.Charged(charge).Failed(charge, account.ChargeRefused, charge.Time)
		unanswered = shown.Charged(charge).Failed(charge, account.ChargeUnanswered, charge.Time)
		unreadable = observe(accounttest.Spent(), noDuration)
		undated    = observe(accounttest.Spent(), accounttest.LockedView())
		spent      = observe(accounttest.HeldTwice, lockEndingAfter(lasts))

		locked   = account.Decision{Denial: account.DenyLocked}
		engine   = account.Decision{By: account.ByEngine}
		operator = account.Decision{By: account.ByPerson}
		longest  = 25*time.Hour + clock.MaxStep // a lock of unknown duration, plus unlock_delay
	)
	tests := map[string]struct {
		ledger           account.Ledger
		after            time.Duration
		engine, operator account.Decision
	}{
		"before the end":     {shown, lasts - 1, locked, locked},
		"at the end":         {shown, lasts, account.Decision{Denial: account.DenyUnlocked, Until: at(90 * time.Minute)}, operator},
		"after unlock_delay": {shown, 90 * time.Minute, engine, operator},
		"login refused":      {refused, 300 * time.Hour, locked, locked},
		"login unanswered": {
			unanswered, 3 * time.Hour, account.Decision{By: account.ByEngine, Ping: true}, account.Decision{By: account.ByPerson, Ping: true},
		},
		"unknown duration":        {unreadable, longest - 1, account.Decision{Denial: account.DenyUnlocked, Until: at(longest)}, operator},
		"unknown duration, later": {unreadable, longest, engine, operator},
		"unknown start":           {undated, 3000 * time.Hour, locked, locked},
		"budget spent before":     {spent, 300 * time.Hour, account.Decision{Denial: account.DenyWaits}, operator},
	}
	for name, tt := range tests {
		if got := account.Allow(tt.ledger, p, account.ByEngine, at(tt.after)); got != tt.engine {
			t.Errorf("%s: the engine gets %+v, want %+v", name, got, tt.engine)
		}
		if got := account.Allow(tt.ledger, p, account.ByPerson, at(tt.after)); got != tt.operator {
			t.Errorf("%s: an operator gets %+v, want %+v", name, got, tt.operator)
		}
	}
	// The refused login cleared the lock in the domain. That must not count as a new unlock, which would allow another login.
	after := accounttest.See(refused, accounttest.Counted(1), charge.Time.Add(time.Minute))
	if !after.Lifted.IsZero() || after.SeenLocked {
		t.Errorf("lifted at %v, seen locked %v, want neither", after.Lifted, after.SeenLocked)
	}
}

func TestVerdictChangesWhenLockExpires(t *testing.T) {
	t.Parallel()
	end := accounttest.Start.Add(2 * time.Hour)
	s := accounttest.Snapshot()
	accounttest.WithView(lockEndingAfter(2 * time.Hour))(&s)
	v := account.Judge(s.At("erp"), end.Add(-time.Hour))
	if v.State != account.StateLocked || !v.ChangesAt.Equal(end) || !strings.Contains(adviceText(t, v), "the lock ends on 2026-03-02T08:00:00Z") {
		t.Errorf("before the end: %+v", v)
	}
	v = account.Judge(s, end)
	if v.Reason != account.ReasonUnlockedWaiting || !strings.Contains(v.Message, "tries at 2026-03-02T09:00:00Z") {
		t.Errorf("at the end: %+v", v)
	}
}

// An outage of the pod can refuse the right password. The hold then ends after an hour, if a directory shows enough attempts left.
func TestHoldIsShortenedIfRetryIsSafe(t *testing.T) {
	t.Parallel()
	counted := func(attempts int, lockAfter *int) account.Ledger {
		l := accounttest.Spent(accounttest.EngineRefused)
		l.DirectoryCountedRefusal = true
		status := accounttest.Counted(attempts)
		status.Rules.LockAfter = lockAfter
		return accounttest.See(l, status, accounttest.Start.Add(time.Minute))
	}
	uncounted := counted(1, new(5))
	uncounted.DirectoryCountedRefusal = false
	tests := map[string]struct {
		ledger     account.Ledger
		holdPeriod time.Duration
		want       time.Duration // 0: the hold has no end
	}{
		"four of five left":   {counted(1, new(5)), account.Day, time.Hour},
		"never locks":         {counted(1, new(0)), account.Day, time.Hour},
		"others failed too":   {counted(2, new(5)), account.Day, account.Day},
		"two of three left":   {counted(1, new(3)), account.Day, account.Day},
		"unknown threshold":   {counted(1, nil), account.Day, account.Day},
		"refusal not counted": {uncounted, account.Day, account.Day},
		"no directory":        {accounttest.Spent(accounttest.EngineRefused), account.Day, account.Day},
		"shorter hold_period": {counted(1, new(5)), 10 * time.Minute, 10 * time.Minute},
		"hold_period 0":       {counted(1, new(5)), 0, 0},
	}
	for name, tt := range tests {
		p := account.DefaultPolicy()
		p.HoldPeriod = tt.holdPeriod
		var want time.Time
		if tt.want > 0 {
			want = accounttest.Start.Add(tt.want)
		}
		if hold := account.HoldOf(tt.ledger, p, accounttest.Start.Add(2*time.Minute)); !hold.Held || !hold.Until.Equal(want) {
			t.Errorf("%s: held %v until %v, want until %v", name, hold.Held, hold.Until, want)
		}
	}
}

func TestAssumedEndOfLockIsNotPromised(t *testing.T) {
	t.Parallel()
	view, s := lockEndingAfter(time.Hour), accounttest.Snapshot()
	view.Rules = oracle.Rules{}
	accounttest.WithView(view)(&s)
	for _, after := range []time.Duration{3 * time.Hour, 25 * time.Hour} {
		v := account.Judge(s, accounttest.Start.Add(after))
		if advice := v.Message + strings.Join(v.Warnings, " "); strings.Contains(advice, "ends on") || strings.Contains(advice, "ended on") {
			t.Errorf("after %s: %s", after, advice)
		}
	}
}
