//go:build sim

package sequences_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing/synctest"
	"time"

	log "github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/backend"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// A process is one running instance of the engine on the mount's storage.
type process struct {
	backend       logical.Backend // nil once the process has ended
	injector      *faultInjector
	spy           *spy
	faultsHandled int // the number of faults that the test has already handled

	mu       sync.Mutex
	charges  map[string]lockout.Ledger // by user: the ledger as it was stored with the last pending charge
	requests map[string]map[string]any // by path: the fields of the operator's request in progress
}

// boot starts a new process on the mount's storage, with its sweep.
func (w *world) boot() {
	p := &process{charges: map[string]lockout.Ledger{}, requests: map[string]map[string]any{}}
	p.injector = newFaultInjector(w.storage, func(entry *logical.StorageEntry) { w.observeWrite(p, entry) })
	p.spy = &spy{w: w, process: p, until: map[string]time.Time{}}
	w.process = p
	config := logical.TestBackendConfig()
	config.StorageView = p.injector
	config.Logger = log.New(&log.LoggerOptions{Level: log.Trace, JSONFormat: true, Output: leakFinder{w.checker}})
	b, err := backend.New(backend.Options{Oracle: mounttest.NewClient(w.sim, p.spy.observe), Jitter: func() float64 { return 1 }})(context.Background(), config)
	must(w.rt, err)
	w.trackPendingLogins()
	must(w.rt, b.Initialize(context.Background(), &logical.InitializationRequest{Storage: p.injector}))
	p.backend = b
	synctest.Wait() // let the work that is due finish, so that a seed always plays the same sequence
}

// kill ends a process at once. It stores and sends nothing more.
func (p *process) kill() {
	if p == nil || p.backend == nil {
		return
	}
	p.injector.kill()
	p.stop()
}

// stop ends a process as Vault does.
func (p *process) stop() {
	p.backend.Cleanup(context.Background())
	p.spy.late.Wait()
	p.backend = nil
}

// revive starts a new process if the current one has died, and handles its suspension if it is suspended.
func (w *world) revive() {
	injected, _ := w.injector.state()
	if injected > w.faultsHandled {
		w.faultsHandled = injected
		w.markUncertain()
		w.log("  the storage struck")
	}

	switch {
	case w.injector.isDead():
		w.kill()
		w.log("  a new process")
		w.boot()
	case w.injector.isSuspended():
		w.handleSuspension()
	}
}

// An answer is the engine's response to a request.
type answer struct {
	data map[string]any
	text string // the error or the warnings
	ok   bool
}

// ask sends a request to the active process, as Vault would. If the process is suspended meanwhile, the request gets no response.
func (w *world) ask(operation logical.Operation, path string, data map[string]any, by any) answer {
	p, done := w.process, make(chan answer, 1)
	halted := p.injector.suspendedChan()
	p.beginRequest(path, data)
	go func() {
		defer p.endRequest(path)
		done <- w.request(p, operation, path, data, by)
	}()

	var got answer
	select {
	case got = <-done:
	case <-halted:
	}
	if p.injector.isSuspended() {
		return answer{text: "the process is stopped"}
	}
	return got
}

func (w *world) request(p *process, operation logical.Operation, path string, data map[string]any, by any) answer {
	req := &logical.Request{Operation: operation, Path: path, Data: data, Storage: p.injector, MountPoint: "oracle-financials/"}
	ctx := context.WithValue(context.Background(), byKey{}, by)
	if operation == logical.UpdateOperation {
		if found, exists, err := p.backend.HandleExistenceCheck(ctx, req); err == nil && found && !exists {
			req.Operation = logical.CreateOperation
		}
	}

	response, err := p.backend.HandleRequest(ctx, req)
	var got answer
	switch {
	case err != nil:
		got.text = err.Error()
	case response.IsError():
		got.text = response.Error().Error()
	case response != nil:
		got = answer{response.Data, strings.Join(response.Warnings, " | "), true}
	default:
		got.ok = true
	}

	w.checkRefusalExpires(got.text)
	if !strings.HasPrefix(path, "creds/") && !strings.HasPrefix(path, "connector/") {
		w.checker.findSecret(path, fmt.Sprint(got.data, got.text, errors.Unwrap(err)))
	}
	return got
}

// beginRequest records that an operator's request is in progress.
func (p *process) beginRequest(path string, data map[string]any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.requests[path] = data
}

func (p *process) endRequest(path string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.requests, path)
}

// requestTo returns the fields of the operator's request to path, and whether one is in progress.
func (p *process) requestTo(path string) (map[string]any, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	data, found := p.requests[path]
	return data, found
}

// charge returns the user's ledger as the process stored it with its last pending charge.
func (p *process) charge(name string) lockout.Ledger {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.charges[name]
}

// pendingOf returns the charge of the login that is about to be sent, if there is one.
func pendingOf(l lockout.Ledger) (lockout.Charge, bool) {
	for _, charge := range l.Charges {
		if charge.State == lockout.ChargePending {
			return charge, true
		}
	}
	return lockout.Charge{}, false
}

// deadlinePassed reports whether the deadline of the user's last charged login has passed.
func (p *process) deadlinePassed(name string) bool {
	charge, found := pendingOf(p.charge(name))
	return found && time.Now().After(charge.SendDeadline)
}
