package stage

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

const (
	// oracleReady is the last line that the simulator prints before it serves.
	oracleReady = "serving until interrupted"
	// readyFile is where the simulator writes its addresses.
	readyFile       = "pod.ready"
	oracleStopLimit = 5 * time.Second
	// Application is the application in the identity domain that may request tokens for users. It has no certificate at first.
	Application = "vault-signer"
)

var errOracleEnded = errors.New("the simulator ended before it served")

// oracle is a running simulator. Its process group has a guard, a shell that kills the group when the current process exits for
// any reason. Ctrl-C does not reach that group, so that Close decides the order of the shutdown.
type oracle struct {
	url, domain, control string
	scope                string // the scope of tokens for the pod

	program    *exec.Cmd
	guard      *exec.Cmd
	guardInput io.Closer
	exited     chan struct{}
}

// startOracle starts the simulator on its default ports. If those are taken, it uses free ones.
func startOracle(ctx context.Context, dir, binary, logPath string) (*oracle, error) {
	files := "--application " + Application + " --ca-file " + CAFile + " --ready-file " + readyFile
	o, err := tryOracle(ctx, dir, binary, logPath, "serve --domain 127.0.0.1:8445 "+files)
	if errors.Is(err, errOracleEnded) {
		o, err = tryOracle(ctx, dir, binary, logPath, "serve --listen 127.0.0.1:0 --domain 127.0.0.1:0 --control 127.0.0.1:0 "+files)
	}
	return o, err
}

func tryOracle(ctx context.Context, dir, binary, logPath, arguments string) (*oracle, error) {
	log, err := os.Create(logPath)
	if err != nil {
		return nil, fmt.Errorf("open the simulator's log: %w", err)
	}
	defer log.Close() //nolint:errcheck // the simulator holds its own copy; this one was never written to

	o := &oracle{exited: make(chan struct{})}
	unbound := context.WithoutCancel(ctx) // only stop ends it
	o.guard = exec.CommandContext(unbound, "/bin/sh", "-c", "read -r _; kill -KILL 0")
	o.guard.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if o.guardInput, err = o.guard.StdinPipe(); err != nil {
		return nil, fmt.Errorf("start the simulator's guard: %w", err)
	}
	if err := o.guard.Start(); err != nil {
		return nil, fmt.Errorf("start the simulator's guard: %w", err)
	}
	o.program = exec.CommandContext(unbound, binary, strings.Fields(arguments)...)
	o.program.Dir = dir
	o.program.Stdout = log
	o.program.Stderr = log
	o.program.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pgid: o.guard.Process.Pid}
	if err := o.program.Start(); err != nil {
		close(o.exited)
		return nil, errors.Join(fmt.Errorf("start the simulator: %w", err), o.stop())
	}
	go func() {
		_ = o.program.Wait() // the log shows why it exited
		close(o.exited)
	}()
	if err := o.awaitReady(ctx, logPath, filepath.Join(dir, readyFile)); err != nil {
		return nil, errors.Join(err, o.stop())
	}
	return o, nil
}

// awaitReady waits until the simulator serves, and reads its addresses.
func (o *oracle) awaitReady(ctx context.Context, logPath, readyPath string) error {
	ctx, cancel := context.WithTimeout(ctx, vaultdev.WaitLimit)
	defer cancel()

	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()

	var said string
	for {
		log, err := os.ReadFile(logPath)
		if err != nil {
			return fmt.Errorf("read the simulator's log: %w", err)
		}

		said = string(log)
		if strings.Contains(said, oracleReady) {
			break
		}

		select {
		case <-o.exited:
			return fmt.Errorf("%w: %s", errOracleEnded, strings.TrimSpace(said))
		case <-ctx.Done():
			return fmt.Errorf("the simulator did not serve in time: %w", ctx.Err())
		case <-tick.C:
		}
	}

	for line := range strings.Lines(said) {
		if words := strings.Fields(line); len(words) == 2 && words[0] == "scope" {
			o.scope = words[1]
		}
	}

	ready, err := os.ReadFile(readyPath)
	if err != nil {
		return fmt.Errorf("read the simulator's addresses: %w", err)
	}

	for line := range strings.Lines(string(ready)) {
		switch key, value, _ := strings.Cut(strings.TrimSpace(line), "="); key {
		case "url":
			o.url = value
		case "domain":
			o.domain = value
		case "control":
			o.control = value
		}
	}

	return nil
}

// stop sends SIGTERM to the simulator, and then makes the guard kill the rest of the group.
func (o *oracle) stop() error {
	if o.program.Process != nil {
		_ = o.program.Process.Signal(syscall.SIGTERM) // it may have ended already
		select {
		case <-o.exited:
		case <-time.After(oracleStopLimit):
		}
	}

	if err := o.guardInput.Close(); err != nil {
		return fmt.Errorf("end the simulator's guard: %w", err)
	}

	_ = o.guard.Wait() // the guard kills itself with its group
	<-o.exited
	return nil
}

// OracleURL returns the pod's address.
func (s *Stage) OracleURL() string { return s.oracle.url }

// ControlAddress returns the host and port at which the simulator takes commands.
func (s *Stage) ControlAddress() string { return strings.TrimPrefix(s.oracle.control, "http://") }

// DomainURL returns the address of the pod's identity domain.
func (s *Stage) DomainURL() string { return s.oracle.domain }

// Scope returns the scope of tokens for the pod's REST services, as Oracle's console shows it.
func (s *Stage) Scope() string { return s.oracle.scope }

// OracleEnded returns a channel that is closed when the simulator exits.
func (s *Stage) OracleEnded() <-chan struct{} { return s.oracle.exited }
