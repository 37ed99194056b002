package oracle

import (
	"bytes"
	"io"
	"net"
	"net/http"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// This file exports what the tests need: limits, the parsing of a response without a network, and deadlineConn.

const (
	MaxAnswer     = maxResponseBytes
	MaxToken      = maxTokenBytes
	MaxTokenLife  = maxTokenLife
	MaxTokens     = maxTokens
	TokenMargin   = tokenMargin
	MaxDetail     = maxDetail
	ResourcesPath = resourcesPath
	RetryWaitMin  = retryWaitMin
)

var ErrTooLate = errTooLate

// Outcomes lists every outcome.
func Outcomes() []Outcome {
	return []Outcome{
		OK, NoRows, Refused, Forbidden, Blocked, Firewall, NotFound, Throttled, Unavailable,
		UnexpectedContent, NoConnection, TLSFailure, Timeout, HostNotAllowed,
	}
}

func Read(response *http.Response, login Login) Answer {
	return probeRequest(credential{login: login}, "latest/ledgersLOV").read(response)
}

// A Response is a server's response.
type Response struct {
	Status      int
	ContentType string
	Body        []byte
}

func (s Response) readBy(ask request) Answer {
	return ask.read(&http.Response{
		StatusCode: s.Status, Header: http.Header{"Content-Type": {s.ContentType}}, Body: io.NopCloser(bytes.NewReader(s.Body)),
	})
}

// ReadFusionUsers and ReadDomainUsers parse the response to a user query. They do not request the password policy.

func ReadFusionUsers(value Response, login Login, username string) LookupResult {
	var list userList
	auth := credential{login: login}
	answer := value.readBy(request{auth: auth, parse: parseUsers([]string{username}, false, &list)})
	return list.fusionLookupResult(answer, auth)
}

func ReadDomainUsers(value Response, login Login, token, username string) (Answer, UserStatus) {
	var list userList
	auth := credential{login: login, token: secret.New(token)}
	answer := value.readBy(request{auth: auth, parse: parseUsers([]string{username}, true, &list)})
	if answer.Outcome != OK {
		return answer, UserStatus{}
	}
	return answer, statusFromDomain(list.users[0], auth)
}

// UserQuery returns the query for a user, and reports whether the name is safe to send.
func UserQuery(username string) (string, bool) {
	return userQuery([]string{username}), filterProblem(username) == ""
}

// ReadToken parses the response to a token request. The token is empty if the response has none.
func ReadToken(value Response, login Login) (token string, life time.Duration, answer Answer) {
	var grant issuedToken
	answer = value.readBy(tokenEndpointRequest(clientGrant(login, tokenScope), &grant))
	return grant.token.Reveal(), grant.life, answer
}

func RulesFrom(body []byte) PasswordAndLockRules { return rulesFrom(objectFrom(body)) }

// KeepToken, DropToken and CachedToken access the token cache as a lookup does.

func (c *Client) KeepToken(directory Directory, token string, life time.Duration) {
	c.tokens.keep(directory, issuedToken{token: secret.New(token), life: life})
}

func (c *Client) DropToken(directory Directory, token string) {
	c.tokens.drop(directory, secret.New(token))
}

func (c *Client) CachedToken(directory Directory) string {
	token, _ := c.tokens.find(directory)
	return token.Reveal()
}

func (c *Client) TokensKept() int { return len(c.tokens.slots) }

func DeadlineConn(conn net.Conn, deadline time.Time) net.Conn {
	return &deadlineConn{Conn: conn, deadline: deadline}
}

func IsOver(deadline, now time.Time) bool { return isOver(deadline, now) }

// ReadFusionSetting and ReadDomainSetting parse the response to a password change.

func ReadFusionSetting(value Response, login Login, userID, password string) SetResponse {
	setting := value.set(fusionSetPasswordRequest(login, userID, secret.New(password)), userID)
	setting.Login = loginResultOf(setting.Answer, false)
	return setting
}

func ReadDomainSetting(value Response, login Login, token, userID, password string) SetResponse {
	return value.set(domainSetPasswordRequest(login, secret.New(token), userID, secret.New(password)), userID)
}

func (s Response) set(ask request, userID string) SetResponse {
	var setting SetResponse
	setting.Answer = s.readBy(ask.withSetResult(userID, &setting.Result))
	return setting
}

// RoundTrip sends one attempt of a request through attemptTrackingTransport, with next as the transport.
func RoundTrip(request *http.Request, next func(*http.Request) (*http.Response, error)) (*http.Response, error) {
	return (&attemptTrackingTransport{next: roundTripper(next)}).RoundTrip(request)
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(request *http.Request) (*http.Response, error) { return f(request) }
