package client

import (
	"cmp"
	"context"
	"net/url"
	"strconv"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// Oracle counts the failed logins of all Clients and of the engine towards one lock, so a Client reports its own when it reads creds/:
//
//	refused_version  the password's version, if Oracle has refused it
//	doubted_version  the same, if Oracle has not
//	refused_logins   how many logins the engine should count, including those in flight
//	refused_age      the seconds since a login last failed, or since the accepted one began
//	test_result      what the Client has found out itself
//
// Unless a check has succeeded since the last failure, the engine acts on the report as the constructors below say. It keeps the highest
// count, adds that of other Clients (see replicas.go), and omits its own logins if they could lock the account. A check that a claim asks
// for is also omitted if checks are paused, if one has just run, or if the password is rotating, replaced or refused. The engine answers:
//
//	password_state   verified if a check has succeeded since the last failure, which clears the failed logins; see Client.read
//	failed_logins    the failed and running logins of the engine and of operators; see cachedCredential.update
//	reported_logins  the count of all Clients, which a Client takes over when it first reads a password; see Client.inherit
//
// The engine's side is parseReaderReport in package backend, and Engine.PollPasswordStatus in package rotation.

// The query fields of creds/ that name the reported version, and the values of test_result.
const (
	refusedVersion = "refused_version"
	doubtedVersion = "doubted_version"

	resultAccepted     = "accepted"
	resultRefused      = "refused"
	resultInconclusive = "inconclusive"
)

// A claim is what the Client has to tell the engine about its password. The zero value is nothing.
type claim struct {
	field, result string
	failures      int       // the failed logins that the engine should count
	latest        time.Time // when a login last failed, or when the accepted one began
}

// claim returns what the next read of Vault should say. The first case that matches decides.
func (cc *cachedCredential) claim() claim {
	switch {
	case cc == nil, cc.byToken(): // the engine takes reports only about passwords
		return claim{}
	case cc.charges.hasTest(inFlight): // a check beside a test could be one login too many
		return claim{}
	case cc.charges.hasTest(refused) && cc.state.sendable():
		return cc.refusedTestClaim()
	case cc.refused(), cc.charges.has(refused), cc.checkRefusedToo():
		return cc.refusalClaim()
	case cc.testProvedNothing():
		return cc.inconclusiveTestClaim()
	case cc.unclearAnswersSpentBudget():
		return cc.lastLoginClaim()
	case cc.reportCleared(), !cc.acceptedAt.IsZero():
		return cc.acceptedClaim()
	case cc.charges.has(failed):
		return cc.inquiryClaim()
	}

	return claim{}
}

// refusedTestClaim returns the claim that Oracle has refused a test, which takes the place of a check, also while checks are paused. The
// engine takes the test from its own budget, so the Client claims each test once. The claim is not made for a password that is rotating,
// replaced or refused: the engine does not check it, and a rotation needs its logins.
func (cc *cachedCredential) refusedTestClaim() claim {
	return cc.newClaim(refusedVersion, resultRefused, cc.charges.count(failed))
}

// checkRefusedToo reports whether logins of the Client and of the engine have failed, and Vault calls the password refused.
func (cc *cachedCredential) checkRefusedToo() bool {
	return cc.state == stateRefused && cc.charges.has(byEngine) && cc.charges.has(failed)
}

// refusalClaim returns the claim that Oracle has refused the password. It includes unclear and unanswered logins, because Oracle probably
// refused those too. The engine counts them all, and its check shows every Client whether the password or the path is at fault.
func (cc *cachedCredential) refusalClaim() claim {
	return cc.newClaim(refusedVersion, "", cc.charges.count(failed))
}

// testProvedNothing reports whether an unclear answer remains, although no test is due for it any more.
func (cc *cachedCredential) testProvedNothing() bool {
	return cc.charges.has(unclear) && cc.phase == phaseOpen
}

// inconclusiveTestClaim returns the claim that unclear answers may hide refusals, and that the Client cannot find out. The engine counts
// them and checks the password. Unanswered logins are left out, because pods stall far more often than passwords end.
func (cc *cachedCredential) inconclusiveTestClaim() claim {
	return cc.newClaim(doubtedVersion, resultInconclusive, cc.charges.count(unclear))
}

// unclearAnswersSpentBudget reports whether unclear answers and logins in flight have used up the budget. It returns false after an
// unanswered login, which must start no check, and after a failed or running login of the engine.
func (cc *cachedCredential) unclearAnswersSpentBudget() bool {
	return cc.charges.has(unclear) && cc.spent() && !cc.charges.has(unanswered|byEngine)
}

// lastLoginClaim returns the claim that asks the engine for a check, because the last login before a lock is safer as a check than as a
// test. It only repeats the reported count: the answers may be business faults, and counting them could stop the engine's logins.
func (cc *cachedCredential) lastLoginClaim() claim {
	return cc.newClaim(doubtedVersion, resultInconclusive, cc.reported.failures)
}

// reportCleared reports whether the engine has been given a count, and no unclear answer remains. An earlier case excludes refusals.
func (cc *cachedCredential) reportCleared() bool {
	return cc.reported.failures > 0 && !cc.charges.has(unclear)
}

// acceptedClaim returns the claim that Oracle has accepted a login since the report or since the engine's failed logins, which resets Oracle's
// count. The engine forgets those logins, so that they limit neither itself nor a Client that starts. It checks nothing.
func (cc *cachedCredential) acceptedClaim() claim {
	return claim{field: doubtedVersion, result: resultAccepted, latest: cmp.Or(cc.acceptedAt, cc.charges.latest(failed))}
}

// noteAccepted makes a report due if Oracle has accepted a login that followed failed logins of the engine or of other Clients.
// While Vault goes on showing those, as for a check that hangs, a busy Client repeats the report at most every slowPoll.
func (cc *cachedCredential) noteAccepted(l *login) {
	isNews := l.earlier.has(byEngine) || l.began.Sub(cc.reported.latest) >= slowPoll
	if l.credential.hasFailuresInVault() && isNews && !cc.charges.has(failed) {
		cc.acceptedAt = l.began
	}
}

// inquiryClaim returns the claim that only asks whether a check has succeeded since the last failure, which would save a test. The engine
// counts and checks nothing.
func (cc *cachedCredential) inquiryClaim() claim {
	return cc.newClaim(doubtedVersion, "", 0)
}

// newClaim returns a claim with the time of the last failure.
func (cc *cachedCredential) newClaim(field, result string, failures int) claim {
	return claim{field: field, result: result, failures: failures, latest: cc.charges.latest(failed)}
}

// informs reports whether the engine acts on a claim.
func (c claim) informs() bool { return c.failures > 0 || c.result != "" }

// unreported reports whether there is a claim that Vault should have, and has not received.
func (cc *cachedCredential) unreported() bool {
	current := cc.claim()
	return current.informs() && current != cc.reported
}

// sendReport reads Vault if there is something new to tell it. It schedules a later read if Vault has just failed, or if a running check
// may yet be refused. The caller must hold c.mu.
//
//nolint:contextcheck,nolintlint // the read belongs to no request; the first linter reads this line itself
func (c *Client) sendReport(now time.Time) {
	switch {
	case c.closed, c.cached == nil, !c.withdrawn.IsZero():
	case c.cached.unreported() && c.readErr == nil:
		c.startRead(context.Background(), now)
	case c.cached.unreported(), c.cached.awaitsEngine(now):
		time.AfterFunc(c.reportDelay(now), func() {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.refresh(context.Background(), clock.Monotonic())
		})
	}
}

// reportDelay returns when to read Vault again without a request: after about a second for each minute that Vault has been failing. So
// the engine hears of failed logins soon after a restart, and a long outage causes few reads. The caller must hold c.mu.
func (c *Client) reportDelay(now time.Time) time.Duration {
	return min(max(now.Sub(cmp.Or(c.failsFrom, now))/64, slowPoll), slowestPoll)
}

// A report is a claim that one read of Vault carries. The zero value is no report.
type report struct {
	claim
	cached  *cachedCredential
	earlier charges // the failed logins that the answer verified clears
}

// noteDelivered records that Vault has received a report, so that the engine counts nothing twice.
func (cc *cachedCredential) noteDelivered(r report) {
	if r.informs() {
		cc.reported = r.claim
	}

	switch {
	case r.result == resultAccepted && r.latest.Equal(cc.acceptedAt):
		cc.acceptedAt = time.Time{}
	case r.result == resultRefused: // the test now counts among the engine's logins
		cc.charges.remove(r.earlier.tests(refused)...)
	}
}

// addReport adds the current claim to the query of a read, and returns it.
func (cc *cachedCredential) addReport(arguments url.Values, now time.Time) report {
	c := cc.claim()
	if c.field == "" {
		return report{}
	}

	arguments.Set(c.field, strconv.Itoa(cc.Version))
	if c.failures > 0 {
		arguments.Set("refused_logins", strconv.Itoa(c.failures+cc.charges.count(inFlight)))
	}
	if !c.latest.IsZero() {
		arguments.Set("refused_age", strconv.Itoa(int(now.Sub(c.latest).Seconds())))
	}
	if c.result != "" {
		arguments.Set("test_result", c.result)
	}

	return report{claim: c, cached: cc, earlier: cc.charges.only(failed)}
}
