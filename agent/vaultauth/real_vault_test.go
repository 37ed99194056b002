//go:build e2e

package vaultauth_test

import (
	"context"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
	"vault-plugin-secrets-oracle-financials/internal/ports"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// realVault is a dev server with an additional TLS listener, for the cert auth method.
type realVault struct {
	*vaultdev.Server
	tls, caFile string // the TLS listener's address and CA file
}

// startReal starts Vault through a script that adds the TLS listener, because a dev server has none.
func startReal(t *testing.T) realVault {
	t.Helper()
	dir := t.TempDir()
	binary, err := vaultdev.Binary(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	port, err := ports.Reserve()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(port.Close)
	address := port.Address()
	certificate, key := writeCertificate(t, dir, 1, net.IPv4(127, 0, 0, 1))
	settings, err := json.Marshal(map[string]any{"listener": []any{map[string]any{"tcp": map[string]any{
		"address": address, "tls_cert_file": certificate, "tls_key_file": key,
	}}}})
	if err != nil {
		t.Fatal(err)
	}

	extra, script := filepath.Join(dir, "tls.json"), filepath.Join(dir, "vault.sh")
	writeFile(t, extra, string(settings))
	writeFile(t, script, fmt.Sprintf("#!/bin/sh\nexec %q \"$@\" -config=%q\n", binary, extra))
	if err := os.Chmod(script, 0o700); err != nil {
		t.Fatal(err)
	}
	server, err := vaultdev.StartDev(t.Context(), vaultdev.Options{Dir: t.TempDir(), Binary: script})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := server.Close(); err != nil {
			t.Error(err)
		}
	})
	return realVault{server, "https://" + address, certificate}
}

// write writes as root, and fails the test when Vault refuses.
func (r realVault) write(t *testing.T, path string, data map[string]any) *api.Secret {
	t.Helper()
	answer, err := r.Client().Logical().WriteWithContext(t.Context(), path, data)
	if err != nil {
		t.Fatal(err)
	}
	return answer
}

// enableAuth enables an auth method at mount.
func (r realVault) enableAuth(t *testing.T, mount, kind string) {
	t.Helper()
	if err := r.Client().Sys().EnableAuthWithOptionsWithContext(t.Context(), mount, &api.EnableAuthOptions{Type: kind}); err != nil {
		t.Fatal(err)
	}
}

// createToken creates a token with the given parameters.
func (r realVault) createToken(t *testing.T, data map[string]any) string {
	t.Helper()
	return r.write(t, "auth/token/create", data).Auth.ClientToken
}

// startSession starts a session that runs until the test ends, and waits for its login.
func (r realVault) startSession(t *testing.T, cfg config.Vault) (*vaultauth.Session, *logBuffer) {
	t.Helper()
	log := &logBuffer{}
	session, err := vaultauth.New(cfg, log.logger())
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		session.Run(ctx)
		close(ended)
	}()
	t.Cleanup(func() {
		cancel()
		<-ended
	})

	await(t, "a login", func() bool {
		_, err := session.Client()
		return err == nil
	})
	return session, log
}

// await polls until done returns true.
func await(t *testing.T, what string, done func() bool) {
	t.Helper()
	limit := time.NewTimer(vaultdev.WaitLimit)
	defer limit.Stop()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()

	for !done() {
		select {
		case <-tick.C:
		case <-limit.C:
			t.Fatalf("waited %s in vain for %s", vaultdev.WaitLimit, what)
		}
	}
}

// hasValidToken reports whether Vault accepts the session's token.
func hasValidToken(t *testing.T, session *vaultauth.Session) bool {
	t.Helper()
	client, err := session.Client()
	if err != nil {
		return false
	}
	_, err = client.Auth().Token().LookupSelfWithContext(t.Context())
	return err == nil
}

// currentToken returns the session's token.
func currentToken(t *testing.T, session *vaultauth.Session) string {
	t.Helper()
	client, err := session.Client()
	if err != nil {
		t.Fatal(err)
	}
	return client.Token()
}

func TestSessionsWithRealVault(t *testing.T) {
	vault := startReal(t)
	t.Run("sessions", func(t *testing.T) {
		tests := map[string]func(*testing.T, realVault){
			"a wrapped secret id serves for several logins":        realWrapped,
			"a revoked token is replaced":                          realRevoked,
			"a path that is denied causes no login":                realDenied,
			"a token file is reloaded and never renewed":           realTokenFile,
			"a token without lookup-self is accepted":              realNoLookup,
			"a certificate logs in and renews, and may be changed": realCertificate,
			"refusals are explained":                               realRefusals,
			"a locked role is reported":                            realLockout,
		}

		for name, test := range tests {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				test(t, vault)
			})
		}
	})
}

// role creates an AppRole at its own mount, and returns the settings that log in with it.
func role(t *testing.T, vault realVault, mount string, settings map[string]any, wrap bool) config.Vault {
	t.Helper()
	vault.enableAuth(t, mount, "approle")
	vault.write(t, "auth/"+mount+"/role/agent", settings)
	read, err := vault.Client().Logical().ReadWithContext(t.Context(), "auth/"+mount+"/role/agent/role-id")
	if err != nil {
		t.Fatal(err)
	}
	asking, err := vault.NewClient(vault.RootToken())
	if err != nil {
		t.Fatal(err)
	}
	if wrap {
		asking.SetWrappingLookupFunc(func(string, string) string { return "60s" })
	}

	made, err := asking.Logical().WriteWithContext(t.Context(), "auth/"+mount+"/role/agent/secret-id", map[string]any{})
	if err != nil {
		t.Fatal(err)
	}
	secretID := ""

	if wrap {
		secretID = made.WrapInfo.Token
	} else {
		secretID = made.Data["secret_id"].(string)
	}

	return config.Vault{Address: vault.Address(), Auth: config.Auth{
		Method: config.MethodAppRole, Mount: mount, RoleID: read.Data["role_id"].(string),
		SecretIDFile: file(t, secretID+"\n"), SecretIDWrapped: wrap,
	}}
}

func realWrapped(t *testing.T, vault realVault) {
	session, log := vault.startSession(t, role(t, vault, "wrapped", map[string]any{"token_ttl": "2s", "token_max_ttl": "6s"}, true))
	first := currentToken(t, session)
	await(t, "another token", func() bool { return currentToken(t, session) != first })
	if !hasValidToken(t, session) {
		t.Error("the second token is dead")
	}
	if told := log.count("cannot log in"); told != 0 {
		t.Errorf("a login failed:\n%s", log)
	}
}

func realRevoked(t *testing.T, vault realVault) {
	session, log := vault.startSession(t, role(t, vault, "revoked", map[string]any{"token_ttl": "1h"}, false))
	first := currentToken(t, session)
	vault.write(t, "auth/token/revoke", map[string]any{"token": first})
	if readReport(t, session) == nil {
		t.Fatal("the token was not revoked")
	}
	await(t, "another token", func() bool { return hasValidToken(t, session) })
	if told := log.count("has revoked it"); told != 1 {
		t.Errorf("the log says it %d times:\n%s", told, log)
	}
}

func realDenied(t *testing.T, vault realVault) {
	session, log := vault.startSession(t, role(t, vault, "denied", map[string]any{"token_ttl": "1h"}, false))
	first := currentToken(t, session)
	if readReport(t, session) == nil {
		t.Fatal("the path was not denied")
	}
	await(t, "the log to say it", func() bool { return log.count("although the token is valid") == 1 })
	if currentToken(t, session) != first {
		t.Error("it was replaced")
	}
}

func realTokenFile(t *testing.T, vault realVault) {
	first := vault.createToken(t, map[string]any{"ttl": "5s", "explicit_max_ttl": "1h"})
	second := vault.createToken(t, map[string]any{"ttl": "1h"})
	path := file(t, first)
	session, log := vault.startSession(t, config.Vault{Address: vault.Address(), Auth: config.Auth{Method: config.MethodTokenFile, TokenFile: path}})
	await(t, "the first to end, for nobody renews it", func() bool { return !hasValidToken(t, session) })
	writeFile(t, path, second)
	session.ReportForbidden()
	await(t, "the second", func() bool { return hasValidToken(t, session) })
	if currentToken(t, session) != second || log.count("its file has a new token") != 1 {
		t.Errorf("the log says:\n%s", log)
	}
}

func realNoLookup(t *testing.T, vault realVault) {
	token := vault.createToken(t, map[string]any{"ttl": "1h", "no_default_policy": true, "policies": []string{"nothing"}})
	session, _ := vault.startSession(t, config.Vault{Address: vault.Address(), Auth: config.Auth{Method: config.MethodTokenFile, TokenFile: file(t, token)}})
	if currentToken(t, session) != token {
		t.Error("it is another token")
	}
}

func realCertificate(t *testing.T, vault realVault) {
	dir := t.TempDir()
	certificate, key := writeCertificate(t, dir, 7)
	vault.enableAuth(t, "certificates", "cert")

	trust := func() {
		raw, err := os.ReadFile(certificate)
		if err != nil {
			t.Fatal(err)
		}
		block, _ := pem.Decode(raw)
		parsed, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			t.Fatal(err)
		}
		vault.write(t, "auth/certificates/certs/agent-"+parsed.SerialNumber.String(), map[string]any{
			"certificate": string(raw), "token_ttl": "5s", "token_max_ttl": "8s",
		})
	}

	trust()
	session, log := vault.startSession(t, config.Vault{Address: vault.tls, CACert: vault.caFile, Auth: config.Auth{
		Method: config.MethodCert, Mount: "certificates", ClientCert: certificate, ClientKey: key,
	}})
	first := currentToken(t, session)
	end, _ := session.Expiry()
	await(t, "a renewal", func() bool {
		now, known := session.Expiry()
		return known && now.After(end)
	})
	if currentToken(t, session) != first {
		t.Errorf("it was replaced, not renewed:\n%s", log)
	}

	writeCertificate(t, dir, 8)
	trust()
	await(t, "a login with the other certificate", func() bool { return currentToken(t, session) != first && hasValidToken(t, session) })
	if told := log.count("cannot log in"); told != 0 {
		t.Errorf("a login failed:\n%s", log)
	}
}

func realRefusals(t *testing.T, vault realVault) {
	good := role(t, vault, "refusing", map[string]any{"token_ttl": "1h", "secret_id_num_uses": 1}, false)
	wrapped := role(t, vault, "refusing-wrapped", map[string]any{}, true)
	writeFile(t, wrapped.Auth.SecretIDFile, "hvs.nonsense")

	cases := map[string]struct {
		cfg  config.Vault
		says string
	}{
		"a secret id that was used up": {good, "Vault rejected the login with the method approle (400 invalid role or secret ID): check role_id"},
		"an invalid wrapping token":    {wrapped, "was already unwrapped"},
		"an invalid token": {
			config.Vault{Address: vault.Address(), Auth: config.Auth{Method: config.MethodTokenFile, TokenFile: file(t, "hvs.nonsense")}},
			"Vault rejected the token (403 permission denied; invalid token): the agent needs another token",
		},
		"a mount that is not there": {
			config.Vault{Address: vault.Address(), Auth: config.Auth{Method: config.MethodJWT, Mount: "nowhere", JWTFile: file(t, "jwt")}},
			"Vault rejected the login with the method jwt (403 permission denied)",
		},
		"plain http": {
			config.Vault{Address: strings.Replace(vault.tls, "https", "http", 1), Auth: good.Auth}, "including http or https",
		},
	}

	for name, c := range cases {
		session, err := vaultauth.New(c.cfg, (&logBuffer{}).logger())
		if err != nil {
			t.Fatal(err)
		}

		if strings.HasPrefix(name, "a secret id") {
			if err := session.Login(t.Context()); err != nil {
				t.Fatal(err)
			}
		}

		if err := session.Login(t.Context()); err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v, want %q", name, err, c.says)
		}
	}
}

// realLockout confirms the agent's model of the lockout: after five wrong secret IDs, Vault denies the right one without a reason.
func realLockout(t *testing.T, vault realVault) {
	good := role(t, vault, "locking", map[string]any{"token_ttl": "1h"}, false)
	wrong := good
	wrong.Auth.SecretIDFile = file(t, "nonsense")

	for n := range 6 {
		cfg, says := wrong, "400 invalid role or secret ID"
		if n == 5 {
			cfg, says = good, "(403 permission denied): after five failed logins Vault locks this role"
		}

		session, err := vaultauth.New(cfg, (&logBuffer{}).logger())
		if err != nil {
			t.Fatal(err)
		}
		if err := session.Login(t.Context()); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("login %d: %v, want %q", n+1, err, says)
		}
	}
}
