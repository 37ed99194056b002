package vaultauth

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/retry"
)

// A QuotaError means that a rate limit quota refused a request. Vault did not act on the request, so it can be sent again.
type QuotaError struct {
	RetryAfter time.Duration // zero if Vault did not say, which is its default
}

// Error implements error.
func (*QuotaError) Error() string { return "a rate limit quota of Vault refused the request" }

// Unwrap returns the error that Vault's client library gives for the same response.
func (e *QuotaError) Unwrap() error {
	return &api.ResponseError{StatusCode: http.StatusTooManyRequests, Errors: []string{quotaText}}
}

// IsQuota reports whether err's chain has a QuotaError.
func IsQuota(err error) bool { return errors.As(err, new(*QuotaError)) }

// quotaText is the text in the body of a 429 from a rate limit quota. Nothing else distinguishes that response from the 429 of a standby
// node, a lease count quota or a load balancer.
const quotaText = "rate limit quota exceeded"

// quotaError returns a QuotaError if response is a refusal by a rate limit quota. For a GET, any 429 with Retry-After counts as such a
// refusal, so that reads also obey the rate limit of a gateway in front of Vault. The body of the response stays readable.
func quotaError(method string, response *http.Response) error {
	if response.StatusCode != http.StatusTooManyRequests {
		return nil
	}

	body, err := io.ReadAll(response.Body)
	response.Body.Close() //nolint:gosec // the body has been read
	if err != nil {
		return err
	}

	response.Body = io.NopCloser(bytes.NewReader(body))
	isReadWithDelay := method == http.MethodGet && response.Header.Get("Retry-After") != ""
	if !bytes.Contains(body, []byte(quotaText)) && !isReadWithDelay {
		return nil
	}
	return &QuotaError{RetryAfter: retry.After(response.Header, clock.Now())}
}

const (
	// Without Retry-After, the pause after a refusal doubles from firstPause to maxPause.
	firstPause = 500 * time.Millisecond
	maxPause   = 8 * time.Second
	// After a refusal, the Pacer leaves a gap between requests, because a quota with block_interval blocks the client after every burst.
	// The gap starts at firstGap, and grows by half, up to maxGap, whenever refusals begin again. It shrinks slowly while Vault accepts
	// requests.
	firstGap = 120 * time.Millisecond
	maxGap   = 2 * time.Second
	// gapLife is how long after the last refusal the Pacer keeps leaving a gap between requests.
	gapLife = 5 * time.Minute
)

// A Pacer retries requests that a rate limit quota has refused. After a refusal, all its callers pause together and then take turns, so
// that none of them starves.
type Pacer struct {
	maxWait        time.Duration
	onPause        func()
	nextSenderLock chan struct{} // held by the caller that sends next

	mu                sync.Mutex
	nextRequestAt     time.Time // earliest time of the next request
	gap               time.Duration
	lastPausedAt      time.Time // when the last pause began
	consecutivePauses int       // pauses since a request last passed
}

// NewPacer returns a Pacer that lets a request wait for at most maxWait. If onPause is not nil, it is called when a pause begins.
func NewPacer(maxWait time.Duration, onPause func()) *Pacer {
	return &Pacer{maxWait: maxWait, onPause: onPause, nextSenderLock: make(chan struct{}, 1)}
}

// Do calls send until it returns anything but a QuotaError. It returns a QuotaError if the request cannot be sent in time.
func (p *Pacer) Do(ctx context.Context, send func() error) error {
	if p.maxWait <= 0 {
		return send()
	}

	waitCtx, cancel := context.WithTimeout(ctx, p.maxWait)
	defer cancel()

	for p.wait(waitCtx) {
		sentAt := clock.Monotonic()
		err := send()
		refusal, refused := errors.AsType[*QuotaError](err)
		if !refused {
			p.recordAccepted(sentAt)
			return err
		}
		if p.startOrExtendPause(sentAt, refusal.RetryAfter) && p.onPause != nil {
			p.onPause()
		}
	}

	// The request could not be sent in time. Return a QuotaError, unless the caller cancelled ctx, or the deadline of ctx passed while no
	// quota was slowing requests.
	p.mu.Lock()
	defer p.mu.Unlock()

	if errors.Is(ctx.Err(), context.Canceled) || (p.gap == 0 && ctx.Err() != nil) {
		return ctx.Err()
	}
	return &QuotaError{}
}

// wait waits for the caller's turn. It returns false as soon as it is clear that ctx ends first.
func (p *Pacer) wait(ctx context.Context) bool {
	select {
	case p.nextSenderLock <- struct{}{}:
		defer func() { <-p.nextSenderLock }()
	case <-ctx.Done():
		return false
	}

	for deadline, _ := ctx.Deadline(); ctx.Err() == nil; {
		delay := p.reserve()
		if delay <= 0 {
			return true
		}
		if delay > time.Until(deadline) {
			return false
		}
		clock.Sleep(ctx, delay)
	}

	return false
}

// reserve returns the time until the next request may be sent. If that time has come, it counts the request as sent.
func (p *Pacer) reserve() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	delay := time.Until(p.nextRequestAt)
	if delay <= 0 {
		p.nextRequestAt = clock.Monotonic().Add(p.gap)
	}
	return delay
}

func (p *Pacer) recordAccepted(sent time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !sent.After(p.lastPausedAt) {
		return
	}
	p.consecutivePauses = 0
	p.gap -= p.gap / 500
	if time.Since(p.lastPausedAt) > gapLife {
		p.gap = 0
	}
}

// startOrExtendPause delays all requests after a refusal, and reports whether a new pause began. The refusal of a request that was sent
// before the last pause began can only extend that pause, so concurrent requests cause a single pause.
func (p *Pacer) startOrExtendPause(sent time.Time, retryAfter time.Duration) bool {
	p.mu.Lock()
	defer p.mu.Unlock()

	now := clock.Monotonic()
	isNew := sent.After(p.lastPausedAt)
	if isNew {
		if p.consecutivePauses == 0 {
			p.gap = min(max(p.gap*3/2, firstGap), maxGap)
		}
		if retryAfter == 0 {
			retryAfter = retry.Backoff(firstPause, maxPause, p.consecutivePauses+1)
			retryAfter += rand.N(retryAfter / 4) //nolint:gosec // G404: spreading load needs no cryptographic randomness
		}
		p.lastPausedAt = now
		p.consecutivePauses++
	}

	if until := now.Add(retryAfter); until.After(p.nextRequestAt) {
		p.nextRequestAt = until
	}
	return isNew
}
