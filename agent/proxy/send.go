package proxy

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"sync"
	"sync/atomic"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/proxy/message"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// expectPause is how long the proxy sends no Expect header after a 417.
const expectPause = time.Hour

// send takes the request out of the queue, and sends r with the program's body. In a SOAP body, login replaces the program's own login.
func (x *exchange) send(transport http.RoundTripper, r *http.Request, login message.Login) (*http.Response, error) {
	if x.omitsCredential { // a request for a WSDL stays in the queue until it is answered, as MaxInFlight does not limit it
		x.queueTicket.sentWithoutCredential.Store(true)
	} else {
		if inTime := x.queueTicket.leaveQueue(); !inTime {
			return nil, x.queueTicket.queue.waitTimeoutError()
		}
		x.queueTicket.queue.inFlightCount.Add(1)
		defer x.queueTicket.queue.inFlightCount.Add(-1)
	}

	rejectedAt := x.proxy.expectRejectedAt.Load()
	mayExpect := rejectedAt == nil || time.Since(*rejectedAt) >= expectPause
	response, err := x.sendOnce(transport, r, login, mayExpect)

	// A gateway that refuses the header Expect gets the request again without it (RFC 9110, section 10.1.1).
	if err == nil && rejectsExpect(response) {
		x.proxy.expectRejectedAt.Store(new(clock.Monotonic()))
		refusal := response
		_ = refusal.Body.Close()

		response, err = x.sendOnce(transport, r, login, false)
		if errors.Is(err, errRefused) { // rewind returns errRefused if the body was not kept for a retry
			x.cannotResendAfter417 = true
			refusal.Body = http.NoBody
			return refusal, nil
		}
	}

	// After a 401, a second attempt may follow, and the queue limits the wait for it.
	if err == nil && response.StatusCode == http.StatusUnauthorized {
		x.queueTicket.rejoinQueue()
	}
	return response, err
}

func rejectsExpect(response *http.Response) bool {
	return response.StatusCode == http.StatusExpectationFailed && response.Request.Header.Get("Expect") != ""
}

// sendOnce makes one attempt to send the request.
func (x *exchange) sendOnce(transport http.RoundTripper, r *http.Request, login message.Login, mayExpect bool) (*http.Response, error) {
	if x.body.soap != nil && x.body.soap.NeedsPassword && login.Username == "" {
		return nil, errNeedsPassword
	}

	original, length, err := x.body.rewind(x.proxy.queue.memory)
	if err != nil {
		return nil, err
	}

	// A long body may not fit into the memory for a second attempt, so use Expect to let the pod refuse the credential before the body is
	// sent.
	replayed, _ := original.(*replayReader) // nil for a body of up to smallBody bytes, which needs no replay
	if replayed != nil && replayed.mayPreventResend && mayExpect {
		var reacted func()
		r, reacted = withExpect(r, replayed)
		defer reacted()
	}

	content, length, err := x.body.edit(original, length, login)
	if err != nil {
		return nil, err
	}

	// Forward any trailers, which requires chunked encoding (length -1). net/http fills in their values once the body is read.
	r.Trailer = x.request.Trailer
	if r.Trailer != nil {
		length = -1
	}

	r.ContentLength = length
	r.TransferEncoding = nil
	switch {
	case replayed != nil || x.body.coding != "":
		r.Body = newSentBody(content, replayed)
	case length != 0:
		r.Body = io.NopCloser(content) // the transport recognizes this type, and sends a short body in one packet with the header
	case r.Header.Get("Content-Length") != "":
		r.Body = http.NoBody
		r.TransferEncoding = []string{"identity"} // keeps Content-Length: 0 on a DELETE
	}

	x.transportTries = 0 // the Proxy hook in NewTransport counts the tries of this RoundTrip, and fails the second
	response, err := transport.RoundTrip(r)
	if err != nil {
		return nil, explainTransportError(r.URL.Host, err)
	}

	if replayed != nil && (response.StatusCode == http.StatusUnauthorized || rejectsExpect(response)) {
		replayed.close() // stop sending, because further bytes might not be kept, which would prevent the retry
	}
	return response, nil
}

// withExpect returns a copy of r that asks for 100 Continue, so that the pod can refuse the credential before the body is sent. The
// caller must call reacted once the pod has answered.
func withExpect(r *http.Request, a *replayReader) (_ *http.Request, reacted func()) {
	answered := make(chan struct{})
	a.expectAnswered = answered
	reacted = sync.OnceFunc(func() { close(answered) })
	r = r.Clone(httptrace.WithClientTrace(r.Context(), &httptrace.ClientTrace{Got100Continue: reacted}))
	r.Header.Set("Expect", "100-continue")
	r.Close = true // otherwise the transport would send the body even after a refusal
	return r, reacted
}

// A bufferFreeingBody is a request body that frees its buffers and compressors when the transport closes it. The request itself stays in memory
// until it is answered.
type bufferFreeingBody struct {
	content atomic.Pointer[io.Reader]
	attempt *replayReader // nil for a body of up to smallBody bytes, which needs no replay
}

func newSentBody(content io.Reader, a *replayReader) *bufferFreeingBody {
	b := &bufferFreeingBody{attempt: a}
	b.content.Store(&content)
	return b
}

// Read implements io.Reader.
func (b *bufferFreeingBody) Read(p []byte) (int, error) {
	if content := b.content.Load(); content != nil {
		return (*content).Read(p)
	}
	return 0, net.ErrClosed
}

// Close implements io.Closer.
func (b *bufferFreeingBody) Close() error {
	b.content.Store(nil)
	if b.attempt != nil {
		b.attempt.close()
	}
	return nil
}

type dialFunc func(ctx context.Context, network, address string) (net.Conn, error)

// withoutWriteErrors returns a copy of transport whose connections ignore write errors, so that only Read reports a broken connection. A
// pod may answer in the middle of an upload and then close the connection. After a failed write, http.Transport would drop that answer.
func withoutWriteErrors(transport *http.Transport) *http.Transport {
	wrap := func(dial dialFunc) dialFunc {
		if dial == nil {
			return nil
		}
		return func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := dial(ctx, network, address)
			if err != nil {
				return nil, err
			}
			return &ignoreWriteErrorsConn{Conn: conn}, nil
		}
	}

	transport = transport.Clone()
	transport.DialContext = wrap(transport.DialContext)
	transport.DialTLSContext = wrap(transport.DialTLSContext)
	return transport
}

// An ignoreWriteErrorsConn ignores write errors until it is closed. A broken connection is still noticed, because Read fails too, after it
// has returned the bytes that have arrived.
type ignoreWriteErrorsConn struct {
	net.Conn
	closed atomic.Bool
}

// Write implements io.Writer.
func (c *ignoreWriteErrorsConn) Write(p []byte) (int, error) {
	if n, err := c.Conn.Write(p); err != nil && c.closed.Load() {
		return n, err
	}
	return len(p), nil
}

// Close implements io.Closer.
func (c *ignoreWriteErrorsConn) Close() error {
	c.closed.Store(true)
	return c.Conn.Close()
}
