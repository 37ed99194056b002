package web

import (
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// maxGatheringAge is how long further scrapes may join a gathering. It is Prometheus's default time limit for a scrape.
const maxGatheringAge = 10 * time.Second

// A sharedGatherer gives overlapping scrapes the same series, so that they are in memory only once. The option CoalesceGather of promhttp
// does that too, but without a limit on their age: as long as stalled scrapes overlap, all other scrapes would get the same old values.
type sharedGatherer struct {
	source prometheus.Gatherer

	mu     sync.Mutex
	latest *gathering // nil once its last scrape has ended
}

// A gathering is one call of Gather, with the number of scrapes that use its result.
type gathering struct {
	result    func() ([]*dto.MetricFamily, error)
	startedAt time.Time
	scrapes   int
}

// Gather implements prometheus.TransactionalGatherer. The caller must not modify the families.
func (s *sharedGatherer) Gather() (families []*dto.MetricFamily, done func(), err error) {
	joined := s.join()
	families, err = joined.result()
	return families, func() { s.leave(joined) }, err
}

func (s *sharedGatherer) join() *gathering {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.latest == nil || time.Since(s.latest.startedAt) >= maxGatheringAge {
		s.latest = &gathering{result: sync.OnceValues(s.source.Gather), startedAt: clock.Monotonic()}
	}
	s.latest.scrapes++
	return s.latest
}

func (s *sharedGatherer) leave(joined *gathering) {
	s.mu.Lock()
	defer s.mu.Unlock()

	joined.scrapes--
	if joined == s.latest && joined.scrapes == 0 {
		s.latest = nil
	}
}
