package oracle

import (
	"bytes"
	"io"
	"net"
	"net/http"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// What only tests of this folder may reach: the bound of a detail, the reading of one answer without a
// network, and the connection that is never late.

const (
	MaxAnswer     = maxAnswer
	MaxToken      = maxToken
	MaxTokenLife  = maxTokenLife
	MaxTokens     = maxTokens
	TokenMargin   = tokenMargin
	MaxDetail     = maxDetail
	ResourcesPath = resourcesPath
	RetryWaitMin  = retryWaitMin
)

var ErrTooLate = errTooLate

func Read(response *http.Response, login Login) Answer {
	return probe(credential{login: login}, "").read(response)
}

// Said is what a server answered.
type Said struct {
	Status      int
	ContentType string
	Body        []byte
}

func (s Said) readBy(ask request) Answer {
	return ask.read(&http.Response{
		StatusCode: s.Status, Header: http.Header{"Content-Type": {s.ContentType}}, Body: io.NopCloser(bytes.NewReader(s.Body)),
	})
}

// ReadFusionUsers and ReadDomainUsers read one answer about a user without a network; the policy is not asked for.

func ReadFusionUsers(value Said, login Login, username string) LookUp {
	var list userList
	auth := credential{login: login}
	answer := value.readBy(request{auth: auth, parse: parseUsers(username, false, &list)})
	return list.fromFusion(answer, auth)
}

func ReadDomainUsers(value Said, login Login, token, username string) (Answer, UserStatus) {
	var list userList
	auth := credential{login: login, token: secret.New(token)}
	answer := value.readBy(request{auth: auth, parse: parseUsers(username, true, &list)})
	if answer.Outcome != OK {
		return answer, UserStatus{}
	}
	return answer, statusFromDomain(list.user, auth)
}

// UserQuery gives the query for a user, and whether it may be asked for.
func UserQuery(username string) (string, bool) {
	return userQuery(username), filterProblem(username) == ""
}

// ReadToken reads the answer to a request for a token; without one it is empty.
func ReadToken(value Said, login Login) (token string, life time.Duration, answer Answer) {
	var grant issuedToken
	answer = value.readBy(tokenRequest(login, &grant))
	return grant.token.Reveal(), grant.life, answer
}

func RulesFrom(body []byte) Rules { return rulesFrom(objectFrom(body)) }

// KeepToken, DropToken and TokenInHand reach the tokens as a look-up does.

func (c *Client) KeepToken(directory Directory, token string, life time.Duration) {
	c.tokens.keep(directory, issuedToken{token: secret.New(token), life: life})
}

func (c *Client) DropToken(directory Directory, token string) {
	c.tokens.drop(directory, secret.New(token))
}

func (c *Client) TokenInHand(directory Directory) string {
	token, _ := c.tokens.find(directory)
	return token.Reveal()
}

func (c *Client) TokensKept() int { return len(c.tokens.slots) }

func PunctualConn(conn net.Conn, deadline time.Time) net.Conn {
	return &deadlineConn{Conn: conn, deadline: deadline}
}

func IsOver(deadline, now time.Time) bool { return isOver(deadline, now) }

// ReadFusionSetting and ReadDomainSetting read one answer to a request to set, without a network.

func ReadFusionSetting(value Said, login Login, userID, password string) Setting {
	setting := value.set(fusionSetting(login, userID, secret.New(password)), userID)
	setting.Login = loginResultOf(setting.Answer, false)
	return setting
}

func ReadDomainSetting(value Said, login Login, token, userID, password string) Setting {
	return value.set(domainSetting(login, secret.New(token), userID, secret.New(password)), userID)
}

func (s Said) set(ask request, userID string) Setting {
	var setting Setting
	setting.Answer = s.readBy(ask.withSetResult(userID, &setting.Result))
	return setting
}

// HandOver sends one attempt of a request through what every attempt passes, with next in the place of the transport.
func HandOver(request *http.Request, next func(*http.Request) (*http.Response, error)) (*http.Response, error) {
	return (&roundTrip{next: roundTripper(next)}).RoundTrip(request)
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(request *http.Request) (*http.Response, error) { return f(request) }
