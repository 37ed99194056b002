package accounttest

import (
	"maps"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// A VerdictCase is a snapshot, given as changes to [Snapshot], and the verdict that it must get.
type VerdictCase struct {
	Changes    []Change
	Age        time.Duration // of the password
	State      account.State
	Severity   account.Severity
	Reason     account.Reason
	Confidence account.StateConfidence
}

// Verdicts returns all verdict cases: plain, with a directory, with a rotation, with tokens, and of watched users.
func Verdicts() map[string]VerdictCase {
	all := maps.Clone(verdicts)
	maps.Copy(all, directoryVerdicts)
	maps.Copy(all, rotationVerdicts)
	maps.Copy(all, verdictsOnTokens)
	maps.Copy(all, watchedVerdicts)
	return all
}

// Undated makes the password one that was stored without its date.
func Undated(s *account.Snapshot) {
	s.Integration.Undated = true
	s.Integration.AgeAssumed = true
	s.Integration.CredentialStoredAt = s.Integration.PasswordSetAt
}

// WithDamagedPolicy makes the integration's policy unreadable.
func WithDamagedPolicy(s *account.Snapshot) {
	s.Unreadable = &account.UnreadableEntry{What: "the policy default", Path: "policies/default", Since: Start, Damaged: true}
}

var verdicts = map[string]VerdictCase{
	"only the login is checked": {
		[]Change{func(s *account.Snapshot) { s.Integration.Modules, s.Record.Modules = nil, nil }}, account.Day, "ok", "ok", "login_only", "confirmed",
	},
	"logs in and every module has rows": {nil, account.Day, "ok", "ok", "logged_in", "confirmed"},
	"undated, but the domain has a date": {
		[]Change{Undated, WithView(With(agesIn(90*account.Day), func(v *oracle.UserStatus) { v.PasswordSetAt = Start }))},
		account.Day, "ok", "ok", "logged_in", "confirmed",
	},
	"one module without a row is still ok": {
		[]Change{WithModules(oracle.Accessible, oracle.Empty)}, account.Day, "ok", "ok", "logged_in", "confirmed",
	},
	"no module has a row": {[]Change{WithModules(oracle.Empty, oracle.Empty)}, account.Day, "ok", "ok", "no_rows", "confirmed"},
	"never verified":      {[]Change{WithLogin(account.LoginNever)}, account.Day, "unchecked", "unknown", "never_checked", "none"},
	"never verified, and past the date": {
		[]Change{WithLogin(account.LoginNever)}, 90 * account.Day, "unchecked", "critical", "never_checked", "none",
	},
	"never verified, with one attempt left": {
		[]Change{WithLogin(account.LoginNever), WithOthersRefused(lockout.ByOperator, 4)}, account.Day, "unchecked", "critical", "never_checked", "none",
	},
	"a record of the password before says nothing": {
		[]Change{func(s *account.Snapshot) { s.Record.Subject.LoginRevision = 0 }}, account.Day, "unchecked", "unknown", "never_checked", "none",
	},
	"a record of a deleted integration of the same name says nothing": {
		[]Change{func(s *account.Snapshot) { s.Record.Subject.IntegrationID = "other" }}, account.Day, "unchecked", "unknown", "never_checked", "none",
	},
	"undated for less than a day":         {[]Change{Undated}, account.Day - 1, "ok", "ok", "logged_in", "confirmed"},
	"undated for a day":                   {[]Change{Undated}, account.Day, "ok", "warning", "expiry_unknown", "inferred"},
	"undated, and near the latest expiry": {[]Change{Undated}, 76 * account.Day, "expiring", "warning", "password_expiring", "inferred"},
	"undated, and never verified":         {[]Change{Undated, WithLogin(account.LoginNever)}, account.Day, "unchecked", "unknown", "never_checked", "none"},
	"its policy is damaged":               {[]Change{WithDamagedPolicy}, account.Day, "unchecked", "critical", "storage_unreadable", "none"},
	"the last instant before the warning": {nil, 76*account.Day - 1, "ok", "ok", "logged_in", "confirmed"},
	"the first instant of the warning":    {nil, 76 * account.Day, "expiring", "warning", "password_expiring", "inferred"},
	"the last instant before the date":    {nil, 90*account.Day - 1, "expiring", "warning", "password_expiring", "inferred"},
	"past the date and still logs in":     {nil, 90 * account.Day, "expiring", "critical", "password_past_expiry", "inferred"},
	"refused within its age": {
		[]Change{WithLogin(account.LoginRefused)},
		90*account.Day - 1, "rejected", "critical",
		"login_refused", "confirmed",
	},
	"refused past its age": {
		[]Change{WithLogin(account.LoginRefused)},
		90 * account.Day, "expired", "critical",
		"login_refused_past_age", "inferred",
	},
	"a module is forbidden": {
		[]Change{WithModules(oracle.Accessible, oracle.NoPrivilege)},
		account.Day, "limited", "warning",
		"module_forbidden", "confirmed",
	},
	"all modules are forbidden": {
		[]Change{WithModules(oracle.NoPrivilege, oracle.NoPrivilege)},
		account.Day, "limited", "critical",
		"all_modules_forbidden", "confirmed",
	},
	"one module is forbidden, and the other is missing": {
		[]Change{WithModules(oracle.NoPrivilege, oracle.Missing)},
		account.Day, "limited", "critical",
		"all_modules_forbidden", "confirmed",
	},
	"a module is missing": {
		[]Change{WithModules(oracle.Accessible, oracle.Missing)},
		account.Day, "limited", "warning",
		"module_not_found", "confirmed",
	},
	"a module is in error": {
		[]Change{WithModules(oracle.Accessible, oracle.ModuleInError)},
		account.Day, "limited", "warning",
		"module_error", "confirmed",
	},
	"limited goes before expiring": {
		[]Change{WithModules(oracle.Accessible, oracle.Missing)},
		80 * account.Day, "limited", "warning",
		"module_not_found", "confirmed",
	},
	"two failures are tolerated": {[]Change{WithFailures(2, account.ReasonTimeout)}, account.Day, "ok", "ok", "logged_in", "confirmed"},
	"three failures make it unreachable": {
		[]Change{WithFailures(3, account.ReasonTimeout)},
		account.Day, "unreachable", "critical",
		"timeout", "confirmed",
	},
	"no connection": {
		[]Change{WithFailures(3, account.ReasonNoConnection)},
		account.Day, "unreachable", "critical",
		"no_connection", "confirmed",
	},
	"tls": {
		[]Change{WithFailures(3, account.ReasonTLSFailure)},
		account.Day, "unreachable", "critical",
		"tls_failure", "confirmed",
	},
	"throttled": {[]Change{WithFailures(3, account.ReasonThrottled)}, account.Day, "unreachable", "critical", "throttled", "confirmed"},
	"unavailable": {
		[]Change{WithFailures(3, account.ReasonUnavailable)},
		account.Day, "unreachable", "critical",
		"unavailable", "confirmed",
	},
	"html": {
		[]Change{WithFailures(3, account.ReasonUnexpectedContent)},
		account.Day, "unreachable", "critical",
		"unexpected_content", "confirmed",
	},
	"one firewall block": {[]Change{WithFailures(1, account.ReasonBlockedByFirewall)}, account.Day, "ok", "ok", "logged_in", "confirmed"},
	"three firewall blocks": {
		[]Change{WithFailures(3, account.ReasonBlockedByFirewall)},
		account.Day, "unreachable", "critical",
		"blocked_by_firewall", "confirmed",
	},
	"one 403 that is not Fusion's": {
		[]Change{WithFailures(1, account.ReasonRequestForbidden)},
		account.Day, "unreachable", "critical",
		"request_forbidden", "confirmed",
	},
	"storage fails": {[]Change{WithFailingStorage}, account.Day, "unchecked", "warning", "storage_failing", "none"},
	"storage fails, never verified": {
		[]Change{WithFailingStorage, WithLogin(account.LoginNever)},
		account.Day, "unchecked", "warning",
		"storage_failing", "none",
	},
	"storage fails, refused": {
		[]Change{WithFailingStorage, WithLogin(account.LoginRefused)},
		account.Day, "rejected",
		"critical", "login_refused", "confirmed",
	},
	"a pod without the API is unreachable at once": {
		[]Change{WithFailures(1, account.ReasonNoOracleAPI)},
		account.Day, "unreachable", "critical",
		"no_oracle_api", "confirmed",
	},
	"a refused password stays refused while down": {
		[]Change{WithLogin(account.LoginRefused), WithFailures(3, account.ReasonTimeout)},
		account.Day, "rejected", "critical", "login_refused", "confirmed",
	},
	"the host is not allowed any more": {
		[]Change{func(s *account.Snapshot) { s.HostAllowed = false }}, account.Day, "unreachable", "warning", "host_not_allowed", "confirmed",
	},
	"logins went unanswered until the budget was spent": {
		[]Change{func(s *account.Snapshot) {
			lost := lockout.Charge{By: lockout.ByEngine, State: lockout.ChargeUnanswered}
			s.Ledger = Spent(lost, lost)
		}}, account.Day, "unreachable", "critical", "login_unanswered", "confirmed",
	},
	"a refusal that the guard counted and the record does not know": {
		[]Change{func(s *account.Snapshot) {
			refused := lockout.Charge{By: lockout.ByEngine, State: lockout.ChargeRefused, Subject: s.Integration.Subject()}
			s.Record.LastCheck, s.Ledger = Start.Add(-time.Hour), Spent(refused)
		}}, account.Day, "rejected", "critical", "login_refused", "confirmed",
	},
	"a refusal of a password that was never stored": {
		[]Change{func(s *account.Snapshot) {
			s.Record.LastCheck = Start.Add(-time.Hour)
			s.Ledger = Spent(lockout.Charge{By: lockout.ByOperator, State: lockout.ChargeRefused})
		}}, account.Day, "ok", "ok", "logged_in", "confirmed",
	},
	"so many of other passwords refused that nobody logs in": {
		[]Change{WithOthersRefused(lockout.ByOperator, 4)}, account.Day, "ok", "warning", "logins_held", "inferred",
	},
	"the engine's budget spent on other passwords": { // passwords that a rotation set and that never logged in
		[]Change{WithOthersRefused(lockout.ByEngine, 2)}, account.Day, "ok", "warning", "logins_held", "inferred",
	},
	"some of other passwords refused": {[]Change{WithOthersRefused(lockout.ByOperator, 3)}, account.Day, "ok", "ok", "logged_in", "confirmed"},
	"logged in, and nothing asked": {
		[]Change{func(s *account.Snapshot) { s.Record.Modules = nil }},
		account.Day, "unchecked", "unknown",
		"never_checked", "none",
	},
	"a host that is allowed again": {
		[]Change{WithFailures(5, account.ReasonHostNotAllowed)},
		account.Day, "ok", "ok",
		"logged_in", "confirmed",
	},
	"paused": {[]Change{WithPause(2 * account.Day)}, account.Day, "paused", "ok", "paused", "confirmed"},
	"paused hides an unreachable pod": {
		[]Change{WithPause(2 * account.Day), WithFailures(3, account.ReasonTimeout)},
		account.Day, "paused", "ok", "paused", "confirmed",
	},
	"paused hides a warning": {[]Change{WithPause(100 * account.Day)}, 80 * account.Day, "paused", "ok", "paused", "inferred"},
	"paused does not hide a refusal": {
		[]Change{WithPause(2 * account.Day), WithLogin(account.LoginRefused)},
		account.Day,
		"rejected", "critical", "login_refused", "confirmed",
	},
	"paused does not hide a past date": {
		[]Change{WithPause(100 * account.Day)},
		91 * account.Day, "expiring", "critical",
		"password_past_expiry", "inferred",
	},
	"a pause ends at its end": {[]Change{WithPause(account.Day)}, account.Day, "ok", "ok", "logged_in", "confirmed"},
	"a password that never expires": {
		[]Change{func(s *account.Snapshot) { s.Policy.PasswordMaxAge = 0 }}, 5000 * account.Day, "ok", "ok", "logged_in", "confirmed",
	},
	"refused, and never expires": {
		[]Change{
			WithLogin(account.LoginRefused), func(s *account.Snapshot) { s.Policy.PasswordMaxAge = 0 },
		},
		5000 * account.Day, "rejected", "critical", "login_refused", "confirmed",
	},
}

// WithModules sets the results of the modules GL and AP in the last check.
func WithModules(gl, ap oracle.ModuleResult) Change {
	return func(s *account.Snapshot) { s.Record.Modules = Findings(gl, ap) }
}

// WithOthersRefused adds n refused logins since the last accepted one, all with passwords other than the stored one.
func WithOthersRefused(by lockout.Initiator, n int) Change {
	return func(s *account.Snapshot) {
		s.Ledger = Spent(slices.Repeat([]lockout.Charge{{By: by, State: lockout.ChargeRefused, OtherPassword: true}}, n)...)
	}
}

// WithFailingStorage makes writes to the mount's storage fail.
func WithFailingStorage(s *account.Snapshot) { s.StorageFailing = true }

// UnderWay adds a login in flight that began at the given time after Start.
func UnderWay(since time.Duration) Change {
	return func(s *account.Snapshot) {
		s.Ledger = s.Ledger.WithCharge(Login("x", Start.Add(since)))
	}
}

// WithRefusals adds n refused logins with the stored password, an hour apart, the last an hour after Start.
func WithRefusals(n int) Change {
	return func(s *account.Snapshot) {
		s.Record.LastLoginResult, s.Record.LastSuccess, s.Record.Modules = account.LoginRefused, time.Time{}, nil
		s.Integration.CredentialStoredAt, s.Ledger.DirectorySeesLogins = Start, true
		for i := range n {
			at := Start.Add(time.Duration(i-n+2) * time.Hour)
			c := lockout.Charge{
				ID: string(rune('a' + i)), By: lockout.ByEngine, Subject: s.Integration.Subject(), Time: at, SendDeadline: at.Add(30 * time.Second),
			}
			s.Ledger = s.Ledger.WithCharge(c).AfterFailedLogin(c, lockout.ChargeRefused, at)
		}
	}
}
