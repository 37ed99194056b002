package client

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"time"
)

// A waitFunc blocks until the Client's state may have changed.
type waitFunc func(context.Context) error

// tryCurrent returns the credential to send to path. If none is available, it returns a waitFunc or an error.
func (c *Client) tryCurrent(ctx context.Context, path string, now time.Time) (*heldCredential, waitFunc, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return nil, nil, ErrClosed
	}
	if until := c.paths.until(path, now); !until.IsZero() {
		return nil, nil, &PathHeldError{Path: path, Until: until}
	}
	c.refresh(ctx, now)
	if c.held.refused() {
		c.startTest(cmp.Or(path, c.lastGood), now)
	}
	switch {
	case c.usable(now):
		if c.awaitsRead(now) {
			return nil, c.wait(c.readWait.Sub(now)), nil
		}
		return c.held, nil, nil
	case c.held.refused() && c.held.testing(),
		c.reading && (!c.held.refused() || c.held.byToken() || !c.vaultHangs(now) || c.awaitsAnother(now)):
		return nil, c.wait(time.Second), nil // a test may start while Vault does not answer
	case c.awaitsAnother(now):
		return nil, c.wait(c.next.Sub(now)), nil
	case !c.withdrawn.IsZero(), !c.held.refused() && !c.held.withheld():
		return nil, nil, fmt.Errorf("read the credential at %s: %w", c.options.Path, c.readErr)
	}
	return nil, nil, c.refusal(now)
}

// vaultHangs reports whether the running read of Vault takes longer than the engine needs for any answer. The caller must hold c.mu.
func (c *Client) vaultHangs(now time.Time) bool {
	return c.reading && now.Sub(c.readBegan) >= verdictWait
}

// refresh starts a read of Vault if one is due. The caller must hold c.mu.
func (c *Client) refresh(ctx context.Context, now time.Time) {
	if c.due(now) && !now.Before(c.next) {
		c.startRead(ctx, now)
	}
}

// startRead starts a read of Vault unless one is running. The caller must hold c.mu.
func (c *Client) startRead(ctx context.Context, now time.Time) {
	if c.reading || c.closed {
		return
	}
	c.reading, c.readBegan = true, now
	switch {
	case !c.options.Watch:
		c.readWait = now.Add(2 * readTimeout) // longer than a read can take, so requests wait until it ends
	case c.readErr == nil || now.Sub(c.next) >= slowPoll: // Vault has not failed recently
		c.readWait = now.Add(vaultWait)
	default:
		c.readWait = now
	}
	arguments := c.arguments(now)
	r := c.held.addReport(arguments, now)
	go c.read(context.WithoutCancel(ctx), arguments, r) // other requests need the answer even if this one is canceled
}

// awaitsRead reports whether requests must wait for the running Vault read to refresh a stale credential. The caller must hold c.mu.
func (c *Client) awaitsRead(now time.Time) bool {
	return c.reading && now.Sub(c.held.readAt) >= c.lifetime() && now.Before(c.readWait)
}

// refusal wraps ErrRefused with the credential's source and, if known, the time when requests resume. The caller must hold c.mu.
func (c *Client) refusal(now time.Time) error {
	if hold := c.refused.hold(c.held.Credential); now.Before(hold) {
		return fmt.Errorf("no token of %s from %s is sent until %s: %w", c.held.Username, c.source(), hold.UTC().Format(time.RFC3339), ErrRefused)
	}
	if c.held.byToken() {
		return fmt.Errorf("the token of %s from %s: %w", c.held.Username, c.source(), ErrRefused)
	}
	if c.held.withheld() {
		return fmt.Errorf("version %d of %s has the state %s: %w", c.held.Version, c.source(), c.held.state, ErrRefused)
	}
	return fmt.Errorf("version %d of %s: %w", c.held.Version, c.source(), ErrRefused)
}

// due reports whether it is time to read Vault again. That is after three quarters of c.lifetime() for a password, and after two thirds
// for a token. For a token, this is normally the time at which the ttl from Vault ends. The caller must hold c.mu.
func (c *Client) due(now time.Time) bool {
	if !c.usable(now) || c.held.unreported() {
		return true
	}
	again := c.lifetime() * 3 / 4
	if c.held.byToken() {
		again = c.lifetime() * 2 / 3
	} else if c.held.charges.has(failed) {
		again = min(again, slowPoll) // a check may have cleared them
	}
	return now.Sub(c.held.readAt) >= again
}

// usable reports whether there is a credential that may be sent. The caller must hold c.mu.
func (c *Client) usable(now time.Time) bool {
	return c.served(now) && !c.held.refused()
}

// served reports whether the cached credential is unexpired, and may be sent according to Vault's last response. It ignores whether Oracle
// has refused the credential. The caller must hold c.mu.
func (c *Client) served(now time.Time) bool {
	return c.held != nil && c.withdrawn.IsZero() && !c.held.withheld() && (c.held.end.IsZero() || now.Before(c.held.end))
}

// lifetime returns how long the result of the last read may be used. The caller must hold c.mu.
func (c *Client) lifetime() time.Duration {
	lifetime, watched := c.held.TTL, watchedPassword
	switch {
	case c.held.byToken():
		lifetime += lifetime / 2 // extend to the token's expiry: Vault's ttl is only two thirds of the time left
		watched = watchedToken
	case lifetime == 0:
		lifetime = defaultTTL
	}
	if c.options.Watch {
		lifetime = min(lifetime, watched)
	}
	if c.options.MaxAge > 0 {
		lifetime = min(lifetime, c.options.MaxAge)
	}
	return lifetime
}

// minTTL returns the min_ttl for the next Vault read: the lifetime that the token must have left. Normally it returns half a token's full
// lifetime, as a reserve for outages of Vault or the identity domain. After Oracle refuses a token, it returns the maximum, which forces
// Vault to get a new token. While the user's tokens are blocked, it returns 0 for the engine's default. The caller must hold c.mu.
func (c *Client) minTTL(now time.Time) time.Duration {
	switch {
	case c.held == nil || !c.held.byToken() || now.Before(c.refused.hold(c.held.Credential)):
		return 0
	case c.held.refused():
		return longestMinTTL
	}
	return min(c.held.life/2, longestMinTTL)
}

// wait returns a function that blocks until the state changes or a positive timeout elapses. The caller must hold c.mu.
func (c *Client) wait(timeout time.Duration) waitFunc {
	changed := c.changed
	return func(ctx context.Context) error {
		var over <-chan time.Time
		if timeout > 0 {
			timer := time.NewTimer(timeout)
			defer timer.Stop()
			over = timer.C
		}
		select {
		case <-changed:
			return nil
		case <-over:
			return nil
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

func (c *Client) read(ctx context.Context, arguments url.Values, r report) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	began := time.Now()
	got, withdrawn, err := c.fetch(ctx, arguments)
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	switch {
	case err == nil:
		c.withdrawn = time.Time{}
	case withdrawn && c.withdrawn.IsZero():
		c.withdrawn = now
	}
	c.readErr = err
	c.failsFrom = cmp.Or(c.failsFrom, now)
	if err == nil {
		c.failsFrom = time.Time{}
	}
	taken := err == nil && c.update(got, began, now)
	if h := c.held; err == nil && h == r.held {
		if r.informs() {
			h.reported = r.claim
		}
		if taken && h.state == stateVerified {
			h.reported = claim{} // the check has cleared the reported logins
			c.accept(h, r.earlier, now)
		}
	}
	switch {
	case taken && c.usable(now):
		c.next = time.Time{} // no delay is needed: the next read happens when the credential is due for a refresh
	case c.held.refused() && began.Before(c.held.refusedAt) && !c.held.noReplacement:
		c.next = time.Time{} // Oracle refused the credential during this read; read again now to report that to Vault
	case c.awaitsAnother(now), !c.usable(now) && !c.held.refused():
		c.next = now.Add(fastPoll)
	default:
		c.next = now.Add(slowPoll)
	}
	c.reading = false
	c.sendReport(now)
	c.broadcast()
}

// update caches a credential from Vault and reports whether it did. It ignores a password that is older than the cached one. It also
// does not replace a working token with a token that Oracle has refused. The caller must hold c.mu.
func (c *Client) update(got Credential, began, now time.Time) bool {
	switch {
	case c.held != nil && got.olderThan(c.held.Credential):
		return false // a lagging Vault node returned an earlier password
	case c.held != nil && got.same(c.held.Credential):
		c.held.update(got, began, now) // refresh settings such as ttl and timeout
		// If Vault returns the same token although Oracle refused it before this read, requests stop waiting for a replacement. With a
		// password they keep waiting, because a rotation may be about to finish.
		c.held.noReplacement = c.held.noReplacement || got.byToken() && !began.Before(c.held.refusedAt)
	case c.held != nil && !c.held.refused() && got.renews(c.held.Credential):
		if c.refused.contains(got) {
			c.readErr = ErrRefused
			return false
		}
		c.held.fresh = c.held.fresh && !c.held.succeeded
		c.held.update(got, began, now)
	default:
		c.replace(got, began, now)
	}
	return true
}

// replace switches to a different credential. The caller must hold c.mu.
func (c *Client) replace(got Credential, began, now time.Time) {
	next := &heldCredential{budget: loginBudget, fresh: c.held.refused() && got.renews(c.held.Credential)}
	if c.options.MaxInFlight > 0 && !got.byToken() { // a smaller limit leaves the other logins to other processes
		next.budget = min(c.options.MaxInFlight, loginBudget)
	}
	next.update(got, began, now)
	c.inherit(next, now)
	c.held = next
}

// failedAfter reports whether Oracle may have refused logins with h since Vault stored the same user's next password. Nothing has reset
// Oracle's count after those. A password that was stored later is the repair of the failures, and may be tried.
func (h *heldCredential) failedAfter(next Credential) bool {
	if h == nil || h.byToken() || h.Username != next.Username || !next.countsTests {
		return false
	}
	stored := next.LastVaultRotation
	return h.charges.latest(answered).After(stored) || h.charges.has(inFlight) && h.unansweredSince.After(stored)
}

// awaitsAnother reports whether requests should wait for Vault to return a usable credential. The caller must hold c.mu.
func (c *Client) awaitsAnother(now time.Time) bool {
	switch h := c.held; {
	case h == nil || c.options.RotationWait < 0:
		return false
	case !c.withdrawn.IsZero():
		return now.Sub(c.withdrawn) < vaultWait
	case h.withheld():
		return h.state == stateRotating && now.Sub(h.stateSince) < announcedWait
	default:
		return h.refused() && !h.noReplacement && now.Sub(h.refusedAt) < c.options.RotationWait
	}
}
