package lockout_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
)

func TestWithReaderReport(t *testing.T) {
	t.Parallel()
	two := lockout.Ledger{ReaderFailures: 2}
	test := lockout.ReaderReport{FailedLogins: 3, ReaderTestLoginRefused: true}

	for name, tt := range map[string]struct {
		before   lockout.Ledger
		report   lockout.ReaderReport
		failures int
		charges  string
		changed  bool
	}{
		"a lower count":          {two, lockout.ReaderReport{FailedLogins: 1}, 2, "", false},
		"a very high count":      {two, lockout.ReaderReport{FailedLogins: 50}, 3, "", true},
		"a refused test":         {two, test, 2, "x", true},
		"a test after two fails": {accounttest.HeldTwice, test, 3, "ab", true},
	} {
		l, changed := tt.before.WithReaderReport(tt.report, lockout.Subject{}, "x", accounttest.Start)
		if ids := accounttest.ChargeIDs(l); l.ReaderFailures != tt.failures || ids != tt.charges || changed != tt.changed {
			t.Errorf("%s: got %d failures, charges %q and %t, want %d, %q and %t",
				name, l.ReaderFailures, ids, changed, tt.failures, tt.charges, tt.changed)
		}
	}
}

func TestReaderLoginRemovesEarlierCharges(t *testing.T) {
	t.Parallel()
	login := accounttest.Start
	charge := func(id string, state lockout.ChargeState) lockout.Charge {
		return lockout.Charge{ID: id, State: state, Time: login.Add(-time.Minute)}
	}
	mistyped, token, later := charge("m", lockout.ChargeRefused), charge("t", lockout.ChargeRefused), charge("l", lockout.ChargeUnanswered)
	mistyped.OtherPassword = true
	token.OtherPassword, token.Token = true, true
	later.Time = login.Add(time.Second)
	before := lockout.Ledger{
		ReaderFailures: 2,
		Charges: []lockout.Charge{
			charge("u", lockout.ChargeUnanswered), mistyped, charge("r", lockout.ChargeRefused), token, charge("p", lockout.ChargePending), later,
		},
	}

	after, changed := before.AfterReaderLogin(login)

	if ids := accounttest.ChargeIDs(after); ids != "rtpl" || after.ReaderFailures != 0 || !changed {
		t.Errorf("got the charges %q, %d failures of readers and %t, want rtpl, 0 and true", ids, after.ReaderFailures, changed)
	}
	if _, changed := after.AfterReaderLogin(login); changed {
		t.Error("a repeated report has changed the ledger")
	}
}

func TestAllowAfterReadersFailed(t *testing.T) {
	t.Parallel()
	now := accounttest.Start.Add(48 * time.Hour) // after any ordinary hold
	lost := accounttest.Spent(accounttest.EngineUnanswered)
	released := accounttest.Spent(accounttest.EngineRefused, accounttest.OperatorRefused)
	released.UnblockedAt = accounttest.Start.Add(time.Hour)
	const allowed, spare, nobody = lockout.Allowed, lockout.DenyHeldForPerson, lockout.DenyRefusedInARow

	for name, tt := range map[string]struct {
		ledger                     lockout.Ledger
		readers                    int
		engine, settling, operator lockout.Denial
	}{
		"two, and no check yet":   {lockout.Ledger{}, 2, allowed, allowed, allowed},
		"three, and no check yet": {lockout.Ledger{}, 3, allowed, allowed, allowed},
		"two with a check":        {accounttest.HeldOnce, 1, allowed, allowed, allowed},
		"three with a check":      {accounttest.HeldOnce, 2, spare, allowed, allowed},
		"three with a lost check": {lost, 2, lockout.DenyUnansweredTooOften, allowed, allowed},
		"three with a release":    {released, 1, allowed, allowed, allowed},
		"four with a check":       {accounttest.HeldOnce, 3, nobody, nobody, nobody},
		"four with a lost check":  {lost, 3, nobody, nobody, nobody},
		"four with a release":     {released, 2, nobody, nobody, nobody},
		"five":                    {released, 3, nobody, nobody, nobody},
	} {
		tt.ledger.ReaderFailures = tt.readers
		for by, want := range map[lockout.Initiator]lockout.Denial{
			lockout.ByEngine:   tt.engine,
			lockout.BySettling: tt.settling,
			lockout.ByOperator: tt.operator,
		} {
			if got := lockout.Allow(tt.ledger, defaultLimits, by, now).Denial; got != want {
				t.Errorf("%s, by %s: got %q, want %q", name, by, got, want)
			}
		}
		if got := lockout.Allow(tt.ledger.AfterCountReset(defaultLimits, now), defaultLimits, lockout.ByOperator, now).Denial; got != allowed {
			t.Errorf("%s, after a reset: got %q, want a login", name, got)
		}
	}
}

func TestFailuresOfReadersOutlastAMoveAndADeletion(t *testing.T) {
	t.Parallel()
	old := lockout.Ledger{ReaderFailures: 2}
	if moved := (lockout.Ledger{}).WithChargesOf(old); moved.FailedLogins() != 2 || old.Empty() {
		t.Errorf("got a count of %d at the new address, and Empty is %t, want 2 and false", moved.FailedLogins(), old.Empty())
	}
}
