package vaultauth_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
)

func TestEachServerGetsOnlyItsOwnToken(t *testing.T) {
	for name, c := range map[string]serverCase{
		"OpenBao":               {env: bao + "BAO_TOKEN=b BAO_NAMESPACE=ns BAO_CLIENT_TIMEOUT=90 VAULT_PORT=1", want: "bao:b:ns"},
		"OpenBao's agent":       {env: "BAO_ADDR=$vault BAO_AGENT_ADDR=$bao BAO_SKIP_VERIFY=1 BAO_TOKEN=b", want: "bao:b:"},
		"both":                  {env: bao + "BAO_TOKEN=b BAO_NAMESPACE=ns VAULT_ADDR=$vault VAULT_TOKEN=v", want: "vault:v:"},
		"Vault's address":       {env: bao + "BAO_TOKEN=b VAULT_ADDR=$vault", want: "vault::", wantErr: "VAULT_ADDR is set"},
		"Vault's token":         {env: bao + "VAULT_TOKEN=v", address: "$vault", want: "vault:v:"},
		"another address":       {env: bao + "BAO_TOKEN=b", address: "$vault", want: "vault::", wantErr: "differs from BAO_ADDR"},
		"the same address":      {env: bao + "BAO_TOKEN=b", address: "$bao/", want: "bao:b:"},
		"token without address": {env: "BAO_TOKEN=b", address: "$vault", want: "vault::", wantErr: "BAO_ADDR is not set"},
		"no token":              {env: bao, want: "bao::", wantErr: "BAO_"},
		"bao login":             {env: bao + "HOME=$files", want: "bao:stored:"},
		"token path":            {env: bao + "BAO_TOKEN_PATH=$files/.vault-token", want: "bao:stored:"},
		"invalid configuration": {env: bao + "HOME=$files BAO_CONFIG_PATH=$files/helper", wantErr: "bao token lookup"},
		"invalid flag":          {env: bao + "BAO_SKIP_VERIFY=perhaps", wantErr: "BAO_SKIP_VERIFY"},
		"untrusted certificate": {env: "BAO_ADDR=$bao BAO_TOKEN=b", wantErr: "not trusted"},
	} {
		t.Run(name, c.run)
	}
}

const bao = "BAO_ADDR=$bao BAO_CACERT=$ca "

// A serverCase is an environment and a configured address, with the requests (as server:token:namespace) and the error that they cause.
type serverCase struct{ env, address, want, wantErr string }

func (c serverCase) run(t *testing.T) {
	var mu sync.Mutex
	got := ""
	record := func(server string) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			mu.Lock()
			defer mu.Unlock()
			token := r.Header.Get("X-Vault-Token")
			got += server + ":" + token + ":" + r.Header.Get("X-Vault-Namespace")
			if token == "" {
				http.Error(w, `{"errors":["permission denied"]}`, http.StatusForbidden)
				return
			}
			fmt.Fprint(w, `{"data":{"ttl":60}}`)
		}
	}
	openBao, _ := tlsVault(t, record("bao"))
	vault := httptest.NewServer(record("vault"))
	defer vault.Close()
	files := filepath.Dir(writeTokenHelper(t, "echo helped"))
	writeFile(t, filepath.Join(files, ".vault-token"), "stored")
	expand := strings.NewReplacer("$bao", openBao.Address, "$ca", openBao.CACert, "$vault", vault.URL, "$files", files).Replace
	setEnvironment(t, expand(c.env))

	session, err := vaultauth.New(config.Vault{Address: expand(c.address), Auth: config.Auth{Method: config.MethodToken}}, hclog.NewNullLogger())
	if err == nil {
		err = session.Login(t.Context())
	}

	if c.wantErr == "" {
		if err != nil {
			t.Errorf("error = %v, want nil", err)
		}
	} else if err == nil || !strings.Contains(err.Error(), c.wantErr) {
		t.Errorf("error = %v, want %q in it", err, c.wantErr)
	}

	mu.Lock()
	defer mu.Unlock()
	if got != c.want {
		t.Errorf("requests = %q, want %q", got, c.want)
	}
}

func TestLineBreakAtTheEndOfATokenIsRemoved(t *testing.T) {
	t.Run("Vault", serverCase{env: "VAULT_ADDR=$vault VAULT_TOKEN=v\r\n", want: "vault:v:"}.run)
	t.Run("OpenBao", serverCase{env: bao + "BAO_TOKEN=b\n", want: "bao:b:"}.run)
}

func TestVaultTokenIsNotSentToBaoAddr(t *testing.T) {
	setEnvironment(t, "VAULT_TOKEN=v BAO_ADDR=http://bao.test")
	var transport hostRecorder
	session, err := vaultauth.NewWithFake(config.Vault{Auth: config.Auth{Method: config.MethodToken}}, hclog.NewNullLogger(), &transport)
	if err != nil {
		t.Fatal(err)
	}
	if err := session.Login(t.Context()); transport.host != "127.0.0.1:8200" || !strings.Contains(fmt.Sprint(err), "VAULT_TOKEN is set") {
		t.Errorf("the request went to %q: %v", transport.host, err)
	}
}

// hostRecorder is a transport that records a request's host and opens no connection.
type hostRecorder struct{ host string }

func (h *hostRecorder) RoundTrip(r *http.Request) (*http.Response, error) {
	h.host = r.URL.Host
	return nil, http.ErrServerClosed
}

// setEnvironment replaces HOME and the variables of both products with the given assignments.
func setEnvironment(t *testing.T, assignments string) {
	t.Helper()
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "VAULT_") || strings.HasPrefix(name, "BAO_") {
			t.Setenv(name, "")
		}
	}
	t.Setenv("HOME", t.TempDir())
	for variable := range strings.FieldsFuncSeq(assignments, func(r rune) bool { return r == ' ' }) {
		name, value, _ := strings.Cut(variable, "=")
		t.Setenv(name, value)
	}
}
