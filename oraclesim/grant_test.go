package oraclesim_test

import (
	"net/http"
	"net/url"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestGrants(t *testing.T) {
	t.Parallel()
	const notActive = "The assertion names a user who is not active."
	type pod = *oraclesim.Pod

	without := func(names ...string) func(url.Values) {
		return func(form url.Values) {
			for _, name := range names {
				form.Del(name)
			}
		}
	}

	set := func(name, value string) func(url.Values) { return func(form url.Values) { form.Set(name, value) } }
	withSecret := without("client_assertion", "client_assertion_type")
	tests := map[string]struct {
		switches    oraclesim.Switches
		change      func(pod) error
		id, secret  string
		form        func(url.Values) // modifies a valid form, which authenticates the client by an assertion
		subject     string           // subject of the user assertion; empty for the test's user
		status      int
		code        string
		description string
	}{
		"by assertion":             {status: 200},
		"by assertion with its id": {form: set("client_id", app), status: 200},
		"by secret":                {id: app, secret: appSecret, form: withSecret, status: 200},
		"by assertion and another id": {
			form: set("client_id", "x"), status: 401, code: "invalid_client",
			description: "The client assertion names another client.",
		},
		"by an assertion about a user": {
			form: func(f url.Values) { f.Set("client_assertion", f.Get("assertion")) }, status: 401, code: "invalid_client",
			description: "The client assertion names another client.",
		},
		"by an odd type": {
			form: set("client_assertion_type", "jwt"), status: 401, code: "invalid_client",
			description: "The client assertion type must be urn:ietf:params:oauth:client-assertion-type:jwt-bearer.",
		},
		"by a wrong secret": {id: app, secret: "x", form: withSecret, status: 401, code: "invalid_client", description: "Client authentication failed."},
		"by nothing":        {form: withSecret, status: 401, code: "invalid_client", description: "Client authentication failed."},
		"by both": {
			id: app, secret: appSecret, status: 400, code: "invalid_request",
			description: "The client must prove itself in one way, and not in two.",
		},
		"by another client": {
			id: client, secret: clientSecret, form: withSecret, status: 400, code: "unauthorized_client",
			description: "The client may not name users.",
		},
		"for another application": {
			change: func(p pod) error { return p.Domain.AddApplication(oraclesim.Application{ID: "b", Secret: "b"}) },
			id:     "b", secret: "b", form: withSecret, status: 400, code: "invalid_grant", description: "The assertion is issued by another client.",
		},
		"inactive": {
			change: func(p pod) error { return p.Domain.SetApplicationActive(app, false) },
			status: 401, code: "invalid_client", description: "OAuth Client app is inactive",
		},
		"inactive, by secret": {
			change: func(p pod) error { return p.Domain.SetApplicationActive(app, false) },
			id:     app, secret: appSecret, form: withSecret,
			status: 401, code: "invalid_client", description: "OAuth Client app is inactive",
		},
		"removed": {
			change: func(p pod) error { return p.Domain.RemoveApplication(app) },
			status: 401, code: "invalid_client", description: "The client assertion is issued by no application of this domain.",
		},
		"no scope": {form: without("scope"), status: 400, code: "invalid_scope", description: "The scope must be " + scope + "."},
		"a scope with a space": {
			form: set("scope", "urn:opc:resource:faaas:fa:SYSTEM urn:opc:resource:consumer::all"), status: 400,
			code: "invalid_scope", description: "The scope must be " + scope + ".",
		},
		"the clients' scope": {
			form: set("scope", "urn:opc:idm:__myscopes__"), status: 400, code: "invalid_scope",
			description: "The scope must be " + scope + ".",
		},
		"no grant type": {
			form: without("grant_type"), status: 400, code: "unsupported_grant_type",
			description: "The grant type must be client_credentials or urn:ietf:params:oauth:grant-type:jwt-bearer.",
		},
		"administration": {form: func(f url.Values) {
			f.Set("grant_type", "client_credentials")
			f.Set("scope", "urn:opc:idm:__myscopes__")
		}, status: 400, code: "unauthorized_client", description: "The client has no right to administer the domain."},
		"another spelling": {subject: "int_gl", status: 400, code: "invalid_grant", description: "The assertion names no user of the domain."},
		"nobody":           {subject: "NOBODY", status: 400, code: "invalid_grant", description: "The assertion names no user of the domain."},
		"a disabled user":  {change: func(p pod) error { return p.Disable(user) }, status: 400, code: "invalid_grant", description: notActive},
		"a locked user": {
			change: func(p pod) error { return p.Lock(user) }, status: 400, code: "invalid_grant",
			description: "The assertion names a user who is locked.",
		},
		"a locked one, switch": {change: func(p pod) error { return p.Lock(user) }, switches: oraclesim.Switches{DomainLockedUserGetsToken: true}, status: 200},
		"disabled, switch": {
			change: func(p pod) error { return p.Disable(user) }, switches: oraclesim.Switches{DomainLockedUserGetsToken: true},
			status: 400, code: "invalid_grant", description: notActive,
		},
		"disabled in the pod":   {change: func(p pod) error { return p.Disable(user) }, switches: oraclesim.Switches{DomainNotLoginStore: true}, status: 200},
		"an expired password":   {change: func(p pod) error { return p.Expire(user) }, status: 200},
		"a password to change":  {change: func(p pod) error { return p.SetMustChange(user, true) }, status: 200},
		"passwords have ended":  {switches: oraclesim.Switches{PasswordLoginsEnded: true}, status: 200},
		"a user without logins": {change: func(p pod) error { return p.SetFederated(user, true) }, status: 200},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			sim := startTokens(t, test.switches)
			if test.change != nil {
				must(t, test.change(sim.Pod()))
			}
			subject := user
			if test.subject != "" {
				subject = test.subject
			}

			form := func() url.Values {
				f := withClientAssertion(userGrant(assertionFor(sim, subject).sign(t)), assertionFor(sim, app).sign(t))
				if test.form != nil {
					test.form(f)
				}
				return f
			}

			got := requestToken(t, sim, test.id, test.secret, form())
			wantStatus(t, got, test.status)

			body := decodeJSON(t, got.body)
			if test.code != "" {
				if body["error"] != test.code {
					t.Errorf("error = %v, want %q", body["error"], test.code)
				}
				if body["error_description"] != test.description {
					t.Errorf("error_description = %v, want %q", body["error_description"], test.description)
				}
			}

			if test.status == 200 {
				if body["token_type"] != "Bearer" {
					t.Errorf("token_type = %v, want Bearer", body["token_type"])
				}
				if body["expires_in"] != 300.0 {
					t.Errorf("expires_in = %v, want 300", body["expires_in"])
				}
				if len(body) != 3 {
					t.Errorf("body = %v, want 3 fields", body)
				}
				return
			}

			// With ErrorFormBare, a refused assertion grant gets a 400 without a body.
			switches := sim.Pod().Switches()
			switches.DomainErrorForm = oraclesim.ErrorFormBare
			must(t, sim.Pod().SetSwitches(switches))

			sent := form()
			got = requestToken(t, sim, test.id, test.secret, sent)
			if bare := got.status == http.StatusBadRequest && got.body == ""; bare != (sent.Get("grant_type") == userGrant("").Get("grant_type")) {
				t.Errorf("with the bare form: %d %s", got.status, got.body)
			}
		})
	}
}

// A token lives as long as its assertion, within limits, unless DomainTokenLife is set.
func TestTokenLife(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		assertion, life time.Duration
		switches        oraclesim.Switches
	}{
		"as the assertion": {assertion: 15 * time.Minute, life: 15 * time.Minute},
		"not shorter":      {assertion: time.Second, life: time.Minute},
		"not longer":       {assertion: 2 * time.Hour, life: time.Hour},
		"by the switch":    {assertion: 5 * time.Minute, life: 2 * time.Hour, switches: oraclesim.Switches{DomainTokenLife: 2 * time.Hour}},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			sim := startTokens(t, test.switches)
			a := assertionFor(sim, user).with(object{"exp": sim.Pod().Now().Add(test.assertion).Unix()})
			body := decodeJSON(t, requestToken(t, sim, app, appSecret, userGrant(a.sign(t))).body)
			if body["expires_in"] != test.life.Seconds() {
				t.Fatalf("body = %v, want a life of %v", body, test.life)
			}

			c := withToken(ledgers, body["access_token"].(string))
			sim.Pod().AdvanceClock(test.life - time.Second)
			wantStatus(t, c.do(t, sim), http.StatusOK)

			sim.Pod().AdvanceClock(time.Second)
			wantStatus(t, c.do(t, sim), http.StatusUnauthorized)
		})
	}
}

// A token issued between two full seconds is valid for its whole lifetime.
func TestTokenLifetimeIsNotRoundedDown(t *testing.T) {
	t.Parallel()
	sim := startTokens(t, oraclesim.Switches{DomainTokenLife: 10 * time.Minute})
	sim.Pod().AdvanceClock(400 * time.Millisecond)
	c := withToken(ledgers, userToken(t, sim, user))
	sim.Pod().AdvanceClock(10*time.Minute - time.Millisecond)
	wantStatus(t, c.do(t, sim), http.StatusOK)
}
