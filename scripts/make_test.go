//go:build e2e

package scripts_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// runMake runs make with a shell script in place of go. Like the make of macOS, it passes only -c from .SHELLFLAGS to the shell.
func runMake(t *testing.T, goCommand, target string) (string, error) {
	t.Helper()
	folder := t.TempDir()
	program(t, folder, "go", goCommand, 0o755)
	file(t, folder, "vault", 0o755)
	cmd := exec.CommandContext(t.Context(), "make", "-s", "-C", "..", ".SHELLFLAGS=-c", target)
	cmd.Env = []string{"PATH=" + folder + ":" + os.Getenv("PATH"), "HOME=" + folder}
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func TestMakeFailsIfAnyCommandFails(t *testing.T) {
	t.Parallel()
	for target, goCommand := range map[string]string{
		"test": `case $* in *" ./...") echo FAIL; exit 1 ;; esac`, // the unit tests, whose output goes through a pipe
		"vet":  `case $* in *tools/chart*) exit 1 ;; esac`,        // the first module of a loop
	} {
		if out, err := runMake(t, goCommand, target); err == nil || strings.Contains(out, "PASS") {
			t.Errorf("make %s ends with %v, and prints:\n%s", target, err, out)
		}
		if out, err := runMake(t, "echo ok", target); err != nil {
			t.Errorf("without a failure, make %s ends with %v, and prints:\n%s", target, err, out)
		}
	}
}

func TestFuzzContinuesAfterAFailure(t *testing.T) {
	t.Parallel()
	all, err := runMake(t, "echo fuzzed", "fuzz")
	if err != nil || !strings.Contains(all, "fuzzed") {
		t.Fatalf("it ends with %v, and prints:\n%s", err, all)
	}

	out, err := runMake(t, `echo fuzzed; case $* in *FuzzPasswordIsUnchanged*) exit 1 ;; esac`, "fuzz")
	_, summary, _ := strings.Cut(out, "FAIL: ")
	if err == nil || strings.Count(out, "fuzzed") != strings.Count(all, "fuzzed") || !strings.Contains(summary, "FuzzPasswordIsUnchanged") {
		t.Errorf("it ends with %v, and prints:\n%s", err, out)
	}
}
