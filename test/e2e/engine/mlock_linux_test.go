//go:build e2e

package engine_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// lockingVault is a script that starts Vault as an ordinary user and without disable_mlock. It runs a copy, because that user may
// not be able to reach the original. It sets the file capability last, because chown removes it.
const lockingVault = `#!/bin/sh
set -e
cp '%s' vault
chown -R 65534:65534 .
%s
exec setpriv --reuid=65534 --regid=65534 --clear-groups %s ./vault "$@"
`

func TestPluginLocksMemoryIfVaultDoes(t *testing.T) {
	t.Parallel()
	if capable, _ := mayLockMemory(t); !capable || os.Geteuid() != 0 {
		t.Skip("only root with the capability ipc_lock can give it to a Vault of another user")
	}
	if _, err := exec.LookPath("setcap"); err != nil {
		t.Skipf("file capabilities are set by setcap, on Debian in libcap2-bin: %v", err)
	}
	reach := exec.CommandContext(t.Context(), "setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "stat", os.TempDir()+"/.")
	if said, err := reach.CombinedOutput(); err != nil {
		t.Skipf("another user can't reach the temporary directory, set TMPDIR to one for all: %v: %s", err, said)
	}
	// The subtests run in order, because the second gives this file a capability that it must not have in the first.
	plugin := pluginToLock(t)

	t.Run("the unit gives the capability", func(t *testing.T) {
		server := startLocking(t, plugin, "", "--inh-caps=+ipc_lock --ambient-caps=+ipc_lock")
		if err := vaultdev.Mount(t.Context(), server.Client(), "locked", e2etest.PluginName, e2etest.FirstVersion); err != nil {
			t.Fatal(err)
		}
		wantLocked(t, server)
	})

	// A child process does not inherit a file capability.
	t.Run("only Vault's program has it", func(t *testing.T) {
		server := startLocking(t, plugin, "setcap cap_ipc_lock=+ep vault", "")
		err := vaultdev.Mount(t.Context(), server.Client(), "locked", e2etest.PluginName, e2etest.FirstVersion)
		advice := setcapIn(t, err)
		if said, err := exec.CommandContext(t.Context(), advice[0], advice[1:]...).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v: %s", advice, err, said)
		}
		if err := vaultdev.Mount(t.Context(), server.Client(), "locked", e2etest.PluginName, e2etest.FirstVersion); err != nil {
			t.Fatalf("after %s: %v", advice, err)
		}
		wantLocked(t, server)
	})
}

// Vault exits if it cannot lock its own memory, so this test asks only the plugin to lock memory.
func TestMlockErrorRecommendsSetcap(t *testing.T) {
	t.Parallel()
	if capable, unlimited := mayLockMemory(t); capable || unlimited {
		t.Skip("this user may lock memory")
	}
	server := e2etest.SharedVault(t)
	binary, err := e2etest.PluginBinary(e2etest.FirstVersion)
	if err != nil {
		t.Fatal(err)
	}
	plugin := vaultdev.Plugin{Name: "locking", Binary: e2etest.PluginPath(server, binary), Env: []string{"VAULT_PLUGIN_MLOCK_ENABLED=true"}}
	if err := vaultdev.RegisterPlugin(t.Context(), server.Client(), plugin); err != nil {
		t.Fatal(err)
	}

	setcapIn(t, vaultdev.Mount(t.Context(), server.Client(), "locking", plugin.Name, ""))
}

// mayLockMemory reports whether this process has the capability to lock memory, and whether the limit for processes without it is
// infinite.
func mayLockMemory(t *testing.T) (capable, unlimited bool) {
	t.Helper()
	var limit unix.Rlimit
	var capabilities [2]unix.CapUserData
	err := errors.Join(
		unix.Getrlimit(unix.RLIMIT_MEMLOCK, &limit),
		unix.Capget(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &capabilities[0]),
	)
	if err != nil {
		t.Fatal(err)
	}
	return capabilities[0].Effective&(1<<unix.CAP_IPC_LOCK) != 0, limit.Cur == unix.RLIM_INFINITY
}

// pluginToLock builds the plugin without the race detector, whose shadow memory is too large to lock.
func pluginToLock(t *testing.T) string {
	t.Helper()
	binary, err := vaultdev.BuildPlugin(t.Context(), t.TempDir(), e2etest.FirstVersion)
	if err != nil {
		t.Fatal(err)
	}
	return binary
}

// startLocking runs lockingVault with a command that prepares the binary, and with options for setpriv.
func startLocking(t *testing.T, plugin, prepare, options string) *vaultdev.Server {
	t.Helper()
	original, err := vaultdev.Binary(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	script := filepath.Join(t.TempDir(), "vault.sh")
	if err := os.WriteFile(script, fmt.Appendf(nil, lockingVault, original, prepare, options), 0o700); err != nil {
		t.Fatal(err)
	}

	server, err := e2etest.StartWithPlugin(t.Context(), func(ctx context.Context, opts vaultdev.Options) (*vaultdev.Server, error) {
		opts.Binary = script
		opts.Env = []string{"VAULT_DISABLE_MLOCK=false"} // overrides the configuration
		return vaultdev.StartDev(ctx, opts)
	}, plugin)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := server.Close(); err != nil {
			t.Error(err)
		}
	})

	return server
}

// setcapIn returns the setcap command that the error of a failed mount recommends.
func setcapIn(t *testing.T, err error) []string {
	t.Helper()
	if err == nil {
		t.Fatal("the engine was enabled, though it may not lock its memory")
	}
	command := regexp.MustCompile(`setcap cap_ipc_lock=\+ep [^ ,]+`).FindString(err.Error())
	if command == "" {
		t.Fatalf("the error names no command that lets the plugin lock its memory: %v", err)
	}
	return strings.Fields(command)
}

// wantLocked fails unless the memory of every plugin process is locked.
func wantLocked(t *testing.T, server *vaultdev.Server) {
	t.Helper()
	pids := e2etest.PluginPIDs(t, server)
	if len(pids) == 0 {
		t.Fatal("no plugin runs")
	}
	for _, pid := range pids {
		path := fmt.Sprintf("/proc/%d/status", pid)
		if locked := regexp.MustCompile(`(?m)^VmLck:\s+(\d+)`).FindSubmatch(e2etest.ReadAll(t, path)); locked == nil || string(locked[1]) == "0" {
			t.Errorf("the plugin's memory is not locked: %s shows %q", path, locked)
		}
	}
}
