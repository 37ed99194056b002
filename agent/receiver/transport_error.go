package receiver

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptrace"
	"strings"
	"sync/atomic"

	"vault-plugin-secrets-oracle-financials/internal/netfail"
	"vault-plugin-secrets-oracle-financials/internal/netproxy"
)

var (
	// errHandshake lists every requirement, because many servers close the connection without naming the one that they do not meet.
	errHandshake = errors.New("TLS could not be started: check that the server offers TLS 1.3, or TLS 1.2 with an ECDHE cipher suite, " +
		"and that it requires no client certificate")
	errConnectionEnded = errors.New("the connection ended before a response arrived; the agent tries again by itself")
)

// sendHTTPRequest sends a request. Its error is safe to show and says what to do.
func sendHTTPRequest(client *http.Client, request *http.Request) (*http.Response, error) {
	ctx, explain := withHandshakeTrace(request.Context())
	response, err := client.Do(request.WithContext(ctx))
	if err != nil {
		return nil, explain(err)
	}
	return response, nil
}

// withHandshakeTrace returns a context that traces one HTTP request, and a function that explains why that request got no response. The
// function returns errHandshake if the server ended the TLS handshake, and otherwise the result of transportError.
func withHandshakeTrace(ctx context.Context) (_ context.Context, explain func(error) error) {
	var handshakeFailed atomic.Bool
	trace := &httptrace.ClientTrace{TLSHandshakeDone: func(_ tls.ConnectionState, err error) { handshakeFailed.Store(err != nil) }}

	return httptrace.WithClientTrace(ctx, trace), func(err error) error {
		explained := transportError(err)
		if errors.Is(explained, errConnectionEnded) && (handshakeFailed.Load() || isTLSAlert(err)) {
			return errHandshake
		}
		return explained
	}
}

// transportError explains why no response arrived. It does not quote err, which may contain the URL or data from the server.
func transportError(err error) error {
	switch netfail.CauseOf(err) {
	case netfail.Cancelled:
		return fmt.Errorf("the request was cancelled before a response arrived: %w", context.Canceled)
	case netfail.Proxy:
		return netproxy.Explain(err)
	case netfail.Timeout:
		return fmt.Errorf("it did not respond in time; the agent tries again by itself: %w", context.DeadlineExceeded)
	case netfail.Certificate:
		return certificateError(err, "its address")
	case netfail.Lookup:
		return errors.New("its host name cannot be resolved: check the address, and check the name server of this machine")
	case netfail.Dial:
		return errors.New("cannot connect to it: check its address, and check the firewall")
	case netfail.PlainHTTP:
		return errors.New("it uses http, but its address begins with https: correct the address")
	default:
		return fmt.Errorf("%w, so the receiver may get this notification twice", errConnectionEnded)
	}
}

// certificateError explains why a server's certificate was rejected. The argument setting tells the user where the server's host name is
// configured, such as "smtp_server".
func certificateError(err error, setting string) error {
	name, wrongName := errors.AsType[x509.HostnameError](err)
	invalid, isInvalid := errors.AsType[x509.CertificateInvalidError](err)
	switch {
	case wrongName && needsAlternativeName(name):
		return errors.New("its certificate does not list its host as a subject alternative name, and the common name does not count: " +
			"ask the server's administrator for a certificate that does")
	case wrongName:
		return fmt.Errorf("its certificate is for another host: use a subject alternative name of that certificate in %s", setting)
	case isInvalid && invalid.Reason == x509.Expired:
		return errors.New("its certificate has expired or is not valid yet: have it renewed, or correct the clock of this machine")
	case isInvalid:
		return errors.New("its certificate or that of its CA is not valid for this use: ask the server's administrator for a new one")
	}

	return errors.New("its certificate is not trusted: " +
		"add its CA to the trusted certificates of this machine, or to a file that SSL_CERT_FILE names")
}

// needsAlternativeName reports whether the host name mismatch calls for a new certificate, rather than another address. That is so if the
// certificate has no DNS name or IP address as a subject alternative name, or has the host only as its common name.
func needsAlternativeName(err x509.HostnameError) bool {
	c := err.Certificate
	return len(c.DNSNames)+len(c.IPAddresses) == 0 || strings.EqualFold(c.Subject.CommonName, err.Host)
}

// isTLSAlert reports whether the server ended TLS with an alert. In TLS 1.3, the alert about a missing client certificate follows the handshake.
func isTLSAlert(err error) bool {
	operation, is := errors.AsType[*net.OpError](err)
	return is && operation.Op == "remote error"
}
