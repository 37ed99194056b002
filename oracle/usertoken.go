package oracle

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/jwt"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/retry"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// OAuth identifiers for signed assertions (RFC 7523; Client Assertion, OCI IAM).
const (
	assertionGrant      = "urn:ietf:params:oauth:grant-type:jwt-bearer"
	clientAssertionType = "urn:ietf:params:oauth:client-assertion-type:jwt-bearer"
)

// assertionBackdate is subtracted from the issue time of an assertion, the signed JWT in a token request. If our clock runs ahead, the
// identity domain would otherwise refuse the assertion as issued in the future.
const assertionBackdate = 30 * time.Second

// A SigningKey signs the JWTs in a token request. Alias is the name under which the identity domain stores the key's certificate.
type SigningKey struct {
	Alias   string
	Private secret.Value // PKCS #8 in Base64
}

// TokenRequest asks an identity domain for an access token of one of its users.
type TokenRequest struct {
	Endpoint Endpoint // the identity domain
	ClientID string   // the OAuth application that may request tokens on behalf of users
	Scope    string   // the OAuth scope, which names the pod that the token is for
	Audience string   // the aud claim of the assertions
	Key      SigningKey
	Username string
	Life     time.Duration // requested lifetime of the token
}

// A UserToken is an access token issued for a user.
type UserToken struct {
	Token   secret.Value
	Expires time.Time     // according to the local clock
	Life    time.Duration // lifetime granted by the domain
}

// Left returns the token's remaining lifetime by the monotonic clock or the wall clock, whichever is less. The argument must come from
// clock.Monotonic.
func (t UserToken) Left(now time.Time) time.Duration { return clock.Left(t.Expires, now) }

// ExpiresAt returns the time at which the token expires by the wall clock. If that clock was set back since the token was issued, the
// result is earlier by the same amount.
func (t UserToken) ExpiresAt(now time.Time) time.Time {
	expires := clock.Wall(t.Expires)
	setBack := expires.Sub(now) - t.Left(now)
	return expires.Add(-setBack.Round(time.Second)) // round, so that each read of a token shows the same expiry
}

// A TokenRefusal is the reason why an identity domain refused a token request. It is always one of the constants below.
type TokenRefusal string

// The refusals use the codes of RFC 6749, 5.2. Each code points to a different setting in Oracle's console.
const (
	NotRefused       TokenRefusal = ""
	ClientRefused    TokenRefusal = "invalid_client" // the domain does not accept the application or its certificate
	AssertionRefused TokenRefusal = "invalid_grant"  // the user, the trusted certificate, the audience or a clock is wrong
	ScopeRefused     TokenRefusal = "invalid_scope"
	OtherRefusal     TokenRefusal = "refused" // the response has no known error code
)

// MayConcernUser reports whether the same request could succeed for another user.
func (r TokenRefusal) MayConcernUser() bool { return r == AssertionRefused || r == OtherRefusal }

// UserToken requests an access token for a user, without retries. If the identity domain refuses, the TokenRefusal says why and the Answer has
// Oracle's message. An empty token with NotRefused means that the request failed for another reason, such as an outage.
func (c *Client) UserToken(ctx context.Context, r TokenRequest) (UserToken, TokenRefusal, Answer) {
	began := clock.Monotonic()
	signer, err := r.signer()
	if err != nil {
		return UserToken{}, NotRefused, unsent(err.Error())
	}

	// One assertion names the user, and the other authenticates the application.
	userAssertion, err := r.assertion(signer, r.Username, began)
	if err != nil {
		return UserToken{}, NotRefused, unsent(err.Error())
	}
	clientAssertion, err := r.assertion(signer, r.ClientID, began)
	if err != nil {
		return UserToken{}, NotRefused, unsent(err.Error())
	}

	grant := request{
		form: url.Values{
			"grant_type":            {assertionGrant},
			"assertion":             {userAssertion.Reveal()},
			"scope":                 {r.Scope},
			"client_id":             {r.ClientID},
			"client_assertion_type": {clientAssertionType},
			"client_assertion":      {clientAssertion.Reveal()},
		}.Encode(),
		auth: credential{jwtsToRedact: []secret.Value{userAssertion, clientAssertion}},
	}
	token, refusal, answer, ahead := c.requestTokenByGrant(ctx, r.Endpoint, grant, r.Life)
	if refusal != NotRefused {
		answer.Detail = strings.TrimSpace(answer.Detail + clockAdvice(ahead))
	}
	return token, refusal, answer
}

// requestTokenByGrant sends the form and the credential of grant to a domain's token endpoint, without retries. If the domain states no
// lifetime for the token, life is assumed. After a failure, ahead is how far the local clock is ahead of the domain's.
func (c *Client) requestTokenByGrant(
	ctx context.Context, domain Endpoint, grant request, life time.Duration,
) (_ UserToken, _ TokenRefusal, _ Answer, ahead time.Duration) {
	began := clock.Monotonic()
	domain.MaxRequestRetries = 0 // the caller paces retries, and a domain accepts each assertion only once

	var issued issuedToken
	var lastReply reply // kept to read the headers and the OAuth error code if the request fails
	grant = tokenEndpointRequest(grant, &issued)
	grant.override = func(response reply, outcome Outcome) Outcome {
		lastReply = response
		return outcome
	}

	answer := c.do(ctx, domain, grant)
	if answer.Outcome == OK {
		life = min(cmp.Or(issued.life, life), maxTokenLife)
		return UserToken{Token: issued.token, Expires: began.Add(life), Life: life}, NotRefused, answer, 0
	}

	// Retry-After may be a date by the domain's clock, so compare it with the response's Date header instead of the local time.
	now := clock.Monotonic()
	domainTime, err := http.ParseTime(lastReply.header.Get("Date"))
	if err != nil {
		domainTime = now
	}
	if answer.Outcome == Throttled || answer.Outcome == Unavailable {
		answer.RetryAfter = min(retry.After(lastReply.header, domainTime), maxRetryAfter)
	}
	return UserToken{}, refusalOf(answer, lastReply.body), answer, now.Sub(domainTime)
}

// clockAdvice returns advice to correct Vault's clock if it differs enough from the identity domain's clock to cause a refusal, or else "".
func clockAdvice(ahead time.Duration) string {
	if ahead.Abs() <= assertionBackdate {
		return ""
	}
	direction := "ahead of"
	if ahead < 0 {
		direction = "behind"
	}
	return fmt.Sprintf(" Vault's clock is %s %s the domain's: correct it first.", ahead.Abs().Round(time.Second), direction)
}

// refusalOf returns why the identity domain refused a token request, or NotRefused if the request failed in another way. The OAuth error
// code may be empty, because some domains and gateways omit it. But a 403 without JSON comes from a gateway or a firewall.
func refusalOf(answer Answer, body []byte) TokenRefusal {
	code := objectFrom(body).text("error")
	forbidden := answer.Outcome.MayLackPrivilege() && json.Valid(body)

	switch {
	case answer.Outcome != Refused && answer.HTTPStatus != http.StatusBadRequest && !forbidden:
		return NotRefused
	case code == string(ClientRefused) || code == "unauthorized_client":
		return ClientRefused
	case code == string(AssertionRefused):
		return AssertionRefused
	case code == string(ScopeRefused):
		return ScopeRefused
	}

	return OtherRefusal
}

// claims is the payload of an assertion. It follows Oracle's guides: the audience is a single string, and times are whole seconds.
type claims struct {
	Issuer   string `json:"iss"`
	Subject  string `json:"sub"`
	Audience string `json:"aud"`
	ID       string `json:"jti"`
	Issued   int64  `json:"iat"`
	Expires  int64  `json:"exp"`
}

// signer returns a signer with the request's private key.
func (r TokenRequest) signer() (jose.Signer, error) {
	der, err := base64.StdEncoding.DecodeString(r.Key.Private.Reveal())
	if err != nil {
		return nil, errors.New("the signing key cannot be read")
	}
	private, err := x509.ParsePKCS8PrivateKey(der)
	if err != nil {
		return nil, errors.New("the signing key cannot be read")
	}

	signer, err := jose.NewSigner(
		jose.SigningKey{Algorithm: jose.RS256, Key: jose.JSONWebKey{Key: private, KeyID: r.Key.Alias}},
		(&jose.SignerOptions{}).WithType("JWT"),
	)
	if err != nil {
		return nil, fmt.Errorf("the signing key is of another kind than RSA: %w", err)
	}
	return signer, nil
}

// assertion returns a signed JWT for subject, which is a user or the application itself.
func (r TokenRequest) assertion(signer jose.Signer, subject string, now time.Time) (secret.Value, error) {
	text, err := jwt.Signed(signer).Claims(claims{
		Issuer:   r.ClientID,
		Subject:  subject,
		Audience: r.Audience,
		ID:       rand.Text(),
		Issued:   now.Add(-assertionBackdate).Unix(),
		Expires:  now.Add(r.Life).Unix(),
	}).Serialize()
	if err != nil {
		return secret.Value{}, errors.New("the assertion could not be signed")
	}

	return secret.New(text), nil
}
