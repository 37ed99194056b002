package client

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"
	"time"
)

// A 401 means either that the credential is invalid, or that one of Oracle's services does not accept it. The Client pauses requests to
// find out which. It asks Vault first, because one check by the engine answers the question for every process. If Vault cannot tell, and a
// request for another path is waiting, the Client tests the credential itself. That short test request is called the probe.

// probeTimeout limits the request that tests a refused credential. Other requests wait for that test.
const probeTimeout = 10 * time.Second

// probeState is the progress of the probe, the single request that tests a refused credential.
type probeState int

const (
	probeAfterRead probeState = iota // the probe must wait until Vault has been asked about the refusal
	probeReady
	probeRunning
	probeSpent
)

// refuse records a failed login. The path is empty if the response was not a 401. The caller must hold c.mu.
func (c *Client) refuse(held *heldCredential, path string, now time.Time) {
	if !c.paths.until(path, now).IsZero() {
		return // a late 401 from a path that is already blocked
	}
	held.strikes++
	if !held.refused() {
		held.refusedAt, held.noReplacement, held.suspects, held.probe = now, false, nil, probeAfterRead
		var hold time.Time
		if held.fresh { // two tokens in a row were refused, so block this user's tokens: a third would fail too
			hold = now.Add(tokenHold)
		}
		c.refused = c.refused.with(held.Credential, hold)
		if held == c.held {
			c.next = time.Time{} // read Vault at once, because it may already have a replacement
		}
	}
	if path != "" && !slices.Contains(held.suspects, path) {
		held.suspects = append(held.suspects, path)
	}
}

// applyVerdict handles a Vault read that began after Oracle refused the credential. If Vault has verified the password, requests
// resume. Otherwise the Client may test the credential itself. The caller must hold c.mu.
func (c *Client) applyVerdict(answered bool, now time.Time) {
	switch {
	case answered && c.held.state == stateVerified:
		c.resume(true, now)
	case c.held.probe == probeAfterRead:
		c.held.probe = probeReady
	}
}

// resume blocks the paths that answered 401, and lets requests to all other paths continue. The caller must hold c.mu.
func (c *Client) resume(verified bool, now time.Time) {
	h := c.held
	if verified && now.Sub(h.refusedAt) > longestHold {
		h.suspects = nil // after so long a failure, blame the 401s on an outage and do not block their paths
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

// mayProbe reports whether a request to path should trigger a test of the refused credential. It returns false if that path has itself
// answered 401. For a password, it also returns false if one more failed login could lock the account. The caller must hold c.mu.
func (c *Client) mayProbe(path string, now time.Time) bool {
	h := c.held
	if !h.refused() || h.probe != probeReady || !c.served(now) {
		return false
	}
	path = cmp.Or(path, c.lastGood)
	return path != "" && !slices.Contains(h.suspects, path) && (h.byToken() || h.strikes+h.inFlight < passwordsInFlight)
}

// probeURL returns the URL of a one-row query with which to test a refused credential. It avoids a resource that has just answered 401.
func (h *heldCredential) probeURL() string {
	resource := "ledgersLOV"
	if slices.ContainsFunc(h.suspects, func(path string) bool { return strings.Contains(path, resource) }) {
		resource = "invoices"
	}
	return h.ServerURL + "/fscmRestApi/resources/latest/" + resource + "?limit=1&onlyData=true"
}

// probe tests a refused credential with one GET request to the given URL.
func (c *Client) probe(ctx context.Context, held *heldCredential, credential Credential, address string) {
	status, verified := c.sendProbe(ctx, credential, address)
	c.mu.Lock()
	defer c.mu.Unlock()
	defer c.broadcast()
	held.probe = probeSpent
	if status == 0 || status == http.StatusUnauthorized {
		held.strikes++
	}
	// After an inconclusive result, such as a 5xx or a firewall's 403, requests also resume unless too many logins have failed. The next
	// request then shows whether the credential works.
	if held == c.held && held.refused() && (verified || status != http.StatusUnauthorized && held.strikes < passwordsInFlight) {
		c.resume(verified, time.Now())
	}
}

// sendProbe returns the status of a GET, or 0 if there is no response, and whether the response proves the credential valid.
func (c *Client) sendProbe(ctx context.Context, credential Credential, address string) (status int, verified bool) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return 0, false
	}
	request.Header.Set("Accept", probeAccept)
	credential.authorize(request)
	response, err := c.options.Base.RoundTrip(request)
	if err != nil {
		return 0, false
	}
	defer response.Body.Close()
	return response.StatusCode, provesLogin(response)
}

func isSuccess(status int) bool {
	return status >= http.StatusOK && status < http.StatusMultipleChoices
}
