package client

import (
	"net/http"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/evidence"
)

// Oracle locks an account at the fifth failed login in a row. A Client spends at most loginBudget logins without proof that the password
// is valid. The fourth is kept for a check by the engine or, if the engine cannot check, for one test by the Client; see probe.go.
const loginBudget = 3

// A loginCount tracks the logins that Oracle has counted as failed, or may count.
type loginCount struct {
	// tick increases with each event that Vault should hear of. It orders events, which timestamps cannot do if they are equal.
	tick     int
	inFlight int      // logins that wait for an answer
	failed   []*login // refused or unknown logins that no accepted login has followed
	// open lists the requests whose callers have given up, and that an accepted login has overtaken. A busy service may still look at
	// their logins, after the password has changed.
	open []*login
	// engine is the number of failed logins that Vault reports for the engine. An accepted login of this Client followed engineCleared
	// of them.
	engine, engineCleared int
	budget                int       // how many logins the Client may spend before it asks the engine
	latest                time.Time // when the latest login failed
}

// own returns the number of this Client's logins that have failed or may still fail.
func (n *loginCount) own() int { return len(n.failed) + n.inFlight + len(n.open) }

// others returns the number of the engine's logins that Oracle may count.
func (n *loginCount) others() int { return n.engine - n.engineCleared }

// lost returns by how much failed logins reduce the requests in flight. The engine's logins alone always leave room for one request.
func (n *loginCount) lost() int { return len(n.failed) + min(n.others(), n.budget-1) }

// anyUnanswered reports whether a failed login got no response at all.
func (n *loginCount) anyUnanswered() bool {
	return slices.ContainsFunc(n.failed, func(l *login) bool { return l.unanswered })
}

func (n *loginCount) setEngine(failed int) {
	n.engine, n.engineCleared = failed, min(n.engineCleared, failed)
}

func (n *loginCount) add(l *login, now time.Time) {
	if !slices.Contains(n.failed, l) {
		n.tick++
		n.failed, l.failedAt, n.latest = append(n.failed, l), n.tick, now
		n.failed = n.failed[max(0, len(n.failed)-maxRefusals):] // tokens have no budget that would bound the list
	}
}

func (n *loginCount) remove(l *login) {
	n.failed = slices.DeleteFunc(n.failed, func(other *login) bool { return other == l })
}

// openAt returns the number of open requests for the service of path.
func (n *loginCount) openAt(path string) (count int) {
	for _, l := range n.open {
		if serviceOf(l.path) == serviceOf(path) {
			count++
		}
	}
	return count
}

// clear forgets the logins that had failed when an accepted login began at the given tick. Oracle may have counted later ones after it
// reset its count: a report that was accepted an hour ago says nothing about a password that was changed since.
func (n *loginCount) clear(tick int) {
	n.failed = slices.DeleteFunc(n.failed, func(l *login) bool {
		if l.failedAt <= tick && l.stopWaiting != nil {
			n.open = append(n.open, l)
			time.AfterFunc(time.Until(l.began.Add(l.credential.Timeout)), l.stopWaiting)
		}
		return l.failedAt <= tick
	})
}

// A login is one request with the credential. The fields after credential are guarded by Client.mu.
type login struct {
	held       *heldCredential
	credential Credential
	path       string // the URL path, or "" for a probe
	step       step   // stepProbe or stepLastProbe for a probe
	tick       int    // loginCount.tick when the login began
	engine     int    // loginCount.engine at that time
	began      time.Time
	wantsProof bool

	ended       bool   // the login no longer counts as in flight
	unanswered  bool   // it ended without a response
	failedAt    int    // loginCount.tick when it was added to the failed logins
	stopWaiting func() // cancels a request whose caller has given up; nil once it has ended
}

// begin counts a login as in flight. The caller must hold c.mu.
func (h *heldCredential) begin(path string, now time.Time) *login {
	n := &h.logins
	n.inFlight++
	if n.inFlight == 1 {
		h.unansweredSince = now
	}
	return &login{held: h, credential: h.Credential, path: path, began: now, tick: n.tick, engine: n.engine, wantsProof: len(n.failed)+n.others() > 0}
}

// An outcome is how a login ended.
type outcome struct {
	verdict evidence.Verdict
	status  int  // 0 if no response arrived
	success bool // Fusion answered with a success, which need not prove the login
}

// end records the outcome of a login. It may be called again if an answer arrives after the Client has counted the login as unknown.
func (c *Client) end(l *login, o outcome) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.record(l, o, time.Now())
}

// record is like end, but the caller must hold c.mu.
func (c *Client) record(l *login, o outcome, now time.Time) {
	h, late := l.held, l.ended
	if late {
		l.stopWaiting = nil
		h.logins.open = slices.DeleteFunc(h.logins.open, func(other *login) bool { return other == l })
	} else {
		l.ended = true
		h.logins.inFlight--
	}
	if late && o.status == 0 { // the login has been counted already
		c.broadcast()
		return
	}
	if (o.verdict == evidence.Refused || o.verdict == evidence.Unknown) && h.probe.gap == 0 {
		h.probe.next = time.Time{} // an earlier probe says nothing about this login
	}
	switch o.verdict {
	case evidence.Refused:
		c.refuse(l, o.status, now)
	case evidence.Unknown:
		h.doubt(l, o.status, now)
	case evidence.Accepted:
		h.logins.remove(l)
		h.logins.engineCleared = max(h.logins.engineCleared, min(l.engine, h.logins.engine))
		if !h.refused() || l.step != stepNone { // a late success does not outweigh a refusal
			c.prove(h, l.tick, now)
		}
	case evidence.Nothing:
		h.logins.remove(l)
		if late && len(h.logins.failed) == 0 && !h.refused() {
			h.restartProbe()
		}
	}
	if o.success && l.path != "" {
		h.succeeded, c.lastGood = true, l.path
		delete(c.paths, l.path)
	}
	if l.step != stepNone && !late {
		c.endProbe(l, o, now)
	}
	c.proceed(now)
	c.broadcast()
}

// doubt records a login that Oracle may have counted as failed. The status is 0 if there was no response. A token is not doubted,
// because nothing but a refusal suggests that Oracle counts it.
func (h *heldCredential) doubt(l *login, status int, now time.Time) {
	if h.byToken() {
		return
	}
	h.logins.add(l, now)
	h.probe.wanted = true
	if status == 0 {
		l.unanswered, h.probe.needsPing = true, true
		h.probe.paused = h.probe.paused || l.stopWaiting == nil // an answer that is merely late stops nobody
	}
}

// refuse records a login that Oracle refused. The caller must hold c.mu.
func (c *Client) refuse(l *login, status int, now time.Time) {
	h := l.held
	h.logins.add(l, now)
	if l.path != "" && !c.paths.until(l.path, now).IsZero() {
		h.probe.wanted = !h.byToken() // a late refusal on a path that is already blocked; a test resets Oracle's count
		return
	}
	if l.path != "" && !slices.Contains(h.suspects, l.path) {
		h.suspects = append(h.suspects, l.path)
	}
	if h.byToken() && l.path != "" && status != http.StatusUnauthorized {
		h.probe.wanted = true // many SOAP services take no token at all, so test this token before replacing it
		return
	}
	if !h.refused() {
		h.refusedAt, h.noReplacement, h.probe.refusedTick = now, false, h.logins.tick
		var hold time.Time
		if h.fresh { // two tokens in a row were refused, so block this user's tokens: a third would fail too
			hold = now.Add(tokenHold)
		}
		c.refused = c.refused.with(h.Credential, hold)
		if h == c.held {
			c.next = time.Time{} // read Vault at once, because it may already have a replacement
		}
	}
}

// prove records that Oracle accepted the credential in a login that began at the given tick. The caller must hold c.mu.
func (c *Client) prove(h *heldCredential, tick int, now time.Time) {
	h.logins.clear(tick)
	if h.probe.refused || h.refused() && now.Sub(h.refusedAt) > longestHold {
		h.suspects = nil // the credential itself was refused, or there was an outage, so do not block the paths
	}
	c.resume(h, now)
	h.succeeded, h.fresh = true, false
	h.restartProbe()
}

// restartProbe forgets the progress of testing, after failed logins have been cleared.
func (h *heldCredential) restartProbe() {
	old, rest := h.probe, len(h.logins.failed) > 0 && !h.byToken()
	h.probe = probeState{running: old.running, wanted: rest, needsPing: rest && old.needsPing}
	if !rest && (old.reported > 0 || old.result == testAccepted) {
		h.probe.result = testAccepted
		h.logins.tick++
	}
}

// assumeFailed counts logins that have failed with an earlier password or in an earlier process. Oracle's count outlasts both.
func (h *heldCredential) assumeFailed(logins int, now time.Time) {
	for len(h.logins.failed) < min(logins, loginBudget) {
		h.logins.add(&login{}, now)
		h.probe.wanted, h.probe.needsPing = true, true
	}
}

// resume blocks the paths that refused the credential, and lets requests to all other paths continue. The caller must hold c.mu.
func (c *Client) resume(h *heldCredential, now time.Time) {
	for _, path := range h.suspects {
		c.paths.hold(path, now)
	}
	if h.refused() {
		c.refused, c.next = c.refused.without(h.Credential), time.Time{}
	}
	h.refusedAt, h.suspects = time.Time{}, nil
}
