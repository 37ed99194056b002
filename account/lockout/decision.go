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
	DenyInFlight           Denial = "login_in_flight"      // another login of this user may still be on its way to Oracle
	DenyHeld               Denial = "held"                 // Oracle rejected the stored password, and the hold has not ended
	DenyHeldForPerson      Denial = "held_for_person"      // the engine waits for a person, because it has no attempt left or the hold has no end
	DenyOperatorBudget     Denial = "operator_budget"      // operators have used up operator_login_budget
	DenyUnansweredTooOften Denial = "unanswered_too_often" // login_failure_budget is used up, at least partly by logins that got no response
	DenyPasswordRefused    Denial = "password_refused"     // Oracle rejected this password recently
	DenyLocked             Denial = "locked"               // the directory shows that the account is locked
	DenyLastAttempt        Denial = "last_attempt"         // the directory shows that one more failed login would lock the account
	DenyAccountUnable      Denial = "account_unable"       // the directory shows a problem that would make the login fail
	DenyUnlockedWaiting    Denial = "unlocked_waiting"     // the user was just unlocked or reactivated, and Oracle may still reject its logins
	DenyRotationUnderWay   Denial = "rotation_under_way"   // a rotation may have replaced the stored password
	DenyRefusedInARow      Denial = "refused_in_a_row"     // four logins in a row have failed, so you must release the hold with count_reset=true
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
