//go:build e2e

package guides_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/creack/pty"
	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// A newcomer has a package in an empty folder, a Vault with Raft and TLS, a pod, and a mail server that needs a login.
type newcomer struct {
	t        *testing.T
	dir      string
	env      []string
	vault    *vaultdev.Server
	pod      *oraclesim.Server
	password string // of every user, also at the mail server
	relay    string
	inbox    func() []string
}

func newNewcomer(t *testing.T) *newcomer {
	t.Helper()
	if runtime.GOOS == "darwin" {
		t.Skip("on macOS, SSL_CERT_FILE does not make programs trust the test's servers")
	}

	n := &newcomer{t: t, dir: t.TempDir(), password: e2etest.NewPassword()}
	n.pod = e2etest.StartPod(t, oraclesim.User{Name: "API_USER", Password: n.password})
	putPackage(t, n.dir)

	// Vault trusts the first pod as it would trust a real one.
	podCA := filepath.Join(t.TempDir(), "pod-ca.pem")
	e2etest.MustDo(t, os.WriteFile(podCA, n.pod.CACertPEM(), 0o600))
	var err error
	n.vault, err = vaultdev.StartRaft(t.Context(), vaultdev.Options{TLS: true, Env: []string{"SSL_CERT_FILE=" + podCA}})
	e2etest.MustDo(t, err)
	t.Cleanup(func() { e2etest.MustDo(t, n.vault.Close()) })

	var smtpCA string
	n.relay, smtpCA, n.inbox = startMailServer(t, n.password)
	n.env = []string{"HOME=" + t.TempDir(), "PATH=" + standardPrograms(t), "SSL_CERT_FILE=" + smtpCA, "ORACLE_FINANCIALS_AGENT_INTERVAL=1s"}
	return n
}

// command returns a command line in the package's folder. The agent's daemon gets none of the person's variables for Vault.
func (n *newcomer) command(ctx context.Context, line string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "bash", "-c", line)
	cmd.Dir, cmd.Env = n.dir, n.env
	if !strings.Contains(line, " --config ") {
		cmd.Env = append([]string{"VAULT_ADDR=" + n.vault.Address(), "VAULT_CACERT=" + n.vault.CAFile(), "VAULT_TOKEN=" + n.vault.RootToken()}, n.env...)
	}
	return cmd
}

func (n *newcomer) run(line string) string {
	n.t.Helper()
	output, err := n.command(n.t.Context(), line).CombinedOutput()
	if err != nil {
		n.t.Fatalf("%s: %v\n%s", line, err, output)
	}
	return string(output)
}

// converse runs a command on a terminal, and returns the screen. The pairs are the beginning of a question, and its answer.
func (n *newcomer) converse(line string, pairs ...string) string {
	n.t.Helper()
	ctx, cancel := context.WithTimeout(n.t.Context(), e2etest.WaitLimit)
	defer cancel()
	cmd := n.command(ctx, line)
	terminal, err := pty.StartWithSize(cmd, &pty.Winsize{Rows: 50, Cols: 200})
	e2etest.MustDo(n.t, err)
	defer terminal.Close()

	var screen strings.Builder
	output := bufio.NewReader(io.TeeReader(terminal, &screen))
	for i := 0; i < len(pairs); i += 2 {
		for seen := ""; !strings.Contains(seen, pairs[i]) || !strings.HasSuffix(seen, ": "); {
			word, err := output.ReadString(' ')
			if seen += word; err != nil {
				n.t.Fatalf("%s did not ask for %q:\n%s", line, pairs[i], &screen)
			}
		}
		fmt.Fprint(terminal, pairs[i+1]+"\r")
	}

	_, _ = io.Copy(io.Discard, output) // it ends with an error when the program has closed the terminal
	n.t.Logf("$ %s\n%s", line, &screen)
	e2etest.MustDo(n.t, cmd.Wait())
	return strings.ReplaceAll(screen.String(), "\r", "")
}

// defaultPortMu guards the default port of the status page. setup chooses that port if it is free, but the agent binds it only later.
var defaultPortMu sync.Mutex

// lockDefaultPort keeps other newcomers from running setup until unlock is called, or the test ends.
func (n *newcomer) lockDefaultPort() (unlock func()) {
	defaultPortMu.Lock()
	unlock = sync.OnceFunc(defaultPortMu.Unlock)
	n.t.Cleanup(unlock)
	return unlock
}

// startAgent runs the agent by a command line, and returns the address of the status page, which the output of setup names.
func (n *newcomer) startAgent(output, line string) (page string) {
	found := regexp.MustCompile(`status page at (\S+)\n`).FindStringSubmatch(output)
	if found == nil {
		n.t.Fatalf("setup names no page:\n%s", output)
	}

	agent := n.command(n.t.Context(), line)
	agent.Stderr = n.t.Output()
	e2etest.StartDaemon(n.t, agent)
	e2etest.Await(n.t, "the agent to read its mount", func() bool { return isReady(n.t, found[1]) })
	return found[1]
}

func isReady(t *testing.T, page string) bool {
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, page+"-/ready", nil)
	e2etest.MustDo(t, err)
	response, err := http.DefaultClient.Do(request)
	return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusOK
}

// interruptEachStep kills setup once after each of its steps, calls check each time, and then lets it finish. It returns all output.
func (n *newcomer) interruptEachStep(line string, check func()) string {
	var all strings.Builder
	for _, label := range []string{"plugin", "hosts", "login", "agent", "mail", "config"} {
		cmd := n.command(n.t.Context(), line)
		cmd.Stderr = n.t.Output()
		pipe, err := cmd.StdoutPipe()
		e2etest.MustDo(n.t, err)
		e2etest.MustDo(n.t, cmd.Start())

		reached := false
		for lines := bufio.NewScanner(pipe); lines.Scan(); {
			fmt.Fprintln(&all, lines.Text())
			if strings.HasPrefix(lines.Text(), label+" ") && !strings.HasSuffix(lines.Text(), "stopped") {
				reached = true
				_ = cmd.Process.Kill() // it may have ended already
			}
		}
		if err := cmd.Wait(); !reached {
			n.t.Fatalf("setup has ended with %v before the step %s:\n%s", err, label, &all)
		}
		check()
	}

	all.WriteString(n.run(line))
	n.t.Logf("$ %s\n%s", line, &all)
	check()
	return all.String()
}

// showProduction prints what setup has made for the first user, and what an application reads.
const showProduction = `set -e
vault plugin list -detailed secret | grep oracle-financials
sha256sum "$(vault read -field=plugin_directory sys/config/state/sanitized)"/* agent.yaml agent.d/*-*
vault policy read oracle-financials-agent
vault read auth/approle/role/oracle-financials-agent
vault read oracle-financials/integrations/localhost-gl
vault read -field=password oracle-financials/creds/localhost-gl`

// The README's three commands lead to a mail about a locked user. A second pod and a second mount follow, each with interruptions.
func TestThreeCommandsFromPackage(t *testing.T) {
	t.Parallel()
	n := newNewcomer(t)
	blocks := readBlocks(t, "README.md")
	commands := strings.Split(strings.TrimSpace(blocks[1].text), "\n")
	if blocks[0].text != "make demo\nmake test\n" || countCommands(blocks[1].text) != 3 {
		t.Fatalf("the README begins with %q and %q, want two commands for the source and three for a package", blocks[0].text, blocks[1].text)
	}

	n.run(commands[0])
	unlockPort := n.lockDefaultPort()
	screen := n.converse(commands[1],
		"Pod", "abcd", "Pod", strings.TrimPrefix(n.pod.URL(), "https://"), "Oracle user", "API_USER",
		"Password of API_USER", "", "Password of API_USER", n.password, "Day", "1.12.", "Day", time.Now().UTC().AddDate(0, 0, -9).Format(time.DateOnly),
		"Mail server", n.relay, "Sender", "vault@example.com", "Recipients", "admins", "Recipients", "admins@example.com; a@example.com, Erp <erp@example.com>",
		"User for the mail server", "vault@example.com", "Password of vault@", n.password)
	if strings.Contains(screen, n.password) || !strings.HasSuffix(screen, "Start watching: "+commands[2]+"\n") {
		t.Fatalf("the screen shows the password, or does not end with %s", commands[2])
	}
	for _, want := range []string{"will be sent to localhost", "--domain", "expires " + time.Now().UTC().AddDate(0, 0, 81).Format(time.DateOnly) + "\n"} {
		if !strings.Contains(screen, want) {
			t.Errorf("the screen lacks %q", want)
		}
	}
	n.run(regexp.MustCompile(`export PATH=.*`).FindString(screen) + "\ncd / && oracle-financials-agent version")
	awaitSubject(t, n.inbox, "[test]")
	wantPrivate(t, n.dir, "agent.d", "agent.d/secret-id", "agent.d/smtp-password")
	page := n.startAgent(screen, commands[2])
	unlockPort()

	n.run("vault write oracle-financials/config password_end_date=") // no test depends on the calendar
	before := n.run(showProduction)
	productionWorks := func() {
		t.Helper()
		if diff := cmp.Diff(before, n.run(showProduction)); diff != "" || !isReady(t, page) {
			t.Fatalf("the first agent is not ready, or what it uses has changed (-before +after):\n%s", diff)
		}
		n.run("bin/oracle-financials-agent status localhost-gl --config agent.yaml") // a new login, as after a restart
	}

	second := e2etest.StartPod(t, oraclesim.User{Name: "API_USER", Password: n.password}, oraclesim.User{Name: "TEST_USER", Password: n.password})
	e2etest.MustDo(t, os.WriteFile(filepath.Join(n.dir, "ca.pem"), second.CACertPEM(), 0o600))
	e2etest.MustDo(t, os.WriteFile(filepath.Join(n.dir, "password.txt"), []byte(n.password+"\n"), 0o600))
	setup := commands[1] + " --pod " + atHost(second.URL(), "127.0.0.1") + " --ca-cert ca.pem --password-file password.txt --password-set-time today"
	n.interruptEachStep(setup+" --user API_USER --name second", productionWorks)
	output := n.interruptEachStep(setup+" --user TEST_USER --name trial --mount erp-test --smtp "+n.relay+
		" --smtp-user vault@example.com --smtp-password-file password.txt --from vault@example.com --to test@example.com", productionWorks)
	testPage := n.startAgent(output, "bin/oracle-financials-agent run --config agent-erp-test.yaml")
	productionWorks()

	if got := n.run("vault read -field=allowed_hosts oracle-financials/config"); got != "[localhost 127.0.0.1]" || testPage == page {
		t.Errorf("got the hosts %s, and the pages %s and %s, want both pods and two pages", got, page, testPage)
	}
	if err := n.command(t.Context(), "bin/oracle-financials-agent status --mount oracle-financials --config agent-erp-test.yaml").Run(); err == nil {
		t.Error("the agent of test may read production")
	}

	for _, user := range []struct {
		pod                      *oraclesim.Server
		name, mount, integration string
	}{
		{n.pod, "API_USER", "oracle-financials", "localhost-gl"},
		{second, "API_USER", "oracle-financials", "second"},
		{second, "TEST_USER", "erp-test", "trial"},
	} {
		if refused := e2etest.Refusals(user.pod, user.name); refused > 0 {
			t.Errorf("%s has had %d failed logins, want none", user.integration, refused)
		}

		e2etest.MustDo(t, user.pod.Pod().Lock(user.name))
		n.run("vault write -f " + user.mount + "/check/" + user.integration)
		e2etest.Await(t, "the mail about "+user.integration, func() bool {
			return regexp.MustCompile(`Subject: \[critical\] \S*` + user.integration + `: rejected`).MatchString(strings.Join(n.inbox(), ""))
		})
	}

	n.storeAndReadAsInReadme(blocks[2:])
}

// wantPrivate checks that only their owner has access to the files.
func wantPrivate(t *testing.T, dir string, names ...string) {
	t.Helper()
	for _, name := range names {
		if info, err := os.Stat(filepath.Join(dir, name)); err != nil || info.Mode().Perm()&0o077 != 0 {
			t.Errorf("got %v and %v for %s, want a file that only its owner can read", info, err, name)
		}
	}
}
