package receiver

import (
	"io"
	"net"
	"os"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// RFC 5321, section 4.5.3.2, limits the wait for each reply instead of the whole session.
const (
	// commandTimeout limits the wait for the greeting, and for the reply to a command.
	commandTimeout = 5 * time.Minute
	// messageTimeout limits the wait for the confirmation of a message. A server may scan the message first, and usually delivers it even if
	// the client has left. So each attempt that gives up too early sends another copy.
	messageTimeout = 10 * time.Minute
	// quitTimeout is short, because the reply to QUIT changes nothing.
	quitTimeout = 5 * time.Second
)

// maxReplyBytes limits what is read from a mail server during one delivery.
const maxReplyBytes = 1 << 20

// limitedConn is a connection to a mail server that limits the size of the replies, and the wait for each of them.
type limitedConn struct {
	net.Conn
	reader       io.Reader
	replyTimeout time.Duration // applies from the next write on
	deadline     time.Time
}

func newLimitedConn(conn net.Conn) *limitedConn {
	c := &limitedConn{Conn: conn, reader: io.LimitReader(conn, maxReplyBytes), replyTimeout: commandTimeout}
	c.restartTimeout() // for the greeting, which no command precedes
	return c
}

// Read does not restart the timeout, so that a server cannot keep the session open with a reply that never ends.
func (c *limitedConn) Read(p []byte) (int, error) { return c.reader.Read(p) }

// Write sends a command, or a part of the message, and starts the wait for its reply.
func (c *limitedConn) Write(p []byte) (int, error) {
	// A timeout ends the session. Otherwise the mail library would try HELO after an unanswered EHLO, and wait again.
	if time.Until(c.deadline) <= 0 {
		return 0, os.ErrDeadlineExceeded
	}

	c.restartTimeout()
	return c.Conn.Write(p)
}

func (c *limitedConn) restartTimeout() {
	c.deadline = clock.Monotonic().Add(c.replyTimeout)
	_ = c.SetDeadline(c.deadline) // fails only on a closed connection, which the next read or write reports
}
