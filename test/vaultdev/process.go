package vaultdev

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"vault-plugin-secrets-oracle-financials/test/testenv"
)

// stopGrace is how long Vault gets to stop by itself, its plugins included, before it is killed.
const stopGrace = 15 * time.Second

// process is a running Vault and its children.
//
// They share a process group whose leader is a guard: a shell that waits until its standard input is closed, and then kills the
// group. Only the current process has the other end of that pipe, so the group ends with it in every case. The guard is reaped
// last, so the group's ID cannot be reused while a signal may still be sent to it.
type process struct {
	vault      *exec.Cmd
	guard      *exec.Cmd
	guardInput io.Closer
	exited     chan struct{}

	stopOnce sync.Once
	stopErr  error
}

// startProcess runs Vault with its output in the log file. Only stop and kill end it; the context does not.
func startProcess(ctx context.Context, binary string, args, env []string, dir, logPath string) (*process, error) {
	ctx = context.WithoutCancel(ctx)
	guard := exec.CommandContext(ctx, "/bin/sh", "-c", "read -r _; kill -KILL 0")
	guard.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	guardInput, err := guard.StdinPipe()
	if err != nil {
		return nil, fmt.Errorf("start vault's guard: %w", err)
	}
	if err := guard.Start(); err != nil {
		return nil, fmt.Errorf("start vault's guard: %w", err)
	}
	p := &process{guard: guard, guardInput: guardInput, exited: make(chan struct{})}

	log, err := os.OpenFile(logPath, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("open vault's log: %w", err), p.abandon())
	}
	defer log.Close() //nolint:errcheck // the child holds its own copy; this one was never written to

	p.vault = exec.CommandContext(ctx, binary, args...)
	p.vault.Dir = dir
	p.vault.Env = env
	p.vault.Stdout = log
	p.vault.Stderr = log
	p.vault.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pgid: guard.Process.Pid}
	if err := p.vault.Start(); err != nil {
		return nil, errors.Join(fmt.Errorf("start %s: %w", binary, err), p.abandon())
	}
	go func() {
		// The log shows why Vault exited.
		_ = p.vault.Wait()
		close(p.exited)
	}()
	return p, nil
}

// abandon kills the guard of a Vault that never started.
func (p *process) abandon() error {
	close(p.exited)
	return p.kill()
}

// running reports whether Vault is still running.
func (p *process) running() bool {
	select {
	case <-p.exited:
		return false
	default:
		return true
	}
}

// stop sends SIGTERM to Vault, and kills the remaining processes after the grace period.
func (p *process) stop(grace time.Duration) error {
	if p.running() {
		// The signal fails only if Vault has just exited.
		_ = p.vault.Process.Signal(syscall.SIGTERM)
		timer := time.NewTimer(grace)
		defer timer.Stop()
		select {
		case <-p.exited:
		case <-timer.C:
		}
	}

	return p.kill()
}

// kill kills the whole group and waits until Vault has exited. Later calls do nothing.
func (p *process) kill() error {
	p.stopOnce.Do(func() {
		err := syscall.Kill(-p.guard.Process.Pid, syscall.SIGKILL)
		if err != nil && !errors.Is(err, syscall.ESRCH) {
			p.stopErr = fmt.Errorf("kill vault's process group: %w", err)
		}
		_ = p.guardInput.Close()
		<-p.exited
		_ = p.guard.Wait()
	})
	return p.stopErr
}

// childEnv returns the current environment without the variables that could select another Vault, plus extra.
func childEnv(home string, extra []string) []string {
	env := slices.DeleteFunc(os.Environ(), testenv.IsSetting)
	env = append(env, "HOME="+home, "TMPDIR="+testenv.SocketRoot()) // Vault and its plugins open their sockets there
	return append(env, extra...)
}

// logTail returns the end of Vault's log, without the levels trace and debug.
func logTail(path string) string {
	const most = 20
	raw, err := os.ReadFile(path)
	if err != nil {
		return "no log: " + err.Error()
	}
	lines := slices.DeleteFunc(strings.Split(strings.TrimSpace(string(raw)), "\n"), func(line string) bool {
		return strings.Contains(line, "[TRACE]") || strings.Contains(line, "[DEBUG]")
	})
	return strings.Join(lines[max(0, len(lines)-most):], "\n")
}
