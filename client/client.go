package client

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/netproxy"
)

const (
	// defaultRotationWait is the default RotationWait. Vault usually returns a new password within this time after Oracle sets it.
	defaultRotationWait = 10 * time.Second
	// tokensInFlight is the default MaxInFlight for a token. It can be high because the old token stays valid after a renewal, so
	// requests in flight are not refused.
	tokensInFlight = 32
	readTimeout    = 30 * time.Second
	// fastPoll is the interval between Vault reads while requests wait for a credential. slowPoll is the delay after other reads that yield
	// no usable credential.
	fastPoll = 500 * time.Millisecond
	slowPoll = 5 * time.Second
	// slowestPoll limits the delay between the reports of a Client without requests, which grows while Vault fails.
	slowestPoll = 5 * time.Minute
	// watchedPassword and watchedToken are how long a credential is cached if Options.Watch is set. The engine marks a password as rotating
	// two seconds before changing it, so a Client that rereads every second can pause in time.
	watchedPassword = time.Second
	watchedToken    = 15 * time.Second
	// pathRetry is how long reads skip Options.Path after it had no credential, because each such read is an error in Vault's audit log.
	// It stays below the 30 seconds within which the proxy must notice withdrawn access.
	pathRetry = 25 * time.Second
	// vaultWait is how long requests wait for a slow Vault before they use the cached credential. After a 403 from Vault, they wait
	// equally long for the application to log in to Vault again.
	vaultWait = 2 * time.Second
	// announcedWait is how long requests wait for a new password while Vault reports the password's state as rotating.
	announcedWait = time.Minute
	// refusalTime is the longest that Oracle usually takes to answer a wrong credential with 401.
	refusalTime = 2 * time.Second
)

// ErrRefused means that a request was not sent, because Oracle has refused the credential that Vault still returns. Requests resume
// when Vault returns another credential or verifies the refused credential, or after a call to Forgive. If Oracle refused both a
// token and its replacement, the Client also tries a new token after an hour.
var ErrRefused = errors.New("oracle has rejected the credential that Vault serves, and it is not sent again because rejected logins " +
	"lock the account: its status in Vault says what to do; if it was the right one, call Forgive or restart")

// ErrClosed means that a request was not sent, because Close was called.
var ErrClosed = errors.New("the client is closed")

// Vault reads from Vault. The *api.Logical type of github.com/hashicorp/vault/api implements it. Other implementations should also provide
// that type's ReadWithDataWithContext method, which sends query parameters. Without that method, the Client cannot ask whether a password
// is refused or rotating, and cannot replace a refused token until shortly before the token expires. An implementation that wraps an
// *api.Logical should read with the function Read.
type Vault interface {
	// ReadWithContext reads a path. If there is nothing at the path, it returns nil and no error.
	ReadWithContext(ctx context.Context, path string) (*api.Secret, error)
}

// Options configure a Client. Vault and Path are required.
type Options struct {
	Vault Vault
	// Path is where to read the credential: oracle-financials/token/gl-prod for an access token, or
	// oracle-financials/creds/gl-prod for a password.
	Path string
	// Fallback is an optional path that is read if the integration has no credential at Path. Other errors from Vault do not cause a
	// fallback. For example, set Path to token/NAME and Fallback to creds/NAME. The Client then uses the password until the integration
	// gets a signer, and switches to tokens without a restart. While the password works, it reads Path at most every 25 seconds.
	Fallback string
	// Base sends the requests (default: a clone of http.DefaultTransport that speaks only HTTP/1.1). Set it to trust your own certificate
	// authority or to use a network proxy. If it speaks HTTP/2, set its HTTP2.SendPingTimeout, or a dropped connection stops all requests.
	Base http.RoundTripper
	// MaxInFlight is how many requests may wait for a response at the same time. The default is 32 with a token. With a password it is 2,
	// or 1 while other processes are busy with that password, or Vault does not answer. To find that out, a Client with concurrent requests
	// reads Vault about once a second. If a password expires or is changed outside Vault, Oracle refuses every request in flight. About five
	// refusals, counted across all processes, lock the account. So with 3, the repair needs a reset of Oracle's count, and more can lock any
	// account with a password, also one of a pair. So can a limit of 2 in several processes. Until Oracle has accepted a new credential, the
	// limit starts at one and doubles every two seconds without a response.
	MaxInFlight int
	// NoTimeout ignores the credential's Timeout, for requests that may take any time or have their own limit.
	NoTimeout bool
	// MaxAge limits how long a credential is cached, even if its ttl is longer (default: no limit). Set MaxAge if operators may rotate a
	// pair by hand twice within an hour. The second rotation invalidates the cached password, and the ttl anticipates only scheduled
	// rotations. Tokens do not need MaxAge.
	MaxAge time.Duration
	// RotationWait is how long requests wait for a new credential after Oracle refused the current credential (default: 10 seconds;
	// negative: no wait). Unless the integration is a pair, a rotation invalidates the old password shortly before Vault returns the new
	// password, and the wait bridges that gap. With tokens, the wait ends as soon as Vault answers.
	RotationWait time.Duration
	// Watch makes the Client reread a password every second, or a token every 15 seconds, while it has requests to send. The Client can
	// then pause before a rotation, and soon notices revoked access. Set Watch if several processes share a password, unless the
	// integration is a pair.
	Watch bool
	// LoginMayHaveFailed reports whether a response may mean a refused login (default: never). The Client itself recognizes a 401 and the
	// fault codes of WS-Security. Set this function for services that take the password in the body. The Client returns such a response to
	// the caller, and tests the password before the login budget is used up.
	LoginMayHaveFailed func(*http.Response) bool
}

// Client calls Oracle with one credential. Any number of goroutines may use it.
type Client struct {
	options Options
	id      string // tells the engine this Client from its replicas

	queue chan struct{} // a lock that keeps requests in order while they wait because MaxInFlight is reached

	skipPathUntil time.Time // see pathRetry; only the one running read uses it, so it needs no lock

	mu           sync.Mutex
	cached       *cachedCredential // nil before the first successful read
	reading      bool
	readBegan    time.Time     // when the latest read began
	readErr      error         // error of the last read
	failsFrom    time.Time     // when the first of the latest failed reads ended; zero after a successful one
	readWaitEnds time.Time     // when requests stop waiting for the running Vault read and use the stale credential
	nextRead     time.Time     // earliest time of the next read
	withdrawn    time.Time     // when Vault began to deny access, or zero
	changed      chan struct{} // closed and replaced whenever the state changes
	refused      refusals
	paths        pathHolds
	lastGood     string // the path of the last successful request
	closed       bool
}

// A cachedCredential is a credential from Vault, with a record of whether Oracle accepted or refused it. When a token is replaced only
// because of its age, the new token inherits the record. The replacement for a refused token starts with a new cachedCredential.
type cachedCredential struct {
	Credential
	readAt          time.Time // when Vault last returned the credential
	stateSince      time.Time // when Vault first reported the current password state
	end             time.Time // when to stop sending a token; zero for a password
	succeeded       bool      // a request with the credential has succeeded
	forgiven        bool      // Forgive was called, so the password state from Vault is ignored
	unansweredSince time.Time // when the logins in flight last rose from zero
	refusedAt       time.Time // when a refusal last stopped the requests
	noReplacement   bool      // Vault had no replacement for the refused credential
	replacesRefused bool      // this token was fetched because Oracle refused the previous token
	suspects        []string  // paths that have refused the credential; blocked if it proves valid

	phase     phase
	budget    int // loginBudget, or MaxInFlight up to maxLoginBudget
	charges   charges
	testBegan time.Time // zero unless a test is running
	pause     testPause
	reported  claim // the latest claim that Vault has received
	// acceptedAt is when an accepted login began that followed failed logins of the engine. It is zero once Vault has heard of it.
	acceptedAt time.Time
}

// withheld reports whether the password must not be sent because its state in Vault is rotating, replaced or refused.
func (cc *cachedCredential) withheld() bool { return cc != nil && !cc.state.sendable() && !cc.forgiven }

// update stores a credential that was read from Vault, and keeps the record of Oracle's responses. The read started at began.
func (cc *cachedCredential) update(got Credential, began, now time.Time) {
	if got.state != cc.state {
		cc.stateSince = now
		cc.forgiven = false
	}
	if got.state == stateRefused || got.state == stateReplaced {
		cc.suspects = nil // the password is at fault, not the paths
	}

	cc.charges.add(got.engineFailures-cc.engineFailures, byEngine, now)
	cc.charges.limit(byEngine, got.engineFailures)
	cc.Credential = got
	cc.readAt = now
	cc.end = got.end(began)
}

var _ http.RoundTripper = (*Client)(nil)

// New validates the options and returns a Client. It sends no request.
func New(options Options) (*Client, error) {
	if options.Vault == nil || options.Path == "" {
		return nil, errors.New("make a client: Vault and Path are needed")
	}

	if options.Base == nil {
		base, ok := http.DefaultTransport.(*http.Transport)
		if !ok {
			return nil, errors.New("make a client: http.DefaultTransport was replaced, so Base is needed")
		}
		transport := withoutHTTP2(base)
		if transport.OnProxyConnectResponse == nil {
			transport.OnProxyConnectResponse = netproxy.CheckConnect
		}
		options.Base = transport
	}
	if options.RotationWait == 0 {
		options.RotationWait = defaultRotationWait
	}

	return &Client{
		options: options,
		id:      rand.Text(),
		queue:   make(chan struct{}, 1),
		changed: make(chan struct{}),
		paths:   pathHolds{},
	}, nil
}

// withoutHTTP2 returns a copy of base that speaks only HTTP/1.1. With HTTP/2 all requests share one connection, and keep timing out on
// it after a firewall has dropped it.
func withoutHTTP2(base *http.Transport) *http.Transport {
	base = base.Clone()
	base.Protocols = new(http.Protocols)
	base.TLSNextProto = nil
	base.Protocols.SetHTTP1(true)
	if base.TLSClientConfig != nil {
		base.TLSClientConfig.NextProtos = nil
	}
	base.MaxIdleConnsPerHost = max(base.MaxIdleConnsPerHost, tokensInFlight)
	return base
}

// HTTP returns an http.Client that sends its requests through this Client. It follows no redirects, because Oracle's REST
// resources have none: a redirect leads to a login page or to another server.
func (c *Client) HTTP() *http.Client {
	return &http.Client{Transport: c, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
}

// Credential returns the current credential, and reads Vault if necessary. If Oracle has just refused the credential, the call waits
// up to RotationWait for a replacement, and then fails with ErrRefused.
func (c *Client) Credential(ctx context.Context) (Credential, error) {
	cached, err := c.current(ctx, "")
	if err != nil {
		return Credential{}, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return cached.Credential, nil
}

// current waits for a credential that may be sent to the given URL path on the pod. The path is empty if it is not known.
func (c *Client) current(ctx context.Context, path string) (*cachedCredential, error) {
	for {
		cached, wait, err := c.tryCurrent(ctx, path, clock.Monotonic())
		if err != nil || wait == nil {
			return cached, err
		}
		if err := wait(ctx); err != nil {
			return nil, fmt.Errorf("wait for the credential at %s: %w", c.source(), err)
		}
	}
}

// Forgive lets one request try a refused credential again. Call it only if you know that the credential is valid, such as after an
// account was unlocked. Oracle's API may still refuse logins for up to an hour after an unlock, and may count each failure.
func (c *Client) Forgive() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.refused = nil
	c.nextRead = time.Time{}
	c.paths = pathHolds{}
	if c.cached != nil {
		c.cached.forgive()
	}
	c.broadcast()
}

// Close stops the Client's reads of Vault and its tests of the credential. Waiting and later requests fail with ErrClosed. What has
// already been sent runs to its end, so that Vault still hears of a refusal that is being reported. The result is always nil.
func (c *Client) Close() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed = true
	c.broadcast()
	return nil
}

// Format implements fmt.Formatter, so that no verb prints the credential or the Vault token.
func (c *Client) Format(f fmt.State, _ rune) { _, _ = fmt.Fprintf(f, "client of %s", c.source()) }

// source returns the credential's Vault paths, for messages.
func (c *Client) source() string {
	if c.options.Fallback == "" {
		return c.options.Path
	}
	return c.options.Path + " or " + c.options.Fallback
}

// broadcast wakes all goroutines that wait for a state change. The caller must hold c.mu.
func (c *Client) broadcast() {
	close(c.changed)
	c.changed = make(chan struct{})
}
