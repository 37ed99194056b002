package sweep_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/rotation/sweep"
)

// fakeWork is a set of integrations that are checked in fake time.
type fakeWork struct {
	mu         sync.Mutex
	limits     sweep.Limits
	due        map[string]time.Time
	hosts      map[string]string
	latency    map[string]time.Duration // by host: how long a request takes
	loadTime   time.Duration            // how long a check prepares before it takes its permit
	storeTime  time.Duration            // how long it stores its result; if zero, it does not call Release
	period     time.Duration
	storeFails bool // storing fails, so the due times do not advance
	unsaved    bool // a state change is never stored, so StatusChangeAt is always now
	ran        []string
	lastRan    map[string]time.Time
	running    map[string]int
	maxPerHost map[string]int
	total      int
	maxTotal   int
	storing    int // checks that are storing their result
	maxStoring int
	loading    int // checks that are preparing or waiting for a permit
	maxLoading int
	denied     int // checks that got no permit
}

func newWork(limits sweep.Limits) *fakeWork {
	return &fakeWork{
		limits: limits, due: map[string]time.Time{}, hosts: map[string]string{}, latency: map[string]time.Duration{}, period: time.Hour,
		lastRan: map[string]time.Time{}, running: map[string]int{}, maxPerHost: map[string]int{},
	}
}

func (w *fakeWork) add(name, host string, due time.Time) { w.due[name], w.hosts[name] = due, host }

func (w *fakeWork) TimesOf(name string, now time.Time) (sweep.JobSchedule, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	due, found := w.due[name]
	times := sweep.JobSchedule{Host: w.hosts[name], DueAt: due}
	if w.unsaved {
		times.StatusChangeAt = now
	}
	return times, found
}

func (w *fakeWork) Limits() sweep.Limits {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.limits
}

func (w *fakeWork) RunJob(ctx context.Context, name string, permit sweep.Permit) sweep.Result {
	if !w.prepare(ctx, permit) {
		return sweep.Result{Name: name, Action: account.ActionSkip}
	}
	w.mu.Lock()
	host := w.hosts[name]
	w.running[host]++
	w.total++
	w.maxPerHost[host], w.maxTotal = max(w.maxPerHost[host], w.running[host]), max(w.maxTotal, w.total)
	takes := w.latency[host]
	w.mu.Unlock()
	select {
	case <-time.After(takes):
	case <-ctx.Done():
	}

	w.mu.Lock()
	w.running[host]--
	w.total--
	w.storing++
	w.maxStoring = max(w.maxStoring, w.storing)
	w.mu.Unlock()
	if w.storeTime > 0 {
		permit.Release()
		time.Sleep(w.storeTime)
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	w.storing--
	w.ran, w.lastRan[name] = append(w.ran, name), time.Now()
	if w.storeFails {
		return sweep.Result{Name: name, Action: account.ActionCheck, Failed: true}
	}

	w.due[name] = time.Now().Add(w.period)
	return sweep.Result{Name: name, Action: account.ActionCheck, State: account.StateOK}
}

// prepare loads a check, waits for its permit, and reports whether it got one.
func (w *fakeWork) prepare(ctx context.Context, permit sweep.Permit) bool {
	w.mu.Lock()
	w.loading++
	w.maxLoading = max(w.maxLoading, w.loading)
	w.mu.Unlock()
	time.Sleep(w.loadTime)
	err := permit.Take(ctx)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.loading--
	if err != nil {
		w.denied++
	}

	return err == nil
}

func (w *fakeWork) names() []string {
	names := make([]string, 0, len(w.due))
	for name := range w.due {
		names = append(names, name)
	}
	return names
}

// ended returns when the integration's last check ended.
func (w *fakeWork) ended(name string) time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.lastRan[name]
}

func (w *fakeWork) count() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.ran)
}

// startSweeper runs a sweeper on w until the test ends.
func startSweeper(t *testing.T, w *fakeWork) *sweep.Sweeper {
	t.Helper()
	s := sweep.NewSweeper(w)
	s.RescheduleAll(w.names())
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		s.Run(ctx, ctx)
	}()
	t.Cleanup(func() {
		cancel()
		<-ended
	})

	return s
}

var limits = sweep.Limits{MaxJobs: 16, MaxJobsPerHost: 4, StartJobsWhenDue: true}
