package proxy

import (
	"context"
	"sync"
)

// Sizes of one body, in bytes.
const (
	// smallBody is how much of a request body is read without a reservation, so that most requests never wait for memory.
	smallBody = 4 << 10
	// shortBody is the size up to which a body of unknown length is taken for a short one. It is also how much of a response is searched
	// for the password or a session ID.
	shortBody = 64 << 10
	// normalBuffer is how much of a request body is searched for a login, unless the login may come later.
	normalBuffer = 256 << 10
	// repeatLimit is the size of the longest request body that is kept, to be sent again after a 401.
	repeatLimit = 1 << 20
	// largeBuffer is the size limit for a WSDL, a feed, or a SOAP request whose login may lie beyond normalBuffer.
	largeBuffer = 8 << 20
)

// Sizes of a request's line and headers together, in bytes.
const (
	smallHeader = 8 << 10 // needs no reservation
	maxHeader   = 64 << 10
)

// A reservation may grow only while the bytes in use stay within its ceiling. Long uploads therefore leave room for the longest response,
// both leave room for short bodies, and all leave room for headers, which cannot wait.
const (
	longBodyCeiling  = 32 * (repeatLimit + 1) // by default, package client sends 32 requests at a time with a token
	responseCeiling  = 42 << 20
	shortBodyCeiling = 44 << 20
	headerCeiling    = 46 << 20
)

// A memoryBudget limits the bytes that one proxy holds for headers, request bodies and XML responses.
//
// Whatever fits is granted at once, even if others wait. A semaphore would serve them in order, so that one long body held up all short ones.
//
// A body of unknown length grows in steps, and half-read bodies could fill the budget and wait for each other. So one reservation at a time
// may overdraw the budget, by at most largeBuffer. It never waits, and frees its memory for the next.
type memoryBudget struct {
	mu        sync.Mutex
	used      int           // the sum of all reservations but the overdraft
	overdraft *reservation  // nil if the budget is not overdrawn
	freed     chan struct{} // closed when memory is freed; nil while nobody waits

	// Parsing takes several times the size of a text, so one short and one long text are parsed at a time.
	parsingShort, parsingLong sync.Mutex
}

// parsingLock returns the lock to hold while a text of up to size bytes is decompressed and parsed.
func (m *memoryBudget) parsingLock(size int) *sync.Mutex {
	if size <= normalBuffer {
		return &m.parsingShort
	}
	return &m.parsingLong
}

// A reservation is the part of a budget that one buffer holds.
type reservation struct {
	budget *memoryBudget
	size   int // guarded by budget.mu
}

// tryGrow enlarges r to size bytes if that fits within ceiling, and reports whether it did.
func (r *reservation) tryGrow(size, ceiling int) bool {
	r.budget.mu.Lock()
	defer r.budget.mu.Unlock()
	return r.tryGrowLocked(size, ceiling)
}

func (r *reservation) tryGrowLocked(size, ceiling int) bool {
	m := r.budget
	if m.overdraft != r {
		if m.used-r.size+size > ceiling {
			return false
		}
		m.used += size - r.size
	}
	r.size = size
	return true
}

// grow enlarges r to size bytes. It waits until that fits within ceiling, or until r may overdraw the budget.
func (r *reservation) grow(ctx context.Context, size, ceiling int) error {
	m := r.budget
	m.mu.Lock()
	defer m.mu.Unlock()

	for !r.tryGrowLocked(size, ceiling) {
		if m.overdraft == nil {
			m.overdraft = r
			m.freeLocked(r.size)
			continue
		}

		if m.freed == nil {
			m.freed = make(chan struct{})
		}
		freed := m.freed

		m.mu.Unlock()
		select {
		case <-freed:
		case <-ctx.Done():
		}
		m.mu.Lock()

		if ctx.Err() != nil {
			return ctx.Err()
		}
	}
	return nil
}

// shrink frees all but size bytes of r.
func (r *reservation) shrink(size int) {
	m := r.budget
	m.mu.Lock()
	defer m.mu.Unlock()

	if size >= r.size {
		return
	}
	freed := r.size - size
	r.size = size
	if m.overdraft == r {
		freed = 0
	}
	m.freeLocked(freed)

	// End the overdraft as soon as possible, because its request may wait for Oracle for hours.
	if o := m.overdraft; o != nil && (o.size == 0 || m.used+o.size <= longBodyCeiling) {
		m.used += o.size
		m.overdraft = nil
	}
}

// freeLocked takes n bytes out of use, and wakes all who wait.
func (m *memoryBudget) freeLocked(n int) {
	m.used -= n
	if m.freed != nil {
		close(m.freed)
		m.freed = nil
	}
}
