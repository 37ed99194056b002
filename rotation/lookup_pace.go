package rotation

import (
	"context"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

const (
	// lookupsPerSecond leaves most of a domain's limit, 50 requests a second and 1,500 a minute, to checks and other clients.
	lookupsPerSecond = 10
	// maxSlowdown is the largest factor by which 429s divide lookupsPerSecond. The resulting rate is a quarter of what the smallest kind of
	// identity domain allows.
	maxSlowdown = 16
	// throttleWait, multiplied by the slowdown, is the pause after a 429 without a longer Retry-After.
	throttleWait = 2 * time.Second
	// recoveryTime is how long no 429 must come before the pace doubles again. It is twice the longest window of a domain's limits.
	recoveryTime = 2 * time.Minute
)

// lookupPacer spaces the lookups at one identity domain. A 429 pauses them and halves their rate.
type lookupPacer struct {
	limiter *rate.Limiter

	mu              sync.Mutex
	rateDivisor     int       // the divisor of lookupsPerSecond
	rateEffectiveAt time.Time // when the slowdown last changed or, after a 429, when the pause ends
}

func newLookupPacer() *lookupPacer {
	return &lookupPacer{limiter: rate.NewLimiter(lookupsPerSecond, 1), rateDivisor: 1}
}

// wait blocks until a request may be sent. It returns false if ctx ends first.
func (p *lookupPacer) wait(ctx context.Context) bool {
	for p.limiter.Wait(ctx) == nil {
		pause := p.remainingPause(clock.Monotonic())
		if pause <= 0 {
			return true
		}
		clock.Sleep(ctx, pause)
	}
	return false
}

// remainingPause returns how long requests must still wait after a 429. It doubles the pace for each recoveryTime without one.
func (p *lookupPacer) remainingPause(now time.Time) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	for p.rateDivisor > 1 && now.Sub(p.rateEffectiveAt) >= recoveryTime {
		p.setRateDivisor(p.rateDivisor/2, p.rateEffectiveAt.Add(recoveryTime))
	}
	return p.rateEffectiveAt.Sub(now)
}

// slowDown pauses the lookups and halves their rate, after a 429 to a request that was sent at the given time. It ignores a request sent
// before the last pause ended or the rate last changed, so that the 429s of concurrent requests count once.
func (p *lookupPacer) slowDown(sent time.Time, retryAfter time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !sent.Before(p.rateEffectiveAt) {
		slowdown := min(2*p.rateDivisor, maxSlowdown)
		p.setRateDivisor(slowdown, clock.Monotonic().Add(max(retryAfter, time.Duration(slowdown)*throttleWait)))
	}
}

func (p *lookupPacer) setRateDivisor(slowdown int, from time.Time) {
	p.rateDivisor = slowdown
	p.rateEffectiveAt = from
	p.limiter.SetLimit(lookupsPerSecond / rate.Limit(slowdown))
}

// reserveAndWait charges the rate limiter for requests that a check will send to the same domain, and blocks until the limiter would have
// allowed them all.
func (p *lookupPacer) reserveAndWait(ctx context.Context, requests int) {
	for range requests - 1 {
		p.limiter.Reserve()
	}
	p.wait(ctx)
}
