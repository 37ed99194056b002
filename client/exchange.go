package client

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/evidence"
)

// lateAnswerWait is how long the Client awaits Oracle's status after the caller has given up.
const lateAnswerWait = time.Minute

// errGaveUp is the outcome of a login for whose answer only the Client still waits.
var errGaveUp = errors.New("no response in time")

// errPanicked is the outcome of a login during which a function of the application panicked.
var errPanicked = errors.New("the client's Base or LoginMayHaveFailed panicked")

// send sends a request whose login has begun. It returns when the caller gives up, even if the exchange goes on.
func (c *Client) send(request *http.Request, l *login) (response *http.Response, err error) {
	caller, release := c.withTimeout(request.Context(), l.credential.Timeout)
	exchange := func() (*http.Response, error) { return c.exchange(caller, request, l) }
	if evidence.SenderOf(caller) != nil {
		response, err = exchange()
	} else {
		_, limited := request.Context().Deadline()
		request = request.Clone(caller) // the caller may change its request once send has returned
		if limited {
			request.Cancel = nil //nolint:staticcheck // SA1019: http.Client sets it for its Timeout, beside the deadline
		}
		response, err = untilDone(caller, exchange)
	}

	if err != nil {
		release()
		return nil, err
	}

	response.Body = closing(response.Body, response.Body, release)
	return response, nil
}

func (c *Client) withTimeout(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	if c.options.NoTimeout {
		return ctx, func() {}
	}
	return context.WithTimeoutCause(ctx, timeout, fmt.Errorf("no response within the credential's timeout of %s: %w", timeout, context.DeadlineExceeded))
}

// untilDone runs exchange in another goroutine, and returns its result or the reason why ctx ended first.
func untilDone(ctx context.Context, exchange func() (*http.Response, error)) (*http.Response, error) {
	type result struct {
		response *http.Response
		err      error
		panicked any
	}
	results := make(chan result) // unbuffered, so that either the caller gets the response or the goroutine closes it
	callerLeft := make(chan struct{})

	go func() {
		var r result
		defer func() {
			r.panicked = recover()
			select {
			case results <- r:
			case <-callerLeft:
				if r.response != nil {
					_ = r.response.Body.Close()
				}
			}
		}()
		r.response, r.err = exchange() //nolint:bodyclose // the caller or the deferred function closes it
	}()

	select {
	case r := <-results:
		if r.panicked != nil {
			panic(r.panicked) // in the caller's goroutine, a server may recover from it
		}
		return r.response, r.err
	case <-ctx.Done():
		close(callerLeft)
		return nil, context.Cause(ctx)
	}
}

// exchange sends a request with the credential, and records what the answer shows about the login. If the caller's context ends after the
// whole request has left, exchange still awaits the status, because Oracle counts a failed login whether or not anybody reads it.
func (c *Client) exchange(caller context.Context, request *http.Request, l *login) (*http.Response, error) {
	sender := evidence.SenderOf(caller)
	progress := &wire{}
	progress.traced.Store(sender != nil) // a Sender promises that its transport reports connections

	// The request has its own context. When the caller's ends, the request is canceled at once unless its status is still awaited.
	ctx, cancel := context.WithCancel(context.WithoutCancel(caller))
	stopWatching := context.AfterFunc(caller, func() {
		if written := progress.written.Load(); written != nil && !progress.judged.Load() {
			c.abandon(l, *written, cancel)
		} else {
			cancel()
		}
	})
	release := func() {
		stopWatching()
		cancel()
	}

	outgoing := request.Clone(httptrace.WithClientTrace(ctx, progress.trace()))
	if outgoing.URL.Host == "" {
		outgoing.URL.Scheme = "https"
		outgoing.URL.Host = l.credential.host()
	}
	l.credential.authorize(outgoing)
	preventReplay(outgoing)

	// A panic must not leave the login in flight for ever.
	defer func() {
		if !progress.judged.Swap(true) {
			c.end(l, progress.afterPanic())
			release()
		}
	}()

	// Send the request, and record what it shows. Proof of an accepted login matters only to a test, or after failed logins.
	response, err := c.options.Base.RoundTrip(outgoing)
	skipProof := !l.testsCredential && len(l.earlier) == 0 && !l.credential.hasFailuresInVault()
	x := evidence.Exchange{
		Request:   outgoing,
		Sent:      progress.maybeSent(err),
		SkipProof: skipProof,
		BodyLogin: sender != nil && sender.BodyLogin,
	}
	result := outcome{err: err}
	if err == nil {
		progress.sent.Store(true)
		result = c.judge(x, response, sender, l)
	} else {
		result.verdict = evidence.Judge(x)
	}
	progress.judged.Store(true)
	c.end(l, result)

	// A caller that still waits gets the response, and releases the context by closing the body.
	if err == nil && caller.Err() == nil {
		response.Body = closing(response.Body, response.Body, release)
		return response, nil
	}

	if err == nil {
		_ = response.Body.Close()
	}
	defer release()
	return nil, cmp.Or(context.Cause(caller), err)
}

// judge returns the outcome of a response. The caller of RoundTrip still gets the whole body.
func (c *Client) judge(x evidence.Exchange, response *http.Response, sender *evidence.Sender, l *login) outcome {
	decompress := gunzip
	if sender != nil {
		decompress = sender.Decompress
	}

	body := &peeker{response: response, decompress: decompress}
	x.Status = response.StatusCode
	x.ContentType = response.Header.Get("Content-Type")
	x.Body = body
	verdict := evidence.Judge(x)

	// Put back the bytes that Judge has read.
	if body.read.Len() > 0 {
		noCleanup := func() {} // exchange releases the request's context
		response.Body = closing(io.MultiReader(&body.read, response.Body), response.Body, noCleanup)
	}

	// The application may know that an answer to one of its own requests can hide a refused password. The verdict is then Unknown:
	// Oracle may have counted a failed login. A clear refusal stands.
	mayHaveFailed := c.options.LoginMayHaveFailed
	fromApplication := !l.testsCredential
	byPassword := !l.credential.byToken()
	if mayHaveFailed != nil && fromApplication && byPassword && mayHaveFailed(response) && verdict != evidence.Refused {
		verdict = evidence.Unknown
	}

	if err := gatewayError(x.Status); err != nil && byPassword && verdict != evidence.Refused {
		return outcome{verdict: evidence.Unknown, err: err}
	}

	// A maintenance or sign-on page is no success. A success need not prove the login: the verdict Nothing is enough, which means that
	// Oracle counted no failed login.
	looksSuccessful := x.Status/100 == 2 && !strings.HasPrefix(strings.ToLower(x.ContentType), "text/html")
	noFailedLogin := verdict == evidence.Nothing || verdict == evidence.Accepted
	return outcome{
		verdict: verdict,
		status:  x.Status,
		success: looksSuccessful && noFailedLogin,
	}
}

// gatewayError returns an error if a gateway has sent the status in place of the pod's response, and otherwise nil.
func gatewayError(status int) error {
	if !evidence.GatewayLostResponse(status) {
		return nil
	}
	return fmt.Errorf("a gateway answered with the status %d", status)
}

// end records the outcome of a login.
func (c *Client) end(l *login, o outcome) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.record(l, o, clock.Monotonic())
}

// abandon handles a request whose caller has given up. Oracle refuses a login quickly, so refusalTime after the request was written, its
// login counts as failed until a test or its own answer shows more.
func (c *Client) abandon(l *login, written time.Time, cancel func()) {
	time.AfterFunc(time.Until(written.Add(refusalTime)), func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		if l.credential.byToken() {
			cancel()
		} else if slices.Contains(l.cached.charges.only(inFlight), l.charge) {
			c.record(l, outcome{verdict: evidence.Unknown, err: errGaveUp}, clock.Monotonic())
			time.AfterFunc(lateAnswerWait, cancel)
		}
	})
}

// A wire follows a request through http.Transport. A Base that is no such transport tells it nothing.
type wire struct {
	traced  atomic.Bool               // the transport reports its connections
	sent    atomic.Bool               // the request has had a connection
	written atomic.Pointer[time.Time] // when the whole request had left
	judged  atomic.Bool
}

func (w *wire) trace() *httptrace.ClientTrace {
	return &httptrace.ClientTrace{
		GetConn: func(string) { w.traced.Store(true) },
		GotConn: func(httptrace.GotConnInfo) {
			w.sent.Store(true)
			w.written.Store(nil)
		},
		WroteRequest: func(info httptrace.WroteRequestInfo) {
			if info.Err == nil {
				w.written.Store(new(clock.Monotonic()))
			}
		},
	}
}

// maybeSent reports whether a request that ended with err may have reached the pod.
func (w *wire) maybeSent(err error) bool {
	if w.traced.Load() {
		return w.sent.Load()
	}
	operation, ok := errors.AsType[*net.OpError](err)
	return !ok || operation.Op != "dial"
}

// afterPanic returns the outcome of a login whose exchange has panicked. Oracle may count it if it had a connection.
func (w *wire) afterPanic() outcome {
	if w.sent.Load() {
		return outcome{verdict: evidence.Unknown, err: errPanicked}
	}
	return outcome{verdict: evidence.Nothing, err: errPanicked}
}

// preventReplay keeps http.Transport from resending a request after a broken connection. The Transport resends requests that have an
// idempotency key, but Oracle may ignore the key and process the request twice. If the request has a body, clearing GetBody is enough.
// Otherwise the header's name is changed to lower case, so that the Transport does not find the key.
func preventReplay(request *http.Request) {
	for _, name := range []string{"Idempotency-Key", "X-Idempotency-Key"} {
		values, found := request.Header[name]
		if !found {
			continue
		}
		request.GetBody = nil
		if request.Body == nil || request.Body == http.NoBody {
			delete(request.Header, name)
			request.Header[strings.ToLower(name)] = values
		}
	}
}

// A peeker reads the decompressed content of a response, and keeps the bytes that it took from the body.
type peeker struct {
	response   *http.Response
	decompress func(http.Header, io.Reader) (io.Reader, error)
	content    io.Reader
	read       bytes.Buffer
}

// peekLimit bounds the bytes that a peeker keeps, whatever they decompress to.
const peekLimit = 2 << 20

func (p *peeker) Read(buffer []byte) (n int, err error) {
	if p.content == nil {
		content, err := p.decompress(p.response.Header, io.TeeReader(io.LimitReader(p.response.Body, peekLimit), &p.read))
		if err != nil {
			return 0, err
		}
		p.content = content
	}
	return p.content.Read(buffer)
}

// gunzip returns the content of a body that is uncompressed or in gzip.
func gunzip(header http.Header, body io.Reader) (io.Reader, error) {
	switch strings.ToLower(header.Get("Content-Encoding")) {
	case "", "identity":
		return body, nil
	case "gzip", "x-gzip":
		return gzip.NewReader(body)
	}
	return nil, errors.ErrUnsupported
}

// closing returns a body that reads r. Closing it closes body and then calls after.
func closing(r io.Reader, body io.Closer, after func()) io.ReadCloser {
	return &closingBody{r, body, after}
}

type closingBody struct {
	io.Reader
	body  io.Closer
	after func()
}

// Close implements io.Closer.
func (b *closingBody) Close() error {
	defer b.after()
	return b.body.Close()
}
