package account

import "time"

// The lockout guard. Its rules, in the words of the protocol:
//
//  1. Charge first: before a login leaves, a charge with a deadline is stored. Until the deadline of an
//     unanswered one has passed by a margin, no other login of that user begins, and a directory's count
//     is not read.
//  2. Refund or keep: nothing sent, or any HTTP answer but 401, is refunded. 401 or no answer is kept. An
//     accepted login clears all charges; time never does.
//  3. Budget: by itself the engine causes at most LoginFailureBudget refused or unanswered logins in a
//     row. A 401 to the stored password starts the hold; the engine's next login waits for its end. One to
//     any other password holds nothing back: the next check logs in with the stored one, and accepted, that
//     sets Oracle's count back. It comes at once after the second such 401, or where a rotation waits for it.
//  4. Ping: after no answer, the next attempt first sends a request without the password.
//  5. Evidence: a directory that counts may lower the charges; see observation.go.
//  6. People may add OperatorLoginBudget logins that were refused or not answered, in any
//     OperatorLoginWindow. Nobody logs in while the directory shows that one more refusal would lock.
//  7. A refused password is known again for a while, and one that a rotation replaced for good; see replaced.go.
//  8. A lock is over at its date plus the domain's lockoutDuration, whatever the directory goes on showing: UnlockDelay
//     later one login is allowed.
//  9. A refusal within UnlockDelay of an unlock, or of a person's release, says nothing of the password: the engine logs in
//     once when that time is over, and does not wait for the hold.
//  10. Where a directory counted the refusal, and shows more than three attempts left, the engine's second login comes an
//     hour later, and not after HoldPeriod: an environment may refuse the right password for a while.
//  11. One ledger for each user and pod in a mount, whatever integration holds them.
//  12. Sum: nobody logs in once maxInARow logins in a row were refused or not answered, whoever caused them, unless a
//     directory that counted them shows how many are left. An accepted login ends this, the evidence of a directory,
//     or a person who says that Oracle's count is 0 again.

// maxInFlight is longer than any login is given. A pending charge whose deadline lies further ahead was
// written by a clock that was wrong.
const maxInFlight = 2 * time.Minute

// maxInARow limits consecutive refused or unanswered logins by all initiators, because Oracle locks an account at about five. The
// budgets alone are not enough, since the operator budget resets with each window.
const maxInARow = 4

// loginMargin is added to a charge's deadline before another login may begin: the time for a request that
// left in the last instant to reach Oracle and be counted.
const loginMargin = 5 * time.Second

// Denial is why no login may be spent now. The list is closed.
type Denial string

// The denials.
const (
	Allowed          Denial = ""
	DenyInFlight     Denial = "login_in_flight"      // another login of this user may still arrive
	DenyHeld         Denial = "held"                 // refused, and the hold has not ended
	DenyWaits        Denial = "held_for_person"      // the engine has spent its budget
	DenyPeopleBudget Denial = "operator_budget"      // people have spent theirs in this window
	DenyUnanswered   Denial = "unanswered_too_often" // spent without a second 401
	DenyRejected     Denial = "password_refused"     // Oracle refused this very password lately
	DenyLocked       Denial = "locked"               // the directory shows the user locked
	DenyLastAttempt  Denial = "last_attempt"         // the directory shows that one more refusal would lock
	DenyUnable       Denial = "account_unable"       // the directory shows why a login is refused
	DenyUnlocked     Denial = "unlocked_waiting"     // unlocked or active again, and the API may lag behind
	DenyRotating     Denial = "rotation_under_way"   // the stored password may not be the live one any more
	DenyInARow       Denial = "refused_in_a_row"     // as many were refused or lost as leave the account unlocked
	DenyReplaced     Denial = "password_replaced"    // a rotation has replaced this very password
)

// NeedsPerson reports whether only an operator can end the denial.
func (d Denial) NeedsPerson() bool {
	return d == DenyWaits || d == DenyUnanswered || d == DenyInARow
}

// Decision is the guard's answer.
type Decision struct {
	Denial Denial
	Until  time.Time // when to ask again, or zero to wait for an operator or the directory
	By     Initiator // on whose budget the login goes
	Ping   bool      // ask without the password first
	Since  time.Time // with DenyReplaced: when it was replaced
}

// Allow decides whether a login may be spent now.
func Allow(l Ledger, p Policy, by Initiator, now time.Time) Decision {
	if end := l.InFlightUntil(now); now.Before(end) {
		return Decision{Denial: DenyInFlight, Until: end}
	}
	unlocked := l.lockEnds()
	l = l.at(p, now)
	if denial := l.shown(); denial != Allowed {
		return Decision{Denial: denial}
	}
	if l.inARowSpent(unlocked) {
		return Decision{Denial: DenyInARow}
	}
	ping := l.Ping || l.anyPending()
	if by == ByPerson {
		return l.allowPerson(p, ping, now)
	}
	decision := l.allowEngine(p, by, ping, now)
	if by == BySettling || decision.Denial == Allowed || !l.NewPassword || l.unable() {
		return decision
	}
	if l.waitsAfterUnlock(p, now) { // the right password would be refused, and held for it
		return Decision{Denial: DenyUnlocked, Until: l.Lifted.Add(p.UnlockDelay)}
	}
	person := l.allowPerson(p, ping, now)
	if person.Denial == Allowed || decision.Until.IsZero() || person.Until.Before(decision.Until) {
		return person // at the latest when the people's window has moved on
	}
	return decision
}

func (l Ledger) allowEngine(p Policy, by Initiator, ping bool, now time.Time) Decision {
	if l.unable() {
		return Decision{Denial: DenyUnable}
	}
	switch {
	case l.spentUnanswered(p, now):
		return Decision{Denial: DenyUnanswered}
	case l.budgetSpent(p):
		return Decision{Denial: DenyWaits}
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

// inARowSpent reports whether one more refusal could lock the account, going by the charges since the last lock ended. A directory's
// count takes precedence if it includes those logins.
func (l Ledger) inARowSpent(unlocked time.Time) bool {
	view, fresh := l.Evidence()
	counted := fresh && l.Counted && view.LoginAttempts != nil && view.Rules.LockAfter != nil
	return l.chargesSince(unlocked) >= maxInARow && !counted
}

// chargesSince counts the logins that were charged at that time or later.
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

// spentUnanswered reports whether the engine's budget ran out without a second 401. Logins in flight do not count.
func (l Ledger) spentUnanswered(p Policy, now time.Time) bool {
	return l.budgetSpent(p) && l.refusals() < p.LoginFailureBudget && !now.Before(l.InFlightUntil(now))
}

// waitsAfterUnlock says whether the API may still remember a lock that was lifted.
func (l Ledger) waitsAfterUnlock(p Policy, now time.Time) bool {
	return !l.Lifted.IsZero() && now.Before(l.Lifted.Add(p.UnlockDelay))
}

// hold reports whether the hold after the stored password's last refusal is active, and returns its end, or zero if it has none. The
// hold is skipped if the account was unlocked or reactivated after the refusal, or too shortly before for the API to know.
func (l Ledger) hold(p Policy, now time.Time) (end time.Time, held bool) {
	last := l.storedRefusal()
	switch {
	case last.IsZero() || last.Before(l.Lifted.Add(p.UnlockDelay)):
		return time.Time{}, false
	case p.HoldPeriod == 0, l.ReaderFailures > 0 && !l.Counted && l.ReaderFailures+len(l.Charges) >= maxInARow:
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

// heldForGood reports whether only an operator or a directory can end the hold.
func (s Snapshot) heldForGood(now time.Time) bool {
	return Allow(s.Ledger, s.Policy, ByEngine, now).Denial.NeedsPerson()
}

// Hold is the guard as status shows it.
type Hold struct {
	Held    bool
	Since   time.Time // of the first refusal since the last accepted login, held or not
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
	hold.Held, hold.Until = true, decision.Until
	if hold.Since.IsZero() && len(l.Charges) > 0 {
		hold.Since = l.Charges[0].Time
	}
	return hold
}
