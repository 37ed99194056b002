package podtest

import (
	"context"
	"crypto/tls"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/netproxy"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
)

const (
	requestTimeout = 30 * time.Second // for one request
	maxAnswer      = 4 << 20          // bytes of a body; the largest is one page of key columns
)

// Media types to ask for.
const (
	acceptJSON = "application/json"
	acceptADF  = "application/json, application/vnd.oracle.adf.resourcecollection+json, application/vnd.oracle.adf.error+json"
)

// credential is a name with a secret or a token.
type credential struct {
	username      string
	secret        secret.Value
	token         secret.Value
	ends          time.Time // the token's own expiry claim, or zero
	tokenOnly     bool      // the token is used because no password was given
	isOAuthClient bool      // an OAuth client, whose name and secret are form-encoded (RFC 6749, 2.3.1)
}

// isLogin reports whether a server may count a request with this credential against an account. A token that replaces the
// password counts as a login, because it is unknown whether a pod counts refused tokens.
func (c credential) isLogin() bool { return c.username != "" && (c.token.IsZero() || c.tokenOnly) }

func (c credential) header() string {
	switch {
	case !c.token.IsZero():
		return "Bearer " + c.token.Reveal()
	case c.isLogin():
		name := c.username
		word := c.secret.Reveal()
		if c.isOAuthClient {
			name = url.QueryEscape(name)
			word = url.QueryEscape(word)
		}
		return "Basic " + base64.StdEncoding.EncodeToString([]byte(name+":"+word))
	}

	return ""
}

// question is one request: a GET, or the POST of a form or of JSON.
type question struct {
	base, path string
	accept     string
	form       url.Values
	json       string
	by         credential
}

// exchange is a request and its complete response.
type exchange struct {
	question question
	at       time.Time
	status   int
	header   http.Header
	body     []byte
	tls      *tls.ConnectionState
}

// newTransport returns a transport for HTTP/1.1 over TLS 1.2 or later that opens a new connection for every request. On a reused
// connection, net/http may repeat a request by itself, which would be a second login.
func newTransport(roots string) (*http.Transport, error) {
	pool, err := oracle.ParseCACert(roots)
	if err != nil {
		return nil, fmt.Errorf("read the certificates: %w", err)
	}
	return &http.Transport{
		Proxy:                  http.ProxyFromEnvironment,
		OnProxyConnectResponse: netproxy.CheckConnect,
		TLSClientConfig:        &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: pool},
		DisableKeepAlives:      true,
	}, nil
}

// errUnsent reports that no byte of a request was sent.
var errUnsent = errors.New("not sent")

// send sends the request once. It follows no redirect, because the password would go to the new address.
func (q question) send(ctx context.Context, transport http.RoundTripper, now func() time.Time) (*exchange, error) {
	method := http.MethodGet
	contentType := ""
	body := ""
	switch {
	case q.form != nil:
		method = http.MethodPost
		contentType = "application/x-www-form-urlencoded"
		body = q.form.Encode()
	case q.json != "":
		method = http.MethodPost
		contentType = "application/json"
		body = q.json
	}

	sent := false // once there is a TLS connection, the request may have arrived
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { sent = true }})
	request, err := http.NewRequestWithContext(ctx, method, q.base+q.path, strings.NewReader(body))
	if err != nil {
		return nil, errors.New("the address is not a URL")
	}
	request.Header.Set("Accept", q.accept)
	request.Header.Set("User-Agent", "vault-plugin-secrets-oracle-financials-podtest")
	if contentType != "" {
		request.Header.Set("Content-Type", contentType)
	}
	if header := q.by.header(); header != "" {
		request.Header.Set("Authorization", header)
	}

	client := &http.Client{
		Transport:     transport,
		Timeout:       requestTimeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	response, err := client.Do(request)
	switch {
	case err != nil && !sent:
		return nil, fmt.Errorf("%w: %w", errUnsent, withoutURL(err))
	case err != nil:
		return nil, withoutURL(err)
	}
	defer response.Body.Close()

	content, err := io.ReadAll(io.LimitReader(response.Body, maxAnswer))
	if err != nil {
		content = nil // the status is still valid, and only it matters for a login
	}

	return &exchange{
		question: q,
		at:       now(),
		status:   response.StatusCode,
		header:   response.Header,
		body:     content,
		tls:      response.TLS,
	}, nil
}

// withoutURL removes the method and URL that http.Client adds to every error.
func withoutURL(err error) error {
	if wrapped, ok := errors.AsType[*url.Error](err); ok {
		return wrapped.Err
	}
	return err
}

// media returns the response's media type without parameters.
func (e *exchange) media() string {
	media, _, err := mime.ParseMediaType(e.header.Get("Content-Type"))
	if err != nil {
		return ""
	}
	return media
}

// object returns the body as a JSON object, or nil if it is not one.
func (e *exchange) object() map[string]any {
	var object map[string]any
	if json.Unmarshal(e.body, &object) != nil {
		return nil
	}
	return object
}

func (e *exchange) isJSON() bool { return e.object() != nil && strings.HasSuffix(e.media(), "json") }
