package stage

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"vault-plugin-secrets-oracle-financials/test/testenv"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// Result is the exit code and output of a command.
type Result struct {
	Code   int
	Stdout string
	Stderr string
}

// Run runs a program of BinDir in the working directory. It splits line at spaces and does not interpret quotes.
// It returns an error only if the command could not be run, not for an exit code.
func (s *Stage) Run(ctx context.Context, line string) (Result, error) {
	ctx, cancel := context.WithTimeout(ctx, vaultdev.WaitLimit)
	defer cancel()

	cmd := s.command(ctx, line)
	var stdout, stderr bytes.Buffer
	cmd.Stdout = &stdout
	cmd.Stderr = &stderr
	err := cmd.Run()
	var exit *exec.ExitError
	switch {
	case ctx.Err() != nil:
		return Result{}, fmt.Errorf("run %s: %w", filepath.Base(cmd.Path), ctx.Err())
	case err != nil && !errors.As(err, &exit):
		return Result{}, fmt.Errorf("run %s: %w", filepath.Base(cmd.Path), err)
	}

	return Result{Code: cmd.ProcessState.ExitCode(), Stdout: stdout.String(), Stderr: stderr.String()}, nil
}

// Start is like Run, but leaves the program running until Close. It writes the output to the file log in WorkDir.
func (s *Stage) Start(ctx context.Context, line, log string) error {
	file, err := os.Create(filepath.Join(s.work, log))
	if err != nil {
		return fmt.Errorf("create the log: %w", err)
	}
	defer file.Close() //nolint:errcheck // the program holds its own copy; this one was never written to

	cmd := s.command(ctx, line)
	cmd.Stdout = file
	cmd.Stderr = file
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pgid: s.oracle.guard.Process.Pid} // the guard ends it if this process is killed
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start %s: %w", filepath.Base(cmd.Path), err)
	}

	s.started = append(s.started, cmd)
	return nil
}

// command returns the command for line. It has no standard input, which may hold the next lines that a user pasted.
func (s *Stage) command(ctx context.Context, line string) *exec.Cmd {
	words := strings.Fields(line)
	cmd := exec.CommandContext(ctx, filepath.Join(s.bin, words[0]), words[1:]...)
	cmd.Dir = s.work
	cmd.Env = s.environment()
	return cmd
}

// RunAll runs lines in their order, and returns an error for the first that does not exit with 0.
func (s *Stage) RunAll(ctx context.Context, lines ...string) error {
	for _, line := range lines {
		result, err := s.Run(ctx, line)
		if err != nil {
			return err
		}
		if result.Code != 0 {
			return fmt.Errorf("%s: exit code %d\n%s", line, result.Code, strings.TrimSpace(result.Stderr))
		}
	}
	return nil
}

// Variables returns the environment variables, as NAME=value, that direct commands to this Vault and this simulator.
func (s *Stage) Variables() []string {
	return []string{
		"VAULT_ADDR=" + s.VaultAddress(), "VAULT_TOKEN=" + s.RootToken(),
		"ORACLE_FINANCIALS_SIM_CONTROL=" + s.ControlAddress(),
	}
}

// environment returns the current environment, with the variables for this Vault in place of any others, and without the
// settings of the user's own agent.
func (s *Stage) environment() []string {
	env := slices.DeleteFunc(os.Environ(), testenv.IsSetting)
	return slices.Concat(env, s.Variables(), []string{"HOME=" + s.dir})
}
