package checks_test

import (
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
)

// What a clock wrote that was years ahead neither holds for years nor lets anybody in at once.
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
		"a refusal: the hold begins anew": {
			at(account.ChargeRefused, account.ByEngine, ahead), account.ByEngine, account.Decision{Denial: account.DenyHeld, Until: accounttest.Start.Add(24 * time.Hour)},
		},
		"a refusal of a person's: the window begins anew": {
			account.Ledger{Charges: append(at(account.ChargeRefused, account.ByPerson, ahead).Charges, at(account.ChargeRefused, account.ByPerson, ahead).Charges...)},
			account.ByPerson,
			account.Decision{Denial: account.DenyPeopleBudget, Until: accounttest.Start.Add(time.Hour)},
		},
		"no answer: the margin begins anew": {
			at(account.ChargeUnanswered, account.ByEngine, ahead), account.ByEngine, account.Decision{Denial: account.DenyInFlight, Until: accounttest.Start.Add(5 * time.Second)},
		},
		"a pending one bars nobody": {at(account.ChargePending, account.ByEngine, ahead), account.ByEngine, account.Decision{By: account.ByEngine, Ping: true}},
		"an unlock: the wait begins anew": {
			account.Ledger{Lifted: ahead}, account.ByEngine, account.Decision{Denial: account.DenyUnlocked, Until: accounttest.Start.Add(time.Hour)},
		},
		"a clock that differs by minutes is believed": {
			at(account.ChargeRefused, account.ByEngine, accounttest.Start.Add(5*time.Minute)), account.ByEngine, account.Decision{Denial: account.DenyHeld, Until: accounttest.Start.Add(24*time.Hour + 5*time.Minute)},
		},
		"one that differs by more is not": {
			at(account.ChargeRefused, account.ByEngine, accounttest.Start.Add(5*time.Minute+1)), account.ByEngine, account.Decision{Denial: account.DenyHeld, Until: accounttest.Start.Add(24 * time.Hour)},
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

// A correction that is not stored would begin the hold anew with each look.
func TestACorrectedClockIsStored(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		one := recent("gl")
		ahead := time.Now().Add(5 * 8760 * time.Hour)
		one.Ledger = account.Ledger{Charges: []account.Charge{{ID: "x", By: account.ByEngine, State: account.ChargeRefused, Time: ahead, Deadline: ahead}}}
		store, pod := newStorage(t, one), &fakePod{}
		if due := one.DueAt(time.Now()); !due.Equal(time.Now()) {
			t.Errorf("to be corrected at %v", due)
		}
		first, err := checkOnce(t, store, pod, "gl", account.ByEngine)
		if err != nil || first.Denial != account.DenyHeld || !first.Until.Equal(time.Now().Add(24*time.Hour)) {
			t.Fatalf("%+v, %v", first, err)
		}
		if due := store.Snapshot("gl").DueAt(time.Now()); !due.Equal(first.Until) {
			t.Errorf("once corrected it is due at %v", due)
		}
		time.Sleep(23 * time.Hour)
		if again, err := checkOnce(t, store, pod, "gl", account.ByEngine); err != nil || !again.Until.Equal(first.Until) {
			t.Errorf("a day later: %+v, %v", again, err)
		}
		time.Sleep(time.Hour)
		if _, err := checkOnce(t, store, pod, "gl", account.ByEngine); err != nil || pod.surveys != 1 {
			t.Errorf("after the hold: %d logins, %v", pod.surveys, err)
		}
	})
}

func TestDueAtSeesAnyClockThatWasAhead(t *testing.T) {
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
