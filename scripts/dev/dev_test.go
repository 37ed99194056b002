//go:build e2e

package main

import (
	"bufio"
	"context"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/test/testenv"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// childVariable makes the test binary run main, so that the test can send it a signal.
const childVariable = "DEV_TEST_CHILD"

func TestMain(m *testing.M) {
	testenv.Clear()
	if os.Getenv(childVariable) != "" {
		main()
		os.Exit(0)
	}
	os.Exit(m.Run())
}

// dev is a running dev command. Its output up to the line about Ctrl-C is in text.
type dev struct {
	*exec.Cmd
	dir     string
	envFile string
	text    string
	rest    *bufio.Reader
}

// start runs a command that ends with the arguments for dev, to which it adds the flag -env.
func start(t *testing.T, name string, args ...string) *dev {
	t.Helper()
	dir := testenv.SocketDir(t)
	ctx, cancel := context.WithTimeout(t.Context(), vaultdev.WaitLimit)
	t.Cleanup(cancel)
	d := &dev{dir: dir, envFile: filepath.Join(dir, "dev.env")}
	d.Cmd = exec.CommandContext(ctx, name, append(args, "-env", d.envFile)...)
	d.Env = append(os.Environ(), childVariable+"=1", "TMPDIR="+dir)
	d.WaitDelay = 30 * time.Second // in case a child process keeps the output open
	out, in := io.Pipe()
	d.Stdout, d.Stderr = in, in
	if err := d.Start(); err != nil {
		t.Fatal(err)
	}

	d.rest = bufio.NewReader(out)
	go func() {
		_ = d.Wait() // the tests read ProcessState
		in.Close()
	}()

	for !strings.Contains(d.text, "Ctrl-C stops") {
		line, err := d.rest.ReadString('\n')
		d.text += line
		if err != nil {
			t.Fatalf("it ended: %v\n%s", err, d.text)
		}
	}
	return d
}

// end waits for the program to exit, checks that no file or listener is left, and returns the remaining output.
func (d *dev) end(t *testing.T) string {
	t.Helper()
	rest, err := io.ReadAll(d.rest)
	if err != nil {
		t.Fatal(err)
	}
	left, err := os.ReadDir(d.dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range left {
		t.Errorf("the file %s was left behind", entry.Name())
	}

	for _, address := range regexp.MustCompile(`[\w.]+:\d+`).FindAllString(d.text, -1) {
		if strings.Contains(address, ":844") {
			continue // the simulator's default ports, which another package's test may be using by now
		}
		if conn, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", address); err == nil {
			conn.Close()
			t.Errorf("something still listens on %s", address)
		}
	}
	return string(rest)
}

// stateCheck returns commands that verify the state that a line's remark promises. They check three times, which the slowest state needs.
func stateCheck(line string) string {
	state := regexp.MustCompile(`# .*\bstate (\w+)`).FindStringSubmatch(line)
	if state == nil {
		return ""
	}
	check := "vault write -f -field=state oracle-financials/check/gl-prod"
	return check + "\n" + check + "\ntest \"$(" + check + `)" = ` + state[1] + "\n"
}

// TestEveryCommandWorks runs the commands to try in their order. test/e2e/guides runs the tutorial.
func TestEveryCommandWorks(t *testing.T) {
	t.Parallel()
	d := start(t, os.Args[0])
	var script strings.Builder
	script.WriteString("set -eu\n. " + d.envFile + "\ntest -s " + commandsFile + "\n")

	for line := range strings.Lines(string(commands)) {
		script.WriteString(line)
		script.WriteString(stateCheck(line))
		if len(line) > 101 {
			t.Errorf("a line is too long: %q", line)
		}
	}

	// The page promises that its variables are set, and commands.txt adds SIGNER. With set -u, a missing one is an error.
	page, err := os.ReadFile("../../docs/move-off-passwords.md")
	if err != nil {
		t.Fatal(err)
	}
	exports := strings.Join(regexp.MustCompile(`(?m)^export .*`).FindAllString(string(page), -1), " ")
	for _, name := range regexp.MustCompile(` ([A-Z_]+)=`).FindAllStringSubmatch(exports, -1) {
		script.WriteString(": $" + name[1] + "\n")
	}

	out, err := exec.CommandContext(t.Context(), "/bin/sh", "-c", script.String()).CombinedOutput()
	if err != nil {
		t.Errorf("%v\n%s", err, out)
	}
	if err := d.Process.Signal(syscall.SIGINT); err != nil {
		t.Fatal(err)
	}

	if said := d.end(t); !strings.Contains(said, "are stopped") || !d.ProcessState.Success() {
		t.Errorf("%v, it said %q", d.ProcessState, said)
	}
}

// TestGreetingServesScripts does what a script does that starts the program and reads only its output.
func TestGreetingServesScripts(t *testing.T) {
	t.Parallel()
	d := start(t, os.Args[0])
	script := strings.Join(regexp.MustCompile(`(?m)^  (export|cd) .*\n`).FindAllString(d.text, -1), "") +
		"vault read oracle-financials/creds/gl-prod\noracle-financials-sim user show API_USER "
	control := regexp.MustCompile(`--control \S+`).FindString(d.text)
	if !strings.Contains(script, "VAULT_ADDR=") || control == "" {
		t.Errorf("the greeting lacks Vault's address or the control port:\n%s", d.text)
	} else if out, err := exec.CommandContext(t.Context(), "/bin/sh", "-euc", script+control).CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}

	if err := d.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	d.end(t)
}

// `go run` exits on SIGTERM without passing the signal on.
func TestEndsWithParentProcess(t *testing.T) {
	t.Parallel()
	d := start(t, "/bin/sh", "-c", `"$0" "$@" & wait`, os.Args[0])
	if err := d.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	d.end(t)
}
