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
		"cleared":                {two, lockout.ReaderReport{LoginAcceptedAgain: true}, 0, "", true},
		"nothing to clear":       {lockout.Ledger{}, lockout.ReaderReport{LoginAcceptedAgain: true}, 0, "", false},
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

func TestAllowAfterReadersFailed(t *testing.T) {
	t.Parallel()
	now := accounttest.Start.Add(48 * time.Hour) // after any ordinary hold
	five := accounttest.Spent(accounttest.EngineRefused, accounttest.OperatorRefused)
	counted := accounttest.HeldOnce
	counted.DirectoryCountedRefusal = true
	released := five
	released.UnblockedAt = accounttest.Start.Add(time.Hour)

	for name, tt := range map[string]struct {
		ledger           lockout.Ledger // readers add three failures
		engine, settling lockout.Denial
	}{
		"three in all":          {lockout.Ledger{}, lockout.Allowed, lockout.Allowed},
		"four, one refused":     {accounttest.HeldOnce, lockout.DenyHeldForPerson, lockout.Allowed},
		"four, one unanswered":  {accounttest.Spent(accounttest.EngineUnanswered), lockout.DenyUnansweredTooOften, lockout.DenyUnansweredTooOften},
		"four, which it counts": {counted, lockout.Allowed, lockout.Allowed},
		"five":                  {five, lockout.DenyHeldForPerson, lockout.DenyHeldForPerson},
		"five, then a release":  {released, lockout.DenyHeldForPerson, lockout.DenyHeldForPerson},
	} {
		tt.ledger.ReaderFailures = 3
		for by, want := range map[lockout.Initiator]lockout.Denial{
			lockout.ByEngine:   tt.engine,
			lockout.BySettling: tt.settling,
			lockout.ByOperator: lockout.Allowed,
		} {
			if got := lockout.Allow(tt.ledger, defaultLimits, by, now).Denial; got != want {
				t.Errorf("%s, by %s: got %q, want %q", name, by, got, want)
			}
		}
	}
}

func TestReleaseKeepsTheLastAttempt(t *testing.T) {
	t.Parallel()
	now := accounttest.Start.Add(48 * time.Hour)
	five := accounttest.Spent(accounttest.EngineUnanswered, accounttest.OperatorRefused)

	for name, tt := range map[string]struct {
		ledger  lockout.Ledger
		readers int
		want    lockout.Denial
	}{
		"three":               {accounttest.HeldOnce, 2, lockout.Allowed},
		"four":                {accounttest.HeldOnce, 3, lockout.DenyRefusedInARow},
		"five":                {five, 3, lockout.DenyRefusedInARow},
		"four, but none seen": {accounttest.Spent(accounttest.EngineUnanswered), 3, lockout.Allowed},
	} {
		tt.ledger.ReaderFailures = tt.readers
		if got := lockout.Allow(tt.ledger, defaultLimits, lockout.ByRelease, now).Denial; got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
		if got := lockout.Allow(tt.ledger.AfterCountReset(defaultLimits, now), defaultLimits, lockout.ByRelease, now).Denial; got != lockout.Allowed {
			t.Errorf("%s, after a reset: got %q, want a login", name, got)
		}
	}
}
