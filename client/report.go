package client

import (
	"cmp"
	"context"
	"net/url"
	"strconv"
	"time"
)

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
	latest        time.Time // when a login last failed
}

// claim returns what the next read of Vault should say. The engine counts lost answers only together with a refusal.
func (cc *cachedCredential) claim() claim {
	if cc == nil || cc.byToken() || cc.charges.hasTest(inFlight) { // a check beside a test could be one login too many
		return claim{}
	}
	failures, latest := cc.charges.count(failed), cc.charges.latest(failed)
	lastRefused := cc.spent() && cc.charges[cc.budget:].hasTest(refused)
	isNew := failures != cc.reported.failures || latest.After(cc.reported.latest)
	checkRefused := cc.state == stateRefused && cc.charges.has(byEngine) && failures > 0
	switch {
	case lastRefused && isNew && cc.state.sendable():
		return claim{refusedVersion, resultRefused, failures, latest} // the engine's check could lock the account
	case cc.refused(), cc.charges.has(refused), checkRefused:
		return claim{refusedVersion, "", failures, latest}
	case cc.charges.has(unclear) && cc.phase == phaseOpen: // a test has proved nothing
		return claim{doubtedVersion, resultInconclusive, cc.charges.count(unclear), latest}
	case cc.charges.has(unclear) && cc.spent() && !cc.charges.has(unanswered|byEngine): // the last login is safer as a check
		return claim{doubtedVersion, resultInconclusive, cc.reported.failures, latest}
	case cc.reported.failures > 0 && !cc.charges.has(unclear):
		return claim{doubtedVersion, resultAccepted, 0, latest}
	case failures > 0:
		return claim{doubtedVersion, "", 0, latest} // only asks whether a check has succeeded since
	}
	return claim{}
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
			c.refresh(context.Background(), time.Now())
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
