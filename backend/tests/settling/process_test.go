package settling_test

import (
	"context"
	"strings"
	"sync"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// process is one process of the engine. It passes a named point before and after each request to Oracle ("before set", "after login"),
// after each use of a ledger ("ledger read", "ledger written"), and after each write of the passwords ("stored sent").
type process struct {
	*mounttest.Mount
	f    *fixture
	stop func()

	mu         sync.Mutex
	hooks      []func(point string)
	ledgerSeen map[string]int // by key, the number of writes when this process last used the ledger
}

// start starts another process on the fixture's storage. Earlier processes keep running, and are not told what it writes.
func (f *fixture) start() *process {
	p := &process{f: f, ledgerSeen: map[string]int{}}
	client := oracle.NewClientWithDialer(f.dial)
	config := logical.TestBackendConfig()
	config.StorageView = mounttest.NewStorage(f.storage, p.useStorage)
	config.EventsSender = f.events
	config.Logger = hclog.NewNullLogger()
	options := backend.Options{Oracle: spy{client, p}, OnError: mounttest.RecordCode, Jitter: func() float64 { return 1 }}
	b, err := backend.New(options)(f.t.Context(), config)
	mounttest.Must(f.t, err)
	p.Mount = &mounttest.Mount{T: f.t, Backend: b, Storage: config.StorageView, Config: config}
	p.stop = sync.OnceFunc(func() { b.Cleanup(context.Background()) })
	f.t.Cleanup(p.stop)
	mounttest.Must(f.t, b.Initialize(context.Background(), &logical.InitializationRequest{Storage: p.Storage}))
	synctest.Wait()
	f.process = p
	return p
}

func (p *process) write(path string, data fields) *logical.Response {
	p.T.Helper()
	return p.Ok(logical.UpdateOperation, path, data)
}

// onPoint calls hook at each point from now on, in the goroutine that passes it.
func (p *process) onPoint(hook func(point string)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.hooks = append(p.hooks, hook)
}

func (p *process) pass(point string) {
	p.mu.Lock()
	hooks := p.hooks
	p.mu.Unlock()
	for _, hook := range hooks {
		hook(point)
	}
}

func (p *process) useStorage(op *mounttest.Op) error {
	if strings.HasPrefix(op.Key, "ledger/") && op.Kind != mounttest.List {
		return p.useLedger(op)
	}
	err := op.Do()
	if op.Key == p.f.key && op.IsWrite() {
		rotation := p.f.entry().Rotation
		if rotation.Progress != nil && rotation.Progress.Password != "" {
			p.f.name(rotation.Progress.Password) // also a password that is never sent gets a number
		}
		p.pass("stored " + string(rotation.Phase()))
	}
	return err
}

// useLedger refuses a write if another process wrote the ledger since this one read it. In Vault, that other process would be on the new
// active node, and storage would refuse all writes of the former one.
func (p *process) useLedger(op *mounttest.Op) error {
	f, point := p.f, "ledger read"
	f.mu.Lock()
	if op.IsWrite() {
		if p.ledgerSeen[op.Key] != f.writes[op.Key] {
			f.mu.Unlock()
			return mounttest.ErrStorage
		}
		f.writes[op.Key]++
		point = "ledger written"
	}
	p.ledgerSeen[op.Key] = f.writes[op.Key]
	err := op.Do()
	f.mu.Unlock()
	p.pass(point)
	return err
}

// spy is the real Oracle client. It adds the points of requests to a process, and records the fixture's trace.
type spy struct {
	*oracle.Client
	p *process
}

func (s spy) call(name string, send func()) {
	s.p.pass("before " + name)
	send()
	s.p.pass("after " + name)
}

// login records a login of the user who rotates, unless it was not sent. Any other request only looks that user up.
func (s spy) login(login oracle.Login, send func() (oracle.LoginResult, oracle.Answer)) {
	f := s.p.f
	if login.Username != f.user {
		s.call("lookup", func() { send() })
		return
	}
	s.call("login", func() {
		if result, answer := send(); answer.Delivery != oracle.NotSent {
			f.record("login %s %s", f.name(login.Password.Reveal()), result)
		}
	})
}

// set records a password change, unless it was not sent. The test fails if storage did not show the password as sent beforehand.
func (s spy) set(password secret.Value, send func() oracle.Setting) {
	f := s.p.f
	s.call("set", func() {
		progress, started := f.entry().Rotation.Progress, time.Now()
		setting := send()
		if setting.Answer.Delivery == oracle.NotSent || setting.Answer.Outcome == "" {
			return
		}
		f.record("set %s %s", f.name(password.Reveal()), setting.Result)
		if progress == nil || progress.Phase != account.PhaseSent || progress.Password != password.Reveal() || started.After(progress.Deadline) {
			f.t.Errorf("a password was sent too late, or without being stored as sent: %s", f.state())
		}
	})
}

func (s spy) Ping(ctx context.Context, endpoint oracle.Endpoint) (answer oracle.Answer) {
	s.call("ping", func() {
		answer = s.Client.Ping(ctx, endpoint)
		s.p.f.record("ping")
	})
	return answer
}

func (s spy) Survey(ctx context.Context, endpoint oracle.Endpoint, login oracle.Login, plans []oracle.Plan) (found oracle.Findings) {
	s.login(login, func() (oracle.LoginResult, oracle.Answer) {
		found = s.Client.Survey(ctx, endpoint, login, plans)
		return found.Login, found.Cause
	})
	return found
}

func (s spy) LookUp(ctx context.Context, d oracle.Directory, username string) (look oracle.LookUp) {
	s.login(d.Login, func() (oracle.LoginResult, oracle.Answer) {
		look = s.Client.LookUp(ctx, d, username)
		return look.Login, look.Answer
	})
	return s.p.f.filter(look)
}

func (s spy) LookUpByToken(ctx context.Context, d oracle.Directory, username string) (look oracle.LookUp, answered bool) {
	if d.Kind == oracle.IdentityDomain {
		s.call("lookup", func() { look, answered = s.Client.LookUpByToken(ctx, d, username) })
	}
	return s.p.f.filter(look), answered
}

func (s spy) SetPassword(ctx context.Context, d oracle.Directory, id, username string, password secret.Value) (setting oracle.Setting) {
	s.set(password, func() oracle.Setting {
		setting = s.Client.SetPassword(ctx, d, id, username, password)
		return setting
	})
	return setting
}

func (s spy) SetPasswordByToken(
	ctx context.Context, d oracle.Directory, id, username string, password secret.Value,
) (setting oracle.Setting, done bool) {
	if d.Kind == oracle.IdentityDomain {
		s.set(password, func() oracle.Setting {
			setting, done = s.Client.SetPasswordByToken(ctx, d, id, username, password)
			return setting
		})
	}
	return setting, done
}

// filter applies editStatus to the result of a lookup.
func (f *fixture) filter(look oracle.LookUp) oracle.LookUp {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.editStatus != nil {
		f.editStatus(&look.Status)
	}
	return look
}
