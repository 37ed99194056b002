package account

import "time"

// The lockout guard follows these rules:
//
//  1. Each login is stored as a Charge, with a deadline, before it is sent. Until it is answered, or until loginMargin after
//     its deadline, no other login of that user starts and a directory's failure count is ignored.
//  2. The charge is removed if nothing was sent or Oracle answered anything but 401. It stays after a 401 or no answer.
//     An accepted login clears all charges. Charges never expire.
//  3. The engine causes at most LoginFailureBudget refused or unanswered logins in a row. A 401 for the stored password
//     starts a hold, during which the engine does not log in. A 401 for another password does not. Instead, the next check
//     logs in with the stored password, which resets Oracle's count. That check runs at once after a second such 401, or
//     if a rotation is waiting for it.
//  4. After an unanswered login, the next attempt starts with a ping, a request without the password.
//  5. Charges may be dropped if a directory reports a lower count of failed logins; see observation.go.
//  6. Operators may add OperatorLoginBudget refused or unanswered logins per OperatorLoginWindow. No login is allowed while
//     the directory shows that one more refusal would lock the account.
//  7. A refused password is remembered for a while. A password replaced by a rotation is remembered indefinitely; see replaced_passwords.go.
//  8. A lock by failed logins ends after the domain's lockoutDuration, even if the directory still shows it. One login
//     is allowed UnlockDelay later.
//  9. Oracle may refuse the right password within UnlockDelay of an unlock or of the release of a hold. The engine logs in once
//     after that delay, without waiting for the hold.
//  10. If a directory counted the refusal and shows more than three attempts left, the engine retries after an hour instead
//     of HoldPeriod, because a pod may refuse the right password for a while.
//  11. A mount has one ledger per user and pod, whichever entry uses that account.
//  12. No login is allowed after maxInARow consecutive refused or unanswered logins by any initiator, unless a directory
//     counted them and shows how many attempts are left. The block ends with an accepted login, a directory's report, or an
//     operator's statement that Oracle's count is 0 again.
// 13. Applications report their own failed logins; see reader_report.go. Unless a directory counted a refusal, the engine adds the
//     highest such count to the charges. If the sum reaches maxInARow, a hold has no end time, and unanswered logins are not
//     repeated. Above maxInARow, not even a rotation logs in before an unlock or a release. Operators may still log in.
// 14. A refused test that an application reports is a charge on the engine's budget, and starts a hold.
// 15. A fresh token is a charge too, which stays only if the pod refuses it. It counts towards maxInARow, but uses no budget and starts
//     no hold. An accepted token clears the charges of tokens, but not those of passwords.
// 16. No hold stops a token. Rule 1 does, and so do a directory that shows one attempt left, and maxInARow failures since the last
//     accepted token; see AllowToken.

// maxInFlight exceeds the timeout of any login, so a login deadline more than maxInFlight away must come from a wrong clock.
const maxInFlight = 2 * time.Minute

// maxInARow limits consecutive refused or unanswered logins by the engine and operators together, because Oracle locks an account at about
// five. The policy's login budgets are not enough, since operators get new attempts after each OperatorLoginWindow.
const maxInARow = 4

// loginMargin is the extra wait after an unanswered login's deadline, so that a request sent at the last moment can reach Oracle.
const loginMargin = 5 * time.Second

// Denial is the reason why the guard allows no login now.
type Denial string

// The denials.
const (
	Allowed          Denial = ""
	DenyInFlight     Denial = "login_in_flight"      // another login of this user may still arrive
	DenyHeld         Denial = "held"                 // Oracle refused the stored password, and the hold has not ended
	DenyWaits        Denial = "held_for_person"      // the engine has used up LoginFailureBudget, or the hold has no end time
	DenyPeopleBudget Denial = "operator_budget"      // operators have used up OperatorLoginBudget within OperatorLoginWindow
	DenyUnanswered   Denial = "unanswered_too_often" // LoginFailureBudget is used up, at least partly by unanswered logins
	DenyRejected     Denial = "password_refused"     // Oracle refused this password recently
	DenyLocked       Denial = "locked"               // the directory shows the user locked
	DenyLastAttempt  Denial = "last_attempt"         // the directory shows that one more refusal would lock the account
	DenyUnable       Denial = "account_unable"       // the directory shows a problem that would make the login fail
	DenyUnlocked     Denial = "unlocked_waiting"     // the user was just unlocked or reactivated, and Oracle may still refuse it
	DenyRotating     Denial = "rotation_under_way"   // a rotation may have replaced the stored password
	DenyInARow       Denial = "refused_in_a_row"     // maxInARow consecutive logins failed
	DenyReplaced     Denial = "password_replaced"    // a rotation has replaced this password
)

// NeedsPerson reports whether only an operator can end the denial.
func (d Denial) NeedsPerson() bool {
	return d == DenyWaits || d == DenyUnanswered || d == DenyInARow
}

// A Decision is the lockout guard's answer to whether a login may be sent.
type Decision struct {
	Denial Denial
	Until  time.Time // when to ask again, or zero to wait for an operator or the directory
	By     Initiator // whose budget the login uses
	Ping   bool      // send a request without the password first
	Since  time.Time // for DenyReplaced, when the password was replaced
}

// Allow decides whether a login may be sent now.
func Allow(l Ledger, p Policy, by Initiator, now time.Time) Decision {
	if end := l.InFlightUntil(now); now.Before(end) {
		return Decision{Denial: DenyInFlight, Until: end}
	}

	l = l.at(p, now)
	if denial := l.observedDenial(); denial != Allowed {
		return Decision{Denial: denial}
	}
	if l.inARowSpent() {
		return Decision{Denial: DenyInARow}
	}

	ping := l.Ping || l.anyPending()
	if by == ByPerson {
		return l.allowPerson(p, ping, now)
	}

	decision := l.allowEngine(p, by, ping, now)
	triesNewPassword := l.NewPassword && by != BySettling && !l.Unable()
	if decision.Denial == Allowed || !triesNewPassword {
		return decision
	}
	if l.waitsAfterUnlock(p, now) { // Oracle would refuse even the right password, which would start a hold
		return Decision{Denial: DenyUnlocked, Until: l.Lifted.Add(p.UnlockDelay)}
	}

	person := l.allowPerson(p, ping, now)
	if person.Denial == Allowed || decision.Until.IsZero() || person.Until.Before(decision.Until) {
		return person // the operator budget allows a login sooner than the engine's budget does
	}
	return decision
}

func (l Ledger) allowEngine(p Policy, by Initiator, ping bool, now time.Time) Decision {
	if l.Unable() {
		return Decision{Denial: DenyUnable}
	}

	switch {
	case l.spentUnanswered(p, now):
		return Decision{Denial: DenyUnanswered}
	case l.budgetSpent(p):
		return Decision{Denial: DenyWaits}
	case l.spentWithReaders() && l.ReaderFailures+len(l.Charges) > maxInARow && l.Lifted.IsZero():
		return Decision{Denial: DenyWaits} // a rotation may verify a new password after four failures, but only once
	}

	if l.waitsAfterUnlock(p, now) {
		return Decision{Denial: DenyUnlocked, Until: l.Lifted.Add(p.UnlockDelay)}
	}

	if end, held := l.holdUntil(p, now); held && by != BySettling {
		if end.IsZero() {
			return Decision{Denial: DenyWaits}
		}
		return Decision{Denial: DenyHeld, Until: end}
	}
	return Decision{By: ByEngine, Ping: ping}
}

// inARowSpent reports whether maxInARow logins have failed since the last lock ended, so that one more could lock the account. It returns
// false if a directory counts these failures and reports the lock threshold, because the guard then uses those numbers.
func (l Ledger) inARowSpent() bool {
	status, fresh := l.Evidence()
	counted := fresh && l.DirectoryCountedRefusal && status.LoginAttempts != nil && status.Rules.LockAfter != nil
	return l.chargesSince(l.lockEnds()) >= maxInARow && !counted
}

func (l Ledger) chargesSince(at time.Time) int {
	n := 0
	for _, c := range l.Charges {
		if !c.Time.Before(at) {
			n++
		}
	}
	return n
}

func (l Ledger) budgetSpent(p Policy) bool {
	return l.countBy(ByEngine, time.Time{}) >= p.LoginFailureBudget
}

// spentWithReaders reports whether the failed logins that applications reported leave no room for another login by the engine.
func (l Ledger) spentWithReaders() bool {
	return l.ReaderFailures > 0 && !l.DirectoryCountedRefusal && l.ReaderFailures+len(l.Charges) >= maxInARow
}

// releaseMayLock reports whether applications have left so few attempts that a release with a wrong password would lock the account.
func (l Ledger) releaseMayLock() bool { return l.spentWithReaders() && l.Lifted.IsZero() }

// spentUnanswered reports whether the engine has no login left, at least partly because logins got no answer. It returns false while a
// login is still in flight.
func (l Ledger) spentUnanswered(p Policy, now time.Time) bool {
	byEngine := l.budgetSpent(p) && l.refusals() < p.LoginFailureBudget
	withReaders := l.spentWithReaders() && l.refusals() == 0
	return (byEngine || withReaders) && !now.Before(l.InFlightUntil(now))
}

// waitsAfterUnlock reports whether Oracle's API may still refuse logins because of a recently lifted lock.
func (l Ledger) waitsAfterUnlock(p Policy, now time.Time) bool {
	return !l.Lifted.IsZero() && now.Before(l.Lifted.Add(p.UnlockDelay))
}

// hold reports whether the engine must still wait after Oracle refused the stored password, and until when (zero means indefinitely).
// It ignores refusals up to UnlockDelay after the account was unlocked or reactivated, because Oracle's API may not have caught up.
func (l Ledger) hold(p Policy, now time.Time) (end time.Time, held bool) {
	last := l.holdStart()
	switch {
	case last.IsZero() || last.Before(l.Lifted.Add(p.UnlockDelay)):
		return time.Time{}, false
	case p.HoldPeriod == 0, l.spentWithReaders():
		return time.Time{}, true
	}
	end = last.Add(p.HoldPeriod)
	return end, now.Before(end)
}

func (l Ledger) allowPerson(p Policy, ping bool, now time.Time) Decision {
	since := now.Add(-p.OperatorLoginWindow)
	if l.countBy(ByPerson, since) < p.OperatorLoginBudget {
		return Decision{By: ByPerson, Ping: ping}
	}
	return Decision{Denial: DenyPeopleBudget, Until: l.oldestBy(ByPerson, since).Add(p.OperatorLoginWindow)}
}

// heldIndefinitely reports whether the engine's logins stay blocked until an operator acts or a directory shows that they are safe.
func (s Snapshot) heldIndefinitely(now time.Time) bool {
	return Allow(s.Ledger, s.Policy, ByEngine, now).Denial.NeedsPerson()
}

// A Hold describes the guard's restrictions on an account, for its status.
type Hold struct {
	Held    bool
	Since   time.Time // the first refusal since the last accepted login, even if Held is false
	Until   time.Time // the engine's next try; zero while it waits for a person
	Refused int       // logins in a row that Oracle refused
}

// HoldOf returns the account's current hold.
func HoldOf(l Ledger, p Policy, now time.Time) Hold {
	hold := Hold{Refused: l.refusals()}
	for _, c := range l.Charges {
		if c.State == ChargeRefused && (hold.Since.IsZero() || c.Time.Before(hold.Since)) {
			hold.Since = c.Time
		}
	}

	decision := Allow(l, p, ByEngine, now)
	if decision.Denial == Allowed || decision.Denial == DenyInFlight {
		return hold
	}

	hold.Held = true
	hold.Until = decision.Until
	if hold.Since.IsZero() && len(l.Charges) > 0 {
		hold.Since = l.Charges[0].Time
	}
	return hold
}

// Hold returns the hold on password logins. Held is false if the integration has no password or Oracle has ended password logins.
func (s Snapshot) Hold(now time.Time) Hold {
	if s.Integration.NoPassword {
		return Hold{Refused: s.Ledger.refusedTokens()}
	}
	hold := HoldOf(s.Ledger, s.Policy, now)
	if s.PasswordLoginsEnded() {
		hold.Held = false
		hold.Until = time.Time{}
	}
	return hold
}

// NeedsRelease reports whether the engine has suspended password checks or token checks. An operator can then force a check by calling
// reconcile with action=release.
func (s Snapshot) NeedsRelease(now time.Time) bool {
	return s.Hold(now).Held || s.Barred() || s.TokenRecord().Login == LoginRefused
}

// AllowRelease decides whether the login budgets allow the login of a release. It ignores denials that end by themselves or with the
// directory's next report, because an operator usually releases an account right after repairing it.
func AllowRelease(s Snapshot, countReset bool, now time.Time) Decision {
	ledger := s.Ledger
	if countReset {
		ledger = ledger.CountReset(s.Policy, now)
	}

	decision := Allow(ledger, s.Policy, ByPerson, now)
	if !s.Hold(now).Held && !s.Integration.Rotation.Open() { // only a token is tested
		decision = AllowToken(ledger, now)
	}

	if decision.Denial != DenyPeopleBudget && decision.Denial != DenyInARow {
		return Decision{By: ByPerson}
	}
	return decision
}
