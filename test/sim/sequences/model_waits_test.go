//go:build sim

package sequences_test

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// waits holds the events that the engine's next login must wait for, as far as the test knows them for certain. Its times are by
// the engine's clock.
type waits struct {
	refused time.Time // the last refusal since the last accepted login
	locked  bool      // a directory has shown the user as locked
	ends    time.Time // when that lock expires by the directory's rules; zero if unknown
	lifted  time.Time // when a directory then showed it unlocked; zero once a login was sent
	// released is when Oracle refused a login that an operator forced. The account may have been unlocked just before.
	released time.Time
	// releasedBefore is set if there was such a release before forgetWaits. The engine may still remember it.
	releasedBefore bool
}

// observe records a directory's answer.
func (w *waits) observe(view oracle.UserStatus, now time.Time) {
	switch {
	case view.Locked == oracle.Yes:
		w.locked, w.lifted, w.ends = true, time.Time{}, lockEnds(view)
	case view.Locked == oracle.No && w.locked:
		w.locked, w.lifted = false, now
	}
	if view.Active == oracle.No { // known limit: if the directory then stops answering, the engine forgets the unlock
		w.lifted = time.Time{}
	}
}

// updateWaits records the result of a login.
func (w *world) updateWaits(name, password string, login oracle.LoginResult) {
	other := password != w.storedPassword(name) // its refusal neither holds the stored password nor says anything about an unlock
	delay := w.policy().UnlockDelay
	w.Lock()
	defer w.Unlock()
	a := w.user(name)
	if other && login != oracle.LoginAccepted {
		return
	}

	switch login {
	case oracle.LoginAccepted:
		a.waits = waits{}

	case oracle.LoginRefused:
		a.waits.refused, a.waits.lifted = w.engineTime(), time.Time{}
		if ends := a.waits.ends; !ends.IsZero() && !a.waits.refused.Before(ends.Add(clock.MaxStep+delay)) {
			a.waits.locked = false // this login ended the expired lock
		}
		// Otherwise the API may still refuse because of the lock, and the engine's try is yet to come.
		if !a.waits.released.Add(delay).After(a.waits.refused) {
			a.waits.released = time.Time{}
		}

	case oracle.LoginUnanswered:
		a.waits.lifted = time.Time{}
	case oracle.LoginUnproved:
	}
}

// checkWaited checks that a login of the engine respects hold_period and unlock_delay (promise 2). The hold is not checked if
// there is a directory, which can end it early, or for a login that settles a rotation, which does not wait for it.
func (w *world) checkWaited(p *process, name, password string, by party) {
	if injected, _ := p.injector.state(); by != engine || injected > p.faultsHandled {
		return // the engine does not know what it could not store
	}
	now, policy, settling := w.engineTime(), w.policy(), w.settles(name, password)
	watched := w.directory != noDirectory && name != mounttest.AdminUser
	w.Lock()
	defer w.Unlock()
	a := w.user(name)

	if held := a.waits.refused; !held.IsZero() {
		exempt := watched || settling || a.waits.lagIsOver(policy, now)
		holdLasts := policy.HoldPeriod == 0 || now.Before(held.Add(policy.HoldPeriod))
		if holdLasts && !exempt {
			w.checker.failf("promise 2: the engine logged in %v after a refusal, want no login during the hold (hold_period is %v)",
				now.Sub(held), policy.HoldPeriod)
		}
	}

	agree := w.podClockOffset >= -clock.MaxStep // otherwise the domain's date makes a lock look expired too early
	if lifted := a.waits.lifted; agree && !lifted.IsZero() && now.Before(lifted.Add(policy.UnlockDelay)) {
		w.checker.failf("promise 2: the engine logged in %v after it saw the account unlocked, unlock_delay is %v", now.Sub(lifted), policy.UnlockDelay)
	}
}

// forgetWaits resets the waits after an event that may leave the engine with less or other knowledge than the model.
func (w *world) forgetWaits() {
	w.eachUser(func(a *userRecord) {
		a.waits = waits{releasedBefore: a.waits.releasedBefore || !a.waits.released.IsZero()}
	})
}

// maxFailedInARow is the number of refused logins, by any parties, after which the guard allows nobody to log in.
const maxFailedInARow = 4

// holdEnds returns when the engine's second try is due according to a ledger, and whether there is one.
func holdEnds(l lockout.Ledger, p account.Policy) (time.Time, bool) {
	last := time.Time{}
	for _, charge := range l.Charges {
		if charge.State == lockout.ChargeRefused && charge.Time.After(last) {
			last = charge.Time
		}
	}
	return last.Add(p.HoldPeriod), !last.IsZero() && engineCharges(l) < p.LoginFailureBudget && p.HoldPeriod > 0 && len(l.Charges) < maxFailedInARow
}

// untriedCandidates counts the passwords that Oracle may have set late and has not refused yet. If it refuses the stored
// password, the engine tries these without waiting for the hold, and each refusal uses up budget.
func (w *world) untriedCandidates(name string) int {
	stored, kept := w.storedPassword(name), w.candidates(name)
	w.Lock()
	defer w.Unlock()
	a, n := w.user(name), 0
	for _, password := range kept {
		if _, refused := a.refused[password]; password != stored && !refused {
			n++
		}
	}
	return n
}

// engineCharges counts the logins that are charged to the engine.
func engineCharges(l lockout.Ledger) int {
	n := 0
	for _, charge := range l.Charges {
		if charge.By == lockout.ByEngine {
			n++
		}
	}
	return n
}
