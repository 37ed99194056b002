package client

import (
	"errors"
	"net/http"
	"time"
)

const (
	// expiryMargin is how long before its expiry a token stops being sent, so that it is still valid on arrival.
	expiryMargin = 5 * time.Second
	// longestMinTTL is the largest min_ttl that token/ accepts. It almost always yields a new token.
	longestMinTTL = time.Hour
	// tokenHold is how long a user's tokens are withheld after Oracle also refused the replacement token.
	tokenHold = time.Hour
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

// end returns when to stop sending a token requested at the given time, or zero for a password. Server clocks differ, so it ignores
// Expires and uses TTL, which is two thirds of the remaining lifetime.
func (c Credential) end(asked time.Time) time.Time {
	if !c.byToken() {
		return time.Time{}
	}
	return asked.Add(c.TTL + c.TTL/2 - expiryMargin)
}
