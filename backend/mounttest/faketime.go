package mounttest

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// InFakeTime runs body in a synctest bubble, on a mount that has the integration gl and whose sweep is running. The pod has an
// identity domain. Checks and rounds of lookups are far apart, so that months pass quickly.
func InFakeTime(t *testing.T, switches oraclesim.Switches, body func(*Mount)) {
	t.Helper()
	pod := NewSharedPod(t, "")
	pod.Run(t, pod.Start, switches, &logical.InmemStorage{}, func(m *Mount) {
		m.Ok(logical.UpdateOperation, "config", map[string]any{"allowed_hosts": "127.0.0.1", "lookup_period": "13h"})
		m.Ok(logical.UpdateOperation, "policies/default", map[string]any{"check_period": "1d"})
		m.Write()
		body(m)
	})
}

// Run runs body in a synctest bubble that starts at the given time, on a new mount with the given storage. It first resets the pod's
// users.
func (s *SharedPod) Run(t *testing.T, at time.Time, switches oraclesim.Switches, storage logical.Storage, body func(*Mount)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(at))
		s.SyncClock()
		Must(t, s.Pod.SetSwitches(switches))
		for _, state := range s.Pod.States() {
			Must(t, s.Pod.RemoveUser(state.Name))
		}
		for _, user := range []oraclesim.User{
			{Name: User, Password: Password}, {Name: StandbyUser, Password: StandbyPassword}, {Name: AdminUser, Password: AdminSecret, IdentityAdmin: true},
		} {
			Must(t, s.Pod.AddUser(user))
		}
		m := &Mount{T: t, Sim: s.Sim, SharedPod: s, Storage: storage}
		m.Restart()
		body(m)
	})
}

// SyncClock sets the pod's clock to the time in the caller's bubble.
func (s *SharedPod) SyncClock() { s.Clock.Store(time.Now().UnixNano()) }

// Advance lets fake time pass, and waits until the engine has done what became due.
func (m *Mount) Advance(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
	m.SharedPod.SyncClock()
}

// Call is a kind of request that the engine makes to Oracle.
type Call string

// The kinds of call.
const (
	CallToken   Call = "token"
	CallByToken Call = "survey by token"
	CallImport  Call = "import"
	CallRemove  Call = "removal"
	CallLogin   Call = "login"
	CallLookUp  Call = "look-up with the directory's login"
	CallOther   Call = "look-up or change"
)

// OracleSpy is the Oracle client of a mount in fake time. It wraps the real client, updates the pod's clock before each call, and lets
// a test count, observe and delay calls.
type OracleSpy struct {
	*oracle.Client
	pod *SharedPod

	mu      sync.Mutex
	counts  map[Call]int
	hangs   Call
	before  func(Call)
	after   func(Call)
	process *ProcessStorage // if not nil, no call is sent once its process is dead
}

// Count returns the number of calls of a kind so far.
func (w *OracleSpy) Count(kind Call) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.counts[kind]
}

// Hang makes calls of a kind block until their context ends. An empty kind turns that off.
func (w *OracleSpy) Hang(kind Call) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.hangs = kind
}

// BeforeCall sets a function that runs before each call, in the caller's goroutine. It may be nil.
func (w *OracleSpy) BeforeCall(f func(Call)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.before = f
}

// AfterCall sets a function that runs after each call. It may be nil.
func (w *OracleSpy) AfterCall(f func(Call)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.after = f
}

// around makes a call between its hooks, unless the process is dead.
func (w *OracleSpy) around(ctx context.Context, kind Call, act func()) {
	w.mu.Lock()
	if w.counts == nil {
		w.counts = map[Call]int{}
	}
	w.counts[kind]++
	hangs, before, after := w.hangs == kind, w.before, w.after
	w.mu.Unlock()
	if before != nil {
		before(kind)
	}
	if hangs {
		<-ctx.Done()
	}
	if w.process != nil && w.process.IsDead() {
		return
	}
	w.pod.SyncClock()
	act()
	if after != nil {
		after(kind)
	}
}

// UserToken implements rotation.Oracle.
func (w *OracleSpy) UserToken(ctx context.Context, r oracle.TokenRequest) (token oracle.UserToken, refusal oracle.Refusal, answer oracle.Answer) {
	answer = NoConnection()
	w.around(ctx, CallToken, func() { token, refusal, answer = w.Client.UserToken(ctx, r) })
	return token, refusal, answer
}

// SurveyByToken implements rotation.Oracle.
func (w *OracleSpy) SurveyByToken(ctx context.Context, endpoint oracle.Endpoint, token secret.Value, plans []oracle.Plan) oracle.Findings {
	findings := oracle.Findings{Login: oracle.LoginUnproved, Cause: NoConnection()}
	w.around(ctx, CallByToken, func() { findings = w.Client.SurveyByToken(ctx, endpoint, token, plans) })
	return findings
}

// ImportCertificate implements rotation.Oracle.
func (w *OracleSpy) ImportCertificate(ctx context.Context, directory oracle.Directory, certificate oracle.Certificate) (oracle.Answer, bool) {
	answer, done := NoConnection(), true
	w.around(ctx, CallImport, func() { answer, done = w.Client.ImportCertificate(ctx, directory, certificate) })
	return answer, done
}

// RemoveCertificate implements rotation.Oracle.
func (w *OracleSpy) RemoveCertificate(ctx context.Context, directory oracle.Directory, certificate oracle.Certificate) (oracle.Answer, bool) {
	answer, done := NoConnection(), true
	w.around(ctx, CallRemove, func() { answer, done = w.Client.RemoveCertificate(ctx, directory, certificate) })
	return answer, done
}

// Survey implements rotation.Oracle.
func (w *OracleSpy) Survey(ctx context.Context, endpoint oracle.Endpoint, login oracle.Login, plans []oracle.Plan) oracle.Findings {
	findings := oracle.Findings{Login: oracle.LoginUnproved, Cause: NoConnection()}
	w.around(ctx, CallLogin, func() { findings = w.Client.Survey(ctx, endpoint, login, plans) })
	return findings
}

// LookUp implements rotation.Oracle.
func (w *OracleSpy) LookUp(ctx context.Context, directory oracle.Directory, username string) oracle.LookUp {
	look := oracle.LookUp{Login: oracle.LoginUnproved, Answer: NoConnection()}
	w.around(ctx, CallLookUp, func() { look = w.Client.LookUp(ctx, directory, username) })
	return look
}

// LookUpByToken implements rotation.Oracle.
func (w *OracleSpy) LookUpByToken(ctx context.Context, directory oracle.Directory, username string) (oracle.LookUp, bool) {
	look, answered := oracle.LookUp{Login: oracle.LoginUnproved, Answer: NoConnection()}, true
	w.around(ctx, CallOther, func() { look, answered = w.Client.LookUpByToken(ctx, directory, username) })
	return look, answered
}

// SetPassword implements rotation.Oracle.
func (w *OracleSpy) SetPassword(ctx context.Context, directory oracle.Directory, id, username string, password secret.Value) oracle.Setting {
	setting := oracle.Setting{Login: oracle.LoginUnproved, Answer: NoConnection(), Result: oracle.SetNotDone}
	w.around(ctx, CallOther, func() { setting = w.Client.SetPassword(ctx, directory, id, username, password) })
	return setting
}

// SetPasswordByToken implements rotation.Oracle.
func (w *OracleSpy) SetPasswordByToken(ctx context.Context, directory oracle.Directory, id, username string, password secret.Value) (oracle.Setting, bool) {
	setting := oracle.Setting{Login: oracle.LoginUnproved, Answer: NoConnection(), Result: oracle.SetNotDone}
	done := true
	w.around(ctx, CallOther, func() { setting, done = w.Client.SetPasswordByToken(ctx, directory, id, username, password) })
	return setting, done
}
