//go:build e2e

package consumers_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// Parts of the lines that the example programs print.
const (
	printsLedgers  = `"hasMore"`
	printsRefusal  = "Oracle answered 401"
	printsWithheld = "it was not sent"
)

const restPath = "/fscmRestApi/"

func TestExampleProgramsFollowAPair(t *testing.T) {
	t.Parallel()
	forEachExample(t, func(t *testing.T, e exampleProgram) {
		pair := e.AddRotating(e.pod, "gl", e2etest.AsPair)
		p := e.start("creds/gl", e2etest.ApplicationPolicy)
		p.call(printsLedgers)

		for n := range ttlRotations(t) {
			e.Write("rotate/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"credential_version": n + 2})
			current := pair.Users[(n+1)%2]
			e2etest.AwaitWithin(t, renderLimit, "a login as "+current, func() bool {
				e2etest.Pause(t, time.Second)
				p.call(printsLedgers)
				requests := e.requests()
				return requests[len(requests)-1].User == current
			})
		}

		for _, user := range pair.Users {
			if n := e2etest.Refusals(e.pod, user); n != 0 {
				t.Errorf("%s had %d failed logins, want none", user, n)
			}
		}
		t.Logf("%d requests through %d rotations", len(e.requests()), ttlRotations(t))
	})
}

func TestExampleProgramsReplaceTokens(t *testing.T) {
	t.Parallel()
	forEachExample(t, func(t *testing.T, e exampleProgram) {
		const lifetime = 2 * time.Minute // the shortest that a signer allows
		e.AddRotating(e.pod, "gl", e2etest.ThroughDomain)
		requireTokens(e.Mount, e.pod)
		e.Patch("signers/fin", e2etest.Fields{"token_ttl": lifetime.String()}).Want(http.StatusOK)
		var expires time.Time
		e2etest.Await(t, "a token with the short lifetime", func() bool {
			token := e.ReadWith("token/gl", map[string][]string{"min_ttl": {"1h"}}).Want(http.StatusOK)
			e2etest.MustDo(t, expires.UnmarshalText([]byte(token.Text("expires_time"))))
			return time.Until(expires) <= lifetime
		})
		p := e.start("token/gl", e2etest.TokenPolicy)
		p.call(printsLedgers)
		for time.Since(expires) < 5*time.Second {
			e2etest.Pause(t, time.Second)
			p.call(printsLedgers)
		}

		// With this min_ttl, the test's own reads do not replace the token.
		cached := func() string {
			return e.ReadWith("token/gl", map[string][]string{"min_ttl": {"1s"}}).Want(http.StatusOK).Text("token")
		}
		refused := cached()
		e2etest.Inject(t, e.pod, oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusUnauthorized, Path: restPath, Count: 1})
		p.call(printsRefusal)
		p.call(printsLedgers)
		if cached() == refused {
			t.Error("the program did not get a new token after a 401")
		}
		for _, r := range e.requests() {
			if r.HadPassword || r.User != e2etest.User {
				t.Fatalf("the pod received %+v, want a token of %s", r, e2etest.User)
			}
		}
		t.Logf("%d requests with tokens", len(e.requests()))
	})
}

// A password that was changed outside Vault costs one failed login, however often the program is called or restarted.
func TestExampleProgramsStopAtAChangedPassword(t *testing.T) {
	t.Parallel()
	forEachExample(t, func(t *testing.T, e exampleProgram) {
		pair := e.AddRotating(e.pod, "gl", e2etest.AsPair)
		p := e.start("creds/gl", e2etest.ApplicationPolicy)
		p.call(printsLedgers)
		e2etest.Pause(t, time.Second) // a report starts no check within a second of the last one
		e2etest.ChangeInOracle(t, e.pod, e2etest.User)
		p.call(printsRefusal)
		restarted := e.start("creds/gl", e2etest.ApplicationPolicy)
		for range 10 {
			e2etest.Pause(t, time.Second) // long enough for each report to start a check, if the engine allowed that
			p.call(printsWithheld)
			restarted.call(printsWithheld)
		}
		e.wantRequests(2)
		failed := e2etest.Refusals(e.pod, e2etest.User)
		if failed > 3 {
			t.Error("want one failed login by the program, and at most two by the engine")
		}
		t.Logf("%d failed logins, including the engine's", failed)

		e.Write("rotate/gl", nil).Want(http.StatusOK)
		p.call(printsLedgers)
		restarted.call(printsLedgers)
		if problem := pair.Problem(e.pod.Pod(), e.Read("creds/gl")); problem != "" {
			t.Error(problem)
		}
	})
}

// The steps share one process, because Java takes seconds to start.
func TestExampleProgramsSendCarefully(t *testing.T) {
	t.Parallel()
	forEachExample(t, func(t *testing.T, e exampleProgram) {
		password := e2etest.NewPassword() + `"'\:<&ü€`
		e2etest.MustDo(t, e.pod.Pod().AddUser(oraclesim.User{Name: e2etest.User, Password: password}))
		e.Write("integrations/gl", e2etest.Integration(e.pod, e2etest.User, password).With(e2etest.Fields{"timeout": 15})).Want(http.StatusOK)
		p := e.start("creds/gl", e2etest.ApplicationPolicy)
		p.call(printsLedgers)

		target := e.pod.URL() + restPath + "resources/latest/ledgersLOV?q=" + url.QueryEscape(exampleFilter)
		e2etest.Inject(t, e.pod, oraclesim.Fault{Kind: oraclesim.FaultRedirect, Location: target, Path: restPath, Count: 1})
		p.call("Oracle answered 302")
		e.wantRequests(2)

		e2etest.Inject(t, e.pod, oraclesim.Fault{Kind: oraclesim.FaultSlow, Delay: 25 * time.Second, Path: restPath, Count: 1})
		p.call("error:")
		p.call(printsLedgers)

		// The engine's check succeeds after this 401, so the program continues.
		stray := oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusUnauthorized, Path: restPath, Count: 1}
		e2etest.Inject(t, e.pod, stray)
		p.call(printsRefusal)
		e2etest.Await(t, "the program to continue", func() bool { return strings.Contains(p.call(""), printsLedgers) })
		e.wantRequests(6)

		// The engine checks nothing during a pause, so only the program's own memory holds the password back.
		pause := e2etest.Fields{"paused_until": time.Now().Add(time.Hour).Format(time.RFC3339), "pause_reason": "maintenance"}
		e.Patch("integrations/gl", pause).Want(http.StatusOK)
		e2etest.ChangeInOracle(t, e.pod, e2etest.User)
		p.call(printsRefusal)
		for range 10 {
			e2etest.Pause(t, 300*time.Millisecond)
			p.call(printsWithheld)
		}
		e.wantRequests(7)
	})
}
