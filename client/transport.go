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

// drainLimit is how much of a refusal's body is read so that its connection can be used again.
const drainLimit = 64 << 10

// errSurpassed is why a request was not sent with a credential: it was refused, or replaced, meanwhile.
var errSurpassed = errors.New("the credential is no longer the current one")

// RoundTrip implements http.RoundTripper. It replaces the request's Authorization header by the current credential. After a
// 401 it repeats the request once with another credential. It returns the 401 if Vault serves no other credential within
// RotationWait, if that credential is for another server, or if the body cannot be sent again (a request without GetBody). A
// request to any server but the credential's fails, and nothing is sent. A URL without a host stands for that server.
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
			c.ended(fresh, "", 0, false)
			return nil, fmt.Errorf("send the body again: %w", err)
		}
	}
	return c.send(again, fresh, credential)
}

// successor waits for another credential than the one that was refused, and for a turn with it. Where that one is refused to
// somebody else meanwhile, it waits for the next: this request has one more try, and has not had it.
func (c *Client) successor(request *http.Request, used *holding) (*holding, Credential, bool) {
	for {
		fresh, err := c.current(request.Context(), pathOf(request.URL))
		if err != nil || fresh == used {
			return nil, Credential{}, false
		}
		credential, err := c.turn(request.Context(), request.URL, fresh)
		if !errors.Is(err, errSurpassed) {
			return fresh, credential, err == nil
		}
	}
}

// firstTry sends a request with the credential that is current when its turn comes.
func (c *Client) firstTry(request *http.Request) (*http.Response, *holding, error) {
	for {
		held, err := c.current(request.Context(), pathOf(request.URL))
		if err != nil {
			return nil, nil, err
		}
		credential, err := c.turn(request.Context(), request.URL, held)
		if errors.Is(err, errSurpassed) {
			continue
		}
		if err != nil {
			return nil, nil, err
		}
		response, err := c.send(request, held, credential)
		return response, held, err
	}
}

// send sends a request whose turn it is, once, and notes what Oracle thinks of the credential.
func (c *Client) send(request *http.Request, held *holding, credential Credential) (*http.Response, error) {
	limit, cancel := c.bound(request.Context(), credential.Timeout)
	sent := request.Clone(limit)
	if sent.URL.Host == "" {
		sent.URL.Scheme, sent.URL.Host = "https", strings.TrimPrefix(credential.ServerURL, "https://")
	}
	credential.authorize(sent)
	preventReplay(sent)
	response, err := c.options.Base.RoundTrip(sent)
	if err != nil {
		c.ended(held, "", 0, false)
		if limit.Err() != nil {
			err = context.Cause(limit)
		}
		cancel()
		return nil, err
	}
	doubted := !credential.byToken() && c.options.LoginMayHaveFailed != nil && c.options.LoginMayHaveFailed(response)
	c.ended(held, pathOf(request.URL), response.StatusCode, doubted)
	response.Body = &bounded{ReadCloser: response.Body, cancel: cancel}
	return response, nil
}

// bound gives a request the credential's timeout, unless it is to have none.
func (c *Client) bound(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	if c.options.NoTimeout {
		return context.WithCancel(ctx)
	}
	return context.WithTimeoutCause(ctx, timeout, fmt.Errorf("no answer within the credential's timeout of %s: %w", timeout, context.DeadlineExceeded))
}

// preventReplay keeps http.Transport from repeating a request with an idempotency key after a broken connection. Oracle is not
// known to honor the key. The Transport repeats only a body that it can get again, and looks only for the canonical names.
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

// turn waits until one more request may be sent with this credential.
func (c *Client) turn(ctx context.Context, address *url.URL, held *holding) (Credential, error) {
	select {
	case c.queue <- struct{}{}:
		defer func() { <-c.queue }()
	case <-ctx.Done():
		return Credential{}, fmt.Errorf("wait for a turn: %w", context.Cause(ctx))
	}
	for {
		credential, wait, err := c.mayGo(ctx, address, held)
		if err != nil || wait == nil {
			return credential, err
		}
		if err := wait(ctx); err != nil {
			return Credential{}, fmt.Errorf("wait for a turn: %w", err)
		}
	}
}

func (c *Client) mayGo(ctx context.Context, address *url.URL, held *holding) (Credential, waiting, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	switch {
	case held != c.held || !c.usable(now) || !c.paths.until(pathOf(address), now).IsZero():
		return Credential{}, nil, errSurpassed
	case address.Host != "" && !held.serves(address):
		return Credential{}, nil, fmt.Errorf("%s://%s is not %s, the server of the credential at %s: nothing was sent",
			address.Scheme, address.Host, held.ServerURL, c.place())
	case held.inFlight >= c.mostInFlight(held, now):
		return Credential{}, c.wait(refusalTime - now.Sub(held.unansweredSince)%refusalTime), nil
	}
	if now.Sub(held.readAt) >= max(c.lifetime(), watchedPassword) { // it became stale while the request waited
		if c.refresh(ctx, now); c.awaitsRead(now) {
			return Credential{}, c.wait(c.readWait.Sub(now)), nil
		}
	}
	if held.inFlight++; held.inFlight == 1 {
		held.unansweredSince = now
	}
	return held.Credential, nil, nil
}

// mostInFlight returns how many requests may wait for an answer with a credential. An unproved credential is sent once, so that
// a wrong one costs one login. If that request is slow, the limit grows, so that a report does not block short requests.
func (c *Client) mostInFlight(held *holding, now time.Time) int {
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

// ended records the end of a request. status is 0 if there was no response.
func (c *Client) ended(held *holding, path string, status int, doubted bool) {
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
	c.announce()
}

// repeatable says whether a request can be sent a second time. Any method may be: Oracle refused it before it looked at it.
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

// bounded is a body that keeps its request's timeout until it is closed.
type bounded struct {
	io.ReadCloser
	cancel context.CancelFunc
}

// Close implements io.Closer.
func (b *bounded) Close() error {
	defer b.cancel()
	return b.ReadCloser.Close()
}
