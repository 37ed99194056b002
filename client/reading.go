package client

import (
	"context"
	"fmt"
	"net/url"
	"time"
)

// waiting blocks until something may have changed.
type waiting func(context.Context) error

// look returns the credential to send to path, or a function that waits for it, or the reason why there is none.
func (c *Client) look(ctx context.Context, path string, now time.Time) (*holding, waiting, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if until := c.paths.until(path, now); !until.IsZero() {
		return nil, nil, &PathHeldError{Path: path, Until: until}
	}
	c.refresh(ctx, now)
	if c.mayProbe(path, now) {
		c.held.probe = probeRunning
		go c.probe(context.Background(), c.held, c.held.Credential, c.held.probeURL()) //nolint:contextcheck,gosec // it belongs to no request
	}
	switch {
	case c.usable(now):
		if c.awaitsRead(now) {
			return nil, c.wait(c.readWait.Sub(now)), nil
		}
		return c.held, nil, nil
	case c.reading, c.held.refused() && c.held.probe == probeRunning:
		return nil, c.wait(0), nil
	case c.awaitsAnother(now):
		return nil, c.wait(c.next.Sub(now)), nil
	case !c.withdrawn.IsZero(), !c.held.refused() && !c.held.withheld():
		return nil, nil, fmt.Errorf("read the credential at %s: %w", c.options.Path, c.readErr)
	}
	return nil, nil, c.refusal(now)
}

// refresh starts a read of Vault if one is due and none is running. The lock is held.
func (c *Client) refresh(ctx context.Context, now time.Time) {
	if !c.due(now) || c.reading || now.Before(c.next) {
		return
	}
	c.reading = true
	switch {
	case !c.options.Watch:
		c.readWait = now.Add(2 * readLimit) // the read ends first
	case c.readErr == nil || now.Sub(c.next) >= againLater: // unless Vault failed a moment ago
		c.readWait = now.Add(vaultWait)
	default:
		c.readWait = now
	}
	go c.read(context.WithoutCancel(ctx), c.arguments(now)) // other requests need the answer even if this one is canceled
}

// awaitsRead reports whether the credential is so old that requests wait for the running read. The lock is held.
func (c *Client) awaitsRead(now time.Time) bool {
	return c.reading && now.Sub(c.held.readAt) >= c.lifetime() && now.Before(c.readWait)
}

// refusal says what is not sent, and for how long. The lock is held.
func (c *Client) refusal(now time.Time) error {
	if hold := c.refused.hold(c.held.Credential); now.Before(hold) {
		return fmt.Errorf("no token of %s from %s is sent until %s: %w", c.held.Username, c.place(), hold.UTC().Format(time.RFC3339), ErrRefused)
	}
	if c.held.byToken() {
		return fmt.Errorf("the token of %s from %s: %w", c.held.Username, c.place(), ErrRefused)
	}
	if c.held.withheld() {
		return fmt.Errorf("version %d of %s has the state %s: %w", c.held.Version, c.place(), c.held.state, ErrRefused)
	}
	return fmt.Errorf("version %d of %s: %w", c.held.Version, c.place(), ErrRefused)
}

// due says whether Vault should be asked: after three quarters of a password's lifetime, and after two thirds of a token's,
// which is when its ttl is over. The lock is held.
func (c *Client) due(now time.Time) bool {
	if !c.usable(now) {
		return true
	}
	again := c.lifetime() * 3 / 4
	if c.held.byToken() {
		again = c.lifetime() * 2 / 3
	}
	return now.Sub(c.held.readAt) >= again
}

// usable reports whether there is a credential that may be sent. The lock is held.
func (c *Client) usable(now time.Time) bool {
	return c.served(now) && !c.held.refused()
}

// served reports whether Vault's last answer allows sending the credential. The lock is held.
func (c *Client) served(now time.Time) bool {
	return c.held != nil && c.withdrawn.IsZero() && !c.held.withheld() && (c.held.end.IsZero() || now.Before(c.held.end))
}

// lifetime is how long what was read is good for. The lock is held.
func (c *Client) lifetime() time.Duration {
	lifetime, watched := c.held.TTL, watchedPassword
	switch {
	case c.held.byToken():
		lifetime += lifetime / 2 // ttl is two thirds of what is left
		watched = watchedToken
	case lifetime == 0:
		lifetime = unscheduled
	}
	if c.options.Watch {
		lifetime = min(lifetime, watched)
	}
	if c.options.MaxAge > 0 {
		lifetime = min(lifetime, c.options.MaxAge)
	}
	return lifetime
}

// minTTL is how long the next token has to live at least; 0 leaves it to the engine. Half of a life, so that there is always
// time left when Vault or the identity domain is away; and after a refusal as long as can be asked for, which brings a fresh
// one, unless none would be sent. The lock is held.
func (c *Client) minTTL(now time.Time) time.Duration {
	switch {
	case c.held == nil || !c.held.byToken() || now.Before(c.refused.hold(c.held.Credential)):
		return 0
	case c.held.refused():
		return longestMinTTL
	}
	return min(c.held.life/2, longestMinTTL)
}

// wait waits for a change; with a time of more than 0, for that at most. The lock is held when it is made.
func (c *Client) wait(most time.Duration) waiting {
	changed := c.changed
	return func(ctx context.Context) error {
		var over <-chan time.Time
		if most > 0 {
			timer := time.NewTimer(most)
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

// read reads Vault once and applies the answer.
func (c *Client) read(ctx context.Context, arguments url.Values) {
	ctx, cancel := context.WithTimeout(ctx, readLimit)
	defer cancel()
	began := time.Now()
	got, withdrawn, err := c.ask(ctx, arguments)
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
	taken := err == nil && c.take(got, began, now)
	if c.held.refused() && !began.Before(c.held.refusedAt) {
		c.applyVerdict(taken, now)
	}
	switch {
	case taken && c.usable(now):
		c.next = time.Time{} // its age decides
	case c.held.refused() && began.Before(c.held.refusedAt) && !c.held.noOther:
		c.next = time.Time{} // this read did not report the refusal
	case c.awaitsAnother(now), !c.usable(now) && !c.held.refused():
		c.next = now.Add(againSoon)
	default:
		c.next = now.Add(againLater)
	}
	c.reading = false
	c.announce()
}

// take stores a credential that was read. It reports false if the one it has is better. The lock is held.
func (c *Client) take(got Credential, began, now time.Time) bool {
	switch {
	case c.held != nil && got.olderThan(c.held.Credential):
		return false // Oracle will tell whether the newer one is valid
	case c.held != nil && got.same(c.held.Credential):
		c.held.take(got, began, now) // ttl, timeout and the like
		// The next password may come a little later. A fresh token was asked for, so there is none.
		c.held.noOther = c.held.noOther || got.byToken() && !began.Before(c.held.refusedAt)
	case c.held != nil && !c.held.refused() && got.renews(c.held.Credential):
		if c.refused.include(got) {
			c.readErr = ErrRefused
			return false
		}
		c.held.fresh = c.held.fresh && !c.held.accepted
		c.held.take(got, began, now)
	default:
		c.replace(got, began, now)
	}
	return true
}

// replace puts another credential in the place of what is held. The lock is held.
func (c *Client) replace(got Credential, began, now time.Time) {
	next := &holding{fresh: c.held.refused() && got.renews(c.held.Credential)}
	next.take(got, began, now)
	if c.refused.include(got) || now.Before(c.refused.hold(got)) {
		next.refusedAt, next.noOther, next.probe = began, true, probeSpent // no news, so nothing to wait for
		if next.fresh && c.held.probe < probeRunning {                     // the token was renewed before its refusal was examined
			next.suspects, next.probe = c.held.suspects, probeReady
		}
	}
	c.held = next
}

// awaitsAnother reports whether requests wait for the next read, because it may bring a usable credential. The lock is held.
func (c *Client) awaitsAnother(now time.Time) bool {
	switch h := c.held; {
	case h == nil || c.options.RotationWait < 0:
		return false
	case !c.withdrawn.IsZero():
		return now.Sub(c.withdrawn) < vaultWait
	case h.withheld():
		return h.state == stateRotating && now.Sub(h.stateSince) < announcedWait
	default:
		return h.refused() && !h.noOther && now.Sub(h.refusedAt) < c.options.RotationWait
	}
}
