package lockout_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
)

// Timestamps from a clock that was years ahead must neither block logins for years nor allow one at once.
func TestWithFutureTimesClamped(t *testing.T) {
	t.Parallel()
	p, ahead := defaultLimits, accounttest.Start.Add(5*8760*time.Hour)
	at := func(state lockout.ChargeState, by lockout.Initiator, when time.Time) lockout.Ledger {
		return lockout.Ledger{Charges: []lockout.Charge{{ID: "x", By: by, State: state, Time: when, SendDeadline: when.Add(30 * time.Second)}}}
	}

	tests := map[string]struct {
		ledger lockout.Ledger
		by     lockout.Initiator
		want   lockout.Decision // at start
	}{
		"a refusal: the hold starts again": {
			at(lockout.ChargeRefused, lockout.ByEngine, ahead), lockout.ByEngine,
			lockout.Decision{Denial: lockout.DenyHeld, Until: accounttest.Start.Add(24 * time.Hour)},
		},
		"a refusal of a person's: the window starts again": {
			lockout.Ledger{
				Charges: append(at(lockout.ChargeRefused, lockout.ByOperator, ahead).Charges,
					at(lockout.ChargeRefused, lockout.ByOperator, ahead).Charges...),
			},
			lockout.ByOperator,
			lockout.Decision{Denial: lockout.DenyOperatorBudget, Until: accounttest.Start.Add(time.Hour)},
		},
		"no answer: the margin starts again": {
			at(lockout.ChargeUnanswered, lockout.ByEngine, ahead), lockout.ByEngine,
			lockout.Decision{Denial: lockout.DenyInFlight, Until: accounttest.Start.Add(5 * time.Second)},
		},
		"a pending login blocks nothing": {
			at(lockout.ChargePending, lockout.ByEngine, ahead), lockout.ByEngine,
			lockout.Decision{ChargeTo: lockout.ByEngine, PingFirst: true},
		},
		"an unlock: the wait starts again": {
			lockout.Ledger{UnblockedAt: ahead},
			lockout.ByEngine,
			lockout.Decision{Denial: lockout.DenyUnlockedWaiting, Until: accounttest.Start.Add(time.Hour)},
		},
		"a difference of five minutes is trusted": {
			at(lockout.ChargeRefused, lockout.ByEngine, accounttest.Start.Add(5*time.Minute)), lockout.ByEngine,
			lockout.Decision{Denial: lockout.DenyHeld, Until: accounttest.Start.Add(24*time.Hour + 5*time.Minute)},
		},
		"a larger difference is not": {
			at(lockout.ChargeRefused, lockout.ByEngine, accounttest.Start.Add(5*time.Minute+1)), lockout.ByEngine,
			lockout.Decision{Denial: lockout.DenyHeld, Until: accounttest.Start.Add(24 * time.Hour)},
		},
	}

	for name, tt := range tests {
		before := len(tt.ledger.Charges) > 0 && tt.ledger.Charges[0].Time.Equal(ahead)
		if got := lockout.Allow(tt.ledger.WithFutureTimesClamped(accounttest.Start), p, tt.by, accounttest.Start); got != tt.want {
			t.Errorf("%s: %+v, want %+v", name, got, tt.want)
		}
		if before && !tt.ledger.Charges[0].Time.Equal(ahead) {
			t.Errorf("%s: the ledger before was changed", name)
		}
	}

	l := lockout.Ledger{}.WithRejectedPassword("p", ahead).WithRejectedPassword("q", accounttest.Start)
	if until, known := l.WithFutureTimesClamped(accounttest.Start).RecentlyRejected("p", p, accounttest.Start); !known ||
		!until.Equal(accounttest.Start.Add(time.Hour)) {
		t.Errorf("a password that was refused in the future is known until %v", until)
	}
	if !l.RejectedPasswords[0].Time.Equal(ahead) {
		t.Error("the ledger before was changed")
	}
}
