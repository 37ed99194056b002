//go:build sim

package oracle_test

import (
	"encoding/json"
	"net/http"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// awkwardToken is like awkward, but valid in a header.
const awkwardToken = `Ca"na'ry&<7Z>>>>>q%2\F+/!x?????x`

// basicRequest returns a request with the given password, as input for echoes.
func basicRequest(t *testing.T, word string) *http.Request {
	t.Helper()
	request, err := http.NewRequest(http.MethodGet, "https://localhost", nil)
	must(t, err)
	request.SetBasicAuth(clientID, word)
	return request
}

// No lookup's answer contains the Fusion user's password, the client's secret or the token, in whatever form a server repeats it.
func TestLookUpsHoldNoCredential(t *testing.T) {
	t.Parallel()
	quotedToken, err := json.Marshal(awkwardToken)
	must(t, err)
	for place, carry := range carriers() {
		t.Run(place, func(t *testing.T) {
			t.Parallel()
			var form string
			echo := func(w http.ResponseWriter, r *http.Request) { carry(w, echoes(r)[form]) }
			token := okJSON(`{"access_token":` + string(quotedToken) + `}`)
			whole := domain{token: echo}.start(t)
			giving := domain{token: token, users: echo}.start(t)

			fusion := startServer(t, echo)
			client := newClient(t)
			for form = range echoes(basicRequest(t, awkward)) {
				for _, test := range []struct {
					directory oracle.Directory
					word      string
				}{{fusionAt(fusion), awkward}, {domainAt(whole), awkward}, {domainAt(giving), awkwardToken}} {
					directory := test.directory
					directory.Endpoint.MaxRequestRetries = 0
					directory.Login.Password = secret.New(awkward)

					look := client.LookUp(within(t, patience), directory, someone)
					if look.Answer.Delivery == oracle.NotSent || look.Answered() {
						t.Fatalf("%s: %+v, so nothing was tried", form, look)
					}
					wantPresentable(t, form, look.Answer.Detail)

					key := oracle.Login{Username: directory.Login.Username, Password: secret.New(test.word)}
					if hidden := revealed(look.Answer.Detail, key); hidden != "" {
						t.Errorf("%s at %s: detail %q holds %q", form, directory.Kind, look.Answer.Detail, hidden)
					}
				}
			}
		})
	}
}

// No answer contains the new password or the request's credential, in whatever form a server repeats it.
func TestSetPasswordAnswerHoldsNoSecret(t *testing.T) {
	t.Parallel()
	quotedToken, err := json.Marshal(awkwardToken)
	must(t, err)
	for place, carry := range carriers() {
		t.Run(place, func(t *testing.T) {
			t.Parallel()
			var said string // the text that the server sends next
			p := startServer(t, func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path == tokenPlace {
					okJSON(`{"access_token":`+string(quotedToken)+`}`)(w, r)
					return
				}
				carry(w, said)
			})

			client := newClient(t)
			keyed := fusionAt(p)
			keyed.Login.Password = secret.New(awkward)

			for form := range echoes(basicRequest(t, awkward)) {
				for name, test := range map[string]struct {
					directory oracle.Directory
					set, told string
				}{
					"the new one at Fusion":   {fusionAt(p), awkward, awkward},
					"the new one at a domain": {domainAt(p), awkward, awkward},
					"the login's at Fusion":   {keyed, fresh, awkward},
					"the token":               {domainAt(p), fresh, awkwardToken},
				} {
					request := basicRequest(t, test.told)
					request.SetBasicAuth(test.directory.Login.Username, test.told)
					if name == "the token" {
						request.Header.Set("Authorization", "Bearer "+test.told)
					}
					said = echoes(request)[form]

					got := client.SetPassword(within(t, patience), test.directory, guid, someone, secret.New(test.set))
					if got.Answer.Delivery == oracle.NotSent || got.Result == oracle.SetAccepted {
						t.Fatalf("%s: %+v, so nothing was tried", form, got)
					}
					wantPresentable(t, form, got.Answer.Detail)

					key := oracle.Login{Username: test.directory.Login.Username, Password: secret.New(test.told)}
					if hidden := revealed(got.Answer.Detail, key); hidden != "" {
						t.Errorf("%s, %s: detail %q holds %q", name, form, got.Answer.Detail, hidden)
					}
				}
			}
		})
	}
}
