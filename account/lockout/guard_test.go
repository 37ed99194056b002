package lockout_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

var defaultLimits = account.DefaultPolicy().Limits

func TestAllow(t *testing.T) {
	t.Parallel()
	var (
		engineRefused    = lockout.Charge{By: lockout.ByEngine, State: lockout.ChargeRefused}
		engineUnanswered = lockout.Charge{By: lockout.ByEngine, State: lockout.ChargeUnanswered}
		enginePending    = lockout.Charge{By: lockout.ByEngine, State: lockout.ChargePending}
		otherRefused     = lockout.Charge{By: lockout.ByOperator, State: lockout.ChargeRefused, OtherPassword: true}
		personRefused    = lockout.Charge{By: lockout.ByOperator, State: lockout.ChargeRefused}
	)
	oneTry := defaultLimits
	oneTry.LoginFailureBudget = 1
	noSecondTry := defaultLimits
	noSecondTry.HoldPeriod = 0
	longWindow := defaultLimits
	longWindow.OperatorLoginWindow = 3 * time.Hour
	byDefault := defaultLimits

	tests := map[string]struct {
		ledger lockout.Ledger
		policy lockout.Limits
		by     lockout.Initiator
		after  time.Duration // since the last login
		want   lockout.Decision
	}{
		"a clean ledger lets the engine log in": {
			policy: byDefault, by: lockout.ByEngine, want: lockout.Decision{ChargeTo: lockout.ByEngine},
		},
		"one refusal starts the hold": {
			ledger: accounttest.Spent(engineRefused), policy: byDefault, by: lockout.ByEngine, after: time.Minute,
			want: lockout.Decision{Denial: lockout.DenyHeld, Until: accounttest.Start.Add(24 * time.Hour)},
		},
		"the hold ends with one second try": {
			ledger: accounttest.Spent(engineRefused), policy: byDefault, by: lockout.ByEngine, after: 24 * time.Hour,
			want: lockout.Decision{ChargeTo: lockout.ByEngine},
		},
		"a hold period of 0 has no second try": {
			ledger: accounttest.Spent(engineRefused), policy: noSecondTry, by: lockout.ByEngine, after: 1000 * time.Hour,
			want: lockout.Decision{Denial: lockout.DenyHeldForPerson},
		},
		"two refusals spend the engine's budget for ever": {
			ledger: accounttest.Spent(engineRefused, engineRefused), policy: byDefault, by: lockout.ByEngine, after: 10000 * time.Hour,
			want: lockout.Decision{Denial: lockout.DenyHeldForPerson},
		},
		"a budget of one is spent by one refusal": {
			ledger: accounttest.Spent(engineRefused), policy: oneTry, by: lockout.ByEngine, after: 10000 * time.Hour,
			want: lockout.Decision{Denial: lockout.DenyHeldForPerson},
		},
		"a person may go past the hold": {
			ledger: accounttest.Spent(engineRefused), policy: byDefault, by: lockout.ByOperator, after: time.Minute,
			want: lockout.Decision{ChargeTo: lockout.ByOperator},
		},
		"a person's refusal holds the engine too": {
			ledger: accounttest.Spent(personRefused), policy: byDefault, by: lockout.ByEngine, after: time.Minute,
			want: lockout.Decision{Denial: lockout.DenyHeld, Until: accounttest.Start.Add(24 * time.Hour)},
		},
		"people have a budget too": {
			ledger: accounttest.Spent(personRefused, personRefused), policy: longWindow, by: lockout.ByOperator, after: time.Minute,
			want: lockout.Decision{Denial: lockout.DenyOperatorBudget, Until: accounttest.Start.Add(-time.Hour).Add(3 * time.Hour)},
		},
		"the window slides: the oldest leaves first": {
			ledger: accounttest.Spent(personRefused, personRefused), policy: longWindow, by: lockout.ByOperator, after: 2 * time.Hour,
			want: lockout.Decision{ChargeTo: lockout.ByOperator},
		},
		"an unanswered login is followed by a ping": {
			ledger: accounttest.Spent(engineUnanswered), policy: byDefault, by: lockout.ByEngine, after: time.Minute,
			want: lockout.Decision{ChargeTo: lockout.ByEngine, PingFirst: true},
		},
		"unanswered logins spend the budget for four hours": {
			ledger: accounttest.Spent(engineUnanswered, engineUnanswered), policy: byDefault, by: lockout.ByEngine, after: time.Hour,
			want: lockout.Decision{Denial: lockout.DenyUnansweredTooOften, Until: accounttest.Start.Add(4 * time.Hour)},
		},
		"then the engine tries once more": {
			ledger: accounttest.Spent(engineUnanswered, engineUnanswered), policy: byDefault, by: lockout.ByEngine, after: 4 * time.Hour,
			want: lockout.Decision{ChargeTo: lockout.ByEngine, PingFirst: true},
		},
		"but not beyond three": {
			ledger: accounttest.Spent(engineUnanswered, engineUnanswered, engineUnanswered), policy: byDefault, by: lockout.ByEngine, after: 10000 * time.Hour,
			want: lockout.Decision{Denial: lockout.DenyUnansweredTooOften},
		},
		"nor after a refusal": {
			ledger: accounttest.Spent(engineRefused, engineUnanswered), policy: byDefault, by: lockout.ByEngine, after: 10000 * time.Hour,
			want: lockout.Decision{Denial: lockout.DenyUnansweredTooOften},
		},
		"nor after an operator's failure": {
			ledger: accounttest.Spent(engineUnanswered, engineUnanswered, accounttest.OperatorRefused), policy: byDefault, by: lockout.ByEngine,
			after: 10000 * time.Hour, want: lockout.Decision{Denial: lockout.DenyUnansweredTooOften},
		},
		"a login under way lets no other begin": {
			ledger: accounttest.Spent(enginePending), policy: byDefault, by: lockout.ByOperator, after: 34 * time.Second,
			want: lockout.Decision{Denial: lockout.DenyInFlight, Until: accounttest.Start.Add(35 * time.Second)},
		},
		"a login whose process died counts as unanswered": {
			ledger: accounttest.Spent(enginePending), policy: byDefault, by: lockout.ByEngine, after: 35 * time.Second,
			want: lockout.Decision{ChargeTo: lockout.ByEngine, PingFirst: true},
		},
		"two crashes close the guard": {
			ledger: accounttest.Spent(enginePending, enginePending), policy: byDefault, by: lockout.ByEngine, after: time.Hour,
			want: lockout.Decision{Denial: lockout.DenyUnansweredTooOften, Until: accounttest.Start.Add(4 * time.Hour)},
		},
		"a new password may be tried once, on a person's budget": {
			ledger: accounttest.Spent(engineRefused, engineRefused).AfterPasswordWrite("", byDefault, accounttest.Start),
			policy: byDefault, by: lockout.ByEngine, after: time.Minute,
			want: lockout.Decision{ChargeTo: lockout.ByOperator},
		},
		"a new password is not tried beyond that budget": {
			ledger: accounttest.Spent(engineRefused, personRefused, personRefused).
				AfterPasswordWrite("", longWindow, accounttest.Start),
			policy: longWindow, by: lockout.ByEngine, after: time.Minute,
			want: lockout.Decision{Denial: lockout.DenyOperatorBudget, Until: accounttest.Start.Add(-time.Hour).Add(3 * time.Hour)},
		},
		"a refusal of another password does not hold the stored one": {
			ledger: accounttest.Spent(otherRefused), policy: byDefault, by: lockout.ByEngine, after: time.Minute,
			want: lockout.Decision{ChargeTo: lockout.ByEngine},
		},
		"a refusal of another password does not end the stored one's hold": {
			ledger: accounttest.Spent(engineRefused, otherRefused), policy: byDefault, by: lockout.ByEngine, after: 22 * time.Hour,
			want: lockout.Decision{Denial: lockout.DenyHeld, Until: accounttest.Start.Add(23 * time.Hour)},
		},
		"people's budget is restored after a window": {
			ledger: accounttest.Spent(otherRefused, otherRefused, otherRefused), policy: byDefault, by: lockout.ByOperator, after: time.Hour,
			want: lockout.Decision{ChargeTo: lockout.ByOperator},
		},
		"four refusals in a row deny a person": {
			ledger: accounttest.Spent(otherRefused, otherRefused, otherRefused, otherRefused),
			policy: byDefault, by: lockout.ByOperator, after: 1000 * time.Hour,
			want: lockout.Decision{Denial: lockout.DenyRefusedInARow},
		},
		"four refusals in a row deny the engine": {
			ledger: accounttest.Spent(engineRefused, otherRefused, otherRefused, otherRefused), policy: byDefault,
			by: lockout.BySettling, after: 1000 * time.Hour,
			want: lockout.Decision{Denial: lockout.DenyRefusedInARow},
		},
		"a charge of a clock that was years ahead bars nobody": {
			ledger: lockout.Ledger{Charges: []lockout.Charge{{
				By: lockout.ByEngine, State: lockout.ChargePending, Time: accounttest.Start.Add(5 * 8760 * time.Hour),
				SendDeadline: accounttest.Start.Add(5*8760*time.Hour + time.Minute),
			}}},
			policy: byDefault, by: lockout.ByOperator, want: lockout.Decision{ChargeTo: lockout.ByOperator, PingFirst: true},
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if got := lockout.Allow(tt.ledger, tt.policy, tt.by, accounttest.Start.Add(tt.after)); got != tt.want {
				t.Errorf("got %+v, want %+v", got, tt.want)
			}
		})
	}
}

func TestNewPasswordIsTriedOnlyOnce(t *testing.T) {
	t.Parallel()
	refused := lockout.Charge{By: lockout.ByEngine, State: lockout.ChargeRefused}
	l := accounttest.Spent(refused, refused).AfterPasswordWrite("", defaultLimits, accounttest.Start)
	now := accounttest.Start.Add(time.Minute)
	c := lockout.Charge{ID: "x", By: lockout.ByOperator, Time: now, SendDeadline: now.Add(time.Second)}
	l = l.WithCharge(c).AfterFailedLogin(c, lockout.ChargeRefused, now)
	if got := lockout.Allow(l, defaultLimits, lockout.ByEngine, now.Add(time.Minute)); got.Denial != lockout.DenyHeldForPerson {
		t.Errorf("after its refusal the guard says %+v", got)
	}
}

func TestOnlyAcceptedLoginClearsCharges(t *testing.T) {
	t.Parallel()
	refused := lockout.Charge{By: lockout.ByEngine, State: lockout.ChargeRefused}
	l := accounttest.Spent(refused, refused)
	if hold := lockout.HoldOf(l, defaultLimits, accounttest.Start.Add(100000*time.Hour)); !hold.Held || hold.RefusedLogins != 2 || !hold.Until.IsZero() {
		t.Errorf("years later the hold is %+v", hold)
	}
	if hold := lockout.HoldOf(l.AfterAcceptedLogin(), defaultLimits, accounttest.Start); hold != (lockout.Hold{}) {
		t.Errorf("after an accepted login the hold is %+v", hold)
	}
	if got := l.AfterAcceptedLogin(); len(got.Charges) != 0 || got.PingFirst || got.MayTryNewPassword {
		t.Errorf("an accepted login leaves %+v", got)
	}
}

func TestRefundKeepsOtherCharges(t *testing.T) {
	t.Parallel()
	refused := lockout.Charge{By: lockout.ByEngine, State: lockout.ChargeRefused}
	before := accounttest.Spent(refused)
	after := before.WithCharge(lockout.Charge{ID: "x", By: lockout.ByEngine, Time: accounttest.Start, SendDeadline: accounttest.Start.Add(time.Second)}).
		WithoutCharge("x")
	if len(after.Charges) != 1 || after.Charges[0].ID != "a" || len(before.Charges) != 1 {
		t.Errorf("refunded: %+v, before: %+v", after, before)
	}
}

// In any order of events, the engine alone never causes more refused or unanswered logins in a row than its budget, and one more if
// they got no answer. Operators never cause more than theirs within a window.
func TestBudgetsHoldInEveryOrder(t *testing.T) {
	t.Parallel()
	p := defaultLimits
	p.HoldPeriod = time.Hour

	steps := []func(lockout.Ledger, lockout.Charge) lockout.Ledger{
		func(l lockout.Ledger, c lockout.Charge) lockout.Ledger {
			return l.AfterFailedLogin(c, lockout.ChargeRefused, c.Time)
		},
		func(l lockout.Ledger, c lockout.Charge) lockout.Ledger {
			return l.AfterFailedLogin(c, lockout.ChargeUnanswered, c.Time)
		},
		func(l lockout.Ledger, _ lockout.Charge) lockout.Ledger { return l }, // the process died
		func(l lockout.Ledger, c lockout.Charge) lockout.Ledger { return l.WithoutCharge(c.ID) },
	}

	var walk func(l lockout.Ledger, now time.Time, depth, engine int, people []time.Time)
	walk = func(l lockout.Ledger, now time.Time, depth, engine int, people []time.Time) {
		lost := len(l.Charges)-l.RefusedLogins() >= p.LoginFailureBudget
		if engine > p.LoginFailureBudget+1 || (engine > p.LoginFailureBudget && !lost) {
			t.Fatalf("the engine caused %d: %+v", engine, l)
		}

		recent := 0
		for _, at := range people {
			if at.After(now.Add(-p.OperatorLoginWindow)) {
				recent++
			}
		}

		if recent > p.OperatorLoginBudget {
			t.Fatalf("people caused %d within a window: %+v", recent, l)
		}

		if depth == 0 {
			return
		}

		for _, by := range []lockout.Initiator{lockout.ByEngine, lockout.ByOperator} {
			for _, wait := range []time.Duration{40 * time.Second, 61 * time.Minute} {
				at := now.Add(wait)
				decision := lockout.Allow(l, p, by, at)
				if decision.Denial != lockout.Allowed {
					continue
				}

				for i, outcome := range steps {
					c := lockout.Charge{ID: at.String(), By: decision.ChargeTo, Time: at, SendDeadline: at.Add(30 * time.Second)}
					next := outcome(l.WithCharge(c), c)
					spentByEngine, spentByPeople := engine, people
					if i < 3 && decision.ChargeTo == lockout.ByEngine {
						spentByEngine++
					}
					if i < 3 && decision.ChargeTo == lockout.ByOperator {
						spentByPeople = append(append([]time.Time{}, people...), at)
					}

					walk(next, at, depth-1, spentByEngine, spentByPeople)
					if i < 3 {
						walk(next.AfterPasswordWrite("", p, at), at, depth-1, spentByEngine, spentByPeople)
					}
				}
			}
		}
	}

	walk(lockout.Ledger{}, accounttest.Start, 4, 0, nil)
}

// withLockThreshold returns the status of a user with the given failed logins, whose account locks after lockAfter.
func withLockThreshold(attempts, lockAfter int) oracle.UserStatus {
	return accounttest.With(accounttest.Counted(attempts), func(v *oracle.UserStatus) { v.Rules.LockAfter = &lockAfter })
}

func TestAllowByEvidence(t *testing.T) {
	t.Parallel()
	byDefault, noDelay, noSecondTry := defaultLimits, defaultLimits, defaultLimits
	noDelay.UnlockDelay, noSecondTry.HoldPeriod = 0, 0
	soon := accounttest.Start.Add(10 * time.Second) // past the margin of the last login
	after := func(v oracle.UserStatus, charges ...lockout.Charge) lockout.Ledger {
		return accounttest.See(accounttest.Spent(charges...), v, soon)
	}
	inactive := accounttest.With(accounttest.Counted(0), func(v *oracle.UserStatus) { v.Active = oracle.No })
	unlocked := func(charges ...lockout.Charge) lockout.Ledger {
		return accounttest.See(after(accounttest.LockedView(), charges...), accounttest.Counted(0), accounttest.Start.Add(time.Hour))
	}
	active := func(charges ...lockout.Charge) lockout.Ledger {
		return accounttest.See(after(accounttest.Uncounted(oracle.No), charges...), accounttest.Uncounted(oracle.Yes), accounttest.Start.Add(time.Hour))
	}
	written := func(l lockout.Ledger) lockout.Ledger {
		return l.AfterPasswordWrite("new", byDefault, accounttest.Start)
	}
	nobody := func(d lockout.Denial) [2]lockout.Decision { return [2]lockout.Decision{{Denial: d}, {Denial: d}} }
	byPerson := lockout.Decision{ChargeTo: lockout.ByOperator}
	both := [2]lockout.Decision{{ChargeTo: lockout.ByEngine}, byPerson}
	onlyPeople := func(d lockout.Denial, until time.Duration) [2]lockout.Decision {
		denied := lockout.Decision{Denial: d}
		if until > 0 {
			denied.Until = accounttest.Start.Add(until)
		}
		return [2]lockout.Decision{denied, byPerson}
	}

	tests := map[string]struct {
		ledger lockout.Ledger
		policy lockout.Limits
		after  time.Duration // since start
		want   [2]lockout.Decision
	}{
		"nothing wrong": {after(accounttest.Counted(0)), byDefault, time.Minute, both},
		"locked":        {after(accounttest.LockedView()), byDefault, time.Minute, nobody(lockout.DenyLocked)},
		"locked, whatever it counts": {
			after(accounttest.With(accounttest.LockedView(), func(v *oracle.UserStatus) { v.FailedLoginCount = nil })), byDefault,
			time.Minute, nobody(lockout.DenyLocked),
		},
		"locked, and another password was written": {
			written(after(accounttest.LockedView(), accounttest.EngineRefused)), byDefault, time.Minute,
			nobody(lockout.DenyLocked),
		},
		"locked, and a login was accepted":  {after(accounttest.LockedView()).AfterAcceptedLogin(), byDefault, time.Minute, both},
		"locked for years":                  {after(accounttest.LockedView()), byDefault, 50000 * time.Hour, nobody(lockout.DenyLocked)},
		"whether it is locked is not known": {after(accounttest.Uncounted(oracle.Yes)), byDefault, time.Minute, both},
		"one more refusal would lock":       {after(accounttest.Counted(4)), byDefault, time.Minute, nobody(lockout.DenyLastAttempt)},
		"two more refusals would lock":      {after(accounttest.Counted(3)), byDefault, time.Minute, both},
		"more than would lock":              {after(accounttest.Counted(7)), byDefault, time.Minute, nobody(lockout.DenyLastAttempt)},
		"one more would, and the hold runs": {
			after(accounttest.Counted(4), accounttest.EngineRefused), byDefault, time.Minute, nobody(lockout.DenyLastAttempt),
		},
		"one more would, and a password was written": {
			written(after(accounttest.Counted(4), accounttest.EngineRefused)), byDefault, time.Minute, [2]lockout.Decision{byPerson, byPerson},
		},
		"inactive, and nothing was refused": {after(inactive), byDefault, time.Minute, onlyPeople(lockout.DenyAccountUnable, 0)},
		"inactive, and a password was written": {
			accounttest.See(written(after(inactive, accounttest.EngineRefused)), inactive, soon), byDefault, time.Minute,
			onlyPeople(lockout.DenyAccountUnable, 0),
		},
		"expired, and logins are accepted": {after(accounttest.ExpiredView), byDefault, time.Minute, both},
		"expired, and refused": {
			after(accounttest.ExpiredView, accounttest.EngineRefused), byDefault, 48 * time.Hour,
			onlyPeople(lockout.DenyAccountUnable, 0),
		},
		"must change, and refused": {
			after(accounttest.MustChangeView, accounttest.EngineRefused), byDefault, 48 * time.Hour,
			onlyPeople(lockout.DenyAccountUnable, 0),
		},
		"no such user, and refused": {
			after(accounttest.NoUserView, accounttest.EngineRefused), byDefault, 48 * time.Hour,
			onlyPeople(lockout.DenyAccountUnable, 0),
		},
		"no such user, and nothing refused": {after(accounttest.NoUserView), byDefault, time.Minute, both},
		"no such user, and not answered": {
			after(accounttest.NoUserView, accounttest.EngineUnanswered), byDefault, time.Minute,
			[2]lockout.Decision{{ChargeTo: lockout.ByEngine, PingFirst: true}, {ChargeTo: lockout.ByOperator, PingFirst: true}},
		},
		"unlocked": {
			unlocked(accounttest.EngineRefused, accounttest.EngineRefused), byDefault, 2*time.Hour - 1,
			onlyPeople(lockout.DenyUnlockedWaiting, 2*time.Hour),
		},
		"unlocked, the delay is over":         {unlocked(accounttest.EngineRefused, accounttest.EngineRefused), byDefault, 2 * time.Hour, both},
		"unlocked, and no delay":              {unlocked(accounttest.EngineRefused), noDelay, time.Hour, both},
		"unlocked, and nothing was charged":   {unlocked(), byDefault, 2*time.Hour - 1, onlyPeople(lockout.DenyUnlockedWaiting, 2*time.Hour)},
		"unlocked, and no second try by time": {unlocked(accounttest.EngineRefused), noSecondTry, 2 * time.Hour, both},
		"active again": {
			active(accounttest.EngineRefused), byDefault, 2*time.Hour - 1, onlyPeople(lockout.DenyUnlockedWaiting, 2*time.Hour),
		},
		"active again, the delay is over":     {active(accounttest.EngineRefused), byDefault, 2 * time.Hour, both},
		"active again, no second try by time": {active(accounttest.EngineRefused), noSecondTry, 2 * time.Hour, both},
		"active again, the budget is spent": {
			active(accounttest.EngineRefused, accounttest.EngineRefused), byDefault, 2 * time.Hour,
			onlyPeople(lockout.DenyHeldForPerson, 0),
		},
		"active again, spent on no answer": {
			active(accounttest.EngineUnanswered, accounttest.EngineUnanswered), byDefault, 2 * time.Hour,
			[2]lockout.Decision{
				{Denial: lockout.DenyUnansweredTooOften, Until: accounttest.Start.Add(4 * time.Hour)}, {ChargeTo: lockout.ByOperator, PingFirst: true},
			},
		},
		"no evidence: the hold runs": {
			after(accounttest.Counted(1), accounttest.EngineRefused), byDefault, time.Minute,
			onlyPeople(lockout.DenyHeld, 24*time.Hour),
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for i, by := range []lockout.Initiator{lockout.ByEngine, lockout.ByOperator} {
				if got := lockout.Allow(tt.ledger, tt.policy, by, accounttest.Start.Add(tt.after)); got != tt.want[i] {
					t.Errorf("%s: got %+v, want %+v", by, got, tt.want[i])
				}
			}
		})
	}
}

// For every threshold and count, a login is denied as the last attempt exactly if one more refusal would lock the account.
func TestLastAttemptBeforeLockIsDenied(t *testing.T) {
	t.Parallel()
	for _, lockAfter := range []int{0, 1, 2, 3, 5, 10} {
		for attempts := range 12 {
			for own := range 3 { // logins refused or unanswered since the lookup
				l := accounttest.See(lockout.Ledger{}, withLockThreshold(attempts, lockAfter), accounttest.Start)
				for i := range own {
					l = l.WithCharge(lockout.Charge{ID: fmt.Sprint(i), By: lockout.ByEngine, Time: accounttest.Start, SendDeadline: accounttest.Start})
				}

				bars := lockAfter > 0 && attempts+own+1 >= lockAfter
				for _, by := range []lockout.Initiator{lockout.ByEngine, lockout.ByOperator} {
					got := lockout.Allow(l, defaultLimits, by, accounttest.Start.Add(time.Hour))
					if (got.Denial == lockout.DenyLastAttempt) != bars {
						t.Errorf("%d of %d and %d own: the guard tells the %s %q", attempts, lockAfter, own, by, got.Denial)
					}
				}

				left, known := l.AttemptsBeforeLockout()
				if known != (lockAfter > 0) || known && left != max(0, lockAfter-attempts-own) {
					t.Errorf("%d of %d and %d own: %d left, known: %v", attempts, lockAfter, own, left, known)
				}
			}
		}
	}
}

// The directory's count includes the logins charged before the lookup, so only later ones are subtracted.
func TestAttemptsLeftCountsOwnChargesOnce(t *testing.T) {
	t.Parallel()
	l := accounttest.See(accounttest.Spent(accounttest.EngineRefused, accounttest.OperatorRefused), accounttest.Counted(2), accounttest.Start)
	if left, _ := l.AttemptsBeforeLockout(); left != 3 {
		t.Errorf("2 of 5, both the engine's own: %d left", left)
	}

	now := accounttest.Start.Add(time.Minute)
	c := lockout.Charge{ID: "x", By: lockout.ByOperator, Time: now, SendDeadline: now.Add(time.Second)}
	l = l.WithCharge(c)
	if left, _ := l.AttemptsBeforeLockout(); left != 2 {
		t.Errorf("with one under way: %d left", left)
	}
	if left, _ := l.WithoutCharge("x").AttemptsBeforeLockout(); left != 3 {
		t.Errorf("with that refunded: %d left", left)
	}
	if left, _ := l.AfterFailedLogin(c, lockout.ChargeRefused, now).AttemptsBeforeLockout(); left != 2 {
		t.Errorf("with that refused: %d left", left)
	}
}

func TestHoldOfLockedAndUnlockedAccount(t *testing.T) {
	t.Parallel()
	p, now := defaultLimits, accounttest.Start.Add(time.Minute)
	hold := lockout.HoldOf(accounttest.See(accounttest.Spent(), accounttest.LockedView(), accounttest.Start), p, now)
	if !hold.Held || !hold.Until.IsZero() || !hold.FirstFailedLoginAt.IsZero() {
		t.Errorf("locked: %+v", hold)
	}

	locked := accounttest.See(accounttest.Spent(accounttest.EngineRefused), accounttest.LockedView(), accounttest.Start)
	l := accounttest.See(locked, accounttest.Counted(1), now)
	want := lockout.Hold{Held: true, FirstFailedLoginAt: accounttest.Start, Until: now.Add(p.UnlockDelay), RefusedLogins: 1}
	if diff := cmp.Diff(want, lockout.HoldOf(l, p, now)); diff != "" {
		t.Errorf("hold after an unlock (-want +got):\n%s", diff)
	}

	if hold := lockout.HoldOf(accounttest.Spent(accounttest.EnginePending), p, accounttest.Start); hold.Held {
		t.Errorf("with a login under way: %+v", hold)
	}
}

// A login after an unlock uses up the retry, whether it is refused or unanswered.
func TestUnlockAllowsOneLogin(t *testing.T) {
	t.Parallel()
	p, now := defaultLimits, accounttest.Start.Add(3*time.Hour)
	inactive := accounttest.See(accounttest.Spent(accounttest.EngineRefused), accounttest.Uncounted(oracle.No), accounttest.Start)

	active := accounttest.See(inactive, accounttest.Uncounted(oracle.Yes), accounttest.Start.Add(time.Hour))
	c := lockout.Charge{ID: "x", By: lockout.ByEngine, Time: now, SendDeadline: now.Add(time.Second)}
	for _, state := range []lockout.ChargeState{lockout.ChargeRefused, lockout.ChargeUnanswered} {
		l := active.WithCharge(c).AfterFailedLogin(c, state, now)
		if !l.UnblockedAt.IsZero() || lockout.Allow(l, p, lockout.ByEngine, now.Add(time.Hour)).Denial == lockout.Allowed {
			t.Errorf("%s: %+v", state, l)
		}
	}

	if l := active.WithCharge(c).WithoutCharge("x"); l.UnblockedAt.IsZero() {
		t.Error("a login that was never sent uses the unlock up")
	}
}

func TestOnlyCountedRefusalLiftsLimitInARow(t *testing.T) {
	t.Parallel()
	refused := accounttest.OperatorRefused
	now := accounttest.Start.Add(2 * time.Hour)
	l := accounttest.See(accounttest.Spent(refused, refused, refused, refused), withLockThreshold(4, 10), now)
	for counted, want := range map[bool]lockout.Denial{false: lockout.DenyRefusedInARow, true: lockout.Allowed} {
		l.DirectoryCountedRefusal = counted
		if got := lockout.Allow(l, defaultLimits, lockout.ByOperator, now).Denial; got != want {
			t.Errorf("counted is %t: got %q, want %q", counted, got, want)
		}
	}
}
