package client

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"
	"time"
)

// A 401 means either that the credential is invalid, or that one service does not accept it. The Client stops sending and finds
// out which. It asks Vault first, because one login of the engine informs every process. If Vault has no verdict and another
// path is wanted, it sends one short request of its own: the probe.

// probeTimeout bounds the probe, for which other requests wait.
const probeTimeout = 10 * time.Second

// probeState is the progress of the probe after a refusal.
type probeState int

const (
	probeAfterRead probeState = iota // Vault has not been asked yet
	probeReady
	probeRunning
	probeSpent
)

// refuse records a failed login. path is empty if the response was not a 401. The lock is held.
func (c *Client) refuse(held *heldCredential, path string, now time.Time) {
	if !c.paths.until(path, now).IsZero() {
		return // a late answer from a path that is known to refuse
	}
	held.strikes++
	if !held.refused() {
		held.refusedAt, held.noReplacement, held.suspects, held.probe = now, false, nil, probeAfterRead
		var hold time.Time
		if held.fresh { // this token replaced a refused one, so a third would fail too
			hold = now.Add(tokenHold)
		}
		c.refused = c.refused.with(held.Credential, hold)
		if held == c.held {
			c.next = time.Time{} // Vault may already have a replacement
		}
	}
	if path != "" && !slices.Contains(held.suspects, path) {
		held.suspects = append(held.suspects, path)
	}
}

// applyVerdict applies a read that began after the refusal. The lock is held.
func (c *Client) applyVerdict(answered bool, now time.Time) {
	switch {
	case answered && c.held.state == stateVerified:
		c.resume(true, now)
	case c.held.probe == probeAfterRead:
		c.held.probe = probeReady
	}
}

// resume holds the paths that answered 401, and lets all other requests go on. The lock is held.
func (c *Client) resume(verified bool, now time.Time) {
	h := c.held
	if verified && now.Sub(h.refusedAt) > longestHold {
		h.suspects = nil // a login so much later shows that an outage has ended, not that the path was the cause
	}
	for _, path := range h.suspects {
		c.paths.hold(path, now)
	}
	c.refused = c.refused.without(h.Credential)
	h.refusedAt, h.suspects, h.accepted, c.next = time.Time{}, nil, verified, time.Time{}
	if verified {
		h.strikes, h.fresh = 0, false
	}
}

// mayProbe reports whether a request for path justifies the probe, and the login budget allows it. The lock is held.
func (c *Client) mayProbe(path string, now time.Time) bool {
	h := c.held
	if !h.refused() || h.probe != probeReady || !c.served(now) {
		return false
	}
	path = cmp.Or(path, c.lastGood)
	return path != "" && !slices.Contains(h.suspects, path) && (h.byToken() || h.strikes+h.inFlight < passwordsInFlight)
}

// probeURL returns a cheap resource that has not just answered 401.
func (h *heldCredential) probeURL() string {
	resource := "ledgersLOV"
	if slices.ContainsFunc(h.suspects, func(path string) bool { return strings.Contains(path, resource) }) {
		resource = "invoices"
	}
	return h.ServerURL + "/fscmRestApi/resources/latest/" + resource + "?limit=1&onlyData=true"
}

// probe tests a refused credential at address.
func (c *Client) probe(ctx context.Context, held *heldCredential, credential Credential, address string) {
	status := c.status(ctx, credential, address)
	c.mu.Lock()
	defer c.mu.Unlock()
	defer c.broadcast()
	held.probe = probeSpent
	if status == 0 || status == http.StatusUnauthorized {
		held.strikes++
	}
	// 403 is an accepted login without the privilege. After an answer that proves nothing, the next request is the test.
	verified := isSuccess(status) || status == http.StatusForbidden
	if held == c.held && held.refused() && (verified || status != http.StatusUnauthorized && held.strikes < passwordsInFlight) {
		c.resume(verified, time.Now())
	}
}

// status returns the status of a GET, or 0 if there is no response.
func (c *Client) status(ctx context.Context, credential Credential, address string) int {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return 0
	}
	credential.authorize(request)
	response, err := c.options.Base.RoundTrip(request) //nolint:bodyclose // drain closes it
	if err != nil {
		return 0
	}
	drain(response.Body)
	return response.StatusCode
}

func isSuccess(status int) bool {
	return status >= http.StatusOK && status < http.StatusMultipleChoices
}
