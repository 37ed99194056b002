package e2etest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// The name and version under which the tests register the plugin.
const (
	PluginName   = "oracle-financials"
	FirstVersion = "v0.1.0"
)

// Start is a function that starts a Vault, such as vaultdev.StartDev.
type Start func(context.Context, vaultdev.Options) (*vaultdev.Server, error)

// SharedVault returns the Vault of all tests that change nothing outside their own mount.
func SharedVault(t *testing.T) *vaultdev.Server {
	t.Helper()
	server, err := shared.server()
	if err != nil {
		t.Fatal(err)
	}
	return server
}

// OwnVault starts a Vault that this test may kill, reload and restart.
func OwnVault(t *testing.T, how Start) *vaultdev.Server {
	t.Helper()
	binary, err := PluginBinary(FirstVersion)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), WaitLimit)
	defer cancel()
	server, err := StartWithPlugin(ctx, how, binary)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(server.Describe(t.Context()))
		}
		for _, fault := range inspect(server) {
			t.Error(fault)
		}

		if err := server.Close(); err != nil {
			t.Error(err)
		}
	})
	return server
}

// StartWithPlugin starts a Vault with an audit file and the log level trace, and registers the plugin.
func StartWithPlugin(ctx context.Context, how Start, binary string) (*vaultdev.Server, error) {
	server, err := how(ctx, vaultdev.Options{LogLevel: "trace"})
	if err != nil {
		return nil, err
	}
	err = vaultdev.EnableFileAudit(ctx, server.Client(), AuditPath(server))
	if err == nil {
		err = Register(ctx, server, binary, FirstVersion)
	}
	if err != nil {
		return nil, errors.Join(err, server.Close())
	}
	return server, nil
}

// Register puts a binary into the plugin directory and its hash into the catalog.
func Register(ctx context.Context, server *vaultdev.Server, binary, version string) error {
	if err := installPlugin(server, binary); err != nil {
		return err
	}
	return vaultdev.RegisterPlugin(ctx, server.Client(), vaultdev.Plugin{Name: PluginName, Binary: PluginPath(server, binary), Version: version})
}

// installPlugin puts a binary into the plugin directory.
func installPlugin(server *vaultdev.Server, binary string) error {
	// Vault refuses a plugin behind a symbolic link, but accepts a hard link.
	if err := os.Link(binary, PluginPath(server, binary)); err != nil {
		return fmt.Errorf("put the plugin into vault's directory: %w", err)
	}
	return nil
}

// PluginPath returns the path of a binary in the plugin directory.
func PluginPath(server *vaultdev.Server, binary string) string {
	return filepath.Join(server.PluginDir(), filepath.Base(binary))
}

// AuditPath returns the path of a Vault's audit file.
func AuditPath(server *vaultdev.Server) string { return filepath.Join(server.AuditDir(), "audit.log") }

// inspect calls InspectFiles for a Vault's log and audit file.
func inspect(server *vaultdev.Server) []string {
	return InspectFiles(server, server.LogPath(), AuditPath(server))
}

// InspectFiles returns a message for each password in the files, and for data races in the Vault's plugins.
func InspectFiles(server *vaultdev.Server, paths ...string) []string {
	var faults []string
	for _, path := range paths {
		raw, err := os.ReadFile(path)
		if err != nil {
			faults = append(faults, err.Error())
		}
		for _, found := range Occurrences(raw, Marker) {
			faults = append(faults, fmt.Sprintf("%s shows a password: %s", filepath.Base(path), found))
		}
	}

	report, err := server.RaceReport()
	if err != nil {
		faults = append(faults, err.Error())
	}
	if report != "" {
		faults = append(faults, "the race detector found, in the plugin:\n"+report)
	}
	return faults
}
