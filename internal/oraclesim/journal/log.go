// Package journal keeps the newest requests, and counts them.
package journal

import (
	"context"
	"fmt"
	"sync"
	"time"
)

// Log is what reached a pod and its identity domain. All methods are safe for concurrent use.
type Log struct {
	now      func() time.Time
	mu       sync.Mutex
	requests Ring[*Request]
	changed  chan struct{} // closed and renewed whenever the log changes
}

// NewLog begins a log on the clock of a pod.
func NewLog(now func() time.Time) *Log { return &Log{now: now, changed: make(chan struct{})} }

// Request is one HTTP request that reached the pod or its identity domain. Connections dropped before TLS leave no request.
type Request struct {
	// Time of arrival, on the pod's clock.
	Time   time.Time `json:"time"`
	Method string    `json:"method"`
	Path   string    `json:"path"`
	// Query as sent, without the question mark. That of a request for a token is left out: by mistake it can hold a secret.
	Query string `json:"query"`
	// Status sent; 0 while there is none, and for good when the request was left without an answer.
	Status int `json:"status"`
	// User of the Basic header as sent, known or not, or of an access token for the pod; empty without one. At the domain's
	// token endpoint it is a client.
	User string `json:"user"`
	// HadPassword is true when a Basic header carried a non-empty password.
	HadPassword bool `json:"had_password"`
	// Multipart reports whether the body had MIME parts, as an MTOM message has.
	Multipart bool `json:"multipart,omitempty"`
	// Domain is true when the request reached the identity domain and not the pod.
	Domain bool `json:"domain,omitempty"`
	// Client is the one whose access token the request carried, known to the domain and good at that instant.
	Client string `json:"client,omitempty"`
}

// Requests returns what reached the pod and its identity domain, in the order of arrival.
func (l *Log) Requests() []Request {
	requests, _ := l.requestsAndChange()
	return requests
}

func (l *Log) requestsAndChange() ([]Request, <-chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	var requests []Request
	for _, r := range l.requests.All() {
		requests = append(requests, *r)
	}
	return requests, l.changed
}

// AwaitRequest waits for a request in the log that satisfies match, and returns the first. It is how a test
// learns that a request has arrived, or has been answered (Status), without sleeping.
func (l *Log) AwaitRequest(ctx context.Context, match func(Request) bool) (Request, error) {
	for {
		requests, changed := l.requestsAndChange()
		for _, r := range requests {
			if match(r) {
				return r, nil
			}
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return Request{}, fmt.Errorf("no such request arrived: %w", ctx.Err())
		}
	}
}

// Arrive logs the arrival of a request, at this instant; the entry is later completed by Answered.
func (l *Log) Arrive(arrived Request) *Request {
	l.mu.Lock()
	defer l.mu.Unlock()
	arrived.Time = l.now()
	l.requests.Add(&arrived)
	l.announce()
	return &arrived
}

// Answered notes the status that was sent.
func (l *Log) Answered(entry *Request, status int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	entry.Status = status
	l.announce()
}

// ForgetRequests forgets all requests.
func (l *Log) ForgetRequests() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.requests = Ring[*Request]{}
}

// announce wakes those who wait for the log to change. It needs the lock.
func (l *Log) announce() {
	close(l.changed)
	l.changed = make(chan struct{})
}

// Counter counts requests, in all and within one second.
type Counter struct {
	mu       sync.Mutex
	all      int
	second   time.Time
	inSecond int
}

// Add counts a request of this instant on a clock, and returns both counts.
func (c *Counter) Add(now func() time.Time) (all, inSecond int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.all++
	if second := now().Truncate(time.Second); !second.Equal(c.second) {
		c.second, c.inSecond = second, 0
	}
	c.inSecond++
	return c.all, c.inSecond
}
