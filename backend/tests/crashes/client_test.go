package crashes_test

import (
	"context"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// A call is a kind of request from the engine to Oracle.
type call string

// The kinds of call.
const (
	callPing   call = "ping"
	callSurvey call = "login"
	callLookUp call = "look-up"
	callSet    call = "set"
)

// A hookedClient is the Oracle client of one process. It wraps the real client, so that a test can observe and block its calls.
type hookedClient struct {
	*oracle.Client
	tr   *trial
	disk *mounttest.ProcessStorage // the storage of the same process
	// hangs is the kind of call that blocks until its context ends.
	hangs call
}

// around runs act between the trial's hooks, unless the process is dead.
func (w *hookedClient) around(ctx context.Context, what call, username string, act func()) {
	if w.disk.IsDead() {
		return
	}
	if w.hangs == what {
		<-ctx.Done()
	}
	w.tr.tick()
	before, after := w.tr.hooks()
	before(w, what, username)
	if w.disk.IsDead() {
		return
	}
	w.tr.tick()
	act()
	w.tr.afterCall(w.disk) //nolint:contextcheck // what is read past the process does not end with its call
	after(w, what, username)
}

// Ping implements rotation.Oracle.
func (w *hookedClient) Ping(ctx context.Context, endpoint oracle.Endpoint) oracle.Answer {
	answer := mounttest.NoConnection()
	w.around(ctx, callPing, "", func() { answer = w.Client.Ping(ctx, endpoint) })
	return answer
}

// Survey implements rotation.Oracle.
func (w *hookedClient) Survey(ctx context.Context, endpoint oracle.Endpoint, login oracle.Login, plans []oracle.Plan) oracle.Findings {
	findings := oracle.Findings{Login: oracle.LoginUnproved, Cause: mounttest.NoConnection()}
	w.around(ctx, callSurvey, login.Username, func() { findings = w.Client.Survey(ctx, endpoint, login, plans) })
	return findings
}

// LookUp implements rotation.Oracle.
func (w *hookedClient) LookUp(ctx context.Context, directory oracle.Directory, username string) oracle.LookUp {
	look := oracle.LookUp{Login: oracle.LoginUnproved, Answer: mounttest.NoConnection()}
	w.around(ctx, callLookUp, username, func() { look = w.Client.LookUp(ctx, directory, username) })
	return look
}

// LookUpByToken implements rotation.Oracle.
func (w *hookedClient) LookUpByToken(ctx context.Context, directory oracle.Directory, username string) (oracle.LookUp, bool) {
	if directory.Kind == oracle.FusionDirectory {
		return oracle.LookUp{}, false // a Fusion directory has no tokens
	}
	look, answered := oracle.LookUp{Login: oracle.LoginUnproved, Answer: mounttest.NoConnection()}, true
	w.around(ctx, callLookUp, username, func() { look, answered = w.Client.LookUpByToken(ctx, directory, username) })
	return look, answered
}

// SetPassword implements rotation.Oracle.
func (w *hookedClient) SetPassword(ctx context.Context, directory oracle.Directory, id, username string, password secret.Value) oracle.Setting {
	setting := oracle.Setting{Login: oracle.LoginUnproved, Answer: mounttest.NoConnection(), Result: oracle.SetNotDone}
	w.around(ctx, callSet, username, func() {
		w.tr.recordSent(username, password.Reveal())
		setting = w.Client.SetPassword(ctx, directory, id, username, password)
	})
	return setting
}

// SetPasswordByToken implements rotation.Oracle.
func (w *hookedClient) SetPasswordByToken(ctx context.Context, directory oracle.Directory, id, username string, password secret.Value) (oracle.Setting, bool) {
	if directory.Kind == oracle.FusionDirectory {
		return oracle.Setting{}, false // a Fusion directory has no tokens
	}
	setting := oracle.Setting{Login: oracle.LoginUnproved, Answer: mounttest.NoConnection(), Result: oracle.SetNotDone}
	done := true
	w.around(ctx, callSet, username, func() {
		setting, done = w.Client.SetPasswordByToken(ctx, directory, id, username, password)
		if done {
			w.tr.recordSent(username, password.Reveal())
		}
	})
	return setting, done
}

// A networkFault describes how the pod and the trial produce a fault of the network.
type networkFault struct {
	kind oraclesim.FaultKind
	late time.Duration
	dies bool
}

// afterCall completes a network fault that has just hit a call: it kills the process, or schedules the late arrival of the
// request.
func (tr *trial) afterCall(d *mounttest.ProcessStorage) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	if tr.armed == nil || len(tr.pod().Faults()) > 0 {
		return
	}
	met := *tr.armed
	tr.armed, tr.faultHit = nil, true
	if met.dies {
		d.Kill()
	}
	if met.late > 0 {
		tr.deliverLate(met.late)
	}
}

// deliverLate lets the delayed requests reach Oracle after the given time.
func (tr *trial) deliverLate(after time.Duration) {
	tr.late.Go(func() {
		time.Sleep(after)
		tr.tick()
		tr.shared.Outside(func() { tr.pod().ReleaseLate() })
		tr.checkInvariants("after a late arrival")
	})
}
