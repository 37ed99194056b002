package podtest

import (
	"context"
	"errors"
	"net/http"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/evidence"
	"vault-plugin-secrets-oracle-financials/internal/netfail"
	"vault-plugin-secrets-oracle-financials/internal/netproxy"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// session is the state of one run: its settings, what it has learned, and which requests are still allowed.
type session struct {
	settings
	transport *http.Transport
	engine    *oracle.Client // the client that the engine uses
	now       func() time.Time
	redactor  redactor

	endReason     string // why no more requests are sent, or empty
	detail        string // the network's error behind endReason; it may name hosts, so the report omits it
	noLoginReason string // why no more passwords are sent, or empty
	refused       int    // logins that were refused or not answered
	journal       []*exchange

	// Results that later checks reuse.
	opening     *exchange // the first response
	bare        *exchange // the response of ledgerBalances without a finder
	forbidden   *exchange // the first 403 of a resource
	sample      string    // the resource that shows the form of answers: ledgers or integrations
	token       credential
	observation observation
	rules       *exchange // the password policy
	surveyed    oracle.SurveyResult

	tokenAccepted  bool // the pod has accepted the signer's token
	clientHasToken bool // the domain has issued a token for the application

	beforeTokenRefusal observation // the state of the expired token's user before its refusal
	tokenRefused       bool

	saved  *passwordFile // nil unless passwords may be set
	trials *trials       // nil until they were tried

	lock        lockState // the last state that askLock read
	mayBeLocked bool      // askLock has caused a failed login
	unlocked    bool      // the domain showed a lock, and no longer does
}

func newSession(set settings, now func() time.Time) (*session, error) {
	transport, err := newTransport(set.roots)
	if err != nil {
		return nil, err
	}

	return &session{
		settings:  set,
		transport: transport,
		engine:    oracle.NewClient(),
		now:       now,
		sample:    ledgers,
		redactor:  newRedactor(set.user, set.admin, set.client, set.signerToken, set.expiredToken, set.application),
	}, nil
}

func (s *session) close() { s.engine.Close() }

// notAskedError is the reason why a check got no response.
type notAskedError struct{ because string }

func (e notAskedError) Error() string { return e.because }

// underWay is the value of noLoginReason from just before a login is sent until it is answered.
const underWay = "a login got no answer, so it may count as refused"

// mayAsk returns an error if a request must not be sent. It counts a login before the login is sent, so that no second one
// follows until the first has a response other than 401.
func (s *session) mayAsk(isLogin bool) error {
	switch {
	case s.endReason != "":
		return ErrEnded
	case isLogin && s.noLoginReason != "":
		return notAskedError{s.noLoginReason}
	case isLogin:
		s.noLoginReason = underWay
	}
	return nil
}

// mayChange returns an error unless the pod has accepted the user's password. So a mistyped name changes nobody else's account.
func (s *session) mayChange() error {
	switch {
	case s.endReason != "":
		return ErrEnded
	case s.surveyed.Login != oracle.LoginAccepted:
		return notAskedError{"no answer has proved the user's password"}
	}
	return nil
}

// send sends one request. A response that is a reason to stop ends the run, but is still returned.
func (s *session) send(ctx context.Context, q question) (*exchange, error) {
	if err := s.mayAsk(q.by.isLogin()); err != nil {
		return nil, err
	}

	answer, err := q.send(ctx, s.transport, s.now)
	if err != nil {
		// The pod may have counted a login that it did not answer.
		if q.by.isLogin() && !errors.Is(err, errUnsent) {
			s.refused++
		}
		s.endReason = noAnswer(err)
		s.detail = s.redactor.printable(err.Error())
		return nil, notAskedError{s.endReason}
	}

	s.journal = append(s.journal, answer)
	if q.by.isLogin() {
		s.recordLoginAnswer(answer.status == http.StatusUnauthorized)
	}

	// Some answers end the run.
	switch answer.status {
	case http.StatusUnauthorized:
		s.endReason = oracle.GatewayChallengeMessage(answer.header) // empty if the refusal is Oracle's own
	case http.StatusTooManyRequests:
		s.endReason = "the pod answered 429, too many requests"
	case http.StatusServiceUnavailable:
		s.endReason = "the pod answered 503, unavailable"
	case http.StatusForbidden:
		if evidence.FirewallMark(answer.body) != "" {
			s.endReason = "Oracle's firewall (WAF for SaaS) blocks this address, which says nothing about a password"
		}
	}

	return answer, nil
}

// noAnswer describes a request that failed. It does not quote the error, which may name hosts and addresses.
func noAnswer(err error) string {
	switch cause := netfail.CauseOf(err); {
	case cause == netfail.Cancelled:
		return "it was interrupted"
	case cause == netfail.Proxy:
		return netproxy.Explain(err).Error()
	case cause == netfail.Certificate:
		return "the server's certificate is not trusted: check the address, or name its authority with --ca-cert"
	case errors.Is(err, errUnsent):
		return "no connection could be made: check the address, and HTTPS_PROXY if you need a network proxy"
	}

	return "a request got no answer"
}

// recordLoginAnswer records that a login was answered.
func (s *session) recordLoginAnswer(refused bool) {
	s.noLoginReason = ""
	if refused {
		s.refused++
		s.noLoginReason = "a login was refused, and a run spends no second one"
	}
}

// get requests a Financials resource, relative to the context root, with the integration user's password or token. A refusal ends
// the run.
func (s *session) get(ctx context.Context, resource, accept string) (*exchange, error) {
	return s.rightLogin(ctx, question{base: s.pod, path: resourcesPath + resource, accept: accept, by: s.user})
}

func (s *session) rightLogin(ctx context.Context, q question) (*exchange, error) {
	answer, err := s.send(ctx, q)
	if err == nil && answer.status == http.StatusUnauthorized {
		s.endReason = refusedRight
	}
	return answer, err
}

const refusedRight = "a login was refused, which counts towards a lock, so find the cause before you run the test again: " +
	"the secret is wrong or expired, the user is locked, disabled or not allowed from this address, or password logins have ended (see --token-file)"

// anonymous requests a resource without credentials, so it does not count as a login.
func (s *session) anonymous(ctx context.Context, resource string) (*exchange, error) {
	return s.send(ctx, question{base: s.pod, path: resourcesPath + resource, accept: acceptADF})
}

// because returns the reason in an error.
func because(err error) string {
	if err == nil {
		return ""
	}
	if not, ok := errors.AsType[notAskedError](err); ok {
		return not.because
	}
	return err.Error()
}
