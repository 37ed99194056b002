package vaultdev

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/internal/ports"
)

// Server is one Vault process and its client. The methods may be called concurrently, but only one call at a time may start or stop it.
type Server struct {
	layout    layout
	binary    string
	args      []string
	env       []string
	address   string
	ports     []*ports.Reservation
	transport *http.Transport
	client    *api.Client

	mu        sync.Mutex
	process   *process
	rootToken string
	unsealKey string // empty for a dev server, which is never sealed
	member    bool   // part of a cluster, in which another node may be active
	suspended bool
}

// startServer calls start with a new server. If that fails, it stops the server and removes its files.
func startServer(ctx context.Context, opts Options, start func(context.Context, *Server, Options) error) (*Server, error) {
	s, err := newServer(ctx, opts)
	if err != nil {
		return nil, err
	}
	if err := start(ctx, s, opts); err != nil {
		if s.current() != nil {
			err = errors.Join(err, s.Kill())
		}
		return nil, fmt.Errorf("start vault: %w", errors.Join(err, s.release()))
	}

	return s, nil
}

// newServer prepares a server that is not running yet.
func newServer(ctx context.Context, opts Options) (*Server, error) {
	binary := opts.Binary
	if binary == "" {
		found, err := Binary(ctx)
		if err != nil {
			return nil, err
		}
		binary = found
	}

	l, err := newLayout(opts.Dir)
	if err != nil {
		return nil, err
	}

	return &Server{
		layout:    l,
		binary:    binary,
		env:       append(childEnv(l.dir, opts.Env), "GORACE=log_path="+l.racePath()),
		transport: &http.Transport{MaxIdleConnsPerHost: 16, IdleConnTimeout: 30 * time.Second},
	}, nil
}

// Address returns Vault's API address, with the scheme.
func (s *Server) Address() string { return s.address }

// LogPath returns the path of the log of Vault and its plugins.
func (s *Server) LogPath() string { return s.layout.logPath }

// PluginDir returns the plugin directory. A plugin's binary must be there before it is registered.
func (s *Server) PluginDir() string { return s.layout.pluginDir }

// AuditDir returns an empty directory for audit files.
func (s *Server) AuditDir() string { return s.layout.auditDir }

// Client returns the shared root client, which does not retry. Use NewClient for another token.
func (s *Server) Client() *api.Client { return s.client }

// RootToken returns the root token.
func (s *Server) RootToken() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.rootToken
}

// PID returns the ID of the running Vault process, or of the last one.
func (s *Server) PID() int { return s.current().vault.Process.Pid }

// Exited returns a channel that is closed when the current Vault process exits.
func (s *Server) Exited() <-chan struct{} { return s.current().exited }

// Close stops Vault and its plugins, by force if necessary, and removes a temporary directory.
func (s *Server) Close() error {
	err := s.current().stop(stopGrace)
	s.transport.CloseIdleConnections()
	return errors.Join(err, s.release())
}

// release frees the server's ports and removes a temporary directory.
func (s *Server) release() error {
	for _, port := range s.ports {
		port.Close()
	}
	return s.layout.remove()
}

// Kill ends Vault and its plugins at once, as a power cut would, and keeps the files.
func (s *Server) Kill() error {
	err := s.current().kill()
	s.transport.CloseIdleConnections()
	return err
}

// RaceReport returns the race detector's findings in plugins built with Program.Race, or "". They go to separate files, because
// Vault would log them only at the level debug.
func (s *Server) RaceReport() (string, error) {
	paths, err := filepath.Glob(s.layout.racePath() + ".*")
	if err != nil {
		return "", fmt.Errorf("look for race reports: %w", err)
	}

	var report strings.Builder
	for _, path := range paths {
		raw, err := os.ReadFile(path)
		if err != nil {
			return "", fmt.Errorf("read a race report: %w", err)
		}
		report.Write(raw)
	}
	return report.String(), nil
}

func (s *Server) current() *process {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.process
}

// launch starts the process; it does not wait for an answer.
func (s *Server) launch(ctx context.Context) error {
	p, err := startProcess(ctx, s.binary, s.args, s.env, s.layout.dir, s.layout.logPath)
	if err != nil {
		return err
	}
	s.mu.Lock()
	s.process = p
	s.suspended = false
	s.mu.Unlock()
	return nil
}

// reserve returns n addresses that stay reserved for the server until Close, also across restarts.
func (s *Server) reserve(n int) (addresses []string, err error) {
	for range n {
		port, err := ports.Reserve()
		if err != nil {
			return nil, err
		}
		s.ports = append(s.ports, port)
		addresses = append(addresses, port.Address())
	}
	return addresses, nil
}

// connect builds the root client for an address.
func (s *Server) connect(hostPort string) error {
	s.address = "http://" + hostPort
	if s.transport.TLSClientConfig != nil {
		s.address = "https://" + hostPort
	}

	client, err := newClient(s.address, "", s.transport)
	if err != nil {
		return err
	}
	s.client = client
	return nil
}

// setRootToken makes the client use the token.
func (s *Server) setRootToken(token string) {
	s.mu.Lock()
	s.rootToken = token
	s.mu.Unlock()
	s.client.SetToken(token)
}

// waitFor polls ready until it succeeds, Vault exits or the context ends.
func (s *Server) waitFor(ctx context.Context, what string, ready func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, WaitLimit)
	defer cancel()

	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()

	p := s.current()
	for {
		err := ready(ctx)
		if err == nil {
			return nil
		}

		select {
		case <-p.exited:
			return fmt.Errorf("vault ended before it was %s; the end of its log %s:\n%s", what, s.LogPath(), logTail(s.LogPath()))
		case <-ctx.Done():
			return fmt.Errorf("vault was not %s in time (%w): %w; see its log %s", what, ctx.Err(), err, s.LogPath())
		case <-tick.C:
		}
	}
}

// Term returns this node's current term, or an error if the node is not active.
func (s *Server) Term(ctx context.Context) (Term, error) {
	led, err := s.client.Sys().LeaderWithContext(ctx)
	if err != nil {
		return Term{}, fmt.Errorf("ask for the leader: %w", err)
	}
	if !led.IsSelf {
		return Term{}, errors.New("this node is a standby")
	}
	return Term{Node: s, Since: led.ActiveTime}, nil
}

// active returns an error unless Vault is unsealed, is the leader and accepts the root token. The health check alone is not
// enough, because a dev server is healthy a moment before its root token exists.
func (s *Server) active(ctx context.Context) error {
	health, err := s.client.Sys().HealthWithContext(ctx)
	if err != nil {
		return fmt.Errorf("ask vault's health: %w", err)
	}
	if !health.Initialized || health.Sealed || health.Standby {
		return fmt.Errorf("vault is initialized=%t sealed=%t standby=%t", health.Initialized, health.Sealed, health.Standby)
	}
	if _, err := s.client.Auth().Token().LookupSelfWithContext(ctx); err != nil {
		return fmt.Errorf("look up the root token: %w", err)
	}

	return nil
}
