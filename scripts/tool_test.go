//go:build e2e

// Package scripts has only the tests of the shell scripts in this directory.
package scripts_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

const cacheFolder = ".cache/vault-plugin-secrets-oracle-financials"

// A tool comes from its variable, or else from the PATH, or else from the cache. If one cannot be installed, the script explains
// how to install it before it downloads anything else.
func TestToolLookupOrder(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	mine := file(t, folder, "own/mine", 0o755)
	plain := file(t, folder, "own/plain", 0o644)
	onPath := file(t, folder, "path/promtool", 0o755)
	cached := file(t, folder, "home/"+cacheFolder+"/prometheus-package/usr/bin/promtool", 0o755)
	release := file(t, folder, "home/"+cacheFolder+"/vault-1.19.0-release/vault", 0o755)
	file(t, folder, "path/vault", 0o755)
	file(t, folder, "browsers/chromium", 0o755)
	chrome := file(t, folder, "browsers/google-chrome", 0o755)

	for name, tc := range map[string]struct {
		args, environ []string
		path, home    string
		out, err      string // err is part of the expected standard error
	}{
		"the variable first":     {args: []string{"promtool"}, environ: []string{"PROMTOOL_BIN=" + mine}, path: "path", home: "home", out: mine},
		"then the path":          {args: []string{"promtool"}, path: "path", home: "home", out: onPath},
		"then the cache":         {args: []string{"promtool"}, home: "home", out: cached},
		"Chrome before Chromium": {args: []string{"chromium"}, path: "browsers", out: chrome},
		"several at once":        {args: []string{"promtool", "axe"}, environ: []string{"AXE_PATH=" + plain}, path: "path", out: onPath + "\n" + plain},
		"handed on to a command": {args: []string{"promtool", "--", "printenv", "PROMTOOL_BIN"}, home: "home", out: cached},
		"a version of Vault ignores the path": {
			args: []string{"vault-1.19.0", "--", "printenv", "VAULT_BIN"}, path: "path", home: "home", out: release,
		},
		"a variable that is no program": {
			args: []string{"promtool"}, environ: []string{"PROMTOOL_BIN=" + plain},
			path: "path", err: "PROMTOOL_BIN=" + plain + " is not",
		},
		"only found, not got": {args: []string{"--print", "promtool"}, err: "there is no promtool yet: run scripts/tool.sh promtool"},
		"what only root can install": {
			args: []string{"promtool", "axe", "chromium"}, path: "path",
			err: "apt-get update && apt-get install -y --no-install-recommends npm chromium fonts-dejavu-core",
		},
		"nothing that could unpack it": {args: []string{"promtool"}, err: "there is no promtool: install it, or set PROMTOOL_BIN"},
		"no micromamba":                {args: []string{"terraform-provider-vault"}, err: "install micromamba, or set TERRAFORM_PROVIDER_VAULT"},
		"no such tool":                 {args: []string{"hammer"}, err: "there is no tool hammer"},
		"no tool named":                {err: "name a tool"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			home := t.TempDir()
			if tc.home != "" {
				home = filepath.Join(folder, tc.home)
			}
			cmd := exec.CommandContext(t.Context(), "/bin/bash", append([]string{"./tool.sh"}, tc.args...)...)
			cmd.Env = append(tc.environ, "PATH="+filepath.Join(folder, tc.path)+":"+system(t), "HOME="+home)
			out, err := cmd.Output()
			said := ""
			if failed, ok := errors.AsType[*exec.ExitError](err); ok {
				said = string(failed.Stderr)
			}

			if (err != nil) != (tc.err != "") || strings.TrimSpace(string(out)) != tc.out || !strings.Contains(said, tc.err) {
				t.Errorf("it ends with %v, prints %q and says %q; want %q and %q", err, out, said, tc.out, tc.err)
			}
		})
	}
}

// The command must not run if a tool is missing, because it would get an empty path.
func TestNoCommandWithoutItsTools(t *testing.T) {
	t.Parallel()
	ran := filepath.Join(t.TempDir(), "ran")
	cmd := exec.CommandContext(t.Context(), "/bin/bash", "./tool.sh", "promtool", "--", "touch", ran)
	cmd.Env = []string{"PATH=" + system(t), "HOME=" + t.TempDir()}
	if said, err := cmd.CombinedOutput(); err == nil {
		t.Errorf("it succeeds, and says %q", said)
	}
	if _, err := os.Stat(ran); err == nil {
		t.Error("the command was run")
	}
}

// If micromamba is installed, the released Vault comes from conda-forge. If that download fails, Vault is built from source.
func TestVaultIsDownloadedOrBuilt(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../tools/vault/release")
	if err != nil {
		t.Fatal(err)
	}
	version := strings.TrimSpace(string(text))

	for name, tc := range map[string]struct {
		micromamba string
		out        string
		said       string
	}{
		"is downloaded": {
			micromamba: `[ "$7" = vault=` + version + ` ] && mkdir -p "$4/bin" && touch "$4/bin/vault" && chmod +x "$4/bin/vault"`,
			out:        "vault-" + version + "-release/vault", said: "Downloading Vault " + version,
		},
		"cannot be had": {
			micromamba: "echo no route >&2; exit 1",
			said: "no route\nerror: could not get Vault " + version + " from conda-forge: is it reachable?\n" +
				"What is built is for tests",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			home, programs := t.TempDir(), t.TempDir()
			program(t, programs, "micromamba", tc.micromamba, 0o755)
			program(t, programs, "go", `[ "$1" = version ]`, 0o755) // makes the build from source fail at once
			cmd := exec.CommandContext(t.Context(), "/bin/bash", "./tool.sh", "vault")
			cmd.Env = []string{"HOME=" + home, "PATH=" + programs + ":" + system(t, "cat", "chmod", "cksum", "find", "grep", "kill", "ln", "mkdir",
				"mktemp", "mv", "readlink", "rm", "sed", "sleep", "sort", "tail", "wc", "xargs")}
			var said strings.Builder
			cmd.Stderr = &said

			out, err := cmd.Output()
			got := strings.TrimSpace(string(out))
			if (err == nil) != (tc.out != "") || !strings.HasSuffix(got, tc.out) || !strings.Contains(said.String(), tc.said) {
				t.Errorf("it ends with %v, prints %q and says %q; want %q and %q", err, got, said.String(), tc.out, tc.said)
			}
		})
	}
}

func file(t *testing.T, folder, name string, mode os.FileMode) string {
	t.Helper()
	return program(t, folder, name, "", mode)
}

// program writes a shell script.
func program(t *testing.T, folder, name, does string, mode os.FileMode) string {
	t.Helper()
	path := filepath.Join(folder, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte("#!/bin/sh\n"+does+"\n"), mode); err != nil {
		t.Fatal(err)
	}
	return path
}

// system returns a directory with the programs that the script itself needs, but without apt, dpkg and npm.
func system(t *testing.T, more ...string) string {
	t.Helper()
	folder := t.TempDir()
	for _, name := range append([]string{"dirname", "printenv", "touch"}, more...) {
		path, err := exec.LookPath(name)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.Symlink(path, filepath.Join(folder, name)); err != nil {
			t.Fatal(err)
		}
	}
	return folder
}
