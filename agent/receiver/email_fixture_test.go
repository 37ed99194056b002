package receiver_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"net/http"
	"net/textproto"
	"strings"
	"sync"
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/internal/memnet"
	"vault-plugin-secrets-oracle-financials/test/mailbox"
)

const (
	mailUser     = "vault"
	mailPassword = "canary pässword"
)

// mailServer is the in-memory network between an e-mail receiver and its server. Use it in synctest.
type mailServer struct {
	t      *testing.T
	tls    *tls.Config
	roots  *x509.CertPool
	wrap   func(net.Conn) net.Conn // optional; changes the server's end of each connection
	client *http.Client            // optional; reaches the token endpoint

	conns chan net.Conn
	close sync.Once
	inbox chan mailbox.Message
}

func newMailServer(t *testing.T) *mailServer {
	t.Helper()
	certificate, key, err := mailbox.NewCertificate()
	if err != nil {
		t.Fatal(err)
	}
	pair, err := tls.X509KeyPair(certificate, key)
	if err != nil {
		t.Fatal(err)
	}
	s := &mailServer{
		t: t, tls: &tls.Config{Certificates: []tls.Certificate{pair}}, roots: x509.NewCertPool(),
		conns: make(chan net.Conn), inbox: make(chan mailbox.Message, 100),
	}
	s.roots.AppendCertsFromPEM(certificate)
	return s
}

func (s *mailServer) Accept() (net.Conn, error) {
	if conn, open := <-s.conns; open {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (s *mailServer) Close() error {
	s.close.Do(func() { close(s.conns) })
	return nil
}

func (*mailServer) Addr() net.Addr { return &net.UnixAddr{Name: "memory"} }

// serve starts a mailbox that supports the given mode and no other.
func (s *mailServer) serve(mode config.TLSMode, options mailbox.Options) *mailbox.Server {
	var listener net.Listener = s
	switch mode {
	case config.TLSStart:
		options.StartTLS = s.tls
	case config.TLSImplicit:
		listener = tls.NewListener(s, s.tls)
	case config.TLSNone:
	}

	options.Receive = func(m mailbox.Message) { s.inbox <- m }
	server := mailbox.Serve(listener, options)
	s.t.Cleanup(server.Close)
	return server
}

// script answers one connection with implicit TLS. It sends each reply after a line of the client, and the first as the greeting.
// The text $LINE in a reply repeats the client's line. The returned function waits for the end, and returns the client's lines.
func (s *mailServer) script(replies ...string) (lines func() []string) {
	done := make(chan []string, 1)
	go func() {
		conn := textproto.NewConn(tls.Server(<-s.conns, s.tls))
		defer conn.Close()

		var heard []string
		line := ""
		for _, reply := range replies {
			_ = conn.PrintfLine("%s", strings.ReplaceAll(reply, "$LINE", line))
			line, _ = conn.ReadLine()
			heard = append(heard, line)
		}

		done <- heard
	}()

	return func() []string { return <-done }
}

// receiver returns a receiver that sends to this server.
func (s *mailServer) receiver(mode config.TLSMode, changes ...func(*config.Receiver)) receiver.Receiver {
	s.t.Helper()
	cfg := settings(s.t, config.ReceiverEmail, "localhost:587")
	cfg.TLS = mode
	for _, change := range changes {
		change(&cfg)
	}

	to := newReceiver(s.t, cfg, s.client)
	receiver.Connect(to, func(context.Context, string, string) (net.Conn, error) {
		near, far := memnet.Pipe()
		if s.wrap != nil {
			far = s.wrap(far)
		}
		s.conns <- far
		return near, nil
	}, s.roots)
	return to
}

// logIn gives a receiver the right user name and password.
func (s *mailServer) logIn(cfg *config.Receiver) {
	cfg.Username, cfg.PasswordFile = mailUser, file(s.t, mailPassword+"\n")
}

// received sends the messages to a new mailbox, each by a new receiver as after a restart, and returns what arrived.
func received(t *testing.T, messages ...receiver.Message) (all []mailbox.Message) {
	t.Helper()
	s := newMailServer(t)
	s.serve(config.TLSNone, mailbox.Options{})
	for _, m := range messages {
		if err := s.receiver(config.TLSNone).Send(t.Context(), m); err != nil {
			t.Fatal(err)
		}
		all = append(all, <-s.inbox)
	}
	return all
}

// outcome is what the queue does after a delivery.
type outcome string

const (
	delivered outcome = "delivered"
	retried   outcome = "retried"
	refused   outcome = "refused"
	partial   outcome = "partial"
)

func outcomeOf(err error) outcome {
	refusal, isRefusal := errors.AsType[*receiver.RefusedError](err)
	_, isPartial := errors.AsType[*receiver.PartialError](err)
	switch {
	case err == nil:
		return delivered
	case isPartial:
		return partial
	case isRefusal && refusal.Permanent:
		return refused
	}
	return retried
}
