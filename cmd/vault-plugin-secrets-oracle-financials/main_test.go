package main

import (
	"path/filepath"
	"testing"

	"vault-plugin-secrets-oracle-financials/test/testenv"
)

func TestMain(m *testing.M) {
	testenv.Clear()
	m.Run()
}

// An init container that has copied nothing must fail, or Vault would start without the plugin.
func TestCopyToExitCodes(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for _, tt := range []struct {
		args []string
		want int
	}{
		{[]string{"-copy-to", dir}, 0},
		{[]string{"--copy-to=" + filepath.Join(dir, "missing")}, 1},
		{[]string{"-copy-to"}, 2},
		{[]string{"-copy-to", ""}, 2},
		{[]string{"-copy-to", dir, "more"}, 2},
	} {
		if got := copyTo(tt.args); got != tt.want {
			t.Errorf("%q exits with %d, want %d", tt.args, got, tt.want)
		}
	}
}
