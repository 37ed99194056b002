package lockout_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// A domain may still show a lock that has expired under its own rules. Its clock may be five minutes behind.
func TestLockExpiresByDomainRules(t *testing.T) {
	t.Parallel()
	halfHour := oracle.PasswordAndLockRules{LockDuration: new(30 * time.Minute)}
	tests := map[string]struct {
		rules  oracle.PasswordAndLockRules
		reason oracle.LockReason
		over   time.Duration // when the lock ends, after it began; zero if it never expires
	}{
		"the policy says how long":           {halfHour, oracle.LockedByPassword, 35 * time.Minute},
		"the domain names no cause":          {halfHour, oracle.LockReasonNotKnown, 35 * time.Minute},
		"the policy cannot be read":          {oracle.PasswordAndLockRules{}, oracle.LockedByPassword, 24*time.Hour + 5*time.Minute},
		"the policy gives no duration":       {oracle.PasswordAndLockRules{LockDuration: new(time.Duration(0))}, oracle.LockedByPassword, 0},
		"the policy has no automatic unlock": {oracle.PasswordAndLockRules{LockAfter: new(5)}, oracle.LockedByPassword, 0},
		"the policy is empty":                {oracle.PasswordAndLockRules{WasReadButEmpty: true}, oracle.LockedByPassword, 0},
		"an administrator's lock":            {halfHour, oracle.LockedByAdministrator, 0},
		"the same, with an unread policy":    {oracle.PasswordAndLockRules{}, oracle.LockedByAdministrator, 0},
		"a lock after failed resets":         {halfHour, oracle.LockedByReset, 0},
		"a lock after failed second factors": {halfHour, oracle.LockedByMFA, 0},
	}

	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := defaultLimits
			p.UnlockDelay = 0
			shown := accounttest.With(accounttest.LockedView(), func(v *oracle.UserStatus) {
				v.LockedSince, v.Rules, v.LockReason = accounttest.Start, tt.rules, tt.reason
			})

			ledger := accounttest.SeeUnder(lockout.Ledger{}, shown, p, accounttest.Start)
			denied := func(after time.Duration) lockout.Denial {
				return lockout.Allow(ledger, p, lockout.ByEngine, accounttest.Start.Add(after)).Denial
			}
			if tt.over == 0 {
				if got := denied(1000 * account.Day); got != lockout.DenyLocked {
					t.Errorf("much later: %q", got)
				}
				return
			}

			if got := denied(tt.over - time.Second); got != lockout.DenyLocked {
				t.Errorf("a second before its end: %q", got)
			}
			if got := denied(tt.over); got != lockout.Allowed {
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
			p := defaultLimits
			shown := accounttest.With(accounttest.LockedView(), func(v *oracle.UserStatus) {
				v.LockedSince, v.Rules.LockDuration = accounttest.Start, new(30*time.Minute)
			})
			ledger := accounttest.SeeUnder(accounttest.Spent(accounttest.EngineRefused), shown, p, accounttest.Start)
			tried := accounttest.Start.Add(35*time.Minute + p.UnlockDelay)
			ledger.Charges = append(ledger.Charges, lockout.Charge{
				ID: "b", By: lockout.ByEngine, State: lockout.ChargeRefused, Time: tried, SendDeadline: tried,
			})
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
	p := defaultLimits
	p.UnlockDelay, p.HoldPeriod = time.Hour, 10*time.Minute
	ledger := accounttest.Spent(accounttest.EngineRefused)

	ledger = ledger.WithUnlockDelayAfterRefusal(lockout.Ledger{}, p, true, accounttest.Start)
	now := accounttest.Start.Add(time.Second)
	if got := lockout.Allow(ledger, p, lockout.ByEngine, now); got.Denial != lockout.DenyUnlockedWaiting {
		t.Errorf("while it may lag: %q", got.Denial)
	}

	p.UnlockDelay = 0
	got, until := lockout.Allow(ledger, p, lockout.ByEngine, now), accounttest.Start.Add(p.HoldPeriod)
	if got.Denial != lockout.DenyHeld || !got.Until.Equal(until) {
		t.Errorf("without a lag: %q until %v, want it held until %v", got.Denial, got.Until, until)
	}
}

// A domain may show an expired lock until the next login. The engine sends one login, unlock_delay after the lock's end.
func TestAllowAfterLockExpires(t *testing.T) {
	t.Parallel()
	const lasts = 30 * time.Minute
	p := defaultLimits
	at := accounttest.Start.Add
	observe := func(l lockout.Ledger, status oracle.UserStatus) lockout.Ledger {
		return accounttest.See(l, status, at(time.Minute))
	}
	noDuration := accounttest.LockEndingAfter(lasts)
	noDuration.Rules = oracle.PasswordAndLockRules{}

	charge := lockout.Charge{ID: "x", By: lockout.ByEngine, Time: at(2 * time.Hour), SendDeadline: at(2 * time.Hour)}
	var (
		shown      = observe(accounttest.Spent(), accounttest.LockEndingAfter(lasts))
		refused    = shown.WithCharge(charge).AfterFailedLogin(charge, lockout.ChargeRefused, charge.Time)
		unanswered = shown.WithCharge(charge).AfterFailedLogin(charge, lockout.ChargeUnanswered, charge.Time)
		unreadable = observe(accounttest.Spent(), noDuration)
		undated    = observe(accounttest.Spent(), accounttest.LockedView())
		spent      = observe(accounttest.HeldTwice, accounttest.LockEndingAfter(lasts))

		locked   = lockout.Decision{Denial: lockout.DenyLocked}
		engine   = lockout.Decision{ChargeTo: lockout.ByEngine}
		operator = lockout.Decision{ChargeTo: lockout.ByOperator}
		longest  = 25*time.Hour + clock.MaxStep // a lock of unknown duration, plus unlock_delay
	)

	tests := map[string]struct {
		ledger           lockout.Ledger
		after            time.Duration
		engine, operator lockout.Decision
	}{
		"before the end":     {shown, lasts - 1, locked, locked},
		"at the end":         {shown, lasts, lockout.Decision{Denial: lockout.DenyUnlockedWaiting, Until: at(90 * time.Minute)}, operator},
		"after unlock_delay": {shown, 90 * time.Minute, engine, operator},
		"login refused":      {refused, 300 * time.Hour, locked, locked},
		"login unanswered": {
			unanswered, 3 * time.Hour,
			lockout.Decision{ChargeTo: lockout.ByEngine, PingFirst: true},
			lockout.Decision{ChargeTo: lockout.ByOperator, PingFirst: true},
		},
		"unknown duration":        {unreadable, longest - 1, lockout.Decision{Denial: lockout.DenyUnlockedWaiting, Until: at(longest)}, operator},
		"unknown duration, later": {unreadable, longest, engine, operator},
		"unknown start":           {undated, 3000 * time.Hour, locked, locked},
		"budget spent before":     {spent, 300 * time.Hour, lockout.Decision{Denial: lockout.DenyHeldForPerson}, operator},
	}

	for name, tt := range tests {
		if got := lockout.Allow(tt.ledger, p, lockout.ByEngine, at(tt.after)); got != tt.engine {
			t.Errorf("%s: the engine gets %+v, want %+v", name, got, tt.engine)
		}
		if got := lockout.Allow(tt.ledger, p, lockout.ByOperator, at(tt.after)); got != tt.operator {
			t.Errorf("%s: an operator gets %+v, want %+v", name, got, tt.operator)
		}
	}

	// The refused login cleared the lock in the domain. That must not count as a new unlock, which would allow another login.
	after := accounttest.See(refused, accounttest.Counted(1), charge.Time.Add(time.Minute))
	if !after.UnblockedAt.IsZero() || after.SeenLocked {
		t.Errorf("lifted at %v, seen locked %v, want neither", after.UnblockedAt, after.SeenLocked)
	}
}

func TestNewPasswordWaitsForUnlockDelay(t *testing.T) {
	t.Parallel()
	l := accounttest.HeldTwice.AfterPasswordWrite("new", defaultLimits, accounttest.Start)
	l.UnblockedAt = accounttest.Start

	end := accounttest.Start.Add(defaultLimits.UnlockDelay)
	for at, want := range map[time.Time]lockout.Decision{
		end.Add(-1): {Denial: lockout.DenyUnlockedWaiting, Until: end},
		end:         {ChargeTo: lockout.ByOperator},
	} {
		if got := lockout.Allow(l, defaultLimits, lockout.ByEngine, at); got != want {
			t.Errorf("at %v: got %+v, want %+v", at, got, want)
		}
	}
}
