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
	server *http.Server
	conns  chan net.Conn
	closed chan struct{}
}

// Serve starts a server for handler.
func Serve(handler http.Handler) *Server {
	s := &Server{server: &http.Server{Handler: handler, ReadHeaderTimeout: time.Minute}, conns: make(chan net.Conn), closed: make(chan struct{})}
	go s.server.Serve(listener{s}) //nolint:errcheck // it ends with Close
	return s
}

// Dial opens a connection. As a transport's DialTLSContext, it makes https work without TLS.
func (s *Server) Dial(context.Context, string, string) (net.Conn, error) {
	return s.connect(net.Pipe())
}

// DialBuffered is like Dial, but the connection has buffers as in TCP: a small write succeeds before the other end reads it.
func (s *Server) DialBuffered(context.Context, string, string) (net.Conn, error) {
	return s.connect(Pipe())
}

func (s *Server) connect(near, far net.Conn) (net.Conn, error) {
	select {
	case s.conns <- far:
		return near, nil
	case <-s.closed:
		return nil, net.ErrClosed
	}
}

// Close stops the server and closes its connections.
func (s *Server) Close() { _ = s.server.Close() }

type listener struct{ *Server }

func (l listener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.conns:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l listener) Close() error {
	close(l.closed)
	return nil
}

func (listener) Addr() net.Addr { return &net.UnixAddr{Name: "memory"} }
