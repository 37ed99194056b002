package account_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func TestExpiryAndLockRules(t *testing.T) {
	t.Parallel()
	days := func(n int) *time.Duration { return new(time.Duration(n) * account.Day) }
	tests := map[string]struct {
		rules           oracle.PasswordAndLockRules
		cannotExpire    oracle.Tristate
		age, warning    int // days
		lockAfter       *int
		expires, warned int // days after start; 0: never
		byDirectory     bool
	}{
		"nothing shown":                        {oracle.PasswordAndLockRules{}, oracle.NotKnown, 90, 14, nil, 90, 76, false},
		"an age":                               {oracle.PasswordAndLockRules{MaxAge: days(30)}, oracle.No, 30, 14, nil, 30, 16, true},
		"a life shorter than the policy warns": {oracle.PasswordAndLockRules{MaxAge: days(10)}, oracle.No, 10, 5, nil, 10, 5, true},
		"a shorter warning":                    {oracle.PasswordAndLockRules{ExpiryWarningPeriod: days(7)}, oracle.NotKnown, 90, 14, nil, 90, 76, false},
		"a longer warning":                     {oracle.PasswordAndLockRules{ExpiryWarningPeriod: days(30)}, oracle.NotKnown, 90, 30, nil, 90, 60, false},
		"a warning longer than the life": {
			oracle.PasswordAndLockRules{MaxAge: days(40), ExpiryWarningPeriod: days(50)},
			oracle.No, 40, 20, nil, 40, 20, true,
		},
		"a policy without rules": {oracle.PasswordAndLockRules{WasReadButEmpty: true}, oracle.No, 90, 14, nil, 90, 76, false},
		"no warning":             {oracle.PasswordAndLockRules{ExpiryWarningPeriod: days(0)}, oracle.NotKnown, 90, 14, nil, 90, 76, false},
		"never expires":          {oracle.PasswordAndLockRules{MaxAge: days(0)}, oracle.NotKnown, 0, 14, nil, 0, 0, true},
		"this one cannot":        {oracle.PasswordAndLockRules{MaxAge: days(30)}, oracle.Yes, 0, 14, nil, 0, 0, true},
		"a threshold":            {oracle.PasswordAndLockRules{LockAfter: new(3)}, oracle.NotKnown, 90, 14, new(3), 90, 76, false},
		"never locks":            {oracle.PasswordAndLockRules{LockAfter: new(0)}, oracle.NotKnown, 90, 14, new(0), 90, 76, false},
		"everything is shown": {
			oracle.PasswordAndLockRules{MaxAge: days(60), ExpiryWarningPeriod: days(10), LockAfter: new(5)},
			oracle.No, 60, 14, new(5), 60, 46, true,
		},
	}

	for name, tt := range tests {
		s := accounttest.Snapshot()
		accounttest.WithView(oracle.UserStatus{Found: oracle.Yes, CannotExpire: tt.cannotExpire, Rules: tt.rules})(&s)

		for _, stale := range []bool{false, true} { // the password policy still applies when the user's status is outdated
			if stale {
				s.Ledger = s.Ledger.AfterPasswordWrite("new", s.Policy.Limits, accounttest.Start)
			}

			got := s.ExpiryAndLockRules()
			want := account.ExpiryAndLockRules{
				MaxAge:              *days(tt.age),
				ExpiryWarningPeriod: *days(tt.warning),
				LockAfter:           tt.lockAfter,
				MaxAgeFromDirectory: tt.byDirectory,
			}
			if diff := cmp.Diff(want, got, cmpopts.IgnoreFields(account.ExpiryAndLockRules{}, "MaxAgeUnenforced")); diff != "" {
				t.Errorf("%s, stale %v: rules (-want +got):\n%s", name, stale, diff)
			}

			on := func(days int) time.Time {
				if days == 0 {
					return time.Time{}
				}
				return accounttest.Start.Add(time.Duration(days) * account.Day)
			}
			if !s.Expiry().Equal(on(tt.expires)) || !s.ExpiryWarnFrom().Equal(on(tt.warned)) {
				t.Errorf("%s: expires %v, warned of from %v", name, s.Expiry(), s.ExpiryWarnFrom())
			}
		}
	}
}

func TestPasswordSet(t *testing.T) {
	t.Parallel()
	inDirectory := accounttest.Start.Add(-20 * account.Day)
	tests := map[string]struct {
		alter       func(*account.Snapshot)
		byDirectory bool
		want        time.Time
	}{
		"the directory knows":    {func(*account.Snapshot) {}, true, inDirectory},
		"it does not say":        {func(s *account.Snapshot) { s.Ledger.Observation.Status.PasswordSetAt = time.Time{} }, false, accounttest.Start},
		"of the password before": {func(s *account.Snapshot) { s.Integration.CredentialVersion++ }, false, accounttest.Start},
		"of another integration": {func(s *account.Snapshot) { s.Integration.ID = "other" }, false, accounttest.Start},
		"before a login was accepted": {func(s *account.Snapshot) {
			s.Ledger = s.Ledger.AfterPasswordWrite("p", s.Policy.Limits, accounttest.Start)
		}, false, accounttest.Start},
		"nothing was seen":              {func(s *account.Snapshot) { s.Ledger.Observation = nil }, false, accounttest.Start},
		"reported by another directory": {func(s *account.Snapshot) { s.Ledger = s.Ledger.OnlyFromDirectory("other") }, false, accounttest.Start},
		"set elsewhere, and refused": {func(s *account.Snapshot) {
			accounttest.WithRefusals(1)(s)
			accounttest.WithView(accounttest.PasswordSetAt(time.Hour))(s)
		}, false, accounttest.Start},
		"refused, and set before it was ours": {func(s *account.Snapshot) {
			accounttest.WithRefusals(1)(s)
			accounttest.WithView(accounttest.PasswordSetAt(-20 * account.Day))(s)
		}, true, inDirectory},
		"refused, and it logged in since": {func(s *account.Snapshot) {
			accounttest.WithRefusals(1)(s)
			s.Record.LastSuccess = accounttest.Start.Add(2 * time.Hour)
			accounttest.WithView(accounttest.PasswordSetAt(time.Hour))(s)
		}, true, accounttest.Start.Add(time.Hour)},
	}

	for name, tt := range tests {
		s := accounttest.Snapshot()
		accounttest.WithView(accounttest.PasswordSetAt(-20 * account.Day))(&s)
		tt.alter(&s)

		at, byDirectory := s.PasswordSet()
		if byDirectory != tt.byDirectory {
			t.Errorf("%s: by the directory: %v", name, byDirectory)
		}
		if !at.Equal(tt.want) {
			t.Errorf("%s: set at %v, want %v", name, at, tt.want)
		}
	}
}

// With a directory, an account on hold is still looked up on schedule. Without one, it waits for the hold to end.
func TestCheckDueAtWithDirectory(t *testing.T) {
	t.Parallel()
	now := accounttest.Start.Add(90 * time.Minute)
	slot := accounttest.Snapshot().Record.NextCheckSlot

	lifted := func(at time.Duration) accounttest.Change {
		return func(s *account.Snapshot) { s.Ledger.UnblockedAt = accounttest.Start.Add(at) }
	}
	noDirectory := func(s *account.Snapshot) { s.Integration.Directory = "" }
	tests := map[string]struct {
		changes []accounttest.Change
		want    time.Time
	}{
		"nothing wrong":              {nil, slot},
		"held":                       {[]accounttest.Change{accounttest.WithRefusals(1)}, slot},
		"held, no directory":         {[]accounttest.Change{accounttest.WithRefusals(1), noDirectory}, accounttest.Start.Add(25 * time.Hour)},
		"for a person":               {[]accounttest.Change{accounttest.WithRefusals(2)}, slot},
		"for a person, no directory": {[]accounttest.Change{accounttest.WithRefusals(2), noDirectory}, time.Time{}},
		"locked":                     {[]accounttest.Change{accounttest.WithView(accounttest.LockedView())}, slot},
		"one more would lock":        {[]accounttest.Change{accounttest.WithView(accounttest.Counted(4))}, slot},
		"a login is under way": {[]accounttest.Change{func(s *account.Snapshot) {
			c := accounttest.Login("x", now)
			s.Record.NextCheckSlot = now
			s.Ledger = s.Ledger.WithCharge(c)
		}}, now.Add(35 * time.Second)},
		"unlocked: as soon as the delay ends":    {[]accounttest.Change{lifted(30 * time.Minute)}, accounttest.Start.Add(90 * time.Minute)},
		"unlocked: not before the delay ends":    {[]accounttest.Change{lifted(45 * time.Minute)}, accounttest.Start.Add(105 * time.Minute)},
		"unlocked: the schedule comes first":     {[]accounttest.Change{lifted(85 * time.Minute)}, slot},
		"unlocked, and asked since without news": {[]accounttest.Change{lifted(-time.Hour)}, slot},
		"unlocked, and the budget is spent":      {[]accounttest.Change{accounttest.WithRefusals(2), lifted(30 * time.Minute)}, slot},
		"unlocked, and paused": {
			[]accounttest.Change{lifted(30 * time.Minute), accounttest.WithPause(5 * time.Hour)},
			accounttest.Start.Add(5 * time.Hour),
		},
	}

	for name, tt := range tests {
		s := accounttest.Snapshot()
		accounttest.WithDirectory(&s)
		for _, alter := range tt.changes {
			alter(&s)
		}
		if due := s.CheckDueAt(now); !due.Equal(tt.want) {
			t.Errorf("%s: due at %v, want %v", name, due, tt.want)
		}
	}
}
