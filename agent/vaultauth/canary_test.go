package vaultauth_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
)

// plainHTTPServer starts a server without TLS and returns its URL.
func plainHTTPServer(t *testing.T) string {
	t.Helper()
	server := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(server.Close)
	return server.URL
}

// canary is in every secret of these tests.
const canary = "canary"

// Each auth method goes through a login, a revocation and refusals, against a Vault whose errors repeat the whole request.
func TestNoSecretInLogsOrErrors(t *testing.T) {
	wrapped := config.Auth{Method: config.MethodAppRole, RoleID: "role", SecretIDFile: file(t, "wrap-canary"), SecretIDWrapped: true}
	methods := map[string]config.Auth{
		"token":              {Method: config.MethodToken},
		"token file":         {Method: config.MethodTokenFile, TokenFile: file(t, "hvs.canary-file")},
		"approle":            {Method: config.MethodAppRole, RoleID: "role", SecretIDFile: file(t, "secret-canary")},
		"approle, wrapped":   wrapped,
		"approle, used up":   wrapped,
		"kubernetes":         {Method: config.MethodKubernetes, Role: "agent", JWTFile: file(t, "jwt-canary")},
		"jwt":                {Method: config.MethodJWT, Role: "agent", JWTFile: file(t, "jwt-canary")},
		"approle, a new one": {Method: config.MethodAppRole, RoleID: "role", SecretIDFile: file(t, "other-canary")},
	}

	t.Setenv("VAULT_TOKEN", "hvs.canary-of-environment")
	for name, auth := range methods {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				v := newFakeVault()
				v.echo, v.secretID = true, "secret-canary"
				if name != "approle, used up" {
					v.wrappings["wrap-canary"] = v.secretID
				}
				for _, token := range []string{"hvs.canary-of-environment", "hvs.canary-file"} {
					v.addToken(token, time.Hour, true)
				}

				session, log := newSession(t, v, auth)
				var errors strings.Builder
				whileRunning(t, session, func() {
					failedPolls(t, session, 2*time.Hour)
					v.set(func(v *fakeVault) {
						clear(v.tokens)
						v.loginError = "no"
					})

					for range 3 {
						failedPolls(t, session, time.Hour)
						_, err := session.Client()
						fmt.Fprintf(&errors, "%v %+v %#v", err, err, err)
					}

					fmt.Fprintf(&errors, "%v %+v", session, session)
				})

				if text := log.String() + errors.String(); strings.Contains(text, canary) {
					t.Errorf("a secret is in what was said:\n%s", text)
				}
				if v.count("/login")+v.count("lookup-self")+v.count("/unwrap") == 0 || log.String() == "" {
					t.Error("nothing happened")
				}
			})
		})
	}
}

func TestMistypedAddressIsNotQuoted(t *testing.T) {
	for _, name := range []string{
		"VAULT_ADDR", "VAULT_AGENT_ADDR", "VAULT_PROXY_ADDR", "VAULT_HTTP_PROXY", "BAO_ADDR", "BAO_AGENT_ADDR", "BAO_PROXY_ADDR", "BAO_HTTP_PROXY",
	} {
		for _, password := range []string{"canary%zz", "canary/canary", "canary#canary", "canary?canary", `canary\canary`, "canary canary"} {
			t.Run(name, func(t *testing.T) {
				if strings.HasPrefix(name, "BAO_") {
					t.Setenv("BAO_ADDR", "http://127.0.0.1:1")
				}
				t.Setenv(name, "http://user:"+password+"@127.0.0.1:1")

				_, err := vaultauth.New(config.Vault{Auth: approle(t, "x")}, (&logBuffer{}).logger())
				if text := fmt.Sprintf("%v %#v", err, err); strings.Contains(text, canary) || !strings.Contains(text, name) {
					t.Errorf("with the password %s, got %v, want an error that names the variable and not the password", password, err)
				}
			})
		}
	}
}
