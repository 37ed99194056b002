package proxy

import (
	"context"
	"maps"
	"net/http"
	"net/http/httputil"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/net/http/httpguts"

	"vault-plugin-secrets-oracle-financials/agent/proxy/message"
	"vault-plugin-secrets-oracle-financials/client"
	"vault-plugin-secrets-oracle-financials/internal/evidence"
)

// newReverseProxy returns a ReverseProxy with the shared settings. Each request uses its own copy.
func newReverseProxy(log hclog.Logger) httputil.ReverseProxy {
	return httputil.ReverseProxy{
		// Use Rewrite, because Director would add X-Forwarded-For. ReverseProxy itself removes hop-by-hop headers in both directions, adds
		// no User-Agent, follows no redirects, and aborts the program's connection if the response breaks off.
		Rewrite: restoreURLAndStripLogin,
		// Without an interval, a response of known length would be flushed only when the buffer is full.
		FlushInterval: 50 * time.Millisecond,
		BufferPool:    &bufferPool{},
		ErrorLog:      log.StandardLogger(&hclog.StandardLoggerOptions{ForceLevel: hclog.Warn}),
	}
}

// forward sends the request and copies the response. If it returns an error, it has written nothing.
func (x *exchange) forward(ctx context.Context, w http.ResponseWriter) (err error) {
	// Each request gets a copy of the ReverseProxy, with hooks of its own.
	reverse := x.proxy.reverse
	reverse.Transport = roundTripFunc(func(r *http.Request) (*http.Response, error) {
		// Use ctx instead of r's context, which carries ReverseProxy's hook for relaying 1xx responses. The proxy sends its own 100
		// Continue, and some programs fail on a second 100 Continue from the pod.
		return x.roundTrip(r.WithContext(context.WithValue(evidence.WithSender(ctx, x.factsForJudgingLogin()), exchangeKey{}, x)))
	})
	reverse.ErrorHandler = func(_ http.ResponseWriter, _ *http.Request, cause error) { err = cause }

	var awaitUpload func() // set if the pod answers before the upload has ended

	reverse.ModifyResponse = func(response *http.Response) error { //nolint:contextcheck // it waits as long as the program's request
		if err := x.prepareFinalResponse(response); err != nil {
			return err
		}
		if x.responseBuffered {
			reverse.FlushInterval = 0 // there is nothing to wait for, and setting a timer often wakes another thread
		}

		// Keep net/http from adding headers that the pod did not send.
		w.Header()["Content-Type"] = nil
		w.Header()["Date"] = nil

		if !x.body.upload.complete() {
			w.Header().Set("Connection", "close") // otherwise net/http discards the rest of the upload while it is being forwarded
			awaitUpload = x.prepareEarlyResponse(response)
			if response.StatusCode >= http.StatusMultipleChoices {
				reverse.FlushInterval = 0 // the handler flushes later, by calling awaitUpload
			}
		}

		x.proxy.count(Answered)
		return nil
	}

	brokeOff := true // stays true if ServeHTTP panics, which it does when the pod's response breaks off
	defer func() {
		if brokeOff {
			_ = x.body.upload.controller.Flush() // send the status before the connection is aborted, as the pod would have
		}
		x.body.close()
		if awaitUpload != nil {
			awaitUpload()
		}
	}()

	// ReverseProxy closes a request's body when it returns, which would end the draining of an upload. So it gets the request without the
	// body, and bodyAddingTransport.RoundTrip adds that.
	bodiless := *x.request
	bodiless.Body = nil
	reverse.ServeHTTP(w, &bodiless)
	brokeOff = false
	return err
}

// prepareFinalResponse handles the response after which the request is not repeated. It releases the request's buffers and its place in the
// queue, tracks sessions, and points the response's links at the proxy.
func (x *exchange) prepareFinalResponse(response *http.Response) error {
	if response.StatusCode == http.StatusSwitchingProtocols {
		return errProtocolSwitched
	}

	x.body.release()
	x.queueTicket.leaveQueue()

	x.trackSession(response)
	x.warnOfSecureCookie(response)
	return x.replaceLinks(response)
}

// prepareEarlyResponse prepares a response that arrived before the end of the upload. It discards the part of the upload that is not sent
// to the pod. The handler must call wait before it returns.
func (x *exchange) prepareEarlyResponse(response *http.Response) (wait func()) {
	sending := x.body.sending
	if response.StatusCode < http.StatusMultipleChoices {
		return x.body.upload.drainInBackground(sending.closed)
	}

	// At a status of 300 or more, a program may stop its upload and wait for the end of the response. Give the response a Content-Length to
	// mark that end, because net/http sends the last chunk only after the proxy has stopped waiting for the upload.
	text, err := peek(response, shortBody)
	unknown := response.ContentLength < 0 && response.Request.Method != http.MethodHead
	if unknown && err == nil && len(text) <= shortBody && len(response.Trailer) == 0 {
		response.ContentLength = int64(len(text))
		response.Header.Set("Content-Length", strconv.Itoa(len(text)))
	}

	sending.suspended.Store(true) // stop sending the body after an error status (RFC 9112, section 9.5)
	return x.body.upload.drainInBackground(nil)
}

// restoreURLAndStripLogin undoes ReverseProxy's default changes to the request and removes the program's login.
func restoreURLAndStripLogin(r *httputil.ProxyRequest) {
	// Restore the original query and path: ReverseProxy drops parameters with a semicolon or a bad escape, and url.URL re-encodes some
	// paths. URL.Opaque is sent unchanged, unless it starts with two slashes.
	r.Out.URL.RawQuery = r.In.URL.RawQuery
	// Clear the scheme and host, which are the proxy's own if the request line had an absolute URL.
	r.Out.URL.Scheme = ""
	r.Out.URL.Host = ""
	if path := rawPath(r.In); !strings.HasPrefix(path, "//") {
		r.Out.URL.Opaque = path
	}

	// ReverseProxy removes these headers. Restore each one, unless the program has declared it hop-by-hop.
	for _, name := range []string{"Forwarded", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto"} {
		if values, sent := r.In.Header[name]; sent && !httpguts.HeaderValuesContainsToken(r.In.Header["Connection"], name) {
			r.Out.Header[name] = values
		}
	}

	// Drop Upgrade, because Java asks for HTTP/2 (h2c) in every request and ReverseProxy would forward that. Drop Expect, because the
	// proxy's own HTTP server has already answered it.
	for _, name := range []string{"Upgrade", "Connection", "Expect"} {
		delete(r.Out.Header, name)
	}

	if r.Out.Header.Get("Te") != "" { // ReverseProxy keeps only "TE: trailers"
		r.Out.Header.Set("Connection", "TE") // RFC 9110, section 10.1.4
	}

	maps.DeleteFunc(r.Out.Header, func(name string, _ []string) bool { return message.IsLoginHeader(name) })

	r.Out.Host = "" // package client sets it later
}

// roundTrip sends r to the pod and returns the response. It turns a 401 into an error. The pod rejected the integration's credential, but a
// forwarded 401 would tell the program that its own login is wrong.
func (x *exchange) roundTrip(r *http.Request) (*http.Response, error) {
	// Package client adds the credential and the pod's address. A request without the credential bypasses it, and gets the address here.
	var transport http.RoundTripper = x.proxy.client
	if x.omitsCredential {
		transport = bodyAddingTransport{x.proxy.options.Transport}
		r.URL.Scheme, r.URL.Host, _ = strings.Cut(x.podURLIfNoCredential, "://")
	}

	response, err := transport.RoundTrip(r)
	if err != nil {
		return response, err
	}
	if err := x.reasonToWithhold(r, response); err != nil {
		_ = response.Body.Close()
		return nil, err
	}
	return response, nil
}

// reasonToWithhold returns the error that the program gets in place of the response, or nil if it may have the response.
func (x *exchange) reasonToWithhold(r *http.Request, response *http.Response) error {
	switch {
	case x.responseHasPassword:
		return errPasswordInResponse
	case response.StatusCode != http.StatusUnauthorized:
		return nil
	case x.omitsCredential: // no credential was sent, so the program has to log in
		return x.proxy.proxyLoginRequiredError()
	}

	if until, held := x.proxy.client.HeldPaths()[r.URL.Path]; held {
		return &client.PathHeldError{Path: r.URL.Path, Until: until}
	}
	return errRefused
}

type exchangeKey struct{}

// exchangeOf returns the proxy's state for an outgoing request, or nil if package client created r to verify a credential.
func exchangeOf(r *http.Request) *exchange {
	x, _ := r.Context().Value(exchangeKey{}).(*exchange)
	return x
}

type roundTripFunc func(*http.Request) (*http.Response, error)

func (f roundTripFunc) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// A bufferPool reuses copy buffers. Without a pool, ReverseProxy allocates 32 KiB for each response.
type bufferPool struct{ pool sync.Pool }

type copyBuffer [32 << 10]byte

func (b *bufferPool) Get() []byte {
	if buffer, ok := b.pool.Get().(*copyBuffer); ok {
		return buffer[:]
	}
	return new(copyBuffer)[:]
}

func (b *bufferPool) Put(buffer []byte) { b.pool.Put((*copyBuffer)(buffer)) }
