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

// A spy is the Oracle client of one process. It wraps the real client, and checks and records every call.
type spy struct {
	*oracle.Client
	w             *world
	process       *process
	late          sync.WaitGroup
	activeLookUps atomic.Int64 // the number of look-ups in progress

	mu    sync.Mutex
	until map[string]time.Time // by user: until when the engine waits for a look-up
}

// Ping implements rotation.Oracle.
func (v *spy) Ping(ctx context.Context, endpoint oracle.Endpoint) oracle.Answer {
	if !v.process.injector.checkpoint() {
		return mounttest.NoConnection()
	}
	v.w.tick()
	answer := v.Client.Ping(ctx, endpoint)
	v.w.observePing(answer.Delivery == oracle.Answered)
	v.process.injector.checkpoint()
	return answer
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
	asOf, left := w.newLoginInfo(), len(w.shared.Pod.Logins(l.name))
	asOf.change = l.change
	if charge, found := pendingOf(p.charge(l.name)); found {
		asOf.charge = charge.ID
	}
	w.countLoginAs(asOf, l.name, by, func() bool {
		result, broke = l.do()
		return result != oracle.LoginUnanswered
	})
	if p.deadlinePassed(l.name) && len(w.shared.Pod.Logins(l.name)) > left {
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

// Survey implements rotation.Oracle.
func (v *spy) Survey(ctx context.Context, endpoint oracle.Endpoint, who oracle.Login, plans []oracle.Plan) oracle.Findings {
	if !v.process.injector.checkpoint() {
		return oracle.Findings{Login: oracle.LoginUnproved, Cause: mounttest.NoConnection()}
	}
	v.w.tick()
	var findings oracle.Findings
	v.sendLogin(ctx, login{name: who.Username, password: who.Password.Reveal(), survey: true, do: func() (oracle.LoginResult, bool) {
		findings = v.Client.Survey(ctx, endpoint, who, plans)
		return findings.Login, findings.LastUnanswered
	}})
	v.process.injector.checkpoint()
	return findings
}

// deliverLate lets a delayed login reach Oracle after lateAfter.
func (v *spy) deliverLate(username string, by party) {
	v.w.addInFlight(username, inFlightLogin{until: time.Now().Add(lateAfter)})
	asOf := v.w.newLoginInfo()
	v.late.Go(func() {
		time.Sleep(lateAfter)
		v.w.tick()
		if v.w.delaysChange() {
			return // no login is delayed together with a password change
		}
		v.w.countLoginAs(asOf, username, by, func() bool {
			v.w.shared.Outside(func() { v.w.shared.Pod.ReleaseLate() })
			return false
		})
	})
}

// LookUp implements rotation.Oracle. With a Fusion directory it is a login of the administrator, or of a self-managed user.
func (v *spy) LookUp(ctx context.Context, directory oracle.Directory, username string) oracle.LookUp {
	v.activeLookUps.Add(1)
	defer v.activeLookUps.Add(-1)
	if !v.process.injector.checkpoint() {
		return oracle.LookUp{Login: oracle.LoginUnproved, Answer: mounttest.NoConnection()}
	}
	v.w.tick()
	var look oracle.LookUp
	if directory.Kind != oracle.FusionDirectory {
		look = v.Client.LookUp(ctx, directory, username)
	} else {
		v.sendLogin(ctx, login{name: directory.Login.Username, password: directory.Login.Password.Reveal(), do: func() (oracle.LoginResult, bool) {
			look = v.Client.LookUp(ctx, directory, username)
			return look.Login, false
		}})
	}
	own := directory.Login.Username == username // the engine ignores what a directory says about its own user
	if !own {
		v.w.observeLookUp(v.process, username, look)
	}
	v.process.injector.checkpoint()
	if !own && look.Answered() {
		v.w.markReceived(v.process, username)
	}
	if !own && v.lookUpAbandoned(username) {
		v.w.forgetLookUp(v.process, username)
	}
	return look
}

// LookUpByToken implements rotation.Oracle. The engine calls it before LookUp, and waits for both with the same deadline.
func (v *spy) LookUpByToken(ctx context.Context, directory oracle.Directory, username string) (oracle.LookUp, bool) {
	v.activeLookUps.Add(1)
	defer v.activeLookUps.Add(-1)
	if !v.process.injector.checkpoint() {
		return oracle.LookUp{Login: oracle.LoginUnproved, Answer: mounttest.NoConnection()}, true
	}
	v.setLookUpDeadline(ctx, username)
	v.w.tick()
	look, answered := v.Client.LookUpByToken(ctx, directory, username)
	if answered {
		v.w.observeLookUp(v.process, username, look)
	}
	v.process.injector.checkpoint()
	if answered && look.Answered() {
		v.w.markReceived(v.process, username)
	}
	return look, answered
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
