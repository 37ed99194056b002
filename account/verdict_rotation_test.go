package account_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
)

// The standby's password ages independently of the current one. The pair's state changes when it expires, at the same time
// however often the state is computed.
func TestStandbyExpiryChangesStateAtFixedTime(t *testing.T) {
	t.Parallel()
	s := accounttest.Snapshot()
	s.Integration.PasswordSetAt = accounttest.Start.Add(60 * account.Day)
	accounttest.BesideStandby()(&s)
	s.Record.ReportedState = account.FirstState(s, accounttest.Start.Add(60*account.Day))
	if want := accounttest.Start.Add(76 * account.Day); !s.Record.ReportedState.ChangesAt.Equal(want) {
		t.Errorf("it changes at %v, want %v: the warning for the standby", s.Record.ReportedState.ChangesAt, want)
	}

	late := accounttest.Start.Add(100 * account.Day)
	once, verdict := account.StateAt(s, late)
	if verdict.Reason != account.ReasonStandbyTrouble || once.State != account.StateOK || once.Seq != s.Record.ReportedState.Seq+1 {
		t.Errorf("got %+v, %s", once, verdict.Reason)
	}

	for at := accounttest.Start.Add(61 * account.Day); at.Before(late); at = at.Add(7 * time.Hour) {
		s.Record.ReportedState, _ = account.StateAt(s, at)
	}
	if often, _ := account.StateAt(s, late); often != once {
		t.Errorf("asked once: %+v\nasked often: %+v", once, often)
	}

	after := s
	events := account.EventsOf(s, after, account.StateAfter(s, after, late), account.RecordUpdate{At: late, Kind: account.EventCheck})
	if len(events) != 0 {
		t.Errorf("told again: %+v", events)
	}
}

func TestPairAccountsHaveSeparateVerdicts(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		current, other   []accounttest.Change
		state, otherwise account.State
	}{
		"both are well":          {nil, nil, account.StateOK, account.StateOK},
		"the standby is refused": {nil, []accounttest.Change{accounttest.WithLogin(account.LoginRefused)}, account.StateOK, account.StateRejected},
		"the current is refused": {[]accounttest.Change{accounttest.WithLogin(account.LoginRefused)}, nil, account.StateRejected, account.StateOK},
		"a rotation is not settled": {
			[]accounttest.Change{accounttest.InPhase(account.PhaseUnresolved)},
			[]accounttest.Change{accounttest.InPhase(account.PhaseUnresolved)},
			account.StateUnresolved, account.StateUnresolved,
		},
		"one is not verified": {
			[]accounttest.Change{accounttest.InPhase(account.PhaseUnverified)},
			[]accounttest.Change{accounttest.InPhase(account.PhaseUnverified)},
			account.StateUnverified, account.StateUnverified,
		},
		"one expires": {
			nil,
			[]accounttest.Change{
				func(s *account.Snapshot) { s.Integration.PasswordSetAt = accounttest.Start.Add(-100 * account.Day) },
			},
			account.StateOK, account.StateExpiring,
		},
	}

	for name, tt := range tests {
		s := accounttest.Snapshot()
		for _, alter := range tt.current {
			alter(&s)
		}

		accounttest.BesideStandby(tt.other...)(&s)
		now := accounttest.Start.Add(account.Day)
		if got := account.Judge(s, now).State; got != tt.state {
			t.Errorf("%s: the current account: %s", name, got)
		}
		if got := account.Judge(*s.Standby, now).State; got != tt.otherwise {
			t.Errorf("%s: the standby: %s", name, got)
		}
	}
}
