package proxy

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/semaphore"
)

const (
	// smallBody is how many bytes of a request body are read without reserving memory. Short requests therefore never wait for memory.
	smallBody = 4 << 10
	// normalBuffer is how many bytes of a body are buffered, for inspection and for a retry after a 401. The rest is streamed.
	normalBuffer = 256 << 10
	// largeBuffer is the size limit, in bytes, for buffering a WSDL, a feed, or a SOAP request whose login may lie beyond normalBuffer.
	largeBuffer = 8 << 20

	// sharedMemory is how many bytes the buffers may take in steps, as their bodies arrive.
	sharedMemory = 3 << 20
	// replayMemory is how many bytes of sent bodies are kept for another attempt: a normal buffer for each request that a token allows.
	replayMemory = 32 * (normalBuffer + 1)
	// streamedReplayMemory is the part of replayMemory that the streamed rest of bodies may fill.
	streamedReplayMemory = 6 << 20
)

// A memoryLimiter limits the bytes that the buffers of all request bodies hold.
//
// A buffer grows in the shared memory, so a slow upload holds little more than it has sent. No buffer waits for shared memory, because
// buffers that are half full would wait for each other forever. If it is used up, a buffer waits until the reserve of its class has room
// for its final size.
//
// A normal buffer that is being sent moves to the kept memory, for which nobody waits. Any other buffer that has been sent stays only
// until another one needs memory.
type memoryLimiter struct {
	shared          *semaphore.Weighted
	normal, large   bufferClass
	replayBytesUsed atomic.Int64

	mu                 sync.Mutex       // taken after the lock of a replay
	reclaimable        map[*replay]bool // sent bodies that hold shared or reserved memory
	waitingBufferCount int              // buffers that lack memory
}

// A bufferClass has the limits for buffers of up to limit bytes.
type bufferClass struct {
	limit          int
	fallbackMemory *semaphore.Weighted
	inspecting     *semaphore.Weighted // inspecting a body may take several times limit, so bodies take turns
}

func newMemoryLimiter() *memoryLimiter {
	class := func(limit, buffers int) bufferClass {
		return bufferClass{limit, semaphore.NewWeighted(int64(buffers * (limit + 1))), semaphore.NewWeighted(1)}
	}
	// The large reserve has room for two buffers, so that one slow upload cannot occupy it.
	return &memoryLimiter{
		shared:      semaphore.NewWeighted(sharedMemory),
		normal:      class(normalBuffer, 16),
		large:       class(largeBuffer, 2),
		reclaimable: map[*replay]bool{},
	}
}

// tryReserveForReplay reserves n bytes of the kept memory, and reports whether that left at most limit bytes in use.
func (m *memoryLimiter) tryReserveForReplay(n, limit int) bool {
	if m.replayBytesUsed.Add(int64(n)) <= int64(limit) {
		return true
	}
	m.replayBytesUsed.Add(-int64(n))
	return false
}

// tryMarkReclaimable notes that r has been sent and can give up its memory. It returns false if a buffer is waiting for memory already.
func (m *memoryLimiter) tryMarkReclaimable(r *replay) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.waitingBufferCount == 0 {
		m.reclaimable[r] = true
	}
	return m.waitingBufferCount == 0
}

// unmarkReclaimable undoes offer.
func (m *memoryLimiter) unmarkReclaimable(r *replay) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.reclaimable, r)
}

// reclaimSentBodies frees the memory that was offered. Further offers fail until done is called.
func (m *memoryLimiter) reclaimSentBodies() (done func()) {
	m.mu.Lock()
	m.waitingBufferCount++
	spare := slices.Collect(maps.Keys(m.reclaimable))
	m.mu.Unlock()

	for _, r := range spare {
		r.freeIfFullySent()
	}

	return func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.waitingBufferCount--
	}
}

// A reservation is the part of the shared memory or of a reserve that one buffer holds.
type reservation struct {
	from      *semaphore.Weighted
	size      int
	freePages func() // not nil if the buffer comes from allocate
}

// grow raises r to size bytes of shared memory. If those are not free, it waits for final bytes of reserve.
func (r *reservation) grow(ctx context.Context, t *ticket, reserve *semaphore.Weighted, size, final int) error {
	m := t.queue.memory
	if size <= r.size || r.growShared(m, size) {
		return nil
	}
	defer m.reclaimSentBodies()()

	if r.growShared(m, size) {
		return nil
	}
	if err := t.acquire(ctx, reserve, final); err != nil {
		return err
	}

	r.shrink(0)
	r.from = reserve
	r.size = final
	return nil
}

func (r *reservation) growShared(m *memoryLimiter, size int) bool {
	held := 0
	if r.from == m.shared {
		held = r.size
	}

	if !m.shared.TryAcquire(int64(size - held)) {
		return false
	}

	r.shrink(held)
	r.from = m.shared
	r.size = size
	return true
}

// shrink gives up all but size bytes.
func (r *reservation) shrink(size int) {
	if size < r.size {
		r.from.Release(int64(r.size - size))
		r.size = size
	}
}

// free gives up everything. The buffer must not be used afterwards.
func (r *reservation) free() {
	if r.freePages != nil {
		r.freePages()
		r.freePages = nil
	}
	r.shrink(0)
}
