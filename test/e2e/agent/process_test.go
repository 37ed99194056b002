//go:build e2e

package agent_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"

	"github.com/hashicorp/vault/api"
)

// agentInterval is the shortest interval that the agent's configuration accepts.
const agentInterval = time.Second

// agentProcess is an agent with its files.
type agentProcess struct {
	t      *testing.T
	dir    string // holds its configuration, secrets and log
	mount  string
	env    []string // variables besides HOME
	daemon *e2etest.Daemon

	logFile  *os.File
	launched int // length of the log at the last launch
}

// agentFor returns an agent for the mount. It is neither configured nor started yet.
func agentFor(m e2etest.Mount) *agentProcess {
	m.T.Helper()
	e2etest.AgentProgram(m.T) // build it before any timeout starts, because that may take minutes
	return &agentProcess{t: m.T, dir: m.T.TempDir(), mount: m.Path}
}

// configure writes the agent's configuration file.
func (a *agentProcess) configure(address, auth string) {
	a.t.Helper()
	a.writeFile("agent.yaml", fmt.Sprintf("vault:\n  address: %s\n  auth: %s\nmounts: [%s]\ninterval: %s\nlisten: 127.0.0.1:0\n",
		address, auth, a.mount, agentInterval))
}

func (a *agentProcess) environment() []string { return append([]string{"HOME=" + a.dir}, a.env...) }

// writeFile atomically writes a file in the agent's directory, and returns its path.
func (a *agentProcess) writeFile(name, text string) (path string) {
	a.t.Helper()
	path = filepath.Join(a.dir, name)
	e2etest.MustDo(a.t, os.WriteFile(path+".new", []byte(text), 0o600))
	e2etest.MustDo(a.t, os.Rename(path+".new", path))
	return path
}

// start runs the daemon until the test ends. Its log must contain no password and no token.
func (a *agentProcess) start() {
	a.t.Helper()
	log, err := os.Create(filepath.Join(a.dir, "log"))
	e2etest.MustDo(a.t, err)
	a.launch(log)
	a.t.Cleanup(func() { a.end(log) })
}

func (a *agentProcess) launch(log *os.File) {
	a.t.Helper()
	a.logFile, a.launched = log, len(a.log())
	cmd := exec.Command(e2etest.AgentProgram(a.t), "run", "--config", filepath.Join(a.dir, "agent.yaml"))
	cmd.Env, cmd.Stdout, cmd.Stderr = a.environment(), log, log
	a.daemon = e2etest.StartDaemon(a.t, cmd)
}

// kill kills the agent, calls meanwhile, and starts the agent again.
func (a *agentProcess) kill(meanwhile func()) {
	a.t.Helper()
	_ = a.daemon.Stop(os.Kill) // it reports the signal
	meanwhile()
	a.launch(a.logFile)
}

func (a *agentProcess) end(log *os.File) {
	if err := a.daemon.Stop(syscall.SIGTERM); err != nil {
		a.t.Errorf("the agent ended with %v", err)
	}

	_ = log.Close()
	said := a.log()
	for _, found := range append(e2etest.Occurrences([]byte(said), e2etest.Marker), e2etest.Occurrences([]byte(said), "hvs.")...) {
		a.t.Errorf("the agent's log shows a secret: %s", found)
	}
	if strings.Contains(said, "DATA RACE") {
		a.t.Errorf("the race detector found, in the agent:\n%s", said)
	}

	if a.t.Failed() {
		a.t.Logf("the agent's log:\n%s", said)
	}
}

func (a *agentProcess) log() string { return string(e2etest.ReadAll(a.t, filepath.Join(a.dir, "log"))) }

// command runs one command of the agent as a scheduler would, and returns its exit code and output.
func (a *agentProcess) command(args ...string) (code int, stdout string) {
	a.t.Helper()
	ctx, cancel := context.WithTimeout(a.t.Context(), e2etest.WaitLimit)
	defer cancel()
	cmd := exec.CommandContext(ctx, e2etest.AgentProgram(a.t), append(args, "--config", filepath.Join(a.dir, "agent.yaml"))...)
	var out, complaint bytes.Buffer
	cmd.Env, cmd.Stdout, cmd.Stderr = a.environment(), &out, &complaint

	err := cmd.Run()
	if failed := (*exec.ExitError)(nil); err != nil && !errors.As(err, &failed) {
		a.t.Fatalf("run the agent: %v", err)
	}

	for _, found := range e2etest.Occurrences(append(out.Bytes(), complaint.Bytes()...), e2etest.Marker) {
		a.t.Errorf("%q shows a password: %s", args, found)
	}
	return cmd.ProcessState.ExitCode(), out.String() + complaint.String()
}

// wantExit runs a command, checks its exit code, and returns its output.
func (a *agentProcess) wantExit(want int, args ...string) (output string) {
	a.t.Helper()
	code, output := a.command(args...)
	if code != want {
		a.t.Errorf("%q exits with %d, want %d:\n%s", args, code, want, output)
	}
	return output
}

var listening = regexp.MustCompile(`Listening on: address=(\S+)\n`)

// address returns the listen address that the agent has logged since its last launch, or "".
func (a *agentProcess) address() string {
	if found := listening.FindStringSubmatch(a.log()[a.launched:]); found != nil {
		return found[1]
	}
	return ""
}

// get sends an HTTP request to the agent. The status is 0 if there is no response.
func (a *agentProcess) get(path string) (status int, body string) {
	a.t.Helper()
	ctx, cancel := context.WithTimeout(a.t.Context(), e2etest.WaitLimit)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+a.address()+path, nil)
	e2etest.MustDo(a.t, err)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, err.Error()
	}
	defer response.Body.Close()
	read, err := io.ReadAll(response.Body)
	e2etest.MustDo(a.t, err)
	return response.StatusCode, string(read)
}

// wantShown checks that a page contains each of the texts, ignoring case.
func (a *agentProcess) wantShown(path string, want ...string) {
	a.t.Helper()
	status, body := a.get(path)
	for _, text := range want {
		if status != http.StatusOK || !strings.Contains(strings.ToLower(body), strings.ToLower(text)) {
			a.t.Errorf("%s answers %d and does not show %q:\n%s", path, status, text, body)
		}
	}
}

// awaitMetric waits until a metric has the value. The labels are those after the label mount.
func (a *agentProcess) awaitMetric(name, labels, value string) {
	a.t.Helper()
	line := fmt.Sprintf("oracle_financials_%s{mount=%q%s} %s\n", name, a.mount, labels, value)
	var last string
	defer func() {
		if !strings.Contains(last, line) {
			a.t.Logf("the agent's metrics were:\n%s", last)
		}
	}()
	e2etest.Await(a.t, "the metric "+line, func() bool {
		_, last = a.get("/metrics")
		return strings.Contains(last, line)
	})
}

// awaitState waits until the metrics show an integration in this state and in no other.
func (a *agentProcess) awaitState(name, state string) {
	a.t.Helper()
	a.awaitMetric("credential_state", fmt.Sprintf(`,name=%q,state=%q`, name, state), "1")
	_, all := a.get("/metrics")
	in := 0
	for line := range strings.Lines(all) {
		if strings.HasPrefix(line, "oracle_financials_credential_state{") &&
			strings.Contains(line, fmt.Sprintf(`name=%q`, name)) && strings.HasSuffix(line, " 1\n") {
			in++
		}
	}

	if in != 1 {
		a.t.Errorf("%s is in %d states at once", name, in)
	}
}

// awaitLog waits for a line of the agent's log.
func (a *agentProcess) awaitLog(text string) {
	a.t.Helper()
	e2etest.Await(a.t, "the log to say "+text, func() bool { return strings.Contains(a.log(), text) })
}

// appRole creates an AppRole with the agent's shipped policy, and returns the auth section of the configuration.
func (a *agentProcess) appRole(m e2etest.Mount) string {
	a.t.Helper()
	ctx, logical, path := a.t.Context(), m.Client.Logical(), m.Path+"-approle"
	e2etest.MustDo(a.t, m.Client.Sys().EnableAuthWithOptionsWithContext(ctx, path, &api.EnableAuthOptions{Type: "approle"}))
	e2etest.MustDo(a.t, m.Client.Sys().PutPolicyWithContext(ctx, path, m.ShippedPolicy(e2etest.AgentPolicy)))
	role := "auth/" + path + "/role/agent"
	_, err := logical.WriteWithContext(ctx, role, e2etest.Fields{"token_policies": path, "token_no_default_policy": false, "token_ttl": "1h"})
	e2etest.MustDo(a.t, err)
	id, err := logical.ReadWithContext(ctx, role+"/role-id")
	e2etest.MustDo(a.t, err)
	secret, err := logical.WriteWithContext(ctx, role+"/secret-id", nil)
	e2etest.MustDo(a.t, err)
	file := a.writeFile("secret-id", fmt.Sprint(secret.Data["secret_id"]))
	return fmt.Sprintf("{method: approle, mount: %s, role_id: %s, secret_id_file: %s}", path, id.Data["role_id"], file)
}
