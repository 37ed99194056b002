package vaultauth_test

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
)

// vaultError returns a handler that answers with Vault's error format.
func vaultError(status int, words ...string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		_ = json.NewEncoder(w).Encode(map[string]any{"errors": words})
	}
}

func htmlPage(status int) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		fmt.Fprint(w, "<html>canary of a proxy</html>")
	}
}

func TestFailedLoginIsExplained(t *testing.T) {
	cases := map[string]struct {
		answer http.HandlerFunc
		change func(*config.Vault)
		reason vaultauth.Reason
		says   string
	}{
		"Vault is sealed": {vaultError(503, "Vault is sealed"), nil, vaultauth.Sealed, "Vault is sealed: unseal it, and run the command again if it has ended"},
		"a standby without an active node": {
			vaultError(500, "local node not active but active cluster node not found"), nil, vaultauth.Standby,
			"is a standby that cannot reach an active node: check the cluster",
		},
		"a failed audit device": {vaultError(500, "internal error"), nil, vaultauth.Unreachable, "no audit device could record"},
		"another 500":           {vaultError(500, "storage is gone"), nil, vaultauth.Unreachable, "(message: storage is gone): check Vault's log"},
		"a standby":             {vaultError(400, "Vault is in standby mode"), nil, vaultauth.Standby, "is a standby"},
		"a performance standby": {vaultError(473), nil, vaultauth.Standby, "is a standby"},
		"a secondary":           {vaultError(472), nil, vaultauth.Standby, "is a standby"},
		"a quota":               {vaultError(429, "request path: rate limit quota exceeded"), nil, vaultauth.Unreachable, "increase the quota"},
		"a node that lags":      {vaultError(412, "required index state not present"), nil, vaultauth.Unreachable, "has not replicated the latest changes"},
		"a proxy without Vault": {htmlPage(502), nil, vaultauth.Unreachable, "returned 502: check that Vault is running"},
		"an overloaded Vault":   {vaultError(503, "overloaded, try again later"), nil, vaultauth.Unreachable, "(message: overloaded, try again later)"},
		"a page":                {htmlPage(200), nil, vaultauth.Unreachable, "the server that responded is not Vault"},
		"a page with an error":  {htmlPage(404), nil, vaultauth.Unreachable, "the server that responded is not Vault"},
		"an empty answer":       {func(http.ResponseWriter, *http.Request) {}, nil, vaultauth.Unreachable, "is not Vault"},
		"a plain 404":           {http.NotFound, nil, vaultauth.Unreachable, "is not Vault"},
		"a gateway's JSON": {func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, `{"message":"Forbidden"}`, http.StatusForbidden)
		}, nil, vaultauth.Unreachable, "is not Vault"},
		"an auth plugin that is down": {vaultError(404, "route entry found, but backend is nil."), nil, vaultauth.Unreachable, "checksum"},
		"a response that asks for MFA": {
			func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `{"auth":{"mfa_requirement":{}}}`) }, nil, vaultauth.Refused,
			"does not require MFA",
		},
		"a secret id that is not known": {
			vaultError(400, "invalid role or secret ID"), nil, vaultauth.Refused,
			"Vault rejected the login with the method approle (400 invalid role or secret ID): check role_id",
		},
		"several errors": {
			vaultError(403, "2 errors occurred:\n\t* permission denied\n\t* and more\n\n"), nil, vaultauth.Refused,
			"(403 permission denied; and more)",
		},
		"a very long message": {vaultError(400, strings.Repeat("long ", 1000)), nil, vaultauth.Refused, "long…): check"},
		"nobody listens": {
			nil, func(c *config.Vault) { c.Address = "https://127.0.0.1:1" }, vaultauth.Unreachable,
			"connection refused): check that it is running, and check vault.address (or VAULT_ADDR)",
		},
		"an unknown CA": {vaultError(200), func(c *config.Vault) { c.CACert = "" }, vaultauth.Unreachable, "set vault.ca_cert (or VAULT_CACERT)"},
		"http to an https server": {
			vaultError(200), func(c *config.Vault) { c.Address = strings.Replace(c.Address, "https", "http", 1) },
			vaultauth.Unreachable, "including http or https",
		},
		"no secret id": {vaultError(200), func(c *config.Vault) { c.Auth.SecretIDFile += "-not" }, vaultauth.Unready, "create the file"},
		"a response that breaks off": {func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Length", "1000")
			fmt.Fprint(w, `{"auth":`)
		}, nil, vaultauth.Unreachable, "unexpected EOF"},
	}

	reached := map[vaultauth.Reason]bool{}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			cfg, _ := tlsVault(t, c.answer)
			if c.change != nil {
				c.change(&cfg)
			}

			session, err := vaultauth.New(cfg, (&logBuffer{}).logger())
			if err != nil {
				t.Fatal(err)
			}
			failure, ok := session.Login(t.Context()).(*vaultauth.Failure) //nolint:errorlint // it is promised to be one
			if !ok || failure.Reason != c.reason || !strings.Contains(failure.Text, c.says) {
				t.Fatalf("it is %v, want %s and %q", failure, c.reason, c.says)
			}
			if strings.ContainsAny(failure.Text, "\n\t") || strings.Contains(failure.Text, "canary") || len(failure.Text) > 800 {
				t.Errorf("it is no sentence: %q", failure.Text)
			}

			reached[failure.Reason] = true
			if _, err := session.Client(); err == nil || err.Error() != failure.Text {
				t.Errorf("the client's error is %v", err)
			}
		})
	}

	for _, reason := range []vaultauth.Reason{vaultauth.Unreachable, vaultauth.Sealed, vaultauth.Standby, vaultauth.Refused, vaultauth.Unready} {
		if !reached[reason] {
			t.Errorf("no case has the reason %s", reason)
		}
	}
}

func TestHTTPSAddressOfHTTPServerIsExplained(t *testing.T) {
	session, err := vaultauth.New(config.Vault{Address: strings.Replace(plainHTTPServer(t), "http", "https", 1), Auth: approle(t, "x")},
		(&logBuffer{}).logger())
	if err != nil {
		t.Fatal(err)
	}
	if err := session.Login(t.Context()); err == nil || !strings.Contains(err.Error(), "Vault uses http at this address") {
		t.Errorf("it says %v", err)
	}
}

// Another CA cannot help if the certificate lacks the address.
func TestCertificateForAnotherNameIsExplained(t *testing.T) {
	server := httptest.NewUnstartedServer(nil)
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	defer server.Close()

	address := strings.Replace(server.URL, "127.0.0.1", "localhost", 1)
	session, err := vaultauth.New(config.Vault{Address: address, Auth: approle(t, "x")}, (&logBuffer{}).logger())
	if err != nil {
		t.Fatal(err)
	}
	if err := session.Login(t.Context()); err == nil || !strings.Contains(err.Error(), "a name that the certificate has") {
		t.Errorf("it says %v", err)
	}
}

func TestLongRefusalHasNoPartOfACommand(t *testing.T) {
	const advice = "write the whole list, as in "
	command := "`vault patch m/signers/fin allowed_usernames=" + strings.Repeat("integration.user@example.com,", 99) + "new`"

	got := vaultauth.LongErrorResponseText(&api.ResponseError{Errors: []string{advice + command}})

	if want := advice + "…"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
