package config_test

import (
	"os"
	"path/filepath"
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

func TestProxyForOtherMachinesNeedsLogin(t *testing.T) {
	t.Parallel()
	for listen, want := range map[string]bool{
		"127.0.0.1:1": true, "127.8.0.1:1": true, "[::1]:1": true, "[::ffff:127.0.0.1]:1": true, "LocalHost:1": true, "unix:/run/s": true,
		":1": false, "0.0.0.0:1": false, "[::]:1": false, "192.0.2.1:1": false, "[::ffff:192.0.2.1]:1": false, "localhost.example.com:1": false,
	} {
		if err := (config.Proxy{Listen: listen}).ValidateLogin(); (err == nil) != want {
			t.Errorf("on %s without a login: got %v, want a start: %t", listen, err, want)
		}

		for _, login := range []config.ProxyClientAuthMode{config.LoginNone, config.LoginConnector} {
			if err := (config.Proxy{Listen: listen, Login: login}).ValidateLogin(); err != nil {
				t.Errorf("on %s with the login %s: got %v, want a start", listen, login, err)
			}
		}
	}
}

func TestWebConfigIsALoginOnlyIfItKeepsStrangersOut(t *testing.T) {
	t.Parallel()
	const required = "tls_server_config: {client_auth_type: RequireAndVerifyClientCert"
	for text, want := range map[string]bool{
		"basic_auth_users: {a: hash}":            true,
		required + ", client_ca_file: ca.pem}":   true,
		required + ", client_ca: PEM}":           true,
		required + ", client_allowed_sans: [a]}": true,

		"":                     false,
		"basic_auth_users: {}": false,
		required + "}":         false,
		"tls_server_config: {cert_file: c, key_file: k}":                                         false,
		"tls_server_config: {client_auth_type: RequestClientCert, client_ca_file: ca.pem}":       false,
		"tls_server_config: {client_auth_type: RequireAnyClientCert, client_ca_file: ca.pem}":    false,
		"tls_server_config: {client_auth_type: VerifyClientCertIfGiven, client_ca_file: ca.pem}": false,
	} {
		file := filepath.Join(t.TempDir(), "web.yaml")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}

		if err := (config.Proxy{Listen: ":1", WebConfigFile: file}).ValidateLogin(); (err == nil) != want {
			t.Errorf("with %q: got %v, want a start: %t", text, err, want)
		}
	}
}
