package domain

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/jwt"

	"vault-plugin-secrets-oracle-financials/oraclesim/users"
	"vault-plugin-secrets-oracle-financials/oraclesim/wire"
)

// The OAuth audience and scope of the pod's REST services. Oracle joins the two URNs in the scope without a separator.
const (
	fusionAudience = "urn:opc:resource:faaas:fa:SYSTEM"
	fusionScope    = fusionAudience + "urn:opc:resource:consumer::all"
)

// FusionScope returns the scope to request in a token for the pod.
func (d *Domain) FusionScope() string { return fusionScope }

// UserToken describes an access token for the pod, without its value.
type UserToken struct {
	ID string `json:"id"`
	// User is the token's subject: a user name, or the client ID for the client_credentials grant.
	User        string    `json:"user"`
	Application string    `json:"application"`
	Issued      time.Time `json:"issued_time"`
	Expires     time.Time `json:"expires_time"`
}

// Values of the sub_type claim, which says whether an access token was issued for a user or for a client.
const (
	subjectUser   = "user"
	subjectClient = "client"
)

// tokenClaims holds the Oracle-specific claims of an access token.
type tokenClaims struct {
	Client string `json:"client_id"`
	Kind   string `json:"sub_type"`
	Scope  string `json:"scope"`
}

// issueUserToken returns a new access token for the pod. Its value is not stored. The caller must hold d.mu.
func (d *Domain) issueUserToken(t UserToken, kind string, life time.Duration) (string, time.Duration, error) {
	t.ID = rand.Text()
	t.Issued = d.users.Now()

	// JWT times are whole seconds. Round up, so that the token does not expire early.
	t.Expires = t.Issued.Add(life + time.Second - 1).Truncate(time.Second)
	signer, err := jose.NewSigner(jose.SigningKey{Algorithm: jose.ES256, Key: d.tokenKey}, (&jose.SignerOptions{}).WithType("JWT"))
	if err != nil {
		return "", 0, fmt.Errorf("sign the access token: %w", err)
	}

	value, err := jwt.Signed(signer).Claims(jwt.Claims{
		Issuer:   genericAudience,
		Subject:  t.User,
		Audience: jwt.Audience{fusionAudience},
		ID:       t.ID,
		IssuedAt: jwt.NewNumericDate(t.Issued),
		Expiry:   jwt.NewNumericDate(t.Expires),
	}).Claims(tokenClaims{Client: t.Application, Kind: kind, Scope: "urn:opc:resource:consumer::all"}).Serialize()
	if err != nil {
		return "", 0, fmt.Errorf("sign the access token: %w", err)
	}

	d.deleteExpiredUserTokens()
	d.userTokens[t.ID] = t
	return value, life, nil
}

// readUserToken returns the claims of a token and reports whether the domain issued it for the pod. It needs no lock.
func (d *Domain) readUserToken(value string) (claims jwt.Claims, kind string, ok bool) {
	token, err := jwt.ParseSigned(value, []jose.SignatureAlgorithm{jose.ES256})
	if err != nil {
		return claims, "", false
	}
	var more tokenClaims
	if err := token.Claims(d.tokenKey.Public(), &claims, &more); err != nil {
		return jwt.Claims{}, "", false
	}
	return claims, more.Kind, true
}

// deleteExpiredUserTokens removes expired entries from d.userTokens. The caller must hold d.mu.
func (d *Domain) deleteExpiredUserTokens() {
	now := d.users.Now()
	maps.DeleteFunc(d.userTokens, func(_ string, t UserToken) bool { return !now.Before(t.Expires) })
}

// UserTokens returns the valid access tokens for the pod, oldest first.
func (d *Domain) UserTokens() []UserToken {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.deleteExpiredUserTokens()
	return slices.SortedFunc(maps.Values(d.userTokens), func(a, b UserToken) int {
		return cmp.Or(a.Issued.Compare(b.Issued), strings.Compare(a.ID, b.ID))
	})
}

// RevokeUserTokens revokes all access tokens for the pod, and returns how many were valid. A real domain cannot do this. The method
// lets tests check how a program handles a refused token.
func (d *Domain) RevokeUserTokens() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.deleteExpiredUserTokens()
	revoked := len(d.userTokens)
	clear(d.userTokens)
	return revoked
}

// UserOf returns the subject of the request's access token, or "" if the request has no token for the pod.
func (d *Domain) UserOf(r *http.Request) string {
	value, carried := wire.BearerToken(r)
	if !carried {
		return ""
	}
	claims, _, _ := d.readUserToken(value)
	return claims.Subject
}

// JudgeToken validates an access token for use at the pod. It does not check the user's account.
func (d *Domain) JudgeToken(value string) users.JudgedToken {
	claims, kind, issued := d.readUserToken(value)
	d.mu.Lock()
	defer d.mu.Unlock()

	_, administers := d.tokens[users.DigestOf(value)]
	_, valid := d.userTokens[claims.ID]
	t := users.JudgedToken{ID: claims.ID, User: claims.Subject, Reason: users.BearerAccepted}
	switch {
	case administers:
		t.Reason = users.BearerWrongAudience
	case !issued:
		t.Reason = users.BearerForeign
	case !d.users.Now().Before(claims.Expiry.Time()):
		t.Reason = users.BearerExpired
	case !valid:
		t.Reason = users.BearerRevoked
	case kind == subjectClient && d.users.Switches().ClientCredentialsEnded:
		t.Reason = users.BearerClientCredentials
	}

	return t
}
