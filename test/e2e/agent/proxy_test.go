//go:build e2e

package agent_test

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

const (
	proxyPolicy = "proxy"
	// trustedApplication is the application in the domain that may request tokens for users.
	trustedApplication = "app-0a1b2c"
	// withdrawalLimit is the 30 seconds within which the proxy promises to stop after Vault withdraws access, and a margin.
	withdrawalLimit = time.Minute
)

// behindProxy is an integration whose programs reach the pod through a proxy.
type behindProxy struct {
	e2etest.Mount
	pod *oraclesim.Server
	old string // the programs' password, which the pod does not accept
}

// newBehindProxy creates the integration "gl" with a password.
func newBehindProxy(t *testing.T) *behindProxy {
	t.Helper()
	b := &behindProxy{
		Mount: e2etest.NewMount(t, e2etest.SharedVault(t), ""), pod: e2etest.StartRotatingPod(t, oraclesim.Switches{}),
		old: e2etest.NewPassword(),
	}
	b.AddRotating(b.pod, "gl", e2etest.ThroughDomain)
	return b
}

// addSigner gives the integration a signer that the pod's domain trusts.
func (b *behindProxy) addSigner() {
	b.T.Helper()
	e2etest.MustDo(b.T, b.pod.Pod().Domain.AddApplication(oraclesim.Application{ID: trustedApplication}))
	b.Write("signers/fin", e2etest.Fields{
		"url": b.pod.DomainURL(), "client_id": trustedApplication, "scope": b.pod.Pod().Domain.FusionScope(), "allowed_usernames": "API_*",
		"allowed_server_hosts": "localhost", "ca_cert": string(b.pod.CACertPEM()),
	}).Want(http.StatusOK)
	b.importCertificate()
	b.Patch("integrations/gl", e2etest.Fields{"signer": "fin"}).Want(http.StatusOK)
}

// importCertificate imports the signer's newest certificate, as an administrator does in Oracle's console, and checks the signer.
func (b *behindProxy) importCertificate() {
	b.T.Helper()
	made := b.Read("signers/fin/certificate").Want(http.StatusOK)
	alias, certificate := made.Text("alias"), []byte(made.Text("certificate"))
	e2etest.MustDo(b.T, b.pod.Pod().Domain.ImportCertificate(alias, certificate))
	e2etest.MustDo(b.T, b.pod.Pod().Domain.AssignCertificate(trustedApplication, alias, certificate))
	b.Write("signers/fin/check", nil).Want(http.StatusOK).Has(e2etest.Fields{"state": "ok"})
}

// endPasswordLogins gives the integration a signer, and then makes the pod refuse all passwords.
func (b *behindProxy) endPasswordLogins() {
	b.T.Helper()
	b.addSigner()
	e2etest.MustDo(b.T, b.pod.Pod().SetSwitches(oraclesim.Switches{PasswordLoginsEnded: true}))
}

// proxyProcess is a running "oracle-financials-agent proxy".
type proxyProcess struct {
	*agentProcess
	url  string
	stop func()
}

var proxyListens = regexp.MustCompile(`the proxy is listening: .*address=(\S+)`)

// proxy starts a proxy for "gl" with the shipped policy, and waits until it listens.
func (b *behindProxy) proxy(flags ...string) *proxyProcess {
	b.T.Helper()
	a := agentFor(b.Mount)
	log, err := os.Create(filepath.Join(a.dir, "log"))
	e2etest.MustDo(b.T, err)
	flags = append([]string{
		"proxy", "gl", "--listen", "127.0.0.1:0", "--server-ca-cert", a.writeFile("pod.pem", string(b.pod.CACertPEM())),
		"--address", b.Client.Address(), "--mount", b.Path,
	}, flags...)
	cmd := exec.Command(e2etest.AgentProgram(b.T), flags...)
	cmd.Env = []string{"HOME=" + a.dir, "VAULT_TOKEN=" + b.Token(proxyPolicy, false)}
	cmd.Stdout = log
	cmd.Stderr = log
	a.daemon = e2etest.StartDaemon(b.T, cmd)

	stop := sync.OnceFunc(func() {
		a.end(log)
		if strings.Contains(a.log(), "eyJ") { // the start of every JWT
			b.T.Error("the proxy's log shows an access token")
		}
	})
	b.T.Cleanup(stop)

	a.awaitLog("the proxy is listening")
	return &proxyProcess{agentProcess: a, stop: stop, url: "http://" + proxyListens.FindStringSubmatch(a.log())[1]}
}

// externalProgram is a client that takes an address, a user name and a password as its first arguments.
type externalProgram struct {
	name    string
	command []string
	needs   string // a shell command that fails if the program cannot run on this machine
	says    string
}

const needsRequests = `python3 -c 'import importlib.util, sys; sys.exit(importlib.util.find_spec("requests") is None)'`

func externalPrograms() []externalProgram {
	return []externalProgram{
		{"curl", []string{"sh", "post.sh"}, "command -v curl", "received"},
		{"Python requests", []string{"python3", "pages.py"}, needsRequests, "30 items"},
		{"Java", []string{"java", "-XX:TieredStopAtLevel=1", "Kept.java"}, "command -v java", "done"}, // the flag shortens the start
		{"Node", []string{"node", "kept.mjs"}, "command -v node", "done"},
		// Two SOAP clients run at once, because memoryLimit must hold for that load.
		{"a SOAP client", []string{"python3", "journal.py"}, "command -v python3", "imported"},
		{"another SOAP client", []string{"python3", "journal.py"}, "command -v python3", "imported"},
	}
}

// run runs the program and checks its output. It skips the test if the machine lacks the program.
func (s externalProgram) run(t *testing.T, arguments ...string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), e2etest.WaitLimit)
	defer cancel()
	environment := []string{"HOME=" + t.TempDir(), "PATH=" + os.Getenv("PATH"), "LC_ALL=C.UTF-8"} // Java needs it in a folder with an accent
	needed := exec.CommandContext(ctx, "sh", "-c", s.needs)
	needed.Env = environment
	if err := needed.Run(); err != nil {
		t.Skipf("this machine lacks what %s needs: install it so that `%s` succeeds", s.name, s.needs)
	}

	cmd := exec.CommandContext(ctx, s.command[0], append(s.command[1:len(s.command):len(s.command)], arguments...)...)
	cmd.Dir, cmd.Env = filepath.Join("testdata", "proxy"), environment
	said, err := cmd.CombinedOutput()
	if err != nil || !strings.Contains(string(said), s.says) {
		t.Errorf("%q ends with %v, and says:\n%s", s.command, err, said)
	}
}

// wantOnce checks that Oracle executed each request with the mark exactly once.
func (b *behindProxy) wantOnce(t *testing.T, mark string, requests int) {
	t.Helper()
	carriedOut := map[string]int{}
	for _, r := range b.pod.Pod().Requests() {
		query, err := url.ParseQuery(r.Query)
		if err != nil || !strings.HasPrefix(query.Get("n"), mark) {
			continue
		}
		request := r.Method + " " + r.Path + "?" + r.Query
		carriedOut[request] += 0
		if r.Status == http.StatusOK {
			carriedOut[request]++
		}
	}

	for request, times := range carriedOut {
		if times != 1 {
			t.Errorf("%s was carried out %d times", request, times)
		}
	}
	if len(carriedOut) != requests {
		t.Errorf("%d requests of %s arrived, want %d", len(carriedOut), mark, requests)
	}
}

// wantNoOtherPassword checks that Oracle received only the integration's password.
func (b *behindProxy) wantNoOtherPassword() {
	b.T.Helper()
	for _, login := range b.pod.Pod().Logins(e2etest.User) {
		if login.Reason != oraclesim.ReasonAccepted && login.Reason != oraclesim.ReasonPasswordLoginsEnded {
			b.T.Errorf("%s was sent a password that is refused: %s", login.Path, login.Reason)
		}
	}
}

// memoryLimit is the proxy's maximum resident memory in kB, for any traffic.
const memoryLimit = 64 << 10

var highWater = regexp.MustCompile(`VmHWM:\s+(\d+) kB`)

// wantLittleMemory compares the proxy's peak memory with memoryLimit. It does so only on Linux and without the race detector.
func (p *proxyProcess) wantLittleMemory() {
	p.t.Helper()
	if runtime.GOOS != "linux" || e2etest.Race {
		return
	}

	status := e2etest.ReadAll(p.t, fmt.Sprintf("/proc/%d/status", p.daemon.Pid))
	found := highWater.FindSubmatch(status)
	if found == nil {
		p.t.Fatalf("the process's status has no VmHWM:\n%s", status)
	}

	most, err := strconv.Atoi(string(found[1]))
	e2etest.MustDo(p.t, err)
	p.t.Logf("the proxy had %d kB at most", most)
	if most > memoryLimit {
		p.t.Errorf("that is more than %d kB", memoryLimit)
	}
}

// phases runs check twice: before and after Oracle ends password logins.
func (b *behindProxy) phases(check func(t *testing.T)) {
	for _, phase := range []struct {
		name  string
		begin func()
	}{{"before", func() {}}, {"after", b.endPasswordLogins}} {
		phase.begin()
		b.pod.Pod().ResetLogs()
		b.T.Run(phase.name, check)
		b.wantNoOtherPassword()
	}
}

// External programs with an outdated password work through the proxy before and after Oracle ends password logins. The proxy is
// not restarted in between.
func TestExternalProgramsWorkThroughProxy(t *testing.T) {
	t.Parallel()
	b := newBehindProxy(t)
	p := b.proxy()
	requests := map[string]int{"curl": 2, "Python requests": 5, "Java": 12, "Node": 9, "a SOAP client": 1, "another SOAP client": 1}
	b.phases(func(t *testing.T) {
		for _, program := range externalPrograms() {
			t.Run(program.name, func(t *testing.T) {
				t.Parallel()
				mark := strings.ReplaceAll(program.name, " ", "-")
				program.run(t, p.url, e2etest.User, b.old, mark)
				b.wantOnce(t, mark, requests[program.name])
			})
		}
	})

	p.wantLittleMemory()
}
