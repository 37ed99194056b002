package sweep_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/rotation/sweep"
)

func TestMissedCheckRunsOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWork(limits)
		w.add("gl", "pod", time.Now().Add(-100*24*time.Hour))
		startSweeper(t, w)
		synctest.Wait()
		if w.count() != 1 {
			t.Fatalf("after a hundred days down it ran %d times", w.count())
		}

		time.Sleep(time.Hour + time.Second)
		if w.count() != 2 {
			t.Errorf("an hour later it had run %d times", w.count())
		}
	})
}

func TestLimitsHoldOverallAndPerHost(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWork(limits)
		for i := range 400 {
			host := fmt.Sprintf("pod%d", i%10)
			w.latency[host] = time.Second
			w.add(fmt.Sprintf("i%d", i), host, time.Now())
		}

		startSweeper(t, w)
		began := time.Now()
		time.Sleep(30 * time.Minute)
		w.mu.Lock()
		defer w.mu.Unlock()
		if len(w.ran) != 400 || w.maxTotal != 16 {
			t.Errorf("%d ran, at most %d at once", len(w.ran), w.maxTotal)
		}
		for host, most := range w.maxPerHost {
			if most > 4 {
				t.Errorf("%s had %d at once", host, most)
			}
		}

		var last time.Time
		for _, at := range w.lastRan {
			if at.After(last) {
				last = at
			}
		}

		if took := last.Sub(began); took > 26*time.Second { // 25 s, or one more if the last checks belong to too few pods
			t.Errorf("400 checks of a second took %v with 16 workers", took)
		}
	})
}

// A check gives up its permit once it has the answer, so that storing does not keep the pods idle. If storage is slow, the number
// of checks that are storing stays limited.
func TestStoringNeedsNoPermit(t *testing.T) {
	t.Parallel()
	for stores, want := range map[time.Duration]time.Duration{
		time.Second:      26 * time.Second,
		10 * time.Second: 13 * 11 * time.Second,
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newWork(limits)
			w.storeTime, w.period = stores, 24*time.Hour

			for i := range 400 {
				host := fmt.Sprintf("pod%d", i%10)
				w.latency[host] = time.Second
				w.add(fmt.Sprintf("i%d", i), host, time.Now())
			}

			startSweeper(t, w)
			began := time.Now()
			time.Sleep(time.Hour)
			w.mu.Lock()
			defer w.mu.Unlock()
			if w.maxTotal != 16 || w.maxStoring > 2*16 || len(w.ran) != 400 {
				t.Errorf("%d ran, %d asked at once, and %d stored", len(w.ran), w.maxTotal, w.maxStoring)
			}
			for host, most := range w.maxPerHost {
				if most > 4 {
					t.Errorf("%s was asked %d times at once", host, most)
				}
			}

			var last time.Time
			for _, at := range w.lastRan {
				last = maxTime(last, at)
			}

			if took := last.Sub(began); took > want {
				t.Errorf("400 checks of a second, each stored in %v, took %v, want at most %v", stores, took, want)
			}
		})
	}
}

func maxTime(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

func TestHungPodDelaysNoOtherPod(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWork(limits)
		w.latency["hung"], w.latency["good"] = 36*time.Second, time.Second
		for i := range 100 {
			w.add(fmt.Sprintf("a-hung%d", i), "hung", time.Now().Add(-time.Hour))
		}

		began := time.Now().Add(10 * time.Second) // by then the hung pod holds all the permits that it may
		for i := range 4 {
			w.add(fmt.Sprintf("good%d", i), "good", began)
		}

		startSweeper(t, w)
		time.Sleep(10 * time.Minute)
		for i := range 4 {
			if took := w.ended(fmt.Sprintf("good%d", i)).Sub(began); took != time.Second {
				t.Errorf("a check of the good pod ended after %v", took)
			}
		}
	})
}

func TestStorageFailureCausesNoBusyLoop(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWork(limits)
		w.storeFails = true
		w.add("gl", "pod", time.Now())
		startSweeper(t, w)
		time.Sleep(10*time.Minute + time.Second)
		if n := w.count(); n < 9 || n > 11 {
			t.Errorf("in ten minutes it ran %d times", n)
		}
	})
}

func TestUnsavedStateDoesNotDelayNextJob(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWork(limits)
		w.unsaved, w.period = true, 5*time.Second
		w.add("gl", "pod", time.Now())
		startSweeper(t, w)
		time.Sleep(11 * time.Second)
		if n := w.count(); n != 3 {
			t.Errorf("the job ran %d times, want 3: at once, and after 5 and 10 seconds", n)
		}
	})
}

func TestRequestedSweep(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		off := limits
		off.StartJobsWhenDue = false
		w := newWork(off)
		w.latency["pod"] = time.Second

		var plan []sweep.Result
		for i := range 10 {
			name := fmt.Sprintf("i%d", i)
			w.add(name, "pod", time.Now())
			plan = append(plan, sweep.Result{Name: name, Action: account.ActionCheck})
		}

		plan = append(plan, sweep.Result{Name: "held", Action: account.ActionSkip, Reason: "held"})
		s := startSweeper(t, w)
		time.Sleep(time.Minute)
		if w.count() != 0 {
			t.Fatalf("with the automated sweep off %d ran", w.count())
		}

		first := s.BeginOrJoin(plan, 3)
		<-first.Done()
		counts := first.Progress()
		counts.Results = nil
		if diff := cmp.Diff(sweep.Progress{Due: 3, Checked: 3, Skipped: 1}, counts); diff != "" {
			t.Errorf("progress with a limit (-want +got):\n%s", diff)
		}

		second := s.BeginOrJoin(plan, 0)
		time.Sleep(time.Second / 2)
		if joined := s.BeginOrJoin(plan, 0); joined != second {
			t.Error("a second call did not join the running sweep")
		}
		if p := second.Progress(); p.Remaining == 0 {
			t.Errorf("under way: %+v", p)
		}

		<-second.Done()
		if w.count() != 10 {
			t.Errorf("%d ran in all; what is not due must not run again", w.count())
		}
	})
}

func TestDeletedIntegrationIsNotChecked(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWork(limits)
		w.add("gl", "pod", time.Now().Add(time.Hour))
		s := startSweeper(t, w)
		synctest.Wait()
		w.mu.Lock()
		delete(w.due, "gl")
		w.mu.Unlock()

		s.Reschedule("gl")
		time.Sleep(3 * time.Hour)
		if w.count() != 0 {
			t.Errorf("it was checked %d times after its end", w.count())
		}
	})
}

func TestBacklogReportsLag(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		off := limits
		off.StartJobsWhenDue = false
		w := newWork(off)
		w.add("gl", "pod", time.Now())
		w.add("ap", "pod", time.Now().Add(time.Hour))
		s := startSweeper(t, w)
		time.Sleep(10 * time.Minute)

		if due, lag := s.Backlog(time.Now()); due != 1 || lag != 10*time.Minute {
			t.Errorf("%d due, %v behind", due, lag)
		}
	})
}
