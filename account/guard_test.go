package account_test

import (
	"fmt"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func TestAllow(t *testing.T) {
	t.Parallel()
	var (
		engineRefused    = account.Charge{By: account.ByEngine, State: account.ChargeRefused}
		engineUnanswered = account.Charge{By: account.ByEngine, State: account.ChargeUnanswered}
		enginePending    = account.Charge{By: account.ByEngine, State: account.ChargePending}
		otherRefused     = account.Charge{By: account.ByPerson, State: account.ChargeRefused, Other: true}
		personRefused    = account.Charge{By: account.ByPerson, State: account.ChargeRefused}
	)
	oneTry := account.DefaultPolicy()
	oneTry.LoginFailureBudget = 1
	noSecondTry := account.DefaultPolicy()
	noSecondTry.HoldPeriod = 0
	longWindow := account.DefaultPolicy()
	longWindow.OperatorLoginWindow = 3 * time.Hour
	byDefault := account.DefaultPolicy()

	tests := map[string]struct {
		ledger account.Ledger
		policy account.Policy
		by     account.Initiator
		after  time.Duration // since the last login
		want   account.Decision
	}{
		"a clean ledger lets the engine log in": {
			policy: byDefault, by: account.ByEngine, want: account.Decision{By: account.ByEngine},
		},
		"one refusal starts the hold": {
			ledger: accounttest.Spent(engineRefused), policy: byDefault, by: account.ByEngine, after: time.Minute,
			want: account.Decision{Denial: account.DenyHeld, Until: accounttest.Start.Add(24 * time.Hour)},
		},
		"the hold ends with one second try": {
			ledger: accounttest.Spent(engineRefused), policy: byDefault, by: account.ByEngine, after: 24 * time.Hour,
			want: account.Decision{By: account.ByEngine},
		},
		"a hold period of 0 has no second try": {
			ledger: accounttest.Spent(engineRefused), policy: noSecondTry, by: account.ByEngine, after: 1000 * time.Hour,
			want: account.Decision{Denial: account.DenyWaits},
		},
		"two refusals spend the engine's budget for ever": {
			ledger: accounttest.Spent(engineRefused, engineRefused), policy: byDefault, by: account.ByEngine, after: 10000 * time.Hour,
			want: account.Decision{Denial: account.DenyWaits},
		},
		"a budget of one is spent by one refusal": {
			ledger: accounttest.Spent(engineRefused), policy: oneTry, by: account.ByEngine, after: 10000 * time.Hour,
			want: account.Decision{Denial: account.DenyWaits},
		},
		"a person may go past the hold": {
			ledger: accounttest.Spent(engineRefused), policy: byDefault, by: account.ByPerson, after: time.Minute,
			want: account.Decision{By: account.ByPerson},
		},
		"a person's refusal holds the engine too": {
			ledger: accounttest.Spent(personRefused), policy: byDefault, by: account.ByEngine, after: time.Minute,
			want: account.Decision{Denial: account.DenyHeld, Until: accounttest.Start.Add(24 * time.Hour)},
		},
		"people have a budget too": {
			ledger: accounttest.Spent(personRefused, personRefused), policy: longWindow, by: account.ByPerson, after: time.Minute,
			want: account.Decision{Denial: account.DenyPeopleBudget, Until: accounttest.Start.Add(-time.Hour).Add(3 * time.Hour)},
		},
		"the window slides: the oldest leaves first": {
			ledger: accounttest.Spent(personRefused, personRefused), policy: longWindow, by: account.ByPerson, after: 2 * time.Hour,
			want: account.Decision{By: account.ByPerson},
		},
		"an unanswered login is followed by a ping": {
			ledger: accounttest.Spent(engineUnanswered), policy: byDefault, by: account.ByEngine, after: time.Minute,
			want: account.Decision{By: account.ByEngine, Ping: true},
		},
		"unanswered logins spend the budget and wait for a person": {
			ledger: accounttest.Spent(engineUnanswered, engineUnanswered), policy: byDefault, by: account.ByEngine, after: 10000 * time.Hour,
			want: account.Decision{Denial: account.DenyUnanswered},
		},
		"one refused and one unanswered spend it as well": {
			ledger: accounttest.Spent(engineRefused, engineUnanswered), policy: byDefault, by: account.ByEngine, after: 10000 * time.Hour,
			want: account.Decision{Denial: account.DenyUnanswered},
		},
		"a login under way lets no other begin": {
			ledger: accounttest.Spent(enginePending), policy: byDefault, by: account.ByPerson, after: 34 * time.Second,
			want: account.Decision{Denial: account.DenyInFlight, Until: accounttest.Start.Add(35 * time.Second)},
		},
		"a login whose process died counts as unanswered": {
			ledger: accounttest.Spent(enginePending), policy: byDefault, by: account.ByEngine, after: 35 * time.Second,
			want: account.Decision{By: account.ByEngine, Ping: true},
		},
		"two crashes close the guard": {
			ledger: accounttest.Spent(enginePending, enginePending), policy: byDefault, by: account.ByEngine, after: time.Hour,
			want: account.Decision{Denial: account.DenyUnanswered},
		},
		"a new password may be tried once, on a person's budget": {
			ledger: accounttest.Spent(engineRefused, engineRefused).PasswordWritten("", byDefault, accounttest.Start),
			policy: byDefault, by: account.ByEngine, after: time.Minute,
			want: account.Decision{By: account.ByPerson},
		},
		"a new password is not tried beyond that budget": {
			ledger: accounttest.Spent(engineRefused, personRefused, personRefused).
				PasswordWritten("", longWindow, accounttest.Start),
			policy: longWindow, by: account.ByEngine, after: time.Minute,
			want: account.Decision{Denial: account.DenyPeopleBudget, Until: accounttest.Start.Add(-time.Hour).Add(3 * time.Hour)},
		},
		"a refusal of another password does not hold the stored one": {
			ledger: accounttest.Spent(otherRefused), policy: byDefault, by: account.ByEngine, after: time.Minute,
			want: account.Decision{By: account.ByEngine},
		},
		"a refusal of another password does not end the stored one's hold": {
			ledger: accounttest.Spent(engineRefused, otherRefused), policy: byDefault, by: account.ByEngine, after: 22 * time.Hour,
			want: account.Decision{Denial: account.DenyHeld, Until: accounttest.Start.Add(23 * time.Hour)},
		},
		"people's budget is restored after a window": {
			ledger: accounttest.Spent(otherRefused, otherRefused, otherRefused), policy: byDefault, by: account.ByPerson, after: time.Hour,
			want: account.Decision{By: account.ByPerson},
		},
		"four refusals in a row deny a person": {
			ledger: accounttest.Spent(otherRefused, otherRefused, otherRefused, otherRefused), policy: byDefault, by: account.ByPerson, after: 1000 * time.Hour,
			want: account.Decision{Denial: account.DenyInARow},
		},
		"four refusals in a row deny the engine": {
			ledger: accounttest.Spent(engineRefused, otherRefused, otherRefused, otherRefused), policy: byDefault,
			by: account.BySettling, after: 1000 * time.Hour,
			want: account.Decision{Denial: account.DenyInARow},
		},
		"a charge of a clock that was years ahead bars nobody": {
			ledger: account.Ledger{Charges: []account.Charge{{
				By: account.ByEngine, State: account.ChargePending, Time: accounttest.Start.Add(5 * 8760 * time.Hour),
				Deadline: accounttest.Start.Add(5*8760*time.Hour + time.Minute),
			}}},
			policy: byDefault, by: account.ByPerson, want: account.Decision{By: account.ByPerson, Ping: true},
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if got := account.Allow(tt.ledger, tt.policy, tt.by, accounttest.Start.Add(tt.after)); got != tt.want {
				t.Errorf("got %+v, want %+v", got, tt.want)
			}
		})
	}
}

func TestNewPasswordIsTriedOnlyOnce(t *testing.T) {
	t.Parallel()
	refused := account.Charge{By: account.ByEngine, State: account.ChargeRefused}
	l := accounttest.Spent(refused, refused).PasswordWritten("", account.DefaultPolicy(), accounttest.Start)
	now := accounttest.Start.Add(time.Minute)
	c := account.Charge{ID: "x", By: account.ByPerson, Time: now, Deadline: now.Add(time.Second)}
	l = l.Charged(c).Failed(c, account.ChargeRefused, now)
	if got := account.Allow(l, account.DefaultPolicy(), account.ByEngine, now.Add(time.Minute)); got.Denial != account.DenyWaits {
		t.Errorf("after its refusal the guard says %+v", got)
	}
}

func TestOnlyAcceptedLoginClearsCharges(t *testing.T) {
	t.Parallel()
	refused := account.Charge{By: account.ByEngine, State: account.ChargeRefused}
	l := accounttest.Spent(refused, refused)
	if hold := account.HoldOf(l, account.DefaultPolicy(), accounttest.Start.Add(100000*time.Hour)); !hold.Held || hold.Refused != 2 || !hold.Until.IsZero() {
		t.Errorf("years later the hold is %+v", hold)
	}
	if hold := account.HoldOf(l.Accepted(), account.DefaultPolicy(), accounttest.Start); hold != (account.Hold{}) {
		t.Errorf("after an accepted login the hold is %+v", hold)
	}
	if got := l.Accepted(); len(got.Charges) != 0 || got.Ping || got.NewPassword {
		t.Errorf("an accepted login leaves %+v", got)
	}
}

func TestRefundKeepsOtherCharges(t *testing.T) {
	t.Parallel()
	refused := account.Charge{By: account.ByEngine, State: account.ChargeRefused}
	before := accounttest.Spent(refused)
	after := before.Charged(account.Charge{ID: "x", By: account.ByEngine, Time: accounttest.Start, Deadline: accounttest.Start.Add(time.Second)}).Refunded("x")
	if len(after.Charges) != 1 || after.Charges[0].ID != "a" || len(before.Charges) != 1 {
		t.Errorf("refunded: %+v, before: %+v", after, before)
	}
}

// In any order of events, the engine alone never causes more refused or unanswered logins in a row than its budget, and operators
// never cause more than theirs within a window.
func TestBudgetsHoldInEveryOrder(t *testing.T) {
	t.Parallel()
	p := account.DefaultPolicy()
	p.HoldPeriod = time.Hour
	steps := []func(account.Ledger, account.Charge) account.Ledger{
		func(l account.Ledger, c account.Charge) account.Ledger {
			return l.Failed(c, account.ChargeRefused, c.Time)
		},
		func(l account.Ledger, c account.Charge) account.Ledger {
			return l.Failed(c, account.ChargeUnanswered, c.Time)
		},
		func(l account.Ledger, _ account.Charge) account.Ledger { return l }, // the process died
		func(l account.Ledger, c account.Charge) account.Ledger { return l.Refunded(c.ID) },
	}
	var walk func(l account.Ledger, now time.Time, depth, engine int, people []time.Time)
	walk = func(l account.Ledger, now time.Time, depth, engine int, people []time.Time) {
		if engine > p.LoginFailureBudget {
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
		for _, by := range []account.Initiator{account.ByEngine, account.ByPerson} {
			for _, wait := range []time.Duration{40 * time.Second, 61 * time.Minute} {
				at := now.Add(wait)
				decision := account.Allow(l, p, by, at)
				if decision.Denial != account.Allowed {
					continue
				}
				for i, outcome := range steps {
					c := account.Charge{ID: at.String(), By: decision.By, Time: at, Deadline: at.Add(30 * time.Second)}
					next := outcome(l.Charged(c), c)
					spentByEngine, spentByPeople := engine, people
					if i < 3 && decision.By == account.ByEngine {
						spentByEngine++
					}
					if i < 3 && decision.By == account.ByPerson {
						spentByPeople = append(append([]time.Time{}, people...), at)
					}
					walk(next, at, depth-1, spentByEngine, spentByPeople)
					if i < 3 {
						walk(next.PasswordWritten("", p, at), at, depth-1, spentByEngine, spentByPeople)
					}
				}
			}
		}
	}
	walk(account.Ledger{}, accounttest.Start, 4, 0, nil)
}

// withLockThreshold returns the status of a user with the given failed logins, whose account locks after lockAfter.
func withLockThreshold(attempts, lockAfter int) oracle.UserStatus {
	return accounttest.With(accounttest.Counted(attempts), func(v *oracle.UserStatus) { v.Rules.LockAfter = &lockAfter })
}

func TestAllowByEvidence(t *testing.T) {
	t.Parallel()
	byDefault, noDelay, noSecondTry := account.DefaultPolicy(), account.DefaultPolicy(), account.DefaultPolicy()
	noDelay.UnlockDelay, noSecondTry.HoldPeriod = 0, 0
	soon := accounttest.Start.Add(10 * time.Second) // past the margin of the last login
	after := func(v oracle.UserStatus, charges ...account.Charge) account.Ledger {
		return accounttest.See(accounttest.Spent(charges...), v, soon)
	}
	inactive := accounttest.With(accounttest.Counted(0), func(v *oracle.UserStatus) { v.Active = oracle.No })
	unlocked := func(charges ...account.Charge) account.Ledger {
		return accounttest.See(after(accounttest.LockedView(), charges...), accounttest.Counted(0), accounttest.Start.Add(time.Hour))
	}
	active := func(charges ...account.Charge) account.Ledger {
		return accounttest.See(after(accounttest.Uncounted(oracle.No), charges...), accounttest.Uncounted(oracle.Yes), accounttest.Start.Add(time.Hour))
	}
	written := func(l account.Ledger) account.Ledger { return l.PasswordWritten("new", byDefault, accounttest.Start) }
	nobody := func(d account.Denial) [2]account.Decision { return [2]account.Decision{{Denial: d}, {Denial: d}} }
	byPerson := account.Decision{By: account.ByPerson}
	both := [2]account.Decision{{By: account.ByEngine}, byPerson}
	onlyPeople := func(d account.Denial, until time.Duration) [2]account.Decision {
		denied := account.Decision{Denial: d}
		if until > 0 {
			denied.Until = accounttest.Start.Add(until)
		}
		return [2]account.Decision{denied, byPerson}
	}

	tests := map[string]struct {
		ledger account.Ledger
		policy account.Policy
		after  time.Duration // since start
		want   [2]account.Decision
	}{
		"nothing wrong": {after(accounttest.Counted(0)), byDefault, time.Minute, both},
		"locked":        {after(accounttest.LockedView()), byDefault, time.Minute, nobody(account.DenyLocked)},
		"locked, whatever it counts": {
			after(accounttest.With(accounttest.LockedView(), func(v *oracle.UserStatus) { v.LoginAttempts = nil })), byDefault,
			time.Minute, nobody(account.DenyLocked),
		},
		"locked, and another password was written": {
			written(after(accounttest.LockedView(), accounttest.EngineRefused)), byDefault, time.Minute,
			nobody(account.DenyLocked),
		},
		"locked, and a login was accepted":  {after(accounttest.LockedView()).Accepted(), byDefault, time.Minute, both},
		"locked for years":                  {after(accounttest.LockedView()), byDefault, 50000 * time.Hour, nobody(account.DenyLocked)},
		"whether it is locked is not known": {after(accounttest.Uncounted(oracle.Yes)), byDefault, time.Minute, both},
		"one more refusal would lock":       {after(accounttest.Counted(4)), byDefault, time.Minute, nobody(account.DenyLastAttempt)},
		"two more refusals would lock":      {after(accounttest.Counted(3)), byDefault, time.Minute, both},
		"more than would lock":              {after(accounttest.Counted(7)), byDefault, time.Minute, nobody(account.DenyLastAttempt)},
		"one more would, and the hold runs": {
			after(accounttest.Counted(4), accounttest.EngineRefused), byDefault, time.Minute, nobody(account.DenyLastAttempt),
		},
		"one more would, and a password was written": {
			written(after(accounttest.Counted(4), accounttest.EngineRefused)), byDefault, time.Minute, [2]account.Decision{byPerson, byPerson},
		},
		"inactive, and nothing was refused": {after(inactive), byDefault, time.Minute, onlyPeople(account.DenyUnable, 0)},
		"inactive, and a password was written": {
			accounttest.See(written(after(inactive, accounttest.EngineRefused)), inactive, soon), byDefault, time.Minute,
			onlyPeople(account.DenyUnable, 0),
		},
		"expired, and logins are accepted": {after(accounttest.ExpiredView), byDefault, time.Minute, both},
		"expired, and refused": {
			after(accounttest.ExpiredView, accounttest.EngineRefused), byDefault, 48 * time.Hour,
			onlyPeople(account.DenyUnable, 0),
		},
		"must change, and refused": {
			after(accounttest.MustChangeView, accounttest.EngineRefused), byDefault, 48 * time.Hour,
			onlyPeople(account.DenyUnable, 0),
		},
		"no such user, and refused": {
			after(accounttest.NoUserView, accounttest.EngineRefused), byDefault, 48 * time.Hour,
			onlyPeople(account.DenyUnable, 0),
		},
		"no such user, and nothing refused": {after(accounttest.NoUserView), byDefault, time.Minute, both},
		"no such user, and not answered": {
			after(accounttest.NoUserView, accounttest.EngineUnanswered), byDefault, time.Minute,
			[2]account.Decision{{By: account.ByEngine, Ping: true}, {By: account.ByPerson, Ping: true}},
		},
		"unlocked": {
			unlocked(accounttest.EngineRefused, accounttest.EngineRefused), byDefault, 2*time.Hour - 1,
			onlyPeople(account.DenyUnlocked, 2*time.Hour),
		},
		"unlocked, the delay is over":         {unlocked(accounttest.EngineRefused, accounttest.EngineRefused), byDefault, 2 * time.Hour, both},
		"unlocked, and no delay":              {unlocked(accounttest.EngineRefused), noDelay, time.Hour, both},
		"unlocked, and nothing was charged":   {unlocked(), byDefault, 2*time.Hour - 1, onlyPeople(account.DenyUnlocked, 2*time.Hour)},
		"unlocked, and no second try by time": {unlocked(accounttest.EngineRefused), noSecondTry, 2 * time.Hour, both},
		"active again":                        {active(accounttest.EngineRefused), byDefault, 2*time.Hour - 1, onlyPeople(account.DenyUnlocked, 2*time.Hour)},
		"active again, the delay is over":     {active(accounttest.EngineRefused), byDefault, 2 * time.Hour, both},
		"active again, no second try by time": {active(accounttest.EngineRefused), noSecondTry, 2 * time.Hour, both},
		"active again, the budget is spent": {
			active(accounttest.EngineRefused, accounttest.EngineRefused), byDefault, 2 * time.Hour,
			onlyPeople(account.DenyWaits, 0),
		},
		"active again, spent on no answer": {
			active(accounttest.EngineUnanswered, accounttest.EngineUnanswered), byDefault, 2 * time.Hour,
			[2]account.Decision{{Denial: account.DenyUnanswered}, {By: account.ByPerson, Ping: true}},
		},
		"no evidence: the hold runs": {
			after(accounttest.Counted(1), accounttest.EngineRefused), byDefault, time.Minute,
			onlyPeople(account.DenyHeld, 24*time.Hour),
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for i, by := range []account.Initiator{account.ByEngine, account.ByPerson} {
				if got := account.Allow(tt.ledger, tt.policy, by, accounttest.Start.Add(tt.after)); got != tt.want[i] {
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
				l := accounttest.See(account.Ledger{}, withLockThreshold(attempts, lockAfter), accounttest.Start)
				for i := range own {
					l = l.Charged(account.Charge{ID: fmt.Sprint(i), By: account.ByEngine, Time: accounttest.Start, Deadline: accounttest.Start})
				}
				bars := lockAfter > 0 && attempts+own+1 >= lockAfter
				for _, by := range []account.Initiator{account.ByEngine, account.ByPerson} {
					got := account.Allow(l, account.DefaultPolicy(), by, accounttest.Start.Add(time.Hour))
					if (got.Denial == account.DenyLastAttempt) != bars {
						t.Errorf("%d of %d and %d own: the guard tells the %s %q", attempts, lockAfter, own, by, got.Denial)
					}
				}
				one := account.Snapshot{Ledger: l}
				left, known := one.AttemptsLeft()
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
	l := accounttest.See(accounttest.Spent(accounttest.EngineRefused, accounttest.PersonRefused), accounttest.Counted(2), accounttest.Start)
	if left, _ := (account.Snapshot{Ledger: l}).AttemptsLeft(); left != 3 {
		t.Errorf("2 of 5, both the engine's own: %d left", left)
	}
	now := accounttest.Start.Add(time.Minute)
	c := account.Charge{ID: "x", By: account.ByPerson, Time: now, Deadline: now.Add(time.Second)}
	l = l.Charged(c)
	if left, _ := (account.Snapshot{Ledger: l}).AttemptsLeft(); left != 2 {
		t.Errorf("with one under way: %d left", left)
	}
	if left, _ := (account.Snapshot{Ledger: l.Refunded("x")}).AttemptsLeft(); left != 3 {
		t.Errorf("with that refunded: %d left", left)
	}
	if left, _ := (account.Snapshot{Ledger: l.Failed(c, account.ChargeRefused, now)}).AttemptsLeft(); left != 2 {
		t.Errorf("with that refused: %d left", left)
	}
}

func TestHoldOfLockedAndUnlockedAccount(t *testing.T) {
	t.Parallel()
	p, now := account.DefaultPolicy(), accounttest.Start.Add(time.Minute)
	hold := account.HoldOf(accounttest.See(accounttest.Spent(), accounttest.LockedView(), accounttest.Start), p, now)
	if !hold.Held || !hold.Until.IsZero() || !hold.Since.IsZero() {
		t.Errorf("locked: %+v", hold)
	}
	locked := accounttest.See(accounttest.Spent(accounttest.EngineRefused), accounttest.LockedView(), accounttest.Start)
	l := accounttest.See(locked, accounttest.Counted(1), now)
	if hold := account.HoldOf(l, p, now); !hold.Held || !hold.Until.Equal(now.Add(p.UnlockDelay)) || !hold.Since.Equal(accounttest.Start) || hold.Refused != 1 {
		t.Errorf("unlocked: %+v", hold)
	}
	if hold := account.HoldOf(accounttest.Spent(accounttest.EnginePending), p, accounttest.Start); hold.Held {
		t.Errorf("with a login under way: %+v", hold)
	}
}

// A login after an unlock uses up the retry, whether it is refused or unanswered.
func TestUnlockAllowsOneLogin(t *testing.T) {
	t.Parallel()
	p, now := account.DefaultPolicy(), accounttest.Start.Add(3*time.Hour)
	inactive := accounttest.See(accounttest.Spent(accounttest.EngineRefused), accounttest.Uncounted(oracle.No), accounttest.Start)
	active := accounttest.See(inactive, accounttest.Uncounted(oracle.Yes), accounttest.Start.Add(time.Hour))
	c := account.Charge{ID: "x", By: account.ByEngine, Time: now, Deadline: now.Add(time.Second)}
	for _, state := range []account.ChargeState{account.ChargeRefused, account.ChargeUnanswered} {
		l := active.Charged(c).Failed(c, state, now)
		if !l.Lifted.IsZero() || account.Allow(l, p, account.ByEngine, now.Add(time.Hour)).Denial == account.Allowed {
			t.Errorf("%s: %+v", state, l)
		}
	}
	if l := active.Charged(c).Refunded("x"); l.Lifted.IsZero() {
		t.Error("a login that was never sent uses the unlock up")
	}
}
