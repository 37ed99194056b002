package sweep_test

import (
	"fmt"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/rotation/sweep"
)

// benchSize is the number of integrations in a large mount.
const benchSize = 10_000

// newBenchQueue returns a sweeper whose integrations become due at intervals of one second from accounttest.Start.
func newBenchQueue(size int) (*sweep.Sweeper, *timetable) {
	work := &timetable{times: map[string]sweep.JobSchedule{}}
	sweeper := sweep.NewSweeper(work)
	for n := range size {
		name := fmt.Sprintf("i-%06d", n)
		work.times[name] = sweep.JobSchedule{Host: fmt.Sprintf("pod-%02d", n%50), DueAt: accounttest.Start.Add(time.Duration(n) * time.Second)}
		sweeper.Reschedule(name)
	}
	return sweeper, work
}

func BenchmarkDueQueue(b *testing.B) {
	sweeper, _ := newBenchQueue(benchSize)
	b.Run("touch", func(b *testing.B) {
		b.ReportAllocs()
		for n := 0; b.Loop(); n++ {
			sweeper.Reschedule(fmt.Sprintf("i-%06d", n%benchSize))
		}
	})

	b.Run("nothing has come up", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			if names := sweeper.Due(accounttest.Start.Add(-time.Second)); len(names) != 0 {
				b.Fatalf("%d names have come up", len(names))
			}
		}
	})

	b.Run("a hundred have come up", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			if names := sweeper.Due(accounttest.Start.Add(99 * time.Second)); len(names) != 100 {
				b.Fatalf("%d names have come up", len(names))
			}
		}
	})
}
