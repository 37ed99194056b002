//go:build e2e

package agent_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/creack/pty"
	"github.com/hashicorp/vault/api"
	"golang.org/x/term"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/mailbox"
)

// served begins the last line of a change that has succeeded.
const served = "Applications get the verified password, which expires on "

// A transcript collects text that a test reads in order.
type transcript struct {
	mu     sync.Mutex
	unread string
	all    string
}

func (s *transcript) Write(text []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unread += string(text)
	s.all += string(text)
	return len(text), nil
}

func (s *transcript) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.all
}

// exitMark follows the program's last output in a transcript.
const exitMark = "[the program has exited]"

// await reads up to the end of text.
func (s *transcript) await(t *testing.T, text string) {
	t.Helper()
	e2etest.Await(t, text, func() bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		_, rest, found := strings.Cut(s.unread, text)
		if found {
			s.unread = rest
		} else if strings.Contains(s.unread, exitMark) {
			t.Fatalf("the program exited without showing %q", text)
		}
		return found
	})
}

// A dialogue is change-password on a pseudo-terminal, with the operator's Vault policy.
type dialogue struct {
	t             *testing.T
	cmd           *exec.Cmd
	keyboard, tty *os.File
	exited        chan error
	before        term.State
	screen        transcript
}

func startChange(m e2etest.Mount) *dialogue {
	m.T.Helper()
	return startChangeWith(m, m.Token(e2etest.OperatorPolicy, false))
}

func startChangeWith(m e2etest.Mount, token string) *dialogue {
	m.T.Helper()
	return startPasted(m, token, "oracle-financials-agent change-password gl --mount "+m.Path)
}

// startPasted runs a command line in a shell that has the agent on its path.
func startPasted(m e2etest.Mount, token, line string) *dialogue {
	t := m.T
	t.Helper()
	keyboard, tty, err := pty.Open()
	e2etest.MustDo(t, err)
	state, err := term.GetState(int(tty.Fd()))
	e2etest.MustDo(t, err)
	cmd := exec.CommandContext(t.Context(), "/bin/sh", "-c", "exec "+line)
	cmd.Env = []string{"HOME=" + t.TempDir(), "VAULT_ADDR=" + m.Client.Address(), "VAULT_TOKEN=" + token}
	cmd.Env = append(cmd.Env, "PATH="+filepath.Dir(e2etest.AgentProgram(t)))
	cmd.Stdin, cmd.Stdout, cmd.Stderr = tty, tty, tty
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
	e2etest.MustDo(t, cmd.Start())
	d := &dialogue{t: t, cmd: cmd, keyboard: keyboard, tty: tty, exited: make(chan error, 1), before: *state}
	go func() { _, _ = io.Copy(&d.screen, keyboard) }() // ends with an error when the terminal is closed
	go func() {
		d.exited <- cmd.Wait()
		fmt.Fprintln(tty, exitMark)
	}()
	t.Cleanup(func() {
		tty.Close()
		keyboard.Close()
		t.Log(d.screen.String())
	})

	return d
}

// answer takes pairs of a prompt and the line to enter there.
func (d *dialogue) answer(pairs ...string) {
	d.t.Helper()
	for i := 0; i < len(pairs); i += 2 {
		d.screen.await(d.t, pairs[i])
		fmt.Fprint(d.keyboard, pairs[i+1]+"\r")
	}
}

// wantEnd checks the last line and the exit code, that no password was shown, and that the terminal is as before.
func (d *dialogue) wantEnd(code int, lastLine string) {
	d.t.Helper()
	d.screen.await(d.t, lastLine)
	if err := <-d.exited; d.cmd.ProcessState.ExitCode() != code {
		d.t.Fatalf("change-password ended with %v, want exit code %d", err, code)
	}
	if strings.Contains(d.screen.String(), e2etest.Marker) {
		d.t.Error("the terminal shows a password")
	}
	if after, err := term.GetState(int(d.tty.Fd())); err == nil && *after != d.before { // macOS revokes the terminal with its session
		d.t.Error("the terminal's settings were not restored")
	}
}

// callEverySecond calls the server with the password, unless that is empty, until the test ends. It counts the successes.
func callEverySecond(t *testing.T, client *http.Client, server string, password func(context.Context) string) *atomic.Int64 {
	var successes atomic.Int64
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() {
		for ctx, tick := t.Context(), time.Tick(time.Second); ctx.Err() == nil; <-tick {
			current := password(ctx)
			if current == "" {
				continue
			}
			request, _ := http.NewRequestWithContext(ctx, http.MethodGet, server+"/fscmRestApi/resources/latest/ledgersLOV?limit=1", nil)
			request.SetBasicAuth(e2etest.User, current)

			if response, err := client.Do(request); err == nil {
				response.Body.Close()
				if response.StatusCode == http.StatusOK {
					successes.Add(1)
				}
			}
		}
	})

	return &successes
}

// obeyingTTL returns a function that gives the password of creds/, and keeps it for its ttl.
func obeyingTTL(m e2etest.Mount) func(context.Context) string {
	var password string
	var until time.Time
	return func(ctx context.Context) string {
		if time.Now().Before(until) {
			return password
		}
		creds, err := m.Client.Logical().ReadWithContext(ctx, m.Path+"/creds/gl")
		if err != nil {
			return ""
		}
		ttl, _ := time.ParseDuration(fmt.Sprint(creds.Data["ttl"]) + "s")
		password = fmt.Sprint(creds.Data["password"])
		until = time.Now().Add(ttl)
		return password
	}
}

// mailTo starts an agent for the mount, and returns its mails.
func mailTo(m e2etest.Mount) *transcript {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	e2etest.MustDo(m.T, err)
	var mails transcript
	m.T.Cleanup(mailbox.Serve(listener, mailbox.Options{Receive: func(mail mailbox.Message) { fmt.Fprint(&mails, mail.Text()) }}).Close)
	m.T.Cleanup(func() { m.T.Log(mails.String()) })
	a := agentFor(m)
	a.configure(m.Client.Address(), a.appRole(m))
	a.addReceivers(&receivers{yaml: fmt.Sprintf("state_dir: ./state\nreceivers:\n"+
		"  - {name: mail, type: email, tls: none, smtp_server: %q, from: vault@example.test, to: [a@example.test]}\n", listener.Addr())})
	a.start()
	return &mails
}

func TestMainJobWithoutDirectory(t *testing.T) {
	t.Parallel()
	m, pod, _ := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	written := m.Read("status/gl").Text("last_success_time")
	m.Write("policies/default", e2etest.Fields{"check_period": "1m"}).Want(http.StatusNoContent)
	proxy := (&behindProxy{Mount: m, pod: pod}).proxy()
	programs := []*atomic.Int64{
		callEverySecond(t, http.DefaultClient, proxy.url, func(context.Context) string { return "any" }),
		callEverySecond(t, e2etest.PodClient(t, pod), pod.URL(), obeyingTTL(m.WithPolicy(e2etest.ApplicationPolicy))),
	}
	wantWorking := func() {
		for _, successes := range programs {
			before := successes.Load()
			e2etest.Await(t, "a program to get in", func() bool { return successes.Load() > before })
		}
	}
	mails := mailTo(m)
	e2etest.Await(t, "a scheduled check", func() bool { return m.Read("status/gl").Text("last_success_time") != written })
	m.Patch("integrations/gl", e2etest.Fields{"password_set_time": time.Now().AddDate(0, 0, -80).Format(time.RFC3339)}).Want(http.StatusOK)
	mails.await(t, "Subject: [warning] "+m.Path+"/gl: ")
	commands := regexp.MustCompile(`(?m)^ {4}\S.*`).FindAllString(mails.String(), -1)
	if len(commands) != 1 {
		t.Fatalf("the mail has the commands %q, want one", commands)
	}
	wantWorking()

	d := startPasted(m, m.Token(e2etest.OperatorPolicy, false), strings.TrimSpace(commands[0]))
	d.answer("(yes/no)", "yes", " left", "") // a stray Enter does not end the wait
	d.screen.await(t, "(done/keep/quit)")
	password := e2etest.ChangeInOracle(t, pod, e2etest.User)
	e2etest.Pause(t, 6*time.Second) // long enough for each program to lock the account
	d.answer("", "done", "Password:", password, "Once more:", password)
	d.wantEnd(0, served)
	wantWorking()
	mails.await(t, "Subject: [resolved] "+m.Path+"/gl: ")
	mails.await(t, clock.ReadableIn(m.Read("status/gl").Text("password_expiry_time")))
	e2etest.Pause(t, 10*time.Second) // for a third mail
	if n := strings.Count(mails.String(), "Subject: "); n != 2 {
		t.Errorf("got %d mails, want 2", n)
	}
	if n := e2etest.Refusals(pod, e2etest.User); n > 0 {
		t.Errorf("Oracle refused %d logins", n)
	}
}

func TestChangePasswordIsInterruptedAtEachStep(t *testing.T) {
	t.Parallel()
	m, pod, _ := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	password := e2etest.NewPassword()
	steps := []string{"(yes/no)", "yes", " left", "skip", "(done/keep/quit)", "done", "Password:", password, "Once more:", password}

	ctrlC := func(d *dialogue) { fmt.Fprint(d.keyboard, "\x03") }
	terminate := func(d *dialogue) { e2etest.MustDo(t, d.cmd.Process.Signal(syscall.SIGTERM)) }
	for _, interrupt := range []func(*dialogue){ctrlC, terminate} {
		for n := 0; n < len(steps); n += 2 {
			d := startChange(m)
			d.answer(steps[:n]...)
			d.screen.await(t, steps[n])
			interrupt(d)
			if n == 0 {
				d.wantEnd(1, "gl is enabled")
				continue
			}
			d.wantEnd(2, "Applications get nothing")

			d = startChange(m)
			d.answer("(yes/no)", "no", "What next?", "test")
			d.screen.await(t, "Enable gl on the pod ")
			interrupt(d)
			d.wantEnd(2, "Applications get nothing")

			m.Read("creds/gl").Want(http.StatusForbidden)
			d = startChange(m)
			d.answer("(yes/no)", "no", "What next?", "test", "Enable gl on the pod ", "yes")
			d.wantEnd(0, served)
		}
	}

	if n := e2etest.Refusals(pod, e2etest.User); n > 0 {
		t.Errorf("Oracle refused %d logins", n)
	}
}

func TestChangePasswordAfterUnlockWithEarlierDate(t *testing.T) {
	t.Parallel()
	const lag = 30 * time.Second // outlasts storing the password on a busy machine, or the command has nothing to wait for
	m, pod, _ := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	e2etest.MustDo(t, pod.Pod().SetSwitches(oraclesim.Switches{APILockLag: lag}))
	m.Write("policies/default", e2etest.Fields{"unlock_delay": lag.String()}).Want(http.StatusNoContent)
	password, date := e2etest.ChangeInOracle(t, pod, e2etest.User), time.Now().AddDate(0, 0, -5).Format(time.DateOnly)
	e2etest.MustDo(t, pod.Pod().Lock(e2etest.User))
	m.Write("check/gl", nil).Has(e2etest.Fields{"state": "rejected"})

	d := startChange(m)
	d.answer("(yes/no)", "yes", " left", "skip")
	e2etest.MustDo(t, pod.Pod().Unlock(e2etest.User))
	d.answer("(done/keep/quit)", "done", "Password:", password, "Once more:", password, "YYYY-MM-DD)", date, "Did somebody unlock", "yes")

	d.wantEnd(0, served)
	m.Read("status/gl").Has(e2etest.Fields{"state": "ok", "password_set_time": date + "T00:00:00Z"})
	if n := e2etest.Refusals(pod, e2etest.User); n != 1 {
		t.Errorf("Oracle refused %d logins, want only that of the check", n)
	}
}

func TestChangePasswordWarnsIfThePodRefusesSeveralUsers(t *testing.T) {
	t.Parallel()
	m, pod, password := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	for _, name := range []string{"ap", "ar"} {
		e2etest.MustDo(t, pod.Pod().AddUser(oraclesim.User{Name: name, Password: password}))
		m.Write("integrations/"+name, e2etest.Integration(pod, name, password)).Want(http.StatusOK)
	}
	e2etest.MustDo(t, pod.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusUnauthorized}))

	for i, name := range []string{"gl", "ap", "ar"} {
		m.Write("check/"+name, nil).Has(e2etest.Fields{"state": "rejected"})
		d := startChange(m)
		d.answer("(yes/no)", "no")
		d.wantEnd(1, "gl is enabled")
		if warned := strings.Contains(d.screen.String(), "several users"); warned != (i == 2) {
			t.Errorf("after %d refusals, the command has warned: %t", i+1, warned)
		}
	}
}

func TestChangePasswordTakesPasteWithLineBreak(t *testing.T) {
	t.Parallel()
	m, pod, _ := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	d := startChange(m)
	d.answer("(yes/no)", "y", " left", "skip", "(done/keep/quit)", "y")

	password := e2etest.ChangeInOracle(t, pod, e2etest.User)
	for _, prompt := range []string{"Password:", "Once more:"} {
		d.screen.await(t, prompt)
		fmt.Fprint(d.keyboard, "\x1b[200~"+password+"\r\x1b[201~")
	}
	d.wantEnd(0, served)
}

func TestChangePasswordWithShortToken(t *testing.T) {
	t.Parallel()
	const ttl = 6 * time.Second
	for name, tt := range map[string]struct {
		request api.TokenCreateRequest
		refused bool
		warned  bool
	}{
		"renewable":            {request: api.TokenCreateRequest{TTL: ttl.String()}},
		"periodic":             {request: api.TokenCreateRequest{Period: ttl.String()}},
		"far from its maximum": {request: api.TokenCreateRequest{TTL: ttl.String(), ExplicitMaxTTL: "30m"}, warned: true},
		"near its maximum":     {request: api.TokenCreateRequest{TTL: "1m", ExplicitMaxTTL: "2m"}, refused: true},
		"not renewable":        {request: api.TokenCreateRequest{TTL: "1m", Renewable: new(false)}, refused: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m, pod, _ := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
			e2etest.AgentProgram(t) // the build must not use up the token's time
			e2etest.MustDo(t, m.Client.Sys().PutPolicyWithContext(t.Context(), m.Path, m.ShippedPolicy(e2etest.OperatorPolicy)))
			tt.request.Policies = []string{m.Path}
			token, err := m.Client.Auth().Token().CreateWithContext(t.Context(), &tt.request)
			e2etest.MustDo(t, err)

			d := startChangeWith(m, token.Auth.ClientToken)
			if tt.refused {
				d.wantEnd(3, "cannot be renewed")
				m.Read("creds/gl").Want(http.StatusOK)
				return
			}

			d.answer("(yes/no)", "yes", " left", "skip")
			password := e2etest.ChangeInOracle(t, pod, e2etest.User)
			e2etest.Pause(t, ttl+time.Second)
			d.answer("(done/keep/quit)", "done", "Password:", password, "Once more:", password)
			d.wantEnd(0, served)
			if warned := strings.Contains(d.screen.String(), "Vault token"); warned != tt.warned {
				t.Errorf("the screen mentions the token: %t, want %t", warned, tt.warned)
			}
		})
	}
}
