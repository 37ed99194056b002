package client

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// A waitFunc blocks until the Client's state may have changed.
type waitFunc func(context.Context) error

// tryCurrent returns the credential to send to path. If none is available, it returns a waitFunc or an error.
func (c *Client) tryCurrent(ctx context.Context, path string, now time.Time) (*cachedCredential, waitFunc, error) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.closed {
		return nil, nil, ErrClosed
	}
	if until := c.paths.until(path, now); !until.IsZero() {
		return nil, nil, &PathHeldError{Path: path, Until: until}
	}

	// Both calls only start work in the background, if it is due.
	c.refresh(ctx, now)
	if c.cached.refused() {
		c.startTest(cmp.Or(path, c.lastGood), now)
	}

	if c.usable(now) {
		if c.awaitsRead(now) {
			return nil, c.wait(c.readWaitEnds.Sub(now)), nil
		}
		return c.cached, nil, nil
	}

	// Nothing can be sent. Wait if a test or a read of Vault may change that. A refused password does not wait for a Vault that hangs,
	// unless a replacement is still expected.
	isRefused := c.cached.refused()
	awaitsTest := isRefused && c.cached.testing()
	givesUpOnRead := isRefused && !c.cached.byToken() && c.vaultHangs(now) && !c.awaitsAnother(now)
	switch {
	case awaitsTest, c.reading && !givesUpOnRead:
		return nil, c.wait(time.Second), nil // a test may start while Vault does not answer
	case c.awaitsAnother(now):
		return nil, c.wait(c.nextRead.Sub(now)), nil
	}

	// The error names the cause: either Vault gave no credential, or the credential must not be sent.
	mustNotBeSent := isRefused || c.cached.withheld()
	if !c.withdrawn.IsZero() || !mustNotBeSent {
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
	if c.due(now) && !now.Before(c.nextRead) {
		c.startRead(ctx, now)
	}
}

// startRead starts a read of Vault unless one is running. The caller must hold c.mu.
func (c *Client) startRead(ctx context.Context, now time.Time) {
	if c.reading || c.closed {
		return
	}

	c.reading = true
	c.readBegan = now
	switch {
	case !c.options.Watch:
		c.readWaitEnds = now.Add(2 * readTimeout) // longer than a read can take, so requests wait until it ends
	case c.readErr == nil || now.Sub(c.nextRead) >= slowPoll: // Vault has not failed recently
		c.readWaitEnds = now.Add(vaultWait)
	default:
		c.readWaitEnds = now
	}

	arguments := c.arguments(now)
	r := c.cached.addReport(arguments, now)
	go c.read(context.WithoutCancel(ctx), arguments, r, c.usable(now)) // other requests need the answer even if this one is canceled
}

// awaitsRead reports whether requests must wait for the running Vault read to refresh a stale credential. The caller must hold c.mu.
func (c *Client) awaitsRead(now time.Time) bool {
	return c.reading && now.Sub(c.cached.readAt) >= c.lifetime() && now.Before(c.readWaitEnds)
}

// refusal wraps ErrRefused with the credential's source and, if known, the time when requests resume. The caller must hold c.mu.
func (c *Client) refusal(now time.Time) error {
	if until := c.refused.blockedUntil(c.cached.Credential); now.Before(until) {
		return fmt.Errorf("no token of %s from %s is sent until %s: %w", c.cached.Username, c.source(), until.UTC().Format(time.RFC3339), ErrRefused)
	}
	if c.cached.byToken() {
		return fmt.Errorf("the token of %s from %s: %w", c.cached.Username, c.source(), ErrRefused)
	}
	if c.cached.withheld() {
		return fmt.Errorf("version %d of %s has the state %s: %w", c.cached.Version, c.source(), c.cached.state, ErrRefused)
	}
	return fmt.Errorf("version %d of %s: %w", c.cached.Version, c.source(), ErrRefused)
}

// due reports whether it is time to read Vault again. That is after three quarters of c.lifetime() for a password, and after two thirds
// for a token. For a token, this is normally the time at which the ttl from Vault ends. The caller must hold c.mu.
func (c *Client) due(now time.Time) bool {
	if !c.usable(now) || c.cached.unreported() {
		return true
	}
	again := c.lifetime() * 3 / 4
	if c.cached.byToken() {
		again = c.lifetime() * 2 / 3
	} else if c.cached.charges.has(failed) {
		again = min(again, slowPoll) // a check may have cleared them
	}
	if c.wantsNewLimit() {
		again = min(again, limitLifetime*3/4)
	}
	return now.Sub(c.cached.readAt) >= again
}

// usable reports whether there is a credential that may be sent. The caller must hold c.mu.
func (c *Client) usable(now time.Time) bool {
	return c.served(now) && !c.cached.refused()
}

// served reports whether the cached credential is unexpired, and may be sent according to Vault's last response. It ignores whether Oracle
// has refused the credential. The caller must hold c.mu.
func (c *Client) served(now time.Time) bool {
	if c.cached == nil || !c.withdrawn.IsZero() || c.cached.withheld() {
		return false
	}
	return c.cached.end.IsZero() || clock.Left(c.cached.end, now) > 0
}

// lifetime returns how long the result of the last read may be used. The caller must hold c.mu.
func (c *Client) lifetime() time.Duration {
	lifetime := c.cached.TTL
	watched := watchedPassword
	if c.cached.byToken() {
		lifetime += lifetime / 2 // extend to the token's expiry: Vault's ttl is only two thirds of the time left
		watched = watchedToken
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
	case c.cached == nil || !c.cached.byToken() || now.Before(c.refused.blockedUntil(c.cached.Credential)):
		return 0
	case c.cached.refused():
		return longestMinTTL
	}
	return min(c.cached.life/2, longestMinTTL)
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

// read reads the credential from Vault, caches it, and sets the time of the next read. The arguments carry the report r about failed
// logins, and usable says whether the cached credential may be sent. startRead runs it in its own goroutine.
func (c *Client) read(ctx context.Context, arguments url.Values, r report, usable bool) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()

	began := clock.Monotonic()
	got, withdrawn, err := c.fetch(ctx, arguments, usable)

	c.mu.Lock()
	defer c.mu.Unlock()
	now := clock.Monotonic()

	// Remember since when reads have failed, and since when the credential is withdrawn.
	c.readErr = err
	if err == nil {
		c.failsFrom = time.Time{}
		c.withdrawn = time.Time{}
	} else {
		c.failsFrom = cmp.Or(c.failsFrom, now)
		if withdrawn && c.withdrawn.IsZero() {
			c.withdrawn = now
		}
	}

	updated := err == nil && c.update(got, began, now)

	// Vault has received the report, which matters only while it is about the cached credential.
	if cc := c.cached; err == nil && cc == r.cached {
		cc.noteDelivered(r)
		if updated && cc.state == stateVerified {
			cc.reported = claim{} // the check has cleared the reported logins
			c.accept(cc, r.earlier, now)
		}
	}

	// Choose the earliest time of the next read.
	switch {
	case updated && c.usable(now):
		c.nextRead = time.Time{} // no delay is needed: the next read happens when the credential is due for a refresh
	case c.cached.refused() && began.Before(c.cached.refusedAt) && !c.cached.noReplacement:
		c.nextRead = time.Time{} // Oracle refused the credential during this read; read again now to report that to Vault
	case c.awaitsAnother(now), !c.usable(now) && !c.cached.refused(): // a replacement is expected, or Vault has given nothing to send
		c.nextRead = now.Add(fastPoll)
	default:
		c.nextRead = now.Add(slowPoll)
	}

	c.reading = false
	c.sendReport(now)
	c.broadcast()
}

// update caches a credential from Vault and reports whether it did. It ignores a password that is older than the cached one. It also
// does not replace a working token with a token that Oracle has refused. The caller must hold c.mu.
func (c *Client) update(got Credential, began, now time.Time) bool {
	switch {
	case c.cached != nil && got.olderThan(c.cached.Credential):
		return false // a lagging Vault node returned an earlier password
	case c.cached != nil && got.same(c.cached.Credential):
		c.cached.update(got, began, now) // refresh settings such as ttl and timeout
		// If Vault returns the same token although Oracle refused it before this read, requests stop waiting for a replacement. With a
		// password they keep waiting, because a rotation may be about to finish.
		c.cached.noReplacement = c.cached.noReplacement || (got.byToken() && !began.Before(c.cached.refusedAt))
	case c.cached != nil && !c.cached.refused() && got.renews(c.cached.Credential):
		if c.refused.contains(got) {
			c.readErr = ErrRefused
			return false
		}
		c.cached.replacesRefused = c.cached.replacesRefused && !c.cached.succeeded
		c.cached.update(got, began, now)
	default:
		c.replace(got, began, now)
	}

	return true
}

// replace switches to a different credential. The caller must hold c.mu.
func (c *Client) replace(got Credential, began, now time.Time) {
	next := &cachedCredential{budget: loginBudget, replacesRefused: c.cached.refused() && got.renews(c.cached.Credential)}
	if c.options.MaxInFlight > 0 && !got.byToken() { // a smaller limit leaves the other logins to other processes
		next.budget = min(c.options.MaxInFlight, maxLoginBudget)
	}
	next.update(got, began, now)
	c.inherit(next, now)
	c.cached = next
}

// failedAfter reports whether Oracle may have refused logins with cc since Vault stored the same user's next password. Nothing has reset
// Oracle's count after those. A password that was stored later is the repair of the failures, and may be tried.
func (cc *cachedCredential) failedAfter(next Credential) bool {
	if cc == nil || cc.byToken() || cc.Username != next.Username || !next.engineCountsTests {
		return false
	}
	stored := next.LastVaultRotation
	return cc.charges.latest(answered).After(stored) || (cc.charges.has(inFlight) && cc.unansweredSince.After(stored))
}

// awaitsAnother reports whether requests should wait for Vault to return a usable credential. The caller must hold c.mu.
func (c *Client) awaitsAnother(now time.Time) bool {
	switch cc := c.cached; {
	case cc == nil || c.options.RotationWait < 0:
		return false
	case !c.withdrawn.IsZero():
		return now.Sub(c.withdrawn) < vaultWait
	case cc.withheld():
		return cc.state == stateRotating && now.Sub(cc.stateSince) < announcedWait
	default:
		return cc.refused() && !cc.noReplacement && now.Sub(cc.refusedAt) < c.options.RotationWait
	}
}
