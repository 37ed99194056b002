package oneshot_test

import (
	"context"
	"strings"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/oneshot"
)

// fakeEngine is an engine that calls a function for each request, and records the requests.
type fakeEngine struct {
	report func(ctx context.Context, mount, after string) (estate.ReportPage, error)
	sweep  func(ctx context.Context, mount string, n int) (estate.SweepProgress, error)
	status func(mount, name string, n int) (estate.Status, error)
	check  func(ctx context.Context, mount, name string) (estate.Status, []string, error)
	rotate func(ctx context.Context, mount, name string) (estate.Status, []string, error)

	mu       sync.Mutex
	calls    []string
	requests []engine.SweepRequest
}

var _ oneshot.Engine = (*fakeEngine)(nil)

// record records a request, and returns how often it has been made.
func (f *fakeEngine) record(words ...string) int {
	f.mu.Lock()
	defer f.mu.Unlock()
	request, n := strings.Join(words, " "), 1
	for _, before := range f.calls {
		if before == request {
			n++
		}
	}
	f.calls = append(f.calls, request)
	return n
}

func (f *fakeEngine) ReadStatusReport(ctx context.Context, mount, since, after string) (estate.ReportPage, error) {
	f.record("report", mount, since, after)
	return f.report(ctx, mount, after)
}

func (f *fakeEngine) Sweep(ctx context.Context, mount string, request engine.SweepRequest) (estate.SweepProgress, error) {
	n := f.record("sweep", mount)
	f.mu.Lock()
	f.requests = append(f.requests, request)
	f.mu.Unlock()
	return f.sweep(ctx, mount, n)
}

func (f *fakeEngine) Status(_ context.Context, mount, name string) (estate.Status, error) {
	return f.status(mount, name, f.record("status", mount, name))
}

func (f *fakeEngine) Check(ctx context.Context, mount, name string) (estate.Status, []string, error) {
	f.record("check", mount, name)
	return f.check(ctx, mount, name)
}

func (f *fakeEngine) Rotate(ctx context.Context, mount, name string) (estate.Status, []string, error) {
	f.record("rotate", mount, name)
	return f.rotate(ctx, mount, name)
}

// fault returns a fault of the kind.
func fault(kind engine.FaultKind) error {
	return &engine.Fault{Kind: kind, Text: string(kind) + " it is"}
}

// delay simulates a response time of d. It returns a fault if ctx ends first.
func delay(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return fault(engine.Unreachable)
	case <-time.After(d):
		return nil
	}
}
