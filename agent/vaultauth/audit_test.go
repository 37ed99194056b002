//go:build e2e

package vaultauth_test

import (
	"errors"
	"net"
	"strings"
	"testing"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// startUnaudited starts a real Vault with AppRole, whose only audit device writes to a socket that has been closed.
func startUnaudited(t *testing.T) *api.Client {
	t.Helper()
	server, err := vaultdev.StartDev(t.Context(), vaultdev.Options{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Close() })
	client := server.Client()
	client.SetMaxRetries(0)

	device, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(
		client.Sys().EnableAuthWithOptionsWithContext(t.Context(), "approle", &api.EnableAuthOptions{Type: "approle"}),
		client.Sys().EnableAuditWithOptionsWithContext(t.Context(), "only", &api.EnableAuditOptions{
			Type: "socket", Options: map[string]string{"address": device.Addr().String()},
		}),
		device.Close(),
	); err != nil {
		t.Fatal(err)
	}

	return client
}

func TestFailedAuditDeviceIsNamed(t *testing.T) {
	client := startUnaudited(t)
	for _, auth := range []config.Auth{approle(t, "secret-id-1"), {Method: config.MethodTokenFile, TokenFile: file(t, client.Token())}} {
		session, err := vaultauth.New(config.Vault{Address: client.Address(), Auth: auth}, (&logBuffer{}).logger())
		if err != nil {
			t.Fatal(err)
		}

		var failure *vaultauth.Failure
		err = session.Login(t.Context())
		if !errors.As(err, &failure) || failure.Reason != vaultauth.Unreachable || !strings.Contains(failure.Text, "audit device") {
			t.Errorf("login with %s: got %v, want an outage that names the audit device", auth.Method, err)
		}
	}

	if _, err := client.Auth().Token().RenewSelfWithContext(t.Context(), 0); !vaultauth.MayBeAuditFailure(err) {
		t.Errorf("renewal: %v is not recognized", err)
	}
	if _, err := client.Logical().ReadWithContext(t.Context(), "cubbyhole/any"); !vaultauth.MayBeAuditFailure(err) {
		t.Errorf("read: %v is not recognized", err)
	}
}
