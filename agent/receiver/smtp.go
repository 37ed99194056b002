package receiver

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/netip"
	"net/textproto"
	"os"
	"regexp"
	"strings"

	"github.com/wneessen/go-mail/smtp"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

// smtpServer delivers messages to one mail server. It uses the low-level smtp.Client of go-mail, because the high-level mail.Client sends
// nothing if one recipient is refused, and ignores its context once it is connected.
type smtpServer struct {
	address  string
	mode     config.TLSMode
	tls      *tls.Config
	username string
	dial     func(ctx context.Context, network, address string) (net.Conn, error)
}

func newSMTPServer(cfg config.Receiver) smtpServer {
	host, _, _ := net.SplitHostPort(cfg.SMTPServer) // an invalid address fails when it is dialled
	return smtpServer{
		address:  cfg.SMTPServer,
		mode:     cfg.TLS,
		username: cfg.Username,
		dial:     new(net.Dialer).DialContext,
		tls:      &tls.Config{ServerName: host, MinVersion: tls.VersionTLS12},
	}
}

// outgoingMail is a message with the bare addresses of its sender and recipients.
type outgoingMail struct {
	from    string
	to      []string
	content io.WriterTo // nil to test the delivery without sending a message
}

// deliver sends one message. It returns the recipients for whom the server accepted the message, and the server's replies for the refused
// recipients. After an error both lists are empty. The error is a *smtpReplyError if the server refused a step. If m has no content, deliver
// ends the session before DATA, and returns the recipients that the server accepted.
func (s smtpServer) deliver(ctx context.Context, login smtpCredential, m outgoingMail) (reached []string, refused []*smtpReplyError, err error) {
	dialCtx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	conn, err := s.dial(dialCtx, "tcp", s.address)
	if err != nil {
		return nil, nil, transportError(err)
	}
	defer func() { _ = conn.Close() }()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })() // interrupts the step that is waiting

	d := &smtpSession{smtpServer: s, smtpCredential: login, conn: newLimitedConn(conn)}
	if err := d.open(ctx); err != nil {
		return nil, nil, d.explain(ctx, err)
	}
	reached, refused, err = d.transfer(m)
	if err != nil {
		return nil, nil, d.explain(ctx, err)
	}

	d.conn.replyTimeout = quitTimeout
	_ = d.client.Quit() // the server has already taken the message
	return reached, refused, nil
}

// smtpSession is one connection to the mail server.
type smtpSession struct {
	smtpServer
	smtpCredential
	conn   *limitedConn
	client *smtp.Client
	step   smtpStep // the step in progress
}

// open greets the server, starts TLS and logs in.
func (s *smtpSession) open(ctx context.Context) (err error) {
	var conn net.Conn = s.conn
	if s.mode == config.TLSImplicit {
		s.step = stepTLS
		encrypted := tls.Client(conn, s.tls)
		if err := encrypted.HandshakeContext(ctx); err != nil {
			return err
		}
		conn = encrypted
	}

	s.step = stepGreeting
	if s.client, err = smtp.NewClient(conn, s.tls.ServerName); err != nil {
		return err
	}

	s.client.SkipSMTPUTF8(true) // the message is ASCII, and a server further on may not support the extension
	host, _ := os.Hostname()    // without a host name, greetingName uses the local IP address
	if err := s.client.Hello(greetingName(host, conn.LocalAddr())); err != nil {
		return err
	}

	if s.mode != config.TLSImplicit && s.mode != config.TLSNone {
		s.step = stepTLS
		if offered, _ := s.client.Extension("STARTTLS"); !offered {
			return &RefusedError{
				Permanent: true,
				text: "the mail server does not offer STARTTLS, so nothing was sent: " +
					"check the port in smtp_server, or set tls to none if this is a relay that needs no login",
			}
		}
		if err := s.client.StartTLS(s.tls); err != nil {
			return err
		}
	}

	return s.login()
}

// fqdnPattern matches a host name with a domain, in the syntax of RFC 5321.
var fqdnPattern = regexp.MustCompile(`^([A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?\.)+[A-Za-z]([A-Za-z0-9-]*[A-Za-z0-9])?$`)

// greetingName returns the argument of EHLO. RFC 5321 allows only a full host name or an address in brackets, and relays enforce that.
func greetingName(host string, local net.Addr) string {
	if fqdnPattern.MatchString(host) && !strings.HasPrefix(strings.ToLower(host), "localhost.") {
		return host
	}

	at, err := netip.ParseAddrPort(local.String())
	switch {
	case err != nil:
		return "[127.0.0.1]"
	case at.Addr().Is4():
		return "[" + at.Addr().String() + "]"
	}
	return "[IPv6:" + at.Addr().WithZone("").String() + "]"
}

// transfer sends the message to those recipients that the server accepts.
func (s *smtpSession) transfer(m outgoingMail) (reached []string, refused []*smtpReplyError, err error) {
	s.step = stepSender
	if err := s.client.Mail("<" + m.from + ">"); err != nil {
		return nil, nil, err
	}

	s.step = stepRecipient
	for _, to := range m.to {
		err := s.addRecipient(to)
		switch reply, answered := errors.AsType[*textproto.Error](err); {
		case err == nil:
			reached = append(reached, to)
		case answered:
			refusal := s.replyError(reply)
			refusal.recipient = to
			refused = append(refused, refusal)
		default:
			return nil, nil, err
		}
	}

	isProbe := m.content == nil
	if len(reached) == 0 || isProbe {
		return reached, refused, nil
	}

	s.step = stepMessage
	body, err := s.client.Data()
	if err != nil {
		return nil, nil, err
	}

	s.conn.replyTimeout = messageTimeout
	if _, err := m.content.WriteTo(body); err != nil {
		return nil, nil, err
	}
	return reached, refused, body.Close()
}

// addRecipient names one recipient, and returns a *textproto.Error unless the reply is 250 or 251. The library's Rcpt accepts every 25x,
// but OCI Email Delivery answers 254 for an address to which it delivers nothing.
func (s *smtpSession) addRecipient(address string) error {
	if err := s.client.Text.PrintfLine("RCPT TO:<%s>", address); err != nil {
		return err
	}
	code, text, err := s.client.Text.ReadResponse(0)
	if err != nil || code == 250 || code == 251 {
		return err
	}
	return &textproto.Error{Code: code, Msg: text}
}
