package oracle_test

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// If a reused connection breaks before the response, net/http repeats a GET by itself. That would be an uncounted second login,
// so no connection may be reused. The server here keeps connections open as long as the client does.
func TestNoHiddenResend(t *testing.T) {
	t.Parallel()
	var requests atomic.Int64
	p := startServer(t, func(w http.ResponseWriter, r *http.Request) {
		if requests.Add(1) == 2 {
			hijacked("")(w, r)
			return
		}
		body(200, "application/json", envelope)(w, r)
	})

	client := newClient(t)
	if got := ask(within(t, patience), client, p.endpoint, login()); got.Outcome != oracle.OK {
		t.Fatalf("first answer = %+v", got)
	}
	wantAnswer(t, ask(within(t, patience), client, p.endpoint, login()),
		oracle.Answer{Outcome: oracle.NoConnection, Delivery: oracle.Unanswered, Detail: "EOF"})
	if requests.Load() != 2 {
		t.Errorf("%d requests arrived, want 2: net/http sent one by itself", requests.Load())
	}
}

// HTTP/2 reuses connections and has its own retry rules, so the client must not use it even if the server offers it.
func TestEachRequestHasItsOwnConnection(t *testing.T) {
	t.Parallel()
	var connections atomic.Int64
	p := startServer(t, body(200, "application/json", envelope), func(s *httptest.Server) {
		s.EnableHTTP2 = true
		s.Config.ConnState = func(_ net.Conn, state http.ConnState) {
			if state == http.StateNew {
				connections.Add(1)
			}
		}
	})

	client := newClient(t)
	const n = 3
	for range n {
		if got := ask(within(t, patience), client, p.endpoint, login()); got.Outcome != oracle.OK {
			t.Fatalf("answer = %+v", got)
		}
	}
	if connections.Load() != n {
		t.Errorf("%d connections for %d requests", connections.Load(), n)
	}
	for _, r := range p.requests() {
		if r.ProtoMajor != 1 || !r.Close {
			t.Errorf("request with protocol %s, close %v", r.Proto, r.Close)
		}
	}
}

// A redirect is returned as the answer. Following it could send the password elsewhere.
func TestRedirectsAreNotFollowed(t *testing.T) {
	t.Parallel()
	for _, status := range []int{300, 301, 302, 303, 307, 308} {
		for _, place := range []string{"elsewhere", "here"} {
			t.Run(fmt.Sprintf("%d %s", status, place), func(t *testing.T) {
				t.Parallel()
				other := startServer(t, body(200, "application/json", envelope))
				p := startServer(t, func(w http.ResponseWriter, r *http.Request) {
					target := other.endpoint.ServerURL + r.RequestURI
					if place == "here" {
						target = "/fscmRestApi/resources/latest/ledgersLOV"
					}
					http.Redirect(w, r, target, status)
				})

				p.endpoint.CACert += other.endpoint.CACert // so that following the redirect would succeed
				wantAnswer(t, ask(within(t, patience), newClient(t), p.endpoint, login()), oracle.Answer{
					Outcome: oracle.UnexpectedContent, Delivery: oracle.Answered, HTTPStatus: status, Detail: "redirect, which the engine does not follow",
				})
				if n := len(other.requests()); n != 0 {
					t.Errorf("%d requests went where the redirect points", n)
				}
				if n := len(p.requests()); n != 1 {
					t.Errorf("%d requests reached the pod, want 1", n)
				}
			})
		}
	}
}

func TestProbeRequestFormat(t *testing.T) {
	t.Parallel()
	p := startServer(t, body(200, "application/json", envelope))

	// Oracle answers 401 to a Basic header that is wrapped or uses the URL alphabet of base64.
	long := oracle.Login{Username: strings.Repeat("u", 200), Password: secret.New(awkward)}
	ask(within(t, patience), newClient(t), p.endpoint, long)
	newClient(t).Ping(within(t, patience), p.endpoint)

	requests := p.requests()
	if len(requests) != 2 {
		t.Fatalf("%d requests, want 2", len(requests))
	}
	if header, found := requests[1].Header["Authorization"]; found {
		t.Errorf("a ping carries %q", header)
	}

	r := requests[0]
	if name, word, ok := r.BasicAuth(); !ok || name != long.Username || word != awkward {
		t.Errorf("Basic header of %q with %q, %v", name, word, ok)
	}
	if r.Method != http.MethodGet || r.RequestURI != oracle.ResourcesPath+ledgers || r.ContentLength != 0 {
		t.Errorf("%s %s with %d bytes", r.Method, r.RequestURI, r.ContentLength)
	}
	if !strings.Contains(r.Header.Get("Accept"), "application/vnd.oracle.adf.error+json") || r.Header.Get("Cookie") != "" {
		t.Errorf("header = %v", r.Header)
	}
}

// A traceHook returns a trace that calls stop at one point of a request.
type traceHook func(stop func()) *httptrace.ClientTrace

func beforeTLS(stop func()) *httptrace.ClientTrace {
	return &httptrace.ClientTrace{TLSHandshakeStart: stop}
}

func beforeRequest(stop func()) *httptrace.ClientTrace {
	return &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { stop() }}
}

// sendSuspended calls send with a context whose request blocks at hook until its deadline has passed, as in a process that is
// suspended. Such a process may resume before its timers fire, so the context is cancelled only if timely is true.
func sendSuspended(t *testing.T, hook traceHook, timely bool, send func(context.Context)) {
	t.Helper()
	withShortestTimeout(t, func(timeout time.Duration) bool {
		ctx := within(t, timeout)
		deadline, _ := ctx.Deadline()
		if !timely {
			ctx = lateContext{Context: t.Context(), deadline: deadline}
		}
		var stopped atomic.Bool
		send(httptrace.WithClientTrace(ctx, hook(func() {
			stopped.Store(true)
			time.Sleep(time.Until(deadline) + time.Millisecond)
		})))
		return stopped.Load()
	})
}

func TestNothingIsWrittenAfterDeadline(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		hook   traceHook
		timely bool // whether the context's own timer fires
	}{
		"stopped before TLS":                                  {beforeTLS, false},
		"stopped before the request":                          {beforeRequest, false},
		"stopped before the request, with a timer that fires": {beforeRequest, true},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := startServer(t, body(200, "application/json", envelope))
			p.endpoint.MaxRequestRetries = 5
			var got oracle.Answer
			sendSuspended(t, test.hook, test.timely, func(ctx context.Context) {
				got = ask(ctx, newClient(t), p.endpoint, login())
			})

			// After the handshake, the request may also count as unanswered: net/http reports either the failed write or the
			// closed connection, whichever it sees first.
			if got.Delivery == oracle.Answered || (strings.HasSuffix(name, "TLS") && got.Delivery != oracle.NotSent) {
				t.Errorf("answer = %+v", got)
			}
			if n := len(p.requests()); n != 0 {
				t.Errorf("%d requests arrived after their deadline", n)
			}
		})
	}
}

// A lateContext has a deadline, but is not cancelled when it passes.
type lateContext struct {
	context.Context
	deadline time.Time
}

func (c lateContext) Deadline() (time.Time, bool) { return c.deadline, true }

func TestDeadlineConnRefusesLateWrites(t *testing.T) {
	t.Parallel()
	near, far := net.Pipe()
	defer near.Close()
	defer far.Close()
	must(t, near.SetDeadline(time.Now().Add(patience))) // otherwise a write without a reader would block forever
	lines := make(chan string, 1)
	go func() {
		line, _ := bufio.NewReader(far).ReadString('\n')
		lines <- line
	}()

	for name, deadline := range map[string]time.Time{
		"past": time.Now().Add(-time.Nanosecond), "past, without a monotonic clock": time.Now().Round(0).Add(-time.Second),
	} {
		n, err := oracle.DeadlineConn(near, deadline).Write([]byte("late\n"))
		if n != 0 || err != oracle.ErrTooLate { //nolint:errorlint // Write does not wrap it
			t.Errorf("%s: wrote %d bytes with %v", name, n, err)
		}
	}

	if _, err := oracle.DeadlineConn(near, time.Now().Add(time.Hour)).Write([]byte("in ")); err != nil {
		t.Error(err)
	}
	if _, err := oracle.DeadlineConn(near, time.Time{}).Write([]byte("time\n")); err != nil {
		t.Error(err)
	}

	if line := <-lines; line != "in time\n" {
		t.Errorf("the other side read %q", line)
	}
}

// Either clock can end a deadline, because the monotonic clock stops while a machine sleeps and the wall clock can be set back.
func TestIsOver(t *testing.T) {
	t.Parallel()
	now := time.Now()
	wall := now.Round(0)
	tests := map[string]struct {
		deadline, now time.Time
		want          bool
	}{
		"before":                          {now.Add(time.Nanosecond), now, false},
		"at the instant":                  {now, now, true},
		"after":                           {now.Add(-time.Nanosecond), now, true},
		"wall clocks only, before":        {wall.Add(time.Nanosecond), wall, false},
		"wall clocks only, after":         {wall, wall.Add(time.Second), true},
		"one without a monotonic reading": {wall.Add(-time.Second), now, true},
	}
	for name, test := range tests {
		if got := oracle.IsOver(test.deadline, test.now); got != test.want {
			t.Errorf("%s: %v, want %v", name, got, test.want)
		}
	}
}
