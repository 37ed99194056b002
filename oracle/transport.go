package oracle

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"net/http"
	"net/http/httptrace"
	"sync"
	"sync/atomic"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/netproxy"
)

const (
	// dialTimeout limits one TCP connection attempt, so that dropped packets leave time for a retry.
	dialTimeout = 15 * time.Second
	// handshakeGrace is how long a connection outlives its request's deadline, so that the request fails with a timeout rather than
	// a connection error.
	handshakeGrace = 2 * time.Second
	// maxTransports limits the cached transports. There is one for each distinct ca_cert.
	maxTransports = 64
	// maxSessions limits a transport's cached TLS sessions. There is one for each host name.
	maxSessions = 256
	// maxHeader limits the size of a response's headers in bytes. Oracle's headers are under 4 KiB.
	maxHeader = 64 << 10
)

// errTooLate means that a request was not sent because its deadline had passed. That can happen when a suspended process resumes. The
// lockout guard's count of logins is correct only if no login is sent after its deadline.
var errTooLate = errors.New("the time limit ended before this request was sent")

// transports caches one http.Transport for each distinct ca_cert.
type transports struct {
	mu     sync.Mutex
	byRoot map[string]*http.Transport
	dial   Dialer // nil for ordinary TLS over TCP
}

func (t *transports) forRoots(caCert string) (*http.Transport, error) {
	t.mu.Lock()
	defer t.mu.Unlock()

	if transport, found := t.byRoot[caCert]; found {
		return transport, nil
	}

	roots, err := rootsWith(caCert)
	if err != nil {
		return nil, err
	}

	if t.byRoot == nil || len(t.byRoot) >= maxTransports {
		t.byRoot = map[string]*http.Transport{}
	}

	transport := newNoKeepAliveTransport(roots)
	transport.DialTLSContext = t.dial
	t.byRoot[caCert] = transport
	return transport, nil
}

func (t *transports) close() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, transport := range t.byRoot {
		transport.CloseIdleConnections()
	}
}

// newNoKeepAliveTransport returns an HTTP/1.1 transport that never reuses a connection. If a reused connection breaks before the response, net/http
// silently repeats a GET. The repeat would be a second login, which the lockout guard could not count.
func newNoKeepAliveTransport(roots *x509.CertPool) *http.Transport {
	dialer := &net.Dialer{Timeout: dialTimeout}
	return &http.Transport{
		Proxy:                  http.ProxyFromEnvironment,
		OnProxyConnectResponse: netproxy.CheckConnect,
		DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := dialer.DialContext(ctx, network, address)
			if err != nil {
				return nil, err
			}

			// net/http detaches ctx from the request's deadline but keeps its values, so attemptTrackingTransport passes the deadline as a value.
			deadline, bounded := ctx.Value(deadlineKey{}).(time.Time)
			if bounded {
				// Without a deadline, a stalled handshake would continue forever after its request has ended.
				_ = conn.SetDeadline(deadline.Add(handshakeGrace))
			}
			return &deadlineConn{Conn: conn, deadline: deadline}, nil
		},
		TLSClientConfig: &tls.Config{
			MinVersion: tls.VersionTLS12,
			RootCAs:    roots,
			// Cache TLS sessions to make new connections cheaper. A resumed session skips verification until the certificate expires.
			ClientSessionCache: tls.NewLRUClientSessionCache(maxSessions),
		},
		DisableKeepAlives:      true,
		MaxResponseHeaderBytes: maxHeader,
	}
}

// deadlineKey is the context key that passes a request's deadline to the dialer. The dial context keeps values but not the deadline.
type deadlineKey struct{}

// A deadlineConn refuses writes after its request's deadline. It reads the clock on each write, because timers fire late in a
// process that was suspended.
type deadlineConn struct {
	net.Conn
	deadline time.Time // zero if there is no deadline
}

// Write implements net.Conn.
func (c *deadlineConn) Write(data []byte) (int, error) {
	if !c.deadline.IsZero() && isOver(c.deadline, clock.Monotonic()) {
		return 0, errTooLate
	}
	return c.Conn.Write(data)
}

// isOver reports whether the deadline has passed by the monotonic clock or by the wall clock.
func isOver(deadline, now time.Time) bool { return clock.Left(deadline, now) <= 0 }

// An attemptTrackingTransport is the http.RoundTripper for one request and its retries. It records how far the latest attempt got.
type attemptTrackingTransport struct {
	next      http.RoundTripper
	connected atomic.Bool
	status    int // 0 until a response arrives
}

// mayHaveReachedServer reports whether the latest attempt completed its TLS handshake, and so may have reached the server.
func (t *attemptTrackingTransport) mayHaveReachedServer() bool { return t.connected.Load() }

// RoundTrip implements http.RoundTripper. It fails if the deadline has passed. An attempt in progress is stopped by deadlineConn.
func (t *attemptTrackingTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	// Forget the previous attempt.
	t.connected.Store(false)
	t.status = 0

	ctx := request.Context()
	deadline, bounded := ctx.Deadline()
	if err := ctx.Err(); err != nil || (bounded && isOver(deadline, clock.Monotonic())) {
		if request.Body != nil {
			_ = request.Body.Close() // required by http.RoundTripper
		}
		return nil, cmp.Or(err, errTooLate)
	}

	// The dialer reads the deadline from this value, and sets it on the connection.
	if bounded {
		ctx = context.WithValue(ctx, deadlineKey{}, deadline)
	}

	// Once there is a connection, the request may reach Oracle.
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GotConn: func(httptrace.GotConnInfo) { t.connected.Store(true) },
	})
	response, err := t.next.RoundTrip(request.WithContext(ctx))
	if err != nil {
		return nil, err
	}

	t.status = response.StatusCode
	if _, err := response.Location(); err != nil {
		response.Header.Del("Location") // http.Client would discard a response with a malformed Location
	}
	return response, nil
}
