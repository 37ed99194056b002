package sweep_test

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/rotation/sweep"
)

// newFleet returns size integrations that are due now, on ten pods that take a second for each check.
func newFleet(size int) *fakeWork {
	w := newWork(limits)
	w.period = 24 * time.Hour
	for i := range size {
		host := fmt.Sprintf("pod%d", i%10)
		w.latency[host] = time.Second
		w.add(fmt.Sprintf("i%d", i), host, time.Now())
	}
	return w
}

// Preparing a check puts no load on a pod, so it needs no permit. While all permits are taken, the next checks prepare.
func TestPreparingNeedsNoPermit(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newFleet(400)
		w.loadTime, w.storeTime = 200*time.Millisecond, 200*time.Millisecond
		began := time.Now()
		startSweeper(t, w)
		time.Sleep(time.Hour)
		synctest.Wait()

		var last time.Time
		for name := range w.lastRan {
			if at := w.ended(name); at.After(last) {
				last = at
			}
		}

		if took, most := last.Sub(began), 27*time.Second; took > most { // the pods alone take 25 s
			t.Errorf("it took %v, want at most %v", took, most)
		}
		if len(w.ran) != 400 {
			t.Errorf("jobs run = %d, want 400", len(w.ran))
		}
		if w.maxTotal != 16 {
			t.Errorf("jobs asking a pod at once = %d, want 16", w.maxTotal)
		}
		if most := 2 * 16; w.maxLoading > most {
			t.Errorf("jobs preparing at once = %d, want at most %d", w.maxLoading, most)
		}
		if w.denied != 0 {
			t.Errorf("permits denied = %d, want 0", w.denied)
		}
	})
}

// A prepared check has already charged its login. If no permit becomes free, it gives up soon, and no other check prepares.
func TestNoCheckPreparesWhilePermitsAreStuck(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newFleet(4000)
		w.loadTime, w.limits = 10*time.Millisecond, sweep.Limits{MaxJobs: 64, MaxJobsPerHost: 16, StartJobsWhenDue: true}
		startSweeper(t, w)
		time.Sleep(10*time.Second + 500*time.Millisecond)
		w.setLatency(10 * time.Minute)
		time.Sleep(7 * time.Second)

		inVain := w.deniedCount()
		if inVain == 0 || inVain > 16 {
			t.Errorf("%d waited for a permit and got none", inVain)
		}

		time.Sleep(9 * time.Minute)
		if more := w.deniedCount() - inVain; more != 0 {
			t.Errorf("%d more got ready while every permit was taken for minutes", more)
		}

		w.setLatency(time.Second)
		time.Sleep(time.Minute)
		w.mu.Lock()
		before := w.maxTotal
		w.maxTotal = 0
		w.mu.Unlock()
		time.Sleep(10 * time.Second)
		w.mu.Lock()
		defer w.mu.Unlock()

		if before != 64 || w.maxTotal != 64 {
			t.Errorf("%d asked at once, and %d when the pods answered again", before, w.maxTotal)
		}
	})
}

// setLatency sets how long all pods take to answer from now on.
func (w *fakeWork) setLatency(takes time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for host := range w.latency {
		w.latency[host] = takes
	}
}

// deniedCount returns how many checks got no permit.
func (w *fakeWork) deniedCount() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.denied
}

// A lower limit also applies to the checks that are already waiting for a permit. Those that have given up must not be counted.
func TestLowerLimitAppliesAtOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newFleet(2000)
		w.loadTime, w.storeTime = 10*time.Millisecond, 10*time.Millisecond
		for i := range 10 { // so that the checks do not all end at the same instant
			w.latency[fmt.Sprintf("pod%d", i)] = time.Second + time.Duration(i)*50*time.Millisecond
		}

		startSweeper(t, w)
		time.Sleep(20 * time.Second)
		w.mu.Lock()
		w.limits.MaxJobs = 4
		w.mu.Unlock()
		time.Sleep(10 * time.Second)
		w.mu.Lock()
		defer w.mu.Unlock()

		if w.maxTotal != 16 || w.total > 4 || w.loading > 16 {
			t.Errorf("%d ask at once, and %d get ready, after 16 became 4", w.total, w.loading)
		}
	})
}

// A pod that hangs gets one permit. Once it answers again, it gets its full share and no more.
func TestHungPodGetsOnePermit(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWork(limits)
		w.latency["pod"] = 20 * time.Second
		for i := range 400 {
			w.add(fmt.Sprintf("i%d", i), "pod", time.Now())
		}

		startSweeper(t, w)
		now := func() int {
			w.mu.Lock()
			defer w.mu.Unlock()
			return w.running["pod"]
		}

		time.Sleep(10 * time.Second)
		if n := now(); n != limits.MaxJobsPerHost {
			t.Errorf("at first %d ask it", n)
		}

		time.Sleep(20 * time.Second)
		if n := now(); n != 1 {
			t.Errorf("once it hangs %d ask it", n)
		}

		w.mu.Lock()
		w.latency["pod"] = 2 * time.Second
		w.mu.Unlock()
		time.Sleep(25 * time.Second)

		if n := now(); n != limits.MaxJobsPerHost {
			t.Errorf("when it answers again %d ask it", n)
		}
	})
}

// Work that sends no request takes no permit, and does not affect the pod's share.
func TestWorkWithoutRequestsTakesNoPermit(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := &idleWork{fakeWork: newFleet(2000)}
		s := sweep.NewSweeper(w)
		s.RescheduleAll(w.names())
		ctx, cancel := context.WithCancel(t.Context())
		go s.Run(ctx, ctx)
		time.Sleep(time.Minute)
		synctest.Wait()
		if len(w.ran) != 2000 || w.maxTotal != 0 {
			t.Errorf("%d ran, and %d asked", len(w.ran), w.maxTotal)
		}

		cancel()
		synctest.Wait()
	})
}

// idleWork is work that sends no requests.
type idleWork struct{ *fakeWork }

func (w *idleWork) RunJob(_ context.Context, name string, _ sweep.Permit) sweep.Result {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.ran = append(w.ran, name)
	w.due[name] = time.Now().Add(w.period)
	return sweep.Result{Name: name, Action: account.ActionSkip}
}

// When the mount is taken down, no prepared check starts its login, because the login would be cancelled midway.
func TestNoPermitAfterShutdown(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newFleet(400)
		w.loadTime = 200 * time.Millisecond
		s := sweep.NewSweeper(w)
		s.RescheduleAll(w.names())
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan struct{})
		go func() {
			defer close(ended)
			s.Run(ctx, t.Context())
		}()

		time.Sleep(5 * time.Second)
		w.mu.Lock()
		done, asking, ready := len(w.ran), w.total, w.loading
		w.mu.Unlock()
		if asking != 16 || ready == 0 {
			t.Fatalf("%d ask, and %d are ready", asking, ready)
		}

		stop()
		began := time.Now()
		<-ended
		if more := len(w.ran) - done; more != asking || w.deniedCount() != ready {
			t.Errorf("%d ended their logins, of %d that asked; %d of %d that were ready gave up", more, asking, w.deniedCount(), ready)
		}
		if took := time.Since(began); took > time.Second {
			t.Errorf("it took %v", took)
		}
	})
}
