package accounttest

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

var directoryVerdicts = map[string]VerdictCase{
	"the directory shows nothing wrong": {
		[]Change{WithView(Counted(0))},
		Shortly, "ok", "ok",
		"logged_in", "confirmed",
	},
	"locked": {[]Change{WithView(LockedView())}, Shortly, "locked", "critical", "account_locked", "confirmed"},
	"locked, and refused": {
		[]Change{WithRefusals(1), WithView(LockedView())},
		Shortly, "locked",
		"critical", "account_locked", "confirmed",
	},
	"inactive, by the domain": {
		[]Change{
			WithView(With(Counted(0), func(v *oracle.UserStatus) { v.Active = oracle.No })),
		},
		Shortly, "disabled", "critical", "inactive", "confirmed",
	},
	"inactive, by Fusion": {
		[]Change{WithView(Uncounted(oracle.No))},
		Shortly, "disabled", "critical",
		"inactive", "confirmed",
	},
	"the password must be changed": {
		[]Change{WithView(MustChangeView)},
		Shortly, "must_change", "critical",
		"password_must_change", "confirmed",
	},
	"the password has expired": {
		[]Change{WithView(ExpiredView)},
		Shortly, "expired", "critical",
		"password_expired", "confirmed",
	},
	"expired, and refused within its age": {
		[]Change{WithRefusals(1), WithView(ExpiredView)},
		Shortly, "expired",
		"critical", "password_expired", "confirmed",
	},
	"locked goes before inactive": {
		[]Change{
			WithView(With(LockedView(), func(v *oracle.UserStatus) { v.Active = oracle.No })),
		},
		Shortly, "locked", "critical", "account_locked", "confirmed",
	},
	"inactive goes before must change": {
		[]Change{
			WithView(With(MustChangeView, func(v *oracle.UserStatus) {
				v.Active = oracle.No
			})),
		},
		Shortly, "disabled", "critical", "inactive", "confirmed",
	},
	"must change goes before expired": {
		[]Change{
			WithView(With(MustChangeView, func(v *oracle.UserStatus) {
				v.Expired = oracle.Yes
			})),
		},
		Shortly, "must_change", "critical", "password_must_change", "confirmed",
	},
	"locked goes before a pod that is down": {
		[]Change{WithFailures(3, account.ReasonTimeout), WithView(LockedView())},
		Shortly, "locked", "critical", "account_locked", "confirmed",
	},

	"unlocked, the API may lag": {
		[]Change{
			WithRefusals(1), WithView(LockedView()), WithView(Counted(0)),
		},
		Shortly, "rejected", "critical", "unlocked_waiting", "confirmed",
	},
	"the lag is over, and no login has tried it yet": {
		[]Change{
			WithRefusals(1), WithView(LockedView()), WithView(Counted(0)),
		},
		3 * time.Hour, "rejected", "critical", "unlocked_waiting", "confirmed",
	},
	"active again, the API may lag": {
		[]Change{
			WithRefusals(1), WithView(Uncounted(oracle.No)),
			WithView(Uncounted(oracle.Yes)),
		},
		Shortly, "rejected", "critical", "unlocked_waiting", "confirmed",
	},
	"active again, and the engine has spent its budget": { // so no login follows the delay
		[]Change{
			WithRefusals(2), WithView(Uncounted(oracle.No)),
			WithView(Uncounted(oracle.Yes)),
		},
		Shortly, "rejected", "critical", "login_refused", "confirmed",
	},
	"unlocked, and nothing was refused": {
		[]Change{WithView(LockedView()), WithView(Counted(0))},
		Shortly, "rejected", "critical", "unlocked_waiting", "inferred",
	},
	"unlocked, and one more would lock": { // so no login follows
		[]Change{
			WithRefusals(1), WithView(LockedView()), WithView(Counted(4)),
		},
		Shortly, "rejected", "critical", "wrong_password", "inferred",
	},
	"unlocked, never verified, and one more would lock": {
		[]Change{
			WithLogin(account.LoginNever), WithView(LockedView()),
			WithView(Counted(4)),
		},
		Shortly, "rejected", "critical", "unlocked_waiting", "inferred",
	},
	"unlocked, and never verified": {
		[]Change{
			WithLogin(account.LoginNever), WithView(LockedView()),
			WithView(Counted(0)),
		},
		Shortly, "rejected", "critical", "unlocked_waiting", "inferred",
	},
	"unlocked, and a login was refused since": {
		[]Change{WithView(LockedView()), WithView(Counted(0)), func(s *account.Snapshot) {
			c := lockout.Charge{ID: "x", By: lockout.ByEngine, Subject: s.Integration.Subject(), Time: Start.Add(150 * time.Minute)}
			s.Ledger = s.Ledger.WithCharge(c).AfterFailedLogin(c, lockout.ChargeRefused, c.Time)
		}}, Shortly, "rejected", "critical", "login_refused", "confirmed",
	},
	"unlocked, and a login was accepted since": {
		[]Change{
			WithView(LockedView()), WithView(Counted(0)), WithAcceptance,
		},
		Shortly, "ok", "ok", "logged_in", "confirmed",
	},
	"no such user": {
		[]Change{WithRefusals(1), WithView(NoUserView)},
		Shortly, "rejected",
		"critical", "no_such_user", "confirmed",
	},
	"no such user, and it logs in": {
		[]Change{WithView(NoUserView)},
		Shortly, "ok", "ok",
		"logged_in", "confirmed",
	},
	"set by somebody else": {
		[]Change{WithRefusals(1), WithView(PasswordSetAt(time.Hour))},
		Shortly, "rejected",
		"critical", "password_set_elsewhere", "inferred",
	},
	"set within the clock skew": {
		[]Change{WithRefusals(1), WithView(PasswordSetAt(5 * time.Minute))},
		Shortly, "rejected",
		"critical", "wrong_password", "inferred",
	},
	"set just beyond the clock skew": {
		[]Change{WithRefusals(1), WithView(PasswordSetAt(5*time.Minute + 1))},
		Shortly, "rejected",
		"critical", "password_set_elsewhere", "inferred",
	},
	"set elsewhere, and it logs in": {
		[]Change{WithView(PasswordSetAt(time.Hour))},
		Shortly, "ok", "ok", "logged_in", "confirmed",
	},
	"the directory counts the refusal": {
		[]Change{WithRefusals(1), WithView(Counted(1))},
		Shortly, "rejected",
		"critical", "wrong_password", "inferred",
	},
	"it counts, and the last one logged in": {
		[]Change{WithView(Counted(1))}, Shortly, "ok", "ok", "logged_in", "confirmed",
	},
	"the directory does not count": {
		[]Change{WithRefusals(1), WithView(Uncounted(oracle.Yes))},
		Shortly,
		"rejected", "critical", "login_refused", "confirmed",
	},
	"the directory counted no refusal": {
		[]Change{WithRefusals(1), WithView(Counted(0))},
		Shortly, "rejected",
		"critical", "login_refused", "confirmed",
	},
	"refused past its age, not expired": {
		[]Change{WithRefusals(1), WithoutPolicy, seenAt(90 * account.Day)},
		90 * account.Day, "rejected", "critical",
		"login_refused", "confirmed",
	},
	"refused past its age, not expired before": {
		[]Change{WithRefusals(1), WithoutPolicy},
		90 * account.Day, "expired", "critical",
		"login_refused_past_age", "inferred",
	},
	"refused past its age, which the directory does not know": {
		[]Change{WithRefusals(1), WithView(Uncounted(oracle.Yes))},
		90 * account.Day,
		"expired", "critical", "login_refused_past_age", "inferred",
	},

	"somebody else's logins are refused": {
		[]Change{WithView(Counted(2)), WithForeign(2)},
		Shortly, "ok",
		"warning", "foreign_failed_logins", "confirmed",
	},
	"one more would lock": {
		[]Change{WithView(Counted(4))},
		Shortly, "ok", "warning",
		"foreign_failed_logins", "inferred",
	},
	"one more would lock, and a module is missing": {
		[]Change{WithView(Counted(4)), WithModules(oracle.Accessible, oracle.Missing)},
		Shortly, "ok", "warning", "foreign_failed_logins", "inferred",
	},
	"one more would lock, and a login is under way": {
		[]Change{WithView(Counted(3)), UnderWay(Shortly - time.Second)},
		Shortly, "ok", "ok", "logged_in", "confirmed",
	},
	"one more would lock, and its process died": {
		[]Change{WithView(Counted(3)), UnderWay(Shortly - time.Minute)},
		Shortly, "ok", "warning", "foreign_failed_logins", "inferred",
	},
	"unlocked, and the login is under way": {
		[]Change{
			WithView(LockedView()), WithView(Counted(3)),
			UnderWay(Shortly - time.Second),
		},
		Shortly, "rejected", "critical", "unlocked_waiting", "inferred",
	},
	"no foreign failed logins": {
		[]Change{WithView(Counted(0)), WithForeign(0)},
		Shortly, "ok",
		"ok", "logged_in", "confirmed",
	},
	"somebody else's are refused, and ours": {
		[]Change{WithRefusals(1), WithView(Counted(3)), WithForeign(2)},
		Shortly, "rejected", "critical", "wrong_password", "inferred",
	},
	"somebody else's are refused, and it expires": {
		[]Change{WithForeign(2)},
		76 * account.Day, "ok", "warning",
		"foreign_failed_logins", "confirmed",
	},
	"somebody else's are refused, and it is paused": {
		[]Change{WithForeign(2), WithPause(2 * account.Day)},
		account.Day, "paused", "ok",
		"paused", "confirmed",
	},
	"paused does not hide a lock": {
		[]Change{WithView(LockedView()), WithPause(2 * account.Day)},
		Shortly, "locked", "critical", "account_locked", "confirmed",
	},
	"paused does not hide an inactive user": {
		[]Change{WithView(Uncounted(oracle.No)), WithPause(2 * account.Day)},
		Shortly, "disabled", "critical", "inactive", "confirmed",
	},
	"paused does not hide an expired password": {
		[]Change{WithView(ExpiredView), WithPause(2 * account.Day)},
		Shortly, "expired", "critical", "password_expired", "confirmed",
	},
	"paused does not hide a forced change": {
		[]Change{WithView(MustChangeView), WithPause(2 * account.Day)},
		Shortly, "must_change", "critical", "password_must_change", "confirmed",
	},
	"paused does not hide that it was unlocked": {
		[]Change{
			WithRefusals(1), WithView(LockedView()), WithView(Counted(0)),
			WithPause(2 * account.Day),
		},
		Shortly, "rejected", "critical", "unlocked_waiting", "confirmed",
	},

	"locked, and a login was accepted since": {
		[]Change{WithView(LockedView()), WithAcceptance},
		Shortly, "ok", "ok",
		"logged_in", "confirmed",
	},
	"inactive, and a login was accepted since": {
		[]Change{WithView(Uncounted(oracle.No)), WithAcceptance},
		Shortly, "ok",
		"ok", "logged_in", "confirmed",
	},
	"expired, and a login was accepted since": {
		[]Change{WithView(ExpiredView), WithAcceptance},
		Shortly, "ok", "ok",
		"logged_in", "confirmed",
	},
	"locked, and a password was written since": {
		[]Change{
			WithView(LockedView()),
			func(s *account.Snapshot) {
				s.Ledger = s.Ledger.AfterPasswordWrite("new", s.Policy.Limits, Start)
			},
		},
		Shortly, "locked", "critical", "account_locked", "confirmed",
	},
	"locked, reported by another directory": {
		[]Change{
			WithView(LockedView()), func(s *account.Snapshot) { s.Ledger = s.Ledger.OnlyFromDirectory("other") },
		},
		Shortly, "ok", "ok", "logged_in", "confirmed",
	},
	"wrong password, reported by another directory": {
		[]Change{
			WithRefusals(1), WithView(Counted(1)),
			func(s *account.Snapshot) { s.Ledger = s.Ledger.OnlyFromDirectory("other") },
		},
		Shortly, "rejected", "critical", "login_refused", "confirmed",
	},

	"its passwords age faster": {
		[]Change{WithView(agesIn(30 * account.Day))},
		16 * account.Day, "expiring", "warning",
		"password_expiring", "inferred",
	},
	"its passwords age faster, not yet": {
		[]Change{WithView(agesIn(30 * account.Day))},
		16*account.Day - 1, "ok", "ok",
		"logged_in", "confirmed",
	},
	"its passwords age slower": {
		[]Change{WithView(agesIn(120 * account.Day))},
		91 * account.Day, "ok", "ok",
		"logged_in", "confirmed",
	},
	"its passwords never expire": {[]Change{WithView(agesIn(0))}, 5000 * account.Day, "ok", "ok", "logged_in", "confirmed"},
	"this user's password cannot expire": {
		[]Change{
			WithView(With(agesIn(30*account.Day), func(v *oracle.UserStatus) {
				v.CannotExpire = oracle.Yes
			})),
		},
		5000 * account.Day, "ok", "ok", "logged_in", "confirmed",
	},
	"its warning is shorter": {[]Change{warnsFor(2)}, 16 * account.Day, "expiring", "warning", "password_expiring", "inferred"},
	"its warning is longer":  {[]Change{warnsFor(20)}, 10 * account.Day, "expiring", "warning", "password_expiring", "inferred"},
	"before both warnings":   {[]Change{warnsFor(20)}, 10*account.Day - 1, "ok", "ok", "logged_in", "confirmed"},
	"it sets no expiry": {
		[]Change{WithView(Counted(0))},
		90 * account.Day, "expiring", "warning",
		"password_past_max_age", "inferred",
	},
	"its policy is unreadable": {[]Change{WithoutPolicy}, 90 * account.Day, "expiring", "critical", "password_past_expiry", "inferred"},
	"it sets no expiry, and refused": {
		[]Change{WithRefusals(1), WithView(Counted(0))},
		90 * account.Day, "rejected",
		"critical", "login_refused", "confirmed",
	},
	"it knows an older date of setting": {
		[]Change{WithView(PasswordSetAt(-80 * account.Day))},
		Shortly, "expiring", "warning",
		"password_expiring", "inferred",
	},
	"refused past the age it knows": {
		[]Change{
			WithRefusals(1),
			WithView(With(agesIn(account.Day), func(v *oracle.UserStatus) {
				v.Expired = oracle.NotKnown
			})),
		},
		account.Day, "expired", "critical", "login_refused_past_age", "inferred",
	},
	"its date is of the password before": {
		[]Change{
			WithView(PasswordSetAt(-80 * account.Day)), func(s *account.Snapshot) { s.Integration.CredentialVersion = 2 },
		},
		Shortly, "ok", "ok", "logged_in", "confirmed",
	},
	"its date is of another integration": {
		[]Change{
			WithView(PasswordSetAt(-80 * account.Day)),
			func(s *account.Snapshot) { s.Ledger.Observation.IntegrationID = "other" },
		},
		Shortly, "ok", "ok", "logged_in", "confirmed",
	},
	"an older view's date is no evidence": {
		[]Change{WithView(PasswordSetAt(-80 * account.Day)), WithAcceptance},
		Shortly, "ok", "ok",
		"logged_in", "confirmed",
	},
}

func agesIn(d time.Duration) oracle.UserStatus {
	return With(Counted(0), func(v *oracle.UserStatus) { v.Rules.MaxAge = &d })
}

// warnsFor adds a directory whose passwords live 30 days, and that warns for the given number of days.
func warnsFor(days time.Duration) Change {
	view := agesIn(30 * account.Day)
	view.Rules.ExpiryWarningPeriod = new(days * account.Day)
	return WithView(view)
}

// WithoutPolicy adds a directory that shows a healthy user, but no password policy.
func WithoutPolicy(s *account.Snapshot) {
	view := Counted(0)
	view.Rules = oracle.PasswordAndLockRules{}
	WithView(view)(s)
}

// WithAcceptance adds an accepted login after the last lookup.
func WithAcceptance(s *account.Snapshot) { s.Ledger = s.Ledger.AfterAcceptedLogin() }

// seenAt moves the last observation to the given time after Start.
func seenAt(age time.Duration) Change {
	return func(s *account.Snapshot) {
		again := *s.Ledger.Observation
		again.ObservedAt = Start.Add(age)
		s.Ledger.Observation = &again
	}
}

// EndedLock returns an integration whose directory still shows a lock that has expired by the returned time.
func EndedLock(ledger lockout.Ledger) (account.Snapshot, time.Time) {
	s := Snapshot()
	s.Ledger = ledger
	WithView(With(LockedView(), func(v *oracle.UserStatus) {
		v.LockedSince, v.Rules.LockDuration = Start.Add(2*time.Hour), new(time.Hour)
	}))(&s)
	return s, Start.Add(5 * time.Hour)
}
