package account_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
)

// Timestamps from a clock that was years ahead must neither block logins for years nor allow one at once.
func TestRebased(t *testing.T) {
	t.Parallel()
	p, ahead := account.DefaultPolicy(), accounttest.Start.Add(5*8760*time.Hour)
	at := func(state account.ChargeState, by account.Initiator, when time.Time) account.Ledger {
		return account.Ledger{Charges: []account.Charge{{ID: "x", By: by, State: state, Time: when, Deadline: when.Add(30 * time.Second)}}}
	}
	tests := map[string]struct {
		ledger account.Ledger
		by     account.Initiator
		want   account.Decision // at start
	}{
		"a refusal: the hold starts again": {
			at(account.ChargeRefused, account.ByEngine, ahead), account.ByEngine,
			account.Decision{Denial: account.DenyHeld, Until: accounttest.Start.Add(24 * time.Hour)},
		},
		"a refusal of a person's: the window starts again": {
			account.Ledger{
				Charges: append(at(account.ChargeRefused, account.ByPerson, ahead).Charges,
					at(account.ChargeRefused, account.ByPerson, ahead).Charges...),
			},
			account.ByPerson,
			account.Decision{Denial: account.DenyPeopleBudget, Until: accounttest.Start.Add(time.Hour)},
		},
		"no answer: the margin starts again": {
			at(account.ChargeUnanswered, account.ByEngine, ahead), account.ByEngine,
			account.Decision{Denial: account.DenyInFlight, Until: accounttest.Start.Add(5 * time.Second)},
		},
		"a pending login blocks nothing": {
			at(account.ChargePending, account.ByEngine, ahead), account.ByEngine,
			account.Decision{By: account.ByEngine, Ping: true},
		},
		"an unlock: the wait starts again": {
			account.Ledger{Lifted: ahead}, account.ByEngine, account.Decision{Denial: account.DenyUnlocked, Until: accounttest.Start.Add(time.Hour)},
		},
		"a difference of five minutes is trusted": {
			at(account.ChargeRefused, account.ByEngine, accounttest.Start.Add(5*time.Minute)), account.ByEngine,
			account.Decision{Denial: account.DenyHeld, Until: accounttest.Start.Add(24*time.Hour + 5*time.Minute)},
		},
		"a larger difference is not": {
			at(account.ChargeRefused, account.ByEngine, accounttest.Start.Add(5*time.Minute+1)), account.ByEngine,
			account.Decision{Denial: account.DenyHeld, Until: accounttest.Start.Add(24 * time.Hour)},
		},
	}
	for name, tt := range tests {
		before := len(tt.ledger.Charges) > 0 && tt.ledger.Charges[0].Time.Equal(ahead)
		if got := account.Allow(tt.ledger.Rebased(accounttest.Start), p, tt.by, accounttest.Start); got != tt.want {
			t.Errorf("%s: %+v, want %+v", name, got, tt.want)
		}
		if before && !tt.ledger.Charges[0].Time.Equal(ahead) {
			t.Errorf("%s: the ledger before was changed", name)
		}
	}
	l := account.Ledger{}.Rejected("p", ahead).Rejected("q", accounttest.Start)
	if until, known := l.Rebased(accounttest.Start).KnowsRejected("p", p, accounttest.Start); !known || !until.Equal(accounttest.Start.Add(time.Hour)) {
		t.Errorf("a password that was refused in the future is known until %v", until)
	}
	if !l.Rejections[0].Time.Equal(ahead) {
		t.Error("the ledger before was changed")
	}
}

func TestFutureTimestampInLedgerMakesCheckDue(t *testing.T) {
	t.Parallel()
	ahead := accounttest.Start.Add(8760 * time.Hour)
	for name, l := range map[string]account.Ledger{
		"a charge":   {Charges: []account.Charge{{By: account.ByEngine, State: account.ChargeRefused, Time: ahead, Deadline: ahead}}},
		"a password": account.Ledger{}.Rejected("p", ahead),
		"an unlock":  {Lifted: ahead},
	} {
		s := accounttest.Snapshot()
		s.Ledger = l
		if due := s.DueAt(accounttest.Start); !due.Equal(accounttest.Start) {
			t.Errorf("%s: due at %v", name, due)
		}
	}
}

// After a crash there may be no record, only the time of the write, which may be in the future.
func TestFutureWriteTimeMakesCheckDue(t *testing.T) {
	t.Parallel()
	s := accounttest.Snapshot()
	s.Integration.ID, s.Integration.Modified = "another", accounttest.Start.Add(30*account.Day)
	if due := s.DueAt(accounttest.Start); !due.Equal(accounttest.Start) {
		t.Errorf("due at %v", due)
	}
}
