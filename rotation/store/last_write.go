package store

import (
	"context"
	"sync"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// activeNodeWindow is how long this Vault node is assumed to stay active after a storage write. A failover takes at least as long.
const activeNodeWindow = 5 * time.Second

// RecentWriteProvesActive reports whether this Vault node is known to be active, because the mount has written to storage within
// activeNodeWindow and no write has failed since.
func (s *Store) RecentWriteProvesActive() bool { return s.lastWrite.provesActive(clock.Monotonic()) }

// A lastWriteTracker is a storage that remembers its last successful write.
type lastWriteTracker struct {
	logical.Storage

	mu       sync.Mutex
	beganAt  time.Time // when that write began, from clock.Monotonic; zero after a failed write
	failures int       // the number of failed writes
}

// Put implements logical.Storage.
func (t *lastWriteTracker) Put(ctx context.Context, entry *logical.StorageEntry) error {
	return t.track(func() error { return t.Storage.Put(ctx, entry) })
}

// Delete implements logical.Storage.
func (t *lastWriteTracker) Delete(ctx context.Context, key string) error {
	return t.track(func() error { return t.Storage.Delete(ctx, key) })
}

// track runs write and records its result. The node may be deposed while the answer is on its way, so a write counts from its beginning,
// and not at all if another one has failed meanwhile.
func (t *lastWriteTracker) track(write func() error) error {
	t.mu.Lock()
	failuresBefore := t.failures
	t.mu.Unlock()

	beganAt := clock.Monotonic()
	err := write()

	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case err != nil:
		t.failures++
		t.beganAt = time.Time{}
	case t.failures == failuresBefore:
		t.beganAt = clock.Later(t.beganAt, beganAt)
	}
	return err
}

// provesActive reports whether the last write is recent by both clocks, because the monotonic one stops while the machine is suspended.
func (t *lastWriteTracker) provesActive(now time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return clock.Left(t.beganAt.Add(activeNodeWindow), now) >= 0
}
