//go:build e2e

package engine_test

import (
	"errors"
	"net"
	"strings"
	"testing"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// The size of a datagram limits an audit entry, whether it goes to syslog or, as here, to a socket. The test needs Vault's real
// response to an entry that is too large. Two KV mounts hold a small and a large report.
func TestReportTooLargeForAuditDeviceIsExplained(t *testing.T) {
	server, err := vaultdev.StartDev(t.Context(), vaultdev.Options{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := server.Close(); err != nil {
			t.Error(err)
		}
	})
	client := server.Client()

	for mount, rows := range map[string]int{"small": 10, "large": 1000} {
		if err := client.Sys().MountWithContext(t.Context(), mount, &api.MountInput{Type: "kv", Options: map[string]string{"version": "1"}}); err != nil {
			t.Fatal(err)
		}
		integrations := make([]map[string]any, rows)
		for n := range integrations {
			integrations[n] = map[string]any{"name": "gl-prod", "state": "ok"}
		}

		report := map[string]any{"api_level": 99, "revision": "A-1", "integrations": integrations}
		if _, err := client.Logical().WriteWithContext(t.Context(), mount+"/report", report); err != nil {
			t.Fatal(err)
		}
	}

	socket, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Close()

	if err := client.Sys().EnableAuditWithOptionsWithContext(t.Context(), "datagrams", &api.EnableAuditOptions{
		Type: "socket", Options: map[string]string{"address": socket.LocalAddr().String(), "socket_type": "udp"},
	}); err != nil {
		t.Fatal(err)
	}

	e := engine.New(&fakeSession{client: client})
	if small, err := e.ReadStatusReport(t.Context(), "small", "", ""); err != nil || len(small.Statuses) != 10 {
		t.Errorf("a report that can be audited: %d integrations, %v", len(small.Statuses), err)
	}

	var fault *engine.Fault
	if _, err := e.ReadStatusReport(t.Context(), "large", "", ""); !errors.As(err, &fault) || !strings.Contains(fault.Text, "no audit device could record") {
		t.Errorf("a report that cannot: %v", err)
	}
}
