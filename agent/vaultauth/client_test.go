package vaultauth_test

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
)

// tlsVault starts a TLS server with the handler, and returns settings that log in to it with AppRole.
func tlsVault(t *testing.T, handle http.HandlerFunc) (config.Vault, *httptest.Server) {
	t.Helper()
	server := httptest.NewTLSServer(handle)
	t.Cleanup(server.Close)
	return config.Vault{Address: server.URL, CACert: writeCA(t, server), Auth: approle(t, "secret-id-1")}, server
}

// acceptLogin writes the response to a successful login.
func acceptLogin(w http.ResponseWriter) {
	fmt.Fprint(w, `{"auth":{"client_token":"hvs.new","renewable":true,"lease_duration":3600}}`)
}

func TestVaultEnvironmentVariablesApply(t *testing.T) {
	var got *http.Request
	cfg, server := tlsVault(t, func(w http.ResponseWriter, r *http.Request) {
		got = r
		acceptLogin(w)
	})
	t.Setenv("VAULT_ADDR", server.URL)
	t.Setenv("VAULT_CACERT", cfg.CACert)
	t.Setenv("VAULT_NAMESPACE", "of/environment")
	t.Setenv("VAULT_HEADERS", `{"X-House":"ours"}`)
	t.Setenv("VAULT_TOKEN", "hvs.of-somebody-else")
	t.Setenv("VAULT_WRAP_TTL", "5m")
	session, err := vaultauth.New(config.Vault{Auth: cfg.Auth}, (&logBuffer{}).logger())
	if err != nil {
		t.Fatal(err)
	}
	if err := session.Login(t.Context()); err != nil {
		t.Fatal(err)
	}

	for header, want := range map[string]string{
		"X-Vault-Namespace": "of/environment", "X-House": "ours", "X-Vault-Request": "true",
		"X-Vault-Token": "", "X-Vault-Wrap-Ttl": "",
	} {
		if value := got.Header.Get(header); value != want {
			t.Errorf("%s is %q, want %q", header, value, want)
		}
	}

	client, err := session.Client()
	if err != nil {
		t.Fatal(err)
	}
	if client.Token() != "hvs.new" {
		t.Errorf("the client's token is %q", client.Token())
	}
}

func TestConfigurationOverridesEnvironment(t *testing.T) {
	var got *http.Request
	cfg, _ := tlsVault(t, func(w http.ResponseWriter, r *http.Request) {
		got = r
		acceptLogin(w)
	})
	t.Setenv("VAULT_ADDR", "https://192.0.2.1:1")
	t.Setenv("VAULT_AGENT_ADDR", "https://192.0.2.1:2")
	t.Setenv("VAULT_NAMESPACE", "of/environment")
	cfg.Namespace = "of/file"
	session, err := vaultauth.New(cfg, (&logBuffer{}).logger())
	if err != nil {
		t.Fatal(err)
	}
	if err := session.Login(t.Context()); err != nil {
		t.Fatal(err)
	}

	if namespace := got.Header.Get("X-Vault-Namespace"); namespace != "of/file" {
		t.Errorf("the namespace is %q", namespace)
	}
}

func TestNewRejectsInvalidSettings(t *testing.T) {
	cases := map[string]struct{ name, value string }{
		"an invalid number": {"VAULT_MAX_RETRIES", "many"},
		"invalid headers":   {"VAULT_HEADERS", "none"},
		"a missing CA file": {"VAULT_CACERT", "/nowhere/ca.pem"},
	}

	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			t.Setenv(c.name, c.value)
			if _, err := vaultauth.New(config.Vault{Auth: approle(t, "x")}, (&logBuffer{}).logger()); err == nil {
				t.Error("it was taken")
			}
		})
	}

	if _, err := vaultauth.New(config.Vault{CACert: "/nowhere/ca.pem", Auth: approle(t, "x")}, (&logBuffer{}).logger()); err == nil ||
		!strings.Contains(err.Error(), "vault.ca_cert") {
		t.Errorf("vault.ca_cert: %v", err)
	}
	if _, err := vaultauth.New(config.Vault{Auth: config.Auth{Method: "userpass"}}, (&logBuffer{}).logger()); err == nil ||
		!strings.Contains(err.Error(), "use token") {
		t.Errorf("an unknown method: %v", err)
	}
}

func TestLoginRequestIsNotRetried(t *testing.T) {
	t.Setenv("VAULT_MAX_RETRIES", "5")
	for _, status := range []int{412, 429, 500, 502, 503} {
		asked := 0
		cfg, _ := tlsVault(t, func(w http.ResponseWriter, _ *http.Request) {
			asked++
			w.WriteHeader(status)
		})
		session, err := vaultauth.New(cfg, (&logBuffer{}).logger())
		if err != nil {
			t.Fatal(err)
		}
		if err := session.Login(t.Context()); err == nil || asked != 1 {
			t.Errorf("%d: it was asked %d times (%v)", status, asked, err)
		}
	}
}

func TestOversizedResponseIsCutOff(t *testing.T) {
	for _, status := range []int{200, 400} {
		var sent atomic.Int64 // the handler may still write after the client has disconnected
		cfg, _ := tlsVault(t, func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(status)
			for chunk := bytes.Repeat([]byte(" "), 1<<20); sent.Load() < 4*vaultauth.MaxAnswer; sent.Add(int64(len(chunk))) {
				if _, err := w.Write(chunk); err != nil {
					return
				}
			}
		})

		session, err := vaultauth.New(cfg, (&logBuffer{}).logger())
		if err != nil {
			t.Fatal(err)
		}
		if err := session.Login(t.Context()); err == nil || !strings.Contains(err.Error(), "larger than 32 MiB") {
			t.Errorf("%d: %v", status, err)
		}
		if sent.Load() >= 4*vaultauth.MaxAnswer {
			t.Errorf("%d: all of it was read", status)
		}
	}
}
