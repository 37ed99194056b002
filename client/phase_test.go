package client

import (
	"context"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/internal/evidence"
)

func TestPhaseTransitions(t *testing.T) {
	var (
		accepted     = outcome{verdict: evidence.Accepted, status: http.StatusOK}
		unauthorized = outcome{verdict: evidence.Refused, status: http.StatusUnauthorized}
		soapRefusal  = outcome{verdict: evidence.Refused, status: http.StatusInternalServerError}
		unclearFault = outcome{verdict: evidence.Unknown, status: http.StatusInternalServerError}
		unavailable  = outcome{verdict: evidence.Nothing, status: http.StatusServiceUnavailable}
		noAnswer     = outcome{verdict: evidence.Unknown, err: io.EOF}
		gaveUp       = outcome{verdict: evidence.Unknown, err: errGaveUp}
	)
	names := []string{phaseOpen: "open", phaseDoubted: "doubted", phaseSilent: "silent", phaseSuspect: "suspect", phaseRefused: "refused"}

	// The columns of want are those of the table in phase.go. A "-" means that the phase stays, and an "x" that it cannot occur.
	for _, tc := range []struct {
		want, name string
		events     []event
	}{
		// open    doubted  silent   suspect  refused
		{"doubted  -        -        -        -      ", "an answer is unclear", on(request(unclearFault))},
		{"doubted  -        -        -        -      ", "a caller leaves a sent request", on(request(gaveUp))},
		{"silent   silent   -        -        -      ", "a request ends without an answer", on(request(noAnswer))},
		{"suspect  suspect  suspect  -        -      ", "a request is refused", on(request(unauthorized))},
		{"suspect  suspect  suspect  -        -      ", "a SOAP service refuses a password", on(request(soapRefusal))},
		{"-        open     open     -        -      ", "a request is accepted", on(request(accepted))},
		{"-        open     open     -        -      ", "a late test is accepted", on(lateTest(accepted))},
		{"silent   silent   -        silent   -      ", "a test's login ends without an answer", on(test(noAnswer))},
		{"-        silent   -        silent   -      ", "a test's login runs out of time", on(test(gaveUp))},
		{"-        open     open     open     -      ", "a test's answer proves nothing", on(test(unavailable))},
		{"-        open     open     open     -      ", "a test's answer is unclear", on(test(unclearFault))},
		{"refused  refused  refused  refused  -      ", "a test is refused", on(test(unauthorized))},
		{"-        open     open     open     open   ", "a test is accepted in time", on(test(accepted))},
		{"-        open     open     open     open   ", "Vault verifies the password", on(readVault)},
		{"-        open     open     open     open   ", "Forgive is called", on((*Client).Forgive)},
		{"-        -        -        -        -      ", "a request's answer proves nothing", on(request(unavailable))},
		{"-        -        -        -        -      ", "a ping fails", on(failPing)},

		// The notes of the table. In the phase suspect, the last three rows use up the budget.
		{"doubted  -        -        -        -      ", "a held path refuses a request", on(holdPath, request(unauthorized))},
		{"doubted  -        doubted  doubted  doubted", "an answer is unclear during a test", on(test(accepted, request(unclearFault)))},
		{"silent   silent   -        silent   silent ", "an answer is lost during a test", on(test(accepted, request(noAnswer)))},
		{"silent   silent   -        -        -      ", "a lost test after one more failure", on(addFailure, test(noAnswer))},
		{"-        silent   -        -        -      ", "a slow test after one more failure", on(addFailure, test(gaveUp))},
		{"-        open     open     -        -      ", "a 503 after two more failures", on(addFailure, addFailure, test(unavailable))},

		// Tokens.
		{"suspect  suspect  x        -        -      ", "a token is refused", on(useToken, request(unauthorized))},
		{"doubted  -        x        -        -      ", "a SOAP service refuses a token", on(useToken, request(soapRefusal))},
		{"-        -        x        -        -      ", "an answer to a token is unclear", on(useToken, request(unclearFault))},
		{"-        -        x        -        -      ", "a request with a token is lost", on(useToken, request(noAnswer))},
		{"-        open     x        open     -      ", "a test of a token is lost", on(useToken, test(noAnswer))},
	} {
		for from, want := range strings.Fields(tc.want) {
			switch want {
			case "x":
				continue
			case "-":
				want = names[from]
			}

			t.Run(tc.name+"/"+names[from], func(t *testing.T) {
				c := clientIn(t, phase(from))
				for _, happen := range tc.events {
					happen(c)
				}
				if got := names[c.cached.phase]; got != want {
					t.Errorf("the phase is %s, want %s", got, want)
				}
			})
		}
	}
}

// clientIn returns a Client in the given phase, with the failed login that leads there. It is closed, so that it starts no read or test.
func clientIn(t *testing.T, p phase) *Client {
	t.Helper()
	c, err := New(Options{Vault: verifyingVault{}, Path: "creds/gl", MaxInFlight: maxLoginBudget})
	if err != nil {
		t.Fatal(err)
	}
	_ = c.Close()
	readVault(c)
	c.cached.phase = p
	causes := map[phase]chargeKind{phaseDoubted: unclear, phaseSilent: lost, phaseSuspect: refused, phaseRefused: refused}
	if kind, found := causes[p]; found {
		c.cached.charges.add(1, kind, time.Now())
	}
	return c
}

// verifyingVault is a fake Vault that returns one password, always in the state verified.
type verifyingVault struct{}

func (verifyingVault) ReadWithContext(context.Context, string) (*api.Secret, error) {
	return &api.Secret{Data: map[string]any{
		"server_url": "https://pod.example.com", "rest_api_url": "", "username": "API", "password": "password",
		"timeout": 30, "retry_attempts": 3, "modules": []any{}, "credential_version": 1, "password_state": "verified",
		"last_vault_rotation": "2026-01-01T00:00:00Z", "ttl": 300,
	}}, nil
}

// An event is something that happens to a Client. It needs no lock, because a closed Client starts no goroutines.
type event func(*Client)

func on(events ...event) []event { return events }

// request returns the event of a request that ends with o.
func request(o outcome) event {
	return func(c *Client) { c.end(c.cached.begin("/invoices", time.Now()), o) }
}

// test returns the event of a test that ends with o, after the events that happen while it is in flight.
func test(o outcome, meanwhile ...event) event {
	return func(c *Client) {
		l := c.cached.begin("", time.Now())
		for _, happen := range meanwhile {
			happen(c)
		}
		c.end(l, o)
	}
}

// lateTest returns the event of an answer to a test that has run out of time.
func lateTest(o outcome) event {
	return func(c *Client) {
		l := c.cached.begin("", time.Now())
		c.cached.charges.fail(l.charge, abandoned, time.Now())
		c.end(l, o)
	}
}

func readVault(c *Client) {
	arguments := url.Values{}
	c.read(context.Background(), arguments, c.cached.addReport(arguments, time.Now()), false)
}

func failPing(c *Client)   { c.endTest(c.cached, outcome{err: io.EOF}, time.Now()) }
func holdPath(c *Client)   { c.paths.hold("/invoices", time.Now()) }
func addFailure(c *Client) { c.cached.charges.add(1, abandoned, time.Now()) }
func useToken(c *Client)   { c.cached.Token = NewPassword("token") }
