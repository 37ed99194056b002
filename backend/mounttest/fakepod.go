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

// NoConnection returns the answer to a request that was never sent, such as that of a dead process.
func NoConnection() oracle.Answer {
	return oracle.Answer{Outcome: oracle.NoConnection, Delivery: oracle.NotSent, Detail: "the process is dead"}
}

// FakePod is a rotation.Oracle that needs no network, because waiting on a socket would stop the clock of testing/synctest.
type FakePod struct {
	Mu     sync.Mutex
	Logins []time.Time
	Login  oracle.LoginResult
	Hangs  bool
	Module oracle.ModuleResult // the result for every module; empty means accessible
	During func()              // runs once, during the next login
}

// Ping implements rotation.Oracle.
func (p *FakePod) Ping(context.Context, oracle.Endpoint) oracle.Answer {
	return oracle.Answer{Outcome: oracle.Refused, Delivery: oracle.Answered, HTTPStatus: 401}
}

// LookUp returns an empty result.
func (p *FakePod) LookUp(context.Context, oracle.Directory, string) oracle.LookUp {
	return oracle.LookUp{}
}

// ForgetToken implements rotation.Oracle.
func (p *FakePod) ForgetToken(oracle.Directory) {}

// LookUpByToken implements rotation.Oracle.
func (p *FakePod) LookUpByToken(context.Context, oracle.Directory, string) (oracle.LookUp, bool) {
	return oracle.LookUp{}, false
}

// Survey implements rotation.Oracle.
func (p *FakePod) Survey(ctx context.Context, _ oracle.Endpoint, _ oracle.Login, plans []oracle.Plan) oracle.Findings {
	p.Mu.Lock()
	p.Logins = append(p.Logins, time.Now())
	login := p.Login
	hangs := p.Hangs
	during := p.During
	module := p.Module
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
	if ctx.Err() != nil { // cancelled, as a real request would be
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

// Set calls change while it holds the pod's lock.
func (p *FakePod) Set(change func(*FakePod)) {
	p.Mu.Lock()
	defer p.Mu.Unlock()
	change(p)
}

// Count returns the number of logins so far.
func (p *FakePod) Count() int {
	p.Mu.Lock()
	defer p.Mu.Unlock()
	return len(p.Logins)
}

// NewFakePodMount starts an engine that uses pod as its Oracle, with its sweep running. The caller must call Backend.Cleanup.
func NewFakePodMount(t *testing.T, storage logical.Storage, pod rotation.Oracle) *Mount {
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

// FakePodFields returns the fields of an integration on a FakePod, overridden by more.
func FakePodFields(more map[string]any) map[string]any {
	fields := map[string]any{"server_url": "https://pod.oraclecloud.com", "username": User, "password": Password}
	for name, value := range more {
		fields[name] = value
	}
	return fields
}

// ReadSince returns the report of what has changed since a revision.
func (m *Mount) ReadSince(revision any) map[string]any {
	m.T.Helper()
	return m.Ok(logical.ReadOperation, "report", map[string]any{"since": revision}).Data
}

// SetPassword implements rotation.Oracle.
func (p *FakePod) SetPassword(context.Context, oracle.Directory, string, string, secret.Value) oracle.Setting {
	return oracle.Setting{Login: oracle.LoginUnproved, Result: oracle.SetNotDone}
}

// SetPasswordByToken implements rotation.Oracle.
func (p *FakePod) SetPasswordByToken(context.Context, oracle.Directory, string, string, secret.Value) (oracle.Setting, bool) {
	return oracle.Setting{}, false
}

// UserToken fails, because a FakePod has no identity domain.
func (p *FakePod) UserToken(context.Context, oracle.TokenRequest) (oracle.UserToken, oracle.Refusal, oracle.Answer) {
	return oracle.UserToken{}, oracle.NotRefused, NoConnection()
}

// SurveyByToken implements rotation.Oracle.
func (p *FakePod) SurveyByToken(context.Context, oracle.Endpoint, secret.Value, []oracle.Plan) oracle.Findings {
	return oracle.Findings{Login: oracle.LoginUnproved, Cause: NoConnection()}
}

// ImportCertificate implements rotation.Oracle.
func (p *FakePod) ImportCertificate(context.Context, oracle.Directory, oracle.Certificate) (oracle.Answer, bool) {
	return NoConnection(), true
}

// RemoveCertificate implements rotation.Oracle.
func (p *FakePod) RemoveCertificate(context.Context, oracle.Directory, oracle.Certificate) (oracle.Answer, bool) {
	return NoConnection(), true
}
