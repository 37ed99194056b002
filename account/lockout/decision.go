package lockout

import "time"

// A Decision is the lockout guard's answer to whether a login may be sent.
type Decision struct {
	Denial             Denial
	Until              time.Time // when to ask again, or zero to wait for an operator or the directory
	ChargeTo           Initiator // whose budget the login uses
	PingFirst          bool      // send a request without the password first
	PasswordReplacedAt time.Time // for DenyPasswordReplaced, when the password was replaced
}

// Denial is the reason why the guard allows no login now.
type Denial string

// The denials.
const (
	Allowed                Denial = ""
	DenyInFlight           Denial = "login_in_flight"      // another login of this user may still arrive
	DenyHeld               Denial = "held"                 // Oracle refused the stored password, and the hold has not ended
	DenyHeldForPerson      Denial = "held_for_person"      // the engine has no login left, or the hold never ends
	DenyOperatorBudget     Denial = "operator_budget"      // operators have used up operator_login_budget
	DenyUnansweredTooOften Denial = "unanswered_too_often" // login_failure_budget is used up, at least partly by unanswered logins
	DenyPasswordRefused    Denial = "password_refused"     // Oracle refused this password recently
	DenyLocked             Denial = "locked"               // the directory shows the user locked
	DenyLastAttempt        Denial = "last_attempt"         // the directory shows that one more refusal would lock the account
	DenyAccountUnable      Denial = "account_unable"       // the directory shows a problem that would make the login fail
	DenyUnlockedWaiting    Denial = "unlocked_waiting"     // the user was just unlocked or reactivated, and Oracle may still refuse it
	DenyRotationUnderWay   Denial = "rotation_under_way"   // a rotation may have replaced the stored password
	DenyRefusedInARow      Denial = "refused_in_a_row"     // four logins in a row have failed, so only a release with count_reset sends another
	DenyPasswordReplaced   Denial = "password_replaced"    // a rotation has replaced this password
)

// Denials lists every denial.
func Denials() []Denial {
	return []Denial{
		DenyInFlight, DenyHeld, DenyHeldForPerson, DenyOperatorBudget, DenyUnansweredTooOften, DenyPasswordRefused, DenyLocked,
		DenyLastAttempt, DenyAccountUnable, DenyUnlockedWaiting, DenyRotationUnderWay, DenyRefusedInARow, DenyPasswordReplaced,
	}
}

// NeedsOperator reports whether the denial has no end time, and usually lasts until an operator acts.
func (d Decision) NeedsOperator() bool {
	return d.Denial == DenyHeldForPerson || d.Denial == DenyRefusedInARow || (d.Denial == DenyUnansweredTooOften && d.Until.IsZero())
}

// AtLastAttempt reports whether the login is denied because its failure could lock the account, by the guard's count or the directory's.
func (d Decision) AtLastAttempt() bool {
	return d.Denial == DenyRefusedInARow || d.Denial == DenyLastAttempt
}
