//go:build sim

package sequences_test

import (
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"strings"

	"pgregory.net/rapid"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// The credentials of another client of the identity domain.
const (
	othersID  = "others"
	othersKey = "Others-Horse-8"
)

// startPod starts the pod of a sequence, without users.
func (w *world) startPod() {
	sim, err := oraclesim.Start(oraclesim.Config{
		InMemory: true,
		Clients:  []oraclesim.Client{{ID: mounttest.ClientID, Secret: mounttest.ClientKey}, {ID: othersID, Secret: othersKey}},
	})
	must(w.rt, err)
	w.rt.Cleanup(sim.Close)
	w.sim = sim
	w.pod = sim.Pod()
}

func (w *world) endOutages(rt *rapid.T) {
	w.pod.ClearFaults()
	must(rt, w.pod.SetSwitches(w.usualSwitches))
	must(rt, w.pod.SetDown(false))
	must(rt, w.pod.SetDomainDown(false))
}

// send makes a request as another client. It ignores errors, because the test looks at the effect on the pod.
func (w *world) send(method, address, mediaType, body string, sign func(*http.Request)) []byte {
	req, err := http.NewRequestWithContext(w.rt.Context(), method, address, strings.NewReader(body))
	must(w.rt, err)
	req.Header.Set("Content-Type", mediaType)
	sign(req)
	response, err := mounttest.HTTPClient(w.sim).Do(req)
	if err != nil {
		return nil
	}
	defer response.Body.Close()
	answer, _ := io.ReadAll(response.Body) // a truncated body counts as no answer
	return answer
}

// signIn logs in to the pod as another client.
func (w *world) signIn(username, password string) {
	w.send(http.MethodGet, w.sim.URL()+"/hcmRestApi/others", "", "", func(r *http.Request) { r.SetBasicAuth(username, password) })
}

// postToDomain gets a token as another client, and uses it to post body to the identity domain.
func (w *world) postToDomain(path string, body map[string]any) {
	form := url.Values{"grant_type": {"client_credentials"}, "scope": {"urn:opc:idm:__myscopes__"}}.Encode()
	answer := w.send(http.MethodPost, w.sim.DomainURL()+"/oauth2/v1/token", "application/x-www-form-urlencoded", form,
		func(r *http.Request) { r.SetBasicAuth(othersID, othersKey) })
	var granted struct {
		Token string `json:"access_token"`
	}
	_ = json.Unmarshal(answer, &granted) // without a token the request fails, as in an outage
	text, _ := json.Marshal(body)
	w.send(http.MethodPost, w.sim.DomainURL()+path, "application/json", string(text),
		func(r *http.Request) { r.Header.Set("Authorization", "Bearer "+granted.Token) })
}

// signInAtDomain logs in to the identity domain as another client.
func (w *world) signInAtDomain(username, password string) {
	w.postToDomain("/sso/v1/sdk/authenticate", map[string]any{
		"op": "credSubmit", "credentials": map[string]any{"username": username, "password": password},
	})
}

// lockAtDomain locks or unlocks a user in the identity domain. Unlocking also resets the count of failed logins.
func (w *world) lockAtDomain(id string, locked bool) {
	w.postToDomain("/admin/v1/UserLockedStateChanger", map[string]any{
		"schemas": []string{"urn:ietf:params:scim:schemas:oracle:idcs:UserLockedStateChanger"}, "userId": id, "locked": locked,
	})
}
