//go:build e2e

package consumers_test

import (
	"bufio"
	"fmt"
	"io"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// exampleFilter tells the requests of an example program from the engine's in the pod's log. It arrives only if it is encoded.
const exampleFilter = "Name LIKE '%Bank & Müller #1+%';LedgerId>0"

// An exampleProgram is the program in Python or Java in docs/examples, with the mount and the pod of one test.
type exampleProgram struct {
	e2etest.Mount
	pod      *oraclesim.Server
	language string // the name of its folder
}

// forEachExample runs a test once for each language.
func forEachExample(t *testing.T, test func(*testing.T, exampleProgram)) {
	t.Helper()
	if os.Getenv("EXAMPLE_PROGRAMS") == "" {
		t.Skip("EXAMPLE_PROGRAMS is not set: make consumers gets the libraries and runs this test")
	}
	for _, language := range []string{"python", "java"} {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			m, pod := e2etest.NewMount(t, e2etest.SharedVault(t), ""), e2etest.StartRotatingPod(t, oraclesim.Switches{})
			test(t, exampleProgram{Mount: m, pod: pod, language: language})
		})
	}
}

// command returns a command that runs the program and trusts the pod.
func (e exampleProgram) command() *exec.Cmd {
	t := e.T
	t.Helper()

	home := t.TempDir()
	save := func(name string, content []byte) string {
		path := filepath.Join(home, name)
		e2etest.MustDo(t, os.WriteFile(path, content, 0o600))
		return path
	}

	authority := save("pod.pem", e.pod.CACertPEM())
	if e.language == "python" {
		save(".netrc", []byte("machine localhost login "+e2etest.User+" password outdated\n")) // must never be sent
		cmd := exec.CommandContext(t.Context(), os.Getenv("HVAC_PYTHON"), "../../../docs/examples/python/fusion.py")
		cmd.Env = []string{"HOME=" + home, "REQUESTS_CA_BUNDLE=" + authority}
		return cmd
	}

	store := filepath.Join(home, "trust.p12")
	runClient(t, "keytool", "-importcert", "-noprompt", "-alias", "pod", "-file", authority, "-keystore", store, "-storepass", "changeit")
	return exec.CommandContext(t.Context(), "java", "-XX:TieredStopAtLevel=1", "-cp", os.Getenv("GSON_JAR"),
		"-Djavax.net.ssl.trustStore="+store, "-Djavax.net.ssl.trustStorePassword=changeit", "../../../docs/examples/java/Fusion.java")
}

// start runs the program until the test ends, with a path of the mount and a Vault token that has only this shipped policy.
func (e exampleProgram) start(path, policy string) *exampleProcess {
	t := e.T
	t.Helper()
	cmd, token := e.command(), e.Token(policy, true)
	cmd.Args = append(cmd.Args, e.Path+"/"+path)

	// A token from a file may end in a line break. Both HTTP libraries would quote such a header in an exception.
	cmd.Env = append(cmd.Env, "PATH="+os.Getenv("PATH"), "LC_ALL=C.UTF-8", "VAULT_ADDR="+e.Client.Address(), "VAULT_TOKEN="+token+"\r\n")
	input, err := cmd.StdinPipe()
	e2etest.MustDo(t, err)
	output, writer, err := os.Pipe()
	e2etest.MustDo(t, err)
	defer writer.Close()
	cmd.Stdout, cmd.Stderr = writer, writer
	e2etest.MustDo(t, cmd.Start())
	t.Cleanup(func() {
		_ = cmd.Wait() // the end of the test's context kills the process
		_ = output.Close()
	})

	const accessTokenPrefix = "eyJhbGciOi"
	return &exampleProcess{
		t: t, input: input, output: output, lines: bufio.NewReader(output), secrets: []string{e2etest.Marker, token, accessTokenPrefix},
	}
}

// requests returns the program's requests from the pod's log.
func (e exampleProgram) requests() (found []oraclesim.Request) {
	for _, r := range e.pod.Pod().Requests() {
		if query, err := url.ParseQuery(r.Query); err == nil && query.Get("q") == exampleFilter {
			found = append(found, r)
		}
	}
	return found
}

// wantRequests stops the test unless the pod has received n requests from the program.
func (e exampleProgram) wantRequests(n int) {
	e.T.Helper()
	if got := e.requests(); len(got) != n {
		e.T.Fatalf("the pod received %d requests from the program, want %d: %+v", len(got), n, got)
	}
}

// An exampleProcess is a running exampleProgram. It prints one line for each line of input.
type exampleProcess struct {
	t       *testing.T
	input   io.Writer
	output  *os.File
	lines   *bufio.Reader // reads output
	secrets []string
}

// call makes the program request the ledgers, and returns the line that it prints. The line must contain want, and no secret.
func (p *exampleProcess) call(want string) string {
	p.t.Helper()
	_, err := fmt.Fprintln(p.input, exampleFilter)
	e2etest.MustDo(p.t, err)
	e2etest.MustDo(p.t, p.output.SetReadDeadline(time.Now().Add(e2etest.WaitLimit)))

	line, err := p.lines.ReadString('\n')
	for _, secret := range p.secrets {
		for _, found := range e2etest.Occurrences([]byte(line), secret) {
			p.t.Errorf("the program printed a secret: %s", found)
		}
	}

	if err != nil || !strings.Contains(line, want) {
		_ = p.output.SetReadDeadline(time.Now().Add(time.Second))
		rest, _ := io.ReadAll(p.lines) // the rest of a stack trace, until the deadline
		p.t.Fatalf("want a line with %q (read error: %v), but the program printed: %s%s", want, err, line, rest)
	}
	return line
}
