package account_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func TestJudge(t *testing.T) {
	t.Parallel()
	for name, tt := range accounttest.Verdicts() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := accounttest.Snapshot()
			for _, alter := range tt.Changes {
				alter(&s)
			}

			v := account.Judge(s, accounttest.Start.Add(tt.Age))

			if v.State != tt.State {
				t.Errorf("state = %q, want %q", v.State, tt.State)
			}
			if v.Severity != tt.Severity {
				t.Errorf("severity = %q, want %q", v.Severity, tt.Severity)
			}
			if v.Reason != tt.Reason {
				t.Errorf("reason = %q, want %q", v.Reason, tt.Reason)
			}
			if v.Confidence != tt.Confidence {
				t.Errorf("confidence = %q, want %q", v.Confidence, tt.Confidence)
			}
			if state, severity := v.Reason.ShownAs(); state != v.State || severity != v.Severity && !v.RaisedToCritical {
				t.Errorf("%s is shown as %s %s, and said to be shown as %s %s", v.Reason, v.State, v.Severity, state, severity)
			}
		})
	}
}

func TestEveryStateAndReasonHasTestCase(t *testing.T) {
	t.Parallel()
	states, reasons := map[account.State]bool{}, map[account.Reason]bool{}
	for _, tt := range accounttest.Verdicts() {
		states[tt.State], reasons[tt.Reason] = true, true
	}

	for _, s := range account.States() {
		if !states[s] {
			t.Errorf("no row reaches the state %s", s)
		}
	}
	for _, r := range account.Reasons() {
		if !reasons[r] {
			t.Errorf("no row reaches the reason %s", r)
		}
	}
}

// The reported state has the same sequence number and dates however often and however late it is computed.
func TestStateAtDoesNotDependOnCallFrequency(t *testing.T) {
	t.Parallel()
	s := accounttest.Snapshot()
	s.Integration.PausedUntil, s.Integration.PauseReason = accounttest.Start.Add(3*account.Day), "freeze"
	s.Record.ReportedState = account.FirstState(s, accounttest.Start.Add(time.Hour))
	late := accounttest.Start.Add(120 * account.Day)
	once, _ := account.StateAt(s, late)
	for at := accounttest.Start.Add(time.Hour); at.Before(late); at = at.Add(17 * time.Hour) {
		s.Record.ReportedState, _ = account.StateAt(s, at)
	}

	often, _ := account.StateAt(s, late)
	if once != often {
		t.Errorf("asked once: %+v\nasked often: %+v", once, often)
	}

	// The four states are paused, ok, expiring, and past the expiry date, which is a separate reason.
	if once.Seq != 4 || !once.Since.Equal(accounttest.Start.Add(76*account.Day)) || once.State != account.StateExpiring {
		t.Errorf("got %+v", once)
	}
}

func TestStateChangeIsDatedByPolicyChange(t *testing.T) {
	t.Parallel()
	s := accounttest.Snapshot()
	changed := accounttest.Start.Add(5 * account.Day)
	s.Policy.ExpiryWarning, s.Policy.Modified = 88*account.Day, changed
	for _, at := range []time.Time{changed.Add(time.Second), changed.Add(account.Day)} {
		shown, verdict := account.StateAt(s, at)
		if verdict.State != account.StateExpiring || !shown.Since.Equal(changed) || shown.Seq != 2 {
			t.Errorf("asked at %v: %+v", at, shown)
		}
	}
}

func TestDaysUntil(t *testing.T) {
	t.Parallel()
	for left, want := range map[time.Duration]int{
		25 * time.Hour: 1, 24 * time.Hour: 1, 24*time.Hour - 1: 0, 0: 0, -1: -1, -24 * time.Hour: -1, -24*time.Hour - 1: -2,
	} {
		if got := account.DaysUntil(accounttest.Start.Add(left), accounttest.Start); got != want {
			t.Errorf("%v before the date: %d days, want %d", left, got, want)
		}
	}
}

func TestCheckDueAt(t *testing.T) {
	t.Parallel()
	now := accounttest.Start.Add(90 * time.Minute)
	s := accounttest.Snapshot()
	if due := s.CheckDueAt(now); !due.Equal(s.Record.NextCheckSlot) {
		t.Errorf("due at %v, want the stored slot", due)
	}

	paused := accounttest.Snapshot()
	accounttest.WithPause(2 * account.Day)(&paused)
	if due := paused.CheckDueAt(now); !due.Equal(paused.Integration.PausedUntil) {
		t.Errorf("paused: due at %v", due)
	}

	held := accounttest.Snapshot()
	held.Ledger = accounttest.Spent(lockout.Charge{By: lockout.ByEngine, State: lockout.ChargeRefused})
	if due := held.CheckDueAt(now); !due.Equal(accounttest.Start.Add(24 * time.Hour)) {
		t.Errorf("held: due at %v", due)
	}

	waits := accounttest.Snapshot()
	refused := lockout.Charge{By: lockout.ByEngine, State: lockout.ChargeRefused}
	waits.Ledger = accounttest.Spent(refused, refused)
	if due := waits.CheckDueAt(now); !due.IsZero() {
		t.Errorf("waiting for a person: due at %v", due)
	}

	changed := accounttest.Snapshot()
	changed.Policy.CheckPeriod = 2 * time.Hour
	if due := changed.CheckDueAt(now); !due.After(changed.Record.NextCheckSlot) || due.After(accounttest.Start.Add(3*time.Hour)) {
		t.Errorf("with a longer period: due at %v", due)
	}
}

// A fact that the directory does not report is never treated as false.
func TestUnknownFactsDoNotChangeVerdict(t *testing.T) {
	t.Parallel()
	for name, forget := range map[string]func(*oracle.UserStatus){
		"found":       func(v *oracle.UserStatus) { v.Found = oracle.NotKnown },
		"active":      func(v *oracle.UserStatus) { v.Active = oracle.NotKnown },
		"locked":      func(v *oracle.UserStatus) { v.Locked = oracle.NotKnown },
		"expired":     func(v *oracle.UserStatus) { v.Expired = oracle.NotKnown },
		"must change": func(v *oracle.UserStatus) { v.MustChange = oracle.NotKnown },
		"attempts":    func(v *oracle.UserStatus) { v.FailedLoginCount = nil },
		"everything":  func(v *oracle.UserStatus) { *v = oracle.UserStatus{} },
	} {
		refused, healthy := accounttest.Snapshot(), accounttest.Snapshot()
		accounttest.WithRefusals(1)(&refused)
		accounttest.WithView(accounttest.With(accounttest.Counted(1), forget))(&refused)
		accounttest.WithView(accounttest.With(accounttest.Counted(0), forget))(&healthy)

		v := account.Judge(refused, accounttest.Start.Add(accounttest.Shortly))
		if v.State != account.StateRejected || v.Reason != account.ReasonLoginRefused || v.Confidence != account.Confirmed {
			t.Errorf("refused, and not known: %s: %s %s %s", name, v.State, v.Reason, v.Confidence)
		}
		if v := account.Judge(healthy, accounttest.Start.Add(accounttest.Shortly)); v.State != account.StateOK || v.Reason != account.ReasonLoggedIn {
			t.Errorf("accepted, and not known: %s: %s %s", name, v.State, v.Reason)
		}
	}
}
