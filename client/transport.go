package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// drainLimit is how many bytes of an unwanted response body are read so that the connection can be reused.
const drainLimit = 64 << 10

// testWait is how long a request waits while tests get no answer. It ends before the proxy's queue does, whose error lacks the cause.
const testWait = 55 * time.Second

// errSuperseded means that the credential was refused or replaced while a request waited to be sent.
var errSuperseded = errors.New("the credential is no longer the current one")

// RoundTrip implements http.RoundTripper. It replaces the request's Authorization header by the current credential. After a
// 401 it repeats the request once with another credential. It returns the 401 if Vault serves no other credential within
// RotationWait, if that credential is for another server, or if the body cannot be sent again (a request without GetBody). A URL
// without a host is sent to Credential.ServerURL. A request for any other server fails without being sent.
func (c *Client) RoundTrip(request *http.Request) (*http.Response, error) {
	first, err := c.nextLogin(request, nil)
	if err != nil {
		closeBody(request)
		return nil, err
	}

	response, err := c.send(request, first)
	if err != nil || response.StatusCode != http.StatusUnauthorized || !repeatable(request) {
		return response, err
	}

	// Keep the 401 unread until there is another credential, because otherwise the caller gets it.
	second, err := c.nextLogin(request, first.cached)
	if err != nil {
		return response, nil //nolint:nilerr // the 401 is the answer
	}
	drain(response.Body)

	again := request.Clone(request.Context())
	if request.GetBody != nil {
		if again.Body, err = request.GetBody(); err != nil {
			c.end(second, outcome{}) // nothing was sent
			return nil, fmt.Errorf("send the body again: %w", err)
		}
	}
	return c.send(again, second)
}

// nextLogin waits until the request may be sent with a credential other than refused, and begins that login.
func (c *Client) nextLogin(request *http.Request, refused *cachedCredential) (*login, error) {
	for {
		cached, err := c.current(request.Context(), pathOf(request.URL))
		if err != nil {
			return nil, err
		}
		if cached == refused {
			return nil, ErrRefused
		}
		if l, err := c.acquireSlot(request.Context(), request.URL, cached); !errors.Is(err, errSuperseded) {
			return l, err
		}
	}
}

func pathOf(address *url.URL) string { return cmp.Or(address.Path, "/") }

// acquireSlot waits until one more request may be sent with this credential.
func (c *Client) acquireSlot(ctx context.Context, address *url.URL, cached *cachedCredential) (*login, error) {
	arrived := clock.Monotonic()
	select {
	case c.queue <- struct{}{}:
		defer func() { <-c.queue }()
	case <-ctx.Done():
		return nil, fmt.Errorf("wait for a turn: %w", context.Cause(ctx))
	}

	for {
		l, wait, err := c.tryAcquireSlot(ctx, address, cached, arrived)
		if err != nil || wait == nil {
			return l, err
		}
		if err := wait(ctx); err != nil {
			return nil, fmt.Errorf("wait for a turn: %w", err)
		}
	}
}

// tryAcquireSlot begins a login if one may be sent now. arrived is when the request began to wait.
func (c *Client) tryAcquireSlot(ctx context.Context, address *url.URL, cached *cachedCredential, arrived time.Time) (*login, waitFunc, error) {
	c.mu.Lock()
	defer c.mu.Unlock()

	now := clock.Monotonic()
	path := pathOf(address)
	most := c.maxInFlight(cached, now)
	shared := most
	if c.options.MaxInFlight == 0 {
		shared = cached.sharedLimit(most, now)
	}

	switch {
	case ctx.Err() != nil:
		return nil, nil, fmt.Errorf("wait for a turn: %w", context.Cause(ctx))
	case c.closed || cached != c.cached || !c.usable(now) || !c.paths.until(path, now).IsZero():
		return nil, nil, errSuperseded // the state has changed since tryCurrent chose the credential
	case address.Host != "" && !cached.serves(address):
		return nil, nil, fmt.Errorf("%s://%s is not %s, the server of the credential at %s: nothing was sent",
			address.Scheme, address.Host, cached.ServerURL, c.source())
	case c.yields(now):
		c.refresh(ctx, now)
		return nil, c.wait(fastPoll), c.yieldError(arrived, now)
	case cached.blocked(most, shared):
		// Failed logins leave no room for this one. A check by the engine or a test can clear them. The request waits for that,
		// unless blockedError returns an error.
		c.refresh(ctx, now)
		c.startTest(path, now)
		return nil, c.wait(fastPoll), c.blockedError(arrived, now)
	case cached.charges.count(inFlight) >= cached.rampedUp(shared, now):
		// As many logins as are allowed await their answers. Wait for an answer, or until rampedUp or the engine may raise the limit.
		timeout := refusalTime - now.Sub(cached.unansweredSince)%refusalTime
		if shared < most {
			c.refresh(ctx, now)
			timeout = min(timeout, limitLifetime/4)
		}
		return nil, c.wait(timeout), nil
	}

	if now.Sub(cached.readAt) >= max(c.lifetime(), watchedPassword) { // the credential became stale while the request waited
		c.refresh(ctx, now)
		if c.awaitsRead(now) {
			return nil, c.wait(c.readWaitEnds.Sub(now)), nil
		}
	}
	return cached.begin(path, now), nil, nil
}

// maxInFlight returns how many requests may wait for a response. The caller must hold c.mu.
func (c *Client) maxInFlight(cached *cachedCredential, now time.Time) int {
	switch {
	case c.options.MaxInFlight > 0:
		return c.options.MaxInFlight
	case cached.byToken():
		return tokensInFlight
	case c.vaultFails(now):
		return loginBudget - 1 // keep one for a test, because the engine cannot be told to omit its next check
	}
	return loginBudget
}

// vaultFails reports whether the last read of Vault has failed, or the running one is late. The caller must hold c.mu.
func (c *Client) vaultFails(now time.Time) bool {
	return c.readErr != nil || (c.reading && now.Sub(c.readBegan) >= vaultWait)
}

// rampedUp returns how many of most requests may wait for a response now. Until a request has succeeded, the limit starts at one, so that a
// wrong password causes only one failed login. The limit doubles while no response arrives, so that a slow request cannot block the rest.
func (cc *cachedCredential) rampedUp(most int, now time.Time) int {
	if cc.succeeded {
		return most
	}
	const maxDoublings = 16
	return min(most, 1<<min(now.Sub(cc.unansweredSince)/refusalTime, maxDoublings))
}

// blockedError returns why a request that failed logins block should wait no longer, or nil. The caller must hold c.mu.
func (c *Client) blockedError(arrived, now time.Time) error {
	cc := c.cached
	switch {
	case cc.phase != phaseSilent && cc.charges.has(inFlight):
		return nil // an answer may make room
	case cc.exhausted() && !cc.testing() && (!c.reading || c.vaultHangs(now)):
		return c.refusal(now)
	case cc.pause.err != nil && (!arrived.After(cc.pause.failArrivedBy) || now.Sub(arrived) >= testWait):
		return fmt.Errorf("nothing was sent to %s, because %w", cc.ServerURL, cc.pause.err)
	}
	return nil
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
