package e2etest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/vaultdev"
)

// What the plugin is registered as, and the version that these tests build.
const (
	PluginName   = "oracle-financials"
	FirstVersion = "v0.1.0"
)

// Start is one of vaultdev's ways to start a Vault.
type Start func(context.Context, vaultdev.Options) (*vaultdev.Server, error)

// SharedVault is the Vault of all tests that leave it as it is. A test's mount on it is its own.
func SharedVault(t *testing.T) *vaultdev.Server {
	t.Helper()
	server, err := shared.server()
	if err != nil {
		t.Fatal(err)
	}
	return server
}

// OwnVault is a Vault that this test may kill, reload and restart.
func OwnVault(t *testing.T, how Start) *vaultdev.Server {
	t.Helper()
	binary, err := shared.binary(FirstVersion)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), StartLimit)
	defer cancel()
	server, err := Equipped(ctx, how, binary)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		for _, fault := range leftovers(server) {
			t.Error(fault)
		}
		if err := server.Close(); err != nil {
			t.Error(err)
		}
	})
	return server
}

// Equipped starts a Vault with an audit file and a log that leaves nothing out, and registers the plugin by its hash.
func Equipped(ctx context.Context, how Start, binary string) (*vaultdev.Server, error) {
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
	if err := place(server, binary); err != nil {
		return err
	}
	return vaultdev.RegisterPlugin(ctx, server.Client(), vaultdev.Plugin{Name: PluginName, Binary: PlaceOf(server, binary), Version: version})
}

// place puts a binary into the plugin directory.
func place(server *vaultdev.Server, binary string) error {
	// Vault refuses a plugin behind a symbolic link; a hard link is a file like any other.
	if err := os.Link(binary, PlaceOf(server, binary)); err != nil {
		return fmt.Errorf("put the plugin into vault's directory: %w", err)
	}
	return nil
}

// PlaceOf is where a binary is in the plugin directory.
func PlaceOf(server *vaultdev.Server, binary string) string {
	return filepath.Join(server.PluginDir(), filepath.Base(binary))
}

// AuditPath is the audit file of a Vault.
func AuditPath(server *vaultdev.Server) string { return filepath.Join(server.AuditDir(), "audit.log") }

// leftovers says what is wrong with the files of a Vault: passwords in them, and data races in its plugins.
func leftovers(server *vaultdev.Server) []string {
	return LeftoversIn(server, server.LogPath(), AuditPath(server))
}

// LeftoversIn looks into these files of a Vault.
func LeftoversIn(server *vaultdev.Server, paths ...string) []string {
	var faults []string
	for _, path := range paths {
		raw, err := os.ReadFile(path)
		if err != nil {
			faults = append(faults, err.Error())
		}
		for _, found := range Sightings(raw, Mark) {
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
