package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"vault-plugin-secrets-oracle-financials/internal/ports"
)

var update = flag.Bool("update", false, "update the expected output in the scripts; review the changes before committing them")

// canary is the Vault token of every script. It must not appear in any output.
const canary = "hvs.canaryOfTheScripts"

// waitTimeout limits how long a test waits for the program to do something.
const waitTimeout = 5 * time.Minute

func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){program: main})
}

// TestScripts runs the program in a separate process, against a fake Vault that serves the files of the script.
func TestScripts(t *testing.T) {
	t.Parallel()
	testscript.Run(t, testscript.Params{
		Dir:           filepath.Join("testdata", "script"),
		UpdateScripts: *update,
		Setup:         setUp,
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"agent": cmdAgent, "normalize": cmdNormalize, "requested": cmdRequested, "get": cmdGet, "signal": cmdSignal,
			"notified": cmdNotified, "empty": cmdEmpty, "expand": cmdExpand, "delivered": cmdDelivered, "failnext": cmdFailNext, "pinged": cmdPinged,
		},
	})
}

// setUp starts a script's fake Vault, receivers and systemd socket, and sets the variables that point to them.
func setUp(env *testscript.Env) error {
	vault := newFakeVault(filepath.Join(env.WorkDir, "vault"))
	env.Defer(vault.Close)
	env.Values[vaultKey{}] = vault
	env.Setenv("VAULT_ADDR", vault.URL)
	env.Setenv("VAULT_TOKEN", canary)
	env.Setenv("CANARY", canary)
	shipped, err := filepath.Abs(filepath.Join("..", "..", "deploy", "policies", "agent.hcl"))
	if err != nil {
		return err
	}
	env.Setenv("SHIPPED", shipped)
	home := filepath.Join(env.WorkDir, "home")
	env.Setenv("HOME", home)
	port, err := ports.Reserve() // port 0 would not do, because a script can read the daemon's log only after it ends
	if err != nil {
		return err
	}
	env.Defer(port.Close)
	env.Setenv("LISTEN", port.Address())
	listenAsReceivers(env)
	return errors.Join(os.MkdirAll(home, 0o700), listenAsSystemd(env))
}

// cmdAgent implements "agent CODE ARG...". It runs the program, checks its exit code, and checks that neither output has the
// token.
func cmdAgent(ts *testscript.TestScript, _ bool, args []string) {
	want, err := strconv.Atoi(args[0])
	ts.Check(err)
	err = ts.Exec(program, args[1:]...)

	code := 0
	var exit *exec.ExitError
	if errors.As(err, &exit) {
		code = exit.ExitCode()
	} else {
		ts.Check(err)
	}

	for _, stream := range []string{"stdout", "stderr"} {
		if strings.Contains(ts.ReadFile(stream), canary) {
			ts.Fatalf("%s has the token", stream)
		}
	}
	if code != want {
		ts.Fatalf("exit code %d, want %d\nstdout: %s\nstderr: %s", code, want, ts.ReadFile("stdout"), ts.ReadFile("stderr"))
	}
}

var (
	stamps = regexp.MustCompile(`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z`)
	dates  = regexp.MustCompile(`\d{4}-\d\d-\d\d( \d\d:\d\d)?`)
)

// cmdNormalize implements "normalize FILE". It copies FILE to the file "normalized", with placeholders for Vault's address, times
// and dates, so that a script can compare it.
func cmdNormalize(ts *testscript.TestScript, _ bool, args []string) {
	text := ts.ReadFile(args[0])
	text = strings.ReplaceAll(text, ts.Getenv("VAULT_ADDR"), "VAULT")
	text = dates.ReplaceAllString(stamps.ReplaceAllString(text, "STAMP"), "YYYY-MM-DD")
	ts.Check(os.WriteFile(ts.MkAbs("normalized"), []byte(text), 0o600))
}

// cmdEmpty implements "empty FILE", which fails unless FILE is empty.
func cmdEmpty(ts *testscript.TestScript, _ bool, args []string) {
	if text := ts.ReadFile(args[0]); text != "" {
		ts.Fatalf("%s is not empty: %s", args[0], text)
	}
}

// cmdRequested implements "[!] requested [COUNT] PATTERN". It checks that Vault received a request that matches PATTERN: exactly
// COUNT times if that is given, and never after "!".
func cmdRequested(ts *testscript.TestScript, neg bool, args []string) {
	vault, _ := ts.Value(vaultKey{}).(*fakeVault)
	requests := vault.requests()
	times := len(regexp.MustCompile("(?m)"+args[len(args)-1]).FindAllString(requests, -1))
	switch {
	case len(args) == 2 && args[0] != strconv.Itoa(times):
		ts.Fatalf("asked %d times, want %s:\n%s", times, args[0], requests)
	case len(args) == 1 && neg == (times > 0):
		ts.Fatalf("asked %d times:\n%s", times, requests)
	}
}

// cmdGet implements "get [-unix SOCKET] PATH STATUS [TEXT...]". It waits until the daemon answers PATH with STATUS and a body that
// contains each TEXT, and saves the body in the file "got". It connects to $LISTEN unless a socket is given.
func cmdGet(ts *testscript.TestScript, _ bool, args []string) {
	network, address := "tcp", ts.Getenv("LISTEN")
	if args[0] == "-unix" {
		network, address = "unix", ts.MkAbs(args[1])
		args = args[2:]
	}

	client := http.Client{Transport: &http.Transport{
		DialContext:       func(context.Context, string, string) (net.Conn, error) { return net.Dial(network, address) },
		DisableKeepAlives: true,
	}}
	waitUntil(ts, "GET "+args[0]+" answers "+args[1], func() bool {
		answer, err := client.Get("http://" + ts.Getenv("LISTEN") + args[0])
		if err != nil {
			return false
		}
		defer answer.Body.Close()
		body, err := io.ReadAll(answer.Body)
		ts.Check(os.WriteFile(ts.MkAbs("got"), body, 0o600))
		lacks := func(text string) bool { return !strings.Contains(string(body), text) }
		return err == nil && strconv.Itoa(answer.StatusCode) == args[1] && !slices.ContainsFunc(args[2:], lacks)
	})
}

// cmdSignal implements "signal NAME", which sends a signal to the programs in the background.
func cmdSignal(ts *testscript.TestScript, _ bool, args []string) {
	signals := map[string]syscall.Signal{"HUP": syscall.SIGHUP, "TERM": syscall.SIGTERM, "INT": syscall.SIGINT}
	for _, cmd := range ts.BackgroundCmds() {
		ts.Check(cmd.Process.Signal(signals[args[0]]))
	}
}

type systemdKey struct{}

// systemdSocket returns a socket like systemd's notification socket, and a function that removes it.
func systemdSocket() (socket *net.UnixConn, end func(), err error) {
	folder, err := os.MkdirTemp("", "sd") // the path of a socket has to be short, and t.TempDir has the test's name in it
	if err != nil {
		return nil, nil, err
	}
	socket, err = net.ListenUnixgram("unixgram", &net.UnixAddr{Name: filepath.Join(folder, "notify"), Net: "unixgram"})
	return socket, func() {
		socket.Close()
		_ = os.RemoveAll(folder)
	}, err
}

// listenAsSystemd gives the script a notification socket at $SYSTEMD. The command "notified" reads from it.
func listenAsSystemd(env *testscript.Env) error {
	socket, end, err := systemdSocket()
	if err != nil {
		return err
	}
	env.Defer(end)
	env.Values[systemdKey{}] = socket
	env.Setenv("SYSTEMD", socket.LocalAddr().String())
	return nil
}

// cmdNotified implements "notified PATTERN", which waits for a matching message to systemd.
func cmdNotified(ts *testscript.TestScript, _ bool, args []string) {
	socket, _ := ts.Value(systemdKey{}).(*net.UnixConn)
	pattern := regexp.MustCompile(args[0])
	heard := ""
	waitUntil(ts, fmt.Sprintf("systemd is told %s", args[0]), func() bool {
		buffer := make([]byte, 4096)
		ts.Check(socket.SetReadDeadline(time.Now().Add(waitTimeout)))
		n, err := socket.Read(buffer)
		heard += string(buffer[:n]) + "\n"
		return err == nil && pattern.Match(buffer[:n])
	})
}

// waitUntil polls until done returns true, and fails the script after waitTimeout.
func waitUntil(ts *testscript.TestScript, what string, done func() bool) {
	for deadline := time.Now().Add(waitTimeout); !done(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			ts.Fatalf("timed out waiting until %s", what)
		}
	}
}
