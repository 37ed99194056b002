package oraclesim_test

import (
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestControlOfDirectoriesRefusesBadInput(t *testing.T) {
	t.Parallel()
	sim := startSCIM(t, oraclesim.Switches{})
	tests := map[string]struct {
		line, body string
		status     int
		want       string
	}{
		"no such user":              {"DELETE /users/NOBODY", "", 404, `user "NOBODY": the pod has no such user`},
		"changes of nobody":         {"GET /users/NOBODY/password-changes", "", 404, `user "NOBODY": the pod has no such user`},
		"identity-admin without on": {"POST /users/INT_GL/identity-admin", "", 400, "on is needed, true or false"},
		"odd right":                 {"POST /users/INT_GL/identity-admin", `{"on": "yes"}`, 400, `field "on" has the wrong type`},
		"must-change without on":    {"POST /users/INT_GL/must-change", "{}", 400, "on is needed, true or false"},
		"no role":                   {"POST /users/INT_GL/roles", "{}", 400, "a role needs a code"},
		"no such role":              {"DELETE /users/INT_GL/roles/X", "", 400, `user "INT_GL" has no role "X"`},
		"odd role":                  {"POST /users", `{"name": "X", "password": "x", "roles": [{"name": "R"}]}`, 400, `user "X": a role needs a code`},
		"no secret":                 {"POST /clients", `{"id": "c"}`, 400, `client "c" needs a secret`},
		"secret as a number":        {"POST /clients", `{"id": "c", "secret": 1}`, 400, `field "secret" has the wrong type`},
		"odd client right": {
			"POST /clients", `{"id": "c", "secret": "s", "rights": ["all"]}`, 400,
			`client "c": right "all" is unknown: use read_users, change_passwords, change_state or manage_certificates`,
		},
		"no such client":   {"DELETE /clients/c", "", 404, `client "c": the domain has no such client`},
		"secret of nobody": {"POST /clients/c/secret", `{"secret": "s"}`, 404, `client "c": the domain has no such client`},
		"odd maintenance":  {"PATCH /switches", `{"maintenance": "soon"}`, 400, `maintenance "soon" is unknown: use off, unavailable, page or redirect`},
		"odd max age":      {"PATCH /switches", `{"password_max_age": "always"}`, 400, `"always" is not a duration: use one such as 90m, 2h30m or 80d`},
		"inner wrong type": {"PATCH /switches", `{"rate_limit": "1"}`, 400, `field "rate_limit" has the wrong type`},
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

// The test searches all responses, logs and errors for passwords, a client's secret and a token.
func TestDirectorySecretsAreNotLeaked(t *testing.T) {
	t.Parallel()
	sim := startSCIM(t, oraclesim.Switches{})
	pod := sim.Pod()

	var said strings.Builder
	say := func(v any) {
		text, err := json.Marshal(v)
		must(t, err)
		fmt.Fprintf(&said, "%s %+v %#v\n", text, v, v)
	}

	good := token(t, sim)
	say(setByAdmin(t, sim, newPassword).do(t, sim).body)
	say(setByAdmin(t, sim, newPassword+strings.Repeat("x", 10)).do(t, sim).body)
	say(asAdmin("PATCH", scimUsers+"/"+state(t, sim, user).ID, `{"schemas":["`+scimURN+`"],"password":["`+newPassword+`"]}`).do(t, sim).body)
	say(asAdmin("PATCH", scimUsers+"/"+state(t, sim, user).ID, `{"password":"`+newPassword).do(t, sim).body)

	method, path, body := changer(t, sim, "UserPasswordChanger", setNew)
	for _, c := range []call{
		{method: method, path: path, body: body, domain: true, token: good},
		{method: method, path: path, body: body + "}", domain: true, token: good},
		{method: method, path: path, body: `{"password":"` + newPassword + `"}`, domain: true, token: good},
		{path: domainUsers + "?attributes=" + url.QueryEscape(passwordURN+",password"), domain: true, token: good},
		{path: domainUsers, domain: true, token: good + "x"},
		{path: domainUsers, domain: true, user: client, password: clientSecret},
	} {
		say(c.do(t, sim).body)
	}

	say(tokenCall(clientSecret, "grant_type=x").do(t, sim).body)
	say(act(t, sim, "updatePassword", `{"password":"`+newPassword+`"}`).do(t, sim).body)
	say(fmt.Sprint(pod.Domain.AddClient(oraclesim.Client{ID: client, Secret: clientSecret})))
	say(pod.Domain.Clients())
	say(pod.PasswordChanges(user))
	say(pod.States())
	say(pod.Requests())
	for _, line := range []string{"GET /clients", "GET /requests", "GET /users", "GET /users/INT_GL/password-changes", "GET /switches", "GET /pod"} {
		_, answer := control(t, sim, line, "")
		say(answer)
	}

	for _, form := range []string{`{"id": "c", "secret": "%s", "x": 1}`, `{"id": "c", "secret": ["%s"]}`, `{"secret": "%s`} {
		_, answer := control(t, sim, "POST /clients", fmt.Sprintf(form, clientSecret))
		say(answer)
	}

	for _, secret := range []string{newPassword, password, clientSecret, good} {
		if said.Len() < 1000 || strings.Contains(said.String(), secret) {
			t.Errorf("a secret got out, or nothing was said:\n%s", said.String())
		}
	}
}
