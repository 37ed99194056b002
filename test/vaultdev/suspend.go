package vaultdev

import (
	"context"
	"errors"
	"fmt"
	"syscall"
)

// Suspend freezes Vault and its plugins until Resume.
func (s *Server) Suspend(ctx context.Context) error {
	s.setSuspended(true)
	return s.signal(ctx, syscall.SIGSTOP)
}

// Resume continues Vault and its plugins after Suspend.
func (s *Server) Resume(ctx context.Context) error {
	if err := s.signal(ctx, syscall.SIGCONT); err != nil {
		return err
	}
	s.setSuspended(false)
	return nil
}

// signal sends a signal to Vault and its plugins. It leaves out the guard, which must always be able to kill them.
func (s *Server) signal(ctx context.Context, signal syscall.Signal) error {
	plugins, err := s.PluginPIDs(ctx)
	if err != nil {
		return err
	}
	for _, pid := range append([]int{s.PID()}, plugins...) {
		if err := syscall.Kill(pid, signal); err != nil && !errors.Is(err, syscall.ESRCH) {
			return fmt.Errorf("send %s to process %d: %w", signal, pid, err)
		}
	}
	return nil
}

func (s *Server) setSuspended(suspended bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.suspended = suspended
}

// unavailable reports whether this Vault is suspended or has exited.
func (s *Server) unavailable() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.suspended || s.process == nil || !s.process.running()
}
