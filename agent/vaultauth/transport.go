package vaultauth

import (
	"errors"
	"io"
	"net/http"
)

// maxResponseBytes limits the size of a response, so that no server can exhaust an agent with 128 MB of memory. The largest real
// response, a page of 500 statuses, is about 1 MB.
const maxResponseBytes = 32 << 20

// ErrTooLarge reports a response that is too large to come from Vault.
var ErrTooLarge = errors.New("the response is larger than 32 MiB: check that the address is that of Vault")

// sizeLimitTransport limits the size of response bodies. The limit has to be in the transport, because Vault's client library reads the whole
// body of an error response before the caller sees it. The library also drops the headers of such a response, so the transport turns a
// quota's refusal into a QuotaError.
type sizeLimitTransport struct {
	next http.RoundTripper
}

// RoundTrip implements http.RoundTripper.
func (t sizeLimitTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := t.next.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	response.Body = &boundedBody{ReadCloser: response.Body, left: maxResponseBytes}
	if err := quotaError(request.Method, response); err != nil {
		return nil, err
	}
	return response, nil
}

// CloseIdleConnections forwards the call to the underlying transport.
func (t sizeLimitTransport) CloseIdleConnections() {
	if idle, ok := t.next.(interface{ CloseIdleConnections() }); ok {
		idle.CloseIdleConnections()
	}
}

type boundedBody struct {
	io.ReadCloser
	left int64
}

// Read implements io.Reader.
func (b *boundedBody) Read(into []byte) (int, error) {
	n, err := b.ReadCloser.Read(into)
	b.left -= int64(n)
	if b.left < 0 {
		return 0, ErrTooLarge
	}
	return n, err
}
