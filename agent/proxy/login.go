package proxy

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/singleflight"

	"vault-plugin-secrets-oracle-financials/agent/proxy/message"
	"vault-plugin-secrets-oracle-financials/client"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

const (
	// connectorAge is how long the proxy caches the login that programs must send, which it reads from Vault's connector/ path.
	connectorAge = 10 * time.Second
	// connectorGap is the minimum time between two reads of Vault, however many wrong logins arrive.
	connectorGap = time.Second
	// connectorLimit is the timeout for one read of Vault.
	connectorLimit = 5 * time.Second
)

// authenticate checks the program's login to the proxy, in the Authorization header or in the SOAP message.
func (x *exchange) authenticate(ctx context.Context) error {
	c, r := x.proxy.connector, x.request
	if c == nil {
		return nil
	}
	var sent []message.Login
	if username, password, ok := r.BasicAuth(); ok {
		sent = append(sent, message.Login{Username: username, Password: secret.New(password)})
	}
	if x.body.soap != nil {
		sent = append(sent, x.body.soap.Logins...)
	}
	if len(sent) == 0 {
		// SOAP clients fetch the WSDL before they log in, so such a request is forwarded without a credential.
		if x.anonymous = r.Method == http.MethodGet && r.ContentLength == 0 && x.service.IsDescription(r.URL.RawQuery); x.anonymous {
			return nil
		}
		return x.proxy.errDenied()
	}
	now := time.Now()
	known := c.get(ctx, now.Add(-connectorAge))
	if !slices.ContainsFunc(sent, known.accepts) && (!known.unreachable || known.err != nil) {
		known = c.get(ctx, now) // read Vault again, because the login may have changed since it was cached
	}
	if known.err == nil && !slices.ContainsFunc(sent, known.accepts) {
		return x.proxy.errDenied()
	}
	return known.err
}

// A connector caches the login that programs must send to the proxy. The login comes from Vault's connector/ path.
type connector struct {
	vault client.Vault
	path  string
	reads singleflight.Group
	last  atomic.Pointer[connectorLogin]
}

// A connectorLogin is the result of reading Vault's connector/ path. While Vault is unreachable, it holds the last known login.
type connectorLogin struct {
	message.Login
	serverURL   string
	err         error // why there is no login
	readAt      time.Time
	unreachable bool
}

// accepts reports whether the program sent the expected login. Like Oracle, it ignores the case of the user name.
func (l *connectorLogin) accepts(sent message.Login) bool {
	return l.err == nil && strings.EqualFold(sent.Username, l.Username) && l.Password.Equal(sent.Password)
}

// get returns the cached login, after refreshing it from Vault if it was read before since. If Vault was unreachable a moment ago, get
// returns the old login at once and refreshes it in the background.
func (c *connector) get(ctx context.Context, since time.Time) *connectorLogin {
	for {
		last := c.last.Load()
		if last != nil && !last.readAt.Before(since) {
			return last
		}
		done := c.reads.DoChan("", func() (any, error) {
			c.last.Store(c.read(context.WithoutCancel(ctx)))
			return nil, nil
		})
		if last != nil && last.unreachable && last.err == nil && time.Since(last.readAt) < 2*connectorAge {
			return last
		}
		select {
		case <-done:
		case <-ctx.Done():
			return &connectorLogin{err: ctx.Err()}
		}
	}
}

func (c *connector) read(ctx context.Context) *connectorLogin {
	last := c.last.Load()
	if last != nil && time.Since(last.readAt) < connectorGap {
		<-time.After(connectorGap - time.Since(last.readAt))
	}
	ctx, cancel := context.WithTimeout(ctx, connectorLimit)
	defer cancel()
	next := &connectorLogin{readAt: time.Now()}
	answer, err := c.vault.ReadWithContext(ctx, c.path)
	switch next.unreachable = err != nil && !client.IsWithdrawn(err); {
	case next.unreachable && last != nil && last.err == nil:
		next.Login = last.Login
	case err != nil:
		next.err = fmt.Errorf("read %s: %w", c.path, err)
	case answer == nil:
		next.err = fmt.Errorf("read %s: it does not exist: check the integration's name", c.path)
	default:
		password, _ := answer.Data["oracle-financials-password"].(string)
		next.Username, _ = answer.Data["oracle-financials-username"].(string)
		next.serverURL, _ = answer.Data["oracle-financials-server-url"].(string)
		if next.Password = secret.New(password); next.Username == "" || password == "" {
			next.err = errors.New("connector/ has no user name or no password: set proxy_url for the integration")
		}
	}
	return next
}
