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
	mu              sync.RWMutex
	on              bool
	last            time.Time // time of the last read, accurate to maxReadGap/8
	entries         map[string]IntegrationEntry
	changes         int64          // counts starts and ends of writes, to detect outdated reads
	writing         map[string]int // running writes by integration
	lastWriteFailed map[string]bool
	writeFailed     chan struct{} // signals a failed write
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

// maxReadGap is the pause between reads that clears the cache. Raft cannot elect another writer in less time.
const maxReadGap = time.Second

// elapsed returns the elapsed time by the monotonic or the wall clock, whichever is longer. The monotonic clock may stop during
// sleep.
func elapsed(last, now time.Time) time.Duration {
	return max(now.Sub(last), now.Round(0).Sub(last.Round(0)).Abs())
}

// recordRead records a read, and clears the cache if the previous read was too long ago.
func (s *credsCache) recordRead(now time.Time) {
	s.mu.RLock()
	pause := elapsed(s.last, now)
	s.mu.RUnlock()
	if pause < maxReadGap/8 {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.on && elapsed(s.last, now) >= maxReadGap {
		s.entries = map[string]IntegrationEntry{}
		s.changes++
	}
	s.last = now
}

// Read returns a cached entry, or loads and caches it. The caller must not modify the entry.
func (s *credsCache) Read(ctx context.Context, name string, load func(context.Context, string) (IntegrationEntry, error)) (IntegrationEntry, error) {
	s.recordRead(time.Now())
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
	if s.on && s.changes == before && s.writing[name] == 0 && !s.lastWriteFailed[name] {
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
		s.writing, s.lastWriteFailed = map[string]int{}, map[string]bool{}
	}
	delete(s.entries, name)
	s.writing[name]++
	s.changes++
}

func (s *credsCache) end(name string, succeeded bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.changes++
	if s.writing[name]--; s.writing[name] == 0 {
		delete(s.writing, name)
	}
	if succeeded {
		delete(s.lastWriteFailed, name)
		return
	}
	s.lastWriteFailed[name] = true
	signal(s.writeFailed)
}

// failedWrites lists the integrations whose last write failed.
func (s *credsCache) failedWrites() []string {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return slices.Sorted(maps.Keys(s.lastWriteFailed))
}
