package receiver

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/textproto"
	"regexp"
	"strconv"
	"strings"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

// step is a part of the dialogue with a mail server. Its value names what the server can refuse at that point.
type step string

const (
	stepGreeting  step = "the connection"
	stepTLS       step = "STARTTLS"
	stepLogin     step = "the login"
	stepSender    step = "the sender"
	stepRecipient step = "a recipient"
	stepMessage   step = "the message"
)

// replyError is a reply with which a mail server refused a step.
type replyError struct {
	step      step
	recipient string // set for stepRecipient
	code      int
	status    string // the enhanced status code of RFC 3463, such as 5.7.139; empty if the reply has none
	text      string // empty if it cannot be quoted
	withToken bool   // the receiver logs in with OAuth
}

func (e *replyError) Error() string {
	return fmt.Sprintf("the mail server refused %s (%s)", e.step, e.quote())
}

func (e *replyError) quote() string { return strings.TrimSpace(strconv.Itoa(e.code) + " " + e.text) }

// permanent reports whether a retry would get the same reply. A 4xx is temporary; a 2xx or 3xx that does not fit the step is not.
func (e *replyError) permanent() bool { return e.code/100 != 4 && !e.tokenExpired() }

// refusal returns the reply as a *Refused with advice.
func (e *replyError) refusal() *RefusedError {
	return &RefusedError{Permanent: e.permanent(), text: e.Error() + ": " + e.advice()}
}

var enhancedStatus = regexp.MustCompile(`^[245]\.[0-9]{1,3}\.[0-9]{1,3}\b`)

// replyError converts a reply to the current step. It drops the reply's text if that repeats the credential in a form that was sent.
func (d *dialogue) replyError(reply *textproto.Error) *replyError {
	text := quotable(reply.Msg, d.secretParts())
	if d.step == stepLogin && reply.Code < 530 && reply.Code >= 500 { // a syntax error may quote a part of the command
		text = ""
	}

	return &replyError{
		step:      d.step,
		code:      reply.Code,
		status:    enhancedStatus.FindString(reply.Msg),
		text:      text,
		withToken: !d.token.IsZero(),
	}
}

// explain converts the error of the current step to one that is safe to show and says what to do.
func (d *dialogue) explain(ctx context.Context, err error) error {
	var (
		refused *RefusedError
		reply   *textproto.Error
		garbled textproto.ProtocolError
		notTLS  tls.RecordHeaderError
		invalid *tls.CertificateVerificationError
	)

	switch {
	case errors.As(err, &refused):
		return refused
	case errors.As(err, &reply):
		return d.replyError(reply)
	case errors.Is(ctx.Err(), context.DeadlineExceeded) && d.step == stepGreeting && d.mode != config.TLSImplicit:
		return fmt.Errorf("the mail server sent no greeting in time; if its port expects TLS from the start, as 465 does, "+
			"set tls to implicit: %w", context.DeadlineExceeded)
	case ctx.Err() != nil:
		return transportError(ctx.Err())
	case errors.As(err, &notTLS) && d.mode == config.TLSImplicit:
		return errors.New("the mail server does not use TLS from the start on this port: set tls to starttls, or correct the port in smtp_server")
	case errors.As(err, &invalid):
		return certificateError(invalid, "smtp_server")
	case errors.As(err, &garbled):
		return errors.New("the response is not SMTP: check the host and port in smtp_server")
	case d.step == stepTLS, d.step == stepGreeting && isAlert(err):
		return errHandshake
	case d.step != stepMessage:
		return fmt.Errorf("the connection ended before the mail server had accepted %s; the agent tries again by itself", d.step)
	}

	// The server may already have the message, so this error can warn of a duplicate.
	return transportError(err)
}
