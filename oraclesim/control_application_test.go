package oraclesim_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestControlOfTokensRefusesBadInput(t *testing.T) {
	t.Parallel()
	sim := startTokens(t, oraclesim.Switches{})
	tests := map[string]struct {
		line, body string
		status     int
		want       string
	}{
		"no id":                             {"POST /applications", "{}", 400, `application id "" must be non-empty and hold no colon`},
		"no such application":               {"DELETE /applications/x", "", 404, `application "x": the domain has no such application`},
		"activating an unknown application": {"POST /applications/x/active", `{"on": true}`, 404, `application "x": the domain has no such application`},
		"active without on":                 {"POST /applications/signer-app/active", "", 400, "on is needed, true or false"},
		"no certificate":                    {"POST /certificates", `{"alias": "x"}`, 400, `certificate "x" is not one X.509 certificate, as PEM or DER`},
		"a list as certificate":             {"POST /certificates", `{"alias": "x", "certificate": []}`, 400, `field "certificate" has the wrong type`},
		"assigning to an unknown application": {
			"POST /applications/x/certificates", `{"alias": "x"}`, 404, `application "x": the domain has no such application`,
		},
		"empty secret":        {"POST /applications/signer-app/secret", "{}", 400, `application "signer-app" needs a secret`},
		"no such certificate": {"DELETE /certificates/x", "", 404, `certificate "x": there is no such certificate`},
		"not the application's": {
			"DELETE /applications/signer-app/certificates/x", "", 404,
			`application "signer-app": certificate "x": there is no such certificate`,
		},
		"requests of nobody": {"GET /users/NOBODY/bearer-requests", "", 404, `user "NOBODY": the pod has no such user`},
		"odd audience": {
			"PATCH /switches", `{"domain_audience": "all"}`, 400,
			`domain audience "all" is unknown: use domain or generic, or leave it empty for either`,
		},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			status, answer := control(t, sim, test.line, test.body)
			if got := decodeJSON(t, answer)["error"]; status != test.status || got != test.want {
				t.Errorf("%d %q, want %d %q", status, got, test.status, test.want)
			}
		})
	}
}

// The test searches all responses, logs and errors for an application's secret, and for the signatures of assertions and tokens.
func TestTokensAreNotLeaked(t *testing.T) {
	t.Parallel()
	sim := startTokens(t, oraclesim.Switches{})
	pod := sim.Pod()

	var said strings.Builder
	say := func(v any) {
		text, err := json.Marshal(v)
		must(t, err)
		fmt.Fprintf(&said, "%s %+v %#v\n", text, v, v)
	}

	good := userToken(t, sim, user)
	withToken(ledgers, good).do(t, sim)
	pod.AdvanceClock(time.Minute)

	secrets := []string{appSecret, good}
	for _, a := range []assertion{
		assertionFor(sim, user), assertionFor(sim, "NOBODY"), assertionFor(sim, user).with(object{"iss": "x"}),
		assertionFor(sim, user).with(object{"exp": "x"}),
		assertionFor(sim, user).under(object{"kid": 7}), assertionFor(sim, user).under(object{"alg": "x"}), assertionFor(sim, user).under(object{"x5c": "x"}),
	} {
		signed, own := a.sign(t), a.with(object{"sub": app, "jti": "x"}).sign(t)
		secrets = append(secrets, signed, own)
		if got := requestToken(t, sim, app, appSecret, userGrant(signed)); got.status != 200 { // a successful response must contain the token
			say(got.body)
		}
		say(requestToken(t, sim, app, appSecret+"?", userGrant(signed)).body)
		say(requestToken(t, sim, "", "", withClientAssertion(userGrant(signed), own+"?")).body)
		say(requestToken(t, sim, "", "", withClientAssertion(userGrant(signed), own)).body)
	}

	misplaced := userGrant(assertionFor(sim, user).sign(t))
	secrets = append(secrets, misplaced.Get("assertion"))
	say(call{method: "POST", path: "/oauth2/v1/token?" + misplaced.Encode(), domain: true, user: app, password: appSecret}.do(t, sim).body)
	for _, value := range []string{good + "?", good} {
		withToken(ledgers, value).do(t, sim)
		say(call{path: domainUsers, domain: true, token: value}.do(t, sim).body)
	}

	say(fmt.Sprint(pod.Domain.AddApplication(oraclesim.Application{ID: app, Secret: appSecret})))
	say(fmt.Sprint(pod.Domain.ImportCertificate("x", []byte(good))))
	say(pod.Domain.Applications())
	say(pod.Domain.Certificates())
	say(pod.Domain.UserTokens())
	say(pod.BearerRequests(user))
	say(pod.BearerRequests(""))
	say(pod.Requests())

	for _, line := range []string{
		"GET /applications", "GET /certificates", "GET /user-tokens", "GET /users/INT_GL/bearer-requests", "GET /requests", "GET /pod",
	} {
		_, answer := control(t, sim, line, "")
		say(answer)
	}

	for _, form := range []string{`{"id": "c", "secret": "%s", "x": 1}`, `{"id": "c", "secret": ["%s"]}`, `{"secret": "%s`, `{"id": "c", "secret": "%s"}`} {
		_, answer := control(t, sim, "POST /applications", fmt.Sprintf(form, appSecret))
		say(answer)
		_, answer = control(t, sim, "POST /certificates", fmt.Sprintf(strings.ReplaceAll(form, "secret", "certificate"), good))
		say(answer)
	}

	for _, secret := range secrets {
		signature := secret[strings.LastIndex(secret, ".")+1:]
		if said.Len() < 5000 || strings.Contains(said.String(), signature) {
			t.Fatalf("a secret got out, or nothing was said:\n%s", said.String())
		}
	}
}
