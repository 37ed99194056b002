package account

import (
	"math"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// Backoff for failed rotations.
const (
	// firstRetryDelay outlasts brief outages, such as a pod's restart or a Vault failover.
	firstRetryDelay = time.Minute
	// maxRetryDelay caps the backoff, so that a rotation follows on the day of a repair.
	maxRetryDelay = 6 * time.Hour
	// MaxRotationRetries is the number of consecutive failures after which the engine waits for an operator. They span about eight
	// and a half hours, and a problem that lasts so long is unlikely to go away.
	MaxRotationRetries = 10
	// MinRetryJitter and MaxRetryJitter bound the random factor of each delay, so that a directory's integrations do not all retry
	// at once.
	MinRetryJitter = 0.75
	MaxRetryJitter = 1.25
)

// Retry is the backoff state after consecutive failures. A success or an operator's action resets it to the zero value.
type Retry struct {
	Failures  int       `json:"failures,omitempty"`  // in a row
	NotBefore time.Time `json:"not_before,omitzero"` // when the next try may begin
	Stopped   bool      `json:"stopped,omitempty"`   // automatic retries have ended
}

// Failed returns the state after one more failure. jitter is a random factor from MinRetryJitter to MaxRetryJitter; other values
// count as 1.
func (r Retry) Failed(now time.Time, jitter float64) Retry {
	if jitter < MinRetryJitter || jitter > MaxRetryJitter || math.IsNaN(jitter) {
		jitter = 1
	}
	delay := firstRetryDelay
	for n := 0; n < r.Failures && delay < maxRetryDelay; n++ {
		delay *= 2
	}
	r.Failures++
	r.NotBefore = now.Add(time.Duration(float64(min(delay, maxRetryDelay)) * jitter)).UTC()
	r.Stopped = r.Stopped || r.Failures >= MaxRotationRetries
	return r
}

// Due returns the time of the next attempt, which is never before now. ok is false if retries have stopped. An impossibly long
// delay was written by a wrong clock and is ignored.
func (r Retry) Due(now time.Time) (at time.Time, ok bool) {
	if r.Stopped {
		return time.Time{}, false
	}
	const longest = time.Duration(float64(maxRetryDelay) * MaxRetryJitter)
	if r.NotBefore.After(now.Add(longest + clock.MaxStep)) {
		return now, true
	}
	return clock.Later(now, r.NotBefore), true
}
