//go:build sim

package sequences_test

import (
	"context"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A setRequest is one password change, tracked from the moment that its process is about to send it.
type setRequest struct {
	user, password string
	deadline       time.Time // as stored
	inFlight       bool      // it may be on its way to Oracle
	expired        bool      // its process was suspended until after the deadline, before it could be sent
}

// setMargin is how long after its deadline a password change must not be settled yet.
const setMargin = 5 * time.Second

// setPassword sends a password change. With a Fusion directory it is also a login.
func (v *spy) setPassword(call *mounttest.Call) {
	request, lives := v.beginChange(call.Ctx, call.Directory, call.Username, call.Password.Reveal())
	if !lives {
		return
	}

	v.sendChange(request, func() oracle.SetResponse {
		if call.Directory.Kind != oracle.FusionDirectory {
			call.Do()
			return call.Setting
		}
		admin := call.Directory.Login
		v.sendLogin(call.Ctx, login{name: admin.Username, password: admin.Password.Reveal(), change: true, do: func() (oracle.LoginResult, bool) {
			call.Do()
			return call.Setting.Login, false
		}})
		return call.Setting
	})

	v.process.injector.checkpoint()
}

// beginChange checks a password change that is about to be sent against promises 9, 12 and 13. It blocks while the process is
// suspended, and reports whether the process is alive.
func (v *spy) beginChange(ctx context.Context, directory oracle.Directory, name, password string) (request *setRequest, lives bool) {
	w := v.w
	_, _, turn, found := w.storedFor(name)
	var instead string
	switch {
	case !found || turn == nil:
		instead = "no rotation"
	case turn.Phase != "sent":
		instead = "a rotation in the phase " + turn.Phase
	case turn.Password != password:
		instead = "a rotation with another password"
	}
	if !v.process.injector.isDead() && instead != "" && v.process != w.suspended {
		w.checker.failf("promise 9: a password is about to be sent for %s, and storage has %s, want it stored as sent", name, instead)
	}

	w.checkSettleAllowed(v.process, name, password)
	request = &setRequest{user: name, password: password, expired: ctx.Err() != nil}
	deadline, deleted := w.deletedSince(v.process, name, password)
	request.deadline = deadline

	if !deleted {
		if !request.expired { // an expired request must not be sent at all, which sendChange checks
			w.checkPermitted(directory, name)
		}
		if turn != nil {
			request.deadline = turn.Deadline
		}
	}

	w.Lock()
	for _, other := range w.setting {
		if other.user == name && other.inFlight && time.Now().Before(other.deadline) {
			w.checker.failf("promise 12: two requests that set a password of %s are in flight at once", name)
		}
	}
	request.inFlight = true
	w.setting = append(w.setting, request)
	if w.sent[name] == nil {
		w.sent[name] = map[string]bool{}
	}

	w.sent[name][password] = w.sent[name][password] || !deleted
	w.Unlock()
	lives = v.process.injector.checkpoint()
	if !lives {
		v.endChange(request)
	}
	return request, lives
}

// deletedSince returns the deadline of a password change that p has stored as sent, and whether its integration was deleted while
// p was suspended.
func (w *world) deletedSince(p *process, name, password string) (deadline time.Time, deleted bool) {
	gl, _ := w.integration()
	w.Lock()
	defer w.Unlock()
	s := w.sending[name]
	return s.deadline, s.by == p && s.password == password && s.integrationID != "" && s.integrationID != gl.ID
}

// changeInFlight reports whether any password change may be on its way to Oracle.
func (w *world) changeInFlight() bool {
	w.Lock()
	defer w.Unlock()
	return slices.ContainsFunc(w.setting, func(r *setRequest) bool { return r.inFlight })
}

func (v *spy) endChange(request *setRequest) {
	v.w.Lock()
	defer v.w.Unlock()
	request.inFlight = false
}

// sendChange calls send, checks promise 12, and records the result.
func (v *spy) sendChange(request *setRequest, send func() oracle.SetResponse) {
	w := v.w
	late := request.expired || time.Now().After(request.deadline)
	before, held := len(w.setRequests()), w.armedLate()
	setting := send()
	v.endChange(request)

	alone := !w.changeInFlight()
	if left := len(w.setRequests()) - before; left > 0 && late {
		w.checker.failf("promise 12: a request that sets a password of %s left %v after its deadline", request.user, time.Since(request.deadline))
	} else if left > 1 && setting.Login != oracle.LoginAccepted && alone {
		w.checker.failf("promise 12: a password of %s was sent %d times at once", request.user, left)
	}

	w.Lock()
	defer w.Unlock()
	w.held += held - w.armedLate()
	w.user(request.user).lookUps = nil // a new password may reset the count of failed logins
	w.counters.add("set requests: "+string(setting.Result), 1)
	if setting.Result == oracle.SetAccepted {
		w.user(request.user).confirmed[request.password] = true
	}

	if setting.Result == oracle.SetUnknown && setting.Answer.Delivery == oracle.Unanswered && w.directory != domainDirectory {
		w.user(request.user).needsPingAfterChange = true
	}
}

// setRequests returns the password changes in the pod's log of requests.
func (w *world) setRequests() []oraclesim.Request {
	return slices.DeleteFunc(w.pod.Requests(), func(r oraclesim.Request) bool {
		return r.Method != "PATCH" && !strings.HasPrefix(r.Path, "/admin/v1/UserPasswordChanger/")
	})
}

// armedLate returns how many future password changes the pod is going to delay.
func (w *world) armedLate() int {
	n := 0
	for _, fault := range w.pod.Faults() {
		if fault.Kind == oraclesim.FaultLate && setsPassword(fault) {
			n += fault.Count
		}
	}
	return n
}

func setsPassword(fault oraclesim.Fault) bool {
	return fault.Method == "PATCH" || strings.HasPrefix(fault.Path, "/admin/v1/UserPasswordChanger")
}

// delaysChange reports whether Oracle is delaying a password change, or is going to.
func (w *world) delaysChange() bool {
	w.Lock()
	defer w.Unlock()
	return w.held > 0 || w.armedLate() > 0
}

// checkSettleAllowed checks that no process settles the password change of another before its deadline and the margin (promise
// 12).
func (w *world) checkSettleAllowed(p *process, name, password string) {
	w.Lock()
	defer w.Unlock()
	s, found := w.sending[name]
	_, _, turn, _ := w.storedFor(name)
	if !found || s.by == p || turn == nil || turn.Phase != "sent" || turn.Password != s.password {
		return
	}
	if left := time.Until(s.deadline.Add(setMargin)); left > 0 {
		w.checker.failf("promise 12: what another process sent for %s is settled %v before it can no longer arrive", name, left)
	}
}

// checkPermitted checks that no password is set for a user that the directory does not permit (promise 13).
func (w *world) checkPermitted(directory oracle.Directory, name string) {
	d, exists := w.directoryEntry()
	gl, _ := w.integration()
	switch own := strings.EqualFold(directory.Login.Username, name); {
	case own && exists && strings.EqualFold(d.User, name): // the directory's own user
	case own && gl.SelfManaged && strings.EqualFold(gl.Username, name):
	case own:
		w.checker.failf("promise 13: %s sets its own password, want that only of a directory's user or a self-managed one", name)
	case !exists:
		w.checker.failf("promise 13: a password is set for %s without a stored directory, want one", name)
	case gl.Directory != "d":
		w.checker.failf("promise 13: a password is set for %s, whose directory is %q, want d", name, gl.Directory)
	case !permits(d.Allowed, name):
		w.checker.failf("promise 13: a password is set for %s, want a user that the directory permits: %v", name, d.Allowed)
	}
}

// permits reports whether allowed_usernames matches name. It supports only the patterns that this test uses.
func permits(allowed []string, name string) bool {
	return slices.ContainsFunc(allowed, func(pattern string) bool {
		start, open := strings.CutSuffix(pattern, "*")
		return open && strings.HasPrefix(name, start) || pattern == name
	})
}
