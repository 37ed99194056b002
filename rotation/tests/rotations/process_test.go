package rotations_test

import (
	"context"
	"errors"
	"time"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/rotationtest"
)

// process is one process of the engine on a world.
type process struct {
	*world
	ops         int
	node        *rotationtest.Node
	loaded      map[string]int    // for each ledger's key, its number of writes when the process last read it
	calling     account.EventKind // the kind of the running call
	step        string            // the trace line of the step being stored, or ""
	stopsAt     int               // it dies right before its n-th operation; 0: never
	dead        bool              // nothing of it leaves or is stored any more
	halt        int               // it is stopped right before its n-th operation, as by SIGSTOP
	reached     chan struct{}     // closed: it is stopped
	halted      chan struct{}     // closed: it is continued
	detached    []chan struct{}   // one for each directory login, closed when it has ended
	verifier    *rotation.Verifier
	directories *rotation.DirectoryClient
	rotator     *rotation.Rotator
	checker     *rotation.Checker
}

func (w *world) process() *process {
	p := &process{world: w, loaded: map[string]int{}, reached: make(chan struct{}), halted: make(chan struct{})}
	p.node = w.Open(p.intercept, stepLogger{hclog.NewNullLogger(), p})
	p.verifier = rotation.NewVerifier(p, p.node.Store)
	p.directories = rotation.NewDirectoryClient(p.node.Store, p, p.verifier, p.detach, func(string, ...any) {})
	p.rotator = rotation.NewRotator(p.node.Store, p.verifier, p, p.directories, p, p)
	p.checker = rotation.NewChecker(p.node.Store, p.verifier, p, p.directories)
	return p
}

// detach starts a directory's login, which may outlive the call that needed it.
func (p *process) detach(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := rotationtest.Detach(ctx)
	ended := make(chan struct{})
	p.mu.Lock()
	defer p.mu.Unlock()
	p.detached = append(p.detached, ended)
	return ctx, func() { cancel(); close(ended) }
}

// awaitDetached waits for the directory logins that the process has started. Until then, a test must lock the world to use it.
func (p *process) awaitDetached() {
	p.mu.Lock()
	detached := p.detached
	p.detached = nil
	p.mu.Unlock()
	for _, ended := range detached {
		<-ended
	}
}

// rotationTime is how long the engine gives one rotation.
const rotationTime = 4 * time.Minute

// rotate begins a rotation, or carries one on.
func (p *process) rotate(by account.Initiator) (rotation.Outcome, error) {
	ctx, cancel := context.WithTimeout(p.t.Context(), rotationTime)
	defer cancel()
	p.begin(account.EventRotation)
	return p.rotator.Rotate(ctx, p.owner(), rotation.RotateOptions{By: by, Actor: string(by)})
}

func (p *process) tryKept(side account.Side) (rotation.Outcome, error) {
	ctx, cancel := context.WithTimeout(p.t.Context(), 36*time.Second)
	defer cancel()
	p.begin(account.EventRotation)
	return p.rotator.TryKept(ctx, p.owner(), side, func() bool { return true })
}

func (p *process) reconcile(o account.ReconcileOptions) (rotation.Reconciled, error) {
	ctx, cancel := context.WithTimeout(p.t.Context(), rotationTime)
	defer cancel()
	o.Actor = "person"
	p.begin(account.EventReconcile)
	return p.rotator.Reconcile(ctx, p.owner(), o)
}

// begin prepares for a call whose steps are of the given kind.
func (p *process) begin(kind account.EventKind) {
	p.node.Refresh()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.calling = kind
}

var errDead = errors.New("this process is no more")

// op is one operation of the process: it may be its last, or the one at which all of it is stopped.
func (p *process) op() error {
	p.mu.Lock()
	p.ops++
	if p.ops == p.stopsAt {
		p.dead = true
	}
	dead, stops, first := p.dead, p.halt > 0 && p.ops >= p.halt, p.ops == p.halt
	reached, halted := p.reached, p.halted
	p.mu.Unlock()
	if dead {
		return errDead
	}
	if first {
		close(reached)
	}
	if stops {
		<-halted
	}
	return p.fenced()
}

// fenced: while it was stopped another process took over, and wrote: the storage refuses whatever this one writes.
func (p *process) fenced() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.fences && p.writer != nil && p.writer != p && p.halt > 0 && p.ops >= p.halt {
		p.dead = true
		return errDead
	}
	return nil
}

// isDead says whether nothing of it leaves any more.
func (p *process) isDead() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.dead
}

// runsFreely says that it is neither to die nor to be stopped.
func (p *process) runsFreely() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.stopsAt, p.halt = 0, 0
}

// diesAfter lets it die before the n-th operation from now.
func (p *process) diesAfter(n int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.stopsAt = p.ops + n
}

// haltsAfter lets it be stopped before the n-th operation from now.
func (p *process) haltsAfter(n int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.halt, p.reached, p.halted = p.ops+n, make(chan struct{}), make(chan struct{})
}
