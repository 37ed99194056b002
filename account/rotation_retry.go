package account

import (
	"math"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/retry"
)

// Backoff for failed rotations.
const (
	// firstRetryDelay outlasts brief outages, such as a pod's restart or a Vault failover.
	firstRetryDelay = time.Minute
	// maxRetryDelay caps the backoff, so that a rotation is retried within hours after the problem is fixed.
	maxRetryDelay = 6 * time.Hour
	// MaxRotationRetries is the number of consecutive failures after which the engine waits for an operator. The attempts span about
	// eight and a half hours, and a problem that lasts so long is unlikely to go away by itself.
	MaxRotationRetries = 10
	// MinRetryJitter and MaxRetryJitter bound each delay's random factor, which keeps integrations from all retrying at once.
	MinRetryJitter = 0.75
	MaxRetryJitter = 1.25
)

// BackoffState is the backoff state after consecutive failures. A success or an operator's action resets it to the zero value.
type BackoffState struct {
	Failures  int       `json:"failures,omitempty"`  // consecutive failures
	NotBefore time.Time `json:"not_before,omitzero"` // when the next try may begin
	Stopped   bool      `json:"stopped,omitempty"`   // automatic retries have ended
}

// AfterFailure returns the state after one more failure. The delay doubles with each failure, and is multiplied by jitter unless jitter is
// outside the range from MinRetryJitter to MaxRetryJitter.
func (s BackoffState) AfterFailure(now time.Time, jitter float64) BackoffState {
	if jitter < MinRetryJitter || jitter > MaxRetryJitter || math.IsNaN(jitter) {
		jitter = 1
	}

	s.Failures++
	delay := retry.Backoff(firstRetryDelay, maxRetryDelay, s.Failures)
	s.NotBefore = now.Add(time.Duration(float64(delay) * jitter)).UTC()
	s.Stopped = s.Stopped || s.Failures >= MaxRotationRetries
	return s
}

// NextAttemptAt returns the time of the next attempt, which is never before now, or false if retries have stopped. It ignores a delay above
// the maximum, which can only come from a wrong clock.
func (s BackoffState) NextAttemptAt(now time.Time) (at time.Time, ok bool) {
	if s.Stopped {
		return time.Time{}, false
	}
	const longest = time.Duration(float64(maxRetryDelay) * MaxRetryJitter)
	if s.NotBefore.After(now.Add(longest + clock.MaxStep)) {
		return now, true
	}
	return clock.Later(now, s.NotBefore), true
}
