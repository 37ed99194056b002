package accounttest

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/oracle"
)

var rotationVerdicts = map[string]VerdictCase{
	"a rotation is not settled": {
		[]Change{InPhase(account.PhaseUnresolved)}, account.Day, "unresolved", "critical", "rotation_unresolved", "confirmed",
	},
	"not settled goes before a lock": {
		[]Change{InPhase(account.PhaseUnresolved), WithView(LockedView())},
		Shortly, "unresolved", "critical", "rotation_unresolved", "confirmed",
	},
	"not settled goes before a refusal": {
		[]Change{InPhase(account.PhaseUnresolved), WithRefusals(2)}, account.Day, "unresolved", "critical", "rotation_unresolved", "confirmed",
	},
	"a pause does not hide an unsettled rotation": {
		[]Change{InPhase(account.PhaseUnresolved), WithPause(2 * account.Day)},
		account.Day, "unresolved",
		"critical", "rotation_unresolved", "confirmed",
	},
	"set, as Oracle said, and not verified": {
		[]Change{InPhase(account.PhaseUnverified)}, account.Day, "unverified", "critical", "rotation_unverified", "inferred",
	},
	"a refusal goes before not verified": {
		[]Change{InPhase(account.PhaseUnverified), WithLogin(account.LoginRefused)},
		account.Day,
		"rejected", "critical", "login_refused", "confirmed",
	},
	"a lock goes before not verified": {
		[]Change{InPhase(account.PhaseUnverified), WithView(LockedView())},
		Shortly, "locked", "critical", "account_locked", "confirmed",
	},
	"not verified goes before a pod that cannot be asked": {
		[]Change{InPhase(account.PhaseUnverified), WithFailures(3, account.ReasonTimeout)},
		account.Day,
		"unverified", "critical", "rotation_unverified", "inferred",
	},
	"not verified goes before a module that is forbidden": {
		[]Change{InPhase(account.PhaseUnverified), WithModules(oracle.Accessible, oracle.NoPrivilege)},
		account.Day,
		"unverified", "critical", "rotation_unverified", "inferred",
	},
	"not verified, in a pause": {
		[]Change{InPhase(account.PhaseUnverified), WithPause(2 * account.Day)},
		account.Day, "unverified",
		"critical", "rotation_unverified", "inferred",
	},
	"not verified, but served and never refused": {
		[]Change{InPhase(account.PhaseUnverified), func(s *account.Snapshot) { s.Integration.Rotation.NewPasswordServed = true }},
		account.Day, "unverified", "warning", "rotation_unverified", "inferred",
	},
	"a lost answer that no login settled": {
		[]Change{InPhase(account.PhaseSent), func(s *account.Snapshot) { s.Integration.Rotation.SettleBackoff.Failures = 1 }},
		account.Day, "unverified", "critical", "rotation_unsettled", "inferred",
	},
	"a prepared rotation is ok":    {[]Change{InPhase(account.PhasePrepared)}, account.Day, "ok", "ok", "logged_in", "confirmed"},
	"sent under eight seconds ago": {[]Change{justSent}, time.Hour + 8*time.Second - 1, "ok", "ok", "logged_in", "confirmed"},
	"sent eight seconds ago": {
		[]Change{justSent}, time.Hour + 8*time.Second, "unverified", "warning", "rotation_unconfirmed", "none",
	},

	"no rotation is tried any more": {
		[]Change{RotatesMonthly, AfterTenFailures}, account.Day, "ok", "warning", "rotation_stopped", "confirmed",
	},
	"retries stopped, and no rotation is scheduled": {
		[]Change{AfterTenFailures}, account.Day, "ok", "ok", "logged_in", "confirmed",
	},
	"rotations fail, and go on being tried": {
		[]Change{RotatesMonthly, func(s *account.Snapshot) {
			s.Integration.Rotation.Retry = account.BackoffState{Failures: account.MaxRotationRetries - 1}
		}}, account.Day, "ok", "ok", "logged_in", "confirmed",
	},
	"somebody else's refused logins go before a rotation that stopped": {
		[]Change{
			RotatesMonthly, AfterTenFailures, WithView(Counted(2)), WithForeign(2),
		},
		Shortly, "ok", "warning", "foreign_failed_logins", "confirmed",
	},
	"a rotation that stopped is no state of its own": {
		[]Change{RotatesMonthly, AfterTenFailures, WithModules(oracle.Accessible, oracle.Missing)},
		account.Day,
		"limited", "warning", "module_not_found", "confirmed",
	},
	"a rotation that stopped, in a pause": {
		[]Change{RotatesMonthly, AfterTenFailures, WithPause(2 * account.Day)}, account.Day, "paused", "ok", "paused", "confirmed",
	},

	"the standby is well": {[]Change{BesideStandby()}, account.Day, "ok", "ok", "logged_in", "confirmed"},
	"the standby is refused": {
		[]Change{BesideStandby(WithLogin(account.LoginRefused))},
		account.Day, "ok",
		"warning", "standby_trouble", "confirmed",
	},
	"the standby gets no rows": {
		[]Change{BesideStandby(WithModules(oracle.Accessible, oracle.Empty))},
		account.Day, "ok", "warning", "standby_trouble", "confirmed",
	},
	"the standby was never verified": {
		[]Change{BesideStandby(WithLogin(account.LoginNever))}, account.Day, "ok", "ok", "logged_in", "confirmed",
	},
	"the standby is refused, in a pause": {
		[]Change{
			BesideStandby(WithLogin(account.LoginRefused)), WithPause(2 * account.Day),
		},
		account.Day, "paused", "ok", "paused", "confirmed",
	},
	"the standby is refused, and the current account, too": {
		[]Change{
			WithLogin(account.LoginRefused), BesideStandby(WithLogin(account.LoginRefused)),
		},
		account.Day, "rejected", "critical", "login_refused", "confirmed",
	},
	"the standby is refused, and the current account is limited": {
		[]Change{
			WithModules(oracle.Accessible, oracle.Missing),
			BesideStandby(WithLogin(account.LoginRefused)),
		},
		account.Day, "limited", "warning", "module_not_found", "confirmed",
	},
	"a standby itself gets no standby warning": {
		[]Change{otherAccount, WithLogin(account.LoginRefused)}, account.Day, "rejected", "critical", "login_refused", "confirmed",
	},
}

// InPhase adds a rotation in the given phase that began an hour after Start.
func InPhase(phase account.RotationPhase) Change {
	return func(s *account.Snapshot) {
		s.Integration.Rotation.Method, s.Integration.Rotation.Phase = account.MethodDirectory, phase
		s.Integration.Rotation.BeganAt = Start.Add(time.Hour)
	}
}

// justSent adds a rotation that began an hour after Start and whose request has not been answered yet.
func justSent(s *account.Snapshot) {
	InPhase(account.PhaseSent)(s)
	s.Integration.Rotation.SendDeadline = s.Integration.Rotation.BeganAt.Add(account.SetTimeout)
}

// RotatesMonthly gives the integration a rotation period of 30 days and a method to set its password.
func RotatesMonthly(s *account.Snapshot) {
	s.Integration.Rotation.Method, s.Integration.Rotation.AnyPasswordEverWorked = account.MethodDirectory, true
	s.Integration.CredentialStoredAt, s.Policy.RotationPeriod = Start, 30*account.Day
}

// AfterTenFailures records ten failed rotations, after which the engine stops retrying.
func AfterTenFailures(s *account.Snapshot) {
	for range account.MaxRotationRetries {
		s.Integration.Rotation.Retry = s.Integration.Rotation.Retry.AfterFailure(Start.Add(time.Hour), 1)
	}
	s.Integration.Rotation.Error = account.DirectoryUnanswered
}

// otherAccount makes the snapshot that of a standby.
func otherAccount(s *account.Snapshot) {
	s.Integration.Rotation.Pair, s.Integration.Rotation.IsStandbyAccount = true, true
}

// PairInPhase makes the integration a pair whose accounts both show the given phase.
func PairInPhase(phase account.RotationPhase) Change {
	return func(s *account.Snapshot) {
		InPhase(phase)(s)
		BesideStandby(InPhase(phase))(s)
	}
}
