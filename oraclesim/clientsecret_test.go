package oraclesim_test

import (
	"net/http"
	"net/url"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// startClientSecret starts a pod with an application, and with a user who is named like it.
func startClientSecret(t *testing.T, switches oraclesim.Switches) *oraclesim.Server {
	t.Helper()
	sim := startTokens(t, switches)
	must(t, sim.Pod().AddUser(oraclesim.User{Name: app, Password: password}))
	return sim
}

// clientGrant returns the form that requests a token for the pod by client credentials.
func clientGrant() url.Values {
	return url.Values{"grant_type": {"client_credentials"}, "scope": {scope}}
}

// applicationToken returns an access token of the application itself.
func applicationToken(t *testing.T, sim *oraclesim.Server, secret string) string {
	t.Helper()
	got := requestToken(t, sim, app, secret, clientGrant())
	wantStatus(t, got, http.StatusOK)
	return decodeJSON(t, got.body)["access_token"].(string)
}

func TestClientTokenActsAsLikeNamedUser(t *testing.T) {
	t.Parallel()
	sim := startClientSecret(t, oraclesim.Switches{})
	wantStatus(t, withToken(ledgers, applicationToken(t, sim, appSecret)).do(t, sim), http.StatusOK)

	must(t, sim.Pod().SetPrivilege(app, oraclesim.GeneralLedger, oraclesim.AccessDenied))
	wantStatus(t, withToken(ledgers, applicationToken(t, sim, appSecret)).do(t, sim), http.StatusForbidden)

	must(t, sim.Pod().RemoveUser(app))
	wantStatus(t, withToken(ledgers, applicationToken(t, sim, appSecret)).do(t, sim), http.StatusUnauthorized)
}

func TestClientRequestsShorterLifetime(t *testing.T) {
	t.Parallel()
	sim := startClientSecret(t, oraclesim.Switches{})
	for requested, want := range map[string]any{
		scope + " urn:opc:resource:expiry=900":   900.0,
		"urn:opc:resource:expiry=900 " + scope:   900.0,
		scope + " urn:opc:resource:expiry=86400": 3600.0,
		scope + " urn:opc:resource:expiry=soon":  nil,
		"urn:opc:resource:expiry=900":            nil,
	} {
		form := clientGrant()
		form.Set("scope", requested)

		if got := decodeJSON(t, requestToken(t, sim, app, appSecret, form).body)["expires_in"]; got != want {
			t.Errorf("%s: got the lifetime %v, want %v", requested, got, want)
		}
	}
}

func TestClientSendsItsSecretInTheBody(t *testing.T) {
	t.Parallel()
	sim := startClientSecret(t, oraclesim.Switches{})
	for secret, want := range map[string]int{appSecret: http.StatusOK, "wrong": http.StatusUnauthorized, "": http.StatusUnauthorized} {
		form := clientGrant()
		form.Set("client_id", app)
		form.Set("client_secret", secret)

		wantStatus(t, requestToken(t, sim, "", "", form), want)
	}
}

// Each change by an administrator stops new tokens of both grants until it is undone, and leaves earlier tokens valid.
func TestApplicationChangeStopsOnlyNewTokens(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		path, change, undo string
		status             int
		code, description  string
	}{
		"regenerated": {
			"secret", `{"secret": "new"}`, `{"secret": "` + appSecret + `"}`, 401, "invalid_client", "Client authentication failed.",
		},
		"deactivated":   {"active", `{"on": false}`, `{"on": true}`, 401, "invalid_client", "OAuth Client app is inactive"},
		"scope removed": {"scope", `{"on": false}`, `{"on": true}`, 400, "invalid_scope", "The application does not have the scope."},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			sim := startClientSecret(t, oraclesim.Switches{})
			earlier := applicationToken(t, sim, appSecret)
			line := "POST /applications/" + app + "/" + test.path

			mustControl(t, sim, line, test.change)
			for _, form := range []url.Values{clientGrant(), userGrant(assertionFor(sim, user).sign(t))} {
				got := requestToken(t, sim, app, appSecret, form)
				wantStatus(t, got, test.status)
				if body := decodeJSON(t, got.body); body["error"] != test.code || body["error_description"] != test.description {
					t.Errorf("%s: got %s, want %s and %q", form.Get("grant_type"), got.body, test.code, test.description)
				}
			}
			wantStatus(t, withToken(ledgers, earlier).do(t, sim), http.StatusOK)

			mustControl(t, sim, line, test.undo)
			wantStatus(t, withToken(ledgers, applicationToken(t, sim, appSecret)).do(t, sim), http.StatusOK)
		})
	}
}

func TestRegenerationReplacesSecretOfClientWithSameID(t *testing.T) {
	t.Parallel()
	sim := startClientSecret(t, oraclesim.Switches{})
	must(t, sim.Pod().Domain.AddClient(oraclesim.Client{ID: app, Secret: appSecret}))

	must(t, sim.Pod().Domain.SetApplicationSecret(app, "new"))

	wantStatus(t, requestToken(t, sim, app, appSecret, clientGrant()), http.StatusUnauthorized)
	wantStatus(t, requestToken(t, sim, app, "new", clientGrant()), http.StatusOK)
}

// After the grant has ended, the pod refuses earlier and new tokens. They count as failed logins only with BearerRefusalsCount.
func TestClientCredentialsEnded(t *testing.T) {
	t.Parallel()
	for _, counts := range []bool{false, true} {
		sim := startClientSecret(t, oraclesim.Switches{LockThreshold: 2, BearerRefusalsCount: counts})
		earlier := applicationToken(t, sim, appSecret)

		mustControl(t, sim, "PATCH /switches", `{"client_credentials_ended": true}`)
		for _, token := range []string{earlier, applicationToken(t, sim, appSecret)} {
			wantStatus(t, withToken(ledgers, token).do(t, sim), http.StatusUnauthorized)
		}

		state, err := sim.Pod().State(app)
		must(t, err)
		if state.Locked != counts {
			t.Errorf("BearerRefusalsCount is %t: got locked %t after two refusals, want %t", counts, state.Locked, counts)
		}
	}
}
