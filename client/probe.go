package client

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/evidence"
)

// A refusal means either that the credential is invalid, or that one of Oracle's services does not accept it. A login without a clear
// answer may have been refused too. The Client finds out by one short request with the credential, called the probe.
//
// Before a probe it reads Vault, which may know the answer or have another credential. After a refusal, or if the login budget is used up,
// that read asks the engine for a check, because one check answers the question for every process. After a request without an answer the
// probe waits for a ping, a request without the credential, so that no login is spent on a pod that is down.

const (
	// probeAccept asks for Fusion's own media types, which no firewall or gateway uses.
	probeAccept = "application/json, application/vnd.oracle.adf.resourcecollection+json, application/vnd.oracle.adf.error+json"
	// probeTimeout limits a ping and a probe. The last probe gets as much time as a late answer, because it cannot be repeated.
	probeTimeout = 30 * time.Second
	// verdictWait is how long a probe waits for Vault. The engine answers within five seconds even if its check takes longer.
	verdictWait = 7 * time.Second
)

// A step is the next request with which to test a credential.
type step int

const (
	stepNone step = iota
	stepPing
	stepProbe
	stepLastProbe // a probe beyond the budget, in place of the engine's check
)

// The values of test_result in a read of creds/.
const (
	testAccepted   = "accepted"
	testRefused    = "refused"
	testUnanswered = "unanswered"
)

// probeState is the progress of finding out whether a credential is valid. It starts again when Oracle accepts the credential.
type probeState struct {
	wanted     bool  // no probe has been answered since a login without a clear answer
	paused     bool  // a request was lost, so others wait until a probe is answered
	needsPing  bool  // the pod has not answered since it left a request unanswered
	pingErr    error // why the latest ping failed
	failedPing int   // Client.pings at that ping

	running      bool          // a ping or a probe is under way
	next         time.Time     // earliest time of the next one
	gap          time.Duration // the wait after the latest probe without an answer
	inconclusive bool          // the answer to a probe proved nothing
	refused      bool          // Oracle refused a probe
	lastFailed   bool          // the last probe was refused or got no answer

	refusedTick int // loginCount.tick at the first refusal
	askedAt     int // loginCount.tick when the latest finished read of Vault began
	reported    int // the number of logins in the latest report that Vault has received
	reportedAt  time.Time
	result      string // how the last probe failed, or that reported logins are cleared, until Vault has received that
}

// spent reports whether the password's failed and running logins have used up the budget.
func (h *heldCredential) spent() bool {
	return !h.byToken() && h.logins.own()+h.logins.others() >= h.logins.budget
}

// stalled reports whether failed logins alone leave no room for a request.
func (h *heldCredential) stalled() bool { return !h.byToken() && h.logins.lost() >= h.logins.budget }

// nextStep returns what to send next to test the credential. path is where a waiting request wants to go, or "". lastGood is the path of
// the latest success. asked reports whether Vault has had its chance to answer.
func (h *heldCredential) nextStep(path, lastGood string, asked bool, now time.Time) step {
	p, n := &h.probe, &h.logins
	switch {
	case p.running, p.refused, now.Before(p.next):
		return stepNone
	case h.refused() && path == "":
		return stepNone
	case h.refused() && slices.Contains(h.suspects, path) && (!h.countsTests || h.spent() || now.Sub(h.refusedAt) < verdictWait):
		return stepNone // this request would be held even if the credential were valid, so there is no hurry
	case !h.refused() && !p.wanted && (path == "" || n.inFlight > 0 && now.Sub(h.unansweredSince) < refusalTime):
		return stepNone // no request waits, or an answer will soon make room for it
	case !asked:
		return stepNone
	case h.spent() && (p.lastFailed || n.others() > 0 && n.own()+n.others() > n.budget):
		return stepNone
	case h.spent() && h.refused() && n.own() >= loginBudget && !h.countsTests:
		return stepNone // this engine would send a fifth login
	case h.spent() && h.refused() && n.own() >= loginBudget && includesServiceOf(h.suspects, lastGood) &&
		(len(n.failed) >= loginBudget || now.Sub(h.refusedAt) < refusalTime):
		return stepNone // a service that worked refuses now, so a probe would fail too; the engine may use the last login at a better time
	case p.needsPing:
		return stepPing
	case h.spent():
		return stepLastProbe
	}
	return stepProbe
}

// includesServiceOf reports whether one of the paths belongs to the same service as path.
func includesServiceOf(paths []string, path string) bool {
	return path != "" && slices.ContainsFunc(paths, func(other string) bool { return serviceOf(other) == serviceOf(path) })
}

// needsRead reports whether Vault must be read before the credential is tested further.
func (h *heldCredential) needsRead() bool {
	p := &h.probe
	return !p.running && p.askedAt < h.logins.tick && (p.wanted || p.result != "" || !h.byToken() && (h.refused() || p.inconclusive))
}

// proceed continues to test the credential without waiting for a request, so that the engine learns of failed logins even if no more
// requests come. The caller must hold c.mu.
//
//nolint:contextcheck,nolintlint // the read belongs to no request; the first linter reads this line itself
func (c *Client) proceed(now time.Time) {
	if c.held.needsRead() {
		c.next = time.Time{}
		c.refresh(context.Background(), now)
	}
	c.startStep("", now)
	if c.retry != nil || !c.held.unreported() || !c.withdrawn.IsZero() {
		return
	}
	c.retry = time.AfterFunc(slowPoll, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.retry = nil
		if c.held.unreported() {
			c.held.logins.tick++
			c.proceed(time.Now())
		}
	})
}

// unreported reports whether the engine's own logins could lock the account, because Vault has not heard of the failed ones.
func (h *heldCredential) unreported() bool {
	return !h.byToken() && (h.probe.result != "" || len(h.logins.failed) >= loginBudget && h.probe.reported < loginBudget)
}

// startStep starts a ping or a probe if one is due. path is where a waiting request wants to go, or "". The caller must hold c.mu.
//
//nolint:contextcheck,nolintlint // pings and probes belong to no request; the first linter reads this line itself
func (c *Client) startStep(path string, now time.Time) {
	h := c.held
	if !c.served(now) {
		return
	}
	since := h.logins.tick
	if h.byToken() { // further refusals tell Vault nothing new about a token
		since = h.probe.refusedTick
	}
	asked := !c.reading && h.probe.askedAt >= since || c.vaultHangs(now)
	switch next := h.nextStep(path, c.lastGood, asked, now); next {
	case stepNone:
	case stepPing:
		h.probe.running = true
		c.pings++
		go c.ping(h, h.probeURL())
	case stepProbe, stepLastProbe:
		l := h.begin("", now)
		l.step, l.wantsProof, h.probe.running = next, true, true
		go c.probe(l, h.probeURL())
	}
}

// probeURL returns the URL of a one-row query. It avoids a resource that has just refused the credential.
func (h *heldCredential) probeURL() *url.URL {
	resource := "ledgersLOV"
	if slices.ContainsFunc(h.suspects, func(path string) bool { return strings.Contains(path, resource) }) {
		resource = "invoices"
	}
	return &url.URL{Scheme: "https", Host: h.host(), Path: "/fscmRestApi/resources/latest/" + resource, RawQuery: "limit=1&onlyData=true"}
}

// ping sends a GET without the credential. Any response shows that the pod answers.
func (c *Client) ping(h *heldCredential, address *url.URL) {
	if base, ok := c.options.Base.(interface{ CloseIdleConnections() }); ok {
		base.CloseIdleConnections() // a firewall may have dropped them all, and the probe must not be lost on one
	}
	ctx, cancel := context.WithTimeout(context.Background(), probeTimeout)
	defer cancel()
	response, err := c.options.Base.RoundTrip(newGet(ctx, address)) //nolint:bodyclose // drain closes it
	if err == nil {
		drain(response.Body)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	defer c.broadcast()
	now := time.Now()
	h.probe.running, h.probe.pingErr = false, err
	if err != nil {
		h.probe.failedPing, h.probe.next = c.pings, now.Add(fastPoll)
	} else {
		h.probe.needsPing = false
		h.logins.tick++ // the engine may have logged in meanwhile, so read Vault again
	}
	if err == nil || h.unreported() {
		c.proceed(now)
	}
}

// probe sends a GET with the credential. Like every login, it ends in c.record.
func (c *Client) probe(l *login, address *url.URL) {
	timeout := probeTimeout
	if l.step == stepLastProbe {
		timeout = lateAnswerWait
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	if response, err := c.exchange(ctx, newGet(ctx, address), l); err == nil { //nolint:bodyclose // drain closes it
		drain(response.Body)
	}
}

func newGet(ctx context.Context, address *url.URL) *http.Request {
	return (&http.Request{Method: http.MethodGet, URL: address, Header: http.Header{"Accept": {probeAccept}}}).WithContext(ctx)
}

// endProbe decides what follows a probe whose outcome has been counted. The caller must hold c.mu.
func (c *Client) endProbe(l *login, o outcome, now time.Time) {
	h := l.held
	p := &h.probe
	p.running = false
	if o.verdict == evidence.Accepted {
		return
	}
	h.logins.tick++
	switch {
	case o.verdict == evidence.Refused:
		p.refused, p.wanted = true, false
	case o.status == 0 && !h.byToken() && o.verdict == evidence.Unknown:
		// Lengthen the gap quickly. The few logins that are left must outlast a pod that answers pings but loses requests.
		p.gap = min(cmp.Or(6*p.gap, slowPoll), lateAnswerWait)
		p.next = now.Add(p.gap)
	case o.status == 0 && !h.byToken(): // there was no connection, so no login was spent
		p.wanted, p.needsPing, p.next = true, true, now.Add(fastPoll)
	default:
		p.wanted = false
		p.paused = false
		p.inconclusive = true
		p.next = now.Add(slowPoll)
	}
	// Requests that were in flight may have ended well meanwhile, and the probe was then within the budget after all.
	if n := &h.logins; l.step == stepLastProbe && o.verdict != evidence.Nothing && n.own()+n.others() > n.budget {
		p.lastFailed, p.result = true, testUnanswered
		if p.refused {
			p.result = testRefused
		}
	}
	// After a 5xx or a firewall's 403, requests resume within the budget. The next one shows whether the credential works.
	if h == c.held && h.refused() && !p.refused && len(h.logins.failed) < h.logins.budget {
		c.resume(h, now)
		h.succeeded = false
	}
}

// errUnproved returns the error for a request that was not sent because earlier logins had no clear answer.
func (h *heldCredential) errUnproved() error {
	if err := h.probe.pingErr; err != nil {
		return fmt.Errorf("nothing was sent, because %s has not answered since an earlier request was lost (%w): check the firewall, and "+
			"check whether Oracle is in maintenance", h.ServerURL, err)
	}
	return fmt.Errorf("nothing was sent, because Oracle may have counted the last logins of %s as failed, and more could lock the account: "+
		"if this lasts, follow the integration's status in Vault, or force a check if checks are paused", h.Username)
}
