// Package netfail says why a request got no response. Its callers turn the cause into advice.
//
// A cause is no proof that a request was sent, or that it was not: a timeout, for example, can come before or after. Code that counts logins
// must watch the connection.
package netfail

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/netproxy"
)

// Cause is why a request got no response.
type Cause int

// The causes. If several apply, CauseOf returns the first.
const (
	Cancelled   Cause = iota // the caller's context was cancelled
	Proxy                    // the network proxy or its setting is at fault; netproxy.Explain says how
	Lookup                   // the host's name was not resolved
	Timeout                  // the connection or the response did not come in time
	Certificate              // the server's certificate was rejected
	PlainHTTP                // the address begins with https, but the server uses http
	Dial                     // no connection was made
	Other                    // the connection broke, or TLS failed in another way
)

// CauseOf classifies the error of a transport or a connection.
func CauseOf(err error) Cause {
	operation, isOperation := errors.AsType[*net.OpError](err)
	switch {
	case errors.Is(err, context.Canceled):
		return Cancelled
	case netproxy.Explain(err) != nil:
		return Proxy
	case errors.As(err, new(*net.DNSError)):
		return Lookup
	case IsTimeout(err):
		return Timeout
	case errors.As(err, new(*tls.CertificateVerificationError)):
		return Certificate
	case errors.Is(err, http.ErrSchemeMismatch):
		return PlainHTTP
	case isOperation && operation.Op == "dial":
		return Dial
	}

	return Other
}

// IsTimeout reports whether time ran out at any step, including the lookup of the host's name.
func IsTimeout(err error) bool {
	network, isNetwork := errors.AsType[net.Error](err)
	return errors.Is(err, context.DeadlineExceeded) || (isNetwork && network.Timeout())
}

// IsTLS reports whether TLS failed, over the protocol or a certificate. crypto/tls exports few error types, but all its messages, including
// server alerts, start with "tls: ".
func IsTLS(err error) bool {
	if errors.Is(err, http.ErrSchemeMismatch) {
		return true
	}
	for ; err != nil; err = errors.Unwrap(err) {
		if strings.HasPrefix(err.Error(), "tls: ") {
			return true
		}
	}
	return false
}
