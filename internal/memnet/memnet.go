// Package memnet serves HTTP over in-memory connections, so that tests can use it in the fake time of testing/synctest.
package memnet

import (
	"context"
	"net"
	"net/http"
	"time"
)

// A Server is an HTTP server without a socket.
type Server struct {
	*Listener
	server *http.Server
}

// Serve starts a server for handler.
func Serve(handler http.Handler) *Server {
	s := &Server{Listener: Listen(), server: &http.Server{Handler: handler, ReadHeaderTimeout: time.Minute}}
	go s.server.Serve(s.Listener) //nolint:errcheck // it ends with Close
	return s
}

// Close stops the server and closes its connections.
func (s *Server) Close() { _ = s.server.Close() }

// A Listener is a net.Listener without a socket.
type Listener struct {
	conns  chan net.Conn
	closed chan struct{}
}

// Listen returns a new Listener.
func Listen() *Listener { return &Listener{conns: make(chan net.Conn), closed: make(chan struct{})} }

// Dial opens a connection. As a transport's DialTLSContext, it makes https work without TLS.
func (l *Listener) Dial(context.Context, string, string) (net.Conn, error) {
	return l.connect(net.Pipe())
}

// DialBuffered is like Dial, but the connection has buffers as in TCP: a small write succeeds before the other end reads it.
func (l *Listener) DialBuffered(context.Context, string, string) (net.Conn, error) {
	return l.connect(Pipe())
}

func (l *Listener) connect(near, far net.Conn) (net.Conn, error) {
	select {
	case l.conns <- far:
		return near, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

// Accept implements net.Listener.
func (l *Listener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.conns:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener. It must be called only once.
func (l *Listener) Close() error {
	close(l.closed)
	return nil
}

// Addr implements net.Listener.
func (*Listener) Addr() net.Addr { return address() }

func address() net.Addr { return &net.UnixAddr{Name: "memory"} }
