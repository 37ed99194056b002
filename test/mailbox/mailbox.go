// Package mailbox is an SMTP server for tests and for the tutorial. It hands each message to a function, and forwards nothing.
package mailbox

import (
	"crypto/tls"
	"io"
	"log"
	"net"
	"sync"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"
)

// maxMessageBytes is far more than any notification needs.
const maxMessageBytes = 1 << 20

// Options configures a Server. Only Receive is required.
type Options struct {
	// Receive is called with each message before the client learns that it was accepted. Calls never overlap.
	Receive func(Message)
	// StartTLS makes the server offer STARTTLS. For implicit TLS, pass a listener from tls.NewListener to Serve instead.
	StartTLS *tls.Config
	// Username and Password are the login that the server requires, if Username is set. The server also accepts it without TLS, so that
	// a test can notice a client that sends it that way.
	Username, Password string
	// Refuse returns the SMTP code with which a recipient is refused, or 0 to accept the recipient.
	Refuse func(recipient string) (code int)
}

// Server is a running SMTP server.
type Server struct {
	options  Options
	listener net.Listener
	smtp     *smtp.Server
	stopped  chan struct{}

	mu     sync.Mutex // serializes the calls of options.Receive, and guards logins
	logins int
}

// Serve starts a server on listener. The caller must call Close.
func Serve(listener net.Listener, options Options) *Server {
	s := &Server{options: options, listener: listener, stopped: make(chan struct{})}
	s.smtp = smtp.NewServer(smtp.BackendFunc(func(conn *smtp.Conn) (smtp.Session, error) {
		return &session{server: s, conn: conn}, nil
	}))
	s.smtp.Domain = "localhost"
	s.smtp.TLSConfig = options.StartTLS
	s.smtp.AllowInsecureAuth = true
	s.smtp.MaxMessageBytes = maxMessageBytes
	s.smtp.ErrorLog = log.New(io.Discard, "", 0) // it would log each failed handshake
	go func() {
		defer close(s.stopped)
		_ = s.smtp.Serve(listener) // it fails only when the listener is closed
	}()

	return s
}

// Logins returns how many times a client has sent a password, right or wrong.
func (s *Server) Logins() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.logins
}

// Close closes the listener and all connections.
func (s *Server) Close() {
	_ = s.listener.Close() // s.smtp does not know the listener until its goroutine has started
	<-s.stopped
	_ = s.smtp.Close()
}

// session is the dialogue with one client.
type session struct {
	server   *Server
	conn     *smtp.Conn
	loggedIn bool
	from     string
	to       []string
}

func (s *session) AuthMechanisms() []string {
	if s.server.options.Username == "" {
		return nil
	}
	return []string{sasl.Plain}
}

func (s *session) Auth(string) (sasl.Server, error) {
	return sasl.NewPlainServer(func(_, username, password string) error {
		s.server.mu.Lock()
		defer s.server.mu.Unlock()
		s.server.logins++
		s.loggedIn = username == s.server.options.Username && password == s.server.options.Password
		if !s.loggedIn {
			return smtp.ErrAuthFailed
		}
		return nil
	}), nil
}

func (s *session) Mail(from string, _ *smtp.MailOptions) error {
	if s.server.options.Username != "" && !s.loggedIn {
		return &smtp.SMTPError{Code: 530, Message: "Authentication required"}
	}
	s.from = from
	return nil
}

func (s *session) Rcpt(to string, _ *smtp.RcptOptions) error {
	if refuse := s.server.options.Refuse; refuse != nil {
		if code := refuse(to); code != 0 {
			return &smtp.SMTPError{Code: code, Message: "Mailbox unavailable"}
		}
	}
	s.to = append(s.to, to)
	return nil
}

func (s *session) Data(r io.Reader) error {
	m, err := parse(r)
	if err != nil {
		return err
	}

	m.From = s.from
	m.To = s.to
	_, m.TLS = s.conn.TLSConnectionState()
	s.server.mu.Lock()
	defer s.server.mu.Unlock()

	s.server.options.Receive(m)
	return nil
}

func (s *session) Reset() {
	s.from = ""
	s.to = nil
}

func (*session) Logout() error { return nil }
