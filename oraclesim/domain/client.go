package domain

import (
	"crypto/rand"
	"crypto/subtle"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim/users"
	"vault-plugin-secrets-oracle-financials/oraclesim/wire"
)

// A Right is a permission that a client of the identity domain gets from its application roles.
type Right string

// The rights of a client.
const (
	// RightReadUsers grants access to Users and, for a client without Roles, to PasswordPolicies.
	RightReadUsers Right = "read_users"
	// RightChangePasswords grants access to UserPasswordChanger and UserPasswordResetter.
	RightChangePasswords Right = "change_passwords"
	// RightChangeState grants access to UserLockedStateChanger and UserStatusChanger.
	RightChangeState Right = "change_state"
	// RightManageCertificates grants access to OAuthPartnerCertificates, OAuthClientCertificates and Apps.
	RightManageCertificates Right = "manage_certificates"
)

// Rights returns all rights that a client of the identity domain can have.
func Rights() []Right {
	return []Right{RightReadUsers, RightChangePasswords, RightChangeState, RightManageCertificates}
}

func (r Right) validate() error {
	if slices.Contains(Rights(), r) {
		return nil
	}
	return fmt.Errorf("right %q is unknown: use read_users, change_passwords, change_state or manage_certificates", r)
}

// A Client is a confidential application that administers the identity domain.
type Client struct {
	// ID and Secret authenticate token requests. Neither may be empty, and ID must not contain a colon (RFC 7617).
	ID     string
	Secret string
	// Rights lists the client's rights. If it is nil, the client has all rights.
	Rights []Right
	// Roles, if not nil, takes the place of Rights. A denied request then gets 401 instead of 403, as was reported of a real domain.
	// A client with an empty list gets no token.
	Roles []AppRole
}

// ClientState describes a client, without its secret.
type ClientState struct {
	ID     string  `json:"id"`
	Rights []Right `json:"rights"`
	// Tokens is the number of the client's valid access tokens.
	Tokens int `json:"tokens"`
}

type client struct {
	secret users.Digest
	rights []Right
	roles  []AppRole
}

// A token is an access token for administering the domain. Domain.tokens stores it under the digest of its value.
type token struct {
	client string
	expiry time.Time
}

// AddClient adds a client to the domain.
func (d *Domain) AddClient(c Client) error {
	switch {
	case c.ID == "" || strings.Contains(c.ID, ":"):
		return fmt.Errorf("client id %q must be non-empty and hold no colon", c.ID)
	case c.Secret == "":
		return fmt.Errorf("client %q needs a secret", c.ID)
	}

	for _, right := range c.Rights {
		if err := right.validate(); err != nil {
			return fmt.Errorf("client %q: %w", c.ID, err)
		}
	}

	switch {
	case c.Roles != nil && c.Rights != nil:
		return fmt.Errorf("client %q can have rights or app roles, but not both", c.ID)
	case c.Roles != nil:
		var err error
		if c.Rights, err = rightsOf(c.Roles); err != nil {
			return fmt.Errorf("client %q: %w", c.ID, err)
		}
	case c.Rights == nil:
		c.Rights = Rights()
	}

	d.mu.Lock()
	defer d.mu.Unlock()

	if _, exists := d.clients[c.ID]; exists {
		return fmt.Errorf("client %q exists already", c.ID)
	}

	d.clients[c.ID] = &client{
		secret: users.DigestOf(c.Secret),
		rights: slices.Clone(c.Rights),
		roles:  slices.Clone(c.Roles),
	}
	return nil
}

// ErrUnknownClient is returned, wrapped, if a client does not exist.
var ErrUnknownClient = errors.New("the domain has no such client")

// SetClientSecret replaces a client's secret. Its tokens stay valid until they expire or are revoked.
func (d *Domain) SetClientSecret(id, secret string) error {
	d.mu.Lock()
	defer d.mu.Unlock()

	c, ok := d.clients[id]
	if !ok {
		return fmt.Errorf("client %q: %w", id, ErrUnknownClient)
	}
	if secret == "" {
		return fmt.Errorf("client %q needs a secret", id)
	}

	c.secret = users.DigestOf(secret)
	return nil
}

// RemoveClient deletes a client and its tokens.
func (d *Domain) RemoveClient(id string) error {
	d.mu.Lock()
	defer d.mu.Unlock()

	if _, ok := d.clients[id]; !ok {
		return fmt.Errorf("client %q: %w", id, ErrUnknownClient)
	}

	delete(d.clients, id)
	for key, t := range d.tokens {
		if t.client == id {
			delete(d.tokens, key)
		}
	}
	return nil
}

// Clients returns the clients, sorted by ID.
func (d *Domain) Clients() []ClientState {
	d.mu.Lock()
	defer d.mu.Unlock()

	d.deleteExpiredTokens()
	tokens := make(map[string]int)
	for _, t := range d.tokens {
		tokens[t.client]++
	}

	var states []ClientState
	for id, c := range d.clients {
		states = append(states, ClientState{ID: id, Rights: slices.Clone(c.rights), Tokens: tokens[id]})
	}

	slices.SortFunc(states, func(a, b ClientState) int { return strings.Compare(a.ID, b.ID) })
	return states
}

// RevokeTokens revokes all tokens for administering the domain, and returns how many were valid.
func (d *Domain) RevokeTokens() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.deleteExpiredTokens()
	revoked := len(d.tokens)
	clear(d.tokens)
	return revoked
}

// deleteExpiredTokens removes expired entries from d.tokens. The caller must hold d.mu.
func (d *Domain) deleteExpiredTokens() {
	now := d.users.Now()
	for key, t := range d.tokens {
		if !now.Before(t.expiry) {
			delete(d.tokens, key)
		}
	}
}

// authenticates reports whether secret belongs to the client or application with the given ID. The caller must hold d.mu.
func (d *Domain) authenticates(id, secret string) bool {
	given := users.DigestOf(secret)
	if c, ok := d.clients[id]; ok && subtle.ConstantTimeCompare(given[:], c.secret[:]) == 1 {
		return true
	}
	a, ok := d.applications[id]
	return ok && subtle.ConstantTimeCompare(given[:], a.secret[:]) == 1
}

// issueToken returns a new access token for a client, which lives at most for longest, and stores only its digest. The caller must hold d.mu.
func (d *Domain) issueToken(id string, longest time.Duration) (value string, lifetime time.Duration) {
	d.deleteExpiredTokens()
	value = rand.Text() + rand.Text()
	lifetime = min(d.users.Switches().TokenLifetime, longest)
	d.tokens[users.DigestOf(value)] = token{client: id, expiry: d.users.Now().Add(lifetime)}
	return value, lifetime
}

// ClientOf returns the ID of the client that owns the request's access token, or "" if there is no valid token.
func (d *Domain) ClientOf(r *http.Request) string {
	d.mu.Lock()
	defer d.mu.Unlock()
	value, carried := wire.BearerToken(r)
	t, ok := d.tokens[users.DigestOf(value)]
	if !carried || !ok || !d.users.Now().Before(t.expiry) {
		return ""
	}
	return t.client
}
