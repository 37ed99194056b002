package receiver

import (
	"context"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"net/textproto"
	"strconv"
	"strings"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/internal/secret"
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

// askAdministrator is the advice for a reply whose cause the agent does not know.
const askAdministrator = "show this answer to the administrator of the mail server"

// advice returns what the operator should do if the server refuses the step permanently.
func (s step) advice() string {
	switch s {
	case stepLogin:
		return "check username and the content of password_file, and that this user may send by SMTP"
	case stepSender:
		return "check that from is an address that the agent may use, and whether the server requires TLS, or username and password_file"
	default:
		return askAdministrator
	}
}

// replyError is a reply with which a mail server refused a step.
type replyError struct {
	step      step
	recipient string // set for stepRecipient
	code      int
	text      string // empty if it cannot be quoted
}

func (e *replyError) Error() string {
	return fmt.Sprintf("the mail server refused %s (%s)", e.step, e.quote())
}

func (e *replyError) quote() string { return strings.TrimSpace(strconv.Itoa(e.code) + " " + e.text) }

// permanent reports whether a retry would get the same reply. Only 4xx is temporary; a 2xx or 3xx that does not fit the step is not.
func (e *replyError) permanent() bool { return e.code/100 != 4 }

// refusal returns the reply as a *Refused with advice.
func (e *replyError) refusal() *Refused {
	if e.permanent() {
		return &Refused{Permanent: true, text: e.Error() + ": " + e.step.advice()}
	}
	return &Refused{text: e.Error() + ": the agent tries again by itself"}
}

// replyError converts a reply to the current step. It drops the reply's text if that repeats the password in a form that was sent.
func (d *dialogue) replyError(reply *textproto.Error) *replyError {
	var secrets []secret.Value
	if password := d.password.Reveal(); password != "" {
		encode := func(text string) string { return base64.RawStdEncoding.EncodeToString([]byte(text)) }
		for _, form := range []string{password, encode(password), encode("\x00" + d.username + "\x00" + password)} {
			secrets = append(secrets, secret.New(strings.ToLower(form)))
		}
	}
	text := quotable(reply.Msg, secrets)
	if d.step == stepLogin && reply.Code < 530 && reply.Code >= 500 { // a syntax error may quote a part of the command
		text = ""
	}
	return &replyError{step: d.step, code: reply.Code, text: text}
}

// explain converts the error of the current step to one that is safe to show and says what to do.
func (d *dialogue) explain(ctx context.Context, err error) error {
	var (
		refused *Refused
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
		return errors.New("the answer is not SMTP: check the host and port in smtp_server")
	case d.step == stepTLS, d.step == stepGreeting && isAlert(err):
		return errHandshake
	case d.step != stepMessage:
		return fmt.Errorf("the connection ended before the mail server had accepted %s; the agent tries again by itself", d.step)
	}
	return transportError(err)
}
