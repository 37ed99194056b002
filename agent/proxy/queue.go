package proxy

import (
	"context"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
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

// A requestSendQueue limits how many requests wait to be sent, and how long they wait. Package client decides which request is sent next.
type requestSendQueue struct {
	log              hclog.Logger
	warningLimiter   rate.Sometimes
	waiting          atomic.Int64 // requests that have not been sent
	readyToSendCount atomic.Int64 // waiting requests that need no more of their upload before they can be sent
	inFlightCount    atomic.Int64 // requests with a credential that wait for Oracle's answer
}

func newQueue(log hclog.Logger) *requestSendQueue {
	return &requestSendQueue{log: log, warningLimiter: rate.Sometimes{Interval: 10 * time.Second}}
}

// A queueTicket tracks one request's place in the queue. Only one goroutine at a time uses it.
type queueTicket struct {
	queue                          *requestSendQueue
	cancel                         context.CancelCauseFunc
	queued, readyToSend            bool
	completedWaitDuration          time.Duration // total of the waits that ended before waitingSince
	waitingSince                   time.Time
	slowWaitLogTimer, maxWaitTimer *time.Timer // nil while the request is not waiting, as during its upload
	sentWithoutCredential          atomic.Bool // the request was sent without a credential, and keeps its place until it is answered
}

// admit adds a request to the queue, and calls cancel if it waits too long.
func (q *requestSendQueue) admit(cancel context.CancelCauseFunc) (*queueTicket, error) {
	if q.waiting.Add(1) > maxWaiting {
		q.waiting.Add(-1)
		return nil, q.overloaded(fmt.Sprintf("%d requests are already waiting", maxWaiting))
	}
	return &queueTicket{queue: q, cancel: cancel, queued: true}, nil
}

// overloaded returns the 503 for a request that cannot wait, with advice that fits what the queue is waiting for.
func (q *requestSendQueue) overloaded(problem string) error {
	cause := "earlier requests wait for Oracle: try again later, send fewer at a time, or raise max_in_flight if the integration uses tokens"
	switch {
	case q.readyToSendCount.Load() == 0:
		cause = "other uploads have not finished: try again later, or send fewer large or slow uploads at a time"
	case q.inFlightCount.Load() == 0:
		cause = "the proxy waits for a credential that it can use: try again later, and check the integration's status in Vault"
	}
	return &statusError{http.StatusServiceUnavailable, Failed, problem + ", and Oracle did not process this one, because " + cause}
}

func (q *requestSendQueue) waitTimeoutError() error {
	return q.overloaded("requests have waited for a minute")
}

func (q *requestSendQueue) logSlowWait() {
	q.warningLimiter.Do(func() {
		q.log.Warn("requests are queued behind earlier requests or a rotation", "waiting", q.waiting.Load())
	})
}

func (t *queueTicket) startWaitTimers() {
	t.waitingSince = clock.Monotonic()
	t.slowWaitLogTimer = time.AfterFunc(slowWait-t.completedWaitDuration, t.queue.logSlowWait)
	t.maxWaitTimer = time.AfterFunc(maxWait-t.completedWaitDuration, t.expire)
}

// stopWaitTimers stops counting the request's waiting time. It returns false if maxWait has already passed.
func (t *queueTicket) stopWaitTimers() bool {
	if t.maxWaitTimer == nil {
		return true
	}
	t.slowWaitLogTimer.Stop()
	inTime := t.maxWaitTimer.Stop()
	t.slowWaitLogTimer = nil
	t.maxWaitTimer = nil
	t.completedWaitDuration += time.Since(t.waitingSince)
	return inTime
}

func (t *queueTicket) expire() {
	if t.sentWithoutCredential.Load() {
		t.cancel(errDescriptionTimeout)
		return
	}
	t.cancel(t.queue.waitTimeoutError())
}

// reserve enlarges r to size bytes. The wait for that memory counts towards maxWait.
func (t *queueTicket) reserve(ctx context.Context, r *reservation, size, ceiling int) error {
	if r.tryGrow(size, ceiling) {
		return nil
	}
	t.startWaitTimers()
	defer t.stopWaitTimers()
	return r.grow(ctx, size, ceiling)
}

// markReadyToSend records that enough of the body is buffered to send the request. From then until leaveQueue is called, all time counts towards
// maxWait.
func (t *queueTicket) markReadyToSend() {
	t.readyToSend = true
	t.queue.readyToSendCount.Add(1)
	t.startWaitTimers()
}

// rejoinQueue puts a request back into the queue after it was sent, so that maxWait also limits its wait for a second attempt.
func (t *queueTicket) rejoinQueue() {
	if !t.queued {
		t.queue.waiting.Add(1)
		t.queued = true
		t.completedWaitDuration = 0
		t.markReadyToSend()
	}
}

// leaveQueue removes the request from the queue. It returns false if maxWait has already passed. It may be called twice.
func (t *queueTicket) leaveQueue() bool {
	inTime := t.stopWaitTimers()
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
