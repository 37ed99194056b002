//go:build sim

package sequences_test

import (
	"context"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// This file records the answers of Oracle and the directories in the model.

// observeLookUp records a directory's answer about a user, with the user's true state. If there is no answer, the previous one
// stops counting.
func (w *world) observeLookUp(p *process, name string, look oracle.LookupResult) {
	if !look.Answered() {
		w.forgetLookUp(p, name)
		return
	}
	if view := look.Status; view.Locked == oracle.No && view.FailedLoginCount != nil && *view.FailedLoginCount == 0 {
		w.checker.markDenied(name)
	}

	truth := w.truthBehind(name, look.Status)

	w.Lock()
	defer w.Unlock()
	a := w.user(name)
	a.seq++
	s := observation{p, a.seq, w.engineTime(), w.engineTime(), look.Status, truth}
	if a.lookUps == nil {
		a.lookUps = map[*process]observation{}
	}

	a.lookUps[p] = s
	a.waits.observe(look.Status, w.engineTime())
	a.observations = append(a.observations, s)
}

// observeSearch records what a round of lookups has shown. No login follows from it, but the engine may store its time.
func (w *world) observeSearch(name string, view oracle.UserStatus, sent time.Time) {
	truth := w.truthBehind(name, view)

	w.Lock()
	defer w.Unlock()
	a := w.user(name)
	a.seq++
	a.observations = append(a.observations, observation{seq: a.seq, at: sent, until: w.engineTime(), view: view, truth: truth})
}

// truthBehind returns the state that a directory's answer describes. A domain that the pod does not use has a state of its own, so its
// answer counts as true.
func (w *world) truthBehind(name string, view oracle.UserStatus) oraclesim.State {
	if w.directory != domainDirectory || !w.usualSwitches.DomainNotLoginStore {
		return w.truth(name)
	}
	return oraclesim.State{
		Locked:     view.Locked == oracle.Yes,
		Disabled:   view.Active == oracle.No,
		Expired:    view.Expired == oracle.Yes,
		MustChange: view.MustChange == oracle.Yes,
	}
}

// markReceived records the time at which a process received the answer of its last look-up.
func (w *world) markReceived(p *process, name string) {
	w.Lock()
	defer w.Unlock()
	a := w.user(name)
	for i, s := range slices.Backward(a.observations) {
		if s.by == p {
			a.observations[i].until = w.engineTime()
			return
		}
	}
}

// forgetLookUp records that a process asked a directory, but has no answer to act on.
func (w *world) forgetLookUp(p *process, name string) {
	w.Lock()
	defer w.Unlock()
	delete(w.user(name).lookUps, p)
}

// forgetLookUps drops the look-ups of the previous step. The next request makes its own, or none if the directory has been
// removed or is held.
func (w *world) forgetLookUps() { w.eachUser(func(a *userRecord) { a.lookUps = nil }) }

func (w *world) forgetGrants() { w.eachUser(func(a *userRecord) { a.grantUsed = false }) }

// observeUnverifiedWrite grants one login on the operators' budget for each password that is written without verification. The
// grant begins when the entry is stored, which for a suspended process is after it resumes.
func (w *world) observeUnverifiedWrite(p *process, before, next storedIntegration) {
	data, asked := p.requestTo("integrations/gl")
	if !asked || data["verify_connection"] != false {
		return
	}
	stored := map[string]string{}
	for _, keys := range before.users() {
		stored[keys.Username] = keys.Password
	}

	w.Lock()
	defer w.Unlock()

	for _, keys := range next.users() {
		written := data["password"] == keys.Password || data["standby_password"] == keys.Password
		if written && keys.Password != stored[keys.Username] {
			w.user(keys.Username).granted = true
		}
	}
}

// observePasswordDate grants one login on the operators' budget each time that the engine stores a later password date from a directory.
func (w *world) observePasswordDate(name string, ledger lockout.Ledger) {
	if ledger.Observation == nil {
		return
	}

	w.Lock()
	defer w.Unlock()
	a, date := w.user(name), ledger.Observation.Status.PasswordSetAt
	if !a.passwordDate.IsZero() && date.After(a.passwordDate) && ledger.RefusedLogins() > 0 {
		a.granted = true
	}
	a.passwordDate = date
}

// observeLogin records Oracle's answer to a login. The look-up with which a self-managed user logs in says nothing about the
// modules.
func (w *world) observeLogin(l login, result oracle.LoginResult) {
	name, password := l.name, l.password
	w.Lock()
	defer w.Unlock()
	a := w.user(name)
	unknown := result == oracle.LoginUnanswered || result == oracle.LoginUnproved
	if w.storedPassword(name) == password {
		a.uncertain, a.unanswered = a.uncertain && unknown, unknown || a.unanswered && !l.survey
	}

	if result != oracle.LoginUnproved && w.storedPassword(name) == password { // the login may have reached Oracle
		a.grantUsed = a.grantUsed || a.granted
		a.granted = false
	}
	if unknown {
		return
	}

	if _, stored, turn, _ := w.storedFor(name); stored == password {
		a.pendingRefused, a.unrecorded = false, !l.survey && w.kind == selfManaged
	} else if turn != nil && turn.Password == password && turn.Phase == "unverified" && turn.Refusals > 0 {
		a.pendingRefused = true
	}

	a.seq++
	a.answers[password] = result == oracle.LoginAccepted
	a.refused[password] = w.engineTime()

	if result == oracle.LoginAccepted {
		a.accepted, a.needsPing, a.needsPingAfterChange = a.seq, false, false
		w.observeAccepted(a, name, password)
		a.loggedIn[password] = true
		clear(a.refused)
	}
}

// observePing records whether a ping was answered.
func (w *world) observePing(answered bool) {
	w.eachUser(func(a *userRecord) {
		a.needsPing = a.needsPing && !answered
		a.needsPingAfterChange = a.needsPingAfterChange && !answered
		a.unanswered = a.unanswered || !answered
	})
}

func (w *world) mustPing(name string) {
	w.Lock()
	defer w.Unlock()
	w.user(name).needsPing = true
}

// checkRetryAllowed checks that a ping precedes the next login after an unanswered request (promise 2). Without an identity
// domain, it also checks that a verified write spends no login on a password that Oracle refused in the last hour (promise 3).
func (w *world) checkRetryAllowed(p *process, name, password string, isWrite bool) {
	w.Lock()
	defer w.Unlock()
	a := w.user(name)
	if injected, _ := p.injector.state(); a.needsPing || a.needsPingAfterChange && injected == p.faultsHandled {
		w.checker.failf("promise 2: a login of %s left after a request that was not answered, without a ping", name)
	}

	if !isWrite || w.directory == domainDirectory {
		return
	}
	if at, known := a.refused[password]; known && w.engineTime().Sub(at) < time.Hour {
		w.checker.failf("promise 3: a verified write spent a login on a password that was refused %v ago, want at least an hour",
			w.engineTime().Sub(at))
	}
}

// verifiesWrite reports whether a login verifies a password that an operator has just written. Two logins of the directory's user
// do not: one during a write of the integration, which is the engine's and is repeated after its hold, and one for a write of the
// stored secret, by which the operator insists on that secret.
func (w *world) verifiesWrite(ctx context.Context, name, password string) bool {
	if name == mounttest.AdminUser {
		return ctx.Value(byKey{}) == byDirectoryWrite && password != w.storedPassword(name)
	}
	return ctx.Value(byKey{}) == byWrite
}

// forgetRefusals records that, for all the engine knows, a refused password may have become valid.
func (w *world) forgetRefusals() { w.eachUser(func(a *userRecord) { clear(a.refused) }) }

// markUncertain records that a fault hit the process in this step, so the engine may not know what the model knows.
func (w *world) markUncertain() {
	w.eachUser(func(a *userRecord) {
		a.uncertain, a.waits, a.needsPingAfterChange = true, waits{}, false
		clear(a.refused)
		clear(a.replaced)
		a.granted = a.granted || a.grantUsed
	})
}
