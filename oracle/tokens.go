package oracle

import (
	"context"
	"encoding/base64"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/keylock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

const (
	// tokenPath is an identity domain's OAuth token endpoint (REST API for Identity Domains, OCI IAM).
	tokenPath = "/oauth2/v1/token" //nolint:gosec // G101: a path
	// tokenScope requests all of the client's privileges in the domain, as in Oracle's examples.
	tokenScope = "urn:opc:idm:__myscopes__" //nolint:gosec // G101: a name that Oracle publishes
	// maxTokenBytes limits a token's size, so that it fits into a header. Real tokens have 1 to 4 KiB.
	maxTokenBytes = 16 << 10
	// maxTokenLife caps a token's reported lifetime, which is normally an hour.
	maxTokenLife = 24 * time.Hour
)

type issuedToken struct {
	token secret.Value
	life  time.Duration // 0 if unknown
}

// tokenFor returns the directory's OAuth token. It logs in only if no usable token is cached. On failure, the Answer holds the cause.
//
// Calls for the same OAuth client run one at a time, so that concurrent callers share one login.
func (c *Client) tokenFor(ctx context.Context, directory Directory) (credential, LoginResult, Answer) {
	done, err := c.tokens.logins.Lock(ctx, cacheKeyOf(directory))
	if err != nil {
		return credential{}, LoginUnproved, Answer{
			Outcome:  Timeout,
			Delivery: NotSent,
			Detail:   "another request for a token took too long",
		}
	}
	defer done()

	if token, found := c.tokens.find(directory); found {
		return credential{login: directory.Login, token: token}, LoginUnproved, Answer{}
	}

	grant, answer := c.requestToken(ctx, directory)
	if answer.Outcome != OK {
		return credential{}, failedTokenLoginResult(answer), answer
	}

	c.tokens.keep(directory, grant)
	return credential{login: directory.Login, token: grant.token}, LoginAccepted, answer
}

// requestToken logs in as a directory's client. The outcome is OK if a token was issued.
func (c *Client) requestToken(ctx context.Context, directory Directory) (issuedToken, Answer) {
	var issued issuedToken
	r := tokenEndpointRequest(clientGrant(directory.Login, tokenScope), &issued)
	r.override = func(response reply, outcome Outcome) Outcome {
		if response.status < http.StatusInternalServerError && lacksGrant(objectFrom(response.body).text("error")) {
			return Forbidden
		}
		return outcome
	}

	answer := c.doPastStray403(ctx, directory.Endpoint, r)
	return issued, answer
}

// clientGrant returns the form and the credential of the client credentials grant (RFC 6749, 4.4).
//
// The ID and secret are URL-encoded in the header (RFC 6749, 2.3.1), although Oracle's examples send them unencoded. The result is
// the same, because Oracle's IDs and secrets contain only letters, digits, - and _.
func clientGrant(client Login, scope string) request {
	return request{
		form: url.Values{"grant_type": {"client_credentials"}, "scope": {scope}}.Encode(),
		auth: credential{login: client, isOAuthClient: true},
	}
}

// tokenEndpointRequest returns the request that sends a grant to the token endpoint, and stores the token in issued.
func tokenEndpointRequest(grant request, issued *issuedToken) request {
	grant.method = http.MethodPost
	grant.pathAndQuery = tokenPath
	grant.accept = acceptSCIM
	grant.yieldsSecret = true
	grant.parse = func(status int, body []byte) (outcome Outcome, words string) {
		*issued, outcome = parseToken(status, body)
		return outcome, ""
	}
	return grant
}

// lacksGrant reports whether an OAuth error code means that the client may not use the grant or the scope (RFC 6749, 5.2). That includes a
// client without an app role, because its app roles determine its scopes.
func lacksGrant(code string) bool {
	return code == "invalid_scope" || code == "unauthorized_client" || code == "unsupported_grant_type"
}

// parseToken parses a token endpoint's response (RFC 6749, 5.1 and 5.2). It treats a 400 with invalid_client like a 401.
func parseToken(status int, body []byte) (issuedToken, Outcome) {
	value := objectFrom(body)
	if status == http.StatusBadRequest && value.text("error") == "invalid_client" {
		return issuedToken{}, Refused
	}

	token := value.text("access_token")
	kind := value.text("token_type")
	if status != http.StatusOK || token == "" || len(token) > maxTokenBytes || !isVisibleASCII(token) {
		return issuedToken{}, UnexpectedContent
	}
	if kind != "" && !strings.EqualFold(kind, "Bearer") { // only bearer tokens are supported
		return issuedToken{}, UnexpectedContent
	}
	return issuedToken{token: secret.New(token), life: grantedLife(value, token, clock.Now())}, OK
}

// grantedLife returns a token's lifetime from the response's expires_in, or else from the token's JWT claims. It returns 0 if unknown.
func grantedLife(answer object, token string, now time.Time) time.Duration {
	seconds := answer.decimal("expires_in")
	if seconds <= 0 {
		_, rest, _ := strings.Cut(token, ".")
		encoded, _, _ := strings.Cut(rest, ".")
		payload, _ := base64.RawURLEncoding.DecodeString(encoded) // ignore the error: a token that is not a JWT just yields no claims
		claims := objectFrom(payload)
		expires := claims.decimal("exp")
		if expires <= 0 {
			return 0
		}
		seconds = max(1, expires-max(claims.decimal("iat"), float64(now.Unix()+1)))
	}

	return time.Duration(min(seconds, maxTokenLife.Seconds()) * float64(time.Second))
}

// failedTokenLoginResult returns the login result of a failed token request. Unlike a 403 from a resource, a 403 from the token endpoint
// does not prove that the secret is valid.
func failedTokenLoginResult(answer Answer) LoginResult {
	switch {
	case answer.Outcome == Refused:
		return LoginRefused
	case answer.Delivery == Unanswered:
		return LoginUnanswered
	}
	return LoginUnproved
}

const (
	// tokenMargin is how long before its expiry a token stops being used. It covers one lookup plus clock skew.
	tokenMargin = 2 * time.Minute
	// maxTokens limits the cache, which holds one token per OAuth client. A mount normally has only a few clients.
	maxTokens = 256
)

// directoryTokenCache keeps the tokens of identity domains, and the password policies that they have read, in memory only.
// Its zero value is empty.
type directoryTokenCache struct {
	mu    sync.Mutex
	slots map[tokenCacheKey]*tokenSlot

	logins keylock.Locks[tokenCacheKey] // held from a login until its token is cached
}

// A tokenCacheKey identifies an OAuth client in the token cache. It omits the client secret, because a map key could be printed.
type tokenCacheKey struct{ url, clientID, caCert string }

func cacheKeyOf(d Directory) tokenCacheKey {
	return tokenCacheKey{d.Endpoint.ServerURL, d.Login.Username, d.Endpoint.CACert}
}

// A tokenSlot is the cache entry of one OAuth client.
type tokenSlot struct {
	clientSecret secret.Value // the client secret that obtained the token
	token        secret.Value // zero if no token is cached
	usableUntil  time.Time    // when to stop using the token
	issued       time.Time

	policies map[string]policyRead // the password policies that token has requested, by ID
}

// find returns the cached token, unless it is about to expire or was obtained with another secret.
func (t *directoryTokenCache) find(directory Directory) (secret.Value, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	slot := t.slot(directory)
	if slot.token.IsZero() || !slot.clientSecret.Equal(directory.Login.Password) || isOver(slot.usableUntil, clock.Monotonic()) {
		return secret.Value{}, false
	}
	return slot.token, true
}

// findUsableOrRecent returns the cached token if it is not about to expire, or if it was issued within the last minute, even with a short
// or unknown lifetime. The token must have been obtained with the directory's present secret.
func (t *directoryTokenCache) findUsableOrRecent(directory Directory) (secret.Value, bool) {
	if token, found := t.find(directory); found {
		return token, true
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	slot := t.slot(directory)
	return slot.token, !slot.token.IsZero() && slot.clientSecret.Equal(directory.Login.Password) && time.Since(slot.issued) < time.Minute
}

// keep caches a token until shortly before it expires. If the lifetime is unknown, t.find treats the token as already expired, but
// t.findUsableOrRecent returns it for a minute.
func (t *directoryTokenCache) keep(directory Directory, grant issuedToken) {
	t.mu.Lock()
	defer t.mu.Unlock()
	slot := t.slot(directory)
	slot.clientSecret = directory.Login.Password
	slot.token = grant.token
	clear(slot.policies)
	slot.issued = clock.Monotonic()
	slot.usableUntil = clock.Monotonic().Add(grant.life - tokenMargin)
}

// drop removes a rejected token, unless another caller has already replaced it.
func (t *directoryTokenCache) drop(directory Directory, refused secret.Value) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if slot := t.slot(directory); slot.token.Equal(refused) {
		slot.token = secret.Value{}
	}
}

func (t *directoryTokenCache) forget() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.slots = nil
}

// slot returns the directory's cache entry, creating it if necessary. If the cache is full, it is cleared first, so every directory
// has to log in again. The caller must hold t.mu.
func (t *directoryTokenCache) slot(directory Directory) *tokenSlot {
	key := cacheKeyOf(directory)
	slot, found := t.slots[key]
	if !found {
		if t.slots == nil || len(t.slots) >= maxTokens {
			t.slots = map[tokenCacheKey]*tokenSlot{}
		}
		slot = &tokenSlot{policies: map[string]policyRead{}}
		t.slots[key] = slot
	}
	return slot
}
