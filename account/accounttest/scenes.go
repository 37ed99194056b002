// Package accounttest has what the tests of package account, and of those above it, say of an account.
package accounttest

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// Start is when the tests begin.
var Start = time.Date(2026, 3, 2, 6, 0, 0, 0, time.UTC)

// Spent is a ledger after logins that ended so, an hour apart, the last at start. A directory has shown that it
// sees them.
func Spent(logins ...account.Charge) account.Ledger {
	l := account.Ledger{DirectorySeesLogins: true}
	for i, c := range logins {
		at := Start.Add(time.Duration(i-len(logins)+1) * time.Hour)
		state := c.State
		c.ID, c.Time, c.Deadline = string(rune('a'+i)), at, at.Add(30*time.Second)
		l = l.Charged(c)
		if state != account.ChargePending {
			l = l.Kept(c, state, at)
		}
	}
	return l
}

// Login is a login that is charged.
func Login(id string, at time.Time) account.Charge {
	return account.Charge{ID: id, By: account.ByEngine, Time: at, Deadline: at.Add(30 * time.Second)}
}

// Logins that were charged.
var (
	EngineRefused    = account.Charge{By: account.ByEngine, State: account.ChargeRefused}
	EngineUnanswered = account.Charge{By: account.ByEngine, State: account.ChargeUnanswered}
	EnginePending    = account.Charge{By: account.ByEngine, State: account.ChargePending}
	PersonRefused    = account.Charge{By: account.ByPerson, State: account.ChargeRefused}
)

// Kept lists the IDs of the charges: spent names them a, b, c by age.
func Kept(l account.Ledger) string {
	ids := ""
	for _, c := range l.Charges {
		ids += c.ID
	}
	return ids
}

// Shortly is after the view of WithView.
const Shortly = 3*time.Hour - time.Second

// What a directory shows.
var (
	ExpiredView    = With(Counted(0), func(v *oracle.UserStatus) { v.Expired = oracle.Yes })
	MustChangeView = With(Counted(0), func(v *oracle.UserStatus) { v.MustChange = oracle.Yes })
	NoUserView     = oracle.UserStatus{Found: oracle.No}
)

// WithForeign is an integration whose directory counted refused logins of others.
func WithForeign(n int) Change {
	return func(s *account.Snapshot) { s.Record.ForeignFailures = &n }
}

// BesideStandby gives the integration another account, whose rotation is the pair's.
func BesideStandby(changes ...Change) Change {
	return func(s *account.Snapshot) {
		other := Snapshot()
		other.Integration.Username = "API_GL_2"
		for _, alter := range changes {
			alter(&other)
		}
		other.Integration.Rotation.Pair, other.Integration.Rotation.Standby = true, true
		s.Standby = &other
		s.Integration.Rotation.Pair = true
	}
}

// Snapshot is a healthy integration whose password was set at start, checked an hour later.
func Snapshot() account.Snapshot {
	p := account.DefaultPolicy()
	checked := Start.Add(time.Hour)
	s := account.Snapshot{
		Integration: account.Integration{
			Name: "gl", ID: "id", CredentialVersion: 1, LoginRevision: 1, ServerURL: "https://pod.example", Username: "API_GL",
			Modules: []oracle.Module{oracle.GeneralLedger, oracle.Payables}, PasswordSet: Start, Modified: Start,
		},
		Policy: p, HostAllowed: true,
		Record: account.Record{
			Of: account.Subject{IntegrationID: "id", LoginRevision: 1}, Login: account.LoginAccepted, LastCheck: checked, LastSuccess: checked,
			Modules: Findings(oracle.Accessible, oracle.Accessible), SlotBase: checked, SlotKey: p.ScheduleKey(), Slot: checked.Add(time.Hour),
		},
	}
	s.Record.Reported = account.FirstState(s, checked)
	return s
}

// Findings are the answers of two modules.
func Findings(gl, ap oracle.ModuleResult) []oracle.Finding {
	return []oracle.Finding{{Module: oracle.GeneralLedger, Result: gl}, {Module: oracle.Payables, Result: ap}}
}

// Change is one thing in which an integration differs from one that is well.
type Change func(*account.Snapshot)

// WithLogin is an integration whose last login ended so.
func WithLogin(l account.LoginKnown) Change {
	return func(s *account.Snapshot) { s.Record.Login = l }
}

// WithFailures is an integration that could not be asked that often.
func WithFailures(n int, cause account.Reason) Change {
	return func(s *account.Snapshot) { s.Record.Failures, s.Record.Cause = n, cause }
}

// WithPause is an integration that is paused for so long.
func WithPause(until time.Duration) Change {
	return func(s *account.Snapshot) {
		s.Integration.PausedUntil, s.Integration.PauseReason = Start.Add(until), "month end"
	}
}

// DirectoryID is the directory that says what the tests' views say.
const DirectoryID = "dir"

// Counted is what a directory that counts shows of a user with whom nothing is wrong but that many refused
// logins; five lock.
func Counted(attempts int) oracle.UserStatus {
	return oracle.UserStatus{
		Found: oracle.Yes, Active: oracle.Yes, Locked: oracle.No, Expired: oracle.No, MustChange: oracle.No,
		LoginAttempts: &attempts, Rules: oracle.Rules{LockAfter: new(5)},
	}
}

// Uncounted is what Fusion SCIM shows: whether there is such a user, and whether it is active.
func Uncounted(active oracle.Fact) oracle.UserStatus {
	return oracle.UserStatus{Found: oracle.Yes, Active: active}
}

// LockedView is what a directory shows of a locked user.
func LockedView() oracle.UserStatus {
	return With(Counted(5), func(v *oracle.UserStatus) { v.Locked = oracle.Yes })
}

// With is a view with one thing changed.
func With(v oracle.UserStatus, alter func(*oracle.UserStatus)) oracle.UserStatus {
	alter(&v)
	return v
}

// See is the ledger after the directory said so.
func See(l account.Ledger, v oracle.UserStatus, at time.Time) account.Ledger {
	return SeeUnder(l, v, account.DefaultPolicy(), at)
}

// WithDirectory gives the integration a directory.
func WithDirectory(s *account.Snapshot) {
	s.Integration.Directory, s.Integration.DirectoryID = "idm", DirectoryID
}

// WithView is an integration whose directory last said so, two hours after start.
func WithView(v oracle.UserStatus) Change {
	return func(s *account.Snapshot) {
		WithDirectory(s)
		s.Ledger = See(s.Ledger, v, Start.Add(2*time.Hour))
	}
}

// Login ledgers, by what they deny to the engine that settles, a day after start.
var (
	InFlightNow = account.Ledger{}.Charged(account.Charge{ID: "x", By: account.ByEngine, Time: Start.Add(account.Day), Deadline: Start.Add(account.Day + 30*time.Second)})
	HeldOnce    = Spent(EngineRefused)
	HeldTwice   = Spent(EngineRefused, EngineRefused)
	LostTwice   = Spent(EngineUnanswered, EngineUnanswered)
	LiftedLate  = account.Ledger{Lifted: Start.Add(account.Day - 20*time.Minute)}
)

// WithLedger is an integration with this ledger.
func WithLedger(l account.Ledger) Change { return func(s *account.Snapshot) { s.Ledger = l } }

// What a directory comes to.
var (
	LookUpRefused    = oracle.LookUp{Login: oracle.LoginRefused, Answer: oracle.Answer{Outcome: oracle.Refused, Delivery: oracle.Answered, HTTPStatus: 401}}
	LookUpForbidden  = oracle.LookUp{Login: oracle.LoginAccepted, Answer: oracle.Answer{Outcome: oracle.Forbidden, Delivery: oracle.Answered, HTTPStatus: 403}}
	LookUpUnanswered = oracle.LookUp{Login: oracle.LoginUnanswered, Answer: oracle.Answer{Outcome: oracle.Timeout, Delivery: oracle.Unanswered}}
)

// LookUpOf is a directory that answers so.
func LookUpOf(v oracle.UserStatus) oracle.LookUp {
	return oracle.LookUp{Login: oracle.LoginAccepted, Answer: oracle.Answer{Outcome: oracle.OK, Delivery: oracle.Answered, HTTPStatus: 200}, Status: v}
}

// SeeUnder is See under another policy.
func SeeUnder(l account.Ledger, v oracle.UserStatus, p account.Policy, at time.Time) account.Ledger {
	return l.Observed(account.Observation{
		Directory: DirectoryID, IntegrationID: "id", CredentialVersion: 1,
		Observed: at, LedgerRevision: l.Revision, Status: v,
	}, p, at)
}
