package receiver

import (
	"crypto/tls"
	"net/http"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/netproxy"
)

const (
	// timeout limits one HTTP request, and the wait for a connection to a mail server. It is long, because some receivers create a ticket
	// before they answer. Timing out too early would cause a retry, and so a second ticket.
	timeout = 30 * time.Second
	// idleTimeout is short, because messages are usually too far apart to reuse a connection.
	idleTimeout = 30 * time.Second
	// idleConnections is 1, because each receiver has one sending goroutine.
	idleConnections = 1
	// maxHeader limits the size of response headers, in bytes.
	maxHeader = 64 << 10
)

// NewClient returns an HTTP client for receivers. It uses the network proxy from the environment and the system's root certificates.
func NewClient() *http.Client {
	return clientWithoutRedirects(&http.Client{Transport: &http.Transport{
		Proxy:                  http.ProxyFromEnvironment,
		OnProxyConnectResponse: netproxy.CheckConnect,
		TLSClientConfig:        &tls.Config{MinVersion: tls.VersionTLS12},
		ForceAttemptHTTP2:      true,
		MaxIdleConnsPerHost:    idleConnections,
		IdleConnTimeout:        idleTimeout,
		MaxResponseHeaderBytes: maxHeader,
	}})
}

// clientWithoutRedirects returns a copy of client with a timeout and without cookies or redirects. A redirect could leak secrets.
func clientWithoutRedirects(client *http.Client) *http.Client {
	own := *client
	own.Jar = nil
	own.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	if own.Timeout == 0 || own.Timeout > timeout {
		own.Timeout = timeout
	}
	return &own
}
