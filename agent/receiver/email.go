package receiver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/mail"
	"slices"
	"strings"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

const (
	// deferredRetryPeriod is how long the agent retries a recipient that the server refuses temporarily, once other recipients have the
	// message. It is longer than greylisting lasts. It is limited, because later messages about the problem wait for this one.
	deferredRetryPeriod = 15 * time.Minute
	// loginPause is the time for which a refused password is not sent again. Without it, a queue of messages would lock the mail account.
	// OAuth needs no such pause: a refused token or client secret is no failed login with the account's password.
	loginPause = 15 * time.Minute
)

// email is a Receiver that sends each message to a mail server, over a connection of its own.
type email struct {
	cfg    config.Receiver
	from   *mail.Address
	to     []*mail.Address
	server smtpServer
	client *http.Client // fetches OAuth tokens from token_url

	mu                sync.Mutex                     // held during a delivery
	partialDeliveries map[string]deliveredRecipients // by message ID, for messages that reached only some recipients
	refusedPassword   secret.Value
	refusedAt         time.Time
	refusedAdvice     string
}

// deliveredRecipients records which recipients have a message, so that a retry goes only to the others.
type deliveredRecipients struct {
	firstDeliveredAt time.Time // when the first recipient got the message
	deliveredTo      []string
}

func newEmail(cfg config.Receiver, client *http.Client) (Receiver, error) {
	from, err := mail.ParseAddress(cfg.From)
	if err != nil {
		return nil, errors.New("from is not an e-mail address: correct it")
	}

	e := &email{cfg: cfg, from: from, server: newSMTPServer(cfg), client: client, partialDeliveries: map[string]deliveredRecipients{}}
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
	if err := e.sendToRemaining(ctx, m.sanitized()); err != nil {
		return fmt.Errorf("notify the receiver %s: %w", e.cfg.Name, err)
	}
	return nil
}

// Probe implements Prober. It connects, logs in and names the sender and the recipients, but sends no message. It succeeds if the server
// accepts at least one recipient.
func (e *email) Probe(ctx context.Context) error {
	e.mu.Lock()
	defer e.mu.Unlock()

	accepted, refused, err := e.deliver(ctx, outgoingMail{from: e.from.Address, to: e.recipientsExcept(nil)})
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

// deliver sends m with the receiver's credential. It returns the recipients that the server accepted, and the server's
// replies for the other recipients. The error is a *RefusedError if the server refused another step, such as the login.
func (e *email) deliver(ctx context.Context, m outgoingMail) (reached []string, refused []*smtpReplyError, err error) {
	login, err := e.credential(ctx)
	if err != nil {
		return nil, nil, err
	}

	reached, refused, err = e.server.deliver(ctx, login, m)
	if reply, is := errors.AsType[*smtpReplyError](err); is {
		if reply.step == stepLogin && reply.permanent() {
			e.refusedPassword = login.password
			e.refusedAt = clock.Monotonic()
			e.refusedAdvice = reply.advice()
		}
		return nil, nil, reply.toRefusedError()
	}
	return reached, refused, err
}

func (e *email) sendToRemaining(ctx context.Context, m Message) error {
	// Delete the records of other messages after a day. A message that a newer one has replaced is never retried, so its record would
	// otherwise stay forever.
	maps.DeleteFunc(e.partialDeliveries, func(id string, p deliveredRecipients) bool {
		return id != m.ID && time.Since(p.firstDeliveredAt) > account.Day
	})
	done := e.partialDeliveries[m.ID]
	reached, refused, err := e.deliver(ctx, outgoingMail{
		from:    e.from.Address,
		to:      e.recipientsExcept(done.deliveredTo),
		content: e.compose(m),
	})
	if err != nil {
		return err
	}

	if len(done.deliveredTo) == 0 {
		done.firstDeliveredAt = clock.Monotonic()
	}

	done.deliveredTo = append(done.deliveredTo, reached...)
	err = recipientsError(len(done.deliveredTo), refused, time.Since(done.firstDeliveredAt))
	delete(e.partialDeliveries, m.ID)
	if _, retried := errors.AsType[*RefusedError](err); retried && len(done.deliveredTo) > 0 {
		e.partialDeliveries[m.ID] = done
	}
	return err
}

// credential returns a new token, the password, or the zero value if the receiver has no login.
func (e *email) credential(ctx context.Context) (login smtpCredential, err error) {
	switch {
	case e.cfg.TokenURL != "":
		login.token, err = fetchToken(ctx, e.client, e.cfg)
	case e.cfg.PasswordFile != "":
		login.password, err = e.passwordUnlessRefused()
	}
	return login, err
}

// passwordUnlessRefused returns the content of password_file, unless the server has refused it within loginPause.
func (e *email) passwordUnlessRefused() (secret.Value, error) {
	password, err := readSecretLine(e.cfg.PasswordFile, "password")
	switch {
	case err != nil:
		return secret.Value{}, err
	case password.Equal(e.refusedPassword) && time.Since(e.refusedAt) < loginPause:
		return secret.Value{}, fmt.Errorf("the mail server refused this password less than %.0f minutes ago, so it was not sent again: %s",
			loginPause.Minutes(), e.refusedAdvice)
	}
	return password, nil
}

// recipientsError returns the error for a delivery in which the server refused recipients, or nil if it refused none. The argument reached
// is the number of recipients that have the message, and waited is the time since the first of them got it.
func recipientsError(reached int, refused []*smtpReplyError, waited time.Duration) error {
	if len(refused) == 0 {
		return nil
	}

	var names []string
	var advice string
	deferred := false
	for _, reply := range refused {
		names = append(names, fmt.Sprintf("%s (%s)", reply.recipient, reply.codeAndText()))
		advice = cmp.Or(advice, reply.enhancedCodeAdvice())
		deferred = deferred || !reply.permanent()
	}
	text := fmt.Sprintf("the mail server accepted %d of %d recipients, but not %s: ", reached, reached+len(refused), strings.Join(names, ", "))

	if deferred && (reached == 0 || waited < deferredRetryPeriod) {
		return &RefusedError{RecipientsDeferred: true, text: text + cmp.Or(advice, "the agent tries again by itself; if this lasts, "+askAdministrator)}
	}
	text += cmp.Or(advice, "correct the addresses in to, or have the server accept them")
	if reached == 0 {
		return &RefusedError{Permanent: true, text: text}
	}
	return &PartialError{text}
}
