//go:build e2e

package scripts_test

import (
	"os"
	"os/exec"
	"regexp"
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

// The user's Git signs commits, shows signatures and converts line ends. The clone lies in a workspace, and go env -w was used.
func TestMakeIgnoresTheUsersSettings(t *testing.T) {
	t.Parallel()
	const script = `
		mkdir "$HOME/origin"; cp -R Makefile .gitattributes scripts "$HOME/origin"; cd "$HOME/origin"
		printf 'module engine\ngo 1.21\n' >go.mod; mkdir plugin; echo 'package plugin' >plugin/plugin.go
		printf '#!/bin/sh\ncat >/dev/null\necho "[GNUPG:] BEGIN_SIGNING\n[GNUPG:] SIG_CREATED signature" >&2\n' >../gpg
		printf 'echo "-----BEGIN PGP SIGNATURE-----"\n' >>../gpg; chmod +x ../gpg
		for setting in user.name=Test user.email=test@example.com gpg.program="$HOME/gpg" commit.gpgSign=true log.showSignature=true \
			core.autocrlf=true color.ui=always; do git config --global "${setting%%=*}" "${setting#*=}"; done
		{ git init -q; git add --all; git commit -q -m first; git clone -q . ../clone; } 2>/dev/null
		git log -1 --format=%cI | grep -q signature

		cd ..; go work init; go env -w GOFLAGS=-mod=vendor GO111MODULE=off; cd clone
		printf 'show: ; @echo "$(VERSION) $(BUILD_TIME)"; go list ./plugin; go env GOFLAGS\n' >../show.mk
		make -s -f Makefile -f ../show.mk show`

	cmd := exec.CommandContext(t.Context(), "bash", "-ec", script)
	cmd.Dir = ".."
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + t.TempDir(), "GIT_CONFIG_NOSYSTEM=1", "GIT_COMMITTER_DATE=2026-01-31T07:00:00+01:00"}
	out, err := cmd.CombinedOutput()

	want := regexp.MustCompile(`^v0\.1\.0-dev\.20260131060000-\w+ 2026-01-31T07:00:00\+01:00\nengine/plugin\n-trimpath -buildvcs=false\n$`)
	if err != nil || !want.Match(out) {
		t.Errorf("it ends with %v, and prints:\n%s", err, out)
	}
}
