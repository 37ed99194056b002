//go:build e2e

package guides_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// The script for practising reports a Vault that does not start, instead of serving a pod without one.
func TestPracticeReportsMissingVault(t *testing.T) {
	t.Parallel()
	path := standardPrograms(t)
	e2etest.MustDo(t, os.Remove(filepath.Join(path, "vault")))
	script, err := filepath.Abs(filepath.Join(root, "docs/examples/practice/start.sh"))
	e2etest.MustDo(t, err)

	start := exec.CommandContext(t.Context(), script)
	start.Dir = t.TempDir()
	start.Env = []string{"PATH=" + path}
	output, err := start.CombinedOutput()
	if err == nil || !strings.Contains(string(output), "Vault did not start") {
		t.Errorf("got %v, want an error about Vault in:\n%s", err, output)
	}
}

// A reader who sources the variables in the wrong folder does not go on to follow the tutorial in their own Vault.
func TestPracticeLeavesOwnVaultAlone(t *testing.T) {
	t.Parallel()
	script, err := filepath.Abs(filepath.Join(root, "docs/examples/practice/env.sh"))
	e2etest.MustDo(t, err)

	term := newTerminal(t, t.TempDir(), []string{"PATH=" + os.Getenv("PATH"), "VAULT_ADDR=https://own.invalid", "VAULT_TOKEN=own", "SCRIPT=" + script})
	if _, code := term.run(`source "$SCRIPT"`); code == 0 {
		t.Error("the script succeeded without the folder practice")
	}
	if got := term.enter(block{text: `echo "$VAULT_ADDR $VAULT_TOKEN"`}); strings.Contains(got, "own") {
		t.Errorf("the terminal still has %s", got)
	}
}
