package receiver

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/textproto"
	"os"
	"regexp"
	"strconv"
	"strings"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/internal/netfail"
)

// smtpStep is a stage of an SMTP session. Its value completes the error text "the mail server refused ...".
type smtpStep string

const (
	stepGreeting  smtpStep = "the connection"
	stepTLS       smtpStep = "STARTTLS"
	stepLogin     smtpStep = "the login"
	stepSender    smtpStep = "the sender"
	stepRecipient smtpStep = "a recipient"
	stepMessage   smtpStep = "the message"
)

// smtpReplyError is a reply with which a mail server refused a step.
type smtpReplyError struct {
	step         smtpStep
	recipient    string // set for stepRecipient
	code         int
	enhancedCode string // the enhanced status code of RFC 3463, such as 5.7.139; empty if the reply has none
	text         string // the reply's text; empty if it might reveal the credential
	usesOAuth    bool   // the receiver logs in with OAuth
}

func (e *smtpReplyError) Error() string {
	return fmt.Sprintf("the mail server refused %s (%s)", e.step, e.codeAndText())
}

func (e *smtpReplyError) codeAndText() string {
	return strings.TrimSpace(strconv.Itoa(e.code) + " " + e.text)
}

// permanent reports whether a retry would get the same reply. A 4xx code and an expired token are temporary. Every other reply is
// permanent, including an unexpected 2xx or 3xx.
func (e *smtpReplyError) permanent() bool { return e.code/100 != 4 && !e.tokenExpired() }

// toRefusedError returns the reply as a *RefusedError with advice.
func (e *smtpReplyError) toRefusedError() *RefusedError {
	return &RefusedError{Permanent: e.permanent(), text: e.Error() + ": " + e.advice()}
}

var enhancedStatus = regexp.MustCompile(`^[245]\.[0-9]{1,3}\.[0-9]{1,3}\b`)

// replyError returns the error for a reply that refuses the current step. It drops the reply's text if the text contains the credential in
// any form in which it was sent.
func (s *smtpSession) replyError(reply *textproto.Error) *smtpReplyError {
	text := excerptUnlessSecret(reply.Msg, s.secretsToHide())
	if s.step == stepLogin && reply.Code < 530 && reply.Code >= 500 { // a syntax error may quote a part of the command
		text = ""
	}

	return &smtpReplyError{
		step:         s.step,
		code:         reply.Code,
		enhancedCode: enhancedStatus.FindString(reply.Msg),
		text:         text,
		usesOAuth:    !s.token.IsZero(),
	}
}

// explain converts the error of the current step to one that is safe to show and says what to do.
func (s *smtpSession) explain(ctx context.Context, err error) error {
	var (
		refused *RefusedError
		reply   *textproto.Error
		garbled textproto.ProtocolError
		notTLS  tls.RecordHeaderError
	)
	timedOut := errors.Is(err, os.ErrDeadlineExceeded) || errors.Is(ctx.Err(), context.DeadlineExceeded)

	switch {
	case errors.As(err, &refused):
		return refused
	case errors.As(err, &reply):
		return s.replyError(reply)
	case timedOut && s.step == stepGreeting && s.mode != config.TLSImplicit:
		return fmt.Errorf("the mail server sent no greeting in time; if its port expects TLS from the start, as 465 does, "+
			"set tls to implicit: %w", context.DeadlineExceeded)
	case timedOut && s.step == stepMessage:
		return fmt.Errorf("the mail server did not confirm the message in time, but may deliver it, so a retry may send a copy: "+
			"ask the server's administrator why it is slow: %w", context.DeadlineExceeded)
	case timedOut:
		return transportError(context.DeadlineExceeded)
	case ctx.Err() != nil:
		return transportError(ctx.Err())
	case errors.As(err, &notTLS) && s.mode == config.TLSImplicit:
		return errors.New("the mail server does not use TLS from the start on this port: set tls to starttls, or correct the port in smtp_server")
	case netfail.CauseOf(err) == netfail.Certificate:
		return certificateError(err, "smtp_server")
	case errors.As(err, &garbled):
		return errors.New("the response is not SMTP: check the host and port in smtp_server")
	case s.step == stepTLS, s.step == stepGreeting && isTLSAlert(err):
		return errHandshake
	case s.step != stepMessage:
		return fmt.Errorf("the connection ended before the mail server had accepted %s; the agent tries again by itself", s.step)
	}

	// The connection failed while the message was being sent, so the server may already have it. Only at this step is transportError's
	// warning about a duplicate true.
	return transportError(err)
}
