//go:build sim

package podtest

import (
	"fmt"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// Whichever request fails, and however, no password is sent after a refused or unanswered login.
func TestNoPasswordAfterFailedLogin(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		fault oraclesim.Fault
		step  int // distance between the requests that fail
	}{
		{oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 401}, 4},
		{oraclesim.Fault{Kind: oraclesim.FaultLostReply}, 7},
		{oraclesim.Fault{Kind: oraclesim.FaultReset}, 11},
		{oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 500}, 11},
		{oraclesim.Fault{Kind: oraclesim.FaultSSOPage}, 11},
	} {
		fault := test.fault
		fault.Count = 1

		for _, way := range []struct {
			domain   bool
			requests int // more than a run sends to this server
		}{{false, 50}, {true, 14}} {
			fault.Domain = way.domain
			for fault.Skip = 0; fault.Skip < way.requests; fault.Skip += test.step {
				checkBudget(t, fault)
			}
		}
	}
}

func checkBudget(t *testing.T, fault oraclesim.Fault) {
	t.Helper()
	t.Run(fmt.Sprintf("%s %d after %d, domain %t", fault.Kind, fault.Status, fault.Skip, fault.Domain), func(t *testing.T) {
		t.Parallel()
		p := start(t, oraclesim.Switches{})
		must(t, p.sim.Pod().Inject(fault))
		p.run(t)
		p.wantNoLoginAfterRefusal(t)
	})
}

// After any request with the token is refused or unanswered, no further request has a credential.
func TestTokenOnlyRunStopsAfterRefusal(t *testing.T) {
	t.Parallel()
	for _, kind := range []oraclesim.FaultKind{oraclesim.FaultStatus, oraclesim.FaultLostReply} {
		for skip := 4; skip < 35; skip += 5 { // skip the requests without credentials
			t.Run(fmt.Sprintf("%s after %d", kind, skip), func(t *testing.T) {
				t.Parallel()
				p := startTokenOnly(t, oraclesim.Switches{})
				delete(p.env, "ENDED_TOKEN_FILE")
				fault := oraclesim.Fault{Kind: kind, Skip: skip, Count: 1}
				if kind == oraclesim.FaultStatus {
					fault.Status = 401
				}
				must(t, p.sim.Pod().Inject(fault))

				if got := p.run(t); !got.ended() || !strings.Contains(got.written, "refused logins: 1.") {
					t.Errorf("error %v:\n%s", got.err, got.shown)
				}
				p.wantNoCredentialAfterRefusal(t)
			})
		}
	}
}

func (p pod) wantNoCredentialAfterRefusal(t *testing.T) {
	t.Helper()
	over := false
	for i, r := range p.sim.Pod().Requests() {
		if over && (r.User != "" || r.Client != "") {
			t.Fatalf("request %d, %s, carries a credential after one was refused or not answered", i, r.Path)
		}
		over = over || r.User != "" && (r.Status == 401 || r.Status == 0)
	}
	if !over {
		t.Error("nothing was refused")
	}
}
