//go:build e2e

package vaultdev_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sync/errgroup"

	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

func TestBuildPluginMakesTwoVersionsForOneVault(t *testing.T) {
	t.Parallel()
	server := start(t, vaultdev.StartDev)
	for _, version := range []string{"v0.1.0", "v0.2.0"} {
		binary, err := vaultdev.BuildPlugin(t.Context(), server.PluginDir(), version)
		if err != nil {
			t.Fatal(err)
		}
		plugin := vaultdev.Plugin{Name: "oracle-financials", Binary: binary, Version: version}
		if err := vaultdev.RegisterPlugin(t.Context(), server.Client(), plugin); err != nil {
			t.Fatal(err)
		}

		if err := vaultdev.Mount(t.Context(), server.Client(), version, plugin.Name, version); err != nil {
			t.Fatal(err)
		}

		mount, err := server.Client().Sys().GetMountWithContext(t.Context(), version)
		if err != nil {
			t.Fatal(err)
		}
		if mount.RunningVersion != version {
			t.Errorf("the mount runs %q, want the version %q that was built", mount.RunningVersion, version)
		}
	}
}

func TestBinaryRejectsMissingVaultBin(t *testing.T) {
	t.Setenv("VAULT_BIN", filepath.Join(t.TempDir(), "absent"))
	_, err := vaultdev.Binary(t.Context())
	if err == nil || !strings.Contains(err.Error(), "VAULT_BIN") {
		t.Errorf("the error is %v, want it to name VAULT_BIN", err)
	}
}

func TestBinaryErrorRecommendsMakeVault(t *testing.T) {
	t.Setenv("VAULT_BIN", "")
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("PATH", pathWithoutVault(t))
	_, err := vaultdev.Binary(t.Context())
	if err == nil || !strings.Contains(err.Error(), "make vault") {
		t.Errorf("the error is %v, want it to say make vault", err)
	}
}

// pathWithoutVault returns the PATH without the directories that have a Vault.
func pathWithoutVault(t *testing.T) string {
	t.Helper()
	dirs := slices.DeleteFunc(filepath.SplitList(os.Getenv("PATH")), func(dir string) bool {
		_, err := os.Stat(filepath.Join(dir, "vault"))
		return err == nil
	})
	return strings.Join(dirs, string(filepath.ListSeparator))
}

func TestConcurrentBuildsReuseTheProgram(t *testing.T) {
	t.Parallel()
	program := vaultdev.Program{Name: vaultdev.SimulatorProgram}
	cached := filepath.Join("..", "..", "bin", ".cache", program.Name)

	// A test may change its copy.
	first, err := program.Build(t.Context(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(first, 0); err != nil {
		t.Fatal(err)
	}

	// While the file is open, no new one can get its inode.
	original, err := os.Open(cached)
	if err != nil {
		t.Fatal(err)
	}
	defer original.Close()

	var builds errgroup.Group
	for range 3 {
		builds.Go(func() error {
			binary, err := program.Build(t.Context(), t.TempDir())
			if err != nil {
				return err
			}
			return exec.CommandContext(t.Context(), binary, "--help").Run()
		})
	}
	if err := builds.Wait(); err != nil {
		t.Fatal(err)
	}

	before, _ := original.Stat()
	after, err := os.Stat(cached)
	if err != nil || !os.SameFile(before, after) {
		t.Errorf("the program was linked again (%v), want the same file", err)
	}
}
