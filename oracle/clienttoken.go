package oracle

import (
	"context"
	"errors"
	"strings"
	"time"
)

// assumedTokenLife is the lifetime of a client's token if the domain states none. It is short, so that no reader gets an expired token.
const assumedTokenLife = 5 * time.Minute

// ErrTokenURL is the error of ParseTokenURL. It completes a sentence that begins with the field's name.
var ErrTokenURL = errors.New("must be the identity domain's address with https://, such as https://idcs-0123.identity.oraclecloud.com, " +
	"or that address followed by " + tokenPath)

// ParseTokenURL returns the canonical address of an identity domain. The text is that address, or the URL of its token endpoint.
func ParseTokenURL(text string) (string, error) {
	address, err := ParseServerURL(strings.TrimSuffix(strings.TrimRight(strings.TrimSpace(text), "/"), tokenPath))
	if err != nil {
		return "", ErrTokenURL
	}
	return address, nil
}

// TokenURL returns the URL of an identity domain's token endpoint.
func TokenURL(domainURL string) string { return domainURL + tokenPath }

// ClientToken is like UserToken, for an OAuth client's own token (RFC 6749, 4.4). The pod takes it for the user who is named like the client.
func (c *Client) ClientToken(ctx context.Context, domain Endpoint, client Login, scope string) (UserToken, TokenRefusal, Answer) {
	token, refusal, answer, _ := c.requestTokenByGrant(ctx, domain, clientGrant(client, scope), assumedTokenLife)
	return token, refusal, answer
}
