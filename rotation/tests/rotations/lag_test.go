package rotations_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// margin is what a lock is given beyond its length, because its domain's clock may be behind.
const margin = 5 * time.Minute

// lockedSince is what an identity domain shows of a lock that the engine takes for over after so long.
func lockedSince(at time.Time, lasts time.Duration) oracle.UserStatus {
	lasts -= margin
	return accounttest.With(accounttest.LockedView(), func(v *oracle.UserStatus) { v.LockedSince, v.Rules.LockDuration = at, &lasts })
}

// A domain may show a lock until somebody logs in: it is over at its date plus its length, and unlock_delay later one login
// tells whether it is.
func TestALockIsOverByItsDate(t *testing.T) {
	t.Parallel()
	p, later := account.DefaultPolicy(), func(d time.Duration) time.Time { return accounttest.Start.Add(d) }
	half := 30 * time.Minute
	shown := accounttest.See(accounttest.Spent(), lockedSince(accounttest.Start, half), later(time.Minute))
	waits := account.Decision{Denial: account.DenyUnlocked, Until: later(90 * time.Minute)}
	locked := account.Decision{Denial: account.DenyLocked}
	charge := account.Charge{ID: "x", By: account.ByEngine, Time: later(2 * time.Hour), Deadline: later(2 * time.Hour)}
	tried := shown.Charged(charge).Kept(charge, account.ChargeRefused, later(2*time.Hour))
	unanswered := shown.Charged(charge).Kept(charge, account.ChargeUnanswered, later(2*time.Hour))
	unreadable := accounttest.See(accounttest.Spent(), accounttest.With(accounttest.LockedView(), func(v *oracle.UserStatus) { v.LockedSince = accounttest.Start }), later(time.Minute))
	undated := accounttest.See(accounttest.Spent(), accounttest.With(accounttest.LockedView(), func(v *oracle.UserStatus) { v.LockedSince = time.Time{} }), later(time.Minute))
	spentBefore := accounttest.See(accounttest.Spent(accounttest.EngineRefused, accounttest.EngineRefused), lockedSince(accounttest.Start, half), later(time.Minute))
	for name, tt := range map[string]struct {
		ledger account.Ledger
		after  time.Duration
		engine account.Decision
		person account.Decision
	}{
		"before its end":                       {shown, half - 1, locked, locked},
		"at its end":                           {shown, half, waits, account.Decision{By: account.ByPerson}},
		"an unlock_delay later":                {shown, 90 * time.Minute, account.Decision{By: account.ByEngine}, account.Decision{By: account.ByPerson}},
		"that login was refused":               {tried, 300 * time.Hour, locked, locked},
		"that login was not answered":          {unanswered, 3 * time.Hour, account.Decision{By: account.ByEngine, Ping: true}, account.Decision{By: account.ByPerson, Ping: true}},
		"its length cannot be read: a day":     {unreadable, 25*time.Hour + margin - 1, account.Decision{Denial: account.DenyUnlocked, Until: later(25*time.Hour + margin)}, account.Decision{By: account.ByPerson}},
		"its length cannot be read, and later": {unreadable, 25*time.Hour + margin, account.Decision{By: account.ByEngine}, account.Decision{By: account.ByPerson}},
		"without a date it is never over":      {undated, 3000 * time.Hour, locked, locked},
		"the engine's budget was spent before": {spentBefore, 300 * time.Hour, account.Decision{Denial: account.DenyWaits}, account.Decision{By: account.ByPerson}},
	} {
		if got := account.Allow(tt.ledger, p, account.ByEngine, later(tt.after)); got != tt.engine {
			t.Errorf("%s: the engine is told %+v, want %+v", name, got, tt.engine)
		}
		if got := account.Allow(tt.ledger, p, account.ByPerson, later(tt.after)); got != tt.person {
			t.Errorf("%s: a person is told %+v, want %+v", name, got, tt.person)
		}
	}
	// That login lifted the lock: the unlock that shows now is not another one, which would be tried again.
	after := accounttest.See(tried, accounttest.Counted(1), later(2*time.Hour+time.Minute))
	if !after.Lifted.IsZero() || after.SeenLocked {
		t.Errorf("the login that lifted it is followed by another at %v", after.Lifted.Add(p.UnlockDelay))
	}
}

// What is shown changes when the lock is over, and says so.
func TestALockThatIsOverIsShownSo(t *testing.T) {
	t.Parallel()
	s := accounttest.Snapshot()
	accounttest.WithView(lockedSince(accounttest.Start, 2*time.Hour))(&s)
	before := account.Judge(s, accounttest.Start.Add(time.Hour))
	if before.State != account.StateLocked || !before.ChangesAt.Equal(accounttest.Start.Add(2*time.Hour)) || !strings.Contains(before.Message, "the lock ends on 2026-03-02T08:00:00Z") {
		t.Errorf("before: %+v", before)
	}
	after := account.Judge(s, accounttest.Start.Add(2*time.Hour))
	if after.Reason != account.ReasonUnlockedWaiting || !strings.Contains(after.Message, "logs in at 2026-03-02T09:00:00Z") || !strings.Contains(after.Message, "until the next login") {
		t.Errorf("after: %+v", after)
	}
}

// One 401 with the right password: an hour later the environment is well again, and one more login finds out, where a
// directory shows that the account can bear it.
func TestARefusalThatWasTheEnvironmentsFault(t *testing.T) {
	t.Parallel()
	p := account.DefaultPolicy()
	seenIt := func(attempts int, limit *int) account.Ledger {
		l := accounttest.Spent(accounttest.EngineRefused)
		l.DirectoryCountedRefusal = true
		return accounttest.See(l, accounttest.With(accounttest.Counted(attempts), func(v *oracle.UserStatus) { v.Rules.LockAfter = limit }), accounttest.Start.Add(time.Minute))
	}
	five, three, never := 5, 3, 0
	uncountedIt := seenIt(1, &five)
	uncountedIt.DirectoryCountedRefusal = false
	short := p
	short.HoldPeriod = 10 * time.Minute
	noSecond := p
	noSecond.HoldPeriod = 0
	for name, tt := range map[string]struct {
		ledger account.Ledger
		policy account.Policy
		want   time.Duration // until the next login; 0: none by itself
	}{
		"four of five are left":       {seenIt(1, &five), p, time.Hour},
		"it never locks":              {seenIt(1, &never), p, time.Hour},
		"others failed, too":          {seenIt(2, &five), p, 24 * time.Hour},
		"two of three are left":       {seenIt(1, &three), p, 24 * time.Hour},
		"how many is not known":       {seenIt(1, nil), p, 24 * time.Hour},
		"it did not count that one":   {uncountedIt, p, 24 * time.Hour},
		"no directory":                {accounttest.Spent(accounttest.EngineRefused), p, 24 * time.Hour},
		"the hold is shorter":         {seenIt(1, &five), short, 10 * time.Minute},
		"no second try by the policy": {seenIt(1, &five), noSecond, 0},
	} {
		hold := account.HoldOf(tt.ledger, tt.policy, accounttest.Start.Add(2*time.Minute))
		want := time.Time{}
		if tt.want > 0 {
			want = accounttest.Start.Add(tt.want)
		}
		if !hold.Held || !hold.Until.Equal(want) {
			t.Errorf("%s: held until %v, want %v", name, hold.Until, want)
		}
	}
}

// A release within the API's lag is no verdict on the new password of a rotation: it stays unverified, and is verified when
// that time is over.
func TestAReleaseWhileTheAPILagsEndsNoRotation(t *testing.T) {
	t.Parallel()
	for _, k := range []kind{overFusion, bySelf, pairOverDomain} {
		for _, served := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				alter := []func(*world){answering(lags)}
				if served {
					alter = append(alter, verifiedOnce)
				}
				w := newWorld(t, k, alter...)
				p := w.process()
				if outcome, err := p.rotate(account.ByEngine); err != nil || outcome.Error != account.NotProved {
					t.Fatalf("the rotation ended with %+v, %v", outcome, err)
				}
				time.Sleep(10 * time.Minute)
				if outcome, err := p.rotate(account.ByPerson); err != nil || outcome.Error != account.NotProved || w.credential().Progress.InPhase() != account.PhaseUnverified {
					t.Fatalf("%s: released too early it ended with %+v, %v: %s", k, outcome, err, w.inStore())
				}
				time.Sleep(time.Hour)
				if outcome, err := p.rotate(account.ByEngine); err != nil || outcome.Error != account.NoFailure || !w.isRight() {
					t.Errorf("%s: after the lag it ended with %+v, %v: %s", k, outcome, err, w.inStore())
				}
			})
		}
	}
}

// late is an environment that takes a password some seconds after it said that it is set.
var late = setAnswer{oracle.SetAccepted, 4 * time.Second, false}

var lateEnvironments = map[string]tale{
	"a person's first rotation": {
		kind: overDomain, by: account.ByPerson, alter: []func(*world){answering(late)},
		want: []string{
			`draw, store prepared, look, store sent, set new-1: accepted, look, login new-1: refused, look, look, login new-1: accepted, store idle (rotation done)`,
			`idle | API_GL new-1 was old`,
		},
	},
	"the engine's first rotation": {
		kind: overFusion, alter: []func(*world){answering(late)},
		want: []string{
			`draw, store prepared, look, look, login old: accepted, store sent, set new-1: accepted, look, login new-1: accepted, store idle (rotation done)`,
			`idle | API_GL new-1 was old`,
		},
	},
	"a user's that sets its own": {
		kind: bySelf, by: account.ByPerson, alter: []func(*world){answering(late)},
		want: []string{
			`draw, store prepared, login old: accepted, store sent, set new-1: accepted, login new-1: refused, login new-1: accepted, store idle (rotation done)`,
			`idle | API_GL new-1 was old`,
		},
	},
	"a directory's own user, each time": {
		kind: ofDirectory, by: account.ByPerson, alter: []func(*world){verifiedOnce, answering(late)},
		want: []string{
			`draw, store prepared, login old: accepted, store sent, set new-1: accepted, login new-1: refused, login new-1: accepted, store idle (rotation done)`,
			`idle | API_GL new-1 was old`,
		},
	},
	"a later one costs one refusal: applications already read the new one": {
		kind: overDomain, by: account.ByPerson, alter: []func(*world){verifiedOnce, answering(late)},
		want: []string{
			`draw, store prepared, look, store sent, set new-1: accepted, look, login new-1: refused, look, store unverified (rotation failed) -> not_proved`,
			`1h0m0s later: look, login new-1: accepted, store idle (rotation done)`,
			`idle | API_GL new-1 was old`,
		},
	},
	"with a budget of one it waits, and spends the login of the engine": {
		kind: overDomain, by: account.ByPerson, alter: []func(*world){
			answering(late), func(w *world) { w.EditPolicy(func(p *account.Policy) { p.OperatorLoginBudget = 1 }) },
		},
		want: []string{
			`draw, store prepared, look, store sent, set new-1: accepted, look, login new-1: accepted, store idle (rotation done)`,
			`idle | API_GL new-1 was old`,
		},
	},
}

func TestAnEnvironmentTakesThePasswordLate(t *testing.T) {
	t.Parallel()
	tellAll(t, lateEnvironments)
}
