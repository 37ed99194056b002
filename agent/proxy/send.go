package proxy

import (
	"context"
	"io"
	"net"
	"net/http"
	"sync/atomic"

	"vault-plugin-secrets-oracle-financials/agent/proxy/message"
)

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

	response, err := x.sendWithBody(transport, r, login)

	// After a 401, stop sending. A second attempt may follow, and the queue limits the wait for it.
	if err == nil && response.StatusCode == http.StatusUnauthorized {
		x.queueTicket.rejoinQueue()
		if x.body.sending != nil {
			_ = x.body.sending.Close() // never fails
		}
	}
	return response, err
}

// sendWithBody makes one attempt to send the request.
func (x *exchange) sendWithBody(transport http.RoundTripper, r *http.Request, login message.Login) (*http.Response, error) {
	if x.body.soap != nil && x.body.soap.NeedsPassword && login.Username == "" {
		return nil, errNeedsPassword
	}

	original, length, err := x.body.open()
	if err != nil {
		return nil, err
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
	case x.body.consumed || len(x.body.head) > smallBody || x.body.coding != "":
		x.body.sending = newSentBody(content)
		r.Body = x.body.sending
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
	return response, nil
}

// A sentBody is the request body of one attempt. The transport reads it in a goroutine that may outlive the attempt and the handler. Close
// drops its buffer and compressors, because the request itself stays in memory until the response has ended.
type sentBody struct {
	content atomic.Pointer[io.Reader] // nil after Close
	closed  chan struct{}
	// suspended makes Read block until Close. A read error would make the transport drop the rest of the response.
	suspended atomic.Bool
}

func newSentBody(content io.Reader) *sentBody {
	b := &sentBody{closed: make(chan struct{})}
	b.content.Store(&content)
	return b
}

// Read implements io.Reader.
func (b *sentBody) Read(p []byte) (n int, err error) {
	if content := b.content.Load(); content != nil {
		n, err = (*content).Read(p)
	}
	if b.suspended.Load() {
		<-b.closed
	}

	// After Close, the rest of the upload is being discarded, so io.EOF would pass a truncated body as complete.
	if b.content.Load() == nil {
		return 0, net.ErrClosed
	}
	return n, err
}

// Close implements io.Closer.
func (b *sentBody) Close() error {
	if b.content.Swap(nil) != nil {
		close(b.closed)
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
