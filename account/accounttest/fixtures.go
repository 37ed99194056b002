// Package accounttest provides snapshots, ledgers and directory results for the tests of package account and of its callers.
package accounttest

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// Start is the time at which the tests begin.
var Start = time.Date(2026, 3, 2, 6, 0, 0, 0, time.UTC)

// Spent returns a ledger with the given logins, an hour apart, the last at Start. Their IDs are a, b, c and so on. The ledger's
// directory is known to see the pod's logins.
func Spent(logins ...lockout.Charge) lockout.Ledger {
	l := lockout.Ledger{DirectorySeesLogins: true}
	for i, c := range logins {
		at := Start.Add(time.Duration(i-len(logins)+1) * time.Hour)
		state := c.State
		c.ID, c.Time, c.SendDeadline = string(rune('a'+i)), at, at.Add(30*time.Second)
		l = l.WithCharge(c)
		if state != lockout.ChargePending {
			l = l.AfterFailedLogin(c, state, at)
		}
	}
	return l
}

// Login returns the charge for a login that the engine begins at the given time.
func Login(id string, at time.Time) lockout.Charge {
	return lockout.Charge{ID: id, By: lockout.ByEngine, Time: at, SendDeadline: at.Add(30 * time.Second)}
}

// Charges for Spent, by initiator and outcome.
var (
	EngineRefused    = lockout.Charge{By: lockout.ByEngine, State: lockout.ChargeRefused}
	EngineUnanswered = lockout.Charge{By: lockout.ByEngine, State: lockout.ChargeUnanswered}
	EnginePending    = lockout.Charge{By: lockout.ByEngine, State: lockout.ChargePending}
	OperatorRefused  = lockout.Charge{By: lockout.ByOperator, State: lockout.ChargeRefused}
)

// ChargeIDs returns the IDs of the ledger's charges as one string, such as "ab".
func ChargeIDs(l lockout.Ledger) string {
	ids := ""
	for _, c := range l.Charges {
		ids += c.ID
	}
	return ids
}

// Shortly is a time after Start, just under an hour after the lookup of WithView.
const Shortly = 3*time.Hour - time.Second

// User statuses that a directory can report.
var (
	ExpiredView    = With(Counted(0), func(v *oracle.UserStatus) { v.Expired = oracle.Yes })
	MustChangeView = With(Counted(0), func(v *oracle.UserStatus) { v.MustChange = oracle.Yes })
	NoUserView     = oracle.UserStatus{Found: oracle.No}
)

// WithForeign records that the directory counted n failed logins by other clients.
func WithForeign(n int) Change {
	return func(s *account.Snapshot) { s.Record.ForeignFailures = &n }
}

// BesideStandby makes the integration a pair, and applies changes to its standby account.
func BesideStandby(changes ...Change) Change {
	return func(s *account.Snapshot) {
		other := Snapshot()
		other.Integration.Username = "API_GL_2"
		for _, alter := range changes {
			alter(&other)
		}
		other.Integration.Rotation.Pair, other.Integration.Rotation.IsStandbyAccount = true, true
		s.Standby = &other
		s.Integration.Rotation.Pair = true
	}
}

// Snapshot returns a healthy integration whose password was set at Start and checked an hour later.
func Snapshot() account.Snapshot {
	p := account.DefaultPolicy()
	checked := Start.Add(time.Hour)
	s := account.Snapshot{
		Integration: account.Integration{
			Name: "gl", ID: "id", CredentialVersion: 1, LoginRevision: 1, ServerURL: "https://pod.example", Username: "API_GL",
			Modules: []oracle.Module{oracle.GeneralLedger, oracle.Payables}, PasswordSetAt: Start, Modified: Start,
		},
		Policy: p, HostAllowed: true,
		Record: account.Record{
			Subject: lockout.Subject{IntegrationID: "id", LoginRevision: 1}, LastLoginResult: account.LoginAccepted, LastCheck: checked, LastSuccess: checked,
			Modules:        Findings(oracle.Accessible, oracle.Accessible),
			SlotComputedAt: checked, CheckScheduleKey: p.CheckScheduleKey(), NextCheckSlot: checked.Add(time.Hour),
		},
	}

	s.Record.ReportedState = account.FirstState(s, checked)
	return s
}

// Findings returns the results for the modules GL and AP.
func Findings(gl, ap oracle.ModuleResult) []oracle.Finding {
	return []oracle.Finding{{Module: oracle.GeneralLedger, Result: gl}, {Module: oracle.Payables, Result: ap}}
}

// A Change modifies a snapshot, usually the healthy one that Snapshot returns.
type Change func(*account.Snapshot)

// WithLogin sets the result of the last login.
func WithLogin(l account.LastLoginResult) Change {
	return func(s *account.Snapshot) { s.Record.LastLoginResult = l }
}

// WithFailures records n checks in a row that failed for the given cause.
func WithFailures(n int, cause account.Reason) Change {
	return func(s *account.Snapshot) { s.Record.InconclusiveCheckCount, s.Record.FailureReason = n, cause }
}

// WithPause pauses the integration until the given time after Start.
func WithPause(until time.Duration) Change {
	return func(s *account.Snapshot) {
		s.Integration.PausedUntil, s.Integration.PauseReason = Start.Add(until), "month end"
	}
}

// DirectoryID is the ID of the directory in all observations of this package.
const DirectoryID = "dir"

// Counted returns an identity domain's status of a healthy user with the given number of failed logins. Five lock the account.
func Counted(attempts int) oracle.UserStatus {
	return oracle.UserStatus{
		Found: oracle.Yes, Active: oracle.Yes, Locked: oracle.No, Expired: oracle.No, MustChange: oracle.No,
		FailedLoginCount: &attempts, Rules: oracle.PasswordAndLockRules{LockAfter: new(5)},
	}
}

// Uncounted returns Fusion SCIM's status of a user, which shows only that the user exists and whether it is active.
func Uncounted(active oracle.Tristate) oracle.UserStatus {
	return oracle.UserStatus{Found: oracle.Yes, Active: active}
}

// LockedView returns the status of a user who is locked after five failed logins.
func LockedView() oracle.UserStatus {
	return With(Counted(5), func(v *oracle.UserStatus) { v.Locked = oracle.Yes })
}

// With returns a copy of v, modified by alter.
func With(v oracle.UserStatus, alter func(*oracle.UserStatus)) oracle.UserStatus {
	alter(&v)
	return v
}

// See returns the ledger after the directory reported v at the given time, under the default policy.
func See(l lockout.Ledger, v oracle.UserStatus, at time.Time) lockout.Ledger {
	return SeeUnder(l, v, account.DefaultPolicy().Limits, at)
}

// WithDirectory gives the integration a directory.
func WithDirectory(s *account.Snapshot) {
	s.Integration.Directory, s.Integration.DirectoryID = "idm", DirectoryID
}

// WithView gives the integration a directory that reported v two hours after Start.
func WithView(v oracle.UserStatus) Change {
	return func(s *account.Snapshot) {
		WithDirectory(s)
		s.Ledger = See(s.Ledger, v, Start.Add(2*time.Hour))
	}
}

// Ledgers for which the guard restricts logins a day after Start.
var (
	InFlightNow = lockout.Ledger{}.WithCharge(lockout.Charge{
		ID: "x", By: lockout.ByEngine, Time: Start.Add(account.Day), SendDeadline: Start.Add(account.Day + 30*time.Second),
	})
	HeldOnce   = Spent(EngineRefused)
	HeldTwice  = Spent(EngineRefused, EngineRefused)
	LostTwice  = Spent(EngineUnanswered, EngineUnanswered)
	LiftedLate = lockout.Ledger{UnblockedAt: Start.Add(account.Day - 20*time.Minute)}
)

// WithLedger sets the integration's ledger.
func WithLedger(l lockout.Ledger) Change { return func(s *account.Snapshot) { s.Ledger = l } }

// Results of failed lookups.
var (
	LookupRefused = oracle.LookupResult{
		Login:  oracle.LoginRefused,
		Answer: oracle.Answer{Outcome: oracle.Refused, Delivery: oracle.Answered, HTTPStatus: 401},
	}
	LookupForbidden = oracle.LookupResult{
		Login:  oracle.LoginAccepted,
		Answer: oracle.Answer{Outcome: oracle.Forbidden, Delivery: oracle.Answered, HTTPStatus: 403},
	}
	LookupUnanswered = oracle.LookupResult{Login: oracle.LoginUnanswered, Answer: oracle.Answer{Outcome: oracle.Timeout, Delivery: oracle.Unanswered}}
)

// LookupOf returns a successful lookup that reports v.
func LookupOf(v oracle.UserStatus) oracle.LookupResult {
	return oracle.LookupResult{Login: oracle.LoginAccepted, Answer: oracle.Answer{Outcome: oracle.OK, Delivery: oracle.Answered, HTTPStatus: 200}, Status: v}
}

// SeeUnder is like See, but under the limits p.
func SeeUnder(l lockout.Ledger, v oracle.UserStatus, p lockout.Limits, at time.Time) lockout.Ledger {
	return l.WithObservation(lockout.Observation{
		DirectoryID: DirectoryID, IntegrationID: "id", CredentialVersion: 1,
		ObservedAt: at, LedgerRevision: l.Revision, Status: v,
	}, p, at)
}

// LockEndingAfter returns a lock that began at Start. The engine considers it over after d, which includes its allowance
// for the domain's clock.
func LockEndingAfter(d time.Duration) oracle.UserStatus {
	status := LockedView()
	status.LockedSince = Start
	status.Rules.LockDuration = new(d - clock.MaxStep)
	return status
}

// PasswordSetAt returns the status of a user with one failed login, whose password was set d after Start.
func PasswordSetAt(d time.Duration) oracle.UserStatus {
	return With(Counted(1), func(v *oracle.UserStatus) { v.PasswordSetAt = Start.Add(d) })
}
