package proxy

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hashicorp/vault/api"
	"golang.org/x/sync/singleflight"

	"vault-plugin-secrets-oracle-financials/agent/proxy/message"
	"vault-plugin-secrets-oracle-financials/client"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

const (
	// connectorCacheTTL is how long the proxy caches the connector's login: the user name and password that programs must send to the
	// proxy, which it reads from Vault's connector/ path.
	connectorCacheTTL = 10 * time.Second
	// minConnectorReadInterval is the minimum time between two reads of Vault, however many wrong logins arrive.
	minConnectorReadInterval = time.Second
	// connectorReadTimeout is the timeout for one read of Vault.
	connectorReadTimeout = 5 * time.Second
	// maxUserChecks is how many logins of one request are compared with the users of the web config file. Each comparison is slow.
	maxUserChecks = 3
)

var (
	errWrongLogin = &statusError{http.StatusForbidden, Denied, "it tests a login that is not valid for the proxy, " +
		"and the proxy cannot test other users' passwords: send such tests to Oracle directly"}
	errNoWebLogin = &statusError{http.StatusUnauthorized, Denied, "it requires a login, but its web config file has lost its users " +
		"or its demand for client certificates: restore them, or restart the proxy with --login"}
	errPasswordInURL = invalid(http.StatusBadRequest, "its address contains the proxy's password: send that only as the login")
)

// An authenticatedCaller is a login that the proxy has accepted.
type authenticatedCaller struct {
	loginGeneration    int    // the generation of the connector's login when the caller was accepted
	user, passwordHash string // a user of the web config file and its password hash; both empty for the connector's login
}

// authenticateCaller checks the program's login to the proxy, in the Authorization header or in the SOAP message, or else its session.
func (x *exchange) authenticateCaller(ctx context.Context) error {
	p := x.proxy
	if p.loginCache == nil { // the proxy requires no login
		return x.checkValidateLoginUsers(ctx)
	}

	// SOAP clients fetch the WSDL before they log in, so such a request is forwarded without a credential.
	logins := x.applicationLogins()
	if len(logins) == 0 && x.asksForDescription() {
		credential, err := p.client.Credential(ctx)
		x.omitsCredential = true
		x.podURLIfNoCredential = credential.ServerURL
		return cmp.Or(err, x.stripConnectorPassword(p.loginCache.getOrRefresh(ctx)))
	}

	arrived := clock.Monotonic()
	var cached *connectorLogin
	if len(logins) > 0 {
		cached = p.loginCache.getOrRefresh(ctx)
		if who, ok := p.identify(ctx, cached, logins); ok {
			return x.admitCallerAndStripPassword(ctx, cached, who)
		}
	}

	// Without a valid login, the request may still belong to a session.
	if resumed, err := x.admitIfInSession(ctx); resumed || err != nil {
		return err
	}
	if len(logins) == 0 {
		return p.proxyLoginRequiredError()
	}

	// The connector's login may have changed since it was cached, so read it again. While Vault is unreachable, rely on the cached login,
	// which did not match.
	if cached.vaultUnreachable && cached.vaultReadErr == nil {
		return p.proxyLoginRequiredError()
	}
	current := p.loginCache.get(ctx, arrived)
	if current.generation != cached.generation {
		if who, ok := p.identify(ctx, current, logins); ok {
			return x.admitCallerAndStripPassword(ctx, current, who)
		}
	}
	return cmp.Or(current.vaultReadErr, p.proxyLoginRequiredError())
}

// applicationLogins returns the logins that the program has sent, in the Authorization header and in a SOAP message.
func (x *exchange) applicationLogins() []message.Login {
	var logins []message.Login
	if username, password, ok := x.request.BasicAuth(); ok {
		logins = append(logins, message.Login{Username: username, Password: secret.New(password)})
	}
	if x.body.soap != nil {
		logins = append(logins, x.body.soap.Logins...)
	}
	return logins
}

// asksForDescription reports whether the request only fetches a WSDL or a schema.
func (x *exchange) asksForDescription() bool {
	r := x.request
	return r.Method == http.MethodGet && r.ContentLength == 0 && x.normalizedPath.IsDescription(r.URL.RawQuery)
}

// identify returns the caller, and reports whether one of the sent logins is valid for the proxy. A valid login is the known login from
// Vault's connector/ path, or that of a user in the web config file.
func (p *Proxy) identify(ctx context.Context, known *connectorLogin, sent []message.Login) (authenticatedCaller, bool) {
	if known.vaultReadErr != nil || slices.ContainsFunc(sent, known.accepts) {
		return authenticatedCaller{loginGeneration: known.generation}, known.vaultReadErr == nil
	}
	for _, login := range sent[:min(len(sent), maxUserChecks)] {
		if hash, ok := p.users.Verify(ctx, login.Username, login.Password.Reveal()); ok {
			return authenticatedCaller{known.generation, login.Username, hash}, true
		}
	}
	return authenticatedCaller{}, false
}

// admitCallerAndStripPassword records who logged in, and removes the connector's password from the request. It returns an error if a validateLogin
// operation tests a login that is not valid for the proxy. The proxy replaces the tested login with the integration's, so Oracle would
// confirm any login.
func (x *exchange) admitCallerAndStripPassword(ctx context.Context, known *connectorLogin, who authenticatedCaller) error {
	x.caller = who
	if x.body.soap != nil {
		for _, login := range x.body.soap.ValidateOnlyLogins {
			if _, ok := x.proxy.identify(ctx, known, []message.Login{login}); !ok {
				return errWrongLogin
			}
		}
	}
	return x.stripConnectorPassword(known)
}

// stripConnectorPassword keeps the connector's password out of the forwarded request. A program may repeat it where Oracle expects
// no login, and Oracle would log it.
func (x *exchange) stripConnectorPassword(known *connectorLogin) error {
	if known.vaultReadErr != nil {
		return nil //nolint:nilerr // there is no password to hide
	}

	password := known.Password.Reveal()
	basic := base64.StdEncoding.EncodeToString([]byte(known.Username + ":" + password))
	hasPassword := func(text string) bool {
		return strings.Contains(text, password) || strings.Contains(text, url.QueryEscape(password)) || strings.Contains(text, basic)
	}
	if hasPassword(x.request.RequestURI) {
		return errPasswordInURL
	}

	maps.DeleteFunc(x.request.Header, func(_ string, values []string) bool { return slices.ContainsFunc(values, hasPassword) })
	return nil
}

// checkValidateLoginUsers returns an error if a validateLogin operation tests a user other than the integration's. It does not compare the
// password, because programs keep sending their old one after a rotation.
func (x *exchange) checkValidateLoginUsers(ctx context.Context) error {
	if x.body.soap == nil || len(x.body.soap.ValidateOnlyLogins) == 0 {
		return nil
	}

	credential, err := x.proxy.client.Credential(ctx)
	if err != nil || credential.Password.Reveal() == "" { // with a token, sendWithBody rejects validateLogin for any user
		return err
	}

	for _, login := range x.body.soap.ValidateOnlyLogins {
		name := login.Username
		if name == "" || (!strings.EqualFold(name, credential.Username) && !strings.EqualFold(name, credential.StandbyUsername)) {
			return &statusError{http.StatusForbidden, Denied, "it tests the login of another user than the integration's, " +
				"and the proxy cannot do that: use the name " + credential.Username + ", or send such tests to Oracle directly"}
		}
	}
	return nil
}

// A connectorLoginCache caches the login that programs must send to the proxy. The login comes from Vault's connector/ path.
type connectorLoginCache struct {
	vault     client.Vault
	vaultPath string
	reads     singleflight.Group
	last      atomic.Pointer[connectorLogin]
}

// A connectorLogin is the result of reading Vault's connector/ path. While Vault is unreachable, it holds the last known login.
type connectorLogin struct {
	message.Login
	serverURL        string
	vaultReadErr     error // why there is no login
	readAt           time.Time
	vaultUnreachable bool
	generation       int // incremented when the login changes, or is readable again after access was withdrawn
}

// accepts reports whether the program sent the expected login. Like Oracle, it ignores the case of the user name.
func (l *connectorLogin) accepts(sent message.Login) bool {
	return l.vaultReadErr == nil && strings.EqualFold(sent.Username, l.Username) && l.Password.Equal(sent.Password)
}

// getOrRefresh returns a login that is at most connectorCacheTTL old.
func (c *connectorLoginCache) getOrRefresh(ctx context.Context) *connectorLogin {
	return c.get(ctx, clock.Monotonic().Add(-connectorCacheTTL))
}

// get returns the cached login, after refreshing it from Vault if it was read before since. If Vault was unreachable a moment ago, get
// returns the old login at once and refreshes it in the background.
func (c *connectorLoginCache) get(ctx context.Context, since time.Time) *connectorLogin {
	for {
		last := c.last.Load()
		if last != nil && !last.readAt.Before(since) {
			return last
		}

		done := c.reads.DoChan("", func() (any, error) {
			c.last.Store(c.readFromVault(context.WithoutCancel(ctx)))
			return nil, nil
		})

		if last != nil && last.vaultUnreachable && last.vaultReadErr == nil && time.Since(last.readAt) < 2*connectorCacheTTL {
			return last
		}

		select {
		case <-done:
		case <-ctx.Done():
			return &connectorLogin{vaultReadErr: ctx.Err()}
		}
	}
}

// readFromVault reads the login from Vault, at least minConnectorReadInterval after the last read. While Vault is unreachable, the last login stays
// valid.
func (c *connectorLoginCache) readFromVault(ctx context.Context) *connectorLogin {
	last := c.last.Load()
	hadLogin := last != nil && last.vaultReadErr == nil
	if last != nil && time.Since(last.readAt) < minConnectorReadInterval {
		<-time.After(minConnectorReadInterval - time.Since(last.readAt))
	}

	ctx, cancel := context.WithTimeout(ctx, connectorReadTimeout)
	defer cancel()
	next := &connectorLogin{readAt: clock.Monotonic()}
	answer, err := c.vault.ReadWithContext(ctx, c.vaultPath)

	// After a 403, the agent's Vault token may only have expired. Wait for its next login to Vault, and read once more.
	// A second 403 means that access was withdrawn, which ends every session.
	if refusal, ok := errors.AsType[*api.ResponseError](err); ok && refusal.StatusCode == http.StatusForbidden && hadLogin {
		<-time.After(minConnectorReadInterval)
		answer, err = c.vault.ReadWithContext(ctx, c.vaultPath)
	}

	next.vaultUnreachable = err != nil && !client.IsWithdrawn(err)
	switch {
	case next.vaultUnreachable && hadLogin:
		next.Login = last.Login
	case err != nil:
		next.vaultReadErr = fmt.Errorf("read %s: %w", c.vaultPath, err)
	case answer == nil:
		next.vaultReadErr = fmt.Errorf("read %s: it does not exist: check the integration's name", c.vaultPath)
	default:
		password, _ := answer.Data["oracle-financials-password"].(string)
		next.Username, _ = answer.Data["oracle-financials-username"].(string)
		next.serverURL, _ = answer.Data["oracle-financials-server-url"].(string)
		next.Password = secret.New(password)
		if next.Username == "" || password == "" {
			next.vaultReadErr = errors.New("connector/ has no user name or no password: set proxy_url for the integration")
		}
	}

	// A new generation ends the sessions that were opened with the earlier login.
	if last != nil {
		next.generation = last.generation
		if changed := !last.accepts(next.Login); changed && next.vaultReadErr == nil { // also true if last has an error, as after a withdrawal
			next.generation++
		}
	}
	return next
}
