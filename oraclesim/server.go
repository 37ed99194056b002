package oraclesim

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim/control"
	"vault-plugin-secrets-oracle-financials/oraclesim/domain"
	"vault-plugin-secrets-oracle-financials/oraclesim/listen"
	"vault-plugin-secrets-oracle-financials/oraclesim/pod"
	"vault-plugin-secrets-oracle-financials/oraclesim/switches"
	"vault-plugin-secrets-oracle-financials/oraclesim/users"
)

// Config configures a simulator. The zero value starts a default pod on free ports, without users.
type Config struct {
	// Listen is the pod's address. The default is a free port on 127.0.0.1.
	Listen string
	// Control is the control port's address. It must be a loopback address, because the port sets passwords without authentication.
	// The default is a free port on 127.0.0.1.
	Control string
	// InMemory serves the pod and an identity domain without sockets, so that they work in the fake time of testing/synctest. There
	// is no TLS and no control port, and clients must connect with Server.Dialer.
	InMemory bool
	// Now is the time source of the pod's clock. AdvanceClock adds an offset to its result. The default is time.Now.
	Now func() time.Time
	// Switches selects how the simulator behaves where the behaviour of a real pod is unknown.
	Switches switches.Switches
	// Users lists the initial users.
	Users []users.User
	// Domain enables the identity domain.
	Domain bool
	// DomainListen is the domain's address. The default is a free port on 127.0.0.1.
	DomainListen string
	// Clients lists the domain's initial clients.
	Clients []domain.Client
	// Applications lists the domain's initial applications.
	Applications []domain.Application
}

// Server is a pod with its control port.
type Server struct {
	pod     *pod.Pod
	control *listen.Service // nil in memory
}

// Start creates a pod and serves it until Close is called.
//
//nolint:contextcheck,nolintlint // the server belongs to no request; the first linter reads this line itself
func Start(c Config) (*Server, error) {
	pod, err := pod.New(c.Now, c.Switches)
	if err != nil {
		return nil, err
	}
	for _, u := range c.Users {
		if err := pod.AddUser(u); err != nil {
			return nil, err
		}
	}

	for _, c := range c.Clients {
		if err := pod.Domain.AddClient(c); err != nil {
			return nil, err
		}
	}

	for _, a := range c.Applications {
		if err := pod.Domain.AddApplication(a); err != nil {
			return nil, err
		}
	}

	s := &Server{pod: pod}
	if err := s.open(c); err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

func (s *Server) open(c Config) error {
	if c.InMemory {
		return s.pod.OpenInMemory()
	}
	if err := s.pod.Open(c.Listen); err != nil {
		return err
	}

	if c.Domain {
		if err := s.pod.OpenDomain(c.DomainListen); err != nil {
			return err
		}
	}
	return s.startControl(c.Control)
}

// Pod returns the simulated pod.
func (s *Server) Pod() *pod.Pod { return s.pod }

// Dialer returns what a client must use as its transport's DialTLSContext. It is nil unless the server is in memory.
func (s *Server) Dialer() func(ctx context.Context, network, address string) (net.Conn, error) {
	if s.control != nil {
		return nil
	}
	return s.pod.Dial
}

// HostPort returns "localhost:PORT".
func (s *Server) HostPort() string { return s.pod.HostPort() }

// URL returns "https://localhost:PORT", without a trailing slash.
func (s *Server) URL() string { return s.pod.URL() }

// DomainURL returns the URL of the identity domain, or "" if there is none.
func (s *Server) DomainURL() string { return s.pod.DomainURL() }

// ControlURL returns the URL of the control port, without a trailing slash.
func (s *Server) ControlURL() string { return "http://" + s.control.Address() }

// CACertPEM returns the CA certificate that clients of the pod and the domain must trust. Each Server has its own CA.
func (s *Server) CACertPEM() []byte { return s.pod.CACertPEM() }

// Close closes all ports, breaks open connections, and waits until no request is being served.
func (s *Server) Close() {
	s.pod.Close()
	if s.control != nil {
		s.control.Close()
	}
}

func (s *Server) startControl(address string) error {
	listener, err := listen.TCP(address)
	if err != nil {
		return fmt.Errorf("open the control port: %w", err)
	}
	if tcp, ok := listener.Addr().(*net.TCPAddr); !ok || !tcp.IP.IsLoopback() {
		_ = listener.Close()
		return fmt.Errorf("control address %q is not on the loopback interface: use 127.0.0.1", address)
	}
	s.control = listen.Serve(listener, func(<-chan struct{}) http.Handler { return control.New(s.pod) })
	return nil
}
