package sweep_test

import (
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/rotation/sweep"
)

func TestSweepWithoutLimitWaitsForRunningJobs(t *testing.T) {
	t.Parallel()
	for limit, want := range map[int]int{0: 2, 1: 1} {
		synctest.Test(t, func(t *testing.T) {
			w := newWork(sweep.Limits{MaxJobs: 2, MaxJobsPerHost: 2, StartJobsWhenDue: true})
			w.latency["pod"] = 5 * time.Second
			w.add("first", "pod", time.Now())
			w.add("second", "pod", time.Now().Add(time.Second))
			s := sweep.NewSweeper(w)
			s.RescheduleAll(w.names())
			go s.Run(t.Context(), t.Context())
			time.Sleep(2 * time.Second)
			<-s.BeginOrJoin(nil, limit).Done()

			if got := w.count(); got != want {
				t.Errorf("limit %d: the sweep ended after %d jobs, want %d", limit, got, want)
			}
		})
	}
}
