package client

import (
	"errors"
	"net/http"
	"time"
)

const (
	// expiryMargin is how long before its expiry a token stops being sent, so that it is still valid on arrival.
	expiryMargin = 5 * time.Second
	// longestMinTTL is the largest min_ttl that token/ accepts. Asking for this much remaining lifetime nearly always yields a new token.
	longestMinTTL = time.Hour
	// tokenBlock is how long the Client stops sending a user's tokens after Oracle has refused two of them in a row.
	tokenBlock = time.Hour
)

// ErrNoPassword is the error of BasicAuth if the credential is a token.
var ErrNoPassword = errors.New("there is no password, because access is by a token: send the request through the Client, or Credential.Token as a bearer token")

// BasicAuth returns the user name and password, for a program that sends them itself. If the credential is a token, it fails
// with ErrNoPassword. So the program cannot send an empty password, which Oracle would count as a failed login.
func (c Credential) BasicAuth() (username, password string, err error) {
	if c.byToken() {
		return "", "", ErrNoPassword
	}
	return c.Username, c.Password.Reveal(), nil
}

func (c Credential) authorize(request *http.Request) {
	if c.byToken() {
		request.Header.Set("Authorization", "Bearer "+c.Token.Reveal())
		return
	}
	request.SetBasicAuth(c.Username, c.Password.Reveal())
}

func (c Credential) byToken() bool { return c.Token.Reveal() != "" }

// renews reports whether c and other are tokens for the same user and server.
func (c Credential) renews(other Credential) bool {
	return c.byToken() && other.byToken() && c.Username == other.Username && c.ServerURL == other.ServerURL
}

// end returns when to stop sending a token that was requested at the given time. It returns zero for a password. Vault sets TTL to two
// thirds of the token's remaining lifetime, so end multiplies TTL by 1.5 to recover that lifetime, and then subtracts a margin. The Expires
// field is not used, because Vault's clock may differ from ours.
func (c Credential) end(asked time.Time) time.Time {
	if !c.byToken() {
		return time.Time{}
	}
	return asked.Add(c.TTL + c.TTL/2 - expiryMargin)
}
