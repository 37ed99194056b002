package proxy

import (
	"io"
	"net"
	"sync"
	"sync/atomic"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// A lingeringListener accepts connections that close in stages (RFC 9112, section 9.6). Some errors are answered before the handler runs,
// such as a wrong login of a user in the web config file. A plain close during the upload would then reset the connection before the
// program has read the answer.
type lingeringListener struct{ net.Listener }

// A halfCloser is a TCP connection or a Unix socket.
type halfCloser interface {
	net.Conn
	CloseWrite() error
}

// Accept implements net.Listener.
func (l lingeringListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if half, ok := conn.(halfCloser); ok {
		return &lingeringConn{halfCloser: half}, err
	}
	return conn, err
}

type lingeringConn struct {
	halfCloser
	readMu sync.Mutex
	closed atomic.Bool
}

// Read implements io.Reader.
func (c *lingeringConn) Read(p []byte) (n int, err error) {
	c.readMu.Lock()
	defer c.readMu.Unlock()
	if !c.closed.Load() {
		n, err = c.halfCloser.Read(p)
	}
	if c.closed.Load() {
		return 0, net.ErrClosed
	}
	return n, err
}

// Close closes the sending side. It closes the rest in the background, once the program has closed its side or has stalled.
func (c *lingeringConn) Close() error {
	if c.closed.Swap(true) {
		return net.ErrClosed
	}

	_ = c.SetDeadline(clock.Monotonic()) // interrupts Read and Write
	go func() {
		c.readMu.Lock()
		c.readMu.Unlock() //nolint:staticcheck // SA2001: this only waits for a running Read
		_, _ = io.Copy(io.Discard, readerFunc(func(p []byte) (int, error) {
			_ = c.SetReadDeadline(clock.Monotonic().Add(stallLimit))
			return c.halfCloser.Read(p)
		}))
		_ = c.halfCloser.Close()
	}()

	_ = c.CloseWrite() // fails only if the program has closed the connection
	return nil
}
