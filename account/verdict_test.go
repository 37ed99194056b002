package account_test

import (
	"maps"
	"slices"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func withModules(gl, ap oracle.ModuleResult) accounttest.Change {
	return func(s *account.Snapshot) { s.Record.Modules = accounttest.Findings(gl, ap) }
}

// verdictRow is one row of the table of states.
type verdictRow struct {
	changes    []accounttest.Change
	age        time.Duration // of the password
	state      account.State
	severity   account.Severity
	reason     account.Reason
	confidence account.Confidence
}

// withOthersRefused adds n refused logins since the last accepted one, all with passwords other than the stored one.
func withOthersRefused(by lockout.Initiator, n int) accounttest.Change {
	return func(s *account.Snapshot) {
		s.Ledger = accounttest.Spent(slices.Repeat([]lockout.Charge{{By: by, State: lockout.ChargeRefused, Other: true}}, n)...)
	}
}

var verdicts = map[string]verdictRow{
	"logs in and every module has rows": {nil, account.Day, "ok", "ok", "logged_in", "confirmed"},
	"one module without a row is still ok": {
		[]accounttest.Change{withModules(oracle.Accessible, oracle.Empty)}, account.Day, "ok", "ok", "logged_in", "confirmed",
	},
	"no module has a row": {[]accounttest.Change{withModules(oracle.Empty, oracle.Empty)}, account.Day, "ok", "ok", "no_rows", "confirmed"},
	"never verified":      {[]accounttest.Change{accounttest.WithLogin(account.LoginNever)}, account.Day, "unchecked", "unknown", "never_checked", "none"},
	"never verified, and past the date": {
		[]accounttest.Change{accounttest.WithLogin(account.LoginNever)}, 90 * account.Day, "unchecked", "critical", "never_checked", "none",
	},
	"a record of the password before says nothing": {
		[]accounttest.Change{func(s *account.Snapshot) { s.Record.Of.LoginRevision = 0 }}, account.Day, "unchecked", "unknown", "never_checked", "none",
	},
	"a record of a deleted integration of the same name says nothing": {
		[]accounttest.Change{func(s *account.Snapshot) { s.Record.Of.IntegrationID = "other" }}, account.Day, "unchecked", "unknown", "never_checked", "none",
	},
	"the last instant before the warning": {nil, 76*account.Day - 1, "ok", "ok", "logged_in", "confirmed"},
	"the first instant of the warning":    {nil, 76 * account.Day, "expiring", "warning", "password_expiring", "inferred"},
	"the last instant before the date":    {nil, 90*account.Day - 1, "expiring", "warning", "password_expiring", "inferred"},
	"past the date and still logs in":     {nil, 90 * account.Day, "expiring", "critical", "password_past_expiry", "inferred"},
	"refused within its age": {
		[]accounttest.Change{accounttest.WithLogin(account.LoginRefused)},
		90*account.Day - 1, "rejected", "critical",
		"login_refused", "confirmed",
	},
	"refused past its age": {
		[]accounttest.Change{accounttest.WithLogin(account.LoginRefused)},
		90 * account.Day, "expired", "critical",
		"login_refused_past_age", "inferred",
	},
	"a module is forbidden": {
		[]accounttest.Change{withModules(oracle.Accessible, oracle.NoPrivilege)},
		account.Day, "limited", "warning",
		"module_forbidden", "confirmed",
	},
	"all modules are forbidden": {
		[]accounttest.Change{withModules(oracle.NoPrivilege, oracle.NoPrivilege)},
		account.Day, "limited", "critical",
		"all_modules_forbidden", "confirmed",
	},
	"one module is forbidden, and the other is missing": {
		[]accounttest.Change{withModules(oracle.NoPrivilege, oracle.Missing)},
		account.Day, "limited", "critical",
		"all_modules_forbidden", "confirmed",
	},
	"a module is missing": {
		[]accounttest.Change{withModules(oracle.Accessible, oracle.Missing)},
		account.Day, "limited", "warning",
		"module_not_found", "confirmed",
	},
	"a module is in error": {
		[]accounttest.Change{withModules(oracle.Accessible, oracle.ModuleInError)},
		account.Day, "limited", "warning",
		"module_error", "confirmed",
	},
	"limited goes before expiring": {
		[]accounttest.Change{withModules(oracle.Accessible, oracle.Missing)},
		80 * account.Day, "limited", "warning",
		"module_not_found", "confirmed",
	},
	"two failures are tolerated": {[]accounttest.Change{accounttest.WithFailures(2, account.ReasonTimeout)}, account.Day, "ok", "ok", "logged_in", "confirmed"},
	"three failures make it unreachable": {
		[]accounttest.Change{accounttest.WithFailures(3, account.ReasonTimeout)},
		account.Day, "unreachable", "critical",
		"timeout", "confirmed",
	},
	"no connection": {
		[]accounttest.Change{accounttest.WithFailures(3, account.ReasonNoConnection)},
		account.Day, "unreachable", "critical",
		"no_connection", "confirmed",
	},
	"tls": {
		[]accounttest.Change{accounttest.WithFailures(3, account.ReasonTLSFailure)},
		account.Day, "unreachable", "critical",
		"tls_failure", "confirmed",
	},
	"throttled": {[]accounttest.Change{accounttest.WithFailures(3, account.ReasonThrottled)}, account.Day, "unreachable", "critical", "throttled", "confirmed"},
	"unavailable": {
		[]accounttest.Change{accounttest.WithFailures(3, account.ReasonUnavailable)},
		account.Day, "unreachable", "critical",
		"unavailable", "confirmed",
	},
	"html": {
		[]accounttest.Change{accounttest.WithFailures(3, account.ReasonUnexpected)},
		account.Day, "unreachable", "critical",
		"unexpected_content", "confirmed",
	},
	"one firewall block": {[]accounttest.Change{accounttest.WithFailures(1, account.ReasonFirewall)}, account.Day, "ok", "ok", "logged_in", "confirmed"},
	"three firewall blocks": {
		[]accounttest.Change{accounttest.WithFailures(3, account.ReasonFirewall)},
		account.Day, "unreachable", "critical",
		"blocked_by_firewall", "confirmed",
	},
	"one 403 that is not Fusion's": {
		[]accounttest.Change{accounttest.WithFailures(1, account.ReasonBlocked)},
		account.Day, "unreachable", "critical",
		"request_forbidden", "confirmed",
	},
	"storage fails": {[]accounttest.Change{withFailingStorage}, account.Day, "unchecked", "warning", "storage_failing", "none"},
	"storage fails, never verified": {
		[]accounttest.Change{withFailingStorage, accounttest.WithLogin(account.LoginNever)},
		account.Day, "unchecked", "warning",
		"storage_failing", "none",
	},
	"storage fails, refused": {
		[]accounttest.Change{withFailingStorage, accounttest.WithLogin(account.LoginRefused)},
		account.Day, "rejected",
		"critical", "login_refused", "confirmed",
	},
	"a pod without the API is unreachable at once": {
		[]accounttest.Change{accounttest.WithFailures(1, account.ReasonNoOracleAPI)},
		account.Day, "unreachable", "critical",
		"no_oracle_api", "confirmed",
	},
	"a refused password stays refused while down": {
		[]accounttest.Change{accounttest.WithLogin(account.LoginRefused), accounttest.WithFailures(3, account.ReasonTimeout)},
		account.Day, "rejected", "critical", "login_refused", "confirmed",
	},
	"the host is not allowed any more": {
		[]accounttest.Change{func(s *account.Snapshot) { s.HostAllowed = false }}, account.Day, "unreachable", "warning", "host_not_allowed", "confirmed",
	},
	"logins went unanswered until the budget was spent": {
		[]accounttest.Change{func(s *account.Snapshot) {
			lost := lockout.Charge{By: lockout.ByEngine, State: lockout.ChargeUnanswered}
			s.Ledger = accounttest.Spent(lost, lost)
		}}, account.Day, "unreachable", "critical", "login_unanswered", "confirmed",
	},
	"a refusal that the guard counted and the record does not know": {
		[]accounttest.Change{func(s *account.Snapshot) {
			refused := lockout.Charge{By: lockout.ByEngine, State: lockout.ChargeRefused, For: s.Integration.Subject()}
			s.Record.LastCheck, s.Ledger = accounttest.Start.Add(-time.Hour), accounttest.Spent(refused)
		}}, account.Day, "rejected", "critical", "login_refused", "confirmed",
	},
	"a refusal of a password that was never stored": {
		[]accounttest.Change{func(s *account.Snapshot) {
			s.Record.LastCheck = accounttest.Start.Add(-time.Hour)
			s.Ledger = accounttest.Spent(lockout.Charge{By: lockout.ByPerson, State: lockout.ChargeRefused})
		}}, account.Day, "ok", "ok", "logged_in", "confirmed",
	},
	"so many of other passwords refused that nobody logs in": {
		[]accounttest.Change{withOthersRefused(lockout.ByPerson, 4)}, account.Day, "ok", "warning", "logins_held", "inferred",
	},
	"the engine's budget spent on other passwords": { // passwords that a rotation set and that never logged in
		[]accounttest.Change{withOthersRefused(lockout.ByEngine, 2)}, account.Day, "ok", "warning", "logins_held", "inferred",
	},
	"some of other passwords refused": {[]accounttest.Change{withOthersRefused(lockout.ByPerson, 3)}, account.Day, "ok", "ok", "logged_in", "confirmed"},
	"logged in, and nothing asked": {
		[]accounttest.Change{func(s *account.Snapshot) { s.Record.Modules = nil }},
		account.Day, "unchecked", "unknown",
		"never_checked", "none",
	},
	"a host that is allowed again": {
		[]accounttest.Change{accounttest.WithFailures(5, account.ReasonHostNotAllowed)},
		account.Day, "ok", "ok",
		"logged_in", "confirmed",
	},
	"paused": {[]accounttest.Change{accounttest.WithPause(2 * account.Day)}, account.Day, "paused", "ok", "paused", "confirmed"},
	"paused hides an unreachable pod": {
		[]accounttest.Change{accounttest.WithPause(2 * account.Day), accounttest.WithFailures(3, account.ReasonTimeout)},
		account.Day, "paused", "ok", "paused", "confirmed",
	},
	"paused hides a warning": {[]accounttest.Change{accounttest.WithPause(100 * account.Day)}, 80 * account.Day, "paused", "ok", "paused", "inferred"},
	"paused does not hide a refusal": {
		[]accounttest.Change{accounttest.WithPause(2 * account.Day), accounttest.WithLogin(account.LoginRefused)},
		account.Day,
		"rejected", "critical", "login_refused", "confirmed",
	},
	"paused does not hide a past date": {
		[]accounttest.Change{accounttest.WithPause(100 * account.Day)},
		91 * account.Day, "expiring", "critical",
		"password_past_expiry", "inferred",
	},
	"a pause ends at its end": {[]accounttest.Change{accounttest.WithPause(account.Day)}, account.Day, "ok", "ok", "logged_in", "confirmed"},
	"a password that never expires": {
		[]accounttest.Change{func(s *account.Snapshot) { s.Policy.PasswordMaxAge = 0 }}, 5000 * account.Day, "ok", "ok", "logged_in", "confirmed",
	},
	"refused, and never expires": {
		[]accounttest.Change{
			accounttest.WithLogin(account.LoginRefused), func(s *account.Snapshot) { s.Policy.PasswordMaxAge = 0 },
		},
		5000 * account.Day, "rejected", "critical", "login_refused", "confirmed",
	},
}

func TestJudge(t *testing.T) {
	t.Parallel()
	for name, tt := range allVerdicts() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := accounttest.Snapshot()
			for _, alter := range tt.changes {
				alter(&s)
			}

			v := account.Judge(s, accounttest.Start.Add(tt.age))

			if v.State != tt.state {
				t.Errorf("state = %q, want %q", v.State, tt.state)
			}
			if v.Severity != tt.severity {
				t.Errorf("severity = %q, want %q", v.Severity, tt.severity)
			}
			if v.Reason != tt.reason {
				t.Errorf("reason = %q, want %q", v.Reason, tt.reason)
			}
			if v.Confidence != tt.confidence {
				t.Errorf("confidence = %q, want %q", v.Confidence, tt.confidence)
			}
			if state, severity := v.Reason.ShownAs(); state != v.State || severity != v.Severity && !v.Raised {
				t.Errorf("%s is shown as %s %s, and said to be shown as %s %s", v.Reason, v.State, v.Severity, state, severity)
			}
		})
	}
}

func TestEveryStateAndReasonHasTestCase(t *testing.T) {
	t.Parallel()
	states, reasons := map[account.State]bool{}, map[account.Reason]bool{}
	for _, tt := range allVerdicts() {
		states[tt.state], reasons[tt.reason] = true, true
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
	s.Record.Reported = account.FirstState(s, accounttest.Start.Add(time.Hour))
	late := accounttest.Start.Add(120 * account.Day)
	once, _ := account.StateAt(s, late)
	for at := accounttest.Start.Add(time.Hour); at.Before(late); at = at.Add(17 * time.Hour) {
		s.Record.Reported, _ = account.StateAt(s, at)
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

func TestDueAt(t *testing.T) {
	t.Parallel()
	now := accounttest.Start.Add(90 * time.Minute)
	s := accounttest.Snapshot()
	if due := s.DueAt(now); !due.Equal(s.Record.Slot) {
		t.Errorf("due at %v, want the stored slot", due)
	}

	paused := accounttest.Snapshot()
	accounttest.WithPause(2 * account.Day)(&paused)
	if due := paused.DueAt(now); !due.Equal(paused.Integration.PausedUntil) {
		t.Errorf("paused: due at %v", due)
	}

	held := accounttest.Snapshot()
	held.Ledger = accounttest.Spent(lockout.Charge{By: lockout.ByEngine, State: lockout.ChargeRefused})
	if due := held.DueAt(now); !due.Equal(accounttest.Start.Add(24 * time.Hour)) {
		t.Errorf("held: due at %v", due)
	}

	waits := accounttest.Snapshot()
	refused := lockout.Charge{By: lockout.ByEngine, State: lockout.ChargeRefused}
	waits.Ledger = accounttest.Spent(refused, refused)
	if due := waits.DueAt(now); !due.IsZero() {
		t.Errorf("waiting for a person: due at %v", due)
	}

	changed := accounttest.Snapshot()
	changed.Policy.CheckPeriod = 2 * time.Hour
	if due := changed.DueAt(now); !due.After(changed.Record.Slot) || due.After(accounttest.Start.Add(3*time.Hour)) {
		t.Errorf("with a longer period: due at %v", due)
	}
}

// allVerdicts returns all verdict cases: plain, with a directory, with a rotation and with tokens.
func allVerdicts() map[string]verdictRow {
	all := maps.Clone(verdicts)
	maps.Copy(all, directoryVerdicts)
	maps.Copy(all, rotationVerdicts)
	maps.Copy(all, verdictsOnTokens)
	return all
}

func agesIn(d time.Duration) oracle.UserStatus {
	return accounttest.With(accounttest.Counted(0), func(v *oracle.UserStatus) { v.Rules.MaxAge = &d })
}

// warnsFor adds a directory whose passwords live 30 days, and that warns for the given number of days.
func warnsFor(days time.Duration) accounttest.Change {
	view := agesIn(30 * account.Day)
	view.Rules.Warning = new(days * account.Day)
	return accounttest.WithView(view)
}

// withoutPolicy adds a directory that shows a healthy user, but no password policy.
func withoutPolicy(s *account.Snapshot) {
	view := accounttest.Counted(0)
	view.Rules = oracle.Rules{}
	accounttest.WithView(view)(s)
}

func withFailingStorage(s *account.Snapshot) { s.StorageFailing = true }

// withAcceptance adds an accepted login after the last lookup.
func withAcceptance(s *account.Snapshot) { s.Ledger = s.Ledger.Accepted() }

var directoryVerdicts = map[string]verdictRow{
	"the directory shows nothing wrong": {
		[]accounttest.Change{accounttest.WithView(accounttest.Counted(0))},
		accounttest.Shortly, "ok", "ok",
		"logged_in", "confirmed",
	},
	"locked": {[]accounttest.Change{accounttest.WithView(accounttest.LockedView())}, accounttest.Shortly, "locked", "critical", "account_locked", "confirmed"},
	"locked, and refused": {
		[]accounttest.Change{withRefusals(1), accounttest.WithView(accounttest.LockedView())},
		accounttest.Shortly, "locked",
		"critical", "account_locked", "confirmed",
	},
	"inactive, by the domain": {
		[]accounttest.Change{
			accounttest.WithView(accounttest.With(accounttest.Counted(0), func(v *oracle.UserStatus) { v.Active = oracle.No })),
		},
		accounttest.Shortly, "disabled", "critical", "inactive", "confirmed",
	},
	"inactive, by Fusion": {
		[]accounttest.Change{accounttest.WithView(accounttest.Uncounted(oracle.No))},
		accounttest.Shortly, "disabled", "critical",
		"inactive", "confirmed",
	},
	"the password must be changed": {
		[]accounttest.Change{accounttest.WithView(accounttest.MustChangeView)},
		accounttest.Shortly, "must_change", "critical",
		"password_must_change", "confirmed",
	},
	"the password has expired": {
		[]accounttest.Change{accounttest.WithView(accounttest.ExpiredView)},
		accounttest.Shortly, "expired", "critical",
		"password_expired", "confirmed",
	},
	"expired, and refused within its age": {
		[]accounttest.Change{withRefusals(1), accounttest.WithView(accounttest.ExpiredView)},
		accounttest.Shortly, "expired",
		"critical", "password_expired", "confirmed",
	},
	"locked goes before inactive": {
		[]accounttest.Change{
			accounttest.WithView(accounttest.With(accounttest.LockedView(), func(v *oracle.UserStatus) { v.Active = oracle.No })),
		},
		accounttest.Shortly, "locked", "critical", "account_locked", "confirmed",
	},
	"inactive goes before must change": {
		[]accounttest.Change{
			accounttest.WithView(accounttest.With(accounttest.MustChangeView, func(v *oracle.UserStatus) {
				v.Active = oracle.No
			})),
		},
		accounttest.Shortly, "disabled", "critical", "inactive", "confirmed",
	},
	"must change goes before expired": {
		[]accounttest.Change{
			accounttest.WithView(accounttest.With(accounttest.MustChangeView, func(v *oracle.UserStatus) {
				v.Expired = oracle.Yes
			})),
		},
		accounttest.Shortly, "must_change", "critical", "password_must_change", "confirmed",
	},
	"locked goes before a pod that is down": {
		[]accounttest.Change{accounttest.WithFailures(3, account.ReasonTimeout), accounttest.WithView(accounttest.LockedView())},
		accounttest.Shortly, "locked", "critical", "account_locked", "confirmed",
	},

	"unlocked, the API may lag": {
		[]accounttest.Change{
			withRefusals(1), accounttest.WithView(accounttest.LockedView()), accounttest.WithView(accounttest.Counted(0)),
		},
		accounttest.Shortly, "rejected", "critical", "unlocked_waiting", "confirmed",
	},
	"the lag is over, and no login has tried it yet": {
		[]accounttest.Change{
			withRefusals(1), accounttest.WithView(accounttest.LockedView()), accounttest.WithView(accounttest.Counted(0)),
		},
		3 * time.Hour, "rejected", "critical", "unlocked_waiting", "confirmed",
	},
	"active again, the API may lag": {
		[]accounttest.Change{
			withRefusals(1), accounttest.WithView(accounttest.Uncounted(oracle.No)),
			accounttest.WithView(accounttest.Uncounted(oracle.Yes)),
		},
		accounttest.Shortly, "rejected", "critical", "unlocked_waiting", "confirmed",
	},
	"active again, and the engine has spent its budget": { // so no login follows the delay
		[]accounttest.Change{
			withRefusals(2), accounttest.WithView(accounttest.Uncounted(oracle.No)),
			accounttest.WithView(accounttest.Uncounted(oracle.Yes)),
		},
		accounttest.Shortly, "rejected", "critical", "login_refused", "confirmed",
	},
	"unlocked, and nothing was refused": {
		[]accounttest.Change{accounttest.WithView(accounttest.LockedView()), accounttest.WithView(accounttest.Counted(0))},
		accounttest.Shortly, "rejected", "critical", "unlocked_waiting", "inferred",
	},
	"unlocked, and one more would lock": { // so no login follows
		[]accounttest.Change{
			withRefusals(1), accounttest.WithView(accounttest.LockedView()), accounttest.WithView(accounttest.Counted(4)),
		},
		accounttest.Shortly, "rejected", "critical", "wrong_password", "inferred",
	},
	"unlocked, never verified, and one more would lock": {
		[]accounttest.Change{
			accounttest.WithLogin(account.LoginNever), accounttest.WithView(accounttest.LockedView()),
			accounttest.WithView(accounttest.Counted(4)),
		},
		accounttest.Shortly, "rejected", "critical", "unlocked_waiting", "inferred",
	},
	"unlocked, and never verified": {
		[]accounttest.Change{
			accounttest.WithLogin(account.LoginNever), accounttest.WithView(accounttest.LockedView()),
			accounttest.WithView(accounttest.Counted(0)),
		},
		accounttest.Shortly, "rejected", "critical", "unlocked_waiting", "inferred",
	},
	"unlocked, and a login was refused since": {
		[]accounttest.Change{accounttest.WithView(accounttest.LockedView()), accounttest.WithView(accounttest.Counted(0)), func(s *account.Snapshot) {
			c := lockout.Charge{ID: "x", By: lockout.ByEngine, For: s.Integration.Subject(), Time: accounttest.Start.Add(150 * time.Minute)}
			s.Ledger = s.Ledger.Charged(c).Failed(c, lockout.ChargeRefused, c.Time)
		}}, accounttest.Shortly, "rejected", "critical", "login_refused", "confirmed",
	},
	"unlocked, and a login was accepted since": {
		[]accounttest.Change{
			accounttest.WithView(accounttest.LockedView()), accounttest.WithView(accounttest.Counted(0)), withAcceptance,
		},
		accounttest.Shortly, "ok", "ok", "logged_in", "confirmed",
	},
	"no such user": {
		[]accounttest.Change{withRefusals(1), accounttest.WithView(accounttest.NoUserView)},
		accounttest.Shortly, "rejected",
		"critical", "no_such_user", "confirmed",
	},
	"no such user, and it logs in": {
		[]accounttest.Change{accounttest.WithView(accounttest.NoUserView)},
		accounttest.Shortly, "ok", "ok",
		"logged_in", "confirmed",
	},
	"set by somebody else": {
		[]accounttest.Change{withRefusals(1), accounttest.WithView(accounttest.PasswordSetAt(time.Hour))},
		accounttest.Shortly, "rejected",
		"critical", "password_set_elsewhere", "inferred",
	},
	"set within the clock skew": {
		[]accounttest.Change{withRefusals(1), accounttest.WithView(accounttest.PasswordSetAt(5 * time.Minute))},
		accounttest.Shortly, "rejected",
		"critical", "wrong_password", "inferred",
	},
	"set just beyond the clock skew": {
		[]accounttest.Change{withRefusals(1), accounttest.WithView(accounttest.PasswordSetAt(5*time.Minute + 1))},
		accounttest.Shortly, "rejected",
		"critical", "password_set_elsewhere", "inferred",
	},
	"set elsewhere, and it logs in": {
		[]accounttest.Change{accounttest.WithView(accounttest.PasswordSetAt(time.Hour))},
		accounttest.Shortly, "ok", "ok", "logged_in", "confirmed",
	},
	"the directory counts the refusal": {
		[]accounttest.Change{withRefusals(1), accounttest.WithView(accounttest.Counted(1))},
		accounttest.Shortly, "rejected",
		"critical", "wrong_password", "inferred",
	},
	"it counts, and the last one logged in": {
		[]accounttest.Change{accounttest.WithView(accounttest.Counted(1))}, accounttest.Shortly, "ok", "ok", "logged_in", "confirmed",
	},
	"the directory does not count": {
		[]accounttest.Change{withRefusals(1), accounttest.WithView(accounttest.Uncounted(oracle.Yes))},
		accounttest.Shortly,
		"rejected", "critical", "login_refused", "confirmed",
	},
	"the directory counted no refusal": {
		[]accounttest.Change{withRefusals(1), accounttest.WithView(accounttest.Counted(0))},
		accounttest.Shortly, "rejected",
		"critical", "login_refused", "confirmed",
	},
	"refused past its age, not expired": {
		[]accounttest.Change{withRefusals(1), withoutPolicy, seenAt(90 * account.Day)},
		90 * account.Day, "rejected", "critical",
		"login_refused", "confirmed",
	},
	"refused past its age, not expired before": {
		[]accounttest.Change{withRefusals(1), withoutPolicy},
		90 * account.Day, "expired", "critical",
		"login_refused_past_age", "inferred",
	},
	"refused past its age, which the directory does not know": {
		[]accounttest.Change{withRefusals(1), accounttest.WithView(accounttest.Uncounted(oracle.Yes))},
		90 * account.Day,
		"expired", "critical", "login_refused_past_age", "inferred",
	},

	"somebody else's logins are refused": {
		[]accounttest.Change{accounttest.WithView(accounttest.Counted(2)), accounttest.WithForeign(2)},
		accounttest.Shortly, "ok",
		"warning", "foreign_failed_logins", "confirmed",
	},
	"one more would lock": {
		[]accounttest.Change{accounttest.WithView(accounttest.Counted(4))},
		accounttest.Shortly, "ok", "warning",
		"foreign_failed_logins", "inferred",
	},
	"one more would lock, and a module is missing": {
		[]accounttest.Change{accounttest.WithView(accounttest.Counted(4)), withModules(oracle.Accessible, oracle.Missing)},
		accounttest.Shortly, "ok", "warning", "foreign_failed_logins", "inferred",
	},
	"one more would lock, and a login is under way": {
		[]accounttest.Change{accounttest.WithView(accounttest.Counted(3)), underWay(accounttest.Shortly - time.Second)},
		accounttest.Shortly, "ok", "ok", "logged_in", "confirmed",
	},
	"one more would lock, and its process died": {
		[]accounttest.Change{accounttest.WithView(accounttest.Counted(3)), underWay(accounttest.Shortly - time.Minute)},
		accounttest.Shortly, "ok", "warning", "foreign_failed_logins", "inferred",
	},
	"unlocked, and the login is under way": {
		[]accounttest.Change{
			accounttest.WithView(accounttest.LockedView()), accounttest.WithView(accounttest.Counted(3)),
			underWay(accounttest.Shortly - time.Second),
		},
		accounttest.Shortly, "rejected", "critical", "unlocked_waiting", "inferred",
	},
	"no foreign failed logins": {
		[]accounttest.Change{accounttest.WithView(accounttest.Counted(0)), accounttest.WithForeign(0)},
		accounttest.Shortly, "ok",
		"ok", "logged_in", "confirmed",
	},
	"somebody else's are refused, and ours": {
		[]accounttest.Change{withRefusals(1), accounttest.WithView(accounttest.Counted(3)), accounttest.WithForeign(2)},
		accounttest.Shortly, "rejected", "critical", "wrong_password", "inferred",
	},
	"somebody else's are refused, and it expires": {
		[]accounttest.Change{accounttest.WithForeign(2)},
		76 * account.Day, "ok", "warning",
		"foreign_failed_logins", "confirmed",
	},
	"somebody else's are refused, and it is paused": {
		[]accounttest.Change{accounttest.WithForeign(2), accounttest.WithPause(2 * account.Day)},
		account.Day, "paused", "ok",
		"paused", "confirmed",
	},
	"paused does not hide a lock": {
		[]accounttest.Change{accounttest.WithView(accounttest.LockedView()), accounttest.WithPause(2 * account.Day)},
		accounttest.Shortly, "locked", "critical", "account_locked", "confirmed",
	},
	"paused does not hide an inactive user": {
		[]accounttest.Change{accounttest.WithView(accounttest.Uncounted(oracle.No)), accounttest.WithPause(2 * account.Day)},
		accounttest.Shortly, "disabled", "critical", "inactive", "confirmed",
	},
	"paused does not hide an expired password": {
		[]accounttest.Change{accounttest.WithView(accounttest.ExpiredView), accounttest.WithPause(2 * account.Day)},
		accounttest.Shortly, "expired", "critical", "password_expired", "confirmed",
	},
	"paused does not hide a forced change": {
		[]accounttest.Change{accounttest.WithView(accounttest.MustChangeView), accounttest.WithPause(2 * account.Day)},
		accounttest.Shortly, "must_change", "critical", "password_must_change", "confirmed",
	},
	"paused does not hide that it was unlocked": {
		[]accounttest.Change{
			withRefusals(1), accounttest.WithView(accounttest.LockedView()), accounttest.WithView(accounttest.Counted(0)),
			accounttest.WithPause(2 * account.Day),
		},
		accounttest.Shortly, "rejected", "critical", "unlocked_waiting", "confirmed",
	},

	"locked, and a login was accepted since": {
		[]accounttest.Change{accounttest.WithView(accounttest.LockedView()), withAcceptance},
		accounttest.Shortly, "ok", "ok",
		"logged_in", "confirmed",
	},
	"inactive, and a login was accepted since": {
		[]accounttest.Change{accounttest.WithView(accounttest.Uncounted(oracle.No)), withAcceptance},
		accounttest.Shortly, "ok",
		"ok", "logged_in", "confirmed",
	},
	"expired, and a login was accepted since": {
		[]accounttest.Change{accounttest.WithView(accounttest.ExpiredView), withAcceptance},
		accounttest.Shortly, "ok", "ok",
		"logged_in", "confirmed",
	},
	"locked, and a password was written since": {
		[]accounttest.Change{
			accounttest.WithView(accounttest.LockedView()),
			func(s *account.Snapshot) {
				s.Ledger = s.Ledger.PasswordWritten("new", s.Policy.Limits, accounttest.Start)
			},
		},
		accounttest.Shortly, "locked", "critical", "account_locked", "confirmed",
	},
	"locked, reported by another directory": {
		[]accounttest.Change{
			accounttest.WithView(accounttest.LockedView()), func(s *account.Snapshot) { s.Ledger = s.Ledger.ObservedBy("other") },
		},
		accounttest.Shortly, "ok", "ok", "logged_in", "confirmed",
	},
	"wrong password, reported by another directory": {
		[]accounttest.Change{
			withRefusals(1), accounttest.WithView(accounttest.Counted(1)),
			func(s *account.Snapshot) { s.Ledger = s.Ledger.ObservedBy("other") },
		},
		accounttest.Shortly, "rejected", "critical", "login_refused", "confirmed",
	},

	"its passwords age faster": {
		[]accounttest.Change{accounttest.WithView(agesIn(30 * account.Day))},
		16 * account.Day, "expiring", "warning",
		"password_expiring", "inferred",
	},
	"its passwords age faster, not yet": {
		[]accounttest.Change{accounttest.WithView(agesIn(30 * account.Day))},
		16*account.Day - 1, "ok", "ok",
		"logged_in", "confirmed",
	},
	"its passwords age slower": {
		[]accounttest.Change{accounttest.WithView(agesIn(120 * account.Day))},
		91 * account.Day, "ok", "ok",
		"logged_in", "confirmed",
	},
	"its passwords never expire": {[]accounttest.Change{accounttest.WithView(agesIn(0))}, 5000 * account.Day, "ok", "ok", "logged_in", "confirmed"},
	"this user's password cannot expire": {
		[]accounttest.Change{
			accounttest.WithView(accounttest.With(agesIn(30*account.Day), func(v *oracle.UserStatus) {
				v.CannotExpire = oracle.Yes
			})),
		},
		5000 * account.Day, "ok", "ok", "logged_in", "confirmed",
	},
	"its warning is shorter": {[]accounttest.Change{warnsFor(2)}, 16 * account.Day, "expiring", "warning", "password_expiring", "inferred"},
	"its warning is longer":  {[]accounttest.Change{warnsFor(20)}, 10 * account.Day, "expiring", "warning", "password_expiring", "inferred"},
	"before both warnings":   {[]accounttest.Change{warnsFor(20)}, 10*account.Day - 1, "ok", "ok", "logged_in", "confirmed"},
	"it sets no expiry": {
		[]accounttest.Change{accounttest.WithView(accounttest.Counted(0))},
		90 * account.Day, "expiring", "warning",
		"password_past_max_age", "inferred",
	},
	"its policy is unreadable": {[]accounttest.Change{withoutPolicy}, 90 * account.Day, "expiring", "critical", "password_past_expiry", "inferred"},
	"it sets no expiry, and refused": {
		[]accounttest.Change{withRefusals(1), accounttest.WithView(accounttest.Counted(0))},
		90 * account.Day, "rejected",
		"critical", "login_refused", "confirmed",
	},
	"it knows an older date of setting": {
		[]accounttest.Change{accounttest.WithView(accounttest.PasswordSetAt(-80 * account.Day))},
		accounttest.Shortly, "expiring", "warning",
		"password_expiring", "inferred",
	},
	"refused past the age it knows": {
		[]accounttest.Change{
			withRefusals(1),
			accounttest.WithView(accounttest.With(agesIn(account.Day), func(v *oracle.UserStatus) {
				v.Expired = oracle.NotKnown
			})),
		},
		account.Day, "expired", "critical", "login_refused_past_age", "inferred",
	},
	"its date is of the password before": {
		[]accounttest.Change{
			accounttest.WithView(accounttest.PasswordSetAt(-80 * account.Day)), func(s *account.Snapshot) { s.Integration.CredentialVersion = 2 },
		},
		accounttest.Shortly, "ok", "ok", "logged_in", "confirmed",
	},
	"its date is of another integration": {
		[]accounttest.Change{
			accounttest.WithView(accounttest.PasswordSetAt(-80 * account.Day)),
			func(s *account.Snapshot) { s.Ledger.Observation.IntegrationID = "other" },
		},
		accounttest.Shortly, "ok", "ok", "logged_in", "confirmed",
	},
	"an older view's date is no evidence": {
		[]accounttest.Change{accounttest.WithView(accounttest.PasswordSetAt(-80 * account.Day)), withAcceptance},
		accounttest.Shortly, "ok", "ok",
		"logged_in", "confirmed",
	},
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
		"attempts":    func(v *oracle.UserStatus) { v.LoginAttempts = nil },
		"everything":  func(v *oracle.UserStatus) { *v = oracle.UserStatus{} },
	} {
		refused, healthy := accounttest.Snapshot(), accounttest.Snapshot()
		withRefusals(1)(&refused)
		accounttest.WithView(accounttest.With(accounttest.Counted(1), forget))(&refused)
		accounttest.WithView(accounttest.With(accounttest.Counted(0), forget))(&healthy)

		v := account.Judge(refused, accounttest.Start.Add(accounttest.Shortly))
		if v.State != account.StateRejected || v.Reason != account.ReasonRefused || v.Confidence != account.Confirmed {
			t.Errorf("refused, and not known: %s: %s %s %s", name, v.State, v.Reason, v.Confidence)
		}
		if v := account.Judge(healthy, accounttest.Start.Add(accounttest.Shortly)); v.State != account.StateOK || v.Reason != account.ReasonLoggedIn {
			t.Errorf("accepted, and not known: %s: %s %s", name, v.State, v.Reason)
		}
	}
}

// seenAt moves the last observation to the given time after Start.
func seenAt(age time.Duration) accounttest.Change {
	return func(s *account.Snapshot) {
		again := *s.Ledger.Observation
		again.Observed = accounttest.Start.Add(age)
		s.Ledger.Observation = &again
	}
}

// underWay adds a login in flight that began at the given time after Start.
func underWay(since time.Duration) accounttest.Change {
	return func(s *account.Snapshot) {
		s.Ledger = s.Ledger.Charged(accounttest.Login("x", accounttest.Start.Add(since)))
	}
}

// withRefusals adds n refused logins with the stored password, an hour apart, the last an hour after Start.
func withRefusals(n int) accounttest.Change {
	return func(s *account.Snapshot) {
		s.Record.Login, s.Record.LastSuccess, s.Record.Modules = account.LoginRefused, time.Time{}, nil
		s.Integration.BecameCurrent, s.Ledger.DirectorySeesLogins = accounttest.Start, true
		for i := range n {
			at := accounttest.Start.Add(time.Duration(i-n+2) * time.Hour)
			c := lockout.Charge{ID: string(rune('a' + i)), By: lockout.ByEngine, For: s.Integration.Subject(), Time: at, Deadline: at.Add(30 * time.Second)}
			s.Ledger = s.Ledger.Charged(c).Failed(c, lockout.ChargeRefused, at)
		}
	}
}
