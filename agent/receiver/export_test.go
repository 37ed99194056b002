package receiver

import (
	"context"
	"crypto/x509"
	"net"
	"net/http"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// ResponseError exports responseError.
func ResponseError(status int, header http.Header, words, mend string, now time.Time) error {
	return responseError(status, header, words, mend, now)
}

// Signatures signs a message with the secrets in the text of a secret file.
func Signatures(file, id, seconds string, body []byte) (string, error) {
	secrets, err := signingSecrets(secret.New(file))
	if err != nil {
		return "", err
	}
	return signatures(id, seconds, body, secrets), nil
}

// Connect makes an e-mail receiver use dial, and trust only the given authorities.
func Connect(to Receiver, dial func(context.Context, string, string) (net.Conn, error), roots *x509.CertPool) {
	server := &to.(*email).server
	server.dial, server.tls.RootCAs = dial, roots
}

// GreetingName exports greetingName.
func GreetingName(host string, local net.Addr) string { return greetingName(host, local) }

// OneLine exports oneLine.
func OneLine(text string, limit int) string { return oneLine(text, limit) }

// Sanitized exports Message.sanitized.
func Sanitized(m Message) Message { return m.sanitized() }

// QuotedID exports percentEncodeID.
func QuotedID(id string) string { return percentEncodeID(id) }

// Unexported constants, for tests.
const (
	MaxRetryAfter = maxRetryAfter
	RefreshEvery  = refreshEvery
	FiresFor      = alertLifetime
	DeferredFor   = deferredRetryPeriod
	LoginPause    = loginPause
	Timeout       = timeout
)

// Kinds lists every kind.
func Kinds() []MessageKind { return []MessageKind{Trouble, Reminder, Expiry, Resolved, Roles, Test} }
