package mounttest

import (
	"context"
	"sync"
	"testing"
	"time"

	log "github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation"
)

// Gone is the answer to a process that is dead: nothing of it leaves.
func Gone() oracle.Answer {
	return oracle.Answer{Outcome: oracle.NoConnection, Delivery: oracle.NotSent, Detail: "the process is dead"}
}

// ClockedPod answers in fake time: a socket would stop the clock of testing/synctest.
type ClockedPod struct {
	Mu     sync.Mutex
	Logins []time.Time
	Login  oracle.LoginResult
	Hangs  bool
	Module oracle.ModuleResult // of every module; accessible if empty
	During func()              // runs once, while a login is under way
}

// Ping implements rotation.Oracle.
func (p *ClockedPod) Ping(context.Context, oracle.Endpoint) oracle.Answer {
	return oracle.Answer{Outcome: oracle.Refused, Delivery: oracle.Answered, HTTPStatus: 401}
}

// LookUp is not for this pod: it has no directory.
func (p *ClockedPod) LookUp(context.Context, oracle.Directory, string) oracle.LookUp {
	return oracle.LookUp{}
}

// ForgetToken implements rotation.Oracle.
func (p *ClockedPod) ForgetToken(oracle.Directory) {}

// LookUpByToken implements rotation.Oracle.
func (p *ClockedPod) LookUpByToken(context.Context, oracle.Directory, string) (oracle.LookUp, bool) {
	return oracle.LookUp{}, false
}

// Survey implements rotation.Oracle.
func (p *ClockedPod) Survey(ctx context.Context, _ oracle.Endpoint, _ oracle.Login, plans []oracle.Plan) oracle.Findings {
	p.Mu.Lock()
	p.Logins = append(p.Logins, time.Now())
	login, hangs, during, module := p.Login, p.Hangs, p.During, p.Module
	p.During = nil
	p.Mu.Unlock()
	if during != nil {
		during()
	}
	if module == "" {
		module = oracle.Accessible
	}
	if hangs {
		<-ctx.Done()
	}
	if ctx.Err() != nil { // called off, as a real request would be
		return oracle.Findings{Login: oracle.LoginUnanswered, Cause: oracle.Answer{Outcome: oracle.Timeout, Delivery: oracle.Unanswered}}
	}
	f := oracle.Findings{Login: login}
	if login == oracle.LoginAccepted {
		for _, plan := range plans {
			f.Modules = append(f.Modules, oracle.Finding{Module: plan.Module, Result: module, HTTPStatus: 200})
		}
	}
	return f
}

// Set lets every survey find this from now on.
func (p *ClockedPod) Set(change func(*ClockedPod)) {
	p.Mu.Lock()
	defer p.Mu.Unlock()
	change(p)
}

// Count says how many there were.
func (p *ClockedPod) Count() int {
	p.Mu.Lock()
	defer p.Mu.Unlock()
	return len(p.Logins)
}

// Clocked is a mount whose sweep runs in fake time.
func Clocked(t *testing.T, storage logical.Storage, pod rotation.Oracle) *Mount {
	t.Helper()
	m := &Mount{T: t, Storage: storage}
	m.Config = logical.TestBackendConfig()
	m.Config.StorageView, m.Config.Logger = storage, log.NewNullLogger()
	b, err := backend.New(backend.Options{Oracle: pod, OnError: RecordCode})(t.Context(), m.Config)
	Must(t, err)
	Must(t, b.Initialize(t.Context(), &logical.InitializationRequest{Storage: storage}))
	m.Backend = b
	return m
}

// ClockedFields are those of an integration on it.
func ClockedFields(more map[string]any) map[string]any {
	fields := map[string]any{"server_url": "https://pod.oraclecloud.com", "username": User, "password": Password}
	for name, value := range more {
		fields[name] = value
	}
	return fields
}

// ReadSince reads what changed since a revision.
func (m *Mount) ReadSince(revision any) map[string]any {
	m.T.Helper()
	return m.Ok(logical.ReadOperation, "report", map[string]any{"since": revision}).Data
}

// SetPassword implements rotation.Oracle.
func (p *ClockedPod) SetPassword(context.Context, oracle.Directory, string, string, secret.Value) oracle.Setting {
	return oracle.Setting{Login: oracle.LoginUnproved, Result: oracle.SetNotDone}
}

// SetPasswordByToken implements rotation.Oracle.
func (p *ClockedPod) SetPasswordByToken(context.Context, oracle.Directory, string, string, secret.Value) (oracle.Setting, bool) {
	return oracle.Setting{}, false
}

// UserToken is not for this pod: it has no identity domain.
func (p *ClockedPod) UserToken(context.Context, oracle.TokenRequest) (oracle.UserToken, oracle.Refusal, oracle.Answer) {
	return oracle.UserToken{}, oracle.NotRefused, Gone()
}

// SurveyByToken implements rotation.Oracle.
func (p *ClockedPod) SurveyByToken(context.Context, oracle.Endpoint, secret.Value, []oracle.Plan) oracle.Findings {
	return oracle.Findings{Login: oracle.LoginUnproved, Cause: Gone()}
}

// ImportCertificate implements rotation.Oracle.
func (p *ClockedPod) ImportCertificate(context.Context, oracle.Directory, oracle.Certificate) (oracle.Answer, bool) {
	return Gone(), true
}

// RemoveCertificate implements rotation.Oracle.
func (p *ClockedPod) RemoveCertificate(context.Context, oracle.Directory, oracle.Certificate) (oracle.Answer, bool) {
	return Gone(), true
}
