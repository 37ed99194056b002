package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// drainLimit is how many bytes of an unwanted response body are read so that the connection can be reused.
const drainLimit = 64 << 10

// errSuperseded means that the credential was refused or replaced while a request waited to be sent.
var errSuperseded = errors.New("the credential is no longer the current one")

// RoundTrip implements http.RoundTripper. It replaces the request's Authorization header by the current credential. After a
// 401 it repeats the request once with another credential. It returns the 401 if Vault serves no other credential within
// RotationWait, if that credential is for another server, or if the body cannot be sent again (a request without GetBody). A URL
// without a host is sent to Credential.ServerURL. A request for any other server fails without being sent.
func (c *Client) RoundTrip(request *http.Request) (*http.Response, error) {
	response, used, err := c.firstTry(request)
	if err != nil {
		closeBody(request)
		return nil, err
	}
	if response.StatusCode != http.StatusUnauthorized || !repeatable(request) {
		return response, nil
	}
	fresh, credential, found := c.successor(request, used)
	if !found {
		return response, nil
	}
	drain(response.Body)
	again := request.Clone(request.Context())
	if request.GetBody != nil {
		if again.Body, err = request.GetBody(); err != nil {
			c.releaseSlot(fresh, "", 0, false)
			return nil, fmt.Errorf("send the body again: %w", err)
		}
	}
	return c.send(again, fresh, credential)
}

// successor returns the credential with which to retry a request after a 401. It waits until Vault has a replacement and MaxInFlight allows
// another request. If the replacement becomes unusable during that wait, successor starts over.
func (c *Client) successor(request *http.Request, used *heldCredential) (*heldCredential, Credential, bool) {
	for {
		fresh, err := c.current(request.Context(), pathOf(request.URL))
		if err != nil || fresh == used {
			return nil, Credential{}, false
		}
		credential, err := c.acquireSlot(request.Context(), request.URL, fresh)
		if !errors.Is(err, errSuperseded) {
			return fresh, credential, err == nil
		}
	}
}

// firstTry sends the request with the current credential as soon as MaxInFlight allows.
func (c *Client) firstTry(request *http.Request) (*http.Response, *heldCredential, error) {
	for {
		held, err := c.current(request.Context(), pathOf(request.URL))
		if err != nil {
			return nil, nil, err
		}
		credential, err := c.acquireSlot(request.Context(), request.URL, held)
		if errors.Is(err, errSuperseded) {
			continue
		}
		if err != nil {
			return nil, nil, err
		}
		response, err := c.send(request, held, credential)
		return response, held, err
	}
}

// send sends a request and records whether Oracle accepted the credential. The caller must have called acquireSlot.
func (c *Client) send(request *http.Request, held *heldCredential, credential Credential) (*http.Response, error) {
	limit, cancel := c.withTimeout(request.Context(), credential.Timeout)
	sent := request.Clone(limit)
	if sent.URL.Host == "" {
		sent.URL.Scheme, sent.URL.Host = "https", strings.TrimPrefix(credential.ServerURL, "https://")
	}
	credential.authorize(sent)
	preventReplay(sent)
	response, err := c.options.Base.RoundTrip(sent)
	if err != nil {
		c.releaseSlot(held, "", 0, false)
		if limit.Err() != nil {
			err = context.Cause(limit)
		}
		cancel()
		return nil, err
	}
	doubted := !credential.byToken() && c.options.LoginMayHaveFailed != nil && c.options.LoginMayHaveFailed(response)
	c.releaseSlot(held, pathOf(request.URL), loginStatus(response), doubted)
	response.Body = &cancelingBody{ReadCloser: response.Body, cancel: cancel}
	return response, nil
}

func (c *Client) withTimeout(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	if c.options.NoTimeout {
		return context.WithCancel(ctx)
	}
	return context.WithTimeoutCause(ctx, timeout, fmt.Errorf("no answer within the credential's timeout of %s: %w", timeout, context.DeadlineExceeded))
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

func pathOf(address *url.URL) string { return cmp.Or(address.Path, "/") }

// acquireSlot waits until one more request may be sent with this credential.
func (c *Client) acquireSlot(ctx context.Context, address *url.URL, held *heldCredential) (Credential, error) {
	select {
	case c.queue <- struct{}{}:
		defer func() { <-c.queue }()
	case <-ctx.Done():
		return Credential{}, fmt.Errorf("wait for a turn: %w", context.Cause(ctx))
	}
	for {
		credential, wait, err := c.tryAcquireSlot(ctx, address, held)
		if err != nil || wait == nil {
			return credential, err
		}
		if err := wait(ctx); err != nil {
			return Credential{}, fmt.Errorf("wait for a turn: %w", err)
		}
	}
}

func (c *Client) tryAcquireSlot(ctx context.Context, address *url.URL, held *heldCredential) (Credential, waitFunc, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	switch {
	case held != c.held || !c.usable(now) || !c.paths.until(pathOf(address), now).IsZero():
		return Credential{}, nil, errSuperseded
	case address.Host != "" && !held.serves(address):
		return Credential{}, nil, fmt.Errorf("%s://%s is not %s, the server of the credential at %s: nothing was sent",
			address.Scheme, address.Host, held.ServerURL, c.source())
	case held.inFlight >= c.maxInFlight(held, now):
		return Credential{}, c.wait(refusalTime - now.Sub(held.unansweredSince)%refusalTime), nil
	}
	if now.Sub(held.readAt) >= max(c.lifetime(), watchedPassword) { // the credential became stale while the request waited
		if c.refresh(ctx, now); c.awaitsRead(now) {
			return Credential{}, c.wait(c.readWait.Sub(now)), nil
		}
	}
	if held.inFlight++; held.inFlight == 1 {
		held.unansweredSince = now
	}
	return held.Credential, nil, nil
}

// maxInFlight returns how many requests may wait for a response. Until Oracle accepts the credential, the limit starts at one, so that a
// wrong password causes only one failed login. The limit doubles while no response arrives, so that a slow request cannot block the rest.
func (c *Client) maxInFlight(held *heldCredential, now time.Time) int {
	most := passwordsInFlight
	switch {
	case c.options.MaxInFlight > 0:
		most = c.options.MaxInFlight
	case held.byToken():
		most = tokensInFlight
	}
	if held.accepted {
		return most
	}
	const maxDoublings = 16
	return max(1, min(most-held.strikes, 1<<min(now.Sub(held.unansweredSince)/refusalTime, maxDoublings)))
}

// releaseSlot undoes acquireSlot and records the result of the request. The status is 0 if no response came from Fusion. If doubted is set,
// the response counts as a failed login whatever its status.
func (c *Client) releaseSlot(held *heldCredential, path string, status int, doubted bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	held.inFlight--
	switch {
	case status == http.StatusUnauthorized:
		c.refuse(held, path, time.Now())
	case doubted:
		c.refuse(held, "", time.Now())
	case isSuccess(status):
		held.accepted, c.lastGood = true, path
		delete(c.paths, path)
		if !held.refused() {
			held.strikes = 0
		}
	}
	c.broadcast()
}

// repeatable reports whether the request's body can be sent again. The method does not matter, because Oracle does not process a
// request that it answers with 401.
func repeatable(request *http.Request) bool {
	return request.Body == nil || request.Body == http.NoBody || request.GetBody != nil
}

func closeBody(request *http.Request) {
	if request.Body != nil {
		_ = request.Body.Close()
	}
}

func drain(body io.ReadCloser) {
	_, _ = io.CopyN(io.Discard, body, drainLimit)
	_ = body.Close()
}

// A cancelingBody cancels its request's context when it is closed.
type cancelingBody struct {
	io.ReadCloser
	cancel context.CancelFunc
}

// Close implements io.Closer.
func (b *cancelingBody) Close() error {
	defer b.cancel()
	return b.ReadCloser.Close()
}
