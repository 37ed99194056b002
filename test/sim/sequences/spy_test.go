//go:build sim

package sequences_test

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// byKey is the context key that marks an operator's request which may spend a login. Its value is one of the constants below, and
// reaches the calls to Oracle.
type byKey struct{}

const (
	byCommand          = "check, release, rotate or use_…"
	byWrite            = "write or adopt"
	byDirectoryWrite   = "write of a directory"
	byDirectoryCommand = "reconcile of a directory"
)

// lateAfter is how long after its client has given up a delayed login reaches Oracle. That is within the time that the engine
// must wait for it, and never at an instant at which the test acts.
const lateAfter = 2500 * time.Millisecond

// A spy checks and records the calls of one process to Oracle.
type spy struct {
	w             *world
	process       *process
	late          sync.WaitGroup
	activeLookUps atomic.Int64 // the number of look-ups in progress

	mu    sync.Mutex
	until map[string]time.Time // by user: until when the engine waits for a look-up
}

// observe is the hook of the process's client.
func (v *spy) observe(call *mounttest.Call) {
	switch {
	case call.Is(mounttest.CallPing):
		v.ping(call)
	case call.Is(mounttest.CallLogin):
		v.survey(call)
	case call.Is(mounttest.CallLookUp):
		v.lookUp(call)
	case call.Is(mounttest.CallLookUpByToken):
		v.lookUpByToken(call)
	case call.Is(mounttest.CallSearch):
		v.search(call)
	case call.Is(mounttest.CallSet, mounttest.CallSetByToken) && !call.NeverSent():
		v.setPassword(call)
	default:
		call.Do()
	}
}

func (v *spy) ping(call *mounttest.Call) {
	if !v.process.injector.checkpoint() {
		return
	}
	call.Do()
	v.w.observePing(call.Answer.Delivery == oracle.Answered)
	v.process.injector.checkpoint()
}

// A login is one request that carries a user's password.
type login struct {
	name, password string
	change         bool // it sets a password
	survey         bool // it reads the modules, as a check does
	do             func() (login oracle.LoginResult, broke bool)
}

// sendLogin checks a login against the promises, sends it, and records the result. The caller must have passed its checkpoint.
func (v *spy) sendLogin(ctx context.Context, l login) {
	w, p := v.w, v.process
	by := w.partyOf(ctx, p, l.name, l.password)
	if !p.deadlinePassed(l.name) { // after its deadline it must not be sent at all, which is checked below
		w.checkLoginAllowed(p, l.name)
		w.checkRetryAllowed(p, l.name, l.password, w.verifiesWrite(ctx, l.name, l.password))
		w.checkWaited(p, l.name, l.password, by)
		w.checkNotReplaced(ctx, p, l.name, l.password)
		if by == engine || l.name != mounttest.AdminUser { // operators may insist on the directory's stored secret
			w.checkSettleAllowed(p, l.name, l.password)
		}
	}

	var result oracle.LoginResult
	var broke bool
	asOf, left := w.newLoginInfo(), len(w.pod.Logins(l.name))
	asOf.change = l.change
	if charge, found := pendingOf(p.charge(l.name)); found {
		asOf.charge = charge.ID
	}

	w.countLoginAs(asOf, l.name, by, func() bool {
		result, broke = l.do()
		return result != oracle.LoginUnanswered
	})
	if p.deadlinePassed(l.name) && len(w.pod.Logins(l.name)) > left {
		w.checker.failf("promise 2: a login of %s left after its deadline", l.name)
	}

	w.observeLogin(l, result)
	w.updateWaits(l.name, l.password, result)
	w.observeRelease(ctx, l.name, by, result)

	if result == oracle.LoginUnanswered || broke {
		w.mustPing(l.name)
		if !l.change {
			v.deliverLate(l.name, by)
		}
	}
}

func (v *spy) survey(call *mounttest.Call) {
	if !v.process.injector.checkpoint() {
		return
	}
	v.sendLogin(call.Ctx, login{name: call.Username, password: call.Password.Reveal(), survey: true, do: func() (oracle.LoginResult, bool) {
		call.Do()
		return call.Findings.Login, call.Findings.LastUnanswered
	}})
	v.process.injector.checkpoint()
}

// deliverLate lets a delayed login reach Oracle after lateAfter.
func (v *spy) deliverLate(username string, by party) {
	v.w.addInFlight(username, inFlightLogin{until: time.Now().Add(lateAfter)})
	asOf := v.w.newLoginInfo()
	v.late.Go(func() {
		time.Sleep(lateAfter)
		if v.w.delaysChange() {
			return // no login is delayed together with a password change
		}
		v.w.countLoginAs(asOf, username, by, func() bool {
			v.w.pod.ReleaseLate()
			return false
		})
	})
}

// lookUp sends a lookup. With a Fusion directory it is a login of the administrator, or of a self-managed user.
func (v *spy) lookUp(call *mounttest.Call) {
	v.activeLookUps.Add(1)
	defer v.activeLookUps.Add(-1)
	if !v.process.injector.checkpoint() {
		return
	}

	admin := call.Directory.Login
	if call.Directory.Kind != oracle.FusionDirectory {
		call.Do()
	} else {
		v.sendLogin(call.Ctx, login{name: admin.Username, password: admin.Password.Reveal(), do: func() (oracle.LoginResult, bool) {
			call.Do()
			return call.LookUp.Login, false
		}})
	}

	own := admin.Username == call.Username // the engine ignores what a directory says about its own user
	if !own {
		v.w.observeLookUp(v.process, call.Username, call.LookUp)
	}
	v.process.injector.checkpoint()
	if !own && call.LookUp.Answered() {
		v.w.markReceived(v.process, call.Username)
	}

	if !own && v.lookUpAbandoned(call.Username) {
		v.w.forgetLookUp(v.process, call.Username)
	}
}

// lookUpByToken sends a lookup by token. The engine tries it first, and waits for both lookups with the same deadline.
func (v *spy) lookUpByToken(call *mounttest.Call) {
	v.activeLookUps.Add(1)
	defer v.activeLookUps.Add(-1)
	if !v.process.injector.checkpoint() {
		return
	}
	v.setLookUpDeadline(call.Ctx, call.Username)
	call.Do()
	if call.Done {
		v.w.observeLookUp(v.process, call.Username, call.LookUp)
	}

	v.process.injector.checkpoint()
	if call.Done && call.LookUp.Answered() {
		v.w.markReceived(v.process, call.Username)
	}
}

// search sends a search of a round of lookups.
func (v *spy) search(call *mounttest.Call) {
	sent := v.w.engineTime()
	call.Do()
	if !call.Search.Answered() {
		return
	}

	for n, name := range call.Usernames {
		v.w.observeSearch(name, call.Search.Users[n], sent)
	}
}

// setLookUpDeadline records until when the engine waits for a look-up of the user.
func (v *spy) setLookUpDeadline(ctx context.Context, username string) {
	until, _ := ctx.Deadline()
	v.mu.Lock()
	defer v.mu.Unlock()
	v.until[username] = until
}

// lookUpAbandoned reports whether that deadline has passed. A directory's login continues after the engine has stopped waiting
// for it.
func (v *spy) lookUpAbandoned(username string) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	until := v.until[username]
	return !until.IsZero() && !time.Now().Before(until)
}
