//go:build e2e

package consumers_test

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/ports"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// proxied is a response from Vault Proxy.
type proxied struct {
	status int
	cache  string // the header X-Cache: HIT or MISS
	Data   struct {
		Username string `json:"username"`
		Password string `json:"password"`

		Code usererror.Code `json:"code"` // only with the status 400
	} `json:"data"`
}

// viaProxy sends a request to Vault Proxy. If token is empty, the proxy adds its own.
func (p *vaultProgram) viaProxy(address, method, path, token string) (got proxied, err error) {
	p.T.Helper()
	request, err := http.NewRequestWithContext(p.T.Context(), method, "http://"+address+"/v1/"+path, bytes.NewBufferString(`{"ttl": "1h"}`))
	e2etest.MustDo(p.T, err)
	if token != "" {
		request.Header.Set("X-Vault-Token", token)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return proxied{}, err
	}
	defer response.Body.Close()
	raw, err := io.ReadAll(response.Body)
	e2etest.MustDo(p.T, err)
	if response.StatusCode == http.StatusOK || response.StatusCode == http.StatusBadRequest {
		e2etest.MustDo(p.T, json.Unmarshal(raw, &got))
	}

	got.status, got.cache = response.StatusCode, response.Header.Get("X-Cache")
	return got, nil
}

// startProxy runs the example for Vault Proxy with the pairs in replace, and waits until it serves the password of "gl".
func (p *vaultProgram) startProxy(server *vaultdev.Server, replace ...string) (address string) {
	p.T.Helper()
	port, err := ports.Reserve()
	e2etest.MustDo(p.T, err)
	p.T.Cleanup(port.Close)
	address = port.Address()

	p.start("proxy", p.example(server, "vault-proxy/proxy.hcl", append(replace, "127.0.0.1:8100", address)...))
	e2etest.Await(p.T, "the proxy to have logged in", func() bool {
		got, err := p.viaProxy(address, http.MethodGet, p.Path+"/creds/gl", "")
		return err == nil && got.status == http.StatusOK
	})
	return address
}

// Vault Proxy caches responses with a lease or a token and, with cache_static_secrets, those of kv mounts. The engine's responses
// are none of these, so every read reaches the engine and returns the current password. The test turns on cache_static_secrets,
// although the example does not, because it needs Vault Enterprise.
func TestVaultProxyServesNoOldCredential(t *testing.T) {
	t.Parallel()
	server := e2etest.SharedVault(t)
	m, pod := e2etest.NewMount(t, server, ""), e2etest.StartRotatingPod(t, oraclesim.Switches{})
	r := m.AddRotating(pod, "gl", e2etest.AsPair)
	p := newVaultProgram(m)
	address := p.startProxy(server, "cache {}", "cache { cache_static_secrets = true }")
	read := func(path string) proxied {
		got, err := p.viaProxy(address, http.MethodGet, m.Path+"/"+path, "")
		e2etest.MustDo(t, err)
		if got.status != http.StatusOK || got.cache == "HIT" {
			t.Fatalf("%s over the proxy is status %d, cache %q", path, got.status, got.cache)
		}
		return got
	}
	for n := range 5 {
		read("connector/gl")
		before := read("creds/gl")
		m.Write("rotate/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"credential_version": n + 2})

		after := read("creds/gl")
		if after.Data.Username == before.Data.Username || !pod.Pod().HasPassword(after.Data.Username, after.Data.Password) {
			t.Errorf("after rotation %d the proxy serves the credential of before, or a dead one, of %s", n+1, after.Data.Username)
		}
		if !pod.Pod().HasPassword(before.Data.Username, before.Data.Password) {
			t.Errorf("rotation %d took the credential of %s, which was read right before it", n+1, before.Data.Username)
		}
	}
	if fault := r.Problem(pod.Pod(), m.Read("creds/gl").Want(http.StatusOK)); fault != "" {
		t.Error(fault)
	}

	// Show that the cache works at all: it does keep a token.
	const made = "auth/token/create-orphan"
	for _, want := range []string{"MISS", "HIT"} {
		got, err := p.viaProxy(address, http.MethodPost, made, server.RootToken())
		e2etest.MustDo(t, err)
		if got.status != http.StatusOK || got.cache != want {
			t.Errorf("%s over the proxy is status %d, cache %q, want %s", made, got.status, got.cache, want)
		}
	}
}

// Vault Proxy repeats a request for a minute if the status is 5xx, and then hides the engine's answer behind a 500.
func TestVaultProxyPassesRefusalOnAtOnce(t *testing.T) {
	t.Parallel()
	const limit = 20 * time.Second // far below that minute, and enough for a busy machine
	m, pod, _ := newLockableMount(t)
	p := newVaultProgram(m)
	address := p.startProxy(e2etest.SharedVault(t))
	lockUser(m, pod)

	for _, path := range []string{"creds/gl", "connector/gl"} {
		began := time.Now()
		got, err := p.viaProxy(address, http.MethodGet, m.Path+"/"+path, "")
		e2etest.MustDo(t, err)
		took := time.Since(began)

		if got.status != http.StatusBadRequest || got.Data.Code != usererror.PasswordWithheld {
			t.Errorf("%s: got status %d and code %q, want 400 and %q", path, got.status, got.Data.Code, usererror.PasswordWithheld)
		}
		if took > limit {
			t.Errorf("%s: got the answer after %s, want it within %s", path, took, limit)
		}
	}
}
