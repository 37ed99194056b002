package proxy

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"html"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/proxy/message"
	"vault-plugin-secrets-oracle-financials/internal/evidence"
	"vault-plugin-secrets-oracle-financials/internal/netfail"
	"vault-plugin-secrets-oracle-financials/internal/netproxy"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// errBroken stops http.Transport from repeating a request after a reused connection broke.
var errBroken = errors.New("the server closed it")

// NewTransport returns the transport for requests to the pod. If roots is nil, the transport trusts the system's CA certificates.
func NewTransport(roots *x509.CertPool) *http.Transport {
	// Avoid HTTP/2: all requests would share one connection, and would hang together if a firewall dropped it.
	var http1 http.Protocols
	http1.SetHTTP1(true)
	return &http.Transport{
		Protocols: &http1,
		// After a broken connection, http.Transport retries a GET or any request with an Idempotency-Key. No setting disables these
		// retries. But the transport calls Proxy before each attempt, so an error here stops the second attempt.
		Proxy: func(r *http.Request) (*url.URL, error) {
			if x := exchangeOf(r); x != nil {
				x.transportTries++
				if x.transportTries > 1 {
					return nil, errBroken
				}
			}
			return http.ProxyFromEnvironment(r)
		},
		OnProxyConnectResponse: netproxy.CheckConnect,
		// Close idle connections before the pod's Apache server does (by default after 5 seconds). A request on a connection that the
		// server has closed would fail, because the proxy does not retry.
		IdleConnTimeout:     4 * time.Second,
		MaxIdleConnsPerHost: maxWaiting, // with the default of 2, most parallel requests would need a new TLS handshake
		// There is no ResponseHeaderTimeout, because a report may take any time. The dialer's TCP keep-alives detect a dead peer.
		DialContext:         (&net.Dialer{Timeout: 30 * time.Second}).DialContext,
		TLSHandshakeTimeout: 10 * time.Second,
		TLSClientConfig: &tls.Config{
			MinVersion:         tls.VersionTLS12,
			RootCAs:            roots,
			ClientSessionCache: tls.NewLRUClientSessionCache(1),
		},
		DisableCompression:     true,    // otherwise the transport adds Accept-Encoding and decompresses the response
		MaxResponseHeaderBytes: 1 << 20, // the default is 10 MiB
	}
}

// A bodyAddingTransport is the last RoundTripper before the network. Package client has already set the Authorization header. This one
// adds the request body, and edits any SOAP login in the body to match that header.
type bodyAddingTransport struct{ transport *http.Transport }

// RoundTrip implements http.RoundTripper. It changes r, which is a copy for this attempt.
func (t bodyAddingTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	x := exchangeOf(r)
	if x == nil {
		return t.transport.RoundTrip(r)
	}

	username, password, _ := r.BasicAuth()
	login := message.Login{Username: username, Password: secret.New(password)}
	response, err := x.send(t.transport, r, login)
	if err != nil {
		return nil, err
	}
	if soap := x.body.soap; soap != nil && soap.BodyLogin && password != "" && (soap.NeedsPassword || response.StatusCode >= http.StatusBadRequest) {
		x.responseHasPassword = strings.Contains(html.UnescapeString(string(peekText(response))), password)
	}

	return response, nil
}

// factsForJudgingLogin returns the facts about the request that package client needs to judge from the response whether Oracle accepted the login.
func (x *exchange) factsForJudgingLogin() *evidence.Sender {
	return &evidence.Sender{BodyLogin: x.body.soap != nil && x.body.soap.BodyLogin, Decompress: decompress}
}

func decompress(header http.Header, body io.Reader) (io.Reader, error) {
	coding, known := message.CodingOf(header)
	if !known {
		return nil, errUnknownCoding
	}
	return coding.Decode(body)
}

// explainTransportError returns an error that says why the pod did not answer, and what to do.
func explainTransportError(server string, err error) error {
	switch netfail.CauseOf(err) {
	case netfail.Cancelled:
		return err // the program closed its connection
	case netfail.Certificate:
		certificate, _ := errors.AsType[*tls.CertificateVerificationError](err)
		return fmt.Errorf("the certificate of %s is not trusted (%w): name the file with its CA in server_ca_cert, or with --server-ca-cert",
			server, certificate.Err)
	case netfail.Proxy:
		return fmt.Errorf("%s cannot be reached, because %w", server, netproxy.Explain(err))
	case netfail.Lookup:
		return fmt.Errorf("the name of %s cannot be resolved (%w): check the integration's server_url, and check the name server of this machine", server, err)
	case netfail.Timeout:
		return fmt.Errorf("%s did not respond in time (%w): check the firewall, and check whether Oracle is in maintenance", server, err)
	case netfail.Dial:
		return fmt.Errorf("%s cannot be reached (%w): check the firewall, and check whether Oracle is in maintenance", server, err)
	case netfail.PlainHTTP, netfail.Other:
	}

	return fmt.Errorf("the connection to %s ended before a response arrived (%w): "+
		"Oracle may have processed the request, so check that before you send it again", server, err)
}
