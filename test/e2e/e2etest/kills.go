package e2etest

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"testing"

	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// ReloadPlugin makes a node restart its plugin.
func ReloadPlugin(ctx context.Context, node *vaultdev.Server) error {
	_, err := node.Client().Logical().WriteWithContext(ctx, "sys/plugins/reload/backend", Fields{"plugin": PluginName})
	if err != nil {
		return fmt.Errorf("reload the plugin: %w", err)
	}
	return nil
}

// AwaitLostLogin requests checks of an integration until one has no warning. That happens once a login that was lost with its
// process can no longer arrive.
func AwaitLostLogin(t *testing.T, m Mount, name string) {
	t.Helper()
	Await(t, "the end of the lost login's time", func() bool {
		return len(m.Write("check/"+name, nil).Want(http.StatusOK).Warnings) == 0
	})
}

// KillPlugin kills the only plugin process of a Vault, and waits until Vault has logged its exit.
func KillPlugin(t *testing.T, server *vaultdev.Server) (killed []int) {
	t.Helper()
	killed = PluginPIDs(t, server)
	noticed := exits(t, server)
	if n, err := server.KillPlugins(t.Context()); err != nil || n != 1 {
		t.Fatalf("killed %d plugins, want 1: %v", n, err)
	}
	Await(t, "Vault to notice the kill", func() bool { return exits(t, server) > noticed })
	return killed
}

// FirstAfterKill repeats a request until it reaches the plugin. For a moment after it has logged a kill, Vault still calls the
// dead process and answers 500 itself.
func FirstAfterKill(t *testing.T, ask func() Answer) (got Answer) {
	t.Helper()
	Await(t, "Vault to start the plugin again", func() bool {
		got = ask()
		lost := bytes.Contains(got.Raw, []byte("code = Unavailable")) || bytes.Contains(got.Raw, []byte("* internal error"))
		return got.Status != http.StatusInternalServerError || !lost
	})
	return got
}

// exits counts the plugin exits in Vault's log.
func exits(t *testing.T, server *vaultdev.Server) int {
	t.Helper()
	return bytes.Count(ReadAll(t, server.LogPath()), []byte("plugin process exited"))
}

// PluginPIDs returns the IDs of a Vault's plugin processes.
func PluginPIDs(t *testing.T, server *vaultdev.Server) []int {
	t.Helper()
	pids, err := server.PluginPIDs(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return pids
}
