package e2etest

import (
	"errors"
	"os"
	"os/exec"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

// A Daemon is a program that runs until the test stops it.
type Daemon struct {
	*os.Process

	stopping atomic.Bool
	exited   chan struct{}
	err      error // set before exited is closed
}

// StartDaemon starts cmd. If the program exits before Stop or the end of the test, the test fails, which ends every Await at once.
// After the test, the program is stopped by the context of cmd, or else by SIGTERM.
func StartDaemon(t *testing.T, cmd *exec.Cmd) *Daemon {
	t.Helper()
	MustDo(t, cmd.Start())
	d := &Daemon{Process: cmd.Process, exited: make(chan struct{})}
	t.Cleanup(func() {
		if cmd.Cancel == nil {
			_ = d.Stop(syscall.SIGTERM) // a test that cares for the result calls Stop itself
		}
		<-d.exited
	})

	go func() {
		defer close(d.exited)
		d.err = cmd.Wait()
		if !d.stopping.Load() && t.Context().Err() == nil {
			t.Errorf("%s ended by itself: %s", cmd, cmd.ProcessState)
		}
	}()
	return d
}

// Stop sends the signal, and returns the result of waiting for the program. It kills a program that still runs after WaitLimit.
func (d *Daemon) Stop(signal os.Signal) error {
	d.stopping.Store(true)
	_ = d.Signal(signal) // it fails only if the program has exited
	select {
	case <-d.exited:
		return d.err
	case <-time.After(WaitLimit):
		return errors.Join(errors.New("it ignored the signal"), d.Kill())
	}
}
