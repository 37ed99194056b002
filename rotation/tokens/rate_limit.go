package tokens

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/retry"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// An identity domain allows 40 token requests a second and 1,000 a minute. These limits are lower, to leave room for directory
// logins and for requests that arrive together after a network delay.
const (
	burstSize   = 8
	burstPeriod = time.Second / 4
	perMinute   = 950
)

// Checks may use only a part of a domain's rate limit, so that an application's token request never waits long behind those of checks.
const (
	checksPerSecond = 12
	checkBurst      = 2 * burstSize
	// busyRequestsPerMinute is the number of token requests in the last minute at which a domain counts as busy. The check of a signer's
	// user then uses a valid cached token instead of requesting a new one.
	busyRequestsPerMinute = 200
)

const (
	// minResponseTime is the time that must remain before a request's deadline after it has waited for the rate limit.
	minResponseTime = 5 * time.Second
	// longThrottle is how long a domain may answer nothing but 429 before that counts as an outage.
	longThrottle = 5 * time.Minute
	// tokenAttempts and firstBackoff bound the retries after a transient failure. The backoff doubles.
	tokenAttempts = 4
	firstBackoff  = time.Second / 4
)

// PacedError reports that the domain's rate limit left no time for a token request. It does not mean that the signer or user is bad.
type PacedError struct{ RetryAt time.Time }

func (e PacedError) Error() string {
	wait := max(0, time.Until(e.RetryAt)).Truncate(time.Second) + time.Second
	return fmt.Sprintf("token requests are throttled by the identity domain's rate limit: try again in %s", wait)
}

// pacer schedules the token requests to one identity domain. Its zero value is ready.
type pacer struct {
	mu             sync.Mutex
	slots          []time.Time   // send times of the most recent reservations, in order; at most perMinute
	pausedUntil    time.Time     // set by a 429 or by Retry-After
	pauseCause     oracle.Answer // the answer that set pausedUntil
	throttledSince time.Time     // when the current run of HTTP 429 answers began, or zero
	checks         *rate.Limiter // limits the token requests of checks; created on first use
}

// requestsInLastMinute returns the number of requests that were sent in the last minute, or have reserved a later time to be sent.
func (p *pacer) requestsInLastMinute(now time.Time) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	older, _ := slices.BinarySearchFunc(p.slots, now.Add(-time.Minute), time.Time.Compare)
	return len(p.slots) - older
}

// limiterForChecks returns the limiter that a check passes before it requests a token.
func (p *pacer) limiterForChecks() *rate.Limiter {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.checks == nil {
		p.checks = rate.NewLimiter(checksPerSecond, checkBurst)
	}
	return p.checks
}

// reserve returns the time at which a request may be sent. If that is too near the deadline, it reserves nothing and returns an error.
func (p *pacer) reserve(now, deadline time.Time) (time.Time, error) {
	p.mu.Lock()
	defer p.mu.Unlock()

	at := clock.Later(now, p.pausedUntil)
	n := len(p.slots)
	if n >= burstSize {
		at = clock.Later(at, p.slots[n-burstSize].Add(burstPeriod))
	}
	if n == perMinute {
		at = clock.Later(at, p.slots[0].Add(time.Minute))
	}

	if at.After(now) && at.Add(minResponseTime).After(deadline) {
		return at, p.newCannotWaitErrorLocked(now, at)
	}

	p.slots = append(p.slots[max(0, n+1-perMinute):], at)
	return at, nil
}

// newCannotWaitError returns the error for a caller that cannot wait for its send time: a NoTokenError during an outage, or else a PacedError.
func (p *pacer) newCannotWaitError(now, at time.Time) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.newCannotWaitErrorLocked(now, at)
}

func (p *pacer) newCannotWaitErrorLocked(now, at time.Time) error {
	long := !p.throttledSince.IsZero() && p.pausedUntil.Sub(p.throttledSince) > longThrottle
	if now.Before(p.pausedUntil) && (long || p.pauseCause.Outcome != oracle.Throttled) {
		cause := p.pauseCause
		cause.RetryAfter = at.Sub(now)
		return NoTokenError{Answer: cause}
	}
	return PacedError{at}
}

func (p *pacer) paused(now time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return now.Before(p.pausedUntil)
}

// observe pauses all requests after an HTTP 429 or a Retry-After header. Without the header, the pause grows while the 429s continue.
func (p *pacer) observe(answer oracle.Answer, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()

	pause := answer.RetryAfter
	switch {
	case answer.Outcome != oracle.Throttled:
		p.throttledSince = time.Time{}
	case p.throttledSince.IsZero():
		p.throttledSince = now
	}

	if answer.Outcome == oracle.Throttled && pause == 0 {
		pause = min(max(time.Second, now.Sub(p.throttledSince)), requestInterval)
	}
	if until := now.Add(pause); pause > 0 && until.After(p.pausedUntil) {
		p.pausedUntil = until
		p.pauseCause = answer
	}
}

// pacedClient requests tokens within a domain's rate limit. Contexts passed to its methods must have a deadline.
type pacedClient struct {
	pacer               *pacer
	maxAttemptsPerToken int                              // maximum requests per token, not counting those answered with HTTP 429
	onDelay             func(until time.Time, err error) // optional; called before waiting for the rate limit; err is for callers that cannot wait
	onSend              func() (ended func())            // optional; called before each request
}

// A tokenRequest sends one request for a token.
type tokenRequest func() (oracle.UserToken, oracle.TokenRefusal, oracle.Answer)

// token requests one token and retries after transient failures.
func (c pacedClient) token(ctx context.Context, request tokenRequest) (oracle.UserToken, error) {
	var failure error
	for failures := 0; ; {
		// If the rate limit leaves no time for a retry, return the previous attempt's failure. A check that gets a PacedError keeps its old
		// result, so readers that use up the rate limit could otherwise hide an outage.
		if err := c.wait(ctx); err != nil {
			return oracle.UserToken{}, cmp.Or(failure, err)
		}

		token, refusal, answer := c.send(request)
		c.pacer.observe(answer, clock.Monotonic())
		if answer.Outcome == oracle.OK {
			return token, nil
		}
		if answer.Outcome == oracle.Throttled {
			continue
		}

		failures++
		failure = NoTokenError{refusal, answer}
		outage := answer.Outcome == oracle.Unavailable || answer.Outcome == oracle.NoConnection || answer.Outcome == oracle.Timeout
		damaged := answer.Outcome == oracle.UnexpectedContent && answer.Delivery != oracle.NotSent // such as HTML or a truncated body
		blocked := answer.Outcome == oracle.Blocked || answer.Outcome == oracle.Firewall           // gateways send stray 403s
		transient := refusal == oracle.NotRefused && (outage || damaged || blocked)
		if !transient || failures >= c.maxAttemptsPerToken || !clock.Sleep(ctx, retry.Backoff(firstBackoff, time.Second, failures)) {
			return oracle.UserToken{}, failure
		}
	}
}

func (c pacedClient) send(request tokenRequest) (oracle.UserToken, oracle.TokenRefusal, oracle.Answer) {
	if c.onSend != nil {
		defer c.onSend()()
	}
	return request()
}

// wait blocks until a request may be sent.
func (c pacedClient) wait(ctx context.Context) error {
	deadline, _ := ctx.Deadline()
	for {
		now := clock.Monotonic()
		at, err := c.pacer.reserve(now, deadline)
		if err != nil || !at.After(now) {
			return err
		}

		err = c.pacer.newCannotWaitError(now, at)
		if c.onDelay != nil {
			c.onDelay(at, err)
		}

		if !clock.Sleep(ctx, at.Sub(now)) {
			return err
		}
		if !c.pacer.paused(clock.Monotonic()) { // a pause may have begun since the reservation
			return nil
		}
	}
}
