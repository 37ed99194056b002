package proxy

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/sync/semaphore"
	"golang.org/x/time/rate"
)

const (
	maxWaiting = 512
	maxWait    = time.Minute
	// slowWait is how long a request may wait in the queue before a warning is logged.
	slowWait = 2 * time.Second
	// bufferBudget is the memory, in bytes, shared by the buffers of all request bodies longer than smallBody. On top of this budget, one
	// request at a time may buffer up to largeBuffer bytes.
	bufferBudget = 6 << 20
)

// A queue limits how many requests wait to be sent, how long they wait, and how much memory they use. Package client decides which request
// is sent next.
type queue struct {
	log     hclog.Logger
	logged  rate.Sometimes
	waiting atomic.Int64
	buffers *semaphore.Weighted
	large   *semaphore.Weighted
}

func newQueue(log hclog.Logger) *queue {
	return &queue{log: log, logged: rate.Sometimes{Interval: 10 * time.Second}, buffers: semaphore.NewWeighted(bufferBudget), large: semaphore.NewWeighted(1)}
}

// A ticket tracks one request's place in the queue and its reserved memory. Only that request's goroutine uses it.
type ticket struct {
	queue         *queue
	slow, expired *time.Timer // nil once the request has left the queue
	releases      []func()
}

// admit adds a request to the queue, and calls cancel if it waits too long.
func (q *queue) admit(cancel context.CancelCauseFunc) (*ticket, error) {
	if q.waiting.Add(1) > maxWaiting {
		q.waiting.Add(-1)
		return nil, errQueueFull
	}
	return &ticket{queue: q, slow: time.AfterFunc(slowWait, q.report), expired: time.AfterFunc(maxWait, func() { cancel(errWaitedTooLong) })}, nil
}

func (q *queue) report() {
	q.logged.Do(func() {
		q.log.Warn("requests are waiting for earlier ones, for their own upload or for a rotation", "waiting", q.waiting.Load())
	})
}

// acquire waits for n units of s, and holds them until t.release is called.
func (t *ticket) acquire(ctx context.Context, s *semaphore.Weighted, n int) error {
	err := s.Acquire(ctx, int64(n))
	if err == nil {
		t.releases = append(t.releases, func() { s.Release(int64(n)) })
	}
	return err
}

// leave removes the request from the queue. It returns false if maxWait has already passed.
func (t *ticket) leave() bool {
	if t.expired == nil {
		return true
	}
	t.queue.waiting.Add(-1)
	t.slow.Stop()
	inTime := t.expired.Stop()
	t.slow, t.expired = nil, nil
	return inTime
}

// release gives up everything that the ticket holds. It may be called twice.
func (t *ticket) release() {
	t.leave()
	for _, release := range t.releases {
		release()
	}
	t.releases = nil
}
