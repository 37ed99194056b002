package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/hashicorp/vault/api"
)

// Credential is a user with an access token or a password, as read from token/ or creds/.
type Credential struct {
	// ServerURL is the pod's URL without a path. RESTAPIURL is the base URL of its REST resources and ends with a slash.
	ServerURL, RESTAPIURL string
	Username              string
	// StandbyUsername is the other account of a pair. It is empty for a single account, with a token, or if Vault cannot send a query.
	StandbyUsername string
	// Password is empty if the credential is a token. Use the BasicAuth method to get an error instead of an empty password.
	Password Password
	// Token is the access token, empty if there is a password. It has the type Password, so that it cannot be printed either.
	Token Password
	// Expires is when the token expires, by the clock of Vault's server.
	Expires time.Time
	// Timeout is the limit for one request, including reading the answer. The Client enforces it.
	Timeout time.Duration
	// RetryAttempts is how many times the application should retry a request after a temporary failure, but never after a 401 or 403.
	// The Client leaves these retries to the application.
	RetryAttempts int
	// Modules are the codes of the selected finance modules, such as GL, or only "none" if the engine checks no module.
	Modules []string
	// Version starts at 1 and grows by 1 with every new password. It is 0 with a token.
	Version int
	// LastVaultRotation is when this user name and password became current. It is zero with a token.
	LastVaultRotation time.Time
	// TTL is how long to cache the credential. For a password it is between a second and an hour. For a token it is two thirds of the
	// remaining lifetime.
	TTL time.Duration

	life  time.Duration // full lifetime of a token
	state passwordState
	// engineFailures is the number of logins by the engine and by operators that Oracle may count towards a lock.
	engineFailures int
	readerFailures int // the same for the logins that readers have reported
	// engineCountsTests means that the engine counts a reader's refused test among its own logins. It is false for a token, and for a
	// password that was read through a Vault that cannot send a query, and so cannot report a test.
	engineCountsTests bool
	// loginLimit is how many logins the engine allows this Client beside its replicas. It applies only if hasLoginLimit is set.
	loginLimit    int
	hasLoginLimit bool
}

// hasFailuresInVault reports whether the engine counts failed logins that an accepted one would clear.
func (c Credential) hasFailuresInVault() bool { return c.engineFailures+c.readerFailures > 0 }

// passwordState is the password_state field of Vault's creds/ path. It is empty for a token, and for a read without watch=true.
type passwordState string

const (
	stateVerified passwordState = "verified"
	stateRotating passwordState = "rotating"
	stateReplaced passwordState = "replaced"
	stateRefused  passwordState = "refused"
)

func (s passwordState) sendable() bool {
	return s != stateRotating && s != stateReplaced && s != stateRefused
}

// same reports whether c and other are the same token or password. Two passwords match if they have the same version and rotation time, or
// the same user name and text.
func (c Credential) same(other Credential) bool {
	if c.byToken() || other.byToken() {
		return c.Token.Equal(other.Token) && c.Username == other.Username && c.ServerURL == other.ServerURL
	}
	return (c.Version == other.Version && c.LastVaultRotation.Equal(other.LastVaultRotation)) ||
		(c.Username == other.Username && c.Password.Equal(other.Password))
}

// olderThan reports whether c is an earlier password than other. A lagging Vault node may return such a password. Both the version
// and the rotation time must be lower, because neither is reliable alone: a recreated integration restarts at version 1, and server
// clocks differ. The result is false for tokens, because each is valid until it expires.
func (c Credential) olderThan(other Credential) bool {
	return !c.byToken() && c.Version < other.Version && c.LastVaultRotation.Before(other.LastVaultRotation)
}

// serves reports whether the URL has the same scheme, host and port as c.ServerURL.
func (c Credential) serves(address *url.URL) bool {
	server, err := url.Parse(c.ServerURL)
	return err == nil && strings.EqualFold(address.Scheme, server.Scheme) && strings.EqualFold(address.Hostname(), server.Hostname()) &&
		port(address) == port(server)
}

// host returns the host and port of c.ServerURL.
func (c Credential) host() string {
	return strings.TrimSuffix(strings.TrimPrefix(c.ServerURL, "https://"), "/")
}

func port(address *url.URL) string {
	if address.Port() == "" {
		return "443" // the scheme is always https
	}
	return address.Port()
}

// parse converts Vault's response to a Credential. Its errors never quote a value, which could be a misplaced secret.
func parse(answer *api.Secret) (Credential, error) {
	if answer == nil || answer.Data == nil {
		return Credential{}, errNotFound
	}

	// f remembers a bad field, so one test at the end is enough.
	f := fields{data: answer.Data}
	c := Credential{
		ServerURL:     f.text("server_url"),
		RESTAPIURL:    f.text("rest_api_url"),
		Username:      f.text("username"),
		Timeout:       f.seconds("timeout"),
		RetryAttempts: int(f.number("retry_attempts")),
		Modules:       f.list("modules"),
		TTL:           f.seconds("ttl"),
	}
	if _, byToken := answer.Data["token"]; byToken {
		f.tokenInto(&c)
	} else {
		f.passwordInto(&c)
	}
	if f.err != nil {
		return Credential{}, f.err
	}

	server, err := url.Parse(c.ServerURL)
	switch {
	case err != nil || server.Scheme != "https" || server.Host == "":
		return Credential{}, errors.New("its server_url is not an https address: write the integration's server_url again")
	case c.Username == "" || (c.Password.Reveal() == "" && !c.byToken()):
		return Credential{}, errors.New("it has no user name, or neither token nor password: the path must be that of token/ or creds/")
	}
	return c, nil
}

// fields reads typed values from a response and records the first error.
type fields struct {
	data map[string]any
	err  error
}

func (f *fields) tokenInto(c *Credential) {
	c.Token = NewPassword(f.text("token"))
	c.Expires = f.instant("expires_time")
	c.life = f.seconds("rotation_period")
	if !strings.EqualFold(f.text("token_type"), "Bearer") {
		f.wrong("token_type", "Bearer")
	}
}

func (f *fields) passwordInto(c *Credential) {
	c.Password = NewPassword(f.text("password"))
	c.Version = int(f.number("credential_version"))
	c.LastVaultRotation = f.instant("last_vault_rotation")
	c.StandbyUsername, _ = f.data["standby_username"].(string)
	state, _ := f.data["password_state"].(string)
	c.state = passwordState(state)
	_, c.engineCountsTests = f.data["failed_logins"]
	if c.engineCountsTests {
		c.engineFailures = int(f.number("failed_logins"))
		c.readerFailures = int(f.number("reported_logins"))
	}
	_, c.hasLoginLimit = f.data["login_limit"]
	if c.hasLoginLimit {
		c.loginLimit = int(f.number("login_limit"))
	}
}

func (f *fields) wrong(name, want string) {
	if f.err == nil {
		f.err = fmt.Errorf("its %s is not %s: the path must be that of token/ or creds/", name, want)
	}
}

func (f *fields) text(name string) string {
	value, ok := f.data[name].(string)
	if !ok {
		f.wrong(name, "a text")
	}
	return value
}

// number returns a non-negative integer field. Vault's client decodes it as json.Number, and test fakes use int.
func (f *fields) number(name string) int64 {
	switch value := f.data[name].(type) {
	case json.Number:
		if n, err := value.Int64(); err == nil && n >= 0 {
			return n
		}
	case int:
		if value >= 0 {
			return int64(value)
		}
	}

	f.wrong(name, "a whole number")
	return 0
}

func (f *fields) seconds(name string) time.Duration {
	const most = int64(1<<63-1) / int64(time.Second)
	return time.Duration(min(f.number(name), most)) * time.Second
}

func (f *fields) instant(name string) time.Time {
	value, err := time.Parse(time.RFC3339, f.text(name))
	if err != nil {
		f.wrong(name, "a time in RFC 3339")
	}
	return value
}

func (f *fields) list(name string) []string {
	switch values := f.data[name].(type) {
	case []string:
		return values
	case []any:
		texts := make([]string, 0, len(values))
		for _, value := range values {
			if text, ok := value.(string); ok {
				texts = append(texts, text)
			}
		}
		if len(texts) == len(values) {
			return texts
		}
	}

	f.wrong(name, "a list of texts")
	return nil
}
