package client_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/client"
)

type vaultAnswer struct {
	status int
	body   string
}

func vaultError(status int, message string) vaultAnswer {
	return vaultAnswer{status, fmt.Sprintf(`{"errors":[%q]}`, "1 error occurred:\n\t* "+message+"\n\n")}
}

// httpVault is the transport of Vault's own client. It serves a password, and a token if tokens is set.
type httpVault struct {
	tokens  *tokenVault
	failure atomic.Pointer[vaultAnswer] // replaces the answers for the first path
}

func (v *httpVault) RoundTrip(r *http.Request) (*http.Response, error) {
	w, path := httptest.NewRecorder(), strings.TrimPrefix(r.URL.Path, "/v1/")
	secret, err := &api.Secret{Data: credential(1)}, error(nil)
	switch failure := v.failure.Load(); {
	case failure != nil && (v.tokens == nil || path == tokenPath):
		w.WriteHeader(failure.status)
		fmt.Fprint(w, failure.body)
		response := w.Result()
		response.Request = r
		return response, nil

	case path == tokenPath:
		if secret, err = v.tokens.ReadWithContext(r.Context(), path); err != nil {
			return nil, err
		}
	}

	err = json.NewEncoder(w).Encode(secret)
	return w.Result(), err
}

func (v *httpVault) logical(t *testing.T) *api.Logical {
	t.Helper()
	vault, err := api.NewClient(&api.Config{Address: "http://127.0.0.1:1", HttpClient: &http.Client{Transport: v}})
	if err != nil {
		t.Fatal(err)
	}
	return vault.Logical()
}

// outages are answers of Vault 1.21 and of servers in front of it, with the error that explains each.
func outages() map[vaultAnswer]error {
	return map[vaultAnswer]error{
		vaultError(404, `no handler for route "m/creds/gl". route entry found, but backend is nil.`): client.ErrNoPlugin,
		vaultError(403, "fork/exec /plugins/engine: permission denied"):                              client.ErrNoPlugin,
		vaultError(403, "error verifying checksum: open /plugins/engine: permission denied"):         client.ErrNoPlugin,
		vaultError(500, "checksums did not match"):                                                   client.ErrNoPlugin,
		vaultError(500, "rpc error: code = Unavailable desc = connection error"):                     client.ErrNoPlugin,

		{404, ""}:                                 client.ErrNotVault,
		{404, "404 page not found\n"}:             client.ErrNotVault,
		{404, "<html>Not Found</html>"}:           client.ErrNotVault,
		{404, `{"message":"no route matched"}`}:   client.ErrNotVault,
		{403, "<html>Forbidden</html>"}:           client.ErrNotVault,
		{403, ""}:                                 client.ErrNotVault,
		{403, `{"message":"Forbidden"}`}:          client.ErrNotVault,
		{403, `{"errors":[{"code":10000}]}`}:      client.ErrNotVault,
		{400, "plain HTTP sent to an HTTPS port"}: client.ErrNotVault,
		{200, ""}:                         client.ErrNotVault,
		{200, "<html>Maintenance</html>"}: client.ErrNotVault,
		{200, `{"status":"maintenance"}`}: client.ErrNotVault,
	}
}

func TestOutageKeepsThePassword(t *testing.T) {
	t.Parallel()
	for answer, cause := range outages() {
		synctest.Test(t, func(t *testing.T) {
			v := &httpVault{}
			c := newClient(t, v.logical(t), newPasswordPod(1), func(o *client.Options) { o.Watch = true })
			wantStatus(t, c, 200)

			v.failure.Store(&answer)
			time.Sleep(time.Minute)
			if status, err := get(t, c, server+"/x"); status != 200 {
				t.Errorf("%v: got %d (%v), want 200", answer, status, err)
			}
			if _, err := newClient(t, v.logical(t), newPasswordPod(1), nil).Credential(t.Context()); !errors.Is(err, cause) {
				t.Errorf("%v: a new client got %v, want %v", answer, err, cause)
			}
		})
	}
}

func TestOutageDoesNotFallBackToThePassword(t *testing.T) {
	t.Parallel()
	for answer := range outages() {
		if usesPasswordAfter(t, answer) {
			t.Errorf("%v: the password was sent", answer)
		}
	}
	if !usesPasswordAfter(t, vaultError(404, "unsupported path")) {
		t.Error("the password was not sent, although the engine has no token/")
	}
}

// usesPasswordAfter reports whether a client with a cached token sends the password once token/ gives the answer.
func usesPasswordAfter(t *testing.T, answer vaultAnswer) (used bool) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		v := &httpVault{tokens: &tokenVault{}}
		pod := fakePod{byToken: &tokenPod{of: v.tokens}, byPassword: newPasswordPod(1)}
		c := newClient(t, v.logical(t), pod, func(o *client.Options) { o.Path, o.Fallback, o.Watch = tokenPath, credsPath, true })
		wantStatus(t, c, 200)
		v.failure.Store(&answer)
		time.Sleep(time.Minute)
		wantStatus(t, c, 200)
		used = pod.byPassword.logins() != nil
	})
	return used
}

func TestWithdrawalByVaultStopsRequests(t *testing.T) {
	t.Parallel()
	for _, answer := range []vaultAnswer{
		vaultError(404, `no handler for route "m/creds/gl". route entry not found.`),
		vaultError(404, `no handler for route "m/creds/gl". route entry is tainted.`),
		vaultError(404, `there is no integration named "gl": list integrations/ to see the names`),
		vaultError(403, "permission denied"),
		vaultError(403, `integration "gl" is disabled: ask its owner to patch disabled=false`),
		vaultError(400, `the signer does not allow the user "backend is nil"`),
		{404, `{"errors":[]}`},
		{404, `{"data":null,"warnings":["Invalid path for a versioned K/V secrets engine."]}`},
	} {
		synctest.Test(t, func(t *testing.T) {
			v, pod := &httpVault{}, newPasswordPod(1)
			c := newClient(t, v.logical(t), pod, func(o *client.Options) { o.Watch = true })
			wantStatus(t, c, 200)
			v.failure.Store(&answer)
			time.Sleep(2 * time.Second)
			if _, err := get(t, c, server+"/x"); !client.IsWithdrawn(err) || len(pod.logins()) != 1 {
				t.Errorf("%v: got %v after %d logins, want a withdrawal after 1", answer, err, len(pod.logins()))
			}
		})
	}
}
