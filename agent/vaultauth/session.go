package vaultauth

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// Session is a login to Vault. Login and Run must be called from one goroutine; the other methods are safe for concurrent use.
//
// Logins, renewals and lookups use authClient, which has its own connections. Each login opens a new connection, so that the TLS handshake
// presents the newest client certificate. Renewals reuse the login's connection, so they present the same certificate.
type Session struct {
	log             hclog.Logger
	method          method
	client          *api.Client
	authClient      *api.Client   // for logins, renewals and lookups; has no token between requests
	closeIdle       func()        // closes the idle connections of authClient
	forbiddenSignal chan struct{} // tells Run that a request got a 403; holds at most one signal
	lastRelogin     time.Time     // when the agent last logged in again because Vault denied a token lookup
	refusedLogins   refusalStore  // refused logins that count towards locking the AppRole role
	pacer           *Pacer
	openBao         bool   // the BAO_ environment variables apply
	envNote         string // tells the user in login errors whether VAULT_ or BAO_ environment variables were used

	mu         sync.Mutex
	token      *token
	noTokenErr error // why there is no valid token
}

// token is a Vault token with its lifetime.
type token struct {
	value             secret.Value // zero if a Vault Agent or Vault Proxy adds its own token
	loginAt           time.Time
	renewable         bool
	initialTTLSeconds int       // TTL in seconds at the login, or 0 if unlimited or unknown
	expiry            time.Time // zero if the token never expires, or that is unknown
}

var errNoLogin = &Failure{Reason: Unready, Text: "the agent has not logged in to Vault yet: wait, or check its log"}

// New returns a session that has not logged in yet. It does not use the network.
func New(cfg config.Vault, logger hclog.Logger) (*Session, error) {
	return NewWithTransport(cfg, logger, nil)
}

// NewWithTransport returns a session that has not logged in yet, and that sends its requests through the transport that wrap returns. Tests
// use it, for example, to reach a fake Vault. A nil wrap keeps the usual transport.
func NewWithTransport(cfg config.Vault, logger hclog.Logger, wrap func(http.RoundTripper) http.RoundTripper) (*Session, error) {
	openBao, envNote := useOpenBao(cfg.Address)
	chosen, err := newMethod(cfg.Auth, openBao)
	if err != nil {
		return nil, err
	}

	chosen.name = cfg.Auth.Method
	client, _, err := newClient(cfg, openBao, wrap)
	if err != nil {
		return nil, err
	}

	// Logins, renewals and lookups get a client with its own connections, so that a renewal presents the same client certificate as the
	// login did.
	authClient, closeIdle, err := newClient(cfg, openBao, wrap)
	if err != nil {
		return nil, err
	}

	s := &Session{
		log:             logger,
		method:          chosen,
		client:          client,
		authClient:      authClient,
		closeIdle:       closeIdle,
		forbiddenSignal: make(chan struct{}, 1),
		noTokenErr:      errNoLogin,
		openBao:         openBao,
		envNote:         envNote,
		pacer:           NewPacer(0, nil),
	}
	s.retryDenialsOfNewToken()
	return s, nil
}

// SetQuotaWait makes Login and RevokeToken wait for up to maxWait if a rate limit quota refuses them. Run needs no such wait, because it
// retries.
func (s *Session) SetQuotaWait(maxWait time.Duration, onPause func()) {
	s.pacer = NewPacer(maxWait, onPause)
}

// Client returns a client with the current token, or an error if there is no valid token.
func (s *Session) Client() (*api.Client, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.token == nil || (s.noTokenErr != nil && s.token.expired(clock.Monotonic())) {
		return nil, s.noTokenErr
	}
	return s.client, nil
}

func (t token) expires() bool { return !t.expiry.IsZero() }

func (t token) expired(now time.Time) bool { return t.expires() && !now.Before(t.expiry) }

// Expiry returns the expiry time of the current token, if it is known.
func (s *Session) Expiry() (at time.Time, known bool) {
	current := s.currentToken()
	if current == nil {
		return time.Time{}, false
	}
	return current.expiry, current.expires()
}

// ReportForbidden tells the session that Vault answered 403. Run then checks whether the token is still valid.
func (s *Session) ReportForbidden() {
	select {
	case s.forbiddenSignal <- struct{}{}:
	default:
	}
}

// Login logs in once. Its error is a *Failure.
func (s *Session) Login(ctx context.Context) error {
	hash := shortHash(s.hashFiles())
	if failure := s.checkLockout(clock.Now(), hash); failure != nil {
		return s.recordLoginFailure(failure)
	}

	s.closeIdle() // a new connection presents the newest client certificate
	var response *api.Secret
	err := s.pacer.Do(ctx, func() (err error) {
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		defer cancel()
		response, err = s.method.Login(ctx, s.authClient)
		return err
	})

	now := clock.Monotonic()
	switch {
	case err != nil:
		failure := s.toFailure(err)
		if s.method.lockableRole != "" && countsToLockout(failure) {
			s.recordRefusal(failure, clock.Wall(now), hash)
		}
		return s.recordLoginFailure(failure)
	case response == nil: // Vault never answers a login with an empty body, but a load balancer may
		return s.recordLoginFailure(&Failure{Reason: Unreachable, Text: NotVaultText})
	case response.Auth == nil || (response.Auth.ClientToken == "" && !s.method.usesSuppliedToken):
		return s.recordLoginFailure(&Failure{
			Reason: Refused,
			Text: "Vault responded to the login without a token: check that the mount has the auth method " +
				string(s.method.name) + ", and that it does not require MFA, which the agent does not support",
		})
	}

	if s.method.lockableRole != "" {
		s.saveRefusals(refusals{}) // a successful login also resets Vault's count of failed logins
	}

	current := token{
		value:             secret.New(response.Auth.ClientToken),
		loginAt:           now,
		renewable:         response.Auth.Renewable,
		initialTTLSeconds: response.Auth.LeaseDuration,
	}.withTTL(now, response.Auth.LeaseDuration)

	s.mu.Lock()
	defer s.mu.Unlock()

	s.token = &current
	s.noTokenErr = nil
	s.client.SetToken(current.value.Reveal())
	return nil
}

// recordLoginFailure stores and returns the failure. Session.Client reports it while there is no valid token.
func (s *Session) recordLoginFailure(failure *Failure) error {
	if s.envNote != "" {
		failure.Text += "; " + s.envNote
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.noTokenErr = failure
	return failure
}

// RevokeToken revokes the token that Login obtained, so that frequent commands do not pile up tokens in Vault. It never revokes a token that was
// supplied to the agent. Errors are only logged, because Vault's batch tokens cannot be revoked and expire by themselves.
func (s *Session) RevokeToken(ctx context.Context) {
	current := s.currentToken()
	if current == nil || s.method.usesSuppliedToken {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), revokeTimeout)
	defer cancel()
	if err := s.pacer.Do(ctx, func() error { return s.client.Auth().Token().RevokeSelfWithContext(ctx, "") }); err != nil {
		s.log.Debug("failed to revoke the Vault token", "error", s.toFailure(err))
	}
}

// toFailure converts the error of a login to a Failure with advice.
func (s *Session) toFailure(err error) *Failure {
	if known, ok := errors.AsType[*Failure](err); ok {
		return known
	}
	if unavailable := cmp.Or(AsOutage(err), failureFromStatus500(err)); unavailable != nil {
		return unavailable
	}
	// A body that is not Vault's JSON comes from another server. The text "404 page not found" causes a type error instead of a syntax
	// error, because it starts with a valid JSON number.
	if errors.As(err, new(*json.SyntaxError)) || errors.As(err, new(*json.UnmarshalTypeError)) {
		return &Failure{Reason: Unreachable, Text: NotVaultText, cause: err}
	}
	if errors.Is(err, ErrTooLarge) {
		return &Failure{Reason: Unreachable, Text: ErrTooLarge.Error(), cause: err}
	}

	// Any other error counts as a refusal of the credential.
	message := oneLine(err.Error())
	var response *api.ResponseError
	if errors.As(err, &response) {
		message = strings.TrimSpace(fmt.Sprintf("%d %s", response.StatusCode, ErrorResponseText(response)))
	}

	refused := "Vault rejected the login with the method " + string(s.method.name)
	advice := s.method.refusedAdvice
	if s.method.usesSuppliedToken {
		refused = "Vault rejected the token"
	}
	if s.method.lockableRole != "" && isBareDenial(response) {
		advice = s.method.lockedAdvice
	}
	return &Failure{Reason: Refused, Text: fmt.Sprintf("%s (%s): %s", refused, message, advice), cause: err}
}

func (s *Session) setToken(known token) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.token = &known
}

// currentToken returns the token, which the caller must not modify.
func (s *Session) currentToken() *token {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.token
}

// discardToken discards a token that Vault no longer accepts.
func (s *Session) discardToken() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.token = nil
	s.noTokenErr = &Failure{Reason: Refused, Text: "the agent's Vault token is no longer valid: the agent logs in again"}
	s.client.ClearToken()
}
