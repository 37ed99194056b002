//go:build e2e

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"unicode/utf8"

	"vault-plugin-secrets-oracle-financials/scripts/stage"
)

// childVariable makes the test binary run the demo ("demo") or a chapter that fails ("wrong"). Each child has its own TMPDIR, and
// can receive signals.
const childVariable = "DEMO_TEST_CHILD"

func TestMain(m *testing.M) {
	switch os.Getenv(childVariable) {
	case "demo":
		main()
	case "wrong":
		os.Exit(run(context.Background(), newPrinter(os.Stdout, false), failingChapters))
	}
	os.Exit(m.Run())
}

func failingChapters(facts) []chapter {
	return []chapter{{title: "A pod that is not there", steps: []step{
		{run: simulator("user show NOBODY"), want: []string{"name NOBODY"}},
	}}}
}

// newChild returns the command that runs the demo and writes its output to out.
func newChild(t *testing.T, mode string, out io.Writer) *exec.Cmd {
	t.Helper()
	child := exec.CommandContext(t.Context(), os.Args[0])
	child.Env = append(os.Environ(), childVariable+"="+mode, "TMPDIR="+demoDir(t))
	child.Stdout, child.Stderr = out, out
	return child
}

// demoDir returns a temporary directory for the demo. The test fails if a file or process is left in it. The name is short,
// because the length of a socket's path is limited.
func demoDir(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "demo")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		left, err := os.ReadDir(dir)
		for _, entry := range left {
			t.Errorf("the file %s was left behind", entry.Name())
		}
		for _, process := range processesIn(t, dir) {
			t.Errorf("the process %s was left behind", process)
		}
		if err := errors.Join(err, os.RemoveAll(dir)); err != nil {
			t.Error(err)
		}
	})
	return dir
}

// processesIn returns the processes whose working directory is below dir. It finds none on a system without /proc.
func processesIn(t *testing.T, dir string) []string {
	t.Helper()
	links, err := filepath.Glob("/proc/[0-9]*/cwd")
	if err != nil {
		t.Fatal(err)
	}
	var found []string
	for _, link := range links {
		if cwd, err := os.Readlink(link); err == nil && strings.HasPrefix(cwd, dir) {
			found = append(found, link)
		}
	}
	return found
}

func TestDemoShowsMainJob(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	if err := newChild(t, "demo", &out).Run(); err != nil {
		t.Fatalf("%v:\n%s", err, &out)
	}
	text := out.String()
	headings := regexp.MustCompile(`(?m)^(\d+)\. .+\n-+$`).FindAllStringSubmatch(text, -1)
	if len(headings) != 14 {
		t.Errorf("%d chapters, want the 14 that the title says", len(headings))
	}
	for i, heading := range headings {
		if heading[1] != fmt.Sprint(i+1) {
			t.Errorf("chapter %d has the heading %q", i+1, heading[0])
		}
	}
	for line := range strings.Lines(text) {
		if utf8.RuneCountInString(line) > 101 || strings.HasSuffix(line, " \n") {
			t.Errorf("a line is too long, or ends with a space: %q", line)
		}
	}
	wantMainJob(t, text)
	// Only the reads of creds/ and connector/ show a password.
	for password, want := range map[string]int{stage.Password: 2, stage.WrongPassword: 0, stage.NewPassword: 0} {
		if got := strings.Count(text, password); got != want {
			t.Errorf("the password %q is shown %d times, want %d", password, got, want)
		}
	}
	if strings.ContainsRune(text, '\x1b') || !strings.Contains(text, "The demo took ") {
		t.Errorf("the output has colours in a file, or no end:\n%s", text)
	}
}

// wantMainJob looks for each part of the engine's main job in the demo's output.
func wantMainJob(t *testing.T, output string) {
	t.Helper()
	output = strings.Join(strings.Fields(output), " ")
	output = strings.ReplaceAll(output, `"$`, `"`) // a variable in an action is no prompt
	// Each pattern stays within the output of one command, which ends at the next prompt.
	for part, pattern := range map[string]string{
		"a refused write":    `\$ vault write \S+/integrations/gl-prod [^$]* nothing was stored`,
		"a verified write":   `\$ vault write \S+/integrations/gl-prod [^$]* credential_version 1 [^$]*state ok`,
		"a scheduled check":  `\$ vault read [^$]*/history/ap-prod [^$]*"actor": "engine", [^$]{0,80}"to_state": "locked"`,
		"a reported lockout": `\$ vault read \S+/status/ap-prod [^$]* severity critical state locked`,
		"a repair command":   `\$ vault read \S+/status/ap-prod action vault write -f \S+/check/ap-prod`,
		"an expiry warning":  `\$ vault read \S+/status/gl-prod [^$]* severity warning state expiring`,
		"a reported expiry":  `\$ vault write -f \S+/check/gl-prod [^$]* severity critical state expired`,
	} {
		if !regexp.MustCompile(pattern).MatchString(output) {
			t.Errorf("the demo does not show %s: no match for %s", part, pattern)
		}
	}
}

func TestUnexpectedResultFailsDemo(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	child := newChild(t, "wrong", &out)
	if err := child.Run(); child.ProcessState.ExitCode() != 1 {
		t.Errorf("got %v, want exit code 1", err)
	}
	for _, want := range []string{
		"the pod has no such user", "(exit code 1)", "chapter 1: ", "expected exit code 0, got 1", "The end of Vault's log:\n20",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("there is no %q in:\n%s", want, &out)
		}
	}
}

func TestMissingVaultFailsDemo(t *testing.T) {
	t.Setenv("TMPDIR", demoDir(t))
	t.Setenv("VAULT_BIN", "/nowhere/vault")
	var out bytes.Buffer
	if code := run(t.Context(), newPrinter(&out, false), allChapters); code != 1 || !strings.Contains(out.String(), "VAULT_BIN=/nowhere/vault") {
		t.Errorf("exit code %d, output:\n%s", code, &out)
	}
}

// The tests of scripts/dev send SIGINT to the same handler.
func TestInterrupted(t *testing.T) {
	t.Parallel()
	out := &watched{until: "2. ", reached: make(chan struct{})}
	child := newChild(t, "demo", out)
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- child.Wait() }()
	select {
	case <-out.reached:
	case err := <-ended:
		t.Fatalf("it ended before it was interrupted: %v\n%s", err, &out.text)
	}
	if err := child.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if err := <-ended; err == nil {
		t.Error("it ended well")
	}
	if code := child.ProcessState.ExitCode(); code != 1 || !strings.Contains(out.text.String(), "Interrupted. ") {
		t.Errorf("exit code %d, output:\n%s", code, &out.text)
	}
}

// watched collects output, and closes reached when the output contains until.
type watched struct {
	until   string
	reached chan struct{}
	text    bytes.Buffer
	told    bool
}

func (w *watched) Write(p []byte) (int, error) {
	n, err := w.text.Write(p)
	if !w.told && strings.Contains(w.text.String(), w.until) {
		w.told = true
		close(w.reached)
	}
	return n, err
}
