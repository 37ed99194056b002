//go:build e2e

package main

import (
	"bytes"
	"context"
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
	"vault-plugin-secrets-oracle-financials/test/testenv"
)

// childVariable makes the test binary run the demo ("demo") or a chapter that fails ("wrong"). Each child has its own TMPDIR, and
// can receive signals.
const childVariable = "DEMO_TEST_CHILD"

func TestMain(m *testing.M) {
	testenv.Clear()
	switch os.Getenv(childVariable) {
	case "demo":
		main()
	case "wrong":
		os.Exit(run(context.Background(), newPrinter(os.Stdout, false), failingChapters))
	}
	os.Exit(m.Run())
}

func failingChapters(string) []chapter {
	return []chapter{{title: "A pod that is not there", steps: []step{
		{run: simulator + "user show NOBODY", want: []string{"name NOBODY"}},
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

// demoDir returns a temporary directory for the demo. The test fails if a file or process is left in it.
func demoDir(t *testing.T) string {
	t.Helper()
	dir := testenv.SocketDir(t)
	t.Cleanup(func() {
		left, err := os.ReadDir(dir)
		for _, entry := range left {
			t.Errorf("the file %s was left behind", entry.Name())
		}

		for _, process := range processesIn(t, dir) {
			t.Errorf("the process %s was left behind", process)
		}
		if err != nil {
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

// TestDemoShowsMainJob is the only test that plays the whole demo, which checks the result of each step itself.
func TestDemoShowsMainJob(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	child := newChild(t, "demo", &out)
	child.Env = append(child.Env, "ORACLE_FINANCIALS_AGENT_MOUNTS=elsewhere")
	input, err := os.Open("main.go") // stands for lines that were pasted after the command
	if err != nil {
		t.Fatal(err)
	}
	defer input.Close()
	child.Stdin = input
	if err := child.Run(); err != nil {
		t.Fatalf("%v:\n%s", err, &out)
	}
	if read, err := input.Seek(0, io.SeekCurrent); read != 0 || err != nil {
		t.Errorf("the demo read %d bytes of its input: %v", read, err)
	}

	text := out.String()
	t.Log(text)
	if lines := strings.Count(text, "\n"); lines > 120 {
		t.Errorf("the demo has %d lines, want about 100", lines)
	}
	for line := range strings.Lines(text) {
		if utf8.RuneCountInString(line) > 101 || strings.HasSuffix(line, " \n") || strings.ContainsRune(line, '\x1b') {
			t.Errorf("a line is too long, ends with a space or has colours: %q", line)
		}
	}
	if strings.Count(text, stage.Password) != 1 || strings.Contains(text, stage.WrongPassword) {
		t.Error("want a password only in the read of creds/")
	}

	before, _, found := strings.Cut(text, "Subject: [critical] gl-prod: locked")
	if !found || strings.Contains(before, "/check/") {
		t.Error("no scheduled check reported the lock")
	}
	wantReadmeMail(t, text)
}

// wantReadmeMail checks that the output has the mail that the README shows, apart from line breaks.
func wantReadmeMail(t *testing.T, output string) {
	t.Helper()
	readme, err := os.ReadFile("../../README.md")
	if err != nil {
		t.Fatal(err)
	}
	_, mail, _ := strings.Cut(string(readme), "```email\n")
	mail, _, _ = strings.Cut(mail, "```")
	output = regexp.MustCompile(`localhost:[0-9]+`).ReplaceAllString(output, "localhost:8443") // the pod takes another port if that is in use
	if mail == "" || !strings.Contains(spaced(output), spaced(mail)) {
		t.Errorf("the demo does not print the README's mail:\n%s", mail)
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
		"the pod has no such user", "chapter 1: ", "expected exit code 0, got 1", "The end of Vault's log:\n20",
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
