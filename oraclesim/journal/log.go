// Package journal logs and counts the most recent requests to the simulator.
package journal

import (
	"context"
	"fmt"
	"sync"
	"time"
)

// A Log records the requests to a pod and its identity domain. It is safe for concurrent use.
type Log struct {
	now      func() time.Time
	mu       sync.Mutex
	requests Ring[*Request]
	changed  chan struct{} // closed and replaced whenever the log changes
}

// NewLog returns an empty log that calls now for its timestamps.
func NewLog(now func() time.Time) *Log { return &Log{now: now, changed: make(chan struct{})} }

// Request describes one HTTP request to the pod or its identity domain. Connections dropped before TLS are not logged.
type Request struct {
	// Time is when the request arrived, on the pod's clock.
	Time   time.Time `json:"time"`
	Method string    `json:"method"`
	Path   string    `json:"path"`
	// Query is the raw query, without the question mark. It is omitted for token requests, where it might contain a secret.
	Query string `json:"query"`
	// Status is the response status, or zero if no response has been sent.
	Status int `json:"status"`
	// User is the user name from the Basic header, even if no such user exists, or the subject of the access token. At the domain's
	// token endpoint it is a client ID. It is empty for anonymous requests.
	User string `json:"user"`
	// HadPassword is true when a Basic header carried a non-empty password.
	HadPassword bool `json:"had_password"`
	// Multipart reports whether the body was MIME multipart, such as a SOAP message with attachments (MTOM).
	Multipart bool `json:"multipart,omitempty"`
	// Domain is true when the request reached the identity domain and not the pod.
	Domain bool `json:"domain,omitempty"`
	// Client is the ID of the client that owns the request's access token, if the token was valid on arrival.
	Client string `json:"client,omitempty"`
}

// Requests returns the logged requests, oldest first.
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

// AwaitRequest returns the first logged request that satisfies match, waiting if necessary. Tests use it instead of sleeping until a
// request has arrived or has been answered.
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

// Arrive logs a request with the current time, and returns the entry to pass to Answered.
func (l *Log) Arrive(arrived Request) *Request {
	l.mu.Lock()
	defer l.mu.Unlock()
	arrived.Time = l.now()
	l.requests.Add(&arrived)
	l.broadcast()
	return &arrived
}

// Answered records the response status in entry.
func (l *Log) Answered(entry *Request, status int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	entry.Status = status
	l.broadcast()
}

// ForgetRequests clears the log.
func (l *Log) ForgetRequests() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.requests = Ring[*Request]{}
}

// broadcast wakes the callers of AwaitRequest. The caller must hold l.mu.
func (l *Log) broadcast() {
	close(l.changed)
	l.changed = make(chan struct{})
}

// A Counter counts requests, in total and in the current second.
type Counter struct {
	mu       sync.Mutex
	all      int
	second   time.Time
	inSecond int
}

// Add counts one request and returns the number of requests in total and in the current second.
func (c *Counter) Add(now func() time.Time) (all, inSecond int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.all++
	if second := now().Truncate(time.Second); !second.Equal(c.second) {
		c.second = second
		c.inSecond = 0
	}
	c.inSecond++
	return c.all, c.inSecond
}
