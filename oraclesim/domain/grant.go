package domain

import (
	"errors"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-jose/go-jose/v4/jwt"

	"vault-plugin-secrets-oracle-financials/oraclesim/scim"
	"vault-plugin-secrets-oracle-financials/oraclesim/switches"
	"vault-plugin-secrets-oracle-financials/oraclesim/users"
	"vault-plugin-secrets-oracle-financials/oraclesim/wire"
)

// Values of grant_type and client_assertion_type in a token request that uses JWT assertions (RFC 7523).
const (
	assertionGrant       = "urn:ietf:params:oauth:grant-type:jwt-bearer"
	clientAssertionProof = "urn:ietf:params:oauth:client-assertion-type:jwt-bearer"
)

// Bounds on the token lifetime that an assertion can request. They come from the REST API guide of Oracle Primavera Cloud, which uses
// the same identity service.
const (
	minTokenLife = time.Minute
	maxTokenLife = time.Hour
)

type tokenRequest struct {
	domain string // the domain's URL, from the Host header

	id, secret string // from the Basic header or the body
	hasSecret  bool

	clientAssertion, clientAssertionType, clientID string

	grant, scope, assertion string
}

func newTokenRequest(r *http.Request) tokenRequest {
	q := tokenRequest{
		domain:              "https://" + r.Host,
		clientAssertion:     r.PostFormValue("client_assertion"),
		clientAssertionType: r.PostFormValue("client_assertion_type"),
		clientID:            r.PostFormValue("client_id"),
		grant:               r.PostFormValue("grant_type"),
		scope:               r.PostFormValue("scope"),
		assertion:           r.PostFormValue("assertion"),
	}

	q.id, q.secret, q.hasSecret = ClientLogin(r)
	if secret := r.PostFormValue("client_secret"); !q.hasSecret && secret != "" { // many connectors send both in the body
		q.id = q.clientID
		q.secret = secret
		q.hasSecret = true
	}
	return q
}

// ClientLogin returns the client ID and secret from the Basic header, where they are form-encoded (RFC 6749, 2.3.1).
func ClientLogin(r *http.Request) (id, secret string, ok bool) {
	name, password, ok := r.BasicAuth()
	id, errID := url.QueryUnescape(name)
	secret, errSecret := url.QueryUnescape(password)
	return id, secret, ok && errID == nil && errSecret == nil
}

// A grantError is an OAuth error with a code from RFC 6749.
type grantError struct{ code, description string }

func (e grantError) Error() string { return e.description }

// errScopeRemoved refuses an application that an administrator has deprived of the pod's scope.
var errScopeRemoved = grantError{"invalid_scope", "The application does not have the scope."}

// serveToken issues an access token for the client itself (RFC 6749, 4.4) or for the user in an assertion (RFC 7523).
func (a *API) serveToken(w http.ResponseWriter, r *http.Request) {
	if r.Method != http.MethodPost {
		failToken(w, http.StatusMethodNotAllowed, grantError{"invalid_request", "The method must be POST."})
		return
	}

	request := newTokenRequest(r)
	value, life, err := a.domain.grant(request)
	var refused grantError
	switch {
	case err == nil:
		wire.WriteJSON(w, http.StatusOK, wire.TypeJSON, map[string]any{
			"access_token": value,
			"token_type":   "Bearer",
			"expires_in":   int(life.Seconds()),
		})
	case !errors.As(err, &refused):
		failToken(w, http.StatusInternalServerError, grantError{"server_error", "The token could not be signed."})
	case request.grant == assertionGrant && a.domain.users.Switches().DomainErrorForm == switches.ErrorFormBare:
		w.WriteHeader(http.StatusBadRequest)
	case refused.code == "invalid_client":
		failToken(w, http.StatusUnauthorized, refused)
	default:
		failToken(w, http.StatusBadRequest, refused)
	}
}

func failToken(w http.ResponseWriter, status int, e grantError) {
	wire.WriteJSON(w, status, wire.TypeJSON, map[string]string{"error": e.code, "error_description": e.description})
}

// grant authenticates the client and issues the requested token.
func (d *Domain) grant(q tokenRequest) (value string, life time.Duration, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()

	id, err := d.authenticateClient(q)
	if err != nil {
		return "", 0, err
	}
	switch q.grant {
	case "client_credentials":
		return d.grantToClient(id, q.scope)
	case assertionGrant:
		return d.grantToUser(id, q)
	}

	return "", 0, grantError{"unsupported_grant_type", "The grant type must be client_credentials or " + assertionGrant + "."}
}

// authenticateClient verifies the client's secret or assertion and returns its ID. The caller must hold d.mu.
func (d *Domain) authenticateClient(q tokenRequest) (string, error) {
	fail := func(description string) (string, error) { return "", grantError{"invalid_client", description} }
	id := q.id
	switch {
	case q.clientAssertion == "" && (!q.hasSecret || !d.authenticates(q.id, q.secret)):
		return fail("Client authentication failed.")
	case q.clientAssertion != "" && q.hasSecret:
		return "", grantError{"invalid_request", "The client must prove itself in one way, and not in two."}
	case q.clientAssertion != "" && q.clientAssertionType != clientAssertionProof:
		return fail("The client assertion type must be " + clientAssertionProof + ".")
	case q.clientAssertion != "":
		claims, err := d.checkAssertion(q.clientAssertion, q.domain)
		if err != nil {
			return fail("The client assertion " + err.Error() + ".")
		}
		if claims.Subject != claims.Issuer || (q.clientID != "" && q.clientID != claims.Issuer) {
			return fail("The client assertion names another client.")
		}
		id = claims.Issuer
	}

	if a, ok := d.applications[id]; ok && !a.active {
		return fail("OAuth Client app is inactive")
	}
	return id, nil
}

// grantToClient issues a token for the client itself. It does not look for the user who is named like the client, because only the
// pod does. The caller must hold d.mu.
func (d *Domain) grantToClient(id, requested string) (value string, life time.Duration, err error) {
	c, administers := d.clients[id]
	s := d.users.Switches()
	scope, longest := cutExpiry(requested)
	switch {
	case scope == fusionScope && d.scopeRemoved(id):
		return "", 0, errScopeRemoved
	case scope == fusionScope:
		return d.issueUserToken(UserToken{User: id, Application: id}, subjectClient, min(s.TokenLife(s.TokenLifetime), longest))
	case scope != ownScopes:
		return "", 0, grantError{"invalid_scope", "The scope must be " + ownScopes + " or " + fusionScope + "."}
	case !administers:
		return "", 0, grantError{"unauthorized_client", "The client has no right to administer the domain."}
	case c.roles != nil && len(c.roles) == 0:
		return "", 0, grantError{"invalid_scope", "The client has no app role."}
	}

	value, life = d.issueToken(id, longest)
	return value, life, nil
}

// grantToUser issues a token for the subject of an assertion. The caller must hold d.mu.
func (d *Domain) grantToUser(id string, q tokenRequest) (value string, life time.Duration, err error) {
	if _, ok := d.applications[id]; !ok {
		return "", 0, grantError{"unauthorized_client", "The client may not name users."}
	}

	scope, longest := cutExpiry(q.scope)
	if scope != fusionScope {
		return "", 0, grantError{"invalid_scope", "The scope must be " + fusionScope + "."}
	}
	if d.scopeRemoved(id) {
		return "", 0, errScopeRemoved
	}

	claims, err := d.checkAssertion(q.assertion, q.domain)
	if err == nil && claims.Issuer != id {
		err = errors.New("is issued by another client")
	}
	if err == nil {
		err = d.checkSubject(claims)
	}

	if err != nil {
		return "", 0, grantError{"invalid_grant", "The assertion " + err.Error() + "."}
	}

	asked := min(max(claims.Expiry.Time().Sub(d.users.Now()), minTokenLife), maxTokenLife)
	life = min(d.users.Switches().TokenLife(asked), longest)
	return d.issueUserToken(UserToken{User: claims.Subject, Application: id}, subjectUser, life)
}

// cutExpiry returns the scopes without the one that requests a shorter lifetime (OCI IAM, Token Expiry Table), and the longest lifetime that
// the request permits. A malformed lifetime stays among the scopes, which makes them invalid.
func cutExpiry(requested string) (scope string, longest time.Duration) {
	scopes := strings.Split(requested, " ")
	for i, word := range scopes {
		number, isExpiry := strings.CutPrefix(word, "urn:opc:resource:expiry=")
		if seconds, err := strconv.ParseInt(number, 10, 32); isExpiry && err == nil && seconds > 0 {
			return strings.Join(slices.Delete(scopes, i, i+1), " "), time.Duration(seconds) * time.Second
		}
	}
	return requested, math.MaxInt64
}

// checkSubject returns an error if the user named in the assertion may not get a token. The password's state does not matter. The
// user name must match in letter case, because connector guides list a mismatch as a common mistake.
func (d *Domain) checkSubject(claims jwt.Claims) error {
	s := d.users.Switches()
	refused := errors.New("names no user of the domain")
	d.users.Visit(scim.ByName(claims.Subject), nil, func(a *users.Account, now time.Time) {
		own := a.InDomain(s)
		switch {
		case a.Name != claims.Subject:
		case own.Disabled:
			refused = errors.New("names a user who is not active")
		case now.Before(own.LockedUntil) && !s.DomainLockedUserGetsToken:
			refused = errors.New("names a user who is locked")
		default:
			refused = nil
		}
	})

	return refused
}
