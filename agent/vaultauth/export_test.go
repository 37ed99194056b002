package vaultauth

import (
	"net/http"
	"time"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// NewWithFake is like New, but sends all requests to transport.
func NewWithFake(cfg config.Vault, logger hclog.Logger, transport http.RoundTripper) (*Session, error) {
	return NewWithTransport(cfg, logger, func(http.RoundTripper) http.RoundTripper { return transport })
}

// MaxAnswer is the size limit of a response.
const MaxAnswer = maxResponseBytes

// Backoff returns the delay before the next login after failures.
var Backoff = backoff

// Unexported durations, for tests.
const (
	MaxWait            = maxWait
	MaxRefusedWait     = sameSecretDelay + sameSecretDelay/4 // including the largest jitter
	PollEvery          = pollEvery
	MinLookupInterval  = minLookupInterval
	MinReloginInterval = minReloginInterval
)

// TokenFacts describes a token and its origin.
type TokenFacts struct {
	Left                                  time.Duration // time until it expires, or 0 for never
	Lifetime                              int           // its TTL at the login, in seconds
	Renewable, External, RenewedElsewhere bool
}

func (f TokenFacts) token(now time.Time) (token, method) {
	held := token{value: secret.New("hvs.some"), renewable: f.Renewable, initialTTLSeconds: f.Lifetime}
	if f.Left != 0 {
		held.expiry = now.Add(f.Left)
	}
	return held, method{usesSuppliedToken: f.External, renewedElsewhere: f.RenewedElsewhere}
}

// NextStep returns the session's next action for a token, and the time until that action.
func NextStep(now time.Time, facts TokenFacts, draw float64) (todo string, in time.Duration) {
	held, way := facts.token(now)
	step, at := held.nextAction(now, way, draw)
	if step == actionNone {
		return string(step), 0
	}
	return string(step), at.Sub(now)
}

// AfterRenewal returns the token after a renewal that granted the given TTL.
func AfterRenewal(now time.Time, facts TokenFacts, seconds int) TokenFacts {
	held, _ := facts.token(now)
	held = held.afterRenewal(now, seconds)
	facts.Left, facts.Renewable = held.expiry.Sub(now), held.renewable
	return facts
}

// AfterLookup returns the token after a lookup that showed the given TTL.
func AfterLookup(now time.Time, facts TokenFacts, seconds int) TokenFacts {
	held, _ := facts.token(now)
	facts.Left = 0
	held = held.withTTL(now, seconds)
	if held.expires() {
		facts.Left = held.expiry.Sub(now)
	}
	return facts
}
