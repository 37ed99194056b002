package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
)

// goEnvironment returns the environment of a go command, in which the builder's own settings cannot affect a release. No value is empty,
// because go would then use the one that go env -w has stored. A comma is the empty list of experiments.
func goEnvironment() []string {
	return append(os.Environ(),
		"CGO_ENABLED=0", "GOWORK=off", "GO111MODULE=on", "GOFLAGS=-mod=readonly", "GOEXPERIMENT=,", "GOAMD64=v1", "GOARM64=v8.0")
}

// modulePath returns the path of a source tree's module.
func modulePath(ctx context.Context, source string) (string, error) {
	cmd := exec.CommandContext(ctx, "go", "list", "-C", source, "-m")
	cmd.Env = goEnvironment()
	cmd.Stderr = os.Stderr
	path, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("read the path of the module: %w", err)
	}
	return strings.TrimSpace(string(path)), nil
}

// compile builds a target's programs from a source tree into a directory, and checks their version if this machine can run them.
// If cache is empty, it uses the user's build cache.
func compile(ctx context.Context, source, into, cache string, t target, b build) error {
	args := []string{"build", "-trimpath", "-buildvcs=false", "-ldflags", b.flags(), "-o", into + string(filepath.Separator)}
	for _, program := range programs() {
		args = append(args, "./cmd/"+program)
	}

	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir = source

	cmd.Env = append(goEnvironment(), "GOOS="+t.os, "GOARCH="+t.arch)
	if cache != "" {
		cmd.Env = append(cmd.Env, "GOCACHE="+cache)
	}

	if said, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("build for %s: %w\n%s", t, err, said)
	}
	if t != (target{runtime.GOOS, runtime.GOARCH}) {
		return nil
	}
	return checkVersions(ctx, into, t, b.version)
}

// checkVersions returns an error if a program in dir reports another version. The linker ignores a flag for a variable that it
// does not find.
func checkVersions(ctx context.Context, dir string, t target, version string) error {
	for _, program := range []string{plugin, agent, podTest} {
		said, err := exec.CommandContext(ctx, filepath.Join(dir, t.file(program)), "--version").Output()
		if err != nil {
			return fmt.Errorf("ask %s for its version: %w", program, err)
		}
		if !slices.Contains(strings.Fields(string(said)), version) {
			return fmt.Errorf("%s reports %q instead of %s: correct the linker flags in tools/release", program, bytes.TrimSpace(said), version)
		}
	}
	return nil
}

// copySource copies the files that Git tracks, with their uncommitted changes, to another directory.
func copySource(ctx context.Context, source, to string) error {
	list := exec.CommandContext(ctx, "git", "ls-files", "-z")
	list.Dir = source
	names, err := list.Output()
	if err != nil {
		return fmt.Errorf("list the source: %w", err)
	}

	for name := range bytes.SplitSeq(bytes.TrimRight(names, "\x00"), []byte{0}) {
		from := filepath.Join(source, string(name))
		into := filepath.Join(to, string(name))
		text, err := os.ReadFile(from)
		if err != nil {
			return fmt.Errorf("copy the source: %w", err)
		}
		if err := os.MkdirAll(filepath.Dir(into), 0o755); err != nil { //nolint:gosec // G301: source is no secret
			return fmt.Errorf("copy the source: %w", err)
		}
		if err := os.WriteFile(into, text, 0o644); err != nil { //nolint:gosec // G306: nor is this
			return fmt.Errorf("copy the source: %w", err)
		}
	}

	return nil
}

// differences returns the files whose contents differ between two directories.
func differences(one, other string, files []string) ([]string, error) {
	var unlike []string
	for _, file := range files {
		first, err := os.ReadFile(filepath.Join(one, file))
		if err != nil {
			return nil, fmt.Errorf("compare two builds: %w", err)
		}
		second, err := os.ReadFile(filepath.Join(other, file))
		if err != nil {
			return nil, fmt.Errorf("compare two builds: %w", err)
		}
		if !bytes.Equal(first, second) {
			unlike = append(unlike, file)
		}
	}

	return unlike, nil
}
