package account_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// inPhase adds a rotation in the given phase that began an hour after Start.
func inPhase(phase account.Phase) accounttest.Change {
	return func(s *account.Snapshot) {
		s.Integration.Rotation.Method, s.Integration.Rotation.Phase = account.MethodDirectory, phase
		s.Integration.Rotation.Begun = accounttest.Start.Add(time.Hour)
	}
}

// justSent adds a rotation that began an hour after Start and whose request has not been answered yet.
func justSent(s *account.Snapshot) {
	inPhase(account.PhaseSent)(s)
	s.Integration.Rotation.Deadline = s.Integration.Rotation.Begun.Add(account.SetTime)
}

// rotatesMonthly gives the integration a rotation period of 30 days and a method to set its password.
func rotatesMonthly(s *account.Snapshot) {
	s.Integration.Rotation.Method, s.Integration.Rotation.KnownUser = account.MethodDirectory, true
	s.Integration.BecameCurrent, s.Policy.RotationPeriod = accounttest.Start, 30*account.Day
}

// afterTenFailures records ten failed rotations, after which the engine stops retrying.
func afterTenFailures(s *account.Snapshot) {
	for range account.MaxRotationRetries {
		s.Integration.Rotation.Retry = s.Integration.Rotation.Retry.Failed(accounttest.Start.Add(time.Hour), 1)
	}
	s.Integration.Rotation.Error = account.DirectorySilent
}

// otherAccount makes the snapshot that of a standby.
func otherAccount(s *account.Snapshot) {
	s.Integration.Rotation.Pair, s.Integration.Rotation.Standby = true, true
}

// pairInPhase makes the integration a pair whose accounts both show the given phase.
func pairInPhase(phase account.Phase) accounttest.Change {
	return func(s *account.Snapshot) {
		inPhase(phase)(s)
		accounttest.BesideStandby(inPhase(phase))(s)
	}
}

var rotationVerdicts = map[string]verdictRow{
	"a rotation is not settled": {
		[]accounttest.Change{inPhase(account.PhaseUnresolved)}, account.Day, "unresolved", "critical", "rotation_unresolved", "confirmed",
	},
	"not settled goes before a lock": {
		[]accounttest.Change{inPhase(account.PhaseUnresolved), accounttest.WithView(accounttest.LockedView())},
		accounttest.Shortly, "unresolved", "critical", "rotation_unresolved", "confirmed",
	},
	"not settled goes before a refusal": {
		[]accounttest.Change{inPhase(account.PhaseUnresolved), withRefusals(2)}, account.Day, "unresolved", "critical", "rotation_unresolved", "confirmed",
	},
	"a pause does not hide an unsettled rotation": {
		[]accounttest.Change{inPhase(account.PhaseUnresolved), accounttest.WithPause(2 * account.Day)},
		account.Day, "unresolved",
		"critical", "rotation_unresolved", "confirmed",
	},
	"set, as Oracle said, and not verified": {
		[]accounttest.Change{inPhase(account.PhaseUnverified)}, account.Day, "unverified", "critical", "rotation_unverified", "inferred",
	},
	"a refusal goes before not verified": {
		[]accounttest.Change{inPhase(account.PhaseUnverified), accounttest.WithLogin(account.LoginRefused)},
		account.Day,
		"rejected", "critical", "login_refused", "confirmed",
	},
	"a lock goes before not verified": {
		[]accounttest.Change{inPhase(account.PhaseUnverified), accounttest.WithView(accounttest.LockedView())},
		accounttest.Shortly, "locked", "critical", "account_locked", "confirmed",
	},
	"not verified goes before a pod that cannot be asked": {
		[]accounttest.Change{inPhase(account.PhaseUnverified), accounttest.WithFailures(3, account.ReasonTimeout)},
		account.Day,
		"unverified", "critical", "rotation_unverified", "inferred",
	},
	"not verified goes before a module that is forbidden": {
		[]accounttest.Change{inPhase(account.PhaseUnverified), withModules(oracle.Accessible, oracle.NoPrivilege)},
		account.Day,
		"unverified", "critical", "rotation_unverified", "inferred",
	},
	"not verified, in a pause": {
		[]accounttest.Change{inPhase(account.PhaseUnverified), accounttest.WithPause(2 * account.Day)},
		account.Day, "unverified",
		"critical", "rotation_unverified", "inferred",
	},
	"not verified, but served and never refused": {
		[]accounttest.Change{inPhase(account.PhaseUnverified), func(s *account.Snapshot) { s.Integration.Rotation.Served = true }},
		account.Day, "unverified", "warning", "rotation_unverified", "inferred",
	},
	"a lost answer that no login settled": {
		[]accounttest.Change{inPhase(account.PhaseSent), func(s *account.Snapshot) { s.Integration.Rotation.Wait.Failures = 1 }},
		account.Day, "unverified", "critical", "rotation_unsettled", "inferred",
	},
	"a prepared rotation is ok":    {[]accounttest.Change{inPhase(account.PhasePrepared)}, account.Day, "ok", "ok", "logged_in", "confirmed"},
	"sent under eight seconds ago": {[]accounttest.Change{justSent}, time.Hour + 8*time.Second - 1, "ok", "ok", "logged_in", "confirmed"},
	"sent eight seconds ago": {
		[]accounttest.Change{justSent}, time.Hour + 8*time.Second, "unverified", "warning", "rotation_unconfirmed", "none",
	},

	"no rotation is tried any more": {
		[]accounttest.Change{rotatesMonthly, afterTenFailures}, account.Day, "ok", "warning", "rotation_stopped", "confirmed",
	},
	"retries stopped, and no rotation is scheduled": {
		[]accounttest.Change{afterTenFailures}, account.Day, "ok", "ok", "logged_in", "confirmed",
	},
	"rotations fail, and go on being tried": {
		[]accounttest.Change{rotatesMonthly, func(s *account.Snapshot) {
			s.Integration.Rotation.Retry = account.Retry{Failures: account.MaxRotationRetries - 1}
		}}, account.Day, "ok", "ok", "logged_in", "confirmed",
	},
	"somebody else's refused logins go before a rotation that stopped": {
		[]accounttest.Change{
			rotatesMonthly, afterTenFailures, accounttest.WithView(accounttest.Counted(2)), accounttest.WithForeign(2),
		},
		accounttest.Shortly, "ok", "warning", "foreign_failed_logins", "confirmed",
	},
	"a rotation that stopped is no state of its own": {
		[]accounttest.Change{rotatesMonthly, afterTenFailures, withModules(oracle.Accessible, oracle.Missing)},
		account.Day,
		"limited", "warning", "module_not_found", "confirmed",
	},
	"a rotation that stopped, in a pause": {
		[]accounttest.Change{rotatesMonthly, afterTenFailures, accounttest.WithPause(2 * account.Day)}, account.Day, "paused", "ok", "paused", "confirmed",
	},

	"the standby is well": {[]accounttest.Change{accounttest.BesideStandby()}, account.Day, "ok", "ok", "logged_in", "confirmed"},
	"the standby is refused": {
		[]accounttest.Change{accounttest.BesideStandby(accounttest.WithLogin(account.LoginRefused))},
		account.Day, "ok",
		"warning", "standby_trouble", "confirmed",
	},
	"the standby gets no rows": {
		[]accounttest.Change{accounttest.BesideStandby(withModules(oracle.Accessible, oracle.Empty))},
		account.Day, "ok", "warning", "standby_trouble", "confirmed",
	},
	"the standby was never verified": {
		[]accounttest.Change{accounttest.BesideStandby(accounttest.WithLogin(account.LoginNever))}, account.Day, "ok", "ok", "logged_in", "confirmed",
	},
	"the standby is refused, in a pause": {
		[]accounttest.Change{
			accounttest.BesideStandby(accounttest.WithLogin(account.LoginRefused)), accounttest.WithPause(2 * account.Day),
		},
		account.Day, "paused", "ok", "paused", "confirmed",
	},
	"the standby is refused, and the current account, too": {
		[]accounttest.Change{
			accounttest.WithLogin(account.LoginRefused), accounttest.BesideStandby(accounttest.WithLogin(account.LoginRefused)),
		},
		account.Day, "rejected", "critical", "login_refused", "confirmed",
	},
	"the standby is refused, and the current account is limited": {
		[]accounttest.Change{
			withModules(oracle.Accessible, oracle.Missing),
			accounttest.BesideStandby(accounttest.WithLogin(account.LoginRefused)),
		},
		account.Day, "limited", "warning", "module_not_found", "confirmed",
	},
	"a standby itself gets no standby warning": {
		[]accounttest.Change{otherAccount, accounttest.WithLogin(account.LoginRefused)}, account.Day, "rejected", "critical", "login_refused", "confirmed",
	},
}

// The standby's password ages independently of the current one. The pair's state changes when it expires, at the same time
// however often the state is computed.
func TestStandbyExpiryChangesStateAtFixedTime(t *testing.T) {
	t.Parallel()
	s := accounttest.Snapshot()
	s.Integration.PasswordSet = accounttest.Start.Add(60 * account.Day)
	accounttest.BesideStandby()(&s)
	s.Record.Reported = account.FirstState(s, accounttest.Start.Add(60*account.Day))
	if want := accounttest.Start.Add(76 * account.Day); !s.Record.Reported.ChangesAt.Equal(want) {
		t.Errorf("it changes at %v, want %v: the warning for the standby", s.Record.Reported.ChangesAt, want)
	}

	late := accounttest.Start.Add(100 * account.Day)
	once, verdict := account.StateAt(s, late)
	if verdict.Reason != account.ReasonStandby || once.State != account.StateOK || once.Seq != s.Record.Reported.Seq+1 {
		t.Errorf("got %+v, %s", once, verdict.Reason)
	}

	for at := accounttest.Start.Add(61 * account.Day); at.Before(late); at = at.Add(7 * time.Hour) {
		s.Record.Reported, _ = account.StateAt(s, at)
	}
	if often, _ := account.StateAt(s, late); often != once {
		t.Errorf("asked once: %+v\nasked often: %+v", once, often)
	}

	after := s
	events := account.EventsOf(s, after, account.StateAfter(s, after, late), account.Change{At: late, Kind: account.EventCheck})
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
			[]accounttest.Change{inPhase(account.PhaseUnresolved)},
			[]accounttest.Change{inPhase(account.PhaseUnresolved)},
			account.StateUnresolved, account.StateUnresolved,
		},
		"one is not verified": {
			[]accounttest.Change{inPhase(account.PhaseUnverified)},
			[]accounttest.Change{inPhase(account.PhaseUnverified)},
			account.StateUnverified, account.StateUnverified,
		},
		"one expires": {
			nil,
			[]accounttest.Change{
				func(s *account.Snapshot) { s.Integration.PasswordSet = accounttest.Start.Add(-100 * account.Day) },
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
