package oracle

import (
	"context"
	"errors"
	"strings"
	"time"
)

// assumedTokenLife is the lifetime assumed for an OAuth client's token if the domain states none. It is short, so that the engine does not
// serve a token that has in fact expired.
const assumedTokenLife = 5 * time.Minute

// ErrDomainURL is the error of ParseDomainURL. It completes a sentence that begins with the field's name.
var ErrDomainURL = errors.New("must be the identity domain's address with https://, such as https://idcs-0123.identity.oraclecloud.com, " +
	"or that address followed by " + tokenPath)

// ParseDomainURL returns the canonical address of an identity domain. The text is that address, or the URL of its token endpoint.
func ParseDomainURL(text string) (string, error) {
	address, err := ParseServerURL(strings.TrimSuffix(strings.TrimRight(strings.TrimSpace(text), "/"), tokenPath))
	if err != nil {
		return "", ErrDomainURL
	}
	return address, nil
}

// TokenURL returns the URL of an identity domain's token endpoint.
func TokenURL(domainURL string) string { return domainURL + tokenPath }

// ClientToken requests an OAuth client's own access token (RFC 6749, 4.4), without retries. If the domain refuses, the TokenRefusal says
// why. The pod treats the token as that of the user whose name is the client's ID.
func (c *Client) ClientToken(ctx context.Context, domain Endpoint, client Login, scope string) (UserToken, TokenRefusal, Answer) {
	token, refusal, answer, _ := c.requestTokenByGrant(ctx, domain, clientGrant(client, scope), assumedTokenLife)
	return token, refusal, answer
}
