// Package listen provides TLS ports that can be closed and reopened, and their certificate.
package listen

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"sync"
	"syscall"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/memnet"
	"vault-plugin-secrets-oracle-financials/internal/ports"
)

// headerTimeout bounds the time a client may take to send a request's header.
const headerTimeout = 30 * time.Second

// anyPort is the default address: a free port on the loopback interface.
const anyPort = "127.0.0.1:0"

// A Port is a TLS port that can be closed and reopened at the same address.
type Port struct {
	// InMemory makes the port use no socket and no TLS, so that only Dial reaches it. Set it before the port opens.
	InMemory bool

	name     string // used in error messages
	identity Identity
	// handler builds the HTTP handler each time the port opens. Its argument is closed when the port goes down.
	handler func(closing <-chan struct{}) http.Handler
	// drops reports whether to close a new connection before the TLS handshake.
	drops func() bool

	mu       sync.Mutex
	address  string             // unchanged while the port is down
	reserved *ports.Reservation // reserves the port number while the port is down; nil if the caller chose the address
	closed   bool
	open     *Service         // nil while the port is down
	memory   *memnet.Listener // the latest listener of a port in memory
}

// NewPort returns a port that is initially down. An empty address selects a free port on 127.0.0.1.
func NewPort(name, address string, id Identity, drops func() bool, handler func(closing <-chan struct{}) http.Handler) *Port {
	return &Port{name: name, address: address, identity: id, drops: drops, handler: handler}
}

// Dial connects to a port in memory. It fails if the port is down or drops the connection.
func (p *Port) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.open == nil || p.drops() {
		return nil, &net.OpError{Op: "dial", Net: network, Err: syscall.ECONNREFUSED}
	}
	return p.memory.DialBuffered(ctx, network, address)
}

// HostPort returns "localhost:PORT".
func (p *Port) HostPort() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	_, number, err := net.SplitHostPort(p.address)
	if err != nil {
		return p.address
	}
	return net.JoinHostPort("localhost", number)
}

// SetDown closes or reopens the port. Closing it breaks open connections and refuses new ones.
func (p *Port) SetDown(down bool) error {
	p.mu.Lock()
	defer p.mu.Unlock()

	switch {
	case p.closed:
		return errors.New("the simulator is closed")
	case down && p.open != nil:
		p.open.Close()
		p.open = nil
	case !down && p.open == nil:
		return p.listen()
	}

	return nil
}

// IsDown reports whether the port is closed.
func (p *Port) IsDown() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.open == nil
}

// Close closes the port permanently.
func (p *Port) Close() {
	p.mu.Lock()
	p.closed = true
	open := p.open
	p.open = nil
	if p.reserved != nil {
		p.reserved.Close()
	}

	p.mu.Unlock()
	if open != nil {
		open.Close()
	}
}

// listen opens the port. The caller must hold p.mu.
func (p *Port) listen() error {
	if p.InMemory {
		p.memory = memnet.Listen()
		p.open = Serve(p.memory, p.handler)
		return nil
	}

	if p.address == "" || p.address == anyPort {
		reserved, err := ports.Reserve()
		if err != nil {
			return fmt.Errorf("open the %s's port: %w", p.name, err)
		}
		p.reserved = reserved
		p.address = reserved.Address()
	}

	listener, err := TCP(p.address)
	if err != nil {
		return fmt.Errorf("open the %s's port: %w", p.name, err)
	}

	p.address = listener.Addr().String() // if port 0 was configured, the real port is known only now
	secure := tls.NewListener(&droppingListener{Listener: listener, drops: p.drops}, p.identity.serverConfig())
	p.open = Serve(secure, p.handler)
	return nil
}

// TCP listens on address without TLS. An empty address selects a free port on 127.0.0.1.
func TCP(address string) (net.Listener, error) {
	if address == "" {
		address = anyPort
	}
	var config net.ListenConfig
	return config.Listen(context.Background(), "tcp", address)
}

// A droppingListener closes each new connection for which drops returns true.
type droppingListener struct {
	net.Listener
	drops func() bool
}

func (l *droppingListener) Accept() (net.Conn, error) {
	for {
		conn, err := l.Listener.Accept()
		if err != nil || !l.drops() {
			return conn, err
		}
		_ = conn.Close()
	}
}

// A Service is an HTTP server whose Close method waits for all of its connections.
type Service struct {
	listener  net.Listener
	server    *http.Server
	cancel    context.CancelFunc
	accepting sync.WaitGroup // the accept loop
	connected sync.WaitGroup // the open connections
}

// Serve starts a service on listener. The channel passed to handler is closed when the service closes.
func Serve(listener net.Listener, handler func(closing <-chan struct{}) http.Handler) *Service {
	closing, cancel := context.WithCancel(context.Background())
	s := &Service{listener: listener, cancel: cancel}
	s.server = &http.Server{
		Handler:           handler(closing.Done()),
		BaseContext:       func(net.Listener) context.Context { return closing },
		ConnState:         s.count,
		ReadHeaderTimeout: headerTimeout,
		ErrorLog:          log.New(io.Discard, "", 0), // faults break handshakes on purpose
	}

	s.accepting.Go(func() { _ = s.server.Serve(listener) }) // ends with ErrServerClosed
	return s
}

// Address returns the listener's address.
func (s *Service) Address() string { return s.listener.Addr().String() }

// count tracks open connections, so that Close can wait for them. Counting requests instead would race with Close. Connections are
// added only by the accept loop, so s.connected cannot grow after that loop has ended.
func (s *Service) count(_ net.Conn, state http.ConnState) {
	switch state {
	case http.StateNew:
		s.connected.Add(1)
	case http.StateClosed, http.StateHijacked:
		s.connected.Done()
	case http.StateActive, http.StateIdle:
	}
}

// Close stops the service. It closes the connections first, so that requests delayed by a fault get no response.
func (s *Service) Close() {
	_ = s.server.Close() // the connections are broken on purpose, so errors do not matter
	s.accepting.Wait()
	_ = s.server.Close() // close any connection accepted during the first call
	s.cancel()
	s.connected.Wait()
}
