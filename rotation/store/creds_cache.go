package store

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"
)

// credsCache keeps served passwords in the active node's memory, because reading storage costs a third of the throughput. An entry
// is removed before each write, and is not cached again until a write has succeeded. A suspended process may have been replaced
// without knowing it, so the cache is also cleared after a pause between reads.
type credsCache struct {
	mu       sync.RWMutex
	on       bool
	last     time.Time // time of the last read, accurate to readsApart/8
	entries  map[string]IntegrationEntry
	changes  int64          // counts starts and ends of writes, to detect outdated reads
	writing  map[string]int // by name, how many are under way
	doubtful map[string]bool
	doubts   chan struct{} // signals a failed write
}

// start enables the cache.
func (s *credsCache) start() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.on, s.entries = true, map[string]IntegrationEntry{}
	s.changes++
}

// stop clears and disables the cache.
func (s *credsCache) stop() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.on, s.entries = false, nil
	s.changes++
}

// forget clears the cache.
func (s *credsCache) forget() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.on {
		s.entries = map[string]IntegrationEntry{}
	}
	s.changes++
}

// forgetOne removes one entry.
func (s *credsCache) forgetOne(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.entries, name)
	s.changes++
}

// readsApart is the pause between reads that clears the cache. Raft cannot elect another writer in less time.
const readsApart = time.Second

// paused returns the elapsed time by the monotonic or the wall clock, whichever is longer. The monotonic clock may stop during
// sleep.
func paused(last, now time.Time) time.Duration {
	return max(now.Sub(last), now.Round(0).Sub(last.Round(0)).Abs())
}

// awake records a read, and clears the cache if the previous read was too long ago.
func (s *credsCache) awake(now time.Time) {
	s.mu.RLock()
	pause := paused(s.last, now)
	s.mu.RUnlock()
	if pause < readsApart/8 {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.on && paused(s.last, now) >= readsApart {
		s.entries = map[string]IntegrationEntry{}
		s.changes++
	}
	s.last = now
}

// Read returns a cached entry, or loads and caches it. The caller must not modify the entry.
func (s *credsCache) Read(ctx context.Context, name string, load func(context.Context, string) (IntegrationEntry, error)) (IntegrationEntry, error) {
	s.awake(time.Now())
	s.mu.RLock()
	entry, found := s.entries[name]
	before := s.changes
	s.mu.RUnlock()
	if found {
		return entry, nil
	}
	entry, err := load(ctx, name)
	if err != nil {
		return entry, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.on && s.changes == before && s.writing[name] == 0 && !s.doubtful[name] {
		s.entries[name] = entry.onlyServed()
	}
	return entry, nil
}

// onlyServed returns the entry with only the passwords that applications read.
func (e IntegrationEntry) onlyServed() IntegrationEntry {
	kept := e.withoutPassword()
	kept.Password, kept.ProxyPassword = e.Password, e.ProxyPassword
	return kept
}

// write calls do. If key belongs to an integration, that entry is kept out of the cache meanwhile.
func (s *credsCache) write(key string, do func() error) error {
	name, is := strings.CutPrefix(key, integrationPrefix)
	if !is || s == nil {
		return do()
	}
	s.begin(name)
	err := do()
	s.end(name, err == nil)
	return err
}

func (s *credsCache) begin(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.writing == nil {
		s.writing, s.doubtful = map[string]int{}, map[string]bool{}
	}
	delete(s.entries, name)
	s.writing[name]++
	s.changes++
}

func (s *credsCache) end(name string, well bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.changes++
	if s.writing[name]--; s.writing[name] == 0 {
		delete(s.writing, name)
	}
	if well {
		delete(s.doubtful, name)
		return
	}
	s.doubtful[name] = true
	signal(s.doubts)
}

// failedWrites lists the integrations whose last write failed.
func (s *credsCache) failedWrites() []string {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return slices.Sorted(maps.Keys(s.doubtful))
}
