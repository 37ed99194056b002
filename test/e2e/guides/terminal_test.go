//go:build e2e

package guides_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// A terminal is one bash, which keeps its variables, its folder and its background jobs from one block of commands to the next.
type terminal struct {
	t     *testing.T
	dir   string // holds the commands and the output of the current block
	input io.Writer
	codes *bufio.Reader
}

// newTerminal starts bash in dir. It ends with its jobs when the test does, or after five minutes.
func newTerminal(t *testing.T, dir string, env []string) *terminal {
	t.Helper()
	term := &terminal{t: t, dir: t.TempDir()}
	ctx, cancel := context.WithTimeout(t.Context(), e2etest.WaitLimit)
	t.Cleanup(cancel)
	bash := exec.CommandContext(ctx, "bash", "-uo", "pipefail")
	bash.Dir, bash.Env, bash.Stderr = dir, env, t.Output()
	bash.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	bash.Cancel = func() error { return syscall.Kill(-bash.Process.Pid, syscall.SIGKILL) }
	var err error
	term.input, err = bash.StdinPipe()
	e2etest.MustDo(t, err)
	codes, err := bash.StdoutPipe()
	e2etest.MustDo(t, err)
	term.codes = bufio.NewReader(codes)
	e2etest.MustDo(t, bash.Start())
	t.Cleanup(func() { _ = bash.Wait() }) // The end of the test's context kills it.
	return term
}

// run enters the commands. It returns their output, and the exit code of the last one that failed.
func (term *terminal) run(commands string) (output string, code int) {
	term.t.Helper()
	script, out := filepath.Join(term.dir, "commands"), filepath.Join(term.dir, "output")
	e2etest.MustDo(term.t, os.WriteFile(script, []byte("code=0; trap 'code=$?' ERR\n"+commands+"\ntrap - ERR\n"), 0o600))
	_, err := fmt.Fprintf(term.input, "source %q < /dev/null > %q 2>&1; echo $code\n", script, out)
	e2etest.MustDo(term.t, err)
	_, err = fmt.Fscanln(term.codes, &code)
	output = string(e2etest.ReadAll(term.t, out))
	term.t.Logf("$ %s\n%s", strings.TrimSpace(commands), output)
	if err != nil {
		term.t.Fatalf("the shell has ended: %v", err)
	}
	return output, code
}
