package vaultdev

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

const (
	modulePath = "vault-plugin-secrets-oracle-financials"
	pluginName = "vault-plugin-secrets-oracle-financials"
)

// Binary returns the path of the Vault to run: VAULT_BIN, or else one on the PATH, or else the one that `make vault` got. It asks
// scripts/tool.sh, so that this order is defined in one place.
func Binary(ctx context.Context) (string, error) {
	module, err := output(ctx, nil, "go", "env", "GOMOD")
	if err != nil {
		return "", fmt.Errorf("find vault: %w", err)
	}

	script := filepath.Join(filepath.Dir(module), "scripts", "tool.sh")
	if _, err := os.Stat(script); err != nil {
		return "", fmt.Errorf("find vault: not inside the source tree of this project: %w", err)
	}

	path, err := output(ctx, nil, script, "--print", "vault")
	if err != nil {
		return "", fmt.Errorf("find vault: %w", err)
	}
	return path, nil
}

// BuildPlugin builds the plugin of this source tree into dir as it is released: static and with -trimpath. The file name includes
// the version, so that one plugin directory can hold several.
func BuildPlugin(ctx context.Context, dir, version string) (string, error) {
	binary := filepath.Join(dir, pluginName+"-"+version)
	return binary, buildPlugin(ctx, binary, version, []string{"CGO_ENABLED=0"}, "-trimpath")
}

// BuildPluginRace is like BuildPlugin, but with the race detector, which needs a C compiler. RaceReport returns its findings.
func BuildPluginRace(ctx context.Context, dir, version string) (string, error) {
	binary := filepath.Join(dir, pluginName+"-"+version+"-race")
	// Leave -trimpath to GOFLAGS, to reuse the packages compiled for `go test -race`.
	return binary, buildPlugin(ctx, binary, version, []string{"CGO_ENABLED=1"}, "-race")
}

func buildPlugin(ctx context.Context, binary, version string, env []string, flags ...string) error {
	args := append([]string{"build"}, flags...)
	args = append(args,
		// Otherwise the build would fail in a checkout that Git distrusts, and each commit would cause a new build.
		"-buildvcs=false",
		"-ldflags", "-s -w -X "+modulePath+"/plugin.version="+version,
		"-o", binary, modulePath+"/cmd/"+pluginName)
	if _, err := output(ctx, env, "go", args...); err != nil {
		return fmt.Errorf("build the plugin: %w", err)
	}
	return nil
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
