package proxy

import (
	"context"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/sync/semaphore"
	"golang.org/x/time/rate"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

const (
	maxWaiting = 512
	// maxWait is how long a request may wait in total for memory, for a credential and for its turn to be sent. The time of its own upload
	// does not count.
	maxWait = time.Minute
	// slowWait is how long a request may wait in the queue before a warning is logged.
	slowWait = 2 * time.Second
)

// A queue limits how many requests wait to be sent, how long they wait, and how much memory they use. Package client decides which request
// is sent next.
type queue struct {
	log              hclog.Logger
	warningLimiter   rate.Sometimes
	memory           *memoryLimiter
	waiting          atomic.Int64 // requests that have not been sent
	readyToSendCount atomic.Int64 // waiting requests that need no more of their upload before they can be sent
	inFlightCount    atomic.Int64 // requests with a credential that wait for Oracle's answer
}

func newQueue(log hclog.Logger) *queue {
	return &queue{log: log, warningLimiter: rate.Sometimes{Interval: 10 * time.Second}, memory: newMemoryLimiter()}
}

// A ticket tracks one request's place in the queue. Only one goroutine at a time uses it.
type ticket struct {
	queue                     *queue
	cancel                    context.CancelCauseFunc
	queued, readyToSend       bool
	waited                    time.Duration // total of the waits that ended before waitingSince
	waitingSince              time.Time
	warningTimer, expiryTimer *time.Timer // nil while the request is not waiting, as during its upload
	sentWithoutCredential     atomic.Bool // the request was sent without a credential, and keeps its place until it is answered
}

// admit adds a request to the queue, and calls cancel if it waits too long.
func (q *queue) admit(cancel context.CancelCauseFunc) (*ticket, error) {
	if q.waiting.Add(1) > maxWaiting {
		q.waiting.Add(-1)
		return nil, q.overloaded(fmt.Sprintf("%d requests are already waiting", maxWaiting))
	}
	return &ticket{queue: q, cancel: cancel, queued: true}, nil
}

// overloaded returns the 503 for a request that cannot wait, with advice that fits what the queue is waiting for.
func (q *queue) overloaded(problem string) error {
	cause := "earlier requests wait for Oracle: try again later, send fewer at a time, or raise max_in_flight if the integration uses tokens"
	switch {
	case q.readyToSendCount.Load() == 0:
		cause = "other uploads are still on their way: try again later, or send fewer slow uploads at a time"
	case q.inFlightCount.Load() == 0:
		cause = "the proxy waits for a credential that it can use: try again later, and check the integration's status in Vault"
	}
	return &statusError{http.StatusServiceUnavailable, Failed, problem + ", and Oracle did not process this one, because " + cause}
}

func (q *queue) waitedTooLong() error { return q.overloaded("requests have waited for a minute") }

func (q *queue) logSlowWait() {
	q.warningLimiter.Do(func() {
		q.log.Warn("requests are queued behind earlier requests or a rotation", "waiting", q.waiting.Load())
	})
}

func (t *ticket) startTimers() {
	t.waitingSince = clock.Monotonic()
	t.warningTimer = time.AfterFunc(slowWait-t.waited, t.queue.logSlowWait)
	t.expiryTimer = time.AfterFunc(maxWait-t.waited, t.expire)
}

// stopTimers stops counting the request's waiting time. It returns false if maxWait has already passed.
func (t *ticket) stopTimers() bool {
	if t.expiryTimer == nil {
		return true
	}
	t.warningTimer.Stop()
	inTime := t.expiryTimer.Stop()
	t.warningTimer = nil
	t.expiryTimer = nil
	t.waited += time.Since(t.waitingSince)
	return inTime
}

func (t *ticket) expire() {
	if t.sentWithoutCredential.Load() {
		t.cancel(errDescriptionTimeout)
		return
	}
	t.cancel(t.queue.waitedTooLong())
}

// acquire waits for n units of s. The time counts towards maxWait.
func (t *ticket) acquire(ctx context.Context, s *semaphore.Weighted, n int) error {
	if s.TryAcquire(int64(n)) {
		return nil
	}
	t.startTimers()
	defer t.stopTimers()
	return s.Acquire(ctx, int64(n))
}

// markReadyToSend records that enough of the body is buffered to send the request. From then until leave is called, all time counts towards
// maxWait.
func (t *ticket) markReadyToSend() {
	t.readyToSend = true
	t.queue.readyToSendCount.Add(1)
	t.startTimers()
}

// rejoin puts a request back into the queue after it was sent, so that maxWait also limits its wait for a second attempt.
func (t *ticket) rejoin() {
	if !t.queued {
		t.queue.waiting.Add(1)
		t.queued = true
		t.waited = 0
		t.markReadyToSend()
	}
}

// leave removes the request from the queue. It returns false if maxWait has already passed. It may be called twice.
func (t *ticket) leave() bool {
	inTime := t.stopTimers()
	if t.queued {
		t.queue.waiting.Add(-1)
	}
	if t.readyToSend {
		t.queue.readyToSendCount.Add(-1)
	}
	t.queued = false
	t.readyToSend = false
	return inTime
}
