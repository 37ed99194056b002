package client

import (
	"errors"
	"net/http"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/evidence"
)

// A phase is what the Client knows about its credential. It decides whether requests are sent, and whether the credential is tested.
// Every change of the phase is in this file:
//
//	event                                   open      doubted   silent    suspect   refused
//	an answer is unclear                    doubted   -         -         -         -
//	a caller leaves a sent request          doubted   -         -         -         -
//	a request ends without an answer (4)    silent    silent    -         -         -
//	a request is refused (1)                suspect   suspect   suspect   -         -
//	a request or late test is accepted (2)  -         open      open      -         -
//	a test's login ends without an answer   silent    silent    -         silent(3) -
//	a test's login runs out of time         -         silent    -         silent(3) -
//	a test's answer proves nothing          -         open      open      open(3)   -
//	a test is refused                       refused   refused   refused   refused   -
//	a test is accepted in time (2)          -         open      open      open      open
//	Vault verifies it (2), or Forgive       -         open      open      open      open
//
//	(1) The phase is only doubted if the path is already held, or if a SOAP service refuses a token.
//	(2) If another login has failed since this one began, the phase is doubted or silent for that login.
//	(3) The phase stays suspect if failed logins have used up the budget.
//	(4) A gateway's 502 or 504 is no answer.
//
// The paths that refused a request are held when the phase suspect ends. A token is never silent, and only a refusal makes it doubted,
// because nothing else suggests that Oracle counts it. Another credential starts in its own phase; see inherit. A failed ping changes no
// phase. In every phase, tests end once a refusal has been seen and the login beyond the budget is spent; see exhausted.
type phase int

// The phases are in order of severity, so that a failure can raise the phase with max.
const (
	phaseOpen    phase = iota // requests are sent within the budget
	phaseDoubted              // the same, and a test is due
	phaseSilent               // requests wait, and tests repeat until one is answered
	phaseSuspect              // no request is sent; a check or a test must show whether the credential or the path is at fault
	phaseRefused              // nothing is sent
)

// refused reports whether requests have stopped because Oracle refused the credential.
func (cc *cachedCredential) refused() bool { return cc != nil && cc.phase >= phaseSuspect }

// An outcome is how a login ended.
type outcome struct {
	verdict evidence.Verdict
	status  int   // 0 if no response arrived
	err     error // why none arrived
	success bool  // Fusion answered with a success, which need not prove the login
}

// record applies the outcome of a login. It is called a second time if the answer comes after errGaveUp. The caller must hold c.mu.
func (c *Client) record(l *login, o outcome, now time.Time) {
	cc := l.cached
	late := l.kind != inFlight // the login was already recorded as abandoned
	if late && o.status == 0 { // no answer came after all, so there is nothing to add
		return
	}
	endsTest := l.testsCredential && !late

	// The login stays charged only if Oracle has counted it as failed, or may have.
	switch {
	case o.verdict == evidence.Refused:
		cc.acceptedAt = time.Time{}
		c.refuse(l, o.status, now)
	case o.verdict == evidence.Unknown && !cc.byToken():
		cc.acceptedAt = time.Time{}
		cc.doubt(l, o, now)
	default:
		cc.charges.remove(l.charge)
	}

	// After a refusal only a timely test proves the credential. A late success does not outweigh the refusal.
	if o.verdict == evidence.Accepted && (endsTest || !cc.refused()) {
		c.accept(cc, l.earlier, now)
		cc.noteAccepted(l)
	}

	// A path that has given an application a success is no longer held.
	if o.success && !l.testsCredential {
		cc.succeeded = true
		c.lastGood = l.path
		delete(c.paths, l.path)
	}

	if endsTest {
		c.endTest(cc, o, now)
	}

	// Do not wait for the next request, because the engine should learn of a wrong password before its own check.
	c.sendReport(now)
	c.startTest("", now) // without the path of a waiting request
	c.broadcast()
}

// doubt records a login with a password that Oracle may have counted as failed.
func (cc *cachedCredential) doubt(l *login, o outcome, now time.Time) {
	kind := lost
	next := phaseSilent
	switch {
	case o.status != 0:
		kind = unclear
		next = phaseDoubted
	case errors.Is(o.err, errGaveUp):
		kind = abandoned
		next = phaseDoubted
	}

	cc.charges.fail(l.charge, kind, now)
	if !l.testsCredential || kind == lost { // a slow test must not undo a login that was accepted meanwhile
		cc.raise(next)
	}
}

// raise moves to a more severe phase after a failed login.
func (cc *cachedCredential) raise(next phase) {
	if cc.phase == phaseOpen {
		cc.pause = testPause{} // an earlier test says nothing about this login
	}
	cc.phase = max(cc.phase, next)
}

// refuse records a login that Oracle refused. The caller must hold c.mu.
func (c *Client) refuse(l *login, status int, now time.Time) {
	cc := l.cached
	cc.charges.fail(l.charge, refused, now)

	// Only a refused test proves that the credential is at fault. For any other request, the fault may be the path's.
	next := phaseSuspect
	switch {
	case l.testsCredential:
		next = phaseRefused
	case !c.paths.until(l.path, now).IsZero():
		next = phaseDoubted // the path is known to be at fault, and a test resets Oracle's count
	default:
		if !slices.Contains(cc.suspects, l.path) {
			cc.suspects = append(cc.suspects, l.path)
		}
		if cc.byToken() && status != http.StatusUnauthorized {
			next = phaseDoubted // many SOAP services take no token at all, so test this token before replacing it
		}
	}

	// If this refusal stops the requests, remember the credential, so that it is not sent when Vault returns it again.
	if next >= phaseSuspect && !cc.refused() {
		cc.refusedAt = now
		cc.noReplacement = false
		var blockedUntil time.Time
		if cc.replacesRefused { // two tokens in a row were refused, so block this user's tokens: a third would fail too
			blockedUntil = now.Add(tokenBlock)
		}
		c.refused = c.refused.with(cc.Credential, blockedUntil)
		if cc == c.cached {
			c.nextRead = time.Time{} // read Vault at once, because it may already have a replacement
		}
	}

	cc.raise(next)
}

// accept records that Oracle accepted the credential after the earlier logins had failed. The caller must hold c.mu.
func (c *Client) accept(cc *cachedCredential, earlier charges, now time.Time) {
	if cc.phase == phaseRefused || (cc.refused() && now.Sub(cc.refusedAt) > longestHold) {
		cc.suspects = nil // the credential itself was refused, or there was an outage, so do not hold the paths
	}

	c.resume(cc, now)
	cc.charges.remove(earlier...)
	cc.succeeded = true
	cc.replacesRefused = false
	cc.pause = testPause{}
	switch {
	case cc.charges.has(lost):
		cc.phase = phaseSilent
	case cc.charges.has(failed):
		cc.phase = phaseDoubted
	}
}

// endTest decides what follows a test whose login, if it sent one, has been recorded. The caller must hold c.mu.
func (c *Client) endTest(cc *cachedCredential, o outcome, now time.Time) {
	cc.pause = cc.pause.after(o, cc.testBegan, now)
	cc.testBegan = time.Time{}
	unsent := o.verdict == evidence.Nothing && o.status == 0
	if unsent || o.verdict == evidence.Accepted || cc.phase == phaseOpen || cc.phase == phaseRefused {
		return
	}

	if cc.phase == phaseSuspect {
		if cc != c.cached || cc.charges.count(failed) >= cc.budget {
			return
		}
		c.resume(cc, now)
		cc.succeeded = false // the next request goes alone, and shows whether the credential works
	}

	cc.phase = phaseOpen
	if o.status == 0 && !cc.byToken() {
		cc.phase = phaseSilent
	}
}

// resume holds the paths that refused the credential, and lets requests to all other paths continue. The caller must hold c.mu.
func (c *Client) resume(cc *cachedCredential, now time.Time) {
	for _, path := range cc.suspects {
		c.paths.hold(path, now)
	}
	if cc.refused() {
		c.refused = c.refused.without(cc.Credential)
		c.nextRead = time.Time{}
	}
	cc.phase = phaseOpen
	cc.suspects = nil
}

// forgive forgets the failed logins, and lets one request try the credential again.
func (cc *cachedCredential) forgive() {
	cc.phase = phaseOpen
	cc.suspects = nil
	cc.succeeded = false
	cc.charges = cc.charges.only(inFlight)
	cc.pause = testPause{}
	cc.reported = claim{}
	cc.forgiven = cc.state != stateRotating
}

// inherit sets the first phase of a credential that is about to replace c.cached. Oracle's count of failed logins outlasts a process and
// a password. The caller must hold c.mu.
func (c *Client) inherit(next *cachedCredential, now time.Time) {
	old := c.cached
	if old.failedAfter(next.Credential) {
		for _, earlier := range old.charges.only(answered) {
			next.charges.fail(&charge{ofOtherProcess: earlier.ofOtherProcess}, earlier.kind, earlier.failedAt)
		}
		next.charges.add(old.charges.count(inFlight|unanswered), abandoned, now)

		// The engine does not take an earlier password's test from its own budget. So count the logins that other Clients may have
		// spent too, or the engine would have one login too many.
		if old.spent() && old.charges[old.budget:].hasTest(refused) {
			next.charges.addOfOthers(maxLoginBudget-next.charges.count(failed), old.charges.latest(answered))
		}
	}

	next.charges.addOfOthers(next.readerFailures-next.charges.count(failed), now)
	if next.charges.has(failed) {
		next.phase = phaseDoubted
	}

	if c.refused.contains(next.Credential) || now.Before(c.refused.blockedUntil(next.Credential)) {
		next.phase = phaseRefused
		next.refusedAt = c.readBegan
		next.noReplacement = true
		if next.replacesRefused { // a token goes on where the previous one was, which a path may have refused
			next.phase = old.phase
			next.suspects = old.suspects
		}
	}
}
