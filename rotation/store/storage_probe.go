package store

import (
	"context"
	"errors"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
)

// probeInterval is how often storage is tested while it refuses writes.
const probeInterval = time.Minute

// recordStorageHealth records whether a write to storage failed, so that the status of integrations has a warning while their check results
// cannot be stored. It ignores a write that its caller canceled, because that does not show whether storage works.
func (s *Store) recordStorageHealth(ctx context.Context, key string, err error) {
	failed := StorageFailed(err)
	if err != nil && (!failed || isUnreadable(err) || errors.Is(ctx.Err(), context.Canceled)) {
		return
	}
	s.cache.setWriteResult(key, failed)
	if failed {
		jobs.Signal(s.writeFailed)
	}
}

func (c *Cache) setWriteResult(key string, failed bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.writeFailing != failed {
		c.writeFailing = failed
		c.markChangedForReportLocked(sortedKeys(c.integrations))
	}

	name, isRecord := strings.CutPrefix(key, recordPrefix)
	if !isRecord || c.recordWriteFailed[name] == failed {
		return
	}

	delete(c.recordWriteFailed, name)
	if failed {
		c.recordWriteFailed[name] = true
	}
	c.markChangedForReportLocked([]string{name})
}

func (c *Cache) lastWriteFailed() bool {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.writeFailing
}

// RunStorageProbeLoop tests storage after a failed write, until a write succeeds. Otherwise the status would warn about storage until the next
// check. It returns when ctx ends.
func (s *Store) RunStorageProbeLoop(ctx context.Context) {
	for jobs.AwaitSignal(ctx, s.writeFailed) && clock.Sleep(ctx, probeInterval) {
		if s.cache.lastWriteFailed() {
			s.writeAndDeleteProbeKey(ctx)
		}
		_ = s.flushAuditQueue(ctx) // on failure it signals s.writeFailed, so this loop tries again
	}
}

func (s *Store) writeAndDeleteProbeKey(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, jobs.SaveTimeout)
	defer cancel()
	err := s.disk.put(ctx, probeKey, &storageHeader{})
	if err == nil {
		err = s.disk.delete(ctx, probeKey)
	}
	s.recordStorageHealth(ctx, probeKey, err)
}
