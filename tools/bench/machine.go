package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
)

// machine describes the hardware and the software versions.
func machine(ctx context.Context) string {
	return fmt.Sprintf("%d cores of %s, %s of memory, Linux %s, %s, %s", runtime.NumCPU(),
		fieldOf("/proc/cpuinfo", "model name"), inGibibytes(fieldOf("/proc/meminfo", "MemTotal")), firstLine("/proc/sys/kernel/osrelease"),
		runtime.Version(), vaultVersion(ctx))
}

// inGibibytes converts a size in kB from /proc to GiB.
func inGibibytes(size string) string {
	var kilobytes float64
	if _, err := fmt.Sscanf(size, "%f kB", &kilobytes); err != nil {
		return size
	}
	return format(kilobytes/(1<<20)) + " GiB"
}

// fieldOf returns the value of a "name: value" line in a file.
func fieldOf(path, name string) string {
	raw, _ := os.ReadFile(path)
	for line := range strings.Lines(string(raw)) {
		if key, value, found := strings.Cut(line, ":"); found && strings.TrimSpace(key) == name {
			return strings.TrimSpace(value)
		}
	}
	return "an unknown " + name
}

func firstLine(path string) string {
	raw, _ := os.ReadFile(path)
	line, _, _ := strings.Cut(string(raw), "\n")
	return line
}

func vaultVersion(ctx context.Context) string {
	said, err := exec.CommandContext(ctx, os.Getenv("VAULT_BIN"), "version").Output()
	if err != nil {
		return "an unknown Vault"
	}
	line, _, _ := strings.Cut(string(said), ",")
	line, _, _ = strings.Cut(line, " (")
	return strings.TrimSpace(line)
}
