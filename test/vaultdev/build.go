package vaultdev

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"time"

	"github.com/gofrs/flock"
)

var modulePath = strings.TrimSuffix(reflect.TypeFor[Program]().PkgPath(), "/test/vaultdev")

// The names of the programs in cmd.
const (
	PluginProgram    = "vault-plugin-secrets-oracle-financials"
	AgentProgram     = "oracle-financials-agent"
	PodTestProgram   = "oracle-financials-podtest"
	SimulatorProgram = "oracle-financials-sim"
)

// Binary returns the path of the Vault to run: VAULT_BIN, or else one on the PATH, or else the one that `make vault` got. It asks
// scripts/tool.sh, so that this order is defined in one place.
func Binary(ctx context.Context) (string, error) {
	root, err := sourceRoot(ctx)
	if err != nil {
		return "", fmt.Errorf("find vault: %w", err)
	}

	path, err := output(ctx, nil, filepath.Join(root, "scripts", "tool.sh"), "--print", "vault")
	if err != nil {
		return "", fmt.Errorf("find vault: %w", err)
	}
	return path, nil
}

// A Program is a program of this source tree. It is built as it is released: static and with -trimpath.
type Program struct {
	// Name is the program's folder in cmd.
	Name string
	// Version is what the plugin reports. The file name includes it, so that one plugin directory can hold several.
	Version string
	// Race adds the race detector, which needs a C compiler. RaceReport returns its findings in a plugin.
	Race bool
}

// BuildPlugin puts the plugin with the given version into dir, and returns its path.
func BuildPlugin(ctx context.Context, dir, version string) (string, error) {
	return Program{Name: PluginProgram, Version: version}.Build(ctx, dir)
}

// Build puts a copy of the program into dir, and returns its path. The original stays in bin/.cache, where go build links it again
// only if it is out of date. Several processes may call Build at once.
func (p Program) Build(ctx context.Context, dir string) (string, error) {
	file := p.Name
	if p.Version != "" {
		file += "-" + p.Version
	}

	target := filepath.Join(dir, file)
	if err := p.copyFromCache(ctx, target); err != nil {
		return "", fmt.Errorf("build %s: %w", p.Name, err)
	}
	return target, nil
}

// copyFromCache brings the cached program up to date, and copies it to target.
func (p Program) copyFromCache(ctx context.Context, target string) error {
	root, err := sourceRoot(ctx)
	if err != nil {
		return err
	}
	cached := filepath.Join(root, "bin", ".cache", filepath.Base(target))
	if p.Race {
		cached += "-race"
	}
	if err := os.MkdirAll(filepath.Dir(cached), 0o755); err != nil { //nolint:gosec // G301: programs are no secret
		return err
	}

	lock := flock.New(cached + ".lock")
	if _, err := lock.TryLockContext(ctx, 50*time.Millisecond); err != nil {
		return err
	}
	defer lock.Close() //nolint:errcheck // the end of the process releases it too

	if err := p.goBuild(ctx, cached); err != nil {
		return err
	}

	// If this process wrote the copy, a child that it starts meanwhile could keep the file open, and running the copy would fail with ETXTBSY.
	_, err = output(ctx, nil, "cp", cached, target)
	return err
}

// goBuild runs go build with binary as its output.
func (p Program) goBuild(ctx context.Context, binary string) error {
	cgo := "CGO_ENABLED=0"
	mode := "-trimpath"
	if p.Race { // leave -trimpath to GOFLAGS, to reuse the packages compiled for go test -race
		cgo = "CGO_ENABLED=1"
		mode = "-race"
	}

	ldflags := "-s -w"
	if p.Version != "" {
		ldflags += " -X " + modulePath + "/plugin.version=" + p.Version
	}

	// Within one file system, go build renames the finished program, so an interrupted build cannot leave half of one.
	env := []string{cgo, "GOTMPDIR=" + filepath.Dir(binary)}
	_, err := output(ctx, env, "go", "build", mode,
		// Otherwise the build would fail in a checkout that Git distrusts, and each commit would cause a new build.
		"-buildvcs=false",
		"-ldflags", ldflags, "-o", binary, modulePath+"/cmd/"+p.Name)
	return err
}

// sourceRoot returns the top folder of this project.
func sourceRoot(ctx context.Context) (string, error) {
	root, err := output(ctx, nil, "go", "list", "-m", "-f", "{{.Dir}}", modulePath)
	if err != nil {
		return "", fmt.Errorf("find the source tree of this project: %w", err)
	}
	return root, nil
}

// output runs a command and returns its standard output. An error includes its standard error.
func output(ctx context.Context, env []string, name string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Env = append(os.Environ(), env...)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	stdout, err := cmd.Output()
	if err != nil {
		complaint := strings.TrimSpace(stderr.String())
		if complaint == "" {
			return "", fmt.Errorf("run %s: %w", filepath.Base(name), err)
		}
		return "", errors.Join(fmt.Errorf("run %s: %w", filepath.Base(name), err), errors.New(complaint))
	}

	return strings.TrimSpace(string(stdout)), nil
}
