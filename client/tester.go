package client

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/evidence"
)

// A test is one short request by which the Client finds out whether Oracle accepts the credential. This file decides when to send one,
// and sends it. What follows from its answer is in phase.go.

const (
	// testAccept asks for Fusion's own media types, which no firewall or gateway uses.
	testAccept = "application/json, application/vnd.oracle.adf.resourcecollection+json, application/vnd.oracle.adf.error+json"
	// testTimeout limits a test's ping, and its login.
	testTimeout = 30 * time.Second
	// The gap after an unanswered test starts at firstGap, and doubles up to longestGap.
	firstGap   = time.Second
	longestGap = 30 * time.Second
	// verdictWait is how long a test waits for Vault. The engine answers within five seconds even if its check takes longer.
	verdictWait = 7 * time.Second
)

// A testPause follows a test that Oracle neither accepted nor refused.
type testPause struct {
	err           error         // what went wrong
	end           time.Time     // when the next test may begin
	gap           time.Duration // the length of the latest pause after an unanswered login
	failArrivedBy time.Time     // waiting requests that arrived by this time fail, because the next test is unlikely to do better
}

// after returns the pause that follows a test.
func (p testPause) after(o outcome, began, now time.Time) testPause {
	switch {
	case o.verdict == evidence.Accepted, o.verdict == evidence.Refused:
		return testPause{}
	case o.verdict == evidence.Unknown:
		gap := min(max(2*p.gap, firstGap), longestGap)
		return testPause{err: noResponseError(o.err), end: now.Add(gap), gap: gap}
	case o.status == 0: // no login was spent, so the gap need not grow
		return testPause{err: noResponseError(o.err), end: now.Add(firstGap), gap: p.gap, failArrivedBy: began}
	}

	err := fmt.Errorf("it may have counted the last logins as failed, and its status %d for a test of the password proves nothing: "+
		"if this lasts, follow the integration's status in Vault, or force a check if checks are paused", o.status)
	return testPause{err: err, end: now.Add(slowPoll), failArrivedBy: began}
}

func noResponseError(cause error) error {
	return fmt.Errorf("it has not responded since an earlier request was lost (%w): check the firewall, and check whether Oracle is in maintenance", cause)
}

func (cc *cachedCredential) testing() bool { return !cc.testBegan.IsZero() }

// wantsTest reports whether a test would be of use. path is where a waiting request wants to go, or "" if none waits.
func (cc *cachedCredential) wantsTest(path string, now time.Time) bool {
	switch cc.phase {
	case phaseOpen:
		answerSoon := cc.charges.has(inFlight) && now.Sub(cc.unansweredSince) < refusalTime
		return path != "" && cc.charges.has(failed|byEngine) && !answerSoon
	case phaseDoubted, phaseSilent:
		return true
	case phaseSuspect:
		if slices.Contains(cc.suspects, path) { // this path is held even if the credential is valid, so the engine gets time to check
			return cc.engineCountsTests && len(cc.charges) < maxLoginBudget && now.Sub(cc.refusedAt) >= verdictWait
		}
		return path != ""
	default:
		return false
	}
}

// mayTest reports whether the account can afford a test. lastGood is the path of the latest success.
func (cc *cachedCredential) mayTest(lastGood string, now time.Time) bool {
	if cc.exhausted() || cc.awaitsEngine(now) {
		return false
	}
	if cc.byToken() || cc.phase != phaseSuspect || cc.charges.count(failed|inFlight) < maxLoginBudget {
		return true
	}

	// The test would be the last login before a lock. Leave that to the engine if it would not hear of the test, or if a service that
	// worked refuses every request, so that the test would probably fail too.
	worked := slices.ContainsFunc(cc.suspects, func(path string) bool { return serviceOf(path) == serviceOf(lastGood) })
	othersPassed := cc.charges.count(failed) < maxLoginBudget && now.Sub(cc.refusedAt) >= refusalTime
	return cc.engineCountsTests && (!worked || othersPassed)
}

// exhausted reports whether Oracle has refused a login, and a test or the engine has used the one login beyond the budget.
func (cc *cachedCredential) exhausted() bool {
	lastUsed := len(cc.charges) > cc.budget && (cc.charges.has(byEngine) || cc.charges.hasTest(failed))
	return lastUsed && cc.charges.has(refused)
}

// awaitsEngine reports whether the login beyond the budget is a check by the engine that may still get its answer.
func (cc *cachedCredential) awaitsEngine(now time.Time) bool {
	return len(cc.charges) > cc.budget && now.Sub(cc.charges.latest(byEngine)) < testTimeout
}

// testDue reports whether to test the current credential; see wantsTest for path. The caller must hold c.mu.
func (c *Client) testDue(path string, now time.Time) bool {
	cc := c.cached
	return !c.closed && c.served(now) && !now.Before(cc.pause.end) && cc.wantsTest(path, now) && cc.mayTest(c.lastGood, now) &&
		!c.yields(now)
}

// startTest starts a test if one is due and none is running. The caller must hold c.mu.
//
//nolint:contextcheck,nolintlint // a test belongs to no request; the first linter reads this line itself
func (c *Client) startTest(path string, now time.Time) {
	if cc := c.cached; !cc.testing() && c.testDue(path, now) {
		cc.testBegan = now
		go c.test(cc, path, cc.testURL(), cc.charges.has(unanswered) || cc.spent())
	}
}

// test pings the pod if ping is set, reads Vault, and logs in if that is still necessary.
func (c *Client) test(cc *cachedCredential, path string, address *url.URL, ping bool) {
	var err error
	if ping {
		err = c.ping(address)
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	defer c.broadcast()

	if err != nil {
		c.endTest(cc, outcome{err: err}, clock.Monotonic())
		return
	}

	// Vault may have another credential, or the result of a check that answers the question for every process.
	c.awaitVault()
	newTokenRequested := cc.byToken() && !c.readBegan.Before(cc.refusedAt) // one request for a new token is enough
	if cc == c.cached && !newTokenRequested {
		c.startRead(context.Background(), clock.Monotonic())
		c.awaitVault()
	}

	// The lock was released during the wait, so the test may have become unnecessary.
	if cc != c.cached || !c.testDue(path, clock.Monotonic()) {
		cc.testBegan = time.Time{}
		return
	}
	go c.logIn(cc.begin("", clock.Monotonic()), cc.testURL()) // the empty path marks the login as a test
}

// awaitVault waits until a running read of Vault has ended or hangs. The caller must hold c.mu, which is released meanwhile.
func (c *Client) awaitVault() {
	for c.reading && !c.vaultHangs(clock.Monotonic()) {
		wait := c.wait(fastPoll)
		c.mu.Unlock()
		_ = wait(context.Background())
		c.mu.Lock()
	}
}

// testURL returns the URL of a one-row query. It avoids a resource that has just refused the credential.
func (cc *cachedCredential) testURL() *url.URL {
	resource := "ledgersLOV"
	if slices.ContainsFunc(cc.suspects, func(path string) bool { return strings.Contains(path, resource) }) {
		resource = "invoices"
	}
	return &url.URL{
		Scheme:   "https",
		Host:     cc.host(),
		Path:     "/fscmRestApi/resources/latest/" + resource,
		RawQuery: "limit=1&onlyData=true",
	}
}

// ping sends a GET without the credential, so that no login is spent on a pod that is down. Any response of the pod is a success.
func (c *Client) ping(address *url.URL) (err error) {
	defer func() {
		if recover() != nil { // no caller can recover in this goroutine
			err = errPanicked
		}
	}()

	if base, ok := c.options.Base.(interface{ CloseIdleConnections() }); ok {
		base.CloseIdleConnections() // a firewall may have dropped them all, and the login must not be lost on one
	}

	ctx, cancel := context.WithTimeout(context.Background(), testTimeout)
	defer cancel()

	response, err := c.options.Base.RoundTrip(newGet(ctx, address)) //nolint:bodyclose // drain closes it
	if err != nil {
		return err
	}
	drain(response.Body)
	return gatewayError(response.StatusCode)
}

// logIn sends the login of a test. Like every login, it ends in c.record.
func (c *Client) logIn(l *login, address *url.URL) {
	defer func() { _ = recover() }() // no caller can recover in this goroutine, and exchange has recorded errPanicked
	ctx, cancel := context.WithTimeout(context.Background(), testTimeout)
	defer cancel()
	request := newGet(ctx, address)
	request.Body = io.NopCloser(http.NoBody)                      // keeps http.Transport from repeating the login if the connection breaks
	if response, err := c.exchange(ctx, request, l); err == nil { //nolint:bodyclose // drain closes it
		drain(response.Body)
	}
}

func newGet(ctx context.Context, address *url.URL) *http.Request {
	return (&http.Request{Method: http.MethodGet, URL: address, Header: http.Header{"Accept": {testAccept}}}).WithContext(ctx)
}
