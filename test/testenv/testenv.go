// Package testenv keeps the settings of a user's shell out of the tests, the demo and make dev.
package testenv

import (
	"cmp"
	"os"
	"slices"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// prefixes begin the names of the variables that Vault, OpenBao and this project's programs read, including those from systemd. A prefix
// that ends with "=" is a whole name.
var prefixes = []string{"VAULT_", "BAO_", "ORACLE_FINANCIALS_", "MOUNT=", "NOTIFY_SOCKET", "WATCHDOG_"}

// testHosts are the hosts that tests name. The user's network proxy is not asked for them.
const testHosts = "localhost,127.0.0.1,.invalid,.test,.example,example.com,oraclecloud.com"

// Clear removes the variables of Vault, OpenBao and this project's programs from the environment, except VAULT_BIN, which
// selects the Vault to test with. It keeps a network proxy, because the go command may need it, but exempts the hosts of tests.
// It replaces a TMPDIR that needs quoting by /tmp, because tests put temporary paths into scripts and systemd units.
//
// Call it first in TestMain. Vault's API client reads the environment even if it is given a whole configuration.
func Clear() {
	for _, variable := range os.Environ() {
		if IsSetting(variable) {
			name, _, _ := strings.Cut(variable, "=")
			_ = os.Unsetenv(name) // it fails only for a name that cannot be set
		}
	}

	if dir := os.TempDir(); shell.Quote(dir) != dir {
		_ = os.Setenv("TMPDIR", "/tmp")
	}

	exempt := cmp.Or(os.Getenv("no_proxy"), os.Getenv("NO_PROXY"))
	if exempt != "*" {
		exempt = strings.TrimPrefix(exempt+","+testHosts, ",")
	}
	_ = os.Setenv("no_proxy", exempt) // programs differ in which spelling they prefer
	_ = os.Setenv("NO_PROXY", exempt)
}

// IsSetting reports whether Clear removes the variable, which has the form NAME=value.
func IsSetting(variable string) bool {
	begins := func(prefix string) bool { return strings.HasPrefix(variable, prefix) }
	return slices.ContainsFunc(prefixes, begins) && !begins("VAULT_BIN=")
}

// SocketRoot returns a temporary folder whose path is short enough for Unix sockets below it. That is the user's own, or else /tmp.
func SocketRoot() string {
	// A socket's path may have 103 bytes on macOS, of which Chromium needs 45 for the names below this folder.
	const longest = 103 - 45
	if dir := os.TempDir(); len(dir) <= longest {
		return dir
	}
	return "/tmp"
}

// SocketDir returns a new folder for Unix sockets, which is removed after the test. The path of t.TempDir can be too long for them.
func SocketDir(t testing.TB) string {
	t.Helper()
	dir, err := os.MkdirTemp(SocketRoot(), "sockets")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return dir
}
