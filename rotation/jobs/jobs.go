package jobs

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

const (
	// LoginTimeout limits the test of one password or token at the pod. LoginTimeout plus SaveTimeout must fit within the timeout of a
	// Vault request.
	LoginTimeout = 36 * time.Second
	// SaveTimeout limits the time to store the result of a request to Oracle.
	SaveTimeout = 4 * time.Second
	// rotationTimeout limits a rotation. It leaves time for two password change requests, one login, and their directory look-ups.
	rotationTimeout = 4 * time.Minute
	// stopGrace is how long Stop lets running logins finish. Stop waits because a canceled login counts as possibly failed.
	stopGrace = 600 * time.Millisecond
	// cancelGrace is how long Stop lets canceled logins store their result. Otherwise the next process would have to wait for
	// the deadline of those logins before it may log in.
	cancelGrace = 300 * time.Millisecond
)

// ErrStopping is returned for work that is requested while the mount shuts down.
var ErrStopping = errors.New("the engine is being stopped: try again on the active node")

// Group tracks the background goroutines of a mount.
type Group struct {
	workCtx context.Context
	cancel  context.CancelFunc
	running sync.WaitGroup

	mu       sync.Mutex
	stopping bool
	stopLoop context.CancelFunc // nil until StartMainLoopOnce is called
}

// NewGroup returns an empty Group.
func NewGroup() *Group {
	g := &Group{}
	g.workCtx, g.cancel = context.WithCancel(context.Background())
	return g
}

// Go runs job in a new goroutine, or returns ErrStopping.
func (g *Group) Go(job func()) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.stopping {
		return ErrStopping
	}
	g.running.Go(job)
	return nil
}

// StartMainLoopOnce calls setup and starts the mount's main loop, unless StartMainLoopOnce or Stop was called before. The loop receives two
// contexts: Stop cancels the first immediately, and the second after a grace period.
func (g *Group) StartMainLoopOnce(ctx context.Context, setup func(), loop func(running, work context.Context)) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.stopping || g.stopLoop != nil {
		return
	}
	setup()
	ctx, g.stopLoop = context.WithCancel(context.WithoutCancel(ctx))
	g.running.Go(func() { loop(ctx, g.workCtx) })
}

// Stop refuses new jobs, calls teardown, waits briefly for the running jobs, and then cancels them.
func (g *Group) Stop(teardown func()) {
	g.mu.Lock()
	g.stopping = true
	if g.stopLoop != nil {
		g.stopLoop()
	}

	g.mu.Unlock()
	teardown()
	busy, idle := context.WithCancel(context.Background())
	go func() {
		defer idle()
		g.running.Wait()
	}()
	clock.Sleep(busy, stopGrace)
	g.cancel()
	clock.Sleep(busy, cancelGrace)
}

// LoginContext returns the context for a login. Canceling ctx does not cancel the login, because the lockout guard would have to count an
// interrupted login as possibly failed.
func (g *Group) LoginContext(ctx context.Context) (context.Context, context.CancelFunc) {
	return g.Detach(ctx, LoginTimeout)
}

// RotationContext returns the context for a rotation. It outlives the request, and Stop cancels it.
func (g *Group) RotationContext(ctx context.Context) (context.Context, context.CancelFunc) {
	return g.Detach(ctx, rotationTimeout)
}

// Detach returns a context that outlives ctx, and ends after the timeout or when Stop cancels it.
func (g *Group) Detach(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), timeout)
	stop := context.AfterFunc(g.workCtx, cancel)
	return ctx, func() {
		stop()
		cancel()
	}
}

// SaveContext returns the context for storing Oracle's answer, which must be stored even if ctx has ended.
func SaveContext(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithoutCancel(ctx), SaveTimeout)
}

// WithStorageIndexCopy gives a goroutine its own copy of the Vault storage index in ctx, because the SDK updates the index without a lock.
// Call the returned function after the goroutine has finished, to merge the copy back. Vault Enterprise uses the index to avoid
// serving stale data to the client.
func WithStorageIndexCopy(ctx context.Context) (own context.Context, ended func()) {
	request := logical.IndexStateFromContext(ctx)
	if request == nil {
		return ctx, func() {}
	}
	index := *request
	return logical.IndexStateContext(ctx, &index), func() {
		request.LocalIndex = max(request.LocalIndex, index.LocalIndex)
		request.ReplicatedIndex = max(request.ReplicatedIndex, index.ReplicatedIndex)
	}
}

// Signal wakes the receiver of a channel that has a buffer of one. It never blocks.
func Signal(to chan<- struct{}) {
	select {
	case to <- struct{}{}:
	default:
	}
}

// AwaitSignal waits for a Signal. It returns false if ctx ends first.
func AwaitSignal(ctx context.Context, from <-chan struct{}) bool {
	select {
	case <-from:
		return true
	case <-ctx.Done():
		return false
	}
}
