//go:build e2e

package deploy_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// analyze runs systemd-analyze on copies of the units. The copies start a stub, because the program in ExecStart must exist.
func analyze(t *testing.T, args ...string) {
	t.Helper()
	program, err := exec.LookPath("systemd-analyze")
	if err != nil {
		t.Skip("systemd-analyze is not installed: the units are only read by the other tests, not judged by systemd itself")
	}
	folder := t.TempDir()
	agent := filepath.Join(folder, "oracle-financials-agent")
	if err := os.WriteFile(agent, []byte("#!/bin/sh\n"), 0o755); err != nil {
		t.Fatal(err)
	}

	var units []string
	for _, name := range []string{
		"oracle-financials-agent.service", "oracle-financials-sweep.service",
		"oracle-financials-sweep.timer", "oracle-financials-proxy@.service",
	} {
		text := strings.ReplaceAll(read(t, "systemd/"+name), "/usr/local/bin/oracle-financials-agent", agent)
		unit := filepath.Join(folder, name)
		if err := os.WriteFile(unit, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}

		if args[0] == "verify" || strings.HasSuffix(name, ".service") {
			units = append(units, unit)
		}
	}

	output, err := exec.CommandContext(t.Context(), program, append(args, units...)...).CombinedOutput()
	switch text := string(output); {
	case strings.Contains(text, "unrecognized option") || strings.Contains(text, "Unknown command"):
		t.Skipf("this systemd-analyze is older than the units' systemd 250: %s", text)
	case err != nil:
		t.Errorf("systemd-analyze %s: %v\n%s", strings.Join(args, " "), err, text)

	case args[0] == "verify":
		for line := range strings.Lines(text) { // systemd-analyze prints the settings that it ignores, but still exits with 0
			if strings.Contains(line, "oracle-financials") {
				t.Errorf("systemd-analyze verify: %s", line)
			}
		}
	}
}

func TestSystemdVerifiesUnits(t *testing.T) {
	analyze(t, "verify", "--man=no", "--recursive-errors=no")
}

// The services have an exposure of 1.2 out of 10, which comes from their network access. The test fails at 1.3.
func TestSystemdRatesServicesAsHardened(t *testing.T) {
	analyze(t, "security", "--offline=true", "--threshold=13", "--no-pager")
}

// A unit that stays enabled would start again. The page removes the links itself, because systemctl disable accepts no patterns.
func TestReadmeCommandDisablesEveryUnit(t *testing.T) {
	program, err := exec.LookPath("systemctl")
	if err != nil {
		t.Skip("systemctl is not installed")
	}

	removal := regexp.MustCompile(`(?m)^rm -r( /etc/systemd/system/\S+)+$`).FindString(read(t, "README.md"))
	if removal == "" {
		t.Fatal("README.md removes no unit")
	}

	root := t.TempDir()
	units := filepath.Join(root, "etc/systemd/system")
	if err := os.CopyFS(units, os.DirFS("systemd")); err != nil {
		t.Fatal(err)
	}

	const enable = ` --root="$PWD" enable oracle-financials-agent.service oracle-financials-sweep.timer oracle-financials-copies@gl-prod.timer ` +
		"oracle-financials-proxy@gl-prod.service oracle-financials-proxy@ap-prod.service"
	for _, step := range []struct {
		command string
		enabled int
	}{
		{program + enable, 5},
		{strings.ReplaceAll(removal, " /", " ./"), 0},
	} {
		cmd := exec.CommandContext(t.Context(), "sh", "-c", step.command)
		cmd.Dir = root
		output, err := cmd.CombinedOutput()

		links, _ := filepath.Glob(filepath.Join(units, "*.wants", "*")) // the pattern is valid
		if err != nil || len(links) != step.enabled {
			t.Fatalf("%s leaves %d units enabled, want %d: %v\n%s", step.command, len(links), step.enabled, err, output)
		}
	}
}
