package memnet

import (
	"bytes"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"time"
)

// bufferSize is how many bytes a connection accepts before its peer reads them.
const bufferSize = 64 << 10

// A conn is one end of a connection that has buffers, as TCP does. After one end is closed, the other can still read what was sent to
// it, but its writes fail.
type conn struct {
	changed *sync.Cond // shared by both ends; its lock guards the fields of both
	peer    *conn

	received    bytes.Buffer
	closed      bool
	read, write deadline
}

type deadline struct {
	at    time.Time
	timer *time.Timer
}

func (d *deadline) passed() bool { return !d.at.IsZero() && !time.Now().Before(d.at) }

// Pipe is like net.Pipe, but with buffers as in TCP.
func Pipe() (net.Conn, net.Conn) {
	changed := sync.NewCond(new(sync.Mutex))
	near := &conn{changed: changed}
	far := &conn{changed: changed}
	near.peer = far
	far.peer = near
	return near, far
}

// Read implements net.Conn.
func (c *conn) Read(p []byte) (int, error) {
	c.changed.L.Lock()
	defer c.changed.L.Unlock()

	for ; ; c.changed.Wait() {
		switch {
		case c.closed:
			return 0, net.ErrClosed
		case c.read.passed():
			return 0, os.ErrDeadlineExceeded
		case c.received.Len() > 0:
			c.changed.Broadcast()
			return c.received.Read(p)
		case c.peer.closed:
			return 0, io.EOF
		}
	}
}

// Write implements net.Conn.
func (c *conn) Write(p []byte) (n int, err error) {
	c.changed.L.Lock()
	defer c.changed.L.Unlock()

	for ; ; c.changed.Wait() {
		switch {
		case c.closed:
			return n, net.ErrClosed
		case c.write.passed():
			return n, os.ErrDeadlineExceeded
		case c.peer.closed:
			return n, &net.OpError{Op: "write", Net: "memory", Err: syscall.EPIPE}
		}

		if room := min(bufferSize-c.peer.received.Len(), len(p)-n); room > 0 {
			c.peer.received.Write(p[n : n+room])
			n += room
			c.changed.Broadcast()
		}

		if n == len(p) {
			return n, nil
		}
	}
}

// Close implements net.Conn.
func (c *conn) Close() error {
	c.update(func() { c.closed = true })
	return c.SetDeadline(time.Time{})
}

// update calls change with the lock held, and wakes all readers and writers.
func (c *conn) update(change func()) {
	c.changed.L.Lock()
	defer c.changed.L.Unlock()
	change()
	c.changed.Broadcast()
}

func (c *conn) set(at time.Time, deadlines ...*deadline) error {
	c.update(func() {
		for _, d := range deadlines {
			if d.timer != nil {
				d.timer.Stop()
			}
			d.at = at
			if time.Until(at) > 0 {
				d.timer = time.AfterFunc(time.Until(at), func() { c.update(func() {}) })
			}
		}
	})

	return nil
}

// SetDeadline implements net.Conn.
func (c *conn) SetDeadline(at time.Time) error { return c.set(at, &c.read, &c.write) }

// SetReadDeadline implements net.Conn.
func (c *conn) SetReadDeadline(at time.Time) error { return c.set(at, &c.read) }

// SetWriteDeadline implements net.Conn.
func (c *conn) SetWriteDeadline(at time.Time) error { return c.set(at, &c.write) }

// LocalAddr implements net.Conn.
func (*conn) LocalAddr() net.Addr { return address() }

// RemoteAddr implements net.Conn.
func (*conn) RemoteAddr() net.Addr { return address() }
