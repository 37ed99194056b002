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
	// slowWait is the wait after which the log reports the queue.
	slowWait = 2 * time.Second
	// bufferBudget is the memory for the buffers of all bodies beyond smallBody. One body at a time may use largeBuffer.
	bufferBudget = 6 << 20
)

// A queue bounds the number, the wait and the memory of requests that have not been sent. Package client decides their order.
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

// A ticket is the share of the queue that one request holds. Only that request's goroutine uses it.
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

// acquire waits for n units of s, and holds them until release.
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
