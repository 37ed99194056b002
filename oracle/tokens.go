package oracle

import (
	"context"
	"encoding/base64"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

const (
	// tokenPath is where an identity domain gives tokens to its OAuth clients (REST API for Identity Domains, OCI IAM).
	tokenPath = "/oauth2/v1/token" //nolint:gosec // G101: a path
	// tokenScope asks for all that the client may do at the domain's own interface, as Oracle's examples have it.
	tokenScope = "urn:opc:idm:__myscopes__" //nolint:gosec // G101: a name that Oracle publishes
	// maxToken bounds a token in bytes; a domain's are 1 to 4 KiB, and a longer one would not fit a header.
	maxToken = 16 << 10
	// maxTokenLife bounds how long a token is believed to live; a domain's live an hour.
	maxTokenLife = 24 * time.Hour
)

// granted is a token as a domain gave it.
type granted struct {
	token secret.Value
	life  time.Duration // 0 when the domain does not say
}

// tokenFor returns a token, logging in unless another caller just did. On failure, the answer holds the cause.
//
// Callers for the same client are serialized, so that they share one login.
func (c *Client) tokenFor(ctx context.Context, directory Directory) (credential, LoginResult, Answer) {
	done, err := c.tokens.takeTurn(ctx, directory)
	if err != nil {
		return credential{}, LoginUnproved, Answer{Outcome: Timeout, Delivery: NotSent, Detail: "another request for a token took too long"}
	}
	defer done()
	if token, found := c.tokens.find(directory); found {
		return credential{login: directory.Login, token: token}, LoginUnproved, Answer{}
	}
	grant, answer := c.askToken(ctx, directory)
	if answer.Outcome != Rows {
		return credential{}, loginBehindToken(answer), answer
	}
	c.tokens.keep(directory, grant)
	return credential{login: directory.Login, token: grant.token}, LoginAccepted, answer
}

// askToken logs in by the client credentials grant (RFC 6749, 4.4). Rows means that a token came.
//
// The id and the secret go into the header as a form encodes them (RFC 6749, 2.3.1). Oracle's examples leave that out, but
// the ids and secrets that it makes hold letters, digits, - and _ only, which it does not change.
func (c *Client) askToken(ctx context.Context, directory Directory) (granted, Answer) {
	var grant granted
	answer := c.do(ctx, directory.Endpoint, tokenRequest(directory.Login, &grant))
	return grant, answer
}

// tokenRequest asks for a token and reads it into grant.
func tokenRequest(login Login, grant *granted) request {
	return request{
		method: http.MethodPost, place: tokenPath, accept: acceptSCIM,
		form: url.Values{"grant_type": {"client_credentials"}, "scope": {tokenScope}}.Encode(),
		by:   credential{login: login, client: true}, yieldsSecret: true,
		understand: func(status int, body []byte) (outcome Outcome, words string) {
			*grant, outcome = understandToken(status, body)
			return outcome, ""
		},
	}
}

// understandToken reads the answer of a token endpoint (RFC 6749, 5.1 and 5.2). 400 with invalid_client is the same
// refusal as 401.
func understandToken(status int, body []byte) (granted, Outcome) {
	said := objectFrom(body)
	if status == http.StatusBadRequest && said.text("error") == "invalid_client" {
		return granted{}, Refused
	}
	token, kind := said.text("access_token"), said.text("token_type")
	if status != http.StatusOK || token == "" || len(token) > maxToken || !asSent(token) {
		return granted{}, UnexpectedContent
	}
	if kind != "" && !strings.EqualFold(kind, "Bearer") { // another kind is used in another way
		return granted{}, UnexpectedContent
	}
	return granted{token: secret.New(token), life: grantedLife(said, token, time.Now())}, Rows
}

// grantedLife returns a token's lifetime from expires_in, or else from its own claims if it is a JWT, or else 0.
func grantedLife(answer object, token string, now time.Time) time.Duration {
	seconds := answer.decimal("expires_in")
	if seconds <= 0 {
		_, rest, _ := strings.Cut(token, ".")
		encoded, _, _ := strings.Cut(rest, ".")
		payload, _ := base64.RawURLEncoding.DecodeString(encoded) // an opaque token has no claims
		claims := objectFrom(payload)
		expires := claims.decimal("exp")
		if expires <= 0 {
			return 0
		}
		seconds = max(1, expires-max(claims.decimal("iat"), float64(now.Unix()+1)))
	}
	return time.Duration(min(seconds, maxTokenLife.Seconds()) * float64(time.Second))
}

// loginBehindToken says what an answer without a token says about the client's secret. Unlike at a resource, 403 says
// nothing: no client has authenticated before it has a token.
func loginBehindToken(answer Answer) LoginResult {
	switch {
	case answer.Outcome == Refused:
		return LoginRefused
	case answer.Delivery == Unanswered:
		return LoginUnanswered
	}
	return LoginUnproved
}

const (
	// tokenMargin is how long before its end a token is used no more: longer than a look-up and two clocks' difference.
	tokenMargin = 2 * time.Minute
	// maxTokens bounds the tokens kept, one per client of a domain. A mount has a handful.
	maxTokens = 256
)

// tokens keeps the tokens of identity domains, in memory only. Its zero value is empty.
type tokens struct {
	mu    sync.Mutex
	slots map[tokenOwner]*tokenSlot
}

// A tokenOwner is the cache key of a token. The secret is compared separately, because a key could be printed.
type tokenOwner struct{ url, clientID, caCert string }

// A tokenSlot holds one owner's token and the lock for fetching it.
type tokenSlot struct {
	turn    chan struct{} // holds one element while somebody logs in
	secret  secret.Value  // the client secret that obtained the token
	token   secret.Value  // zero: none
	useless time.Time     // when to stop using the token
	issued  time.Time
}

// find gives the token in hand, if there is one that lives long enough.
func (t *tokens) find(directory Directory) (secret.Value, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	slot := t.slot(directory)
	if slot.token.IsZero() || !slot.secret.Equal(directory.Login.Password) || isOver(slot.useless, time.Now()) {
		return secret.Value{}, false
	}
	return slot.token, true
}

// findRecent is like find, but also returns a token that was just issued with a short or unknown lifetime.
func (t *tokens) findRecent(directory Directory) (secret.Value, bool) {
	if token, found := t.find(directory); found {
		return token, true
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	slot := t.slot(directory)
	return slot.token, !slot.token.IsZero() && slot.secret.Equal(directory.Login.Password) && time.Since(slot.issued) < time.Minute
}

// keep remembers a token until shortly before it ends; one whose end is not known is not kept.
func (t *tokens) keep(directory Directory, grant granted) {
	t.mu.Lock()
	defer t.mu.Unlock()
	slot := t.slot(directory)
	slot.secret, slot.token = directory.Login.Password, grant.token
	slot.issued = time.Now()
	slot.useless = time.Now().Add(grant.life - tokenMargin)
}

// drop removes a rejected token, unless another caller has already replaced it.
func (t *tokens) drop(directory Directory, refused secret.Value) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if slot := t.slot(directory); slot.token.Equal(refused) {
		slot.token = secret.Value{}
	}
}

// takeTurn takes the owner's fetch lock. The caller must call done after caching the token.
func (t *tokens) takeTurn(ctx context.Context, directory Directory) (done func(), err error) {
	t.mu.Lock()
	turn := t.slot(directory).turn
	t.mu.Unlock()
	select {
	case turn <- struct{}{}:
		return func() { <-turn }, nil
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

// forget drops all tokens.
func (t *tokens) forget() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.slots = nil
}

// slot gives an owner's slot and makes it if there is none. mu is held. When there is no room all are forgotten, which
// costs a login each.
func (t *tokens) slot(directory Directory) *tokenSlot {
	owner := tokenOwner{directory.Endpoint.ServerURL, directory.Login.Username, directory.Endpoint.CACert}
	slot, found := t.slots[owner]
	if !found {
		if t.slots == nil || len(t.slots) >= maxTokens {
			t.slots = map[tokenOwner]*tokenSlot{}
		}
		slot = &tokenSlot{turn: make(chan struct{}, 1)}
		t.slots[owner] = slot
	}
	return slot
}
