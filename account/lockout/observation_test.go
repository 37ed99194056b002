package lockout_test

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// withUnprovenDirectory returns l with a directory that has not yet shown that it sees the pod's logins.
func withUnprovenDirectory(l lockout.Ledger) lockout.Ledger {
	l.DirectorySeesLogins = false
	return l
}

func TestWithObservation(t *testing.T) {
	t.Parallel()
	byDefault, noSecondTry := defaultLimits, defaultLimits
	noSecondTry.HoldPeriod = 0
	hour, dayLater := accounttest.Start.Add(time.Hour), accounttest.Start.Add(24*time.Hour)
	wasLocked := func(charges ...lockout.Charge) lockout.Ledger {
		return accounttest.See(accounttest.Spent(charges...), accounttest.LockedView(), accounttest.Start)
	}
	wasInactive := func(charges ...lockout.Charge) lockout.Ledger {
		return accounttest.See(accounttest.Spent(charges...), accounttest.Uncounted(oracle.No), accounttest.Start)
	}
	wasCounted := func(charges ...lockout.Charge) lockout.Ledger {
		at := accounttest.Start.Add(10 * time.Second) // past the margin of the last login
		l := accounttest.See(accounttest.Spent(charges...), accounttest.Counted(len(charges)), at)
		l.DirectoryCountedRefusal = true // as lookups before and after a login would show
		return l
	}
	noCount := accounttest.With(accounttest.Counted(0), func(v *oracle.UserStatus) { v.FailedLoginCount = nil })
	lockUnknown := accounttest.With(accounttest.Counted(0), func(v *oracle.UserStatus) { v.Locked = oracle.NotKnown })
	inactive := accounttest.With(accounttest.Counted(0), func(v *oracle.UserStatus) { v.Active = oracle.No })
	lockedInactive := accounttest.With(accounttest.LockedView(), func(v *oracle.UserStatus) { v.Active = oracle.No })

	tests := map[string]struct {
		before       lockout.Ledger
		view         oracle.UserStatus
		policy       lockout.Limits
		at           time.Time
		kept         string
		locked, idle bool // seen locked, seen inactive
		lifted       bool // Ledger.UnblockedAt is the time of this observation
	}{
		"unlocked, unproven directory": {
			withUnprovenDirectory(wasLocked(accounttest.EngineRefused, accounttest.EngineRefused)), accounttest.Counted(0),
			byDefault, hour, "ab", false, false, true,
		},
		"unlocked, unproven directory, nothing was refused": {
			withUnprovenDirectory(accounttest.See(accounttest.Spent(accounttest.EngineUnanswered), accounttest.LockedView(),
				accounttest.Start.Add(time.Minute))),
			accounttest.Counted(0), byDefault, hour, "a", false, false, true,
		},
		"count 0, unproven directory": {
			withUnprovenDirectory(wasCounted(accounttest.EngineRefused)), accounttest.Counted(0), byDefault, dayLater, "a",
			false, false, false,
		},
		"count 0, unproven directory, nothing was refused": {
			withUnprovenDirectory(accounttest.Spent(accounttest.EngineUnanswered)), accounttest.Counted(0), byDefault, hour, "a",
			false, false, false,
		},
		"nothing known before": {lockout.Ledger{}, accounttest.Counted(0), byDefault, hour, "", false, false, false},
		"locked":               {accounttest.Spent(accounttest.EngineRefused), accounttest.LockedView(), byDefault, hour, "a", true, false, false},
		"locked still":         {wasLocked(accounttest.EngineRefused), accounttest.LockedView(), byDefault, dayLater, "a", true, false, false},
		"unlocked: the charges drop to 0": {
			wasLocked(accounttest.EngineRefused, accounttest.EngineRefused), accounttest.Counted(0), byDefault, hour, "",
			false, false, true,
		},
		"unlocked: the charges drop to 1": {
			wasLocked(accounttest.EngineRefused, accounttest.EngineRefused), accounttest.Counted(1), byDefault, hour, "b",
			false, false, true,
		},
		"unlocked: it counts as many": {
			wasLocked(accounttest.EngineRefused, accounttest.EngineRefused), accounttest.Counted(2), byDefault, hour, "ab",
			false, false, true,
		},
		"unlocked: it counts more": {
			wasLocked(accounttest.EngineRefused, accounttest.EngineRefused), accounttest.Counted(4), byDefault, hour, "ab",
			false, false, true,
		},
		"unlocked: it does not count": {wasLocked(accounttest.EngineRefused, accounttest.EngineRefused), noCount, byDefault, hour, "ab", false, false, true},
		"unlocked while the hold runs": {
			wasLocked(accounttest.EngineRefused), accounttest.Counted(0), byDefault, accounttest.Start.Add(time.Second), "",
			false, false, true,
		},
		"unlocked, and the hold never ends": {wasLocked(accounttest.EngineRefused), accounttest.Counted(0), noSecondTry, hour, "", false, false, true},
		"unlocked: people's charges drop as well": {
			wasLocked(accounttest.OperatorRefused, accounttest.EngineRefused), accounttest.Counted(0), byDefault, hour, "",
			false, false, true,
		},
		"it does not say whether it is locked": {wasLocked(accounttest.EngineRefused), lockUnknown, byDefault, dayLater, "a", true, false, false},
		"no such user after it was locked":     {wasLocked(accounttest.EngineRefused), accounttest.NoUserView, byDefault, dayLater, "a", true, false, false},
		"unlocked, and not active":             {wasLocked(accounttest.EngineRefused), inactive, byDefault, hour, "", false, true, false},
		"count 0, the hold has ended":          {wasCounted(accounttest.EngineRefused), accounttest.Counted(0), byDefault, dayLater, "", false, false, false},
		"count 0, the hold runs": {
			wasCounted(accounttest.EngineRefused), accounttest.Counted(0), byDefault, dayLater.Add(-1), "a", false, false, false,
		},
		"count 0, the hold of the last one runs": {
			wasCounted(accounttest.EngineRefused, accounttest.EngineRefused), accounttest.Counted(0), byDefault, dayLater.Add(-1),
			"ab", false, false, false,
		},
		"count 0 of two, the hold has ended": {
			wasCounted(accounttest.EngineRefused, accounttest.EngineRefused), accounttest.Counted(0), byDefault, dayLater, "",
			false, false, false,
		},
		"count 0, the hold never ends": {
			wasCounted(accounttest.EngineRefused), accounttest.Counted(0), noSecondTry, accounttest.Start.Add(5000 * time.Hour),
			"a", false, false, false,
		},
		"count 0, nothing was refused": {
			accounttest.Spent(accounttest.EngineUnanswered, accounttest.EngineUnanswered), accounttest.Counted(0), byDefault,
			hour, "", false, false, false,
		},
		"count 0, nothing was refused, no hold": {
			accounttest.Spent(accounttest.EngineUnanswered), accounttest.Counted(0), noSecondTry, hour, "", false, false, false,
		},
		"count 0, the refusal was never counted": {
			accounttest.Spent(accounttest.EngineRefused), accounttest.Counted(0), byDefault, dayLater, "a", false, false, false,
		},
		"count 0 of one refused and one unanswered": {
			wasCounted(accounttest.EngineRefused, accounttest.EngineUnanswered), accounttest.Counted(0), byDefault, dayLater, "",
			false, false, false,
		},
		"count 0, and it does not say whether locked": {wasCounted(accounttest.EngineRefused), lockUnknown, byDefault, dayLater, "a", false, false, false},
		"count 1, the hold has ended": {
			wasCounted(accounttest.EngineRefused, accounttest.EngineRefused), accounttest.Counted(1), byDefault, dayLater, "ab",
			false, false, false,
		},
		"it does not count, the hold has ended": {
			accounttest.Spent(accounttest.EngineRefused), accounttest.Uncounted(oracle.Yes), byDefault, dayLater, "a",
			false, false, false,
		},
		"a password was set": {
			wasCounted(accounttest.EngineRefused, accounttest.EngineRefused), accounttest.PasswordSetAt(30 * time.Minute), byDefault, hour, "ab",
			false, false, false,
		},
		"inactive": {accounttest.Spent(accounttest.EngineRefused), accounttest.Uncounted(oracle.No), byDefault, hour, "a", false, true, false},
		"active again: the charges stay": {
			wasInactive(accounttest.EngineRefused, accounttest.EngineRefused), accounttest.Uncounted(oracle.Yes), byDefault, hour,
			"ab", false, false, true,
		},
		"active again, and the count is 0": {wasInactive(accounttest.EngineRefused), accounttest.Counted(0), byDefault, hour, "a", false, false, true},
		"active always": {
			accounttest.Spent(accounttest.EngineRefused), accounttest.Uncounted(oracle.Yes), byDefault, hour, "a", false,
			false, false,
		},
		"it does not say whether it is active": {
			wasInactive(accounttest.EngineRefused), accounttest.Uncounted(oracle.NotKnown), byDefault, hour, "a", false,
			true, false,
		},
		"locked and inactive": {accounttest.Spent(accounttest.EngineRefused), lockedInactive, byDefault, hour, "a", true, true, false},
		"active again, still locked": {
			accounttest.See(accounttest.Spent(accounttest.EngineRefused), lockedInactive, accounttest.Start),
			accounttest.LockedView(), byDefault, hour, "a", true, false, false,
		},
		"both at once": {
			accounttest.See(accounttest.Spent(accounttest.EngineRefused), lockedInactive, accounttest.Start),
			accounttest.Counted(0), byDefault, hour, "", false, false, true,
		},
		"unlocked first": {
			accounttest.See(accounttest.See(accounttest.Spent(accounttest.EngineRefused), lockedInactive, accounttest.Start),
				inactive, accounttest.Start),
			accounttest.Counted(0), byDefault, hour, "", false, false, true,
		},
		"locked again in the wait": {
			accounttest.See(wasLocked(accounttest.EngineRefused), accounttest.Counted(0), accounttest.Start),
			accounttest.LockedView(), byDefault, hour, "", true, false, false,
		},
		"inactive again in the wait": {
			accounttest.See(wasLocked(accounttest.EngineRefused), accounttest.Counted(0), accounttest.Start), inactive, byDefault,
			hour, "", false, true, false,
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			before := slices.Clone(tt.before.Charges)
			l := accounttest.SeeUnder(tt.before, tt.view, tt.policy, tt.at)
			if got := accounttest.ChargeIDs(l); got != tt.kept {
				t.Errorf("kept %q, want %q", got, tt.kept)
			}
			if l.SeenLocked != tt.locked {
				t.Errorf("SeenLocked = %v, want %v", l.SeenLocked, tt.locked)
			}
			if l.SeenInactive != tt.idle {
				t.Errorf("SeenInactive = %v, want %v", l.SeenInactive, tt.idle)
			}

			var wantLifted time.Time
			if tt.lifted {
				wantLifted = tt.at
			}
			if !l.UnblockedAt.Equal(wantLifted) {
				t.Errorf("Lifted = %v, want %v", l.UnblockedAt, wantLifted)
			}

			if l.Observation == nil || !l.Observation.ObservedAt.Equal(tt.at) || l.Observation.PriorChargeCount != len(tt.kept) {
				t.Errorf("noted as %+v", l.Observation)
			}
			if !slices.Equal(before, tt.before.Charges) {
				t.Error("the ledger before was changed")
			}
		})
	}
}

// An observation is discarded if a login may still be counted after it, or if the ledger has changed since the lookup began.
func TestObservedDiscardsStaleLookup(t *testing.T) {
	t.Parallel()
	byDefault := defaultLimits
	ended := accounttest.Start.Add(30 * time.Second) // the deadline of the last login
	tests := map[string]struct {
		before lockout.Ledger
		behind int64 // ledger revisions since the lookup began
		at     time.Time
		drops  bool
	}{
		"a login is under way":                      {accounttest.Spent(accounttest.EnginePending), 0, accounttest.Start.Add(time.Second), true},
		"the deadline of a login has just passed":   {accounttest.Spent(accounttest.EnginePending), 0, ended, true},
		"the last instant of the margin":            {accounttest.Spent(accounttest.EnginePending), 0, ended.Add(5*time.Second - 1), true},
		"the margin is over":                        {accounttest.Spent(accounttest.EnginePending), 0, ended.Add(5 * time.Second), false},
		"within the margin of an unanswered login":  {accounttest.Spent(accounttest.EngineUnanswered), 0, accounttest.Start.Add(5*time.Second - 1), true},
		"past the margin of an unanswered login":    {accounttest.Spent(accounttest.EngineUnanswered), 0, accounttest.Start.Add(5 * time.Second), false},
		"right after a refusal, which was answered": {accounttest.Spent(accounttest.EngineRefused), 0, accounttest.Start, false},
		"a login was accepted meanwhile": {
			accounttest.Spent(accounttest.EngineRefused).AfterAcceptedLogin(), 1, accounttest.Start.Add(time.Hour), true,
		},
		"a password was written meanwhile": {
			accounttest.Spent(accounttest.EngineRefused).AfterPasswordWrite("new", byDefault, accounttest.Start), 1,
			accounttest.Start.Add(time.Hour), true,
		},
	}

	for name, tt := range tests {
		l := tt.before.WithObservation(lockout.Observation{
			DirectoryID: accounttest.DirectoryID, ObservedAt: tt.at, LedgerRevision: tt.before.Revision - tt.behind, Status: accounttest.LockedView(),
		}, byDefault, tt.at)
		if dropped := l.Observation == nil && !l.SeenLocked; dropped != tt.drops {
			t.Errorf("%s: dropped is %v", name, dropped)
		}
	}
}

func TestUnlockForgetsRefusedPasswords(t *testing.T) {
	t.Parallel()
	l := accounttest.Spent(accounttest.EngineRefused).WithRejectedPassword("p", accounttest.Start)
	if got := accounttest.See(l, accounttest.Counted(1), accounttest.Start.Add(time.Second)); len(got.RejectedPasswords) != 1 {
		t.Error("a view that shows no unlock forgets a refused password")
	}

	locked := accounttest.See(l, accounttest.LockedView(), accounttest.Start.Add(time.Second))
	if len(locked.RejectedPasswords) != 1 {
		t.Error("a lock forgets a refused password")
	}
	if got := accounttest.See(locked, accounttest.Counted(0), accounttest.Start.Add(time.Minute)); len(got.RejectedPasswords) != 0 {
		t.Error("an unlock does not forget a refused password")
	}
}

func TestChangeOfDirectoryDiscardsObservations(t *testing.T) {
	t.Parallel()
	l := accounttest.See(accounttest.Spent(accounttest.EngineRefused), accounttest.LockedView(), accounttest.Start)
	l = accounttest.See(l, accounttest.Counted(1), accounttest.Start.Add(time.Minute))
	l.DirectoryCountedRefusal = true

	same := l.OnlyFromDirectory(accounttest.DirectoryID)
	if same.Observation == nil {
		t.Error("same directory: Observation = nil, want the last report")
	}
	if want := accounttest.Start.Add(time.Minute); !same.UnblockedAt.Equal(want) {
		t.Errorf("same directory: Lifted = %v, want %v", same.UnblockedAt, want)
	}
	if !same.DirectorySeesLogins {
		t.Error("same directory: DirectorySeesLogins = false, want true")
	}
	if !same.DirectoryCountedRefusal {
		t.Error("same directory: DirectoryCountedRefusal = false, want true")
	}

	l = accounttest.See(accounttest.See(l, accounttest.LockedView(), accounttest.Start.Add(time.Hour)),
		accounttest.With(accounttest.LockedView(), func(v *oracle.UserStatus) { v.Active = oracle.No }),
		accounttest.Start.Add(time.Hour))
	for _, other := range []string{"other", ""} {
		got := l.OnlyFromDirectory(other)
		want := lockout.Ledger{Charges: accounttest.Spent(accounttest.EngineRefused).Charges}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("ledger for the directory %q (-want +got):\n%s", other, diff)
		}
	}

	lifted := accounttest.See(accounttest.See(accounttest.Spent(), accounttest.LockedView(), accounttest.Start), accounttest.Counted(0), accounttest.Start)
	if got := lifted.OnlyFromDirectory("other"); !got.UnblockedAt.IsZero() {
		t.Error("an unlock that another directory showed is waited for")
	}
	if got := accounttest.Spent(accounttest.EngineRefused).OnlyFromDirectory("other"); accounttest.ChargeIDs(got) != "a" {
		t.Error("a ledger that no directory saw changes")
	}
}

// DirectoryCountedRefusal applies only to the refusals that are charged, so it is cleared together with them.
func TestCountedRefusalIsClearedWithCharges(t *testing.T) {
	t.Parallel()
	l := accounttest.Spent(accounttest.EngineRefused)
	if got := accounttest.See(l, accounttest.Counted(3), accounttest.Start); got.DirectoryCountedRefusal {
		t.Error("a count shows that ours is in it")
	}

	l.DirectoryCountedRefusal = true
	if got := accounttest.See(l, accounttest.Counted(1), accounttest.Start.Add(time.Hour)); !got.DirectoryCountedRefusal {
		t.Error("it is forgotten while the charge stands")
	}
	if got := accounttest.See(l, accounttest.Counted(0), accounttest.Start.Add(24*time.Hour)); got.DirectoryCountedRefusal || len(got.Charges) != 0 {
		t.Errorf("it outlives the charge: %+v", got)
	}
	if l.AfterAcceptedLogin().DirectoryCountedRefusal {
		t.Error("it outlives an accepted login")
	}
}

// The only trace of a login whose process died is its charge. If a directory's count removes the charge, the next login must
// still be preceded by a ping.
func TestDroppedPendingChargeStillRequiresPing(t *testing.T) {
	t.Parallel()
	later := accounttest.Start.Add(time.Hour)
	for name, l := range map[string]lockout.Ledger{
		"a count of 0": accounttest.Spent(accounttest.EnginePending),
		"an unlock": accounttest.See(accounttest.Spent(accounttest.EngineRefused, accounttest.EnginePending),
			accounttest.LockedView(), later),
	} {
		got := accounttest.See(l, accounttest.Counted(0), later)
		if decision := lockout.Allow(got, defaultLimits, lockout.ByEngine, later.Add(24*time.Hour)); len(got.Charges) != 0 || !decision.PingFirst {
			t.Errorf("%s: left is %q, and the guard says %+v", name, accounttest.ChargeIDs(got), decision)
		}
	}

	if got := accounttest.See(accounttest.Spent(accounttest.EngineRefused), accounttest.Counted(0), later.Add(24*time.Hour)); got.PingFirst {
		t.Error("an answered login leaves a ping")
	}
}

// If a lookup cannot read the password policy, the rules from the previous lookup still apply.
func TestRulesSurviveLookupWithoutPolicy(t *testing.T) {
	t.Parallel()
	bare := func(v oracle.UserStatus) oracle.UserStatus {
		return accounttest.With(v, func(v *oracle.UserStatus) { v.Rules = oracle.PasswordAndLockRules{} })
	}
	l := accounttest.See(accounttest.See(lockout.Ledger{}, accounttest.Counted(0), accounttest.Start),
		bare(accounttest.Counted(4)), accounttest.Start.Add(time.Hour))
	if got := lockout.Allow(l, defaultLimits, lockout.ByEngine, accounttest.Start.Add(2*time.Hour)); got.Denial != lockout.DenyLastAttempt {
		t.Errorf("the guard says %+v", got)
	}

	l = accounttest.See(l, withLockThreshold(4, 10), accounttest.Start.Add(2*time.Hour))
	if left, _ := l.AttemptsBeforeLockout(); left != 6 {
		t.Errorf("with another policy %d are left", left)
	}

	got := lockout.Allow(accounttest.See(lockout.Ledger{}, bare(accounttest.Counted(4)), accounttest.Start),
		defaultLimits, lockout.ByEngine, accounttest.Start)
	if got.Denial != lockout.Allowed {
		t.Errorf("without any: %+v", got)
	}
}

func TestUnansweredLookupSuspendsEvidence(t *testing.T) {
	t.Parallel()
	l := accounttest.See(accounttest.Spent(accounttest.EngineRefused), accounttest.LockedView(), accounttest.Start.Add(time.Minute))
	gone := l.AfterFailedLookup()
	if got := lockout.Allow(gone, defaultLimits, lockout.ByOperator, accounttest.Start.Add(time.Hour)); got.Denial != lockout.Allowed {
		t.Errorf("what it last said still bars: %+v", got)
	}
	if gone.Revision != l.Revision+1 || gone.AfterFailedLookup().Revision != gone.Revision || (lockout.Ledger{}).AfterFailedLookup().Revision != 0 {
		t.Errorf("generation %d", gone.Revision)
	}
	if !gone.SeenLocked || gone.Observation == nil || accounttest.ChargeIDs(gone) != "a" {
		t.Errorf("left %+v", gone)
	}
	if back := accounttest.See(gone, accounttest.Counted(0), accounttest.Start.Add(2*time.Hour)); back.UnblockedAt.IsZero() {
		t.Error("an unlock while it was away is not noticed")
	}
}
