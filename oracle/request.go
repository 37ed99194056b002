package oracle

import (
	"context"
	"encoding/base64"
	"io"
	"net/http"
	"net/url"
	"time"

	"github.com/hashicorp/go-retryablehttp"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// Limits of one request.
const (
	// maxResponseBytes limits the size of a response body. One row or one user is far smaller.
	maxResponseBytes = 1 << 20
	// retryWaitMin and retryWaitMax bound the delay between attempts if there is no Retry-After header.
	retryWaitMin = 500 * time.Millisecond
	retryWaitMax = 8 * time.Second
	// maxRetryAfter caps Retry-After to prevent overflow. It exceeds every request's deadline.
	maxRetryAfter = time.Hour
)

// userAgent identifies the engine in the logs of Oracle and of proxies.
const userAgent = "vault-plugin-secrets-oracle-financials"

// A request describes an HTTP request and how to interpret its response.
type request struct {
	method       string
	pathAndQuery string // appended to Endpoint.ServerURL
	accept       string
	form         string       // URL-encoded body, if any
	json         secret.Value // JSON body, if any; it may contain a password
	auth         credential
	// parse classifies a complete JSON response whose status, such as 200 or 400, leaves the outcome open. If parse also returns a message,
	// that message is shown instead of the server's text, which could mislead.
	parse func(status int, body []byte) (Outcome, string)
	// override, if not nil, receives the raw response and returns the final outcome.
	override func(response reply, outcome Outcome) Outcome
	// yieldsSecret is set if a successful response contains a secret. An unrecognized 2xx body is then left out of messages.
	yieldsSecret bool
	// loginProved is set if Oracle has just accepted the same password, so that a gateway's error cannot hide a refusal.
	loginProved bool
}

// testsPodLogin reports whether the request is a login to a pod that no response has proved yet.
func (r request) testsPodLogin() bool {
	return r.auth.isLogin() && !r.auth.isOAuthClient && !r.loginProved
}

// A reply is a raw HTTP response.
type reply struct {
	status int
	header http.Header
	body   []byte
	whole  bool // false when the body broke off or was cut at maxResponseBytes
}

// A credential authenticates a request. A token takes precedence over the login, and the zero value is anonymous.
type credential struct {
	login               Login // if token is set, the login is not sent, and is kept only for redaction
	token               secret.Value
	newPasswordToRedact secret.Value // the new password being set, kept for redaction
	// jwtsToRedact holds the signed JWTs that the request's body contains, so that they can be redacted from error messages.
	jwtsToRedact []secret.Value
	// isOAuthClient is set if login is an OAuth client's ID and secret, which must be URL-encoded in the Authorization header.
	isOAuthClient bool
}

// isLogin reports whether the request carries a password, so that a failure counts toward locking the account.
func (c credential) isLogin() bool { return c.token.IsZero() && !c.login.Password.IsZero() }

// header returns the Authorization header, or "" for an anonymous request. Oracle answers 401 if the Base64 text has line breaks.
func (c credential) header() string {
	switch {
	case !c.token.IsZero():
		return "Bearer " + c.token.Reveal()
	case c.isLogin():
		name := c.login.Username
		word := c.login.Password.Reveal()
		if c.isOAuthClient { // OAuth requires this escaping (RFC 6749, 2.3.1), unlike plain Basic authentication (RFC 7617)
			name = url.QueryEscape(name)
			word = url.QueryEscape(word)
		}
		return "Basic " + base64.StdEncoding.EncodeToString([]byte(name+":"+word))
	}

	return ""
}

// do sends a request and classifies the response. All requests of this package go through it.
//
// It retries transient failures up to endpoint.MaxRequestRetries times within the deadline of ctx. It never retries a login that may
// have reached Oracle but got no response, because Oracle may already have counted a failed login.
func (c *Client) do(ctx context.Context, endpoint Endpoint, req request) Answer {
	if !HostAllowed(endpoint.AllowedHosts, endpoint.ServerURL) {
		return Answer{Outcome: HostNotAllowed, Delivery: NotSent, Detail: "allowed_hosts does not allow this host"}
	}

	transport, err := c.transports.forRoots(endpoint.CACert)
	if err != nil {
		return Answer{Outcome: TLSFailure, Delivery: NotSent, Detail: err.Error()}
	}

	outgoing, err := req.buildHTTPRequest(ctx, endpoint.ServerURL)
	if err != nil {
		return unsent("the address of the request is not a URL")
	}

	// trip records whether the last attempt connected and got a status. That decides whether to retry, and how to report a failure.
	trip := &attemptTrackingTransport{next: transport}
	retry := &requestRetryState{trip: trip, isLogin: req.auth.isLogin(), testsPodLogin: req.testsPodLogin(), noJitter: c.NoJitter}
	sender := &retryablehttp.Client{
		HTTPClient: &http.Client{
			Transport: trip,
			Timeout:   endpoint.Timeout,
			// A redirect could send the password to a host outside allowed_hosts.
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		},
		RetryMax:     endpoint.MaxRequestRetries,
		RetryWaitMin: retryWaitMin,
		RetryWaitMax: retryWaitMax,
		CheckRetry:   retry.shouldRetry,
		Backoff:      retry.backoff,
		ErrorHandler: retryablehttp.PassthroughErrorHandler,
	}

	response, err := sender.Do(outgoing)
	if response == nil {
		return transportFailure(err, trip, req.auth)
	}

	answer := req.read(response)
	if req.testsPodLogin() {
		return answer.withoutGatewayResponse()
	}
	return answer
}

// buildHTTPRequest builds the HTTP request, which all attempts share.
func (r request) buildHTTPRequest(ctx context.Context, serverURL string) (*retryablehttp.Request, error) {
	body, mediaType := r.body()
	outgoing, err := retryablehttp.NewRequestWithContext(ctx, r.method, serverURL+r.pathAndQuery, body)
	if err != nil {
		return nil, err
	}

	outgoing.Header.Set("Accept", r.accept)
	outgoing.Header.Set("User-Agent", userAgent)
	if mediaType != "" {
		outgoing.Header.Set("Content-Type", mediaType)
	}
	if header := r.auth.header(); header != "" {
		outgoing.Header.Set("Authorization", header)
	}
	return outgoing, nil
}

func (r request) body() (content any, mediaType string) {
	switch {
	case r.form != "":
		return []byte(r.form), "application/x-www-form-urlencoded"
	case !r.json.IsZero():
		return []byte(r.json.Reveal()), "application/json"
	}
	return nil, "" // a typed nil would be sent as an empty body
}

// unsent returns the Answer for a request that could not be sent.
func unsent(detail string) Answer {
	return Answer{Outcome: UnexpectedContent, Delivery: NotSent, Detail: detail}
}

// read consumes and closes a response, and returns its Answer. Unless the request succeeded, the Answer's Detail says what was wrong.
func (r request) read(response *http.Response) Answer {
	defer response.Body.Close()

	status := response.StatusCode
	header := response.Header
	if challenge := GatewayChallengeMessage(header); status == http.StatusUnauthorized && challenge != "" {
		// This 401 comes from a gateway, so it is no refusal by Oracle. But the gateway may have forwarded the request and replaced
		// Oracle's answer, so the login counts as unanswered.
		return Answer{Outcome: UnexpectedContent, Delivery: Unanswered, HTTPStatus: status, Detail: challenge}
	}

	// One byte beyond the limit shows that the body is too large.
	body, err := io.ReadAll(io.LimitReader(response.Body, maxResponseBytes+1))
	complete := err == nil && len(body) <= maxResponseBytes
	outcome, message := classify(status, header, body, complete, r.parse)
	if r.override != nil {
		outcome = r.override(reply{status, header, body, complete}, outcome)
	}

	// The first case that applies gives the detail. The body is quoted only if nothing else explains the failure.
	answer := Answer{Outcome: outcome, Delivery: Answered, HTTPStatus: status}
	denied := status == http.StatusUnauthorized || (status == http.StatusForbidden && outcome.MayLackPrivilege())
	switch {
	case outcome == OK || outcome == NoRows: // a success needs no detail
	case denied && !complete: // quote nothing: a truncated body could end with part of a secret, which redaction would miss
	case denied:
		answer.Detail = quotable(denialMessage(header, body), r.auth)
	case status >= 300 && status < 400:
		answer.Detail = "a redirect, which the engine does not follow"
	case err != nil && isTimeout(err):
		answer.Detail = "the response was not complete in time"
		if outcome == UnexpectedContent { // keep an outcome such as Refused, which does not depend on the unread body
			answer.Outcome = Timeout
		}
	case err != nil:
		answer.Detail = "the connection broke during the response"
	case !complete:
		answer.Detail = "the response was larger than 1 MiB"
	case message != "":
		answer.Detail = message
	case r.yieldsSecret && status < 300 && !looksLikeHTML(header, body):
		answer.Detail = "a response of another form (not shown, because it may contain a secret)"
	default:
		answer.Detail = quotable(errorBodyMessage(header, body), r.auth)
	}

	return answer
}
