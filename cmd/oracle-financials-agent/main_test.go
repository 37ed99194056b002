package main

import (
	"context"
	"errors"
	"flag"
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
	"vault-plugin-secrets-oracle-financials/test/testenv"
)

var update = flag.Bool("update", false, "update the expected output in the scripts; review the changes before committing them")

// canary is the Vault token of every script. It must not appear in any output.
const canary = "hvs.canaryOfTheScripts"

// waitTimeout limits how long a test waits for the program to do something.
const waitTimeout = 5 * time.Minute

func TestMain(m *testing.M) {
	if filepath.Base(os.Args[0]) != program { // as the program, the test binary needs the variables that a script sets
		testenv.Clear()
	}
	testscript.Main(m, map[string]func(){program: main})
}

// TestScripts runs the program in a separate process, against a fake Vault that serves the files of the script.
func TestScripts(t *testing.T) {
	t.Parallel()
	sockets := testenv.SocketDir(t)
	testscript.Run(t, testscript.Params{
		Dir:           filepath.Join("testdata", "script"),
		UpdateScripts: *update,
		Setup:         func(env *testscript.Env) error { return setUp(env, sockets) },
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"agent": cmdAgent, "normalize": cmdNormalize, "requested": cmdRequested, "get": cmdGet, "signal": cmdSignal,
			"notified": cmdNotified, "empty": cmdEmpty, "expand": cmdExpand, "delivered": cmdDelivered, "failnext": cmdFailNext, "pinged": cmdPinged,
		},
	})
}

// setUp starts a script's fake Vault, receivers and systemd socket, and sets the variables that point to them.
// $SOCKETS is the script's own folder below sockets.
func setUp(env *testscript.Env, sockets string) error {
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

	own, err := os.MkdirTemp(sockets, "")
	if err != nil {
		return err
	}
	env.Setenv("SOCKETS", own)
	return errors.Join(os.MkdirAll(home, 0o700), listenAsSystemd(env, own))
}

// cmdAgent implements "agent CODE ARG...". It runs the program, checks its exit code, and checks that neither output has the
// token.
func cmdAgent(ts *testscript.TestScript, _ bool, args []string) {
	want, err := strconv.Atoi(args[0])
	ts.Check(err)
	err = ts.Exec(program, args[1:]...)

	code := 0
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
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
		network, address = "unix", args[1]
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
	signals := map[string]syscall.Signal{"HUP": syscall.SIGHUP, "TERM": syscall.SIGTERM, "INT": syscall.SIGINT, "KILL": syscall.SIGKILL}
	for _, cmd := range ts.BackgroundCmds() {
		ts.Check(cmd.Process.Signal(signals[args[0]]))
	}
}

type systemdKey struct{}

// systemdSocket returns a socket in dir that is like systemd's notification socket.
func systemdSocket(dir string) (*net.UnixConn, error) {
	return net.ListenUnixgram("unixgram", &net.UnixAddr{Name: filepath.Join(dir, "notify"), Net: "unixgram"})
}

// listenAsSystemd gives the script a notification socket at $SYSTEMD. The command "notified" reads from it.
func listenAsSystemd(env *testscript.Env, dir string) error {
	socket, err := systemdSocket(dir)
	if err != nil {
		return err
	}
	env.Defer(func() { socket.Close() })
	env.Values[systemdKey{}] = socket
	env.Setenv("SYSTEMD", socket.LocalAddr().String())
	return nil
}

// cmdNotified implements "notified PATTERN", which waits for a matching message to systemd.
func cmdNotified(ts *testscript.TestScript, _ bool, args []string) {
	socket, _ := ts.Value(systemdKey{}).(*net.UnixConn)
	pattern := regexp.MustCompile(args[0])
	buffer := make([]byte, 4096)
	waitUntil(ts, "systemd is told "+args[0], func() bool {
		ts.Check(socket.SetReadDeadline(time.Now().Add(time.Second)))
		for {
			n, err := socket.Read(buffer)
			if err != nil || pattern.Match(buffer[:n]) {
				return err == nil
			}
		}
	})
}

// waitUntil polls until done returns true. It fails the script after waitTimeout, or once no program runs in the background.
func waitUntil(ts *testscript.TestScript, what string, done func() bool) {
	runs := func(cmd *exec.Cmd) bool { return !errors.Is(cmd.Process.Signal(syscall.Signal(0)), os.ErrProcessDone) }
	for deadline := time.Now().Add(waitTimeout); ; time.Sleep(20 * time.Millisecond) {
		running := slices.ContainsFunc(ts.BackgroundCmds(), runs) // before done, which must see all that an ended program did
		switch {
		case done():
			return
		case !running:
			ts.Fatalf("the program ended during the wait until %s", what)
		case time.Now().After(deadline):
			ts.Fatalf("timed out waiting until %s", what)
		}
	}
}
