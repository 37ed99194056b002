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

	// sharedMemory is the size in bytes of the pool from which all buffers reserve memory step by step, as their bodies arrive.
	sharedMemory = 3 << 20
	// replayMemory is how many bytes of sent bodies are kept for another attempt. It has room for 32 normal buffers, because package client
	// by default sends 32 requests at a time with a token.
	replayMemory = 32 * (normalBuffer + 1)
	// streamedReplayMemory is how much of replayMemory may be in use for a body to keep its streamed bytes, which follow its buffered
	// beginning.
	streamedReplayMemory = 6 << 20
)

// A memoryLimiter limits the bytes that the buffers of all request bodies hold.
//
// A buffer grows step by step in the shared memory, so a slow upload holds little more than it has sent. No buffer waits for shared memory,
// because half-full buffers would deadlock waiting for each other. If the shared memory is used up, a buffer waits until the fallback
// memory of its class has room for its final size.
//
// When a normal buffer is sent, it is counted against replayMemory instead, if there is room. No request ever waits for that memory. Any
// other buffer that has been sent is kept for a retry only until another buffer needs memory.
type memoryLimiter struct {
	shared          *semaphore.Weighted
	normal, large   bufferSizeClass
	replayBytesUsed atomic.Int64

	mu                 sync.Mutex       // taken after the lock of a replay
	reclaimable        map[*replay]bool // sent bodies whose shared or fallback memory may be freed
	waitingBufferCount int              // number of buffers that are waiting for memory
}

// A bufferSizeClass holds the semaphores that are shared by all buffers with one size limit, normalBuffer or largeBuffer.
type bufferSizeClass struct {
	maxBytesPerBuffer int
	fallbackMemory    *semaphore.Weighted
	inspectionLock    *semaphore.Weighted // lets one body be inspected at a time, since that may take several times maxBytesPerBuffer
}

func newMemoryLimiter() *memoryLimiter {
	class := func(limit, buffers int) bufferSizeClass {
		return bufferSizeClass{limit, semaphore.NewWeighted(int64(buffers * (limit + 1))), semaphore.NewWeighted(1)}
	}
	// The fallback memory of the large class has room for two buffers, so that one slow upload cannot occupy all of it.
	return &memoryLimiter{
		shared:      semaphore.NewWeighted(sharedMemory),
		normal:      class(normalBuffer, 16),
		large:       class(largeBuffer, 2),
		reclaimable: map[*replay]bool{},
	}
}

// tryReserveForReplay reserves n bytes of replayMemory, and reports whether it did. It fails if more than limit bytes would be in use.
func (m *memoryLimiter) tryReserveForReplay(n, limit int) bool {
	if m.replayBytesUsed.Add(int64(n)) <= int64(limit) {
		return true
	}
	m.replayBytesUsed.Add(-int64(n))
	return false
}

// tryMarkReclaimable records that r has been sent, so that its memory may be freed when another buffer needs it. If a buffer is already
// waiting for memory, it records nothing and returns false.
func (m *memoryLimiter) tryMarkReclaimable(r *replay) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.waitingBufferCount == 0 {
		m.reclaimable[r] = true
	}
	return m.waitingBufferCount == 0
}

// unmarkReclaimable removes r from the sent bodies whose memory may be freed for other buffers.
func (m *memoryLimiter) unmarkReclaimable(r *replay) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.reclaimable, r)
}

// reclaimSentBodies frees the memory of the sent bodies that are marked as reclaimable. Until done is called, the caller counts as waiting
// for memory, so tryMarkReclaimable fails.
func (m *memoryLimiter) reclaimSentBodies() (done func()) {
	m.mu.Lock()
	m.waitingBufferCount++
	sent := slices.Collect(maps.Keys(m.reclaimable))
	m.mu.Unlock()

	for _, r := range sent {
		r.freeIfFullySent()
	}

	return func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.waitingBufferCount--
	}
}

// A memoryReservation is the amount of shared or fallback memory that one buffer holds.
type memoryReservation struct {
	from      *semaphore.Weighted
	size      int
	freePages func() // not nil if the buffer comes from allocateOffHeap
}

// grow enlarges r to size bytes of shared memory. If that much is not free, even after reclaiming sent bodies, grow waits for final bytes
// of the fallback memory instead.
func (r *memoryReservation) grow(ctx context.Context, t *queueTicket, fallback *semaphore.Weighted, size, final int) error {
	m := t.queue.memory
	if size <= r.size || r.growShared(m, size) {
		return nil
	}
	defer m.reclaimSentBodies()()

	if r.growShared(m, size) {
		return nil
	}
	if err := t.acquire(ctx, fallback, final); err != nil {
		return err
	}

	r.shrink(0)
	r.from = fallback
	r.size = final
	return nil
}

func (r *memoryReservation) growShared(m *memoryLimiter, size int) bool {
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

// shrink releases all but size bytes of the reservation.
func (r *memoryReservation) shrink(size int) {
	if size < r.size {
		r.from.Release(int64(r.size - size))
		r.size = size
	}
}

// free releases the whole reservation and any pages from allocateOffHeap. The buffer must not be used afterwards.
func (r *memoryReservation) free() {
	if r.freePages != nil {
		r.freePages()
		r.freePages = nil
	}
	r.shrink(0)
}
