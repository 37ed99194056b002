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
func (h *heldCredential) claim() claim {
	if h == nil || h.byToken() || h.charges.hasTest(inFlight) { // a check beside a test could be one login too many
		return claim{}
	}
	failures, latest := h.charges.count(failed), h.charges.latest(failed)
	lastRefused := h.spent() && h.charges[h.budget:].hasTest(refused)
	isNew := failures != h.reported.failures || latest.After(h.reported.latest)
	checkRefused := h.state == stateRefused && h.charges.has(byEngine) && failures > 0
	switch {
	case lastRefused && isNew && h.state.sendable():
		return claim{refusedVersion, resultRefused, failures, latest} // the engine's check could lock the account
	case h.refused(), h.charges.has(refused), checkRefused:
		return claim{refusedVersion, "", failures, latest}
	case h.charges.has(unclear) && h.phase == phaseOpen: // a test has proved nothing
		return claim{doubtedVersion, resultInconclusive, h.charges.count(unclear), latest}
	case h.charges.has(unclear) && h.spent() && !h.charges.has(unanswered|byEngine): // the last login is safer as a check
		return claim{doubtedVersion, resultInconclusive, h.reported.failures, latest}
	case h.reported.failures > 0 && !h.charges.has(unclear):
		return claim{doubtedVersion, resultAccepted, 0, latest}
	case failures > 0:
		return claim{doubtedVersion, "", 0, latest} // only asks whether a check has succeeded since
	}
	return claim{}
}

// informs reports whether the engine acts on a claim.
func (c claim) informs() bool { return c.failures > 0 || c.result != "" }

// unreported reports whether there is a claim that Vault should have, and has not received.
func (h *heldCredential) unreported() bool {
	current := h.claim()
	return current.informs() && current != h.reported
}

// sendReport reads Vault if there is something new to tell it. It schedules a later read if Vault has just failed, or if a running check
// may yet be refused. The caller must hold c.mu.
//
//nolint:contextcheck,nolintlint // the read belongs to no request; the first linter reads this line itself
func (c *Client) sendReport(now time.Time) {
	switch {
	case c.closed, c.held == nil, !c.withdrawn.IsZero():
	case c.held.unreported() && c.readErr == nil:
		c.startRead(context.Background(), now)
	case c.held.unreported(), c.held.awaitsEngine(now):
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
	held    *heldCredential
	earlier charges // the failed logins that the answer verified clears
}

// addReport adds the current claim to the query of a read, and returns it.
func (h *heldCredential) addReport(arguments url.Values, now time.Time) report {
	c := h.claim()
	if c.field == "" {
		return report{}
	}
	arguments.Set(c.field, strconv.Itoa(h.Version))
	if c.failures > 0 {
		arguments.Set("refused_logins", strconv.Itoa(c.failures+h.charges.count(inFlight)))
	}
	if !c.latest.IsZero() {
		arguments.Set("refused_age", strconv.Itoa(int(now.Sub(c.latest).Seconds())))
	}
	if c.result != "" {
		arguments.Set("test_result", c.result)
	}
	return report{claim: c, held: h, earlier: h.charges.only(failed)}
}
