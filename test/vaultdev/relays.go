package vaultdev

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"runtime"
	"sync"
)

// relays forward the connections between the nodes of a cluster. Each node advertises its relay's address as its own. All
// connections come from the loopback address, so only the kernel knows which node has opened one.
type relays struct {
	ctx context.Context
	end context.CancelFunc

	mu        sync.Mutex
	ends      []*relay
	connected map[*connection]bool
	off       *Server // the node that is cut off, or nil
	closed    bool
	carriers  sync.WaitGroup
}

// relay forwards connections to one node.
type relay struct {
	node     *Server
	target   string
	listener net.Listener
}

// connection is one forwarded connection.
type connection struct {
	from *Server // nil if unknown
	to   *Server
	near net.Conn
	far  net.Conn
}

func newRelays() *relays {
	w := &relays{connected: map[*connection]bool{}}
	w.ctx, w.end = context.WithCancel(context.Background())
	return w
}

// open starts a relay to a node's cluster address, and returns the relay's address.
func (w *relays) open(ctx context.Context, node *Server, target string) (address string, err error) {
	var config net.ListenConfig
	listener, err := config.Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return "", fmt.Errorf("start a relay: %w", err)
	}

	end := &relay{node: node, target: target, listener: listener}
	w.mu.Lock()
	w.ends = append(w.ends, end)
	w.mu.Unlock()
	w.carriers.Go(func() { w.accept(end) })
	return listener.Addr().String(), nil
}

func (w *relays) accept(end *relay) {
	for {
		near, err := end.listener.Accept()
		if err != nil {
			return
		}
		w.carriers.Go(func() { w.carry(end, near) })
	}
}

// carry copies data in both directions, until one side or a partition closes the connection.
func (w *relays) carry(end *relay, near net.Conn) {
	defer near.Close() //nolint:errcheck // the other side knows already

	from := w.opener(near)
	var dialer net.Dialer
	far, err := dialer.DialContext(w.ctx, "tcp", end.target)
	if err != nil {
		return // the node is down, so the caller sees a closed connection
	}
	defer far.Close() //nolint:errcheck // the other side knows already

	c := &connection{from: from, to: end.node, near: near, far: far}
	if !w.admit(c) {
		return
	}
	defer w.forget(c)

	var back sync.WaitGroup
	back.Go(func() {
		_, _ = io.Copy(near, far)
		_ = near.Close()
	})
	_, _ = io.Copy(far, near)
	_ = far.Close()
	back.Wait()
}

// opener returns the node that opened a connection, or nil.
func (w *relays) opener(near net.Conn) *Server {
	w.mu.Lock()
	var nodes []*Server
	for _, end := range w.ends {
		nodes = append(nodes, end.node)
	}

	w.mu.Unlock()
	inode := peerInode(near)
	for _, node := range nodes {
		if p := node.current(); p != nil && holdsSocket(p.vault.Process.Pid, inode) {
			return node
		}
	}
	return nil
}

// admit registers a connection and reports whether it is allowed.
func (w *relays) admit(c *connection) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.closed || w.severs(c) {
		return false
	}
	w.connected[c] = true
	return true
}

func (w *relays) forget(c *connection) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.connected, c)
}

// severs reports whether a connection crosses the partition. A connection from an unknown node counts as crossing, because raft
// then opens another.
func (w *relays) severs(c *connection) bool {
	return w.off != nil && (c.from == nil || (c.from == w.off) != (c.to == w.off))
}

func (w *relays) cut(node *Server) error {
	if runtime.GOOS != "linux" {
		return errors.New("cut a node off: which node opened a connection is only known on Linux")
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	w.off = node
	for c := range w.connected {
		if w.severs(c) {
			c.sever()
		}
	}
	return nil
}

func (w *relays) reconnect() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.off = nil
}

func (w *relays) isCut(node *Server) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.off == node
}

// close closes all listeners and connections, and waits for their goroutines.
func (w *relays) close() {
	w.end()
	w.mu.Lock()
	w.closed = true
	for _, end := range w.ends {
		_ = end.listener.Close()
	}

	for c := range w.connected {
		c.sever()
	}

	w.mu.Unlock()
	w.carriers.Wait()
}

// sever closes both sides of a connection, which makes carry return.
func (c *connection) sever() {
	_ = c.near.Close()
	_ = c.far.Close()
}
