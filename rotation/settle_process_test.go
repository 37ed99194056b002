package rotation_test

import (
	"strings"
	"sync"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// process is one process of the engine. It passes a named point before and after each request to Oracle ("before set", "after login"),
// after each use of a ledger ("ledger read", "ledger written"), and after each write of the passwords ("stored sent").
type process struct {
	*mounttest.Mount
	f *tracer

	mu         sync.Mutex
	hooks      []func(point string)
	ledgerSeen map[string]int // by key, the number of writes when this process last used the ledger
}

// startProcess starts another process on the fixture's storage. Earlier processes keep running, and are not told what it writes.
func (f *tracer) startProcess() *process {
	p := &process{f: f, ledgerSeen: map[string]int{}}
	p.Mount = &mounttest.Mount{
		T: f.t, Sim: f.Sim, Storage: mounttest.NewStorage(f.storage.Inner, p.useStorage), Sweeps: true,
		Bus: f.events, Jitter: func() float64 { return 1 }, Hook: p.useOracle,
	}
	p.Restart()
	synctest.Wait()
	f.process = p
	f.Mount = p.Mount
	return p
}

func (p *process) write(path string, data fields) *logical.Response {
	p.T.Helper()
	return p.Put(path, data)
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
		if rotation.Progress != nil && !rotation.Progress.Password.IsZero() {
			p.f.name(rotation.Progress.Password.Reveal()) // also a password that is never sent gets a number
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

// useOracle passes the points of a call to Oracle, and adds the call to the fixture's trace. A login or a lookup with the password of
// the user who rotates is a "login", and any other is a "lookup".
func (p *process) useOracle(call *mounttest.Call) {
	f := p.f
	switch {
	case call.NeverSent():
		call.Do()

	case call.Is(mounttest.CallPing):
		p.between("ping", func() {
			call.Do()
			f.record("ping")
		})

	case call.Is(mounttest.CallSet, mounttest.CallSetByToken):
		p.between("set", func() { f.sendChange(call) })

	case call.Is(mounttest.CallLogin) && call.Username == f.user:
		p.between("login", func() {
			call.Do()
			f.recordLogin(call.Password, call.Findings.Login, call.Findings.Cause)
		})

	case call.Is(mounttest.CallLookUp) && call.Directory.Login.Username == f.user:
		p.between("login", func() {
			call.Do()
			f.recordLogin(call.Directory.Login.Password, call.LookUp.Login, call.LookUp.Answer)
		})

	default:
		p.between("lookup", call.Do)
	}

	f.mu.Lock()
	defer f.mu.Unlock()
	if f.editStatus != nil {
		f.editStatus(&call.LookUp.Status)
	}
}

// between calls send between the points before and after a request.
func (p *process) between(request string, send func()) {
	p.pass("before " + request)
	send()
	p.pass("after " + request)
}

// recordLogin adds a login to the trace, unless it was not sent.
func (f *tracer) recordLogin(password secret.Value, result oracle.LoginResult, answer oracle.Answer) {
	if answer.Delivery != oracle.NotSent {
		f.record("login %s %s", f.name(password.Reveal()), result)
	}
}

// sendChange sends a password change and adds it to the trace, unless it was not sent. The test fails if storage did not show the
// password as sent beforehand.
func (f *tracer) sendChange(call *mounttest.Call) {
	progress := f.entry().Rotation.Progress
	started := time.Now()
	call.Do()
	if answer := call.Setting.Answer; answer.Delivery == oracle.NotSent || answer.Outcome == "" {
		return
	}

	password := call.Password.Reveal()
	f.record("set %s %s", f.name(password), call.Setting.Result)

	switch {
	case progress == nil:
		f.t.Errorf("a password was sent with no rotation in storage, want one: %s", f.state())
	case progress.Phase != account.PhaseSent:
		f.t.Errorf("a password was sent in the stored phase %q, want %q", progress.Phase, account.PhaseSent)
	case progress.Password.Reveal() != password:
		f.t.Errorf("sent the password %s, want the stored one, %s", f.name(password), f.name(progress.Password.Reveal()))
	case started.After(progress.SendDeadline):
		f.t.Errorf("a password was sent at %v, want no later than %v", started, progress.SendDeadline)
	}
}
