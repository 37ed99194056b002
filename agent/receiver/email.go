package receiver

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/mail"
	"slices"
	"strings"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

const (
	// deferredFor is how long a recipient that the server defers is retried once others have the message. It outlasts greylisting. It
	// is limited, because the problem's reminders and its end wait for this message.
	deferredFor = 15 * time.Minute
	// loginPause is the time for which a refused password is not sent again. Without it, a queue of messages would lock the mail account.
	loginPause = 15 * time.Minute
)

// email is a Receiver that sends each message to a mail server, over a connection of its own.
type email struct {
	cfg    config.Receiver
	from   *mail.Address
	to     []*mail.Address
	server smtpServer

	mu              sync.Mutex          // held during a delivery
	unfinished      map[string]progress // messages that only some recipients have, by ID
	refusedPassword secret.Value
	refusedAt       time.Time
}

// progress records which recipients have a message, so that a retry goes only to the others.
type progress struct {
	since   time.Time // when the first recipient got the message
	reached []string
}

func newEmail(cfg config.Receiver) (Receiver, error) {
	from, err := mail.ParseAddress(cfg.From)
	if err != nil {
		return nil, errors.New("from is not an e-mail address: correct it")
	}
	e := &email{cfg: cfg, from: from, server: newSMTPServer(cfg), unfinished: map[string]progress{}}
	for _, text := range cfg.To {
		to, err := mail.ParseAddress(text)
		if err != nil {
			return nil, errors.New("an entry of to is not an e-mail address: correct it")
		}
		e.to = append(e.to, to)
	}
	return e, nil
}

// Send implements Receiver.
func (e *email) Send(ctx context.Context, m Message) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if err := e.send(ctx, m.sanitized()); err != nil {
		return fmt.Errorf("notify the receiver %s: %w", e.cfg.Name, err)
	}
	return nil
}

// Probe implements Prober. It goes through a delivery as far as the recipients, and passes if the server accepts one of them.
func (e *email) Probe(ctx context.Context) error {
	e.mu.Lock()
	defer e.mu.Unlock()

	accepted, refused, err := e.deliver(ctx, envelope{from: e.from.Address, to: e.recipientsExcept(nil)})
	if err == nil && len(accepted) == 0 {
		err = recipientsError(0, refused, 0)
	}
	if err != nil {
		return fmt.Errorf("test the receiver %s: %w", e.cfg.Name, err)
	}
	return nil
}

// recipientsExcept returns the bare addresses of the recipients that are not in reached.
func (e *email) recipientsExcept(reached []string) []string {
	var addresses []string
	for _, to := range e.to {
		if !slices.Contains(reached, to.Address) {
			addresses = append(addresses, to.Address)
		}
	}
	return addresses
}

// deliver is like smtpServer.deliver, with the receiver's password. It returns a *Refused if the server refused a step.
func (e *email) deliver(ctx context.Context, m envelope) (reached []string, refused []*replyError, err error) {
	password, err := e.password()
	if err != nil {
		return nil, nil, err
	}
	reached, refused, err = e.server.deliver(ctx, password, m)
	if reply, is := errors.AsType[*replyError](err); is {
		if reply.step == stepLogin && reply.permanent() {
			e.refusedPassword = password
			e.refusedAt = time.Now()
		}
		return nil, nil, reply.refusal()
	}
	return reached, refused, err
}

func (e *email) send(ctx context.Context, m Message) error {
	// A message that a newer one has replaced is never retried, so nothing else would delete its record.
	maps.DeleteFunc(e.unfinished, func(id string, p progress) bool { return id != m.ID && time.Since(p.since) > account.Day })
	done := e.unfinished[m.ID]
	reached, refused, err := e.deliver(ctx, envelope{from: e.from.Address, to: e.recipientsExcept(done.reached), content: e.compose(m)})
	if err != nil {
		return err
	}
	if len(done.reached) == 0 {
		done.since = time.Now()
	}
	done.reached = append(done.reached, reached...)
	err = recipientsError(len(done.reached), refused, time.Since(done.since))
	delete(e.unfinished, m.ID)
	if _, retried := errors.AsType[*Refused](err); retried && len(done.reached) > 0 {
		e.unfinished[m.ID] = done
	}
	return err
}

// password returns the content of password_file, or the zero value if the receiver has no login.
func (e *email) password() (secret.Value, error) {
	if e.cfg.PasswordFile == "" {
		return secret.Value{}, nil
	}
	password, err := config.ReadSecret(e.cfg.PasswordFile)
	switch {
	case err != nil:
		return secret.Value{}, err
	case strings.ContainsAny(password.Reveal(), "\r\n\x00"):
		return secret.Value{}, fmt.Errorf("%s is not one line of text: write only the password into it", e.cfg.PasswordFile)
	case password.Equal(e.refusedPassword) && time.Since(e.refusedAt) < loginPause:
		return secret.Value{}, fmt.Errorf("the mail server refused this password less than %.0f minutes ago, so it was not sent again: "+
			"correct username or the content of password_file", loginPause.Minutes())
	}
	return password, nil
}

// recipientsError returns the result of a message that has reached some number of recipients, the first of them waited ago. It returns
// nil if no recipient was refused.
func recipientsError(reached int, refused []*replyError, waited time.Duration) error {
	if len(refused) == 0 {
		return nil
	}
	var names []string
	deferred := false
	for _, reply := range refused {
		names = append(names, fmt.Sprintf("%s (%s)", reply.recipient, reply.quote()))
		deferred = deferred || !reply.permanent()
	}
	text := fmt.Sprintf("the mail server accepted %d of %d recipients, but not %s", reached, reached+len(refused), strings.Join(names, ", "))
	const advice = ": correct the addresses in to, or have the server accept them"
	switch {
	case deferred && (reached == 0 || waited < deferredFor):
		return &Refused{Deferred: true, text: text + ": the agent tries again by itself; if this lasts, " + askAdministrator}
	case reached == 0:
		return &Refused{Permanent: true, text: text + advice}
	}
	return &PartialError{text + advice}
}
